/** Exact comparison of JSON values. Doubles would misjudge 64-bit bounds and multiples of 0.01. */
import { SchemaError } from '../format.ts'
import { JsonNumber, type JsonValue, printJson } from '../json-text.ts'

/**
 * The longest number accepted, which bounds the cost of `multipleOf`. For comparison, the largest
 * double has 309 digits.
 */
const numberLengthMax = 1000
/** Keeps a message readable when it quotes a large value. */
const excerptLengthMax = 120

/** `sign * digits * 10 ** exponent`, where `digits` has no leading or trailing zeros. */
interface Decimal {
  readonly sign: number
  readonly digits: string
  readonly exponent: number
}

function toDecimal({ text }: JsonNumber): Decimal {
  const [, minus, whole, fraction = '', power = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d{1,9}))?$/i.exec(text) ?? []
  if (whole === undefined || text.length > numberLengthMax)
    throw new SchemaError(
      `the number ${shorten(text)} has more than ${numberLengthMax} characters ` +
        'or 9 exponent digits',
    )
  const padded = (whole + fraction).replace(/^0+/, '')
  if (padded === '') return { sign: 0, digits: '', exponent: 0 }
  let end = padded.length
  while (padded[end - 1] === '0') end--
  const exponent = Number(power) - fraction.length + padded.length - end
  return { sign: minus === '-' ? -1 : 1, digits: padded.slice(0, end), exponent }
}

export const signOf = (number: JsonNumber): number => toDecimal(number).sign

/** Most integers are plain digits, which need no conversion. */
export const isInteger = (number: JsonNumber): boolean =>
  /^-?\d{1,20}$/.test(number.text) || toDecimal(number).exponent >= 0

/** Returns a negative number if `left` is smaller, and a positive one if it is greater. */
export function compareNumbers(left: JsonNumber, right: JsonNumber): number {
  const a = toDecimal(left)
  const b = toDecimal(right)
  if (a.sign !== b.sign) return a.sign - b.sign
  const magnitude = a.digits.length + a.exponent - (b.digits.length + b.exponent)
  if (magnitude !== 0) return a.sign * magnitude
  if (a.digits === b.digits) return 0
  return a.digits < b.digits ? -a.sign : a.sign
}

/** The divisor must not be zero. */
export function isMultipleOf(number: JsonNumber, divisor: JsonNumber): boolean {
  const a = toDecimal(number)
  const b = toDecimal(divisor)
  if (a.sign === 0) return true
  if (a.exponent < b.exponent) return false
  // Cap the trailing zeros, so that a huge exponent stays cheap. Each zero adds one factor of 2 and
  // one of 5, and the divisor has fewer than four of either per digit, so further zeros cannot
  // change the result.
  const zeros = Math.min(a.exponent - b.exponent, 4 * b.digits.length)
  return BigInt(a.digits + '0'.repeat(zeros)) % BigInt(b.digits) === 0n
}

/** Equal for values that differ only in key order or number notation. */
export function valueKey(value: JsonValue): string {
  if (value instanceof JsonNumber) {
    const { sign, digits, exponent } = toDecimal(value)
    return sign === 0 ? '0' : `${sign < 0 ? '-' : ''}${digits}e${exponent}`
  }
  if (Array.isArray(value)) return `[${value.map(valueKey).join(',')}]`
  if (!(value instanceof Map)) return JSON.stringify(value)
  const members = [...value].map(([key, member]) => `${JSON.stringify(key)}:${valueKey(member)}`)
  return `{${members.toSorted().join(',')}}`
}

export function typeOf(value: JsonValue): string {
  if (value === null) return 'null'
  if (value instanceof JsonNumber) return 'number'
  return Array.isArray(value) ? 'array' : typeof value
}

export const shorten = (text: string): string =>
  text.length > excerptLengthMax ? `${text.slice(0, excerptLengthMax)}…` : text

export const excerpt = (value: JsonValue): string =>
  typeof value === 'string' ? JSON.stringify(shorten(value)) : shorten(printJson(value))

/** The JSONPath segment that selects a property. */
export const propertySegment = (name: string): string =>
  /^[A-Za-z_]\w*$/.test(shorten(name)) ? `.${name}` : `[${excerpt(name)}]`
