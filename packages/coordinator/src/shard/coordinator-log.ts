import type { LeaderEpoch, Offset } from '@trimaran/common'
import {
  errorCodes,
  type MarkerResult,
  type TransactionGuard,
  type TransactionMarker,
} from '@trimaran/protocol'

/**
 * A coordinator's interface to the internal topic partitions that this broker leads. The broker
 * implements it on top of its replica manager.
 */
export interface CoordinatorLog {
  /**
   * Appends one batch with acks=all, synchronously and in call order. Never rejects. The outcome
   * is:
   *
   * - `committed` once the high watermark has passed the batch.
   * - `rejected`, with a Kafka error code, if it was definitely not appended (too few replicas, too
   *   large). This is always returned synchronously, so a promise means that the log accepted the
   *   batch.
   * - `unknown` if leadership was lost meanwhile. Only the next load shows whether the batch
   *   survived.
   *
   * The promise stays pending while the batch waits for replicas. A transactional batch needs its
   * verification guard.
   */
  append(
    partition: number,
    leaderEpoch: LeaderEpoch,
    batch: Uint8Array,
    guard?: TransactionGuard,
  ): AppendOutcomeOrPromise
  /** The topic's max.message.bytes. If omitted, the default is assumed. */
  batchBytesMax?(): number
  /**
   * Returns complete, committed batches starting at `fromOffset` (at least one, if any exist), or
   * null if they cannot be read right now.
   */
  read(partition: number, fromOffset: Offset, maxBytes: number): Promise<Uint8Array | null>
  /** Returns null if this broker does not lead the partition in that epoch. */
  bounds(partition: number, leaderEpoch: LeaderEpoch): LogBounds | null
  /** Stops the partition's compaction until the returned function is called. */
  holdCompaction?(partition: number): (() => void) | undefined
}

/** The log of `__consumer_offsets`, which also takes part in transactions. */
export interface OffsetsLog extends CoordinatorLog {
  /** Appends a transaction marker, with the same semantics and ordering as `append`. */
  appendMarker(
    partition: number,
    leaderEpoch: LeaderEpoch,
    marker: TransactionMarker,
  ): Promise<AppendOutcome & Pick<MarkerResult, 'producer'>>
}

export type AppendOutcome =
  | { readonly kind: 'committed'; readonly baseOffset: Offset }
  | { readonly kind: 'rejected'; readonly errorCode: number }
  | { readonly kind: 'unknown' }

export type AppendOutcomeOrPromise = AppendOutcome | Promise<AppendOutcome>

export interface LogBounds {
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly logEndOffset: Offset
}

/** Maps an append error to the error that coordinator clients expect. */
export function coordinatorError(appendError: number): number {
  switch (appendError) {
    case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCodes.NOT_ENOUGH_REPLICAS:
    case errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case errorCodes.REQUEST_TIMED_OUT:
      return errorCodes.COORDINATOR_NOT_AVAILABLE
    case errorCodes.NOT_LEADER_OR_FOLLOWER:
    case errorCodes.KAFKA_STORAGE_ERROR:
      return errorCodes.NOT_COORDINATOR
    case errorCodes.MESSAGE_TOO_LARGE:
    case errorCodes.RECORD_LIST_TOO_LARGE:
      return errorCodes.UNKNOWN_SERVER_ERROR
    default:
      return appendError
  }
}
