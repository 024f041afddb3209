/** The default of `metrics.series.max`. Ten thousand partitions would make a scrape 10 MB. */
export const itemSeriesMax = 1_000

/** Limits the series per family in one scrape, and records what the families would need. */
export class SeriesLimit {
  readonly max: number
  /** The families that were aggregated, by their first name. */
  readonly exceededBy: string[] = []
  #needed = 0

  constructor(max = itemSeriesMax) {
    this.max = max
  }

  /** The lowest limit at which nothing is aggregated. */
  get needed(): number {
    return this.#needed
  }

  /** Records that a family has `count` series, and returns true if all of them may be written. */
  admits(name: string, count: number): boolean {
    this.#needed = Math.max(this.#needed, count)
    if (count > this.max) this.exceededBy.push(name)
    return count <= this.max
  }
}
