import type { Clock, TimerQueue } from '@trimaran/common'

/** At a produce rate of 4 MB/s or more, reads of old records are throttled. */
const busyBytesPerMs = 4_000
/**
 * The range of the limit: 64 MB/s to 4 GB/s. Reading a megabyte costs a tenth of writing and
 * replicating it, but a lagging consumer fetches as fast as it can and would take much of the CPU
 * time that producers need.
 */
const limitBytesPerMs = { min: 64_000, max: 4_096_000 }
/** Above this utilization of the event loop, produce requests queue behind the reads. */
const utilizationMax = 0.7
/** The limit halves in each sample above that utilization, and otherwise grows by this factor. */
const growthFactor = 1.5
/**
 * The producers' rate is measured over at least this time, because a shorter sample is mostly
 * noise.
 */
const sampleMinMs = 50
/** A longer sample may describe load that has ended, so it only starts a new measurement. */
const sampleMaxMs = 1_000

/** Slows down readers of old records while they compete with producers for the event loop. */
export class ColdReadThrottle {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #appendedBytes: () => number
  #sampledMs: number
  #sampledBytes: number
  #sampledBusyMs: number
  #isBusy = false
  #bytesPerMs = limitBytesPerMs.min
  /** The earliest start time of the next read, given the sizes of earlier reads. */
  #nextReadMs = 0

  /** `appendedBytes` returns the total bytes appended since the broker started. */
  constructor(clock: Clock, timers: TimerQueue, appendedBytes: () => number) {
    this.#clock = clock
    this.#timers = timers
    this.#appendedBytes = appendedBytes
    this.#sampledMs = clock.monotonicMs()
    this.#sampledBytes = appendedBytes()
    this.#sampledBusyMs = this.#busyMs()
  }

  /** Resolves when `sizeBytes` may be read. */
  async acquire(sizeBytes: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs()
    this.#sample(nowMs)
    if (!this.#isBusy) return
    const startMs = Math.max(nowMs, this.#nextReadMs)
    this.#nextReadMs = startMs + sizeBytes / this.#bytesPerMs
    if (startMs > nowMs) await new Promise<void>(resume => this.#timers.scheduleAt(startMs, resume))
  }

  /** A simulated event loop counts as saturated. */
  #busyMs(): number {
    return this.#clock.busyMs?.() ?? this.#clock.monotonicMs()
  }

  #sample(nowMs: number): void {
    const elapsedMs = nowMs - this.#sampledMs
    if (elapsedMs < sampleMinMs) return
    const bytes = this.#appendedBytes()
    this.#isBusy =
      elapsedMs <= sampleMaxMs && bytes - this.#sampledBytes >= elapsedMs * busyBytesPerMs
    const busyMs = this.#busyMs()
    const factor = busyMs - this.#sampledBusyMs > elapsedMs * utilizationMax ? 0.5 : growthFactor
    const { min, max } = limitBytesPerMs
    this.#bytesPerMs = Math.min(Math.max(this.#bytesPerMs * factor, min), max)
    this.#sampledBusyMs = busyMs
    this.#sampledMs = nowMs
    this.#sampledBytes = bytes
  }
}
