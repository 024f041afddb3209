import type { LeaderEpoch, Offset } from '@trimaran/common'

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
  /** The numbers that clients have put into the records; null in internal topics. */
  readonly values: readonly number[] | null
  /** The records with their keys; empty if this cluster runs no cleaners. */
  readonly keyed: readonly KeyedRecord[]
}

export interface KeyedRecord {
  readonly offset: Offset
  readonly key: string | null
  readonly isTombstone: boolean
  /** A hash of the whole record, by which copies are compared. */
  readonly print: number
}
