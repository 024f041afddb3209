import type { Clock, TimerQueue } from '@trimaran/common'

/** If producers send this much or more, 4 MB/s, readers of old records have to make room for them. */
const busyBytesPerMs = 4_000
/**
 * Beside such a load a node reads old records at 64 MB/s at most. Reading a megabyte takes a tenth of the time that
 * it takes to write and replicate one, but a reader that lags asks for all that it can get, and would take much of
 * the CPU that the producers need.
 */
const coldBytesPerMs = 64_000
/** The producers' rate is measured over at least this time, because a shorter sample is mostly noise. */
const sampleMinMs = 50

/** Slows down readers of old records while producers are busy. */
export class ColdReadThrottle {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #appendedBytes: () => number
  #sampledMs: number
  #sampledBytes: number
  #isBusy = false
  /** When the next read may begin, by the sizes of all reads so far. */
  #freeMs = 0

  /** `appendedBytes` returns what was appended since the broker started. */
  constructor(clock: Clock, timers: TimerQueue, appendedBytes: () => number) {
    this.#clock = clock
    this.#timers = timers
    this.#appendedBytes = appendedBytes
    this.#sampledMs = clock.monotonicMs()
    this.#sampledBytes = appendedBytes()
  }

  /** Resolves when `sizeBytes` may be read. */
  async turn(sizeBytes: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs()
    this.#sample(nowMs)
    if (!this.#isBusy) return
    const startMs = Math.max(nowMs, this.#freeMs)
    this.#freeMs = startMs + sizeBytes / coldBytesPerMs
    if (startMs > nowMs) await new Promise<void>(go => this.#timers.at(startMs, go))
  }

  #sample(nowMs: number): void {
    const elapsedMs = nowMs - this.#sampledMs
    if (elapsedMs < sampleMinMs) return
    const bytes = this.#appendedBytes()
    this.#isBusy = bytes - this.#sampledBytes >= elapsedMs * busyBytesPerMs
    this.#sampledMs = nowMs
    this.#sampledBytes = bytes
  }
}
