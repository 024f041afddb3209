import type { Clock, TimerQueue } from '@trimaran/common'

/** At a produce rate of 4 MB/s or more, reads of old records are throttled. */
const busyBytesPerMs = 4_000
/**
 * The limit for reads of old records under produce load: 64 MB/s. Reading a megabyte costs a tenth
 * of writing and replicating it, but a lagging consumer fetches as fast as it can and would take
 * much of the CPU time that producers need.
 */
const coldBytesPerMs = 64_000
/**
 * The producers' rate is measured over at least this time, because a shorter sample is mostly
 * noise.
 */
const sampleMinMs = 50
/** A longer sample may describe load that has ended, so it only starts a new measurement. */
const sampleMaxMs = 1_000

/** Slows down readers of old records while producers are busy. */
export class ColdReadThrottle {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #appendedBytes: () => number
  #sampledMs: number
  #sampledBytes: number
  #isBusy = false
  /** The earliest start time of the next read, given the sizes of earlier reads. */
  #nextReadMs = 0

  /** `appendedBytes` returns the total bytes appended since the broker started. */
  constructor(clock: Clock, timers: TimerQueue, appendedBytes: () => number) {
    this.#clock = clock
    this.#timers = timers
    this.#appendedBytes = appendedBytes
    this.#sampledMs = clock.monotonicMs()
    this.#sampledBytes = appendedBytes()
  }

  /** Resolves when `sizeBytes` may be read. */
  async acquire(sizeBytes: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs()
    this.#sample(nowMs)
    if (!this.#isBusy) return
    const startMs = Math.max(nowMs, this.#nextReadMs)
    this.#nextReadMs = startMs + sizeBytes / coldBytesPerMs
    if (startMs > nowMs) await new Promise<void>(resume => this.#timers.scheduleAt(startMs, resume))
  }

  #sample(nowMs: number): void {
    const elapsedMs = nowMs - this.#sampledMs
    if (elapsedMs < sampleMinMs) return
    const bytes = this.#appendedBytes()
    this.#isBusy =
      elapsedMs <= sampleMaxMs && bytes - this.#sampledBytes >= elapsedMs * busyBytesPerMs
    this.#sampledMs = nowMs
    this.#sampledBytes = bytes
  }
}
