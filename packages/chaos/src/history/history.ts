/**
 * A history records the requests of clients and the responses. Anomalies are computed from it alone, so that simulated
 * and real clients are judged in the same way. Times are those of any clock that all clients share.
 */

/** `topicId/partition`, or any name that is never used for another log. */
export type PartitionName = string

/** A batch that a producer sent, and what became of it. */
export interface Send {
  readonly process: string
  readonly partition: PartitionName
  /** The values of the records, in the order of the batch. Each is unique in the whole history. */
  readonly values: readonly number[]
  /** The key of each value, for a compacted partition. */
  readonly keys?: readonly string[]
  /** The values that stand for a record without a value, which deletes its key. */
  readonly tombstones?: readonly number[]
  readonly acks: -1 | 0 | 1
  /** The batch was sent once, or again with the same sequence numbers, so no value may be stored twice. */
  readonly atMostOnce: boolean
  readonly invokedAt: number
  endedAt: number
  /** A `failed` batch was definitely not written. An `unknown` one got no answer, or one that leaves it open. */
  status: 'open' | 'acked' | 'failed' | 'unknown'
  /** The offset of the first value; -1 if the client was not told. */
  baseOffset: number
  /** The id of the transaction that the batch belongs to. */
  readonly transaction?: number
}

/** Records that a consumer received in one poll. */
export interface Poll {
  readonly process: string
  readonly partition: PartitionName
  /** Polls of one stream follow each other; a seek begins another. */
  readonly stream: string
  readonly invokedAt: number
  readonly endedAt: number
  readonly records: readonly { readonly offset: number; readonly value: number }[]
  /** The group as whose member the consumer has read. */
  readonly group?: string
  /** The id of the transaction that commits the offsets of these records. */
  readonly transaction?: number
}

/** A transaction and how it ended. */
export interface Transaction {
  readonly id: number
  readonly process: string
  readonly invokedAt: number
  endedAt: number
  /** A `failed` transaction was aborted. */
  status: 'open' | 'acked' | 'failed' | 'unknown'
}

/** Says how far read_committed consumers get in a partition, after every transaction has had the time to end. */
export interface StableEnd {
  readonly partition: PartitionName
  readonly lastStableOffset: number
  readonly highWatermark: number
}

/** A partition that keeps the last record of each key, and may drop the earlier ones at any time. */
export interface CompactedPartition {
  /** Records that are older may be gone altogether; Infinity means that only compaction takes records away. */
  readonly retentionMs: number
}

/** The end of a partition, as its leader told it. */
export interface EndOffset {
  readonly process: string
  readonly partition: PartitionName
  readonly leaderEpoch: number
  readonly offset: number
  readonly invokedAt: number
  readonly endedAt: number
}

/** A DeleteRecords request for one partition. */
export interface Deletion {
  readonly process: string
  readonly partition: PartitionName
  /** Records below this offset are to be deleted; with -1, all that are committed when the leader is asked. */
  readonly offset: number
  readonly invokedAt: number
  endedAt: number
  /** A `failed` deletion was definitely not carried out. */
  status: 'open' | 'acked' | 'failed' | 'unknown'
  /** All replicas begin at this offset or later, as the response says. It is -1 if the client was not told. */
  lowWatermark: number
}

/** Says where a partition begins, as its leader told it. */
export interface LogStart {
  readonly process: string
  readonly partition: PartitionName
  readonly leaderEpoch: number
  readonly offset: number
  readonly invokedAt: number
  readonly endedAt: number
}

/** Partitions that a member of a group had in one generation. */
export interface Assignment {
  readonly process: string
  readonly group: string
  readonly generation: number
  readonly memberId: string
  readonly partitions: readonly PartitionName[]
  readonly at: number
}

/** An offset that a group has committed, or tried to. */
export interface OffsetCommit {
  readonly process: string
  readonly group: string
  readonly partition: PartitionName
  readonly offset: number
  readonly generation: number
  readonly invokedAt: number
  endedAt: number
  status: 'open' | 'acked' | 'failed' | 'unknown'
}

/** An offset that a group was told to begin at. */
export interface OffsetFetch {
  readonly process: string
  readonly group: string
  readonly partition: PartitionName
  /** The offset is -1 if the group has committed none. */
  readonly offset: number
  readonly invokedAt: number
  readonly endedAt: number
}

/** Records that a member of a share group was given by one fetch, and how it acknowledged them. */
export interface Delivery {
  readonly process: string
  readonly group: string
  readonly partition: PartitionName
  readonly records: readonly {
    readonly offset: number
    readonly value: number
    readonly deliveryCount: number
    readonly outcome: 'accept' | 'release' | 'reject'
  }[]
  /** The fetch was sent at this time or later. The locks last for `lockMs`. */
  readonly requestedAt: number
  readonly lockMs: number
  /** These three are of the acknowledgement. */
  readonly invokedAt: number
  endedAt: number
  status: 'open' | 'acked' | 'failed' | 'unknown'
}

/** After the last write, the cluster has said that a group which began at the start of a partition is at its end. */
export interface Drained {
  readonly group: string
  readonly partition: PartitionName
  /** How often a share group delivers a record at most. Other groups have no limit. */
  readonly deliveryLimit?: number
}

/** No anomaly depends on a fault, but people want to see the faults among the operations. */
export interface Fault {
  readonly what: string
  /** This is -1 if the fault concerns the whole cluster. */
  readonly node: number
  readonly at: number
  /** False means that it takes a fault back, as `start` and `resume` do. */
  readonly harms: boolean
}

/** Everything that clients did and saw, and what was done to the cluster meanwhile. */
export class History {
  readonly sends: Send[] = []
  readonly polls: Poll[] = []
  readonly endOffsets: EndOffset[] = []
  readonly deletions: Deletion[] = []
  readonly logStarts: LogStart[] = []
  readonly assignments: Assignment[] = []
  readonly commits: OffsetCommit[] = []
  readonly offsetFetches: OffsetFetch[] = []
  readonly deliveries: Delivery[] = []
  readonly drained: Drained[] = []
  readonly transactions: Transaction[] = []
  readonly stableEnds: StableEnd[] = []
  readonly faults: Fault[] = []
  readonly compacted = new Map<PartitionName, CompactedPartition>()
  /** Partitions that were deleted while the history was recorded, so that their records may be gone. */
  readonly deleted = new Set<PartitionName>()
  /** Partitions that were read to their end after everything else was over. */
  readonly finallyRead = new Set<PartitionName>()
  /** These streams made the final reads. A record that they did not get is lost, even if others had read it. */
  readonly finalStreams = new Map<PartitionName, string>()
}
