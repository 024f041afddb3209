/**
 * The number of buckets per power of two, so that a bucket's width is at most 1/128 of its values.
 */
const subBuckets = 128
const subBits = 7
/** Below this, every microsecond has a bucket of its own. */
const exactMicros = 2 * subBuckets
/** Values above this limit of 35 minutes share the last bucket. */
const microsMax = 2 ** 31 - 1
const bucketCount = exactMicros + (31 - (subBits + 1)) * subBuckets

/** The serializable form of a histogram, for passing between threads. */
export interface HistogramData {
  readonly buckets: Float64Array
  readonly count: number
  readonly sumMs: number
  readonly maxMs: number
}

/** The count, average, percentiles and maximum of a set of latencies. */
export interface LatencySummary {
  readonly count: number
  readonly averageMs: number
  readonly p50Ms: number
  readonly p95Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly maxMs: number
}

function bucketOf(micros: number): number {
  if (micros < exactMicros) return micros
  const shift = 31 - Math.clz32(micros) - subBits
  return exactMicros + (shift - 1) * subBuckets + (micros >>> shift) - subBuckets
}

/** Returns the midpoint of a bucket, so the error is at most half its width. */
function microsOf(bucket: number): number {
  if (bucket < exactMicros) return bucket
  const shift = Math.floor((bucket - exactMicros) / subBuckets) + 1
  const low = (subBuckets + ((bucket - exactMicros) % subBuckets)) * 2 ** shift
  return low + (2 ** shift - 1) / 2
}

/**
 * Holds any number of latencies in 25 KiB. The buckets are log-linear, and percentiles are at most
 * 0.4 % off.
 */
export class LatencyHistogram {
  readonly #buckets = new Float64Array(bucketCount)
  #count = 0
  #sumMs = 0
  #maxMs = 0

  get count(): number {
    return this.#count
  }

  get sumMs(): number {
    return this.#sumMs
  }

  /** Counts `times` records that all had this latency. */
  record(latencyMs: number, times = 1): void {
    const micros = Math.min(microsMax, Math.max(0, Math.round(latencyMs * 1000)))
    const bucket = bucketOf(micros)
    this.#buckets[bucket] = (this.#buckets[bucket] ?? 0) + times
    this.#count += times
    this.#sumMs += latencyMs * times
    if (latencyMs > this.#maxMs) this.#maxMs = latencyMs
  }

  merge(other: HistogramData): void {
    for (let bucket = 0; bucket < bucketCount; bucket++)
      this.#buckets[bucket] = (this.#buckets[bucket] ?? 0) + (other.buckets[bucket] ?? 0)
    this.#count += other.count
    this.#sumMs += other.sumMs
    this.#maxMs = Math.max(this.#maxMs, other.maxMs)
  }

  data(): HistogramData {
    return {
      buckets: this.#buckets,
      count: this.#count,
      sumMs: this.#sumMs,
      maxMs: this.#maxMs,
    }
  }

  /** Returns 0 if the histogram is empty. */
  percentileMs(percent: number): number {
    const rank = Math.ceil((percent / 100) * this.#count)
    let seen = 0
    for (let bucket = 0; bucket < bucketCount; bucket++) {
      seen += this.#buckets[bucket] ?? 0
      if (seen > 0 && seen >= rank) return Math.min(microsOf(bucket) / 1000, this.#maxMs)
    }
    return this.#maxMs
  }

  summary(): LatencySummary {
    return {
      count: this.#count,
      averageMs: this.#count === 0 ? 0 : this.#sumMs / this.#count,
      p50Ms: this.percentileMs(50),
      p95Ms: this.percentileMs(95),
      p99Ms: this.percentileMs(99),
      p999Ms: this.percentileMs(99.9),
      maxMs: this.#maxMs,
    }
  }
}
