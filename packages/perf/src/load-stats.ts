import { LatencyHistogram, type HistogramData } from './histogram.ts'

/**
 * The sample that a thread reports once a second: its running totals, and the highest latency since
 * the previous sample.
 */
export interface ProgressSample {
  readonly records: number
  readonly bytes: number
  readonly latencySumMs: number
  readonly latencyCount: number
  readonly maxLatencyMs: number
}

/**
 * The counters of one load generator thread. The measurement window is `[windowStartMs,
 * windowEndMs)`.
 */
export class LoadStats {
  readonly latency = new LatencyHistogram()
  windowStartMs = 0
  windowEndMs = Infinity
  /** `records`, `bytes`, `firstMs` and `lastMs` cover only the measurement window. */
  records = 0
  bytes = 0
  firstMs = Infinity
  lastMs = 0
  /** The remaining counters cover the entire run. */
  totalRecords = 0
  totalBytes = 0
  requests = 0
  retries = 0
  throttledMs = 0
  readonly errors: Record<string, number> = {}
  #maxLatencyMs = 0
  #latencySumMs = 0
  #latencyCount = 0

  addRecords(records: number, bytes: number, nowMs: number): void {
    this.totalRecords += records
    this.totalBytes += bytes
    if (nowMs < this.windowStartMs || nowMs >= this.windowEndMs) return
    this.records += records
    this.bytes += bytes
    if (nowMs < this.firstMs) this.firstMs = nowMs
    this.lastMs = nowMs
  }

  /** Records a latency. `atMs` determines whether it falls in the measurement window. */
  recordLatency(latencyMs: number, records: number, atMs: number): void {
    this.#latencySumMs += latencyMs * records
    this.#latencyCount += records
    if (latencyMs > this.#maxLatencyMs) this.#maxLatencyMs = latencyMs
    if (atMs >= this.windowStartMs && atMs < this.windowEndMs)
      this.latency.record(latencyMs, records)
  }

  countError(name: string): void {
    this.errors[name] = (this.errors[name] ?? 0) + 1
  }

  sample(): ProgressSample {
    const maxLatencyMs = this.#maxLatencyMs
    this.#maxLatencyMs = 0
    return {
      records: this.totalRecords,
      bytes: this.totalBytes,
      latencySumMs: this.#latencySumMs,
      latencyCount: this.#latencyCount,
      maxLatencyMs,
    }
  }

  snapshot(): LoadStatsSnapshot {
    const { records, bytes, totalRecords, totalBytes, requests, retries, throttledMs, errors } =
      this
    return {
      records,
      bytes,
      totalRecords,
      totalBytes,
      requests,
      retries,
      throttledMs,
      errors,
      latency: this.latency.data(),
      windowStartMs: performance.timeOrigin + Math.max(this.windowStartMs, 0),
      firstMs: this.firstMs === Infinity ? null : performance.timeOrigin + this.firstMs,
      lastMs: performance.timeOrigin + this.lastMs,
    }
  }
}

/**
 * The serializable form of `LoadStats`. Times are Unix times, since each thread's clock has its own
 * origin.
 */
export interface LoadStatsSnapshot {
  readonly records: number
  readonly bytes: number
  readonly totalRecords: number
  readonly totalBytes: number
  readonly requests: number
  readonly retries: number
  readonly throttledMs: number
  readonly errors: Readonly<Record<string, number>>
  readonly latency: HistogramData
  readonly windowStartMs: number
  readonly firstMs: number | null
  readonly lastMs: number
}
