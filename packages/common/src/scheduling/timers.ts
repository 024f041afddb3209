import { Heap, type HeapItem } from '../collections/heap.ts'
import type { Clock } from '../ports/ports.ts'

/**
 * Periodic jobs are aligned to whole seconds of the monotonic clock, so that an idle process wakes
 * once for all of them.
 */
export const tickMs = 1000

/**
 * Returns when a periodic job is next due. Intervals of whole seconds are aligned to ticks, which
 * may shorten the first one.
 */
export function nextRunMs(nowMs: number, intervalMs: number): number {
  const fromMs = intervalMs % tickMs === 0 ? Math.floor(nowMs / tickMs) * tickMs : nowMs
  return fromMs + intervalMs
}

/** A deadline. Arming it again moves it. */
export class Timer implements HeapItem {
  readonly fire: () => void
  /** On the monotonic clock. */
  deadlineMs = Infinity
  heapIndex = -1

  constructor(fire: () => void) {
    this.fire = fire
  }

  get isArmed(): boolean {
    return this.heapIndex >= 0
  }
}

/** Multiplexes many timers onto one clock wake-up. A cancelled timer retains no memory. */
export class TimerQueue {
  readonly #clock: Clock
  readonly #heap = new Heap<Timer>((a, b) => a.deadlineMs < b.deadlineMs)
  #isStopped = false
  #wakesAtMs = Infinity
  #cancelWake: () => void = () => {}

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get size(): number {
    return this.#heap.size
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  scheduleAt(deadlineMs: number, fire: () => void): Timer {
    const timer = new Timer(fire)
    this.#arm(timer, deadlineMs)
    return timer
  }

  arm(timer: Timer, delayMs: number): void {
    this.#arm(timer, this.#clock.monotonicMs() + delayMs)
  }

  /** Does not reschedule the clock's wake-up, because an early one is harmless. */
  cancel(timer: Timer): void {
    this.#heap.remove(timer)
  }

  /** No timer fires from now on, nor can one be armed. */
  stop(): void {
    this.#isStopped = true
    this.#cancelWake()
    this.#heap.clear()
  }

  #arm(timer: Timer, deadlineMs: number): void {
    if (this.#isStopped) return
    timer.deadlineMs = deadlineMs
    this.#heap.put(timer)
    this.#scheduleWake()
  }

  #scheduleWake(): void {
    const deadlineMs = this.#heap.first?.deadlineMs ?? Infinity
    if (deadlineMs >= this.#wakesAtMs) return
    this.#cancelWake()
    this.#wakesAtMs = deadlineMs
    this.#cancelWake = this.#clock.wakeAt(deadlineMs, () => this.#wake())
  }

  #wake(): void {
    this.#wakesAtMs = Infinity
    const nowMs = this.#clock.monotonicMs()
    for (;;) {
      const timer = this.#heap.first
      if (timer === undefined || timer.deadlineMs > nowMs) break
      this.#heap.remove(timer)
      timer.fire()
    }
    this.#scheduleWake()
  }
}

/**
 * Runs a callback once at the end of the current event loop iteration, however often it is
 * requested.
 */
export class EndOfIterationTask {
  readonly #clock: Clock
  readonly #run: () => void
  #cancel: (() => void) | null = null

  constructor(clock: Clock, run: () => void) {
    this.#clock = clock
    this.#run = run
  }

  request(): void {
    if (this.#cancel) return
    this.#cancel = this.#clock.wakeAt(this.#clock.monotonicMs(), () => {
      this.#cancel = null
      this.#run()
    })
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = null
  }
}
