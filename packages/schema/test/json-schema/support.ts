import type { ParsedSchema } from '../../src/format.ts'
import { parseJsonSchema } from '../../src/json-schema/json-schema.ts'

export const draft4 = { $schema: 'http://json-schema.org/draft-04/schema#' }
export const draft6 = { $schema: 'http://json-schema.org/draft-06/schema#' }
export const draft2019 = { $schema: 'https://json-schema.org/draft/2019-09/schema' }
export const draft2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' }

export const string = { type: 'string' }
export const integer = { type: 'integer' }
export const number = { type: 'number' }
export const open = (properties: object, more = {}) => ({ type: 'object', properties, ...more })
export const closed = (properties: object, more = {}) =>
  open(properties, { additionalProperties: false, ...more })

const textOf = (schema: unknown): string =>
  typeof schema === 'string' ? schema : JSON.stringify(schema)

export function parse(schema: unknown, references = {}, isRegistered = false): ParsedSchema {
  return parseJsonSchema({
    text: textOf(schema),
    references: Object.entries(references).map(([name, each]) => ({ name, text: textOf(each) })),
    isRegistered,
  })
}

/** Returns `B` if the change is backward compatible, then `F` if it is forward compatible. */
export function verdict(before: unknown, after: unknown, isLenient = false): string {
  const [old, updated] = [parse(before), parse(after)]
  const allows = (direction: 'backward' | 'forward'): boolean =>
    updated.incompatibilities(old, { direction, isLenient }).length === 0
  return (allows('backward') ? 'B' : '') + (allows('forward') ? 'F' : '')
}

/** Definitions that each refer to the next one through `link`. */
export function chain(length: number, last: object, link = (next: object): object => next): object {
  const links = Array.from({ length }, (_, index) => link({ $ref: `#/$defs/${index + 1}` }))
  return { $ref: '#/$defs/0', $defs: Object.fromEntries([...links, last].entries()) }
}
