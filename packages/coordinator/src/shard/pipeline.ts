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
import { pendingCommitsMax } from '../config.ts'
import type { AppendQueue, WriteOutcome } from './append-queue.ts'
import { addTo, type Batch, serializeBatch, emptyBatch, fitsInto, mayExceed } from './batches.ts'
import type { Appending } from './coordinator-log.ts'
import type { StoredState } from './stored-state.ts'

/** A batch that is accepted but not yet committed. */
interface InFlightBatch {
  readonly keys: Set<string>
  readonly waiters: WriteOutcome[]
  isStalled: boolean
}

interface PipelineOptions<Rec> {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly appends: AppendQueue
  readonly stored: StoredState<Rec>
  readonly append: (batch: Uint8Array) => Appending
}

const newInFlightBatch = (): InFlightBatch => ({ keys: new Set(), waiters: [], isStalled: false })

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
    if (this.#timedOutCount > 0 || appends.size >= pendingCommitsMax)
      return errorCodes.COORDINATOR_NOT_AVAILABLE
    if (batches.length > 1 && batches.some(batch => mayExceed(batch, batchBytesMax)))
      return errorCodes.MESSAGE_TOO_LARGE
    const timestampMs = clock.wallMs()
    for (const batch of batches) {
      const isFirst = batch === batches[0]
      if (this.#shared !== null && !fitsInto(this.#shared.batch, batch, batchBytesMax)) this.flush()
      if (isFirst && appends.isBroken) return errorCodes.NOT_COORDINATOR
      const isAssumedAccepted = !isFirst || (this.#isSharing && !mayExceed(batch, batchBytesMax))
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
  whenCommitted(key: string, outcome: WriteOutcome): void {
    const inFlight = this.#lastInFlight.get(key)
    if (inFlight === undefined) outcome.settled(errorCodes.NONE)
    else inFlight.waiters.push(outcome)
  }

  hasUncommittedWrites(key: string): boolean {
    return this.#lastInFlight.has(key)
  }

  /** True if the key's latest write has timed out. */
  isStalled(key: string): boolean {
    return this.#lastInFlight.get(key)?.isStalled === true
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
      return 'kind' in appendResult && appendResult.kind === 'refused'
        ? { kind: 'lost' }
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
    else this.#linger ??= timers.at(clock.monotonicMs() + lingerMs, () => this.#endSharing())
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
    if ('kind' in appendResult && appendResult.kind === 'refused') return appendResult.errorCode
    const inFlight = newInFlightBatch()
    this.#track(inFlight, () => appendResult)
    return this.#options.appends.isBroken ? errorCodes.NOT_COORDINATOR : inFlight
  }

  #append(batch: Batch<Rec>): Appending {
    return this.#options.append(serializeBatch(batch, this.#options.clock.wallMs()))
  }

  #track(inFlight: InFlightBatch, start: () => Appending): void {
    this.#options.appends.add({
      start,
      replay: () => {},
      stalled: errorCode => {
        inFlight.isStalled = true
        this.#timedOutCount++
        for (const waiter of inFlight.waiters) waiter.stalled?.(errorCode)
      },
      settled: errorCode => this.#complete(inFlight, errorCode),
    })
  }

  #complete(inFlight: InFlightBatch, errorCode: number): void {
    if (inFlight.isStalled) this.#timedOutCount--
    for (const key of inFlight.keys) {
      if (this.#lastInFlight.get(key) === inFlight) this.#lastInFlight.delete(key)
    }
    for (const waiter of inFlight.waiters) waiter.settled(errorCode)
  }
}
