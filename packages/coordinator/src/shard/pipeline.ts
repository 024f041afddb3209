/**
 * Pipelined writes, for keys whose every request may write: the records are replayed as soon as the log has accepted
 * them, so the next operation decides at once, and only the answers wait for the high watermark. Nothing but the end of
 * the leadership undoes an accepted record, and that ends the shard.
 *
 * The first write of a turn of the event loop is appended at once. The log has just accepted a batch, so the writes
 * that follow in that turn count as accepted and share one, and so do the later batches of a write that was cut. If the
 * log refuses such a batch after all, the shard is loaded anew.
 *
 * Writes that come one by one share no turn. If they may linger, the sharing lasts that long instead, or until a write
 * comes that may not.
 */
import { type Clock, EndOfTurn, type Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { pendingCommitsMax } from '../config.ts'
import type { AppendQueue, WriteOutcome } from './append-queue.ts'
import { addTo, type Batch, bytesOf, emptyBatch, fitsInto, mayExceed } from './batches.ts'
import type { Appending } from './coordinator-log.ts'
import type { StoredState } from './stored-state.ts'

/** A batch between its acceptance and its commit. */
interface Flight {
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

const newFlight = (): Flight => ({ keys: new Set(), waiters: [], isStalled: false })

export class Pipeline<Rec> {
  readonly #options: PipelineOptions<Rec>
  /** The flight that has the last record of each key. */
  readonly #lastFlights = new Map<string, Flight>()
  readonly #endOfTurn: EndOfTurn
  #shared: { readonly batch: Batch<Rec>; readonly flight: Flight } | null = null
  #isSharing = false
  #linger: Timer | null = null
  #stalledCount = 0

  constructor(options: PipelineOptions<Rec>) {
    this.#options = options
    this.#endOfTurn = new EndOfTurn(options.clock, () => this.#endSharing())
  }

  /** Returns NONE if the records are accepted and replayed. With any other code nothing has changed. */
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

  /** Settles the outcome when all that was written for the key is committed: at once, if it is already. */
  whenCommitted(key: string, outcome: WriteOutcome): void {
    const flight = this.#lastFlights.get(key)
    if (flight === undefined) outcome.settled(errorCodes.NONE)
    else flight.waiters.push(outcome)
  }

  isAhead(key: string): boolean {
    return this.#lastFlights.has(key)
  }

  /** True if the log has not decided in time on the last record of the key. */
  isStalled(key: string): boolean {
    return this.#lastFlights.get(key)?.isStalled === true
  }

  /** Appends the shared batch. Any other append of the shard comes behind it, as it was decided after it. */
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

  #share(batch: Batch<Rec>): Flight {
    this.#shared ??= { batch: emptyBatch(), flight: newFlight() }
    addTo(this.#shared.batch, batch)
    return this.#shared.flight
  }

  /** Returns an error code if the log has not accepted the batch. */
  #appendNow(batch: Batch<Rec>): Flight | number {
    const appending = this.#append(batch)
    if ('kind' in appending && appending.kind === 'refused') return appending.errorCode
    const flight = newFlight()
    this.#follow(flight, () => appending)
    return this.#options.appends.isBroken ? errorCodes.NOT_COORDINATOR : flight
  }

  #append(batch: Batch<Rec>): Appending {
    return this.#options.append(bytesOf(batch, this.#options.clock.wallMs()))
  }

  #follow(flight: Flight, start: () => Appending): void {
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

  #settle(flight: Flight, errorCode: number): void {
    if (flight.isStalled) this.#stalledCount--
    for (const key of flight.keys) {
      if (this.#lastFlights.get(key) === flight) this.#lastFlights.delete(key)
    }
    for (const waiter of flight.waiters) waiter.settled(errorCode)
  }
}
