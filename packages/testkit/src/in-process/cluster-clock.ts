import type { Clock } from '@trimaran/common'
import { systemClock } from '@trimaran/runtime/clock'
import { SerialQueue } from './serial-queue.ts'

/**
 * Time advances in steps of this length, and after each step the nodes can exchange messages. The step is much shorter
 * than every timeout, so no node counts as dead because its heartbeat had no time to travel.
 */
const stepMsMax = 50

interface Wake {
  readonly deadlineMs: number
  readonly wake: () => void
  cancel: () => void
}

/** The machine's time plus what tests have added to it; one clock for all nodes of a cluster. */
export class ClusterClock implements Clock {
  #aheadMs = 0
  /** How far the wall clock alone has jumped. */
  #jumpedMs = 0
  readonly #waiting = new Set<Wake>()
  readonly #advances = new SerialQueue()

  /** How far the wall clock is ahead of the machine's. */
  get aheadMs(): number {
    return this.#aheadMs + this.#jumpedMs
  }

  monotonicMs(): number {
    return systemClock.monotonicMs() + this.#aheadMs
  }

  wallMs(): number {
    return systemClock.wallMs() + Math.round(this.aheadMs)
  }

  wakeAt(deadlineMs: number, wake: () => void): () => void {
    const entry: Wake = { deadlineMs, wake, cancel: () => {} }
    this.#waiting.add(entry)
    this.#arm(entry)
    return () => {
      if (this.#waiting.delete(entry)) entry.cancel()
    }
  }

  /** Sets the wall clock. Deadlines are monotonic and do not move. */
  jump(toWallMs: number): void {
    this.#jumpedMs += toWallMs - this.wallMs()
  }

  /** Advances the time step by step, one call after another. `settled` resolves when the effects of a step are over. */
  advance(byMs: number, settled: () => Promise<void>): Promise<void> {
    return this.#advances.run(() => this.#advance(byMs, settled))
  }

  async #advance(byMs: number, settled: () => Promise<void>): Promise<void> {
    for (let leftMs = byMs; leftMs > 0; leftMs -= stepMsMax) {
      this.#aheadMs += Math.min(stepMsMax, leftMs)
      const nowMs = this.monotonicMs()
      this.#rearm(entry => entry.deadlineMs <= nowMs)
      await settled()
    }
    this.#rearm(() => true)
  }

  #rearm(which: (entry: Wake) => boolean): void {
    const due = [...this.#waiting].filter(which).toSorted((a, b) => a.deadlineMs - b.deadlineMs)
    for (const entry of due) {
      entry.cancel()
      this.#arm(entry)
    }
  }

  #arm(entry: Wake): void {
    entry.cancel = systemClock.wakeAt(entry.deadlineMs - this.#aheadMs, () => {
      this.#waiting.delete(entry)
      entry.wake()
    })
  }
}
