/** Defines when two values in an assertion are equal. */
import { Buffer } from 'node:buffer'
import { inspect, types } from 'node:util'
import { canonicalNumeral, isNumeral, isRawNumber } from '@trimaran/common/raw-numbers'
import { ExactNumber, toDouble } from './exact-json.ts'

export type Struct = Readonly<Record<string, unknown>>

function numeralOf(value: unknown): string | null {
  if (typeof value === 'bigint' || value instanceof ExactNumber) return String(value)
  return isRawNumber(value) && isNumeral(value.rawJSON) ? value.rawJSON : null
}

/** True for an object that consists of named fields, unlike an array, a date or a number. */
export const isStruct = (value: unknown): value is Struct =>
  typeof value === 'object' &&
  Object.prototype.toString.call(value) === '[object Object]' &&
  numeralOf(value) === null

/** Equal values get equal strings, even if they come from another realm, as in Jest. */
export function fingerprint(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'number' || value === null || value === undefined) return String(value)
  const numeral = numeralOf(value)
  if (numeral !== null) return String(toDouble(numeral) ?? canonicalNumeral(numeral))
  if (types.isUint8Array(value)) return `bytes ${Buffer.from(value).toString('base64')}`
  if (Array.isArray(value)) return `[${value.map(fingerprint).join()}]`
  if (isStruct(value)) {
    const names = Object.keys(value).sort()
    return `{${names.map(name => `${JSON.stringify(name)}:${fingerprint(value[name])}`).join()}}`
  }
  return inspect(value, { depth: null, sorted: true, maxArrayLength: null, maxStringLength: null })
}

/** A record's key is text, but the same key may be a number in a column or a JSON field. */
export const keyAsText = (key: unknown): string =>
  typeof key === 'string' ? key : fingerprint(key)
