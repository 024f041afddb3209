/**
 * Time slicing for computations that could block the event loop. Slices are measured in steps,
 * because the coordinator logic is deterministic and does not read the clock.
 */

/**
 * Yields after each slice and returns its result at the end. Small work completes in its first
 * slice.
 */
export type Work<Result> = Generator<void, Result>

/** A step takes some tens of nanoseconds, so a slice takes about a millisecond. */
const stepsPerSlice = 20_000

export class StepCounter {
  #total = 0
  #sliceEnd = stepsPerSlice

  get total(): number {
    return this.#total
  }

  /** Counts completed steps. Returns true if the slice is over and the caller must yield. */
  shouldYield(steps: number): boolean {
    this.#total += steps
    if (this.#total < this.#sliceEnd) return false
    this.#sliceEnd = this.#total + stepsPerSlice
    return true
  }
}

/** Runs the work to completion synchronously. */
export function runSynchronously<Result>(work: Work<Result>): Result {
  for (;;) {
    const step = work.next()
    if (step.done === true) return step.value
  }
}
