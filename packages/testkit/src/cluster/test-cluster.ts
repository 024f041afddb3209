import type { ClusterEvent, EventKind, NodeId } from '@trimaran/common'
import type { NodeStatus } from '@trimaran/server/node/node-status'
import type { Cluster, NewTopicOptions } from '../index.ts'
import type { EventFilter } from './event-log.ts'
import type { Connect } from './clients/clients.ts'
import type { NewRecord, StoredRecord } from './records/record.ts'
import type { ApplicationFaults, ClusterAssertions } from './fault-api.ts'

/** The members that in-process and remote clusters have in common. */
type Shared = Omit<Cluster, 'start' | 'node' | 'consoleUrl' | 'consoleLink' | 'createTopic'>

/**
 * The cluster API available to tests: lifecycle, fault injection, records, inspection and waits.
 */
export interface TestCluster extends Shared, ApplicationFaults {
  /**
   * Creates a topic. Resolves when it has propagated to all reachable nodes, every partition has a
   * leader, and `records` are stored.
   */
  createTopic(options: TopicOptions): Promise<void>
  /**
   * Produces records in order: `produce('orders', { key: 'a', value: { total: 10 } })`. Resolves
   * with the stored records, including their partitions and offsets.
   */
  produce(topic: string, ...records: readonly NewRecord[]): Promise<StoredRecord[]>
  /**
   * Returns all records currently visible to a read_committed consumer. Records are in offset order
   * within a partition, and merged by timestamp across partitions.
   */
  records<Value = unknown>(topic: string, options?: RecordsOptions): Promise<StoredRecord<Value>[]>
  /**
   * Creates a client with test-friendly settings, which is closed with the cluster or at the end of
   * the test. Use `connect(Kafka)` for kafkajs or Confluent's client, and
   * `connect(Consumer, { groupId: 'billing' })` for `@platformatic/kafka`. On a secured cluster,
   * `connect(Kafka, { as: 'alice' })` authenticates as that user.
   */
  readonly connect: Connect
  /** Waits for cluster conditions. On timeout, the error describes the actual state. */
  readonly until: Until
  /** The events that the nodes have journaled since the start or the last `reset`. */
  readonly events: Events
  /**
   * The default timeout of waits, `produce` and `records`. In a fixture, it is set to expire before
   * the test's timeout.
   */
  waitMs: number
  /** Sets a shared deadline for all subsequent waits. `testMs` is the test's remaining time. */
  endWaitsIn(testMs: number): void
}

/** A cluster with all assertions. `TestCluster` stays smaller, as tests may implement it. */
export interface FixtureCluster extends TestCluster {
  readonly assert: ClusterAssertions
}

/** A running node of an in-process cluster. */
export interface RunningNode {
  /** Returns what the node reports at `/status`. */
  status(): NodeStatus
}

/** A topic for `createTopic`. */
export interface TopicOptions extends NewTopicOptions {
  /** Records to produce as soon as the topic exists. */
  readonly records?: readonly NewRecord[]
}

/** Options for a single wait. */
export interface WaitOptions {
  /** Overrides the cluster's `waitMs`. */
  readonly timeoutMs?: number
}

/** The options of `records`. */
export interface RecordsOptions extends WaitOptions {
  /** With `read_uncommitted`, the records of open and aborted transactions are returned, too. */
  readonly isolation?: 'read_committed' | 'read_uncommitted'
}

/**
 * Waits for cluster conditions. On timeout, the error describes the actual state and includes the
 * `explain()` report.
 */
export interface Until {
  /** Waits until the topic has at least `count` records, and resolves with all of them. */
  stored<Value = unknown>(
    topic: string,
    count: number,
    options?: WaitOptions,
  ): Promise<StoredRecord<Value>[]>
  /**
   * Waits until the group has committed or acknowledged everything in the topic, or in all topics
   * that it reads.
   */
  consumed(group: string, topic?: string, options?: WaitOptions): Promise<void>
  /** Waits until the group has exactly `count` members. */
  members(group: string, count: number, options?: WaitOptions): Promise<void>
  /** Waits until the partition has a running leader, and resolves with its ID. */
  leader(topic: string, partition: number, options?: WaitOptions): Promise<NodeId>
}

/** The cluster's event journal. A bare kind is shorthand for the filter `{ kind }`. */
export interface Events {
  /** Returns the matching events, oldest first. */
  all<Kind extends EventKind = EventKind>(
    filter?: Kind | EventFilter<Kind>,
  ): Extract<ClusterEvent, { kind: Kind }>[]
  /**
   * Resolves with the first matching event, which may already have occurred:
   * `until({ kind: 'isr.shrunk', topic: 'orders' })`.
   */
  until<Kind extends EventKind = EventKind>(
    filter: Kind | EventFilter<Kind>,
    options?: WaitOptions,
  ): Promise<Extract<ClusterEvent, { kind: Kind }>>
}
