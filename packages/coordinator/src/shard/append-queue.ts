import { type Clock, Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Appending, AppendOutcome } from './coordinator-log.ts'

export interface WriteOutcome {
  /**
   * With NONE the records are committed and replayed. With NOT_COORDINATOR the shard has closed, and the next load will
   * tell. Any other code is the log's refusal.
   */
  readonly settled: (errorCode: number) => void
  /** The log has not decided in time, so waiting requests get this error. `settled` still follows. */
  readonly stalled?: (errorCode: number) => void
}

export interface Append extends WriteOutcome {
  /** Puts the batch into the log at once. */
  start(): Appending
  /** Applies the committed batch to the stored state. */
  replay(): void
}

interface PendingAppend {
  readonly append: Append
  readonly stallsAtMs: number
  isStalled: boolean
  outcome: AppendOutcome | null
}

interface AppendQueueOptions {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly timeoutMs: number
  /** The outcome of an append is unknown, so nothing behind it can be replayed. */
  readonly onLost: () => void
  /** Lets records that were decided earlier get into the log first. */
  readonly beforeAdd: () => void
}

/** The appends of a shard that the log has not decided on. They are replayed and settled in the order of the log. */
export class AppendQueue {
  readonly #options: AppendQueueOptions
  readonly #pending: PendingAppend[] = []
  readonly #stallTimer = new Timer(() => this.#onStallDeadline())
  #isBroken = false

  constructor(options: AppendQueueOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#pending.length
  }

  /** True if an append was lost from its start. Later ones may depend on it, so none of them gets into the log. */
  get isBroken(): boolean {
    return this.#isBroken
  }

  add(append: Append): void {
    const { clock, timers, timeoutMs, beforeAdd } = this.#options
    beforeAdd()
    const stallsAtMs = clock.monotonicMs() + timeoutMs
    const pending: PendingAppend = { append, stallsAtMs, isStalled: false, outcome: null }
    this.#pending.push(pending)
    if (!this.#stallTimer.isArmed) timers.arm(this.#stallTimer, timeoutMs)
    const appending: Appending = this.#isBroken ? { kind: 'lost' } : append.start()
    if ('kind' in appending && appending.kind === 'lost') this.#isBroken = true
    void Promise.resolve(appending).then(outcome => {
      pending.outcome = outcome
      this.#settleDecided()
    })
  }

  close(): void {
    for (const { append } of this.#pending.splice(0)) append.settled(errorCodes.NOT_COORDINATOR)
  }

  #settleDecided(): void {
    for (let head = this.#pending[0]; head !== undefined; head = this.#pending[0]) {
      const { append, outcome } = head
      if (outcome === null) return
      if (outcome.kind === 'lost') {
        this.#options.onLost()
        return
      }
      this.#pending.shift()
      if (outcome.kind === 'committed') {
        append.replay()
        append.settled(errorCodes.NONE)
      } else {
        append.settled(outcome.errorCode)
      }
    }
  }

  /**
   * The log has not decided in time, for instance because too few replicas are in sync. The records are in the log and
   * will count, but their requests do not wait for that.
   */
  #onStallDeadline(): void {
    const { clock, timers } = this.#options
    const nowMs = clock.monotonicMs()
    for (const pending of this.#pending) {
      if (pending.isStalled) continue
      if (pending.stallsAtMs > nowMs) {
        timers.arm(this.#stallTimer, pending.stallsAtMs - nowMs)
        return
      }
      pending.isStalled = true
      pending.append.stalled?.(errorCodes.COORDINATOR_NOT_AVAILABLE)
    }
  }
}
