/**
 * A history records client requests and their responses. Anomalies are computed from the history
 * alone, so simulated and real clients are checked in the same way. Times can come from any clock
 * that all clients share. As in Jepsen, a `process` is one client.
 */

/** `topicId/partition`, or any name that is never used for another log. */
export type PartitionName = string

/** A batch that a producer sent, and its outcome. */
export interface Send {
  readonly process: string
  readonly partition: PartitionName
  /** The values of the records, in the order of the batch. Each is unique in the whole history. */
  readonly values: readonly number[]
  /** The key of each value, for a compacted partition. */
  readonly keys?: readonly string[]
  /** The values that represent tombstones. */
  readonly tombstones?: readonly number[]
  readonly acks: -1 | 0 | 1
  /**
   * True if the batch was sent once or retried with the same sequence numbers, so that duplicates
   * are anomalies.
   */
  readonly atMostOnce: boolean
  readonly invokedAt: number
  endedAt: number
  /** `failed`: definitely not written. `unknown`: no response, or an inconclusive one. */
  status: 'open' | 'acked' | 'failed' | 'unknown'
  /** The offset of the first value, or -1 if the client did not receive it. */
  baseOffset: number
  /** The id of the transaction that the batch belongs to. */
  readonly transaction?: number
}

/** Records that a consumer received in one poll. */
export interface Poll {
  readonly process: string
  readonly partition: PartitionName
  /**
   * Identifies a sequence of polls in which each continues where the previous one ended. A seek
   * starts a new stream.
   */
  readonly stream: string
  readonly invokedAt: number
  readonly endedAt: number
  readonly records: readonly { readonly offset: number; readonly value: number }[]
  /** The consumer's group, if it polled as a group member. */
  readonly group?: string
  /** The id of the transaction that commits the offsets of these records. */
  readonly transaction?: number
}

/** A transaction and its outcome. */
export interface Transaction {
  readonly id: number
  readonly process: string
  readonly invokedAt: number
  endedAt: number
  /** A `failed` transaction was aborted. */
  status: 'open' | 'acked' | 'failed' | 'unknown'
}

/**
 * The last stable offset and high watermark of a partition, sampled after every transaction has had
 * time to complete.
 */
export interface StableEnd {
  readonly partition: PartitionName
  readonly lastStableOffset: number
  readonly highWatermark: number
}

/**
 * A compacted partition: it keeps the latest record of each key and may drop earlier ones at any
 * time.
 */
export interface CompactedPartition {
  /**
   * Older records may be deleted by retention. Infinity means that only compaction removes records.
   */
  readonly retentionMs: number
}

/** A partition's end offset, as reported by its leader. */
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
  /**
   * Records below this offset are deleted. -1 means the high watermark at the time of the request.
   */
  readonly offset: number
  readonly invokedAt: number
  endedAt: number
  /** A `failed` deletion was definitely not carried out. */
  status: 'open' | 'acked' | 'failed' | 'unknown'
  /**
   * The low watermark from the response (no replica starts below it), or -1 if the client did not
   * receive it.
   */
  lowWatermark: number
}

/** A partition's log start offset, as reported by its leader. */
export interface LogStart {
  readonly process: string
  readonly partition: PartitionName
  readonly leaderEpoch: number
  readonly offset: number
  readonly invokedAt: number
  readonly endedAt: number
}

/** The partitions assigned to a group member in one generation. */
export interface Assignment {
  readonly process: string
  readonly group: string
  readonly generation: number
  readonly memberId: string
  readonly partitions: readonly PartitionName[]
  /** The time at which the member received the assignment. */
  readonly at: number
}

/** An offset commit by a group, successful or not. */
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

/** A committed offset returned by OffsetFetch. */
export interface OffsetFetch {
  readonly process: string
  readonly group: string
  readonly partition: PartitionName
  /** -1 if the group has no committed offset. */
  readonly offset: number
  readonly invokedAt: number
  readonly endedAt: number
}

/** The records that a share group member acquired in one fetch, and how it acknowledged them. */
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
  /**
   * The earliest time at which the fetch can have been sent. Acquisition locks last for `lockMs`.
   */
  readonly requestedAt: number
  readonly lockMs: number
  /** `invokedAt`, `endedAt` and `status` describe the acknowledgement request. */
  readonly invokedAt: number
  endedAt: number
  status: 'open' | 'acked' | 'failed' | 'unknown'
}

/**
 * Records that a group which started at the beginning of a partition had reached its end, according
 * to the cluster, after the last write.
 */
export interface Drained {
  readonly group: string
  readonly partition: PartitionName
  /** The delivery count limit of a share group. Other group types have no limit. */
  readonly deliveryLimit?: number
}

/**
 * An injected fault. Faults appear in reports for context, but no anomaly check depends on them.
 */
export interface Fault {
  /** The name of the action, such as `kill`. */
  readonly what: string
  /** -1 if the fault affects the whole cluster. */
  readonly node: number
  /** The time of the action. */
  readonly at: number
  /** True if the action injects a fault. False if it reverts one, as `start` and `resume` do. */
  readonly harms: boolean
}

/** All client operations of a run, and the faults injected during it. */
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
  /** Partitions that were deleted during the run. Their missing records do not count as lost. */
  readonly deleted = new Set<PartitionName>()
  /** Partitions that were read to the end after all other operations had finished. */
  readonly finallyRead = new Set<PartitionName>()
  /**
   * The sequence of polls (`Poll.stream`) that performed each partition's final read. A record that
   * it did not receive counts as lost, even if another consumer read it earlier.
   */
  readonly finalStreams = new Map<PartitionName, string>()
}
