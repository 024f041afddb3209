/** Enough for the writer and a dozen readers. An evicted range just has to be verified again. */
const rangesMax = 64
/**
 * A range is extended only during this fraction of the window after its creation, because the added
 * bytes expire with its original timestamp.
 */
const growthFraction = 1 / 4

interface Range {
  readonly from: number
  to: number
  readonly verifiedMs: number
}

/** The byte ranges of a file that this process wrote or verified within the last `windowMs`. */
export class VerifiedRanges {
  readonly #windowMs: number
  /** Oldest first. */
  readonly #ranges: Range[] = []

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  add(from: number, to: number, nowMs: number): void {
    const ranges = this.#ranges
    for (let index = ranges.length - 1; index >= 0; index--) {
      const range = ranges[index] as Range
      if (nowMs - range.verifiedMs >= this.#windowMs * growthFraction) break
      if (range.from <= from && from <= range.to) {
        range.to = Math.max(range.to, to)
        return
      }
    }
    this.#expire(nowMs)
    if (ranges.push({ from, to, verifiedMs: nowMs }) > rangesMax) ranges.shift()
  }

  remove(from: number, to: number): void {
    const remaining = this.#ranges
      .flatMap(range => [
        { ...range, to: Math.min(range.to, from) },
        { ...range, from: Math.max(range.from, to) },
      ])
      .filter(range => range.from < range.to)
    this.#ranges.splice(0, Infinity, ...remaining.slice(-rangesMax))
  }

  /** Returns the first position at or after `from` that is not verified. */
  firstUnverified(from: number, nowMs: number): number {
    this.#expire(nowMs)
    let position = from
    for (const range of this.#ranges.toSorted((a, b) => a.from - b.from))
      if (range.from <= position) position = Math.max(position, range.to)
    return position
  }

  #expire(nowMs: number): void {
    const ranges = this.#ranges
    while (ranges[0] !== undefined && nowMs - ranges[0].verifiedMs >= this.#windowMs) ranges.shift()
  }
}
