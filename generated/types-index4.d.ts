import { _ as IncomingResponseOf, a as DecodedRecord, b as Struct, c as Compression, g as Encodable, h as Decoded, l as TimestampType, m as Api, o as RecordHeader, p as apis } from "./types-index3.js";
import { t as HostPort } from "./types-index.js";
/** A refusal counts as a failure. Code 3 means that no cluster was reached, and 4 that only some items failed. */
declare const exitCodes: {
  readonly done: 0;
  readonly failed: 1;
  readonly usage: 2;
  readonly unreachable: 3;
  readonly partly: 4;
};
type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];
/** An expected failure, which the command line prints without a stack. Programs rely on its name and exit code. */
declare class CliError extends Error {
  readonly name = "CliError";
  readonly exitCode: ExitCode;
  constructor(message: string, exitCode?: ExitCode);
}
/** The broker could not be reached, or the connection broke before the answer. */
declare class ConnectionError extends Error {
  readonly name = "ConnectionError";
}
/** Says which broker a connection leads to, and how long it waits. */
interface ConnectOptions {
  readonly host: string;
  readonly port: number;
  readonly clientId: string;
  /** The time limit for the connection, and again for the broker's first answer on it. */
  readonly connectTimeoutMs?: number;
  /** The time limit for an answer, unless the request has its own. */
  readonly requestTimeoutMs?: number;
}
/** Returns the fields with which a client introduces itself (KIP-511). */
declare const softwareOf: (name: string) => {
  clientSoftwareName: string;
  clientSoftwareVersion: string;
};
/** One connection to one broker: requests in any number, answers matched by correlation id. */
declare class KafkaConnection {
  #private;
  readonly host: string;
  readonly port: number;
  private constructor();
  static connect(options: ConnectOptions): Promise<KafkaConnection>;
  get isOpen(): boolean;
  /** Returns the highest version that both sides speak; null if there is none. */
  versionOf(definition: Api): number | null;
  request<Q extends Struct, R extends Struct>(definition: Api<Q, R>, body: Encodable<Q>, timeoutMs?: number): Promise<Decoded<R>>;
  /** Works like `request`, for requests whose later versions mean something else. */
  requestUpTo<Q extends Struct, R extends Struct>(definition: Api<Q, R>, versionMax: number, body: Encodable<Q>, timeoutMs?: number): Promise<Decoded<R>>;
  requestVersion<Q extends Struct, R extends Struct>(definition: Api<Q, R>, version: number, body: Encodable<Q>, timeoutMs?: number): Promise<Decoded<R>>;
  /**
   * Sends a produce request with acks=0, which has no answer. Resolves when the kernel has taken all bytes. It sends
   * them even if the connection is closed then, and a slow broker makes the sender wait.
   */
  sendUnanswered<Q extends Struct, R extends Struct>(definition: Api<Q, R>, body: Encodable<Q>): Promise<void>;
  close(): void;
}
/** What a broker knows of the cluster: its brokers, topics, partitions and leaders. */
type Metadata = IncomingResponseOf<typeof apis.metadata>;
/** One topic with its partitions, their leaders and replicas. */
type TopicMetadata = Metadata['topics'][number];
/** Says how a client finds its cluster, and how long it tries. */
interface ClientOptions {
  readonly bootstrapServers: string;
  readonly clientId?: string;
  /** How long an operation is tried again while leaders move. */
  readonly retryTimeoutMs?: number;
  /** How long a broker may take to accept a connection or to answer a question about the cluster. */
  readonly queryTimeoutMs?: number;
  /** How long a broker may take for any other request that has no limit of its own, such as a fetch. */
  readonly requestTimeoutMs?: number;
  /** This is called once, with Kafka's name of a request that has had no answer for three seconds. */
  readonly onSilence?: (request: string) => void;
}
/** Parses `host:port,host:port`. There is no default port. */
declare function parseBootstrap(text: string): HostPort[];
/** Returns what went wrong with one item of a request, in words. */
declare function outcomeText(errorCode: number, errorMessage?: string | null): string;
/** Finds brokers, leaders and coordinators, and finds them again when they have moved. */
declare class ClusterClient {
  #private;
  constructor(options: ClientOptions);
  get clientId(): string;
  get isClosed(): boolean;
  /**
   * Announces the last requests of this client. They are retried while leaders move, but do not wait for a cluster of
   * which no broker can be reached.
   */
  leave(): void;
  /** Connects to any broker that answers. It tries the known ones first, then the bootstrap list. */
  anyBroker(): Promise<KafkaConnection>;
  /** Asks this broker last from now on. A leader that is cut off believes for long that it leads. */
  doubt(nodeId: number): void;
  broker(nodeId: number): Promise<KafkaConnection>;
  /** Asks any broker, and another one if it dies meanwhile. */
  request<Q extends Struct, R extends Struct>(definition: Api<Q, R>, body: Encodable<Q>, timeoutMs?: number): Promise<Decoded<R>>;
  /**
   * Sends a request that the cluster's controller carries out. Brokers of Kafka with ZooKeeper do not pass it on but
   * answer NOT_CONTROLLER; then it goes to the broker that `Metadata` names as the controller.
   */
  administer<Q extends Struct, R extends Struct>(definition: Api<Q, R>, body: Encodable<Q>, errorCodesOf: (answer: Decoded<R>) => readonly number[], timeoutMs?: number): Promise<Decoded<R>>;
  /** Asks for the metadata of the topics, or of all topics if `topics` is null. */
  metadata(topics: readonly string[] | null, allowAutoTopicCreation?: boolean): Promise<Metadata>;
  topic(name: string, allowAutoTopicCreation?: boolean): Promise<TopicMetadata>;
  coordinator(groupId: string): Promise<KafkaConnection>;
  /** Returns the id of the broker that coordinates a group or a transactional id. It is meant for use within `retry`. */
  findCoordinator(kind: 'group' | 'transaction', key: string): Promise<number>;
  /** Tries again while brokers are away and leaders move, until the retry time is over. */
  retry<T>(attempt: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}
/** Says why an operation has failed, so that the caller can add advice of its own. */
type ClientProblem = {
  readonly kind: 'refused' | 'badOption' | 'unreachable' | 'notABroker' | 'offsetOutOfRange';
} | {
  readonly kind: 'noTopic';
  readonly topic: string;
};
/** An operation of a client or of a load has failed. */
declare class ClientError extends CliError {
  readonly problem: ClientProblem;
  constructor(message: string, problem?: ClientProblem);
}
/** An error code of the cluster; `retriable` says whether asking again may help. */
declare class RetriableError extends Error {
  readonly name = "RetriableError";
  readonly retriable: boolean;
  constructor(message: string, retriable: boolean);
}
/** Runs `work` with a client that is closed afterwards. */
declare function withClient<T>(options: {
  readonly bootstrapServer: string;
} & Pick<ClientOptions, 'retryTimeoutMs' | 'onSilence'>, work: (client: ClusterClient) => Promise<T>): Promise<T>;
/** Says how a producer compresses its batches, and how long it tries to deliver them. */
interface DeliveryOptions {
  readonly compression?: Compression;
  /** How long a batch is tried until it counts as failed. */
  readonly deliveryTimeoutMs?: number;
  /** How long a broker may wait for replicas. If it says nothing for a third longer, the batch is sent again. */
  readonly requestTimeoutMs?: number;
  /** This is called now and then while a batch has been tried for long. */
  readonly onDelay?: (delay: Delay) => void;
}
/** Says why a batch is not stored yet. */
interface Delay {
  readonly partition: number;
  readonly error: string;
  readonly leader: number;
  readonly inSync: readonly number[];
  readonly replicas: readonly number[];
}
/** A record to be produced. Its key decides on the partition, unless `send` is given one. */
interface OutgoingRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: readonly RecordHeader[];
  readonly timestampMs?: number;
}
/** A partition that a member of a group has, or may have. */
interface AssignedPartition {
  readonly topic: string;
  readonly partition: number;
}
/** A member of a classic consumer group with the range assignor: join, sync, heartbeat, commit, leave. */
declare class GroupMember {
  #private;
  constructor(client: ClusterClient, groupId: string, topics: readonly string[]);
  get needsRejoin(): boolean;
  /** The generation is −1 before the first join. */
  get generationId(): number;
  /** Joins, or joins again, and returns what this member now owns. */
  join(): Promise<AssignedPartition[]>;
  /** Returns the committed offsets of partitions; those without one are missing. */
  committed(partitions: readonly AssignedPartition[]): Promise<Map<string, number>>;
  commit(offsets: readonly (AssignedPartition & {
    readonly offset: number;
  })[]): Promise<void>;
  leave(): Promise<void>;
}
/** Returns `topic-partition`, as Kafka writes it. */
declare const partitionName: (topic: string, partition: number) => string;
/** Says how far a group is in a partition. */
interface CommittedOffset extends AssignedPartition {
  readonly offset: number;
  /** The epoch of the last record before the offset, or −1 if the consumer did not name it. */
  readonly leaderEpoch: number;
}
/** Returns committed offsets by `topic-partition`. With null for the partitions it returns all of the group's. */
declare function fetchCommitted(client: ClusterClient, groupId: string, partitions: readonly AssignedPartition[] | null): Promise<Map<string, number>>;
/** Works like `fetchCommitted`, and also returns the leader epochs. */
declare function fetchCommittedOffsets(client: ClusterClient, groupId: string, partitions: readonly AssignedPartition[] | null): Promise<CommittedOffset[]>;
/** Commits offsets of a group as one of its members, or with generation −1 for a group without members. */
declare function commitOffsets(client: ClusterClient, groupId: string, offsets: readonly (AssignedPartition & {
  readonly offset: number;
})[], member: {
  readonly memberId: string;
  readonly generationId: number;
}): Promise<void>;
/** Computes Kafka's murmur2, so that a key goes to the partition where every other client puts it. */
declare function murmur2(key: Uint8Array): number;
/** Returns the partition of a key, as Kafka's own default partitioner has it. */
declare const partitionForKey: (key: Uint8Array, partitionCount: number) => number;
/** Says what a producer writes to, and what counts as written. */
interface ProducerOptions extends DeliveryOptions {
  readonly topic: string;
  readonly acks: -1 | 0 | 1;
  /** Target size of a batch; one that is full is sent at once. */
  readonly batchBytes?: number;
  readonly onDelivery?: (delivery: Delivery) => void;
}
/** The outcome of one batch: either it has offsets, or it failed and why. */
interface Delivery {
  readonly partition: number;
  readonly records: readonly OutgoingRecord[];
  /** The offset is −1 if the batch has failed, and with acks=0. */
  readonly baseOffset: number;
  readonly error: string | null;
}
/** An idempotent producer (with acks=all): retries are never duplicated, order within a partition holds. */
declare class Producer {
  #private;
  constructor(client: ClusterClient, options: ProducerOptions);
  open(): Promise<void>;
  /** Resolves when there is room for more; the delivery itself is told to `onDelivery`. */
  send(record: OutgoingRecord, partition?: number): Promise<void>;
  /** Resolves when everything given so far is delivered or has failed. */
  flush(): Promise<void>;
}
/** A record, with the type of its timestamp. */
interface FetchedRecord extends DecodedRecord {
  readonly timestampType: TimestampType;
}
/** A record with the topic and partition that it was read from. */
interface ConsumedRecord extends FetchedRecord {
  readonly topic: string;
  readonly partition: number;
}
/** One partition that is read: where the next record is, and where the log ended when last seen. */
interface Position {
  readonly topic: string;
  readonly partition: number;
  nextOffset: number;
  /** The high watermark is −1 until a fetch has reported it. */
  highWatermark: number;
}
/** Asks `listOffsets` for the first offset that a partition still has. */
declare const earliest = -2;
/** Asks `listOffsets` for the end of a partition, where the next record goes. */
declare const latest = -1;
/** Asks the partitions' leaders for the offsets of a timestamp, which may be `earliest` or `latest`. */
declare function listOffsets(client: ClusterClient, topic: string, partitions: readonly number[], timestamp: number, readCommitted?: boolean): Promise<Map<number, number>>;
/** Returns partitions by their leader; those without one are left out. */
declare function byLeader(metadata: TopicMetadata, partitions: readonly number[]): Map<number, number[]>;
/** Says how a reader reads its partitions. */
interface ReaderOptions {
  readonly readCommitted: boolean;
  readonly maxWaitMs?: number;
  /** Says where to go on if an offset is not in the log: retention was faster, or the topic was created anew. */
  readonly whenGone?: {
    readonly to: typeof earliest | typeof latest;
    readonly tell: (position: Readonly<Position>, nextOffset: number) => void;
  };
}
/** Reads assigned partitions from their leaders, in offset order, and goes on after leaders moved. */
declare class PartitionReader {
  #private;
  constructor(client: ClusterClient, options: ReaderOptions);
  assign(positions: readonly Position[]): void;
  get positions(): readonly Position[];
  /** Returns true if every assigned partition was read up to where its log ended when last seen. */
  get isAtEnd(): boolean;
  /** Fetches once from every leader. By default it waits half a second at most for data. */
  poll(waitMs?: number): Promise<ConsumedRecord[]>;
}
/** Says under which id a producer writes its transactions, and how long they may take. */
interface TransactionalOptions extends DeliveryOptions {
  readonly transactionalId: string;
  /** The coordinator aborts a transaction that is open for longer; a minute by default. */
  readonly transactionTimeoutMs?: number;
  /** With 1 the producer keeps to the protocol before KIP-890, even if the cluster has `transaction.version` 2. */
  readonly versionMax?: 1 | 2;
}
/**
 * Writes batches in transactions: the first `send` begins one, and `commit` or `abort` ends it. After a failure the
 * producer commits nothing more. Open another one with the same id then, which aborts what this one has left undecided.
 */
declare class TransactionalProducer {
  #private;
  /** The version of the transaction protocol in use. */
  readonly version: 1 | 2;
  private constructor();
  /** Fences the former producer of the transactional id, and resolves when its last transaction is over. */
  static open(client: ClusterClient, options: TransactionalOptions): Promise<TransactionalProducer>;
  /** Sends the records as one batch, and resolves with the offset of the first. If it fails, `commit` fails as well. */
  send(topic: string, partition: number, records: readonly OutgoingRecord[]): Promise<number>;
  /** Waits for all sends, and commits them. If it rejects although no send did, the outcome is unknown. */
  commit(): Promise<void>;
  /** Waits for all sends, and aborts them. */
  abort(): Promise<void>;
}
export { Metadata as A, Delay as C, ClientOptions as D, ClientError as E, withClient as F, ConnectOptions as I, ConnectionError as L, TopicMetadata as M, outcomeText as N, ClientProblem as O, parseBootstrap as P, KafkaConnection as R, partitionName as S, OutgoingRecord as T, CommittedOffset as _, Position as a, fetchCommitted as b, earliest as c, Delivery as d, Producer as f, AssignedPartition as g, partitionForKey as h, PartitionReader as i, RetriableError as j, ClusterClient as k, latest as l, murmur2 as m, TransactionalProducer as n, ReaderOptions as o, ProducerOptions as p, ConsumedRecord as r, byLeader as s, TransactionalOptions as t, listOffsets as u, GroupMember as v, DeliveryOptions as w, fetchCommittedOffsets as x, commitOffsets as y, softwareOf as z };