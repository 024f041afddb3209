import { backoffMs, Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { ShareWindow, StoredWindow } from './window.ts'

/** The channel has tried for seconds before a write fails, so these pauses only matter if it fails at once. */
const firstPauseMs = 50
const pauseMaxMs = 1000

export interface WriterOptions {
  readonly window: ShareWindow
  readonly timers: TimerQueue
  readonly write: (changes: StoredWindow) => Promise<{ readonly errorCode: number }>
  /** Is called after each write that was answered. After an error no further write can succeed. */
  readonly onAnswer: (errorCode: number) => void
}

/**
 * Sends the changes of one window to the share coordinator. One write is under way at a time, and the next has all that
 * has changed meanwhile. After a write without an answer the whole window is sent, until that succeeds.
 */
export class StateWriter {
  readonly #options: WriterOptions
  readonly #retry = new Timer(() => this.flush())
  /** The outcomes of the write that is under way, and of the one after it. */
  #current: PromiseWithResolvers<number> | null = null
  #next: PromiseWithResolvers<number> | null = null
  #failures = 0
  /** The next write is made even if nothing has changed. */
  #isDue = false
  #isStopped = false

  constructor(options: WriterOptions) {
    this.#options = options
  }

  /** No record is handed out while this is true, since what becomes of it could not be stored. */
  get isFailing(): boolean {
    return this.#failures > 0
  }

  get isIdle(): boolean {
    return this.#current === null && !this.#hasWork
  }

  get #hasWork(): boolean {
    return this.#isDue || this.#options.window.hasChanges
  }

  /** Works like `stored`, but writes even if nothing has changed. */
  confirm(): Promise<number> {
    this.#isDue = true
    return this.stored()
  }

  /** Resolves with the error code of the write that has everything up to now. */
  stored(): Promise<number> {
    const outcome = this.#hasWork ? (this.#next ??= Promise.withResolvers()) : this.#current
    this.flush()
    return outcome?.promise ?? Promise.resolve(errorCodes.NONE)
  }

  flush(): void {
    if (this.#isStopped || this.#current !== null || this.#retry.isArmed || !this.#hasWork) return
    const outcome = this.#next ?? Promise.withResolvers<number>()
    this.#current = outcome
    this.#next = null
    this.#isDue = false
    const { write, window } = this.#options
    void write(window.takeChanges(this.isFailing)).then(({ errorCode }) => {
      outcome.resolve(errorCode)
      this.#current = null
      if (!this.#isStopped) this.#afterWrite(errorCode)
    })
  }

  /** The write that is under way still gets its answer. */
  stop(): void {
    this.#isStopped = true
    this.#options.timers.cancel(this.#retry)
    this.#next?.resolve(errorCodes.NOT_LEADER_OR_FOLLOWER)
  }

  #afterWrite(errorCode: number): void {
    const { timers, onAnswer } = this.#options
    if (errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE) {
      // Requests do not wait through a second timeout.
      this.#next?.resolve(errorCode)
      this.#next = null
      this.#isDue = true
      timers.arm(this.#retry, backoffMs(firstPauseMs, this.#failures++, pauseMaxMs))
      return
    }
    this.#failures = 0
    if (errorCode === errorCodes.NONE) this.flush()
    onAnswer(errorCode)
  }
}
