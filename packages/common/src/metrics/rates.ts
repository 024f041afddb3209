import type { Histogram } from './histogram.ts'

const msPerSecond = 1000
/** A rate below this counts as 0: it is one event in thirty years. */
const smallestRate = 1e-9

/**
 * The rate of a counter in events per second, with the moving averages of Kafka's meters. Each
 * sample is weighted by the time since the previous one.
 */
export class Meter {
  oneMinuteRate = 0
  fiveMinuteRate = 0
  fifteenMinuteRate = 0
  readonly #startMs: number
  #lastMs: number
  #lastCount = 0
  #isFirst = true

  constructor(startMs: number) {
    this.#startMs = startMs
    this.#lastMs = startMs
  }

  /** The average rate from the counter's start to the last sample. */
  get meanRate(): number {
    const elapsedMs = this.#lastMs - this.#startMs
    return elapsedMs === 0 ? 0 : (this.#lastCount / elapsedMs) * msPerSecond
  }

  sample(nowMs: number, count: number): void {
    const elapsedSeconds = (nowMs - this.#lastMs) / msPerSecond
    if (elapsedSeconds <= 0) return
    const rate = (count - this.#lastCount) / elapsedSeconds
    this.#lastMs = nowMs
    this.#lastCount = count
    if (rate === 0 && this.fifteenMinuteRate === 0) return
    const nextAverage = (average: number, windowSeconds: number): number => {
      const alpha = this.#isFirst ? 1 : 1 - Math.exp(-elapsedSeconds / windowSeconds)
      const next = average + alpha * (rate - average)
      return next < smallestRate ? 0 : next
    }
    this.oneMinuteRate = nextAverage(this.oneMinuteRate, 60)
    this.fiveMinuteRate = nextAverage(this.fiveMinuteRate, 300)
    this.fifteenMinuteRate = nextAverage(this.fifteenMinuteRate, 900)
    this.#isFirst = false
  }
}

/**
 * The decay per second. A five-minute-old value weighs a hundredth of a new one, as in Yammer's
 * biased histograms.
 */
const decayPerSecond = 0.015

/**
 * An exponentially decaying copy of a histogram, from which recent quantiles are estimated. Old
 * values decay only when new ones arrive, so an idle histogram keeps its last quantiles.
 */
export class DecayingHistogram {
  readonly #histogram: Histogram
  readonly #weights: number[]
  readonly #sampledCounts: number[]
  #sampledTotal = 0
  #lastMs: number

  constructor(histogram: Histogram, startMs: number) {
    this.#histogram = histogram
    this.#weights = histogram.counts.map(() => 0)
    this.#sampledCounts = histogram.counts.map(() => 0)
    this.#lastMs = startMs
  }

  sample(nowMs: number): void {
    const { count, counts } = this.#histogram
    if (count === this.#sampledTotal) return
    const decayFactor = Math.exp((-decayPerSecond * (nowMs - this.#lastMs)) / msPerSecond)
    for (const [bucket, value] of counts.entries()) {
      const newCount = value - (this.#sampledCounts[bucket] as number)
      this.#weights[bucket] = (this.#weights[bucket] as number) * decayFactor + newCount
      this.#sampledCounts[bucket] = value
    }
    this.#sampledTotal = count
    this.#lastMs = nowMs
  }

  /**
   * Interpolates within the bucket, as PromQL's histogram_quantile does. Returns 0 if there is no
   * value yet.
   */
  quantile(fraction: number): number {
    const { bounds } = this.#histogram
    const total = this.#weights.reduce((sum, weight) => sum + weight, 0)
    if (total === 0) return 0
    const targetWeight = total * fraction
    let cumulativeWeight = 0
    for (let bucket = 0; bucket < bounds.count; bucket++) {
      const weight = this.#weights[bucket] as number
      if (weight > 0 && cumulativeWeight + weight >= targetWeight) {
        const start = bucket === 0 ? 0 : this.#histogram.upperBoundOf(bucket - 1)
        return (
          start +
          (this.#histogram.upperBoundOf(bucket) - start) *
            ((targetWeight - cumulativeWeight) / weight)
        )
      }
      cumulativeWeight += weight
    }
    return this.#histogram.upperBoundOf(bounds.count - 1)
  }
}
