/** Limits on the CPU time and memory that an untrusted Protobuf schema can use. */
import { SchemaError } from '../format.ts'
import { LimitCounter } from '../limit-counter.ts'

/**
 * The longest schema text. A registry stores up to 1 MB per schema, but printing it with
 * indentation and absolute type names can multiply its size.
 */
const textLengthMax = 4_000_000
/**
 * The longest name, which bounds memory because every field repeats the full name of its type. Real
 * names are shorter than 200 characters.
 */
export const nameLengthMax = 512
/**
 * Limits the number of elements, which are declarations and option values. An element uses about 1
 * KB of memory, and a schema of 1 MB has about 40,000 of them.
 */
const elementsMax = 100_000
/** The approximate number of fields that a decoded descriptor allocates for each element. */
export const fieldsPerElement = 20
/**
 * A message, enum or service counts as this many elements, because it allocates about ten lists and
 * tables.
 */
export const elementsPerType = 5

/**
 * Returns the cost, in elements, of scanning a list of `length` items `scans` times.
 * `@bufbuild/protobuf` scans all values of a message for each extension, and all values of an enum
 * for each name.
 */
export const scanCost = (scans: number, length: number): number => (scans * length) / 1000

export function checkTextLength(length: number): void {
  if (length > textLengthMax)
    throw new SchemaError(`the schema is longer than ${textLengthMax} characters`)
}

/** Counts the declarations and option values of a schema together with its references. */
export class ElementBudget extends LimitCounter {
  constructor() {
    super(
      elementsMax,
      `the schema and its references have more than ${elementsMax} declarations and options`,
    )
  }
}
