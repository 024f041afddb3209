import { LimitCounter } from '../limit-counter.ts'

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
export class StepBudget extends LimitCounter {
  constructor(stepsMax: number, activity: string) {
    super(
      stepsMax,
      `${activity} takes more than ${stepsMax} steps; use fewer or smaller unions and records`,
    )
  }
}
