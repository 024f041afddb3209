import type { Clock, TimerQueue } from '@trimaran/common'

/** If producers send this much or more, 4 MB/s, readers of old records have to make room for them. */
const busyBytesPerMs = 4_000
/**
 * How much of old records a node reads beside such a load: 64 MB/s. Reading a megabyte takes a tenth of the time that
 * it takes to write and replicate one, but a reader that lags asks for all that it can get: at 150 MB/s from each of
 * three nodes on two cores it took two fifths of the producers' rate.
 */
const coldBytesPerMs = 64_000
/** Over shorter times a rate says nothing. */
const lookMs = 50

/** Slows down readers of old records while producers are busy. */
export class ColdPace {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #appendedBytes: () => number
  #lookedMs: number
  #lookedBytes: number
  #isBusy = false
  /** When the next read may begin, by the sizes of all reads so far. */
  #freeMs = 0

  /** `appendedBytes` returns what was appended since the broker started. */
  constructor(clock: Clock, timers: TimerQueue, appendedBytes: () => number) {
    this.#clock = clock
    this.#timers = timers
    this.#appendedBytes = appendedBytes
    this.#lookedMs = clock.monotonicMs()
    this.#lookedBytes = appendedBytes()
  }

  /** Resolves when `sizeBytes` may be read. */
  async turn(sizeBytes: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs()
    this.#look(nowMs)
    if (!this.#isBusy) return
    const startMs = Math.max(nowMs, this.#freeMs)
    this.#freeMs = startMs + sizeBytes / coldBytesPerMs
    if (startMs > nowMs) await new Promise<void>(go => this.#timers.at(startMs, go))
  }

  #look(nowMs: number): void {
    const elapsedMs = nowMs - this.#lookedMs
    if (elapsedMs < lookMs) return
    const bytes = this.#appendedBytes()
    this.#isBusy = bytes - this.#lookedBytes >= elapsedMs * busyBytesPerMs
    this.#lookedMs = nowMs
    this.#lookedBytes = bytes
  }
}
