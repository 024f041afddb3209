import type { LeaderEpoch, Offset } from '@trimaran/common'
import {
  errorCodes,
  type MarkerResult,
  type TransactionGuard,
  type TransactionMarker,
} from '@trimaran/protocol'

/**
 * The partitions of an internal topic that this broker leads: the only thing a coordinator knows of logs and
 * replication. Implemented by the broker on top of its replica manager.
 */
export interface CoordinatorLog {
  /**
   * Appends one batch with acks=all, synchronously and in call order. The outcome is
   * - `committed` when the high watermark passed it;
   * - `refused` when it is certainly not in the log (too few replicas, too large), with Kafka's error code. A refusal is
   *   returned at once and never promised, so a promise says that the log has accepted the batch;
   * - `lost` when leadership went away in between: it may or may not survive, and only the next load will tell.
   * A batch that is in the log and waits for replicas is neither: the promise waits with it. Never rejects.
   * A transactional batch comes with the guard of its verification.
   */
  append(
    partition: number,
    leaderEpoch: LeaderEpoch,
    batch: Uint8Array,
    guard?: TransactionGuard,
  ): Appending
  /** The topic's max.message.bytes. Without this function it is taken to be the default. */
  batchBytesMax?(): number
  /**
   * Returns whole committed batches from `fromOffset` on, at least one if there is one, or null if they cannot be read
   * at the moment.
   */
  read(partition: number, fromOffset: Offset, maxBytes: number): Promise<Uint8Array | null>
  /** Returns null if this broker does not lead the partition in that epoch. */
  bounds(partition: number, leaderEpoch: LeaderEpoch): LogBounds | null
}

/** The log of groups takes part in transactions. */
export interface OffsetsLog extends CoordinatorLog {
  /** Appends a marker as `append` does a batch, and in one order with those. */
  appendMarker(
    partition: number,
    leaderEpoch: LeaderEpoch,
    marker: TransactionMarker,
  ): Promise<AppendOutcome & Pick<MarkerResult, 'producer'>>
}

export type AppendOutcome =
  | { readonly kind: 'committed'; readonly baseOffset: Offset }
  | { readonly kind: 'refused'; readonly errorCode: number }
  | { readonly kind: 'lost' }

export type Appending = AppendOutcome | Promise<AppendOutcome>

export interface LogBounds {
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly logEndOffset: Offset
}

/** The error that clients get when the log has refused a record. */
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
