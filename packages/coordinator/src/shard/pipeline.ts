/**
 * Pipelined writes, for keys where every request may write. Records are replayed as soon as the log
 * accepts them, so the next operation can run immediately and only responses wait for the high
 * watermark. An accepted record can be lost only with leadership, which closes the shard.
 *
 * The first write in an event loop iteration is appended immediately. Since the log just accepted a
 * batch, later writes in that iteration are assumed to be accepted and share one batch, as do the
 * remaining batches of a split write. If the log rejects such a batch after all, the shard is
 * reloaded.
 *
 * Writes with a linger time extend the sharing window across iterations, until that time is over or
 * a write without one arrives.
 */
import { type Clock, EndOfTurn, type Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { pendingCommitsMax } from '../config.ts'
import type { AppendQueue, WriteOutcome } from './append-queue.ts'
import { addTo, type Batch, bytesOf, emptyBatch, fitsInto, mayExceed } from './batches.ts'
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

const newFlight = (): InFlightBatch => ({ keys: new Set(), waiters: [], isStalled: false })

export class Pipeline<Rec> {
  readonly #options: PipelineOptions<Rec>
  /** The in-flight batch with the latest record for each key. */
  readonly #lastFlights = new Map<string, InFlightBatch>()
  readonly #endOfTurn: EndOfTurn
  #shared: { readonly batch: Batch<Rec>; readonly flight: InFlightBatch } | null = null
  #isSharing = false
  #linger: Timer | null = null
  #stalledCount = 0

  constructor(options: PipelineOptions<Rec>) {
    this.#options = options
    this.#endOfTurn = new EndOfTurn(options.clock, () => this.#endSharing())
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
    if (this.#stalledCount > 0 || appends.size >= pendingCommitsMax)
      return errorCodes.COORDINATOR_NOT_AVAILABLE
    if (batches.length > 1 && batches.some(batch => mayExceed(batch, batchBytesMax)))
      return errorCodes.MESSAGE_TOO_LARGE
    const timestampMs = clock.wallMs()
    for (const batch of batches) {
      const isFirst = batch === batches[0]
      if (this.#shared !== null && !fitsInto(this.#shared.batch, batch, batchBytesMax)) this.flush()
      if (isFirst && appends.isBroken) return errorCodes.NOT_COORDINATOR
      const countsAsAccepted = !isFirst || (this.#isSharing && !mayExceed(batch, batchBytesMax))
      const flight = countsAsAccepted ? this.#share(batch) : this.#appendNow(batch)
      if (typeof flight === 'number') return flight
      this.#shareFor(lingerMs)
      flight.keys.add(key)
      this.#lastFlights.set(key, flight)
      for (const record of batch.records) stored.replay(record, undefined, timestampMs)
    }
    return errorCodes.NONE
  }

  /**
   * Settles the outcome once all writes for the key are committed, synchronously if they already
   * are.
   */
  whenCommitted(key: string, outcome: WriteOutcome): void {
    const flight = this.#lastFlights.get(key)
    if (flight === undefined) outcome.settled(errorCodes.NONE)
    else flight.waiters.push(outcome)
  }

  isAhead(key: string): boolean {
    return this.#lastFlights.has(key)
  }

  /** True if the key's latest write has timed out. */
  isStalled(key: string): boolean {
    return this.#lastFlights.get(key)?.isStalled === true
  }

  /**
   * Appends the shared batch. Must run before any other append on the shard, to preserve decision
   * order.
   */
  flush(): void {
    const shared = this.#shared
    if (shared === null) return
    this.#shared = null
    this.#follow(shared.flight, () => {
      const appending = this.#append(shared.batch)
      return 'kind' in appending && appending.kind === 'refused' ? { kind: 'lost' } : appending
    })
  }

  close(): void {
    this.#endOfTurn.stop()
    const shared = this.#shared
    this.#shared = null
    if (shared !== null) this.#settle(shared.flight, errorCodes.NOT_COORDINATOR)
  }

  #shareFor(lingerMs: number): void {
    const { timers, clock } = this.#options
    this.#isSharing = true
    if (lingerMs === 0) this.#endOfTurn.request()
    else this.#linger ??= timers.at(clock.monotonicMs() + lingerMs, () => this.#endSharing())
  }

  #endSharing(): void {
    if (this.#linger !== null) this.#options.timers.cancel(this.#linger)
    this.#linger = null
    this.#isSharing = false
    this.flush()
  }

  #share(batch: Batch<Rec>): InFlightBatch {
    this.#shared ??= { batch: emptyBatch(), flight: newFlight() }
    addTo(this.#shared.batch, batch)
    return this.#shared.flight
  }

  /** Returns an error code if the log has not accepted the batch. */
  #appendNow(batch: Batch<Rec>): InFlightBatch | number {
    const appending = this.#append(batch)
    if ('kind' in appending && appending.kind === 'refused') return appending.errorCode
    const flight = newFlight()
    this.#follow(flight, () => appending)
    return this.#options.appends.isBroken ? errorCodes.NOT_COORDINATOR : flight
  }

  #append(batch: Batch<Rec>): Appending {
    return this.#options.append(bytesOf(batch, this.#options.clock.wallMs()))
  }

  #follow(flight: InFlightBatch, start: () => Appending): void {
    this.#options.appends.add({
      start,
      replay: () => {},
      stalled: errorCode => {
        flight.isStalled = true
        this.#stalledCount++
        for (const waiter of flight.waiters) waiter.stalled?.(errorCode)
      },
      settled: errorCode => this.#settle(flight, errorCode),
    })
  }

  #settle(flight: InFlightBatch, errorCode: number): void {
    if (flight.isStalled) this.#stalledCount--
    for (const key of flight.keys) {
      if (this.#lastFlights.get(key) === flight) this.#lastFlights.delete(key)
    }
    for (const waiter of flight.waiters) waiter.settled(errorCode)
  }
}
