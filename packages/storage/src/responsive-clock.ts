import type { Clock } from '@trimaran/common'

/**
 * The most that one event loop iteration adds to the clock. The longest write operation, replacing
 * a file, needs about ten iterations, so it stays below a second on a fast disk.
 */
const tickMs = 50

/**
 * A clock that excludes event loop delays. The completion of I/O is seen only on the event loop,
 * so wall time would blame the disk for a lack of CPU time, a pause or a long task.
 */
export class ResponsiveClock {
  readonly #clock: Clock
  readonly #onTick: () => boolean
  readonly #isSuspended: () => boolean
  #delayedMs = 0
  /** Infinity while the clock does not tick. */
  #tickDueMs = Infinity

  /**
   * `onTick` returns false once the clock is no longer needed. A tick adds no time while
   * `isSuspended` returns true.
   */
  constructor(clock: Clock, onTick: () => boolean, isSuspended = (): boolean => false) {
    this.#isSuspended = isSuspended
    this.#clock = clock
    this.#onTick = onTick
  }

  get nowMs(): number {
    return Math.min(this.#clock.monotonicMs(), this.#tickDueMs) - this.#delayedMs
  }

  /** Delays are excluded only from this call until `onTick` returns false. */
  start(): void {
    if (this.#tickDueMs !== Infinity) return
    this.#tickDueMs = this.#clock.monotonicMs() + tickMs
    this.#clock.wakeAt(this.#tickDueMs, () => {
      this.#delayedMs += Math.max(0, this.#clock.monotonicMs() - this.#tickDueMs)
      if (this.#isSuspended()) this.#delayedMs += tickMs
      this.#tickDueMs = Infinity
      if (this.#onTick()) this.start()
    })
  }
}
