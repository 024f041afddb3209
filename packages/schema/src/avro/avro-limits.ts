import { SchemaError } from '../format.ts'

/**
 * Every type in a namespace repeats it in its full name, so long names would multiply the memory
 * that a schema needs. Generated names consist of a topic name (249 characters) and a suffix.
 */
export const nameLengthMax = 512

/** Recursive data can be nested more deeply than its schema. A union counts as a level. */
export const valueDepthMax = 200

/** About twice the default message size limit. Applies to the output of encoding and decoding. */
export const outputBytesMax = 2_000_000

/** Bounds work that unions and named types can make quadratic or exponential. */
export class StepBudget {
  readonly #stepsMax: number
  readonly #activity: string
  #steps = 0

  constructor(stepsMax: number, activity: string) {
    this.#stepsMax = stepsMax
    this.#activity = activity
  }

  get spent(): number {
    return this.#steps
  }

  spend(steps = 1): void {
    this.#steps += steps
    if (this.#steps <= this.#stepsMax) return
    throw new SchemaError(
      `${this.#activity} takes more than ${this.#stepsMax} steps; ` +
        `use fewer or smaller unions and records`,
    )
  }
}
