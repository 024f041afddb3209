/** The subset of JSON Schema that both validates control requests and documents them. */
import { ExactNumber } from '../../cluster/records/exact-json.ts'
import { isObject } from '../../support/arguments.ts'

type JsonType = 'string' | 'integer' | 'boolean' | 'array' | 'object' | 'null'

export interface Schema {
  readonly type?: JsonType | readonly JsonType[]
  readonly description?: string
  readonly enum?: readonly string[]
  readonly pattern?: string
  readonly minimum?: number
  readonly maximum?: number
  readonly minItems?: number
  readonly maxItems?: number
  readonly items?: Schema
  readonly properties?: Fields
  readonly required?: readonly string[]
  readonly additionalProperties?: Schema | false
}

export type Fields = Readonly<Record<string, Schema>>

/** Far below the depth at which serializing or comparing a value would overflow the stack. */
const depthMax = 64

export const arrayOf = (items: Schema): Schema => ({ type: 'array', items })

export const objectOf = (required: Fields, optional: Fields = {}): Schema => ({
  type: 'object',
  properties: { ...required, ...optional },
  required: Object.keys(required),
  additionalProperties: false,
})

export const isNumber = (value: unknown): boolean =>
  typeof value === 'number' || value instanceof ExactNumber

function typeOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  if (Number.isSafeInteger(value)) return 'integer'
  return isNumber(value) ? 'number' : typeof value
}

/** Returns the first violation of the schema, or null. */
export function findViolation(
  schema: Schema,
  value: unknown,
  path: string,
  depth = 0,
): string | null {
  if (depth > depthMax) return `the body is nested more than ${depthMax} levels deep`
  const problem = checkValue(schema, value)
  if (problem !== null) return `${path} ${problem}`
  if (typeof value !== 'object' || value === null || isNumber(value)) return null
  const { properties = {}, items, additionalProperties = items ?? {} } = schema
  for (const [name, member] of Object.entries(value)) {
    const field = Object.hasOwn(properties, name) ? properties[name] : additionalProperties
    if (!field)
      return `${path} has no field '${name}'; valid fields: ${Object.keys(properties).join(', ') || 'none'}`
    const violation = findViolation(field, member, `${path}.${name}`, depth + 1)
    if (violation !== null) return violation
  }
  const missing = schema.required?.find(name => isObject(value) && !Object.hasOwn(value, name))
  return missing === undefined ? null : `${path}.${missing} is missing`
}

function checkValue(schema: Schema, value: unknown): string | null {
  const { type = [], pattern, minimum = -Infinity, maximum = Infinity, minItems = 0 } = schema
  const types: readonly string[] = [type].flat()
  if (schema.enum?.includes(value as string) === false)
    return `must be one of ${schema.enum.join(', ')}`
  if (types.length > 0 && !types.includes(typeOf(value))) {
    const expected = `must be of type ${types.join(' or ')}`
    if (typeOf(value) !== 'number') return `${expected}, got ${typeOf(value)}`
    const range = types.includes('integer') ? ` (up to ±${Number.MAX_SAFE_INTEGER})` : ''
    return `${expected}${range}, got ${String(value)}`
  }
  if (typeof value === 'string' && pattern !== undefined && !new RegExp(pattern).test(value))
    return `must be ${schema.description}`
  if (typeof value === 'number' && value < minimum) return `must be at least ${minimum}`
  if (typeof value === 'number' && value > maximum) return `must be at most ${maximum}`
  if (Array.isArray(value) && value.length < minItems) return 'has too few items'
  if (Array.isArray(value) && value.length > (schema.maxItems ?? Infinity))
    return `must have at most ${schema.maxItems} items`
  return null
}
