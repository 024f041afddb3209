import type { Clock, TimerQueue } from '@trimaran/common'

/**
 * - `consumer`: a fetch of old records, or a check that an operator is waiting for.
 * - `fallingBehind`: a consumer that the limit would keep from catching up (catch-up-tracker.ts).
 * - `background`: a check that no client is waiting for.
 */
export type BulkReader = 'consumer' | 'fallingBehind' | 'background'

/** At an append rate of 4 MB/s or more, bulk reads are throttled. */
const busyBytesPerMs = 4_000
/** Small appends cost CPU time regardless of their size, so 2,000 per second also count as busy. */
const appendCostBytesMin = 2_000
/**
 * The range of the limit: 64 MB/s to 4 GB/s. Reading a megabyte costs a tenth of writing and
 * replicating it, but a lagging consumer fetches as fast as it can and would take much of the CPU
 * time that producers need.
 */
const limitBytesPerMs = { min: 64_000, max: 4_096_000 }
/** Above this utilization of the event loop, produce requests queue behind the reads. */
const utilizationMax = 0.7
/** Above this utilization the queue of produce requests grows, so every reader is limited. */
const saturatedUtilization = 0.95
/**
 * If saturation outlasts this pause, producers alone cause it and no pause can end it. Consumers
 * that are falling behind then get every other period, so that retention does not overtake them.
 */
const pauseMaxMs = 5_000
/** The limit halves in each sample above `utilizationMax`, and otherwise grows by this factor. */
const growthFactor = 1.5
/**
 * The producers' rate is measured over at least this time, because a shorter sample is mostly
 * noise.
 */
const sampleMinMs = 50
/** A longer sample may describe load that has ended, so it only starts a new measurement. */
const sampleMaxMs = 1_000

/**
 * Gives producers priority over a broker's bulk reads: fetches of old records, the scrubber and the
 * verification of replicas. They share one limit, which applies only while the broker appends.
 */
export class BulkReadScheduler {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  #sampledMs: number
  #sampledBusyMs: number
  /** Since the last sample. */
  #appendedBytes = 0
  #isBusy = false
  #saturatedSinceMs: number | null = null
  #bytesPerMs = limitBytesPerMs.min
  /** The earliest start time of the next read, given the sizes of earlier reads. */
  #nextReadMs = 0
  #nextBackgroundReadMs = 0

  constructor(clock: Clock, timers: TimerQueue) {
    this.#clock = clock
    this.#timers = timers
    this.#sampledMs = clock.monotonicMs()
    this.#sampledBusyMs = this.#busyMs()
  }

  /** Counts an append as leader or follower, since `acks=all` waits for both. */
  onAppend(sizeBytes: number): void {
    this.#appendedBytes += Math.max(sizeBytes, appendCostBytesMin)
  }

  /** True while producers are active enough for the limit to apply. */
  isThrottling(): boolean {
    this.#sample()
    return this.#isBusy
  }

  /** Resolves when `sizeBytes` may be read. */
  async acquire(reader: BulkReader, sizeBytes: number): Promise<void> {
    let nowMs = this.#sample()
    if (reader === 'fallingBehind') {
      // This reader takes no place in the queue, so that it resumes as soon as the pause ends.
      for (; this.#isPaused(nowMs) && nowMs < this.#nextReadMs; nowMs = this.#sample())
        await this.#sleepUntil(Math.min(this.#nextReadMs, nowMs + sampleMinMs))
      if (!this.#isPaused(nowMs)) return
    }
    if (!this.#isBusy) return
    let startMs = Math.max(nowMs, this.#nextReadMs)
    this.#nextReadMs = startMs + sizeBytes / this.#bytesPerMs
    // Spare CPU time does not raise this limit, because these reads also compete for the disk.
    if (reader === 'background') {
      startMs = Math.max(startMs, this.#nextBackgroundReadMs)
      this.#nextBackgroundReadMs = startMs + sizeBytes / limitBytesPerMs.min
    }
    if (startMs > nowMs) await this.#sleepUntil(startMs)
  }

  #isPaused(nowMs: number): boolean {
    const sinceMs = this.#saturatedSinceMs
    return sinceMs !== null && (nowMs - sinceMs) % (2 * pauseMaxMs) < pauseMaxMs
  }

  #sleepUntil(atMs: number): Promise<void> {
    return new Promise(resume => this.#timers.scheduleAt(atMs, resume))
  }

  /** A simulated event loop counts as saturated. */
  #busyMs(): number {
    return this.#clock.busyMs?.() ?? this.#clock.monotonicMs()
  }

  /** Updates the load if a sample is due, and returns the current time. */
  #sample(): number {
    const nowMs = this.#clock.monotonicMs()
    const elapsedMs = nowMs - this.#sampledMs
    if (elapsedMs < sampleMinMs) return nowMs
    this.#isBusy = elapsedMs <= sampleMaxMs && this.#appendedBytes >= elapsedMs * busyBytesPerMs
    const busyMs = this.#busyMs()
    const utilization = (busyMs - this.#sampledBusyMs) / elapsedMs
    const isSaturated = this.#isBusy && utilization > saturatedUtilization
    this.#saturatedSinceMs = isSaturated ? (this.#saturatedSinceMs ?? nowMs) : null
    const factor = utilization > utilizationMax ? 0.5 : growthFactor
    const { min, max } = limitBytesPerMs
    this.#bytesPerMs = Math.min(Math.max(this.#bytesPerMs * factor, min), max)
    this.#sampledBusyMs = busyMs
    this.#sampledMs = nowMs
    this.#appendedBytes = 0
    return nowMs
  }
}
