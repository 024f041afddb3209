/**
 * Decodes binary Avro into readable JSON: unambiguous unions are unwrapped, bytes are base64, and
 * numbers keep their full precision.
 */
import { formatBytes } from '@trimaran/common/format'
import { SchemaError } from '../format.ts'
import { outputBytesMax, StepBudget, valueDepthMax } from './avro-limits.ts'
import { bytesToJson, doubleToJson, floatToJson, integerToJson } from './avro-scalars.ts'
import type { Annotated, AvroType, UnionType } from './avro-types.ts'
import { unionToJson } from './avro-unions.ts'

/** Each value of a union is compared with all branches. This many take a few seconds. */
const stepsMax = 20_000_000
/** The bits of the longest varint that always fits in a double, which has seven bytes. */
const doubleBits = 49

/** @throws SchemaError if the bytes are not exactly one value of the type */
export function decodeAvro(
  type: AvroType,
  bytes: Buffer,
  { isFramed }: { readonly isFramed: boolean },
): string {
  const reader = new AvroReader(bytes)
  // Confluent's serializers write a top-level `bytes` value without Avro's length prefix.
  if (isFramed && type.kind === 'bytes') reader.remainingBytes(type)
  else reader.value(type, 0)
  return reader.end()
}

class AvroReader {
  readonly #bytes: Buffer
  readonly #budget = new StepBudget(stepsMax, 'decoding the value')
  #position = 0
  #json = ''
  /** The length of the output that precedes the union value in `#json`. */
  #outerLength = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  end(): string {
    const remaining = this.#bytes.length - this.#position
    if (remaining > 0)
      throw new SchemaError(`${formatBytes(remaining)} remain after its last field`)
    return this.#json
  }

  /**
   * Every value produces output, so the output limit also stops a huge array of nulls, which
   * consumes no input.
   */
  #write(text: string): void {
    this.#json += text
    if (this.#outerLength + this.#json.length > outputBytesMax)
      throw new SchemaError(`it decodes to more than ${formatBytes(outputBytesMax)} of JSON`)
  }

  remainingBytes(type: AvroType & Annotated): void {
    this.#write(bytesToJson(this.#take(this.#bytes.length - this.#position), type))
  }

  /** If the value is a map, its keys are added to `mapKeys`. */
  value(type: AvroType, depth: number, mapKeys?: string[]): void {
    if (depth > valueDepthMax) throw new SchemaError(`it is nested more than ${valueDepthMax} deep`)
    switch (type.kind) {
      case 'null':
        return this.#write('null')
      case 'boolean':
        return this.#write(this.#select(['false', 'true'], this.#take(1).readUInt8()))
      case 'int':
      case 'long':
        return this.#write(integerToJson(this.#long(), type))
      case 'float':
        return this.#write(floatToJson(this.#take(4).readFloatLE()))
      case 'double':
        return this.#write(doubleToJson(this.#take(8).readDoubleLE()))
      case 'string':
        return this.#write(JSON.stringify(this.#string()))
      case 'bytes':
        return this.#write(bytesToJson(this.#take(Number(this.#long())), type))
      case 'fixed':
        return this.#write(bytesToJson(this.#take(type.size), type))
      case 'enum':
        return this.#write(JSON.stringify(this.#select(type.symbols, Number(this.#long()))))
      case 'union':
        return this.#union(type, depth + 1)
      case 'record':
        this.#write('{')
        type.fields.forEach((field, index) => {
          this.#write(`${index === 0 ? '' : ','}${JSON.stringify(field.name)}:`)
          this.value(field.type, depth + 1)
        })
        return this.#write('}')
      case 'array':
      case 'map':
        return this.#blocks(type.items, type.kind === 'map', depth, mapKeys)
    }
  }

  #union(type: UnionType, depth: number): void {
    const branch = this.#select(type.branches, Number(this.#long()))
    const outer = this.#json
    const mapKeys: string[] = []
    this.#outerLength += outer.length
    this.#json = ''
    this.value(branch, depth, mapKeys)
    this.#budget.spend(type.branches.length)
    const json = unionToJson(type, branch, this.#json, mapKeys)
    this.#outerLength -= outer.length
    this.#json = outer
    this.#write(json)
  }

  #blocks(items: AvroType, isMap: boolean, depth: number, mapKeys?: string[]): void {
    this.#write(isMap ? '{' : '[')
    let separator = ''
    for (let count; (count = Number(this.#long())) !== 0;) {
      // A negative count is followed by the size of the block, for readers that skip it.
      if (count < 0) this.#long()
      for (let remaining = Math.abs(count); remaining > 0; remaining--) {
        const key = isMap ? this.#string() : null
        if (key !== null) mapKeys?.push(key)
        this.#write(key === null ? separator : `${separator}${JSON.stringify(key)}:`)
        this.value(items, depth + 1)
        separator = ','
      }
    }
    this.#write(isMap ? '}' : ']')
  }

  #select<T>(choices: readonly T[], index: number): T {
    const choice = choices[index]
    if (choice !== undefined) return choice
    throw new SchemaError(
      `index ${index} before byte ${this.#position} is out of range for ${choices.length} alternatives`,
    )
  }

  #string(): string {
    return this.#take(Number(this.#long())).toString()
  }

  #take(length: number): Buffer {
    if (length < 0 || length > this.#bytes.length - this.#position) this.#throwTruncated()
    return this.#bytes.subarray(this.#position, (this.#position += length))
  }

  /** Returns a double if that is exact, because arithmetic on a bigint is much slower. */
  #long(): number | bigint {
    let low = 0
    for (let scale = 1; scale < 2 ** doubleBits; scale *= 0x80) {
      const byte = this.#bytes[this.#position++] ?? this.#throwTruncated()
      low += (byte & 0x7f) * scale
      if (byte < 0x80) return low % 2 === 0 ? low / 2 : -(low + 1) / 2
    }
    let raw = BigInt(low)
    for (let shift = BigInt(doubleBits); shift < 70n; shift += 7n) {
      const byte = this.#bytes[this.#position++] ?? this.#throwTruncated()
      raw |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80 && raw >> 64n === 0n) return (raw >> 1n) ^ -(raw & 1n)
    }
    throw new SchemaError(`the number before byte ${this.#position} has more than 64 bits`)
  }

  #throwTruncated(): never {
    throw new SchemaError('it ends in the middle of a field')
  }
}
