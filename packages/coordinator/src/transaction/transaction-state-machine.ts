import { assert, type LogEvent, type ProducerId, Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { coordinatorError } from '../shard/coordinator-log.ts'
import type { Shard } from '../shard/shard.ts'
import { TransactionCompletion } from './completion.ts'
import { completionLingerMs, completionWaitMs, retryBackoffMs } from './config.ts'
import { completeTransaction, decideTimeout } from './decisions.ts'
import type { TransactionPartition } from './requests.ts'
import type { TransactionCoordinatorOptions } from './ports.ts'
import type { TransactionRecord } from './records.ts'
import { decideRequestBatch, type RequestBatch, type WaitingRequest } from './request-batch.ts'
import type { StoredTransactions } from './stored-transactions.ts'
import { isPrepared, isIdleState, isValidTransition, type Transaction } from './transaction.ts'

/** An event names at most this many partitions. */
const eventPartitionsMax = 20

interface TransactionShardContext extends Shard<TransactionRecord, TransactionStateMachine> {
  readonly options: TransactionCoordinatorOptions
  readonly stored: StoredTransactions
  armAtNextCheckInterval(timer: Timer, intervalMs: number, afterMs: number): void
}

/**
 * The state machine of a transactional ID that has a request or transaction in progress. Requests,
 * timers and marker responses only schedule a step in the ID's operation queue. Each step acts on
 * the committed state at the time it runs, so it never uses stale state.
 */
export class TransactionStateMachine {
  readonly #id: string
  readonly #shard: TransactionShardContext
  readonly #waiting: WaitingRequest[] = []
  readonly #timeoutTimer = new Timer(() => this.#onTimeout())
  readonly #stepTimer = new Timer(() => this.#scheduleStep())
  readonly #waitTimer = new Timer(() => this.rejectWaiting(errorCodes.CONCURRENT_TRANSACTIONS))
  /** Non-null exactly while the committed state is PrepareCommit or PrepareAbort. */
  #completion: TransactionCompletion | null = null
  #isTimedOut = false
  #isStepScheduled = false

  constructor(transactionalId: string, shard: TransactionShardContext) {
    this.#id = transactionalId
    this.#shard = shard
  }

  get transactionalId(): string {
    return this.#id
  }

  get stored(): Transaction | null {
    return this.#shard.stored.get(this.#id)
  }

  get completion(): TransactionCompletion | null {
    return this.#completion
  }

  get isEvictable(): boolean {
    const { stored } = this
    return this.#waiting.length === 0 && (stored === null || isIdleState(stored))
  }

  submit(request: WaitingRequest): void {
    this.#waiting.push(request)
    this.#scheduleStep()
  }

  /** Resumes a transaction after a load. */
  resume(loaded: Transaction): void {
    this.#logEvent('debug', 'transaction resumed', { state: loaded.state })
    // The last coordinator's wall clock may have been ahead, which must not prolong the transaction
    // (KAFKA-8803).
    this.#enterState(loaded, Math.max(0, this.#shard.wallMs() - loaded.startedMs))
    this.#scheduleNext()
  }

  rejectWaiting(errorCode: number): void {
    this.#shard.timers.cancel(this.#waitTimer)
    for (const request of this.#waiting.splice(0)) request.reject(errorCode)
  }

  close(): void {
    this.#completion?.stop()
    this.rejectWaiting(errorCodes.NOT_COORDINATOR)
  }

  readonly #logEvent: LogEvent = (level, phrase, fields) => {
    const { producerId, producerEpoch } = this.stored ?? {}
    this.#shard.logEvent(level, phrase, {
      transactionalId: this.#id,
      producerId,
      producerEpoch,
      ...fields,
    })
  }

  #scheduleStep(): void {
    if (this.#isStepScheduled) return
    this.#isStepScheduled = true
    this.#shard.enqueue(this.#id, {
      run: () => {
        this.#isStepScheduled = false
        this.#step(null)
      },
      reject: errorCode => {
        this.#isStepScheduled = false
        this.rejectWaiting(errorCode)
      },
    })
  }

  #scheduleNext(): void {
    const completion = this.#completion
    if (this.#waiting.length > 0 || (completion?.rejectionCount ?? 0) > 0) this.#scheduleStep()
    else if (completion?.pendingPartitions.size === 0)
      this.#shard.timers.arm(this.#stepTimer, completionLingerMs)
  }

  #step(spareProducerId: ProducerId | null): void {
    const { timers, options } = this.#shard
    timers.cancel(this.#stepTimer)
    if (this.#completion !== null && this.#completion.pendingPartitions.size > 0) {
      this.#awaitMarkers(this.#completion)
      return
    }
    timers.cancel(this.#waitTimer)
    const { stored } = this
    const wallMs = this.#shard.wallMs()
    const start =
      stored !== null && isPrepared(stored) ? completeTransaction(stored, wallMs) : stored
    const requestBatch = decideRequestBatch(start, this.#waiting, {
      config: options.config,
      wallMs,
      spareProducerId,
    })
    // The end of one transaction and the start of the next are written atomically in one batch.
    const values =
      start === stored || start === requestBatch.next
        ? [requestBatch.next]
        : [start, requestBatch.next]
    if (requestBatch.mustWrite || start !== stored) {
      this.#write(values, requestBatch.responses, () => this.#respond(requestBatch))
      return
    }
    this.#respond(requestBatch)
    if (requestBatch.needsProducerId) this.#fetchProducerId()
  }

  #respond({ diagnostics, responses }: RequestBatch): void {
    for (const diagnostic of diagnostics) {
      if ('abortedFor' in diagnostic) this.#emitAbort(diagnostic.abortedFor)
      else this.#logEvent(...diagnostic)
    }
    for (const { request, response } of responses) request.reply(response)
  }

  #emitAbort(reason: 'timeout' | 'fenced'): void {
    const { producerId = -1, producerEpoch } = this.stored ?? {}
    this.#shard.options.emit({
      kind: 'transaction.aborted',
      about: { transactionalId: this.#id },
      facts: { reason, producerId },
      details: { producerEpoch },
    })
  }

  #awaitMarkers(completion: TransactionCompletion): void {
    if (this.#waiting.length > 0 && !this.#waitTimer.isArmed) {
      this.#logEvent('debug', 'request waiting for transaction completion')
      this.#shard.timers.arm(this.#waitTimer, completionWaitMs)
    }
    // A rejected marker usually means that there is a newer coordinator. Rewrite the unchanged
    // state to find out: only the current coordinator can commit it, and only then are the
    // rejections handled.
    const { rejectionCount } = completion
    if (rejectionCount > 0)
      this.#write([this.stored], [], () => completion.handleRejections(rejectionCount))
  }

  #fetchProducerId(): void {
    this.#shard.blockKeyDuring(this.#id, this.#shard.options.producerIds.next(), {
      run: (_self, next) => {
        if (next.kind === 'assigned') this.#step(next.producerId)
        else this.rejectWaiting(next.errorCode)
      },
      reject: errorCode => this.rejectWaiting(errorCode),
    })
  }

  /** If the write fails or times out, the requests are removed from `responses` and rejected. */
  #write(
    values: readonly (Transaction | null)[],
    responses: RequestBatch['responses'],
    committed: () => void,
  ): void {
    const before = this.stored
    let last = before
    for (const value of values) {
      assert(
        isValidTransition(last, value),
        `illegal transaction state transition from ${last?.state} to ${value?.state}`,
      )
      last = value
    }
    let hasTimedOut = false
    const rejectAll = (errorCode: number) => {
      for (const { request } of responses.splice(0)) request.reject(errorCode)
      this.rejectWaiting(errorCode)
    }
    const records = values.map(value => ({ transactionalId: this.#id, value }))
    this.#shard.write(this.#id, records, {
      onTimeout: errorCode => {
        hasTimedOut = true
        rejectAll(errorCode)
      },
      onComplete: errorCode => {
        if (errorCode !== errorCodes.NONE) {
          rejectAll(coordinatorError(errorCode))
          if (this.#completion !== null) this.#shard.timers.arm(this.#stepTimer, retryBackoffMs)
          return
        }
        if (hasTimedOut) this.#logEvent('debug', 'stalled transaction write committed')
        this.#onStateCommitted(before)
        committed()
        this.#scheduleNext()
      },
    })
  }

  /** Updates the timeout and the completion to match the newly committed state. */
  #onStateCommitted(before: Transaction | null): void {
    const after = this.stored
    if (before === null || after === null || after === before) return
    if (after.producerId !== before.producerId) {
      this.#logEvent('debug', 'producer id rotated', { previousProducerId: before.producerId })
    }
    if (before.state !== 'Ongoing' || after.state !== 'Ongoing') this.#enterState(after, 0)
  }

  #enterState(transaction: Transaction, elapsedMs: number): void {
    const { timers, options, leaderEpoch } = this.#shard
    timers.cancel(this.#timeoutTimer)
    this.#isTimedOut = false
    this.#completion?.stop()
    this.#completion = null
    if (transaction.state === 'Ongoing') {
      const leftMs = Math.max(0, transaction.timeoutMs - elapsedMs)
      this.#shard.armAtNextCheckInterval(
        this.#timeoutTimer,
        options.config.timeoutCheckIntervalMs,
        leftMs,
      )
    } else if (isPrepared(transaction)) {
      this.#completion = new TransactionCompletion(transaction, {
        coordinatorEpoch: leaderEpoch,
        sinceMs: options.clock.monotonicMs(),
        markers: options.markers,
        timers,
        logEvent: this.#logEvent,
        onSlow: pendingPartitions => this.#emitSlow(transaction, pendingPartitions),
        onChange: () => this.#scheduleNext(),
      })
    }
  }

  #emitSlow(
    { producerId, producerEpoch }: Transaction,
    pendingPartitions: readonly TransactionPartition[],
  ): void {
    const { clock, emit } = this.#shard.options
    const named = Map.groupBy(pendingPartitions.slice(0, eventPartitionsMax), ({ topic }) => topic)
    const topics = [...named].map(([name, partitions]) => ({
      name,
      partitions: partitions.map(({ partition }) => [partition, partition] as const),
    }))
    const waitMs = Math.round(clock.monotonicMs() - (this.#completion?.sinceMs ?? 0))
    emit({
      kind: 'transaction.slow',
      about: { transactionalId: this.#id, topics },
      facts: { producerId, waitMs },
      details: {
        producerEpoch,
        markersDue: pendingPartitions.length,
        partitions: [...named.values()]
          .flat()
          .map(each => `${each.topic}-${each.partition}`)
          .join(),
      },
    })
  }

  #onTimeout(): void {
    this.#isTimedOut = true
    // Retry the abort until the end of the transaction cancels this timer.
    this.#shard.timers.arm(this.#timeoutTimer, retryBackoffMs)
    this.submit({
      // Check the flag again: a request queued ahead of this one may end the transaction, and
      // another may begin the next.
      decide: (current, context) =>
        this.#isTimedOut && current !== null
          ? decideTimeout(current, context)
          : { kind: 'respond', response: undefined },
      reply: () => {},
      reject: () => {},
    })
  }
}
