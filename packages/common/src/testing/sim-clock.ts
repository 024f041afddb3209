import { Heap, type HeapItem } from '../collections/heap.ts'
import type { Clock } from '../ports/ports.ts'
import { discardScheduler } from '../scheduling/scheduler.ts'

interface ScheduledTimer extends HeapItem {
  readonly deadlineMs: number
  readonly order: number
  readonly wake: () => void
}

export const simStartWallMs = 1_700_000_000_000

/**
 * A clock that advances only when a test moves it. Timers with equal deadlines fire in FIFO order.
 */
export class SimClock implements Clock {
  nowMs = 0
  /** With 1, other work can run at every yield point of the scheduler's jobs. */
  stepsPerSlice = 1000
  readonly #timers = new Heap<ScheduledTimer>((a, b) =>
    a.deadlineMs === b.deadlineMs ? a.order < b.order : a.deadlineMs < b.deadlineMs,
  )
  #nextOrder = 0

  monotonicMs(): number {
    return this.nowMs
  }

  wallMs(): number {
    return simStartWallMs + Math.floor(this.nowMs)
  }

  sliceSteps(): number {
    return this.stepsPerSlice
  }

  wakeAt(deadlineMs: number, wake: () => void): () => void {
    const entry = {
      deadlineMs: Math.max(deadlineMs, this.nowMs),
      order: this.#nextOrder++,
      wake,
      heapIndex: -1,
    }
    this.#timers.put(entry)
    return () => this.#timers.remove(entry)
  }

  after(delayMs: number, wake: () => void): () => void {
    return this.wakeAt(this.nowMs + delayMs, wake)
  }

  /** Advances to the next timer and fires it. Returns false if none is due by `untilMs`. */
  step(untilMs = Infinity): boolean {
    const next = this.#timers.first
    if (next === undefined || next.deadlineMs > untilMs) return false
    this.#timers.remove(next)
    this.nowMs = Math.max(this.nowMs, next.deadlineMs)
    next.wake()
    return true
  }

  advance(byMs: number): void {
    const untilMs = this.nowMs + byMs
    while (this.step(untilMs));
    this.nowMs = untilMs
  }

  /** Like `advance`, but lets promise chains run to completion between timers. */
  async run(ms: number): Promise<void> {
    const untilMs = this.nowMs + ms
    do await flushMicrotasks()
    while (this.step(untilMs))
    this.nowMs = untilMs
  }

  /**
   * Runs one event loop iteration: the timers due now, but not those they schedule. Returns false
   * if none was due.
   */
  runIteration(): boolean {
    const end = this.#nextOrder
    const hasExpiredTimer = (): boolean => {
      const { first } = this.#timers
      return first !== undefined && first.deadlineMs <= this.nowMs && first.order < end
    }
    if (!hasExpiredTimer()) return false
    while (hasExpiredTimer()) this.step()
    return true
  }

  /** Drops all timers, as when their process is killed. */
  clearTimers(): void {
    this.#timers.clear()
    discardScheduler(this)
  }
}

/** Resolves once all promises that do not depend on the clock have settled. */
export async function flushMicrotasks(): Promise<void> {
  for (let iteration = 0; iteration < 50; iteration++) await Promise.resolve()
}
