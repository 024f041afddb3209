import { type Clock, Semaphore } from '@trimaran/common'
import { realClock } from '../support/real-clock.ts'

/**
 * Time advances in steps of this length, and the nodes exchange messages after each step. A step is
 * much shorter than any timeout, so heartbeats always arrive before a session expires.
 */
const stepMsMax = 50

interface ScheduledTimer {
  readonly deadlineMs: number
  readonly wake: () => void
  cancel: () => void
}

/**
 * The clock shared by all nodes of a cluster: system time plus the offset that tests have added.
 */
export class ClusterClock implements Clock {
  #advancedMs = 0
  /** The time added by `jump`, which affects only the wall clock. */
  #jumpedMs = 0
  readonly #timers = new Set<ScheduledTimer>()
  /** The timers that were due when they were set. A scheduler requests its next slice that way. */
  readonly #immediates = new Set<ScheduledTimer>()
  readonly #advances = new Semaphore(1)

  /** How far the wall clock is ahead of system time. */
  get aheadMs(): number {
    return this.#advancedMs + this.#jumpedMs
  }

  /** A paused node's jobs do not count, because its timers have fired and wait at its gate. */
  get hasQueuedJobs(): boolean {
    return this.#immediates.size > 0
  }

  monotonicMs(): number {
    return realClock.monotonicMs() + this.#advancedMs
  }

  wallMs(): number {
    return realClock.wallMs() + Math.round(this.aheadMs)
  }

  busyMs(): number | undefined {
    return realClock.busyMs?.()
  }

  wakeAt(deadlineMs: number, wake: () => void): () => void {
    const entry: ScheduledTimer = { deadlineMs, wake, cancel: () => {} }
    this.#timers.add(entry)
    if (deadlineMs <= this.monotonicMs()) this.#immediates.add(entry)
    this.#arm(entry)
    return () => {
      this.#immediates.delete(entry)
      if (this.#timers.delete(entry)) entry.cancel()
    }
  }

  /** Sets the wall clock. Deadlines are monotonic and do not move. */
  jump(toWallMs: number): void {
    this.#jumpedMs += toWallMs - this.wallMs()
  }

  /**
   * Advances time in steps. Concurrent calls are serialized. `awaitIdle` resolves when the nodes
   * have finished processing a step.
   */
  advance(byMs: number, awaitIdle: () => Promise<void>): Promise<void> {
    return this.#advances.run(() => this.#advance(byMs, awaitIdle))
  }

  async #advance(byMs: number, awaitIdle: () => Promise<void>): Promise<void> {
    for (let leftMs = byMs; leftMs > 0; leftMs -= stepMsMax) {
      this.#advancedMs += Math.min(stepMsMax, leftMs)
      const nowMs = this.monotonicMs()
      this.#rearm(entry => entry.deadlineMs <= nowMs)
      await awaitIdle()
    }
    this.#rearm(() => true)
  }

  #rearm(matches: (entry: ScheduledTimer) => boolean): void {
    const matching = [...this.#timers]
      .filter(matches)
      .toSorted((a, b) => a.deadlineMs - b.deadlineMs)
    for (const entry of matching) {
      entry.cancel()
      this.#arm(entry)
    }
  }

  #arm(entry: ScheduledTimer): void {
    entry.cancel = realClock.wakeAt(entry.deadlineMs - this.#advancedMs, () => {
      this.#timers.delete(entry)
      this.#immediates.delete(entry)
      entry.wake()
    })
  }
}
