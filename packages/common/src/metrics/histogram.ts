/** The upper bounds of `count` buckets, starting at `smallest` and doubling each time. */
export interface BucketBounds {
  readonly smallest: number
  readonly count: number
}

/** The buckets are in milliseconds and range from 62.5 µs to 33 s. */
export const timeBounds: BucketBounds = { smallest: 1 / 16, count: 20 }
/**
 * The buckets are in milliseconds and range from 4 µs to 2 s, for work that stays within a process.
 */
export const shortTimeBounds: BucketBounds = { smallest: 1 / 256, count: 20 }
/** The buckets are in bytes and range from 64 B to 64 MiB. */
export const sizeBounds: BucketBounds = { smallest: 64, count: 21 }
/** The buckets range from 1 to 1,048,576. */
export const countBounds: BucketBounds = { smallest: 1, count: 21 }

/** An exponential histogram. Recording computes the bucket directly instead of searching for it. */
export class Histogram {
  count = 0
  sum = 0
  readonly bounds: BucketBounds
  /** Counts per bucket, not cumulative. The last bucket holds values above every bound. */
  readonly counts: number[]
  readonly #inverseSmallestBound: number
  /** The largest bound, as a multiple of the smallest. */
  readonly #stepsMax: number

  constructor(bounds: BucketBounds) {
    this.bounds = bounds
    this.counts = Array.from({ length: bounds.count + 1 }, () => 0)
    this.#inverseSmallestBound = 1 / bounds.smallest
    this.#stepsMax = 2 ** (bounds.count - 1)
  }

  record(value: number): void {
    this.count++
    this.sum += value
    const steps = Math.ceil(value * this.#inverseSmallestBound)
    const bucket =
      steps <= 1 ? 0 : steps > this.#stepsMax ? this.bounds.count : 32 - Math.clz32(steps - 1)
    this.counts[bucket] = (this.counts[bucket] as number) + 1
  }

  /** Returns the inclusive upper bound of the bucket with this index. */
  upperBoundOf(bucket: number): number {
    return this.bounds.smallest * 2 ** bucket
  }

  /**
   * Returns the upper bound of the percentile's bucket, which is at most twice the true value.
   * Returns Infinity above the last bucket, and 0 if empty.
   */
  percentile(percent: number): number {
    if (this.count === 0) return 0
    let cumulativeCount = 0
    for (const [bucket, count] of this.counts.entries()) {
      cumulativeCount += count
      if (cumulativeCount >= (this.count * percent) / 100)
        return bucket === this.bounds.count ? Number.POSITIVE_INFINITY : this.upperBoundOf(bucket)
    }
    return Number.POSITIVE_INFINITY
  }
}
