/** Converts numbers, bytes and their logical types to readable JSON and back. */
import { JsonNumber, type JsonValue } from '../json-text.ts'
import { describeType } from './avro-messages.ts'
import type { Annotated, AvroType } from './avro-types.ts'

/**
 * Limits the size of decimals, because printing a big integer takes quadratic time. Databases
 * support up to 1,000 digits, which fit in 420 bytes.
 */
const decimalDigitsMax = 1000
const decimalBytesMax = 420
const dayMs = 86_400_000
/** The range of `Date` extends this far from 1970. */
const dateMsMax = 100_000_000 * dayMs
/** Databases export a space instead of the T, and offsets such as +0000 and +00. */
const timestampPattern =
  /^([\d+-]{10,13})[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|([+-]\d\d)(?::?(\d\d))?)?$/i

interface TimestampForm {
  /** The number of digits after the decimal point of the seconds. */
  readonly digits: number
  readonly isLocal: boolean
}

const timestampForms: ReadonlyMap<string, TimestampForm> = new Map([
  ['timestamp-millis', { digits: 3, isLocal: false }],
  ['timestamp-micros', { digits: 6, isLocal: false }],
  ['timestamp-nanos', { digits: 9, isLocal: false }],
  ['local-timestamp-millis', { digits: 3, isLocal: true }],
  ['local-timestamp-micros', { digits: 6, isLocal: true }],
  ['local-timestamp-nanos', { digits: 9, isLocal: true }],
])

type Scalar = AvroType & Annotated

const logicalTypeOf = (type: Annotated): JsonValue | undefined => type.attributes.get('logicalType')

const isUuid = (type: Annotated): boolean => logicalTypeOf(type) === 'uuid'

function timestampOf(type: Annotated): TimestampForm | null {
  const name = logicalTypeOf(type)
  return (typeof name === 'string' ? timestampForms.get(name) : null) ?? null
}

/** The specification says to ignore a logical type whose attributes are invalid. */
function decimalOf(type: Annotated): { scale: number; precision: number } | null {
  if (logicalTypeOf(type) !== 'decimal') return null
  const read = (key: string): number => {
    const value = type.attributes.get(key)
    return value instanceof JsonNumber ? Number(parseInteger(value.text, 'int') ?? -1) : -1
  }
  const scale = type.attributes.has('scale') ? read('scale') : 0
  if (scale < 0 || scale > decimalDigitsMax) return null
  const precision = read('precision')
  return {
    scale,
    precision: precision > 0 ? Math.min(precision, decimalDigitsMax) : decimalDigitsMax,
  }
}

const checkRange = (value: bigint, kind: string): bigint | null =>
  BigInt.asIntN(kind === 'int' ? 32 : 64, value) === value ? value : null

export const parseInteger = (text: string, kind: string): bigint | null =>
  /^-?\d{1,19}$/.test(text) ? checkRange(BigInt(text), kind) : null

export const isNonFiniteName = (value: JsonValue): boolean =>
  value === 'NaN' || value === 'Infinity' || value === '-Infinity'

export const doubleToJson = (value: number): string =>
  Object.is(value, -0) ? '-0' : Number.isFinite(value) ? String(value) : `"${value}"`

/** Prints the shortest number that is the same float: 0.1, and not 0.10000000149011612. */
export function floatToJson(float: number): string {
  for (let digits = 1; digits < 9 && float !== 0; digits++) {
    const short = Number(float.toPrecision(digits))
    if (Math.fround(short) === float) return doubleToJson(short)
  }
  return doubleToJson(float)
}

export function floatFromJson(value: JsonValue, { kind }: Scalar): number | null {
  if (isNonFiniteName(value)) return Number(value)
  if (!(value instanceof JsonNumber)) return null
  const number = Number(value.text)
  return Number.isFinite(kind === 'float' ? Math.fround(number) : number) ? number : null
}

const formatIsoTime = (timeMs: number): string | null =>
  Math.abs(timeMs) <= dateMsMax ? new Date(timeMs).toISOString() : null

/** Formats dates and timestamps as ISO 8601, unless they are outside the range of `Date`. */
export function integerToJson(value: number | bigint, type: Scalar): string {
  if (logicalTypeOf(type) === 'date') {
    const iso = formatIsoTime(Number(value) * dayMs)
    return iso === null ? String(value) : `"${iso.slice(0, iso.indexOf('T'))}"`
  }
  const timestamp = timestampOf(type)
  if (timestamp === null) return String(value)
  const { digits, isLocal } = timestamp
  const perSecond = 10n ** BigInt(digits)
  const units = BigInt(value)
  const fraction = ((units % perSecond) + perSecond) % perSecond
  const iso = formatIsoTime(Number((units - fraction) / perSecond) * 1000)
  if (iso === null) return String(value)
  return `"${iso.slice(0, -4)}${String(fraction).padStart(digits, '0')}${isLocal ? '' : 'Z'}"`
}

export function integerFromJson(value: JsonValue, type: Scalar): bigint | null {
  if (value instanceof JsonNumber) return parseInteger(value.text, type.kind)
  if (typeof value !== 'string') return null
  if (logicalTypeOf(type) === 'date') return parseDate(value)
  const timestamp = timestampOf(type)
  if (timestamp === null) return null
  const { digits, isLocal } = timestamp
  const [, date = '', time, fraction = '', zone, hours = '+00', minutes = '00'] =
    timestampPattern.exec(value) ?? []
  if (parseDate(date) === null || isLocal !== (zone === undefined)) return null
  const timeMs = Date.parse(`${date}T${time}${hours}:${minutes}`)
  if (Number.isNaN(timeMs) || /[1-9]/.test(fraction.slice(digits))) return null
  const units = BigInt(fraction.slice(0, digits).padEnd(digits, '0'))
  return checkRange(BigInt(timeMs / 1000) * 10n ** BigInt(digits) + units, type.kind)
}

function parseDate(text: string): bigint | null {
  const iso = `${text}T00:00:00.000Z`
  const timeMs = Date.parse(iso)
  // Date.parse accepts February 30 and formats other than ISO 8601.
  return formatIsoTime(timeMs) === iso ? BigInt(timeMs / dayMs) : null
}

export function bytesToJson(bytes: Buffer, type: Scalar): string {
  if (isUuid(type) && bytes.length === 16)
    return `"${bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}"`
  const scale = decimalOf(type)?.scale
  if (scale === undefined || bytes.length === 0 || bytes.length > decimalBytesMax)
    return `"${bytes.toString('base64')}"`
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return unscaled < 0n ? `-${text}` : text
}

export function bytesFromJson(value: JsonValue, type: Scalar): Buffer | null {
  if (value instanceof JsonNumber) return parseDecimal(value.text, type)
  if (typeof value !== 'string') return null
  if (isUuid(type) && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value))
    return Buffer.from(value.replaceAll('-', ''), 'hex')
  const bytes = Buffer.from(value, 'base64')
  // For a decimal type, read a string as a number: "1234" is also valid base64, but would decode to
  // a different value.
  if (decimalOf(type) !== null && value !== '' && bytes.length <= decimalBytesMax)
    return parseDecimal(value, type)
  return bytes.toString('base64') === value ? bytes : null
}

/** Reads bytes as Avro's specification writes them in JSON: one character per byte. */
export const bytesFromCharacters = (value: JsonValue): Buffer | null =>
  typeof value === 'string' && !/[\u0100-\uffff]/.test(value) ? Buffer.from(value, 'latin1') : null

/** Encodes a number as an Avro decimal. Returns null if the type cannot represent it exactly. */
function parseDecimal(text: string, type: Scalar): Buffer | null {
  const decimal = decimalOf(type)
  if (decimal === null || text.length > 2 * decimalDigitsMax) return null
  const [, whole, fraction = '', exponent = '0'] =
    /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,3}))?$/i.exec(text) ?? []
  if (whole === undefined) return null
  const digits = BigInt(whole + fraction)
  const shift = decimal.scale + Number(exponent) - fraction.length
  const factor = 10n ** BigInt(Math.abs(shift))
  if (shift < 0 && digits % factor !== 0n) return null
  const unscaled = shift < 0 ? digits / factor : digits * factor
  if (String(unscaled).replace('-', '').length > decimal.precision) return null
  const bits = (unscaled < 0n ? ~unscaled : unscaled).toString(2).length + 1
  const size = type.kind === 'fixed' ? type.size : Math.ceil(bits / 8)
  if (size * 8 < bits || size > decimalBytesMax) return null
  return Buffer.from(
    BigInt.asUintN(size * 8, unscaled)
      .toString(16)
      .padStart(size * 2, '0'),
    'hex',
  )
}

/** Describes the JSON that the functions above accept for a type. */
export function describeInput(type: AvroType, isAvroJson: boolean): string {
  if (type.kind === 'int' || type.kind === 'long') {
    const integer = `a ${type.kind === 'int' ? 32 : 64}-bit integer`
    if (logicalTypeOf(type) === 'date') return `a date such as "2024-10-04" or ${integer}`
    const timestamp = timestampOf(type)
    if (timestamp === null) return integer
    const suffix = '0'.repeat(timestamp.digits) + (timestamp.isLocal ? '' : 'Z')
    return `a timestamp such as "2024-10-04T12:00:00.${suffix}" or ${integer}`
  }
  if (type.kind !== 'bytes' && type.kind !== 'fixed') return describeType(type)
  const decimal = decimalOf(type)
  if (isAvroJson) {
    const size = type.kind === 'fixed' ? ` of length ${type.size}` : ''
    const text = `a string${size} with one character per byte (U+0000 to U+00FF)`
    if (decimal === null) return text
    return `${text} or a number with precision ${decimal.precision} and scale ${decimal.scale}`
  }
  if (decimal !== null)
    return `a decimal with precision ${decimal.precision} and scale ${decimal.scale}`
  if (isUuid(type)) return 'a UUID'
  return type.kind === 'fixed' ? `base64 of a ${type.size}-byte value` : 'base64'
}
