/** Computations that may take longer than a turn of the event loop. They count steps, since a core reads no clock. */

/** Yields after each slice, and returns its result at the end. Small work ends within its first slice. */
export type Work<Result> = Generator<void, Result>

/** A step takes some tens of nanoseconds, so a slice takes about a millisecond. */
const stepsPerSlice = 20_000

export class Steps {
  #total = 0
  #sliceEnd = stepsPerSlice

  get total(): number {
    return this.#total
  }

  /** Counts steps that were done. Returns true if they end a slice: the work must yield then. */
  endSlice(steps: number): boolean {
    this.#total += steps
    if (this.#total < this.#sliceEnd) return false
    this.#sliceEnd = this.#total + stepsPerSlice
    return true
  }
}

/** Does all slices at once. */
export function finish<Result>(work: Work<Result>): Result {
  for (;;) {
    const step = work.next()
    if (step.done === true) return step.value
  }
}
