/**
 * Pipelined writes, for consumer groups, share groups and share partitions, where every request may
 * write. Records are replayed as soon as the log accepts them, so the next operation can run
 * immediately and only responses wait for the high watermark. An accepted record can be lost only
 * if leadership is lost, which closes the shard and discards its state.
 *
 * The first write in an event loop iteration is appended immediately. Since the log just accepted a
 * batch, later writes in that iteration are assumed to be accepted and share one batch, as do the
 * remaining batches of a split write. If the log rejects such a batch after all, the shard is
 * reloaded.
 *
 * A write with a linger time keeps the shared batch open across iterations, until the linger time
 * is over or a write without one arrives.
 */
import { type Clock, EndOfIterationTask, type Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { pendingAppendsMax } from '../config.ts'
import type { AppendQueue, WriteCallbacks } from './append-queue.ts'
import {
  addTo,
  type Batch,
  serializeBatch,
  emptyBatch,
  fitsInto,
  mayExceedMaxBatchSize,
} from './batches.ts'
import type { AppendOutcomeOrPromise } from './coordinator-log.ts'
import type { StoredState } from './stored-state.ts'

/** A batch that is accepted but not yet committed. */
interface InFlightBatch {
  readonly keys: Set<string>
  readonly waiters: WriteCallbacks[]
  isTimedOut: boolean
}

interface PipelineOptions<Rec> {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly appends: AppendQueue
  readonly stored: StoredState<Rec>
  readonly append: (batch: Uint8Array) => AppendOutcomeOrPromise
}

const newInFlightBatch = (): InFlightBatch => ({ keys: new Set(), waiters: [], isTimedOut: false })

export class Pipeline<Rec> {
  readonly #options: PipelineOptions<Rec>
  /** The in-flight batch with the latest record for each key. */
  readonly #lastInFlight = new Map<string, InFlightBatch>()
  readonly #endOfIteration: EndOfIterationTask
  #shared: { readonly batch: Batch<Rec>; readonly inFlight: InFlightBatch } | null = null
  #isSharing = false
  #linger: Timer | null = null
  #timedOutCount = 0

  constructor(options: PipelineOptions<Rec>) {
    this.#options = options
    this.#endOfIteration = new EndOfIterationTask(options.clock, () => this.#endSharing())
  }

  /**
   * Returns NONE if the records are accepted and replayed. With any other code nothing has changed.
   */
  write(
    key: string,
    batches: readonly Batch<Rec>[],
    batchBytesMax: number,
    lingerMs: number,
  ): number {
    const { appends, stored, clock } = this.#options
    if (this.#timedOutCount > 0 || appends.size >= pendingAppendsMax)
      return errorCodes.COORDINATOR_NOT_AVAILABLE
    if (batches.length > 1 && batches.some(batch => mayExceedMaxBatchSize(batch, batchBytesMax)))
      return errorCodes.MESSAGE_TOO_LARGE
    appends.flush()
    const timestampMs = clock.wallMs()
    for (const batch of batches) {
      const isFirst = batch === batches[0]
      if (this.#shared !== null && !fitsInto(this.#shared.batch, batch, batchBytesMax)) this.flush()
      if (isFirst && appends.isBroken) return errorCodes.NOT_COORDINATOR
      const isAssumedAccepted =
        !isFirst || (this.#isSharing && !mayExceedMaxBatchSize(batch, batchBytesMax))
      const inFlight = isAssumedAccepted ? this.#share(batch) : this.#appendNow(batch)
      if (typeof inFlight === 'number') return inFlight
      this.#shareFor(lingerMs)
      inFlight.keys.add(key)
      this.#lastInFlight.set(key, inFlight)
      for (const record of batch.records) stored.replay(record, undefined, timestampMs)
    }
    return errorCodes.NONE
  }

  /**
   * Calls `onComplete` once all writes for the key are committed, synchronously if they already
   * are.
   */
  whenCommitted(key: string, callbacks: WriteCallbacks): void {
    const inFlight = this.#lastInFlight.get(key)
    if (inFlight === undefined) callbacks.onComplete(errorCodes.NONE)
    else inFlight.waiters.push(callbacks)
  }

  hasUncommittedWrites(key: string): boolean {
    return this.#lastInFlight.has(key)
  }

  /** True if the key's latest write has timed out. */
  isTimedOut(key: string): boolean {
    return this.#lastInFlight.get(key)?.isTimedOut === true
  }

  /**
   * Appends the shared batch. Must run before any other append on the shard, to preserve decision
   * order.
   */
  flush(): void {
    const shared = this.#shared
    if (shared === null) return
    this.#shared = null
    this.#track(shared.inFlight, () => {
      const appendResult = this.#append(shared.batch)
      return 'kind' in appendResult && appendResult.kind === 'rejected'
        ? { kind: 'unknown' }
        : appendResult
    })
  }

  close(): void {
    this.#endOfIteration.stop()
    const shared = this.#shared
    this.#shared = null
    if (shared !== null) this.#complete(shared.inFlight, errorCodes.NOT_COORDINATOR)
  }

  #shareFor(lingerMs: number): void {
    const { timers, clock } = this.#options
    this.#isSharing = true
    if (lingerMs === 0) this.#endOfIteration.request()
    else
      this.#linger ??= timers.scheduleAt(clock.monotonicMs() + lingerMs, () => this.#endSharing())
  }

  #endSharing(): void {
    if (this.#linger !== null) this.#options.timers.cancel(this.#linger)
    this.#linger = null
    this.#isSharing = false
    this.flush()
  }

  #share(batch: Batch<Rec>): InFlightBatch {
    this.#shared ??= { batch: emptyBatch(), inFlight: newInFlightBatch() }
    addTo(this.#shared.batch, batch)
    return this.#shared.inFlight
  }

  /** Returns an error code if the log has not accepted the batch. */
  #appendNow(batch: Batch<Rec>): InFlightBatch | number {
    const appendResult = this.#append(batch)
    if ('kind' in appendResult && appendResult.kind === 'rejected') return appendResult.errorCode
    const inFlight = newInFlightBatch()
    this.#track(inFlight, () => appendResult)
    return this.#options.appends.isBroken ? errorCodes.NOT_COORDINATOR : inFlight
  }

  #append(batch: Batch<Rec>): AppendOutcomeOrPromise {
    return this.#options.append(serializeBatch(batch, this.#options.clock.wallMs()))
  }

  #track(inFlight: InFlightBatch, start: () => AppendOutcomeOrPromise): void {
    this.#options.appends.add({
      start,
      replay: () => {},
      onTimeout: errorCode => {
        inFlight.isTimedOut = true
        this.#timedOutCount++
        for (const waiter of inFlight.waiters) waiter.onTimeout?.(errorCode)
      },
      onComplete: errorCode => this.#complete(inFlight, errorCode),
    })
  }

  #complete(inFlight: InFlightBatch, errorCode: number): void {
    if (inFlight.isTimedOut) this.#timedOutCount--
    for (const key of inFlight.keys) {
      if (this.#lastInFlight.get(key) === inFlight) this.#lastInFlight.delete(key)
    }
    for (const waiter of inFlight.waiters) waiter.onComplete(errorCode)
  }
}
