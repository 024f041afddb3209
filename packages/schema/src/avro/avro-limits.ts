/** Limits on the CPU time and memory that an untrusted Avro schema or value can use. */
import { LimitCounter } from '../limit-counter.ts'

/**
 * The longest name allowed. Every type's full name repeats its namespace, so long names would
 * multiply the memory that a schema needs. The limit leaves space for generated names, which
 * consist of a topic name (up to 249 characters) and a suffix.
 */
export const nameLengthMax = 512

/**
 * The nesting limit for values, in which a union counts as a level. It exceeds the limit for
 * schemas, because recursive data can be nested more deeply than its schema.
 */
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
