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

  /** Returns a copy in which the next value replaces those of the newest step. */
  copy(): TimeSeries {
    const copy = new TimeSeries()
    copy.#slots.set(this.#slots)
    copy.#firstStep = this.#firstStep
    copy.#lastStep = this.#lastStep
    return copy
  }

  /** Extends the series to `timeMs` with a gap, since charts draw the last point as now. */
  advanceTo(timeMs: number): void {
    const step = Math.floor(timeMs / seriesStepMs)
    if (step <= this.#lastStep) return
    for (let gap = Math.max(this.#lastStep + 1, step - slotCount + 1); gap <= step; gap++)
      this.#slots[gap % slotCount] = Number.NaN
    this.#lastStep = step
    this.#count = 0
  }

  /** NaN makes the whole step a gap. */
  add(timeMs: number, value: number): void {
    this.advanceTo(timeMs)
    const step = this.#lastStep
    if (this.#firstStep < 0) this.#firstStep = step
    const mean = this.#count === 0 ? 0 : (this.#slots[step % slotCount] as number)
    this.#slots[step % slotCount] = mean + (value - mean) / ++this.#count
  }

  /**
   * Averages the last `spanMs` into at most `countMax` points. A series with less history returns
   * fewer, and one without a value in that time returns none.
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
    const points = Array.from({ length: count }, (_, at) => this.#mean(edge(at), edge(at + 1)))
    return points.every(point => point === null) ? [] : points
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
