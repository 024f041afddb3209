/**
 * A history records the requests of clients and the responses. Anomalies are computed from it alone, so that simulated
 * and real clients are judged in the same way. Times are those of any clock that all clients share.
 */
/** `topicId/partition`, or any name that is never used for another log. */
export type PartitionName = string;
/** A batch that a producer sent, and what became of it. */
export interface Send {
  readonly process: string;
  readonly partition: PartitionName;
  /** The values of the records, in the order of the batch. Each is unique in the whole history. */
  readonly values: readonly number[];
  /** The key of each value, for a compacted partition. */
  readonly keys?: readonly string[];
  /** The values that stand for a record without a value, which deletes its key. */
  readonly tombstones?: readonly number[];
  readonly acks: -1 | 0 | 1;
  /** The batch was sent once, or again with the same sequence numbers, so no value may be stored twice. */
  readonly atMostOnce: boolean;
  readonly invokedAt: number;
  endedAt: number;
  /** A `failed` batch was definitely not written. An `unknown` one got no answer, or one that leaves it open. */
  status: 'open' | 'acked' | 'failed' | 'unknown';
  /** The offset of the first value; -1 if the client was not told. */
  baseOffset: number;
  /** The id of the transaction that the batch belongs to. */
  readonly transaction?: number;
}
/** Records that a consumer received in one poll. */
export interface Poll {
  readonly process: string;
  readonly partition: PartitionName;
  /** Polls of one stream follow each other; a seek begins another. */
  readonly stream: string;
  readonly invokedAt: number;
  readonly endedAt: number;
  readonly records: readonly {
    readonly offset: number;
    readonly value: number;
  }[];
  /** The id of the transaction that commits the offsets of these records. */
  readonly transaction?: number;
}
/** A transaction and how it ended. */
export interface Transaction {
  readonly id: number;
  readonly process: string;
  readonly invokedAt: number;
  endedAt: number;
  /** A `failed` transaction was aborted. */
  status: 'open' | 'acked' | 'failed' | 'unknown';
}
/** Says how far read_committed consumers get in a partition, after every transaction has had the time to end. */
export interface StableEnd {
  readonly partition: PartitionName;
  readonly lastStableOffset: number;
  readonly highWatermark: number;
}
/** A partition that keeps the last record of each key, and may drop the earlier ones at any time. */
export interface CompactedPartition {
  /** Records that are older may be gone altogether; Infinity means that only compaction takes records away. */
  readonly retentionMs: number;
}
/** The end of a partition, as its leader told it. */
export interface EndOffset {
  readonly process: string;
  readonly partition: PartitionName;
  readonly leaderEpoch: number;
  readonly offset: number;
  readonly invokedAt: number;
  readonly endedAt: number;
}
/** A DeleteRecords request for one partition. */
export interface Deletion {
  readonly process: string;
  readonly partition: PartitionName;
  /** Records below this offset are to be deleted; with -1, all that are committed when the leader is asked. */
  readonly offset: number;
  readonly invokedAt: number;
  endedAt: number;
  /** A `failed` deletion was definitely not carried out. */
  status: 'open' | 'acked' | 'failed' | 'unknown';
  /** All replicas begin at this offset or later, as the response says. It is -1 if the client was not told. */
  lowWatermark: number;
}
/** Says where a partition begins, as its leader told it. */
export interface LogStart {
  readonly process: string;
  readonly partition: PartitionName;
  readonly leaderEpoch: number;
  readonly offset: number;
  readonly invokedAt: number;
  readonly endedAt: number;
}
/** Partitions that a member of a group had in one generation. */
export interface Assignment {
  readonly process: string;
  readonly group: string;
  readonly generation: number;
  readonly memberId: string;
  readonly partitions: readonly PartitionName[];
  readonly at: number;
}
/** An offset that a group has committed, or tried to. */
export interface OffsetCommit {
  readonly process: string;
  readonly group: string;
  readonly partition: PartitionName;
  readonly offset: number;
  readonly generation: number;
  readonly invokedAt: number;
  endedAt: number;
  status: 'open' | 'acked' | 'failed' | 'unknown';
}
/** An offset that a group was told to begin at. */
export interface OffsetFetch {
  readonly process: string;
  readonly group: string;
  readonly partition: PartitionName;
  /** The offset is -1 if the group has committed none. */
  readonly offset: number;
  readonly invokedAt: number;
  readonly endedAt: number;
}
/** No anomaly depends on a fault, but people want to see the faults among the operations. */
export interface Fault {
  readonly what: string;
  /** This is -1 if the fault concerns the whole cluster. */
  readonly node: number;
  readonly at: number;
  /** False means that it takes a fault back, as `start` and `resume` do. */
  readonly harms: boolean;
}
/** Everything that clients did and saw, and what was done to the cluster meanwhile. */
export declare class History {
  readonly sends: Send[];
  readonly polls: Poll[];
  readonly endOffsets: EndOffset[];
  readonly deletions: Deletion[];
  readonly logStarts: LogStart[];
  readonly assignments: Assignment[];
  readonly commits: OffsetCommit[];
  readonly offsetFetches: OffsetFetch[];
  readonly transactions: Transaction[];
  readonly stableEnds: StableEnd[];
  readonly faults: Fault[];
  readonly compacted: Map<string, CompactedPartition>;
  /** Partitions that were deleted while the history was recorded, so that their records may be gone. */
  readonly deleted: Set<string>;
  /** Partitions that were read to their end after everything else was over. */
  readonly finallyRead: Set<string>;
  /** These streams made the final reads. A record that they did not get is lost, even if others had read it. */
  readonly finalStreams: Map<string, string>;
}
/** Describes a broken promise, and where the history shows it. */
export interface Anomaly {
  /** The id of the invariant in docs/invariants.md. */
  readonly id: string;
  readonly name: AnomalyName;
  readonly what: string;
  readonly partition: PartitionName;
  readonly values: readonly number[];
  readonly offsets: readonly number[];
}
/** Names are those of Jepsen's Kafka workload where it has one. */
export type AnomalyName = 'lost-write' | 'unseen' | 'lost-key' | 'stale-key' | 'duplicate' | 'inconsistent-offsets' | 'aborted-read' | 'nonmonotonic-poll' | 'poll-skip' | 'int-nonmonotonic-poll' | 'int-poll-skip' | 'nonmonotonic-send' | 'int-nonmonotonic-send' | 'int-send-skip' | 'precommitted-read' | 'torn-transaction' | 'hanging-transaction' | 'G0' | 'G1c' | 'G1c-process' | 'G1c-realtime' | 'realtime-inversion' | 'end-goes-back' | 'start-goes-back' | 'two-owners' | 'older-generation' | 'lost-commit';
/** Goes through a history and tells every place where one promise was not kept. */
export type Finder = (history: History) => Iterable<Anomaly>;
/** A record that was sent to a compacted partition and may be in it. */
interface KeyedWrite {
  readonly value: number;
  readonly isTombstone: boolean;
  /** The offset is Infinity if no acknowledgement and no read has shown it. Then the record may lie after any other. */
  readonly offset: number;
  readonly process: string;
  readonly acks: Send['acks'];
  readonly status: Send['status'];
  readonly invokedAt: number;
}
declare class KeyedLog {
  #private;
  constructor({ retentionMs }: CompactedPartition);
  add(key: string, write: KeyedWrite): void;
  /** Must be called after the last `add`. */
  finish(): void;
  /** Yields each key with its writes in the order of the log. Those of unknown offset come last. */
  get writesByKey(): ReadonlyMap<string, readonly KeyedWrite[]>;
  expiresAt({ invokedAt }: KeyedWrite): number;
  /** Tells whether a reader at that time may have been given everything around the value, but not the value. */
  mayBeGone(value: number, at: number): boolean;
}
/**
 * Holds the values that acknowledgements and polls have shown at each offset of a partition. Nearly every offset has
 * one value and every value one offset, so only those that have more cost a set.
 */
export declare class SeenLog {
  #private;
  /** Offsets with more than one value. */
  readonly contested: Map<number, Set<number>>;
  /** Values at more than one offset. */
  readonly repeated: Map<number, Set<number>>;
  /** Values that the final stream of the partition has read, or any stream if the final one is not known. */
  readonly polled: Set<number>;
  /** The offset after the last record that was read. */
  polledEnd: number;
  /** Records below this offset may be gone: a client has deleted them, or the leader has reported a later start. */
  deletedBelow: number;
  /** Tells which records compaction may remove. It is null if the partition is not compacted. */
  keyed: KeyedLog | null;
  add(offset: number, value: number): void;
  /** Returns the first offset at which the value was seen. */
  offsetOf(value: number): number | undefined;
  knowsBetween(from: number, to: number): boolean;
  /** Yields the values that were seen between the two offsets, both of which are excluded. */
  between(from: number, to: number): Generator<number>;
  inOrder(): Generator<number>;
}
/** Returns every value that any consumer has read. */
export declare function readsByValue({ polls }: History): ReadonlySet<number>;
/**
 * Returns the status of a send's records: if their transaction was aborted, acknowledged ones are not written either.
 */
export declare function statusIn(transactions: ReadonlyMap<number, Transaction>, { status, transaction }: Send): Send['status'];
/** Indexes the transactions of a history by their ids. */
export declare const transactionsById: ({ transactions }: History) => ReadonlyMap<number, Transaction>;
/** Returns what all consumers together have seen of each partition. */
export declare function seenLogs(history: History): Map<PartitionName, SeenLog>;
interface LostWriteOptions {
  /** Records that only a leader has acknowledged may be lost without breaking a promise. They count only on request. */
  readonly countLeaderAcks: boolean;
}
/** Yields every anomaly that the history shows by itself, without a look into the cluster. */
export declare function findAnomalies(history: History, options?: LostWriteOptions, logs?: Map<string, SeenLog>): Generator<Anomaly>;
/** An anomaly with the operations that show it, in the order of time. */
export interface Evidence extends Anomaly {
  readonly operations: readonly Operation[];
}
/** One line of the evidence: the process, what it did, and when. */
export interface Operation {
  readonly at: number;
  readonly process: string;
  readonly what: string;
}
/** Collects the operations that touch the anomaly's values and offsets, and the faults between them. */
export declare function evidenceOf(history: History, anomaly: Anomaly): Evidence;
/** Tells the author of a history what is wrong with a line. */
export declare class HistoryFormatError extends Error {
  readonly name = "HistoryFormatError";
}
/** Takes a history's lines one by one. */
export declare class HistoryReader {
  #private;
  constructor(history: History);
  take(source: string): void;
}
/** Says what a fault cost: the longest time in which one partition acknowledged nothing before the next fault. */
export interface FaultCost {
  readonly fault: Fault;
  readonly partition: string;
  readonly silenceMs: number;
}
/** Returns for each harmful fault the longest gap in one partition's acknowledgements, until the next fault. */
export declare function faultCosts({ sends, faults }: History): FaultCost[];
/** Returns 0 if there are no numbers. */
export declare function median(numbers: readonly number[]): number;
/**
 * `worst-realtime-lag`: the longest time for which a record was known to be there and a reader had not been given it
 * yet. The last read of everything from the start does not count, nor do its failed attempts: it is behind on purpose.
 */
interface Staleness {
  readonly lagMs: number;
  readonly process: string;
  readonly partition: string;
}
/** Says whether the promises were kept, with the counts and the evidence that it rests on. */
export interface Verdict {
  /** This is true if there is no anomaly, and enough was written and read to trust that. */
  readonly kept: boolean;
  readonly records: {
    readonly acknowledged: number;
    /** Only a leader has acknowledged this many of the acknowledged records (acks=1). */
    readonly leaderOnly: number;
    /** The client never learned whether these records were written. */
    readonly unknown: number;
    /** These records were refused, or their transactions were aborted. */
    readonly refused: number;
    readonly read: number;
  };
  /** Says how transactions ended, as far as their clients know. */
  readonly transactions: {
    readonly committed: number;
    readonly aborted: number;
    readonly unknown: number;
  };
  /** Says how much compaction had to do, and how much it did. */
  readonly compaction: {
    readonly topics: number;
    /** Keys with an acknowledged record, in partitions that were read to their end. */
    readonly keys: number;
    /** Acknowledged records that the last read did not find, since later ones had superseded them. */
    readonly cleaned: number;
  };
  readonly lost: number;
  readonly duplicated: number;
  readonly reordered: number;
  /** The number of anomalies by name. */
  readonly anomalies: Readonly<Partial<Record<AnomalyName, number>>>;
  /** Says why the history does not show that the promises were kept, although it has no anomaly. */
  readonly doubts: readonly string[];
  readonly progress: {
    readonly faults: number;
    readonly silenceMedianMs: number;
    readonly silenceMaxMs: number;
    readonly each: readonly FaultCost[];
  };
  /** The longest time for which a reader was not given a record that was known to be there. */
  readonly stalest: Staleness | null;
  /** Some anomalies of each name, with the operations that show them. */
  readonly evidence: readonly Evidence[];
}
/** Says what counts as a broken promise. */
export interface VerdictOptions {
  /** The loss of a record counts even if only a leader had acknowledged it. */
  readonly countLeaderAcks: boolean;
}
/** The anomalies that `Verdict.lost` counts. */
export declare const losses: readonly AnomalyName[];
/** The anomalies that `Verdict.reordered` counts. */
export declare const reorderings: readonly AnomalyName[];
/** Looks for every kind of anomaly in a history, and says whether there is enough in it to trust the answer. */
export declare function judge(history: History, options: VerdictOptions): Verdict;
export {};