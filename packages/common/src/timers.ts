import { Heap, type HeapItem } from './heap.ts'
import type { Clock } from './ports.ts'

/** Periodic jobs run at whole seconds of the monotonic clock, so that one wake-up of an idle process serves them all. */
export const tickMs = 1000

/** Returns when a periodic job is next due. An interval of whole seconds ends at a tick, which may shorten the first. */
export function nextRunMs(nowMs: number, intervalMs: number): number {
  const fromMs = intervalMs % tickMs === 0 ? Math.floor(nowMs / tickMs) * tickMs : nowMs
  return fromMs + intervalMs
}

/** A deadline. Arming it again moves it. */
export class Timer implements HeapItem {
  readonly fire: () => void
  /** The deadline is a time of the monotonic clock. */
  deadlineMs = Infinity
  place = -1

  constructor(fire: () => void) {
    this.fire = fire
  }

  get isArmed(): boolean {
    return this.place >= 0
  }
}

/** Many deadlines over one wake-up of the clock. A cancelled timer keeps nothing alive. */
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

  at(deadlineMs: number, fire: () => void): Timer {
    const timer = new Timer(fire)
    this.#arm(timer, deadlineMs)
    return timer
  }

  arm(timer: Timer, delayMs: number): void {
    this.#arm(timer, this.#clock.monotonicMs() + delayMs)
  }

  /** Leaves the clock's wake-up as it is: if that comes too early, it finds nothing due. */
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
    this.#wakeInTime()
  }

  #wakeInTime(): void {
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
    this.#wakeInTime()
  }
}

/** Does its work once at the end of the current turn of the event loop, however often it is requested. */
export class EndOfTurn {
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
