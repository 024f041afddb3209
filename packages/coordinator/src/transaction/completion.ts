import { type LeaderEpoch, type LogEvent, Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes, type MarkerResult, type TransactionMarker } from '@trimaran/protocol'
import { slowCompletionMs } from './config.ts'
import { listPartitions } from './partition-set.ts'
import type { MarkerSender } from './ports.ts'
import type { TransactionPartition } from './requests.ts'
import type { Transaction } from './transaction.ts'

interface CompletionOptions {
  readonly coordinatorEpoch: LeaderEpoch
  /** The monotonic time at which this coordinator started sending the markers. */
  readonly sinceMs: number
  readonly markers: MarkerSender
  readonly timers: TimerQueue
  readonly logEvent: LogEvent
  /** Called periodically with the partitions whose markers are still outstanding. */
  readonly onSlow: (pendingPartitions: readonly TransactionPartition[]) => void
  /** Called when the last marker is written, or when a partition rejects one. */
  readonly onChange: () => void
}

interface MarkerRejection {
  readonly partition: TransactionPartition
  readonly sentEpoch: LeaderEpoch
  readonly result: MarkerResult
}

/**
 * Writes a prepared transaction's marker to all its partitions. Acknowledgements are not persisted,
 * so a new coordinator resends every marker.
 */
export class TransactionCompletion {
  readonly #options: CompletionOptions
  readonly #marker: Omit<TransactionMarker, 'coordinatorEpoch'>
  readonly #pendingPartitions: Set<TransactionPartition>
  readonly #rejections: MarkerRejection[] = []
  readonly #cancels: (() => void)[] = []
  readonly #slowTimer = new Timer(() => this.#onSlow())

  constructor(prepared: Transaction, options: CompletionOptions) {
    const { producerId, producerEpoch, transactionVersion } = prepared
    this.#options = options
    this.#marker = {
      producerId,
      producerEpoch,
      transactionVersion,
      isCommit: prepared.state === 'PrepareCommit',
    }
    const partitions = listPartitions(prepared.partitions)
    this.#pendingPartitions = new Set(partitions)
    if (partitions.length > 0) this.#send(partitions, options.coordinatorEpoch)
    options.timers.arm(this.#slowTimer, slowCompletionMs)
  }

  get sinceMs(): number {
    return this.#options.sinceMs
  }

  /** The partitions that do not have the marker yet. */
  get pendingPartitions(): ReadonlySet<TransactionPartition> {
    return this.#pendingPartitions
  }

  get rejectionCount(): number {
    return this.#rejections.length
  }

  /**
   * Handles the oldest `count` rejections. The caller has committed a record since they arrived,
   * which proves that it is still the coordinator. The rejections were therefore caused by a marker
   * that an operator wrote, or by lost `__transaction_state` records.
   */
  handleRejections(count: number): void {
    for (const { partition, sentEpoch, result } of this.#rejections.splice(0, count)) {
      const { errorCode, producer } = result
      const knownEpoch = producer?.coordinatorEpoch ?? -1
      const willResend =
        errorCode === errorCodes.TRANSACTION_COORDINATOR_FENCED && knownEpoch > sentEpoch
      this.#options.logEvent('error', 'partition rejected the marker of its coordinator', {
        ...partition,
        errorCode,
        partitionProducerEpoch: producer?.producerEpoch,
        partitionCoordinatorEpoch: knownEpoch,
        hasOpenTransaction: producer?.hasOpenTransaction,
        isSentAgain: willResend,
      })
      if (willResend) this.#send([partition], knownEpoch)
      // The partition has a newer producer epoch, so this transaction has already ended there.
      else this.#pendingPartitions.delete(partition)
    }
  }

  stop(): void {
    this.#options.timers.cancel(this.#slowTimer)
    for (const cancel of this.#cancels.splice(0)) cancel()
  }

  #send(partitions: readonly TransactionPartition[], coordinatorEpoch: LeaderEpoch): void {
    const { markers, onChange } = this.#options
    const cancel = markers.send(
      { ...this.#marker, coordinatorEpoch },
      partitions,
      (partition, result) => {
        const isRejected = result.errorCode !== errorCodes.NONE
        if (isRejected) this.#rejections.push({ partition, sentEpoch: coordinatorEpoch, result })
        else this.#pendingPartitions.delete(partition)
        if (isRejected || this.#pendingPartitions.size === 0) onChange()
      },
    )
    this.#cancels.push(cancel)
  }

  #onSlow(): void {
    this.#options.onSlow([...this.#pendingPartitions])
    this.#options.timers.arm(this.#slowTimer, slowCompletionMs)
  }
}
