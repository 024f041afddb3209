import { d as NewTopicOptions, p as StartClusterOptions, t as Cluster } from "./types-index2.js";
import { Buffer } from "node:buffer";
import "./types-index4.js";
import { m as NodeId } from "./types-index.js";
/** Every client gets these options, under the names that its class uses. */
interface Given {
  readonly clientId: string;
  readonly bootstrapBrokers: string[];
}
/** Makes a client of any of the usual packages from its class and, if need be, more of its options. */
interface Connect {
  /** This form takes `Producer`, `Consumer` and `Admin` of `@platformatic/kafka`. */
  <Client, Options extends object>(Class: new (options: Options & Given) => Client, more?: Options): Client;
  /** This form takes `Kafka` of kafkajs, or of Confluent's client. */
  <Client, Options extends object>(Class: new (options: Options) => Client, more?: Partial<Options>): Client;
}
/** Text, bytes, or an object that is stored as JSON; null is a tombstone. */
type Content = string | Uint8Array | object | null;
/** A record for `produce`. */
interface Seed {
  readonly key?: Content;
  /** A record without a value is a tombstone, too. */
  readonly value?: Content;
  readonly headers?: Readonly<Record<string, Content>>;
  /** By default the key chooses the partition, as in every Kafka client. */
  readonly partition?: number;
  /** The default is the cluster's time (`clock.nowMs()`). */
  readonly timestamp?: number | Date;
}
/** A record that is in a topic. Assertions and `console.log` see all of it but `bytes`. */
interface StoredRecord<Value = unknown> {
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  /** Objects and arrays in JSON come parsed, other text as it is, and what is no text as a Buffer. */
  readonly value: Value;
  readonly headers: Readonly<Record<string, string | null>>;
  /** The record's time in milliseconds since 1970. */
  readonly timestamp: number;
  readonly bytes: RecordBytes;
}
/** Holds the bytes of a record exactly as they are stored. */
interface RecordBytes {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** The headers keep their order, and a name may occur more than once. */
  readonly headers: readonly {
    readonly key: string;
    readonly value: Buffer | null;
  }[];
}
/** Every cluster has these members, in this process or in another one. */
type Shared = Pick<Cluster, 'brokers' | 'bootstrapServers' | 'clusterId' | 'nodeIds' | 'kill' | 'restart' | 'stop' | 'pause' | 'resume' | 'addNode' | 'addVoter' | 'removeVoter' | 'partition' | 'partitionOneWay' | 'heal' | 'failNext' | 'clock' | 'leaderOf' | 'controller' | 'coordinatorOf' | 'explain' | 'deleteTopic' | 'compact' | 'expire' | 'topicNames' | 'deleteGroup' | 'groupIds' | 'membersOf' | 'lagOf' | 'reset'>;
/** A running cluster as tests see it: start, fail, fill, look and wait. */
interface TestCluster extends Shared, AsyncDisposable {
  /** Resolves when every node in reach knows the topic, all partitions have leaders, and `records` are stored. */
  createTopic(options: TopicOptions): Promise<void>;
  /**
   * Stores records, in their order: `produce('orders', { key: 'a', value: { total: 10 } })`. Resolves with each of them
   * as `records` would return it, partition and offset included.
   */
  produce(topic: string, ...records: readonly Seed[]): Promise<StoredRecord[]>;
  /**
   * Returns all records that a read_committed consumer could read now. The order within a partition is that of the
   * log; between partitions it goes by the timestamps.
   */
  records<Value = unknown>(topic: string): Promise<StoredRecord<Value>[]>;
  /**
   * Returns a client of this cluster with settings for tests, closed with the cluster or at the end of the test:
   * `connect(Kafka)` with the class of kafkajs or of Confluent's client, `connect(Consumer, { groupId: 'billing' })`
   * with those of `@platformatic/kafka`.
   */
  readonly connect: Connect;
  /** Waits that end with what was waited for, or with an error that says what was there instead. */
  readonly until: Until;
  /** How long waits, `produce` and `records` may take by default. In a fixture they end before the test does. */
  waitMs: number;
}
/** A topic for `createTopic`. */
interface TopicOptions extends NewTopicOptions {
  /** The topic has these records from the beginning. */
  readonly records?: readonly Seed[];
}
/** These options apply to a single wait. */
interface WaitOptions {
  /** Replaces `waitMs` of the cluster. */
  readonly timeoutMs?: number;
}
/** Waits for states of a cluster. One that takes too long fails with what was there instead, and `explain()`. */
interface Until {
  /** Waits until the topic has at least so many records; resolves with all of them. */
  stored<Value = unknown>(topic: string, count: number, options?: WaitOptions): Promise<StoredRecord<Value>[]>;
  /** Waits until the group has committed everything that is stored in the topic, or in all topics that it reads. */
  consumed(group: string, topic?: string, options?: WaitOptions): Promise<void>;
  /** Waits until the group has exactly so many members. */
  members(group: string, count: number, options?: WaitOptions): Promise<void>;
  /** Waits until the partition has a leader that runs; resolves with its id. */
  leader(topic: string, partition: number, options?: WaitOptions): Promise<NodeId>;
}
/**
 * Starts a real cluster in this process: three nodes unless told otherwise, each with its own sockets, quorum and logs.
 * Resolves when it takes records.
 */
declare function startCluster(options?: StartClusterOptions): Promise<LocalCluster>;
/** A cluster in this process, with everything that tests want of it. */
declare class LocalCluster extends Cluster implements TestCluster {
  #private;
  readonly until: Until;
  constructor(options?: StartClusterOptions);
  get waitMs(): number;
  set waitMs(waitMs: number);
  /** From now on, all waits together take no longer than `testMs`, which is left of the test's time. */
  endWaitsIn(testMs: number): void;
  get connect(): Connect;
  createTopic(options: TopicOptions): Promise<void>;
  produce(topic: string, ...records: readonly Seed[]): Promise<StoredRecord[]>;
  records<Value = unknown>(topic: string): Promise<StoredRecord<Value>[]>;
  /**
   * Returns false if `reset` is not enough: nodes or voters have changed, all nodes are dead, or a client of a test is
   * still connected, which would go on to join groups and create topics.
   */
  get isAsStarted(): boolean;
  /** Clients of `connect` are closed first: they would go on to join groups and create topics. */
  reset(): Promise<void>;
  /** Clients of `connect` are closed first. */
  stop(nodeId?: number): Promise<void>;
  /** Closes what `connect` has made; the cluster goes on. */
  disconnect(): Promise<void>;
}
export { Until as a, RecordBytes as c, Connect as d, TopicOptions as i, Seed as l, startCluster as n, WaitOptions as o, TestCluster as r, Content as s, LocalCluster as t, StoredRecord as u };