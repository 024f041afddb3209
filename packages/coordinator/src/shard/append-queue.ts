import { type Clock, EndOfIterationTask, Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { AppendOutcomeOrPromise, AppendOutcome } from './coordinator-log.ts'

export interface WriteCallbacks {
  /**
   * NONE: the records are committed and replayed. NOT_COORDINATOR: the shard has closed, and the
   * outcome is unknown until the next load. Any other code: the log rejected the records.
   */
  readonly onComplete: (errorCode: number) => void
  /**
   * Called if the write times out, with the error for waiting requests. `onComplete` is still
   * called later.
   */
  readonly onTimeout?: (errorCode: number) => void
}

export interface Append extends WriteCallbacks {
  /** Appends the batch to the log immediately. */
  readonly start: () => AppendOutcomeOrPromise
  /** Applies the committed batch to the stored state. */
  readonly replay: () => void
}

interface PendingAppend {
  readonly append: Append
  readonly timesOutAtMs: number
  isTimedOut: boolean
  outcome: AppendOutcome | null
}

interface AppendQueueOptions {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly timeoutMs: number
  /** Called when an append's outcome is unknown, so that no later one can be replayed. */
  readonly onUnknownOutcome: () => void
  /** Called before each append, to flush buffered records that must reach the log first. */
  readonly beforeAdd: () => void
}

/** A shard's in-flight appends. They are replayed and completed in log order. */
export class AppendQueue {
  /** The writes that have joined the append of another write. They count towards `size`. */
  joinedCount = 0
  readonly #options: AppendQueueOptions
  readonly #pending: PendingAppend[] = []
  readonly #timeoutTimer = new Timer(() => this.#failTimedOut())
  readonly #endOfIteration: EndOfIterationTask
  #deferred: Append | null = null
  #isBroken = false

  constructor(options: AppendQueueOptions) {
    this.#options = options
    this.#endOfIteration = new EndOfIterationTask(options.clock, () => this.flush())
  }

  get size(): number {
    return this.#pending.length + this.joinedCount + (this.#deferred === null ? 0 : 1)
  }

  /** The append that has not started yet, and can therefore take more records. */
  get deferred(): Append | null {
    return this.#deferred
  }

  /**
   * True if an append failed synchronously with an unknown outcome. Later appends may depend on it,
   * so none of them is written.
   */
  get isBroken(): boolean {
    return this.#isBroken
  }

  add(append: Append): void {
    this.#options.beforeAdd()
    this.flush()
    this.#start(append)
  }

  /** Like `add`, but starts the append at the end of the iteration, or before the next one. */
  defer(append: Append): void {
    this.#options.beforeAdd()
    this.flush()
    this.#deferred = append
    this.#endOfIteration.request()
  }

  /** Starts the deferred append. It must precede any record that is decided later. */
  flush(): void {
    const deferred = this.#deferred
    if (deferred === null) return
    this.#deferred = null
    this.#start(deferred)
  }

  #start(append: Append): void {
    const { clock, timers, timeoutMs } = this.#options
    const timesOutAtMs = clock.monotonicMs() + timeoutMs
    const pending: PendingAppend = { append, timesOutAtMs, isTimedOut: false, outcome: null }
    this.#pending.push(pending)
    if (!this.#timeoutTimer.isArmed) timers.arm(this.#timeoutTimer, timeoutMs)
    const appendResult: AppendOutcomeOrPromise = this.#isBroken
      ? { kind: 'unknown' }
      : append.start()
    if ('kind' in appendResult && appendResult.kind === 'unknown') this.#isBroken = true
    void Promise.resolve(appendResult).then(outcome => {
      pending.outcome = outcome
      this.#completeInOrder()
    })
  }

  close(): void {
    const deferred = this.#deferred
    this.#deferred = null
    this.#endOfIteration.stop()
    for (const { append } of this.#pending.splice(0)) append.onComplete(errorCodes.NOT_COORDINATOR)
    deferred?.onComplete(errorCodes.NOT_COORDINATOR)
  }

  #completeInOrder(): void {
    for (let head = this.#pending[0]; head !== undefined; head = this.#pending[0]) {
      const { append, outcome } = head
      if (outcome === null) return
      if (outcome.kind === 'unknown') {
        this.#options.onUnknownOutcome()
        return
      }
      this.#pending.shift()
      if (outcome.kind === 'committed') {
        append.replay()
        append.onComplete(errorCodes.NONE)
      } else {
        append.onComplete(outcome.errorCode)
      }
    }
  }

  /**
   * Fails the requests of appends that timed out, for example because too few replicas are in sync.
   * Their records stay in the log and take effect if they are committed later.
   */
  #failTimedOut(): void {
    const { clock, timers } = this.#options
    const nowMs = clock.monotonicMs()
    for (const pending of this.#pending) {
      if (pending.isTimedOut) continue
      if (pending.timesOutAtMs > nowMs) {
        timers.arm(this.#timeoutTimer, pending.timesOutAtMs - nowMs)
        return
      }
      pending.isTimedOut = true
      pending.append.onTimeout?.(errorCodes.COORDINATOR_NOT_AVAILABLE)
    }
  }
}
