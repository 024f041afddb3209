import { backoffMs, Timer, type TimerQueue } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { ShareWindow, StoredWindow } from './window.ts'

/**
 * The channel retries for seconds before a write fails, so this backoff matters only for immediate
 * failures.
 */
const initialBackoffMs = 50
const backoffMaxMs = 1000

export interface WriterOptions {
  readonly window: ShareWindow
  readonly timers: TimerQueue
  readonly write: (changes: StoredWindow) => Promise<{ readonly errorCode: number }>
  /** Called after each write that got a response. After an error, no further write can succeed. */
  readonly onResponse: (errorCode: number) => void
}

/**
 * Sends the changes of a share partition's in-flight record states (its `ShareWindow`) to the share
 * coordinator. One write is in flight at a time, and the next one batches everything that changed
 * in the meantime. After a write without a response, the entire window is sent until a write
 * succeeds.
 */
export class StateWriter {
  readonly #options: WriterOptions
  readonly #retry = new Timer(() => this.flush())
  /** The outcomes of the in-flight write and of the next one. */
  #current: PromiseWithResolvers<number> | null = null
  #next: PromiseWithResolvers<number> | null = null
  #failures = 0
  /** Forces the next write even if nothing has changed. */
  #isWriteForced = false
  #isStopped = false

  constructor(options: WriterOptions) {
    this.#options = options
  }

  /** No records are delivered while this is true, because their outcome could not be persisted. */
  get isFailing(): boolean {
    return this.#failures > 0
  }

  get isIdle(): boolean {
    return this.#current === null && !this.#hasWork
  }

  get #hasWork(): boolean {
    return this.#isWriteForced || this.#options.window.hasChanges
  }

  /** Like `whenPersisted`, but writes even if nothing has changed. */
  forceWrite(): Promise<number> {
    this.#isWriteForced = true
    return this.whenPersisted()
  }

  /** Resolves with the error code of the write that covers all changes so far. */
  whenPersisted(): Promise<number> {
    const outcome = this.#hasWork ? (this.#next ??= Promise.withResolvers()) : this.#current
    this.flush()
    return outcome?.promise ?? Promise.resolve(errorCodes.NONE)
  }

  flush(): void {
    if (this.#isStopped || this.#current !== null || this.#retry.isArmed || !this.#hasWork) return
    const outcome = this.#next ?? Promise.withResolvers<number>()
    this.#current = outcome
    this.#next = null
    this.#isWriteForced = false
    const { write, window } = this.#options
    void write(window.takeChanges(this.isFailing)).then(({ errorCode }) => {
      outcome.resolve(errorCode)
      this.#current = null
      if (!this.#isStopped) this.#afterWrite(errorCode)
    })
  }

  /** The in-flight write still completes. */
  stop(): void {
    this.#isStopped = true
    this.#options.timers.cancel(this.#retry)
    this.#next?.resolve(errorCodes.NOT_LEADER_OR_FOLLOWER)
  }

  #afterWrite(errorCode: number): void {
    const { timers, onResponse } = this.#options
    if (errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE) {
      // Also fail the requests that wait for the next write, which would probably time out too.
      this.#next?.resolve(errorCode)
      this.#next = null
      this.#isWriteForced = true
      timers.arm(this.#retry, backoffMs(initialBackoffMs, this.#failures++, backoffMaxMs))
      return
    }
    this.#failures = 0
    if (errorCode === errorCodes.NONE) this.flush()
    onResponse(errorCode)
  }
}
