import type { LeaderEpoch, Offset } from '@trimaran/common'
import type { DecodedRecord } from '@trimaran/protocol'

/** A batch as some replica stored it. */
export interface StoredBatch {
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly leaderEpoch: LeaderEpoch
  readonly crc: number
  readonly maxTimestampMs: number
  readonly sizeBytes: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly lastSequence: number
  readonly isTransactional: boolean
  /** This is null unless the batch is a control batch. */
  readonly marker: Marker | null
  /** The records of an internal topic, if a checker watches the logs; empty otherwise. */
  readonly records: readonly DecodedRecord[]
  /**
   * The numbers that clients have put into the records; null in internal topics and control
   * batches.
   */
  readonly values: readonly number[] | null
  /** The records with their keys; empty if this cluster runs no cleaners. */
  readonly keyed: readonly KeyedRecord[]
}

export interface Marker {
  readonly isCommit: boolean
  readonly coordinatorEpoch: number
}

export interface KeyedRecord {
  readonly offset: Offset
  readonly key: string | null
  readonly isTombstone: boolean
  /** A hash of the whole record, by which copies are compared. */
  readonly print: number
}
