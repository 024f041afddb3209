/**
 * Decodes binary Avro into readable JSON: unions are unwrapped, bytes are base64, and numbers keep
 * their full precision.
 */
import { sizeText } from '@trimaran/diagnostics/words'
import type { AvroType, Logical } from './avro-schema.ts'
import { DecodeError, parsedBytesMax } from './content.ts'

const depthMax = 200
/** Printing a big integer takes quadratic time. Databases have decimals of up to 1,000 digits. */
const decimalDigitsMax = 1000
const decimalBytesMax = 420
const dayMs = 86_400_000
const fractionDigits: Readonly<Record<string, number>> = { millis: 3, micros: 6, nanos: 9 }

/** @throws DecodeError if the bytes are not exactly one value of the type */
export function avroToJson(type: AvroType, bytes: Buffer): string {
  const reader = new AvroReader(bytes)
  reader.value(type, 0)
  return reader.end()
}

class AvroReader {
  readonly #bytes: Buffer
  #at = 0
  #json = ''

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  end(): string {
    const remaining = this.#bytes.length - this.#at
    if (remaining > 0) throw new DecodeError(`${sizeText(remaining)} remain after its last field`)
    return this.#json
  }

  /**
   * Every value produces output, so the output limit also stops a huge array of nulls, which
   * consumes no input.
   */
  #write(text: string): void {
    this.#json += text
    if (this.#json.length > parsedBytesMax)
      throw new DecodeError(`it decodes to more than ${sizeText(parsedBytesMax)} of JSON`)
  }

  value(type: AvroType, depth: number): void {
    if (depth > depthMax) throw new DecodeError(`it is nested more than ${depthMax} deep`)
    switch (type.kind) {
      case 'null':
        return this.#write('null')
      case 'boolean':
        return this.#write(this.#select(['false', 'true'], this.#take(1).readUInt8()))
      case 'int':
      case 'long':
        return this.#write(integerJson(this.#long(), type))
      case 'float':
        return this.#write(floatJson(shortestFloat(this.#take(4).readFloatLE())))
      case 'double':
        return this.#write(floatJson(this.#take(8).readDoubleLE()))
      case 'string':
        return this.#write(this.#string())
      case 'bytes':
        return this.#write(bytesJson(this.#take(Number(this.#long())), type))
      case 'fixed':
        return this.#write(bytesJson(this.#take(type.size), type))
      case 'enum':
        return this.#write(this.#select(type.symbols, Number(this.#long())))
      case 'union':
        return this.value(this.#select(type.branches, Number(this.#long())), depth + 1)
      case 'record':
        this.#write('{')
        type.fields.forEach((field, index) => {
          this.#write(`${index === 0 ? '' : ','}${field.label}:`)
          this.value(field.type, depth + 1)
        })
        return this.#write('}')
      case 'array':
      case 'map':
        return this.#blocks(type.items, type.kind === 'map', depth)
    }
  }

  #blocks(items: AvroType, isMap: boolean, depth: number): void {
    this.#write(isMap ? '{' : '[')
    let separator = ''
    for (let count; (count = Number(this.#long())) !== 0;) {
      // A negative count is followed by the size of the block, for readers that skip it.
      if (count < 0) this.#long()
      for (let remaining = Math.abs(count); remaining > 0; remaining--) {
        this.#write(isMap ? `${separator}${this.#string()}:` : separator)
        this.value(items, depth + 1)
        separator = ','
      }
    }
    this.#write(isMap ? '}' : ']')
  }

  #select<T>(choices: readonly T[], index: number): T {
    const choice = choices[index]
    if (choice !== undefined) return choice
    throw new DecodeError(
      `index ${index} before byte ${this.#at} is out of range for ${choices.length} alternatives`,
    )
  }

  #string(): string {
    return JSON.stringify(this.#take(Number(this.#long())).toString())
  }

  #take(length: number): Buffer {
    if (length < 0 || length > this.#bytes.length - this.#at) this.#throwTruncated()
    return this.#bytes.subarray(this.#at, (this.#at += length))
  }

  #long(): bigint {
    let raw = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.#bytes[this.#at++] ?? this.#throwTruncated()
      raw |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asIntN(64, (raw >> 1n) ^ -(raw & 1n))
    }
    throw new DecodeError(`the number before byte ${this.#at} has more than 64 bits`)
  }

  #throwTruncated(): never {
    throw new DecodeError('it ends in the middle of a field')
  }
}

const floatJson = (value: number): string =>
  Object.is(value, -0) ? '-0' : Number.isFinite(value) ? String(value) : `"${value}"`

/** Returns the shortest number that is the same float: 0.1, and not 0.10000000149011612. */
function shortestFloat(float: number): number {
  for (let digits = 1; digits < 9 && float !== 0; digits++) {
    const short = Number(float.toPrecision(digits))
    if (Math.fround(short) === float) return short
  }
  return float
}

/** Formats dates and timestamps as ISO 8601, unless they are outside the range of `Date`. */
function integerJson(value: bigint, { logicalType }: Logical): string {
  if (typeof logicalType !== 'string') return String(value)
  const formatIsoTime = (timeMs: number): string | null => new Date(timeMs).toJSON()
  if (logicalType === 'date') {
    const iso = formatIsoTime(Number(value) * dayMs)
    return iso === null ? String(value) : `"${iso.slice(0, iso.indexOf('T'))}"`
  }
  const [, local, unit = ''] = /^(local-)?timestamp-(millis|micros|nanos)$/.exec(logicalType) ?? []
  const digits = fractionDigits[unit]
  if (digits === undefined) return String(value)
  const perSecond = 10n ** BigInt(digits)
  const fraction = ((value % perSecond) + perSecond) % perSecond
  const iso = formatIsoTime(Number((value - fraction) / perSecond) * 1000)
  if (iso === null) return String(value)
  return `"${iso.slice(0, -4)}${String(fraction).padStart(digits, '0')}${local ? '' : 'Z'}"`
}

function bytesJson(bytes: Buffer, { logicalType, scale = 0 }: Logical): string {
  if (logicalType === 'uuid' && bytes.length === 16) return `"${uuidText(bytes)}"`
  const isDecimal = logicalType === 'decimal' && bytes.length > 0 && bytes.length <= decimalBytesMax
  const places = Number.isInteger(scale) ? (scale as number) : -1
  if (!isDecimal || places < 0 || places > decimalDigitsMax) return `"${bytes.toString('base64')}"`
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(places + 1, '0')
  const text = places === 0 ? digits : `${digits.slice(0, -places)}.${digits.slice(-places)}`
  return unscaled < 0n ? `-${text}` : text
}

export const uuidText = (bytes: Buffer): string =>
  bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
