import type { Clock, LogEvent, ProducerId, EmitEvent } from '@trimaran/common'
import type { MarkerResult, TransactionMarker } from '@trimaran/protocol'
import type { CoordinatorLog } from '../shard/coordinator-log.ts'
import type { TransactionConfig } from './config.ts'
import type { TransactionPartition } from './requests.ts'

export interface TransactionCoordinatorOptions {
  readonly clock: Clock
  readonly config: TransactionConfig
  /** The partitions of `__transaction_state`. */
  readonly log: CoordinatorLog
  readonly producerIds: ProducerIdSource
  readonly markers: MarkerSender
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
}

export type NextProducerId =
  | { readonly kind: 'assigned'; readonly producerId: ProducerId }
  | { readonly kind: 'unavailable'; readonly errorCode: number }

/** Allocates producer IDs that are unique in the cluster. */
export interface ProducerIdSource {
  /** Resolves within seconds, and never rejects. */
  next(): Promise<NextProducerId>
}

/** Sends transaction markers to partition leaders. */
export interface MarkerSender {
  /**
   * Sends the marker to each partition, retrying indefinitely. Calls `onComplete` once per
   * partition, with the same partition object, and never before `send` has returned. The result's
   * error code is:
   *
   * - NONE if the marker is below the high watermark, or the partition was deleted.
   * - INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED if the partition rejected the
   *   marker.
   *
   * Returns a function that cancels the retries and any further `onComplete` calls.
   */
  send(
    marker: TransactionMarker,
    partitions: readonly TransactionPartition[],
    onComplete: (partition: TransactionPartition, result: MarkerResult) => void,
  ): () => void
}
