import type { Clock, LogEvent, ProducerId, Tell } from '@trimaran/common'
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
  readonly tell: Tell
}

export type NextProducerId =
  | { readonly kind: 'assigned'; readonly producerId: ProducerId }
  | { readonly kind: 'unavailable'; readonly errorCode: number }

/** Hands out producer ids that nobody else in the cluster gets. */
export interface ProducerIdSource {
  /** Answers within seconds, and never rejects. */
  next(): Promise<NextProducerId>
}

/** Carries markers to the leaders of partitions. */
export interface MarkerSender {
  /**
   * Sends the marker to each partition, however many attempts that takes, and calls `settled` once per partition, with
   * the object that it was given and never before `send` has returned. The error code of the result is
   * - NONE if the marker is below the high watermark, or the partition has been deleted;
   * - INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED if the partition has refused the marker.
   *
   * Returns a function that ends the attempts and the calls of `settled`.
   */
  send(
    marker: TransactionMarker,
    partitions: readonly TransactionPartition[],
    settled: (partition: TransactionPartition, result: MarkerResult) => void,
  ): () => void
}
