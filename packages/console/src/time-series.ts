/** A time series holds one value per five seconds for the last hour, which uses 2.9 kB. */
export const seriesStepMs = 5000
const slotCount = 720

/** The values of a time series, oldest first. A point is null where nothing was sampled. */
export type Points = readonly (number | null)[]

export class TimeSeries {
  readonly #slots = new Float32Array(slotCount).fill(Number.NaN)
  #firstStep = -1
  #lastStep = -1
  /** The number of values averaged into the newest slot. */
  #count = 0

  /**
   * Backfills zeros from `fromMs` to `toMs`, for a series that was not tracked while it was idle.
   */
  backfillZeros(fromMs: number, toMs: number): this {
    for (
      let timeMs = Math.max(fromMs, toMs - slotCount * seriesStepMs);
      timeMs < toMs - seriesStepMs;
      timeMs += seriesStepMs
    )
      this.add(timeMs, 0)
    return this
  }

  add(timeMs: number, value: number): void {
    const step = Math.max(this.#lastStep, Math.floor(timeMs / seriesStepMs))
    if (this.#firstStep < 0) this.#firstStep = step
    if (step > this.#lastStep) {
      for (let gap = Math.max(this.#lastStep + 1, step - slotCount); gap < step; gap++)
        this.#slots[gap % slotCount] = Number.NaN
      this.#lastStep = step
      this.#count = 0
    }
    const mean = this.#count === 0 ? 0 : (this.#slots[step % slotCount] as number)
    this.#slots[step % slotCount] = mean + (value - mean) / ++this.#count
  }

  /**
   * Averages the last `spanMs` into at most `countMax` points. A series with less history returns
   * fewer.
   */
  points(spanMs: number, countMax: number): Points {
    if (this.#firstStep < 0) return []
    const stepCount = Math.min(
      Math.ceil(spanMs / seriesStepMs),
      slotCount,
      this.#lastStep - this.#firstStep + 1,
    )
    const count = Math.min(stepCount, countMax)
    const edge = (at: number): number =>
      this.#lastStep + 1 - stepCount + Math.floor((at * stepCount) / count)
    return Array.from({ length: count }, (_, at) => this.#mean(edge(at), edge(at + 1)))
  }

  #mean(fromStep: number, toStep: number): number | null {
    let sum = 0
    let count = 0
    for (let step = fromStep; step < toStep; step++) {
      const value = this.#slots[step % slotCount] as number
      if (Number.isNaN(value)) continue
      sum += value
      count++
    }
    return count === 0 ? null : Number((sum / count).toPrecision(4))
  }
}
