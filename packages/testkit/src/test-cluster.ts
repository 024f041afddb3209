import type { ClusterEvent, EventKind, NodeId } from '@trimaran/common'
import type { Cluster, NewTopicOptions } from './index.ts'
import type { EventFilter } from './in-process/event-log.ts'
import type { Connect } from './clients.ts'
import type { Seed, StoredRecord } from './record.ts'

/** Every cluster has these members, in this process or in another one. */
type Shared = Pick<
  Cluster,
  | 'brokers'
  | 'bootstrapServers'
  | 'clusterId'
  | 'credentials'
  | 'nodeIds'
  | 'kill'
  | 'restart'
  | 'stop'
  | 'pause'
  | 'resume'
  | 'addNode'
  | 'addVoter'
  | 'removeVoter'
  | 'partition'
  | 'partitionOneWay'
  | 'heal'
  | 'failNext'
  | 'clock'
  | 'leaderOf'
  | 'controller'
  | 'coordinatorOf'
  | 'transactionCoordinatorOf'
  | 'explain'
  | 'deleteTopic'
  | 'compact'
  | 'expire'
  | 'topicNames'
  | 'configureGroup'
  | 'deleteGroup'
  | 'groupIds'
  | 'membersOf'
  | 'lagOf'
  | 'reset'
>

/** A running cluster as tests see it: start, fail, fill, look and wait. */
export interface TestCluster extends Shared, AsyncDisposable {
  /** Resolves when every node in reach knows the topic, all partitions have leaders, and `records` are stored. */
  createTopic(options: TopicOptions): Promise<void>
  /**
   * Stores records, in their order: `produce('orders', { key: 'a', value: { total: 10 } })`. Resolves with each of them
   * as `records` would return it, partition and offset included.
   */
  produce(topic: string, ...records: readonly Seed[]): Promise<StoredRecord[]>
  /**
   * Returns all records that a read_committed consumer could read now. The order within a partition is that of the
   * log; between partitions it goes by the timestamps.
   */
  records<Value = unknown>(topic: string, options?: RecordsOptions): Promise<StoredRecord<Value>[]>
  /**
   * Returns a client of this cluster with settings for tests, closed with the cluster or at the end of the test:
   * `connect(Kafka)` with the class of kafkajs or of Confluent's client, `connect(Consumer, { groupId: 'billing' })`
   * with those of `@platformatic/kafka`. On a secured cluster, `connect(Kafka, { as: 'alice' })` logs in as that user.
   */
  readonly connect: Connect
  /** Waits that end with what was waited for, or with an error that says what was there instead. */
  readonly until: Until
  /** What the nodes have entered into their journals since the start or the last `reset`. */
  readonly events: Events
  /** How long waits, `produce` and `records` may take by default. In a fixture they end before the test does. */
  waitMs: number
}

/** A topic for `createTopic`. */
export interface TopicOptions extends NewTopicOptions {
  /** The topic has these records from the beginning. */
  readonly records?: readonly Seed[]
}

/** These options apply to a single wait. */
export interface WaitOptions {
  /** Replaces `waitMs` of the cluster. */
  readonly timeoutMs?: number
}

/** The options of `records`. */
export interface RecordsOptions extends WaitOptions {
  /** With `read_uncommitted`, the records of open and aborted transactions are returned, too. */
  readonly isolation?: 'read_committed' | 'read_uncommitted'
}

/** Waits for states of a cluster. One that takes too long fails with what was there instead, and `explain()`. */
export interface Until {
  /** Waits until the topic has at least so many records; resolves with all of them. */
  stored<Value = unknown>(
    topic: string,
    count: number,
    options?: WaitOptions,
  ): Promise<StoredRecord<Value>[]>
  /** Waits until the group has committed or acknowledged everything in the topic, or in all topics that it reads. */
  consumed(group: string, topic?: string, options?: WaitOptions): Promise<void>
  /** Waits until the group has exactly so many members. */
  members(group: string, count: number, options?: WaitOptions): Promise<void>
  /** Waits until the partition has a leader that runs; resolves with its id. */
  leader(topic: string, partition: number, options?: WaitOptions): Promise<NodeId>
}

/** The journal of a cluster. A kind alone stands for the filter `{ kind }`. */
export interface Events {
  /** Returns the events that fit, the oldest first. */
  all<Kind extends EventKind = EventKind>(
    filter?: Kind | EventFilter<Kind>,
  ): Extract<ClusterEvent, { kind: Kind }>[]
  /** Resolves with the first event that fits, which may have happened already: `until({ kind: 'isr.shrunk', topic: 'orders' })`. */
  until<Kind extends EventKind = EventKind>(
    filter: Kind | EventFilter<Kind>,
    options?: WaitOptions,
  ): Promise<Extract<ClusterEvent, { kind: Kind }>>
}
