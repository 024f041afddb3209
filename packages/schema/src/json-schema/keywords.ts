/** The keywords of each draft and their syntax. All other keywords are annotations. */
import { JsonNumber, type JsonObject, type JsonValue } from '../json-text.ts'
import { isInteger, signOf } from './values.ts'

const drafts = [4, 6, 7, 2019, 2020] as const
export type Draft = (typeof drafts)[number]

/** Returns the draft of a meta-schema URI. */
export function draftOf(uri: JsonValue | undefined): Draft | undefined {
  if (typeof uri !== 'string') return undefined
  const metaSchema = /^https?:\/\/json-schema\.org\/draft[-/](0[467]|2019-09|2020-12)\/schema#?$/
  const number = Number.parseInt(metaSchema.exec(uri)?.[1] ?? '', 10)
  return drafts.find(draft => draft === number)
}

export interface Syntax {
  readonly expected: string
  readonly accepts: (value: JsonValue) => boolean
  /**
   * Where the keyword's value contains subschemas: `direct` if it is a schema or an array of
   * schemas, and `named` if it is an object of schemas.
   */
  readonly subschemas?: 'direct' | 'named'
}

export const isSchema = (value: JsonValue | undefined): value is JsonObject | boolean =>
  value instanceof Map || typeof value === 'boolean'

const typeNames = ['array', 'boolean', 'integer', 'null', 'number', 'object', 'string']
const isTypeName = (value: JsonValue): boolean => typeNames.some(name => name === value)
const isNames = (value: JsonValue): boolean =>
  Array.isArray(value) && value.every(name => typeof name === 'string')
const isSchemas = (value: JsonValue): value is JsonValue[] =>
  Array.isArray(value) && value.every(isSchema)
const isObjectOf =
  (accepts: Syntax['accepts']) =>
  (value: JsonValue): boolean =>
    value instanceof Map && [...value.values()].every(accepts)

const syntaxes = {
  any: { expected: 'a value', accepts: () => true },
  string: { expected: 'a string', accepts: value => typeof value === 'string' },
  boolean: { expected: 'true or false', accepts: value => typeof value === 'boolean' },
  array: { expected: 'an array', accepts: Array.isArray },
  number: { expected: 'a number', accepts: value => value instanceof JsonNumber },
  positive: {
    expected: 'a positive number',
    accepts: value => value instanceof JsonNumber && signOf(value) > 0,
  },
  count: {
    expected: 'a non-negative integer',
    accepts: value => value instanceof JsonNumber && isInteger(value) && signOf(value) >= 0,
  },
  type: {
    expected: `one or more of ${typeNames.join(', ')}`,
    accepts: value =>
      Array.isArray(value) ? value.length > 0 && value.every(isTypeName) : isTypeName(value),
  },
  names: { expected: 'an array of property names', accepts: isNames },
  namesByName: { expected: 'an object of arrays of property names', accepts: isObjectOf(isNames) },
  schema: {
    expected: 'a schema (an object or a boolean)',
    accepts: isSchema,
    subschemas: 'direct',
  },
  schemas: {
    expected: 'a non-empty array of schemas',
    accepts: value => isSchemas(value) && value.length > 0,
    subschemas: 'direct',
  },
  tuple: { expected: 'an array of schemas', accepts: isSchemas, subschemas: 'direct' },
  items: {
    expected: 'a schema or an array of schemas',
    accepts: value => isSchema(value) || isSchemas(value),
    subschemas: 'direct',
  },
  schemasByName: {
    expected: 'an object of schemas',
    accepts: isObjectOf(isSchema),
    subschemas: 'named',
  },
  // Members need not be schemas, because published schemas put comments among their definitions. A
  // `$ref` to such a member is still rejected.
  definitions: {
    expected: 'an object',
    accepts: value => value instanceof Map,
    subschemas: 'named',
  },
  dependencies: {
    expected: 'an object of schemas or arrays of property names',
    accepts: isObjectOf(value => isSchema(value) || isNames(value)),
    subschemas: 'named',
  },
} satisfies Record<string, Syntax>

type Row = readonly [first: Draft, last: Draft, syntax: keyof typeof syntaxes, keywords: string[]]

/**
 * Each row gives a range of drafts, a value syntax, and the keywords that have that syntax there.
 */
const rows: readonly Row[] = [
  [4, 2020, 'type', ['type']],
  [4, 2020, 'string', ['$schema', '$ref', 'title', 'description', 'format', 'pattern']],
  [4, 2020, 'schemasByName', ['properties', 'patternProperties']],
  [4, 2020, 'definitions', ['definitions', '$defs']],
  [4, 2020, 'any', ['default', 'connect.type']],
  [4, 2020, 'array', ['enum']],
  [4, 2020, 'number', ['minimum', 'maximum']],
  [4, 2020, 'positive', ['multipleOf']],
  [4, 2020, 'count', ['minLength', 'maxLength', 'minItems', 'maxItems']],
  [4, 2020, 'count', ['minProperties', 'maxProperties']],
  [4, 2020, 'boolean', ['uniqueItems']],
  [4, 2020, 'names', ['required']],
  [4, 2020, 'schema', ['additionalProperties', 'not']],
  [4, 2020, 'schemas', ['allOf', 'anyOf', 'oneOf']],
  [4, 2020, 'dependencies', ['dependencies']],
  [4, 4, 'string', ['id']],
  [4, 4, 'boolean', ['exclusiveMinimum', 'exclusiveMaximum']],
  [4, 2019, 'items', ['items']],
  [4, 2019, 'schema', ['additionalItems']],
  [6, 2020, 'string', ['$id']],
  [6, 2020, 'any', ['const']],
  [6, 2020, 'number', ['exclusiveMinimum', 'exclusiveMaximum']],
  [6, 2020, 'schema', ['contains', 'propertyNames']],
  [7, 2020, 'schema', ['if', 'then', 'else']],
  [2019, 2019, 'string', ['$recursiveRef']],
  [2019, 2019, 'boolean', ['$recursiveAnchor']],
  [2019, 2020, 'string', ['$anchor']],
  [2019, 2020, 'count', ['minContains', 'maxContains']],
  [2019, 2020, 'namesByName', ['dependentRequired']],
  [2019, 2020, 'schemasByName', ['dependentSchemas']],
  [2019, 2020, 'schema', ['unevaluatedItems', 'unevaluatedProperties']],
  [2020, 2020, 'string', ['$dynamicRef', '$dynamicAnchor']],
  [2020, 2020, 'tuple', ['prefixItems']],
  [2020, 2020, 'schema', ['items']],
]

export function syntaxOf(keyword: string, draft: Draft): Syntax | undefined {
  const row = rows.find(
    ([first, last, , keywords]) => first <= draft && draft <= last && keywords.includes(keyword),
  )
  return row && syntaxes[row[2]]
}

/** Keywords that identify or describe a schema, but do not constrain values. */
export const annotations: ReadonlySet<string> = new Set([
  '$schema',
  '$id',
  'id',
  '$anchor',
  '$dynamicAnchor',
  '$recursiveAnchor',
  '$defs',
  'definitions',
  'title',
  'description',
  'default',
  'format',
  'connect.type',
])

/** By type, the keywords that bound a number or a size. */
export const boundKeywords: Readonly<Record<string, readonly string[]>> = {
  number: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'],
  string: ['minLength', 'maxLength'],
  array: ['minItems', 'maxItems'],
  object: ['minProperties', 'maxProperties'],
}

export const isLowerBound = (keyword: string): boolean => /min/i.test(keyword)
