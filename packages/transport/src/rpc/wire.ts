import protobuf from 'protobufjs/minimal.js'
import { assert, AssertionError, ClusterError, emptyBytes } from '@trimaran/common'
import type { Field, Fields } from '@trimaran/metadata/message-fields'
import { ProtoWriter } from './proto-writer.ts'

/**
 * Compiles protobuf codecs from the tables of `metadata/src/requests/message-fields.ts`. All
 * numbers are `sint64`, read without Long; `bytes` are views of the frame. As usual in protobuf,
 * fields with default values are omitted.
 */
export type Writer = ProtoWriter
export type Reader = protobuf.Reader

export interface MessageCodec<T> {
  encode(writer: Writer, value: T): void
  decode(reader: Reader, end: number): T
}

interface FieldCodec<T> {
  /** The value of a field that is absent on the wire. */
  readonly absent: T
  encode(writer: Writer, value: T): void
  /** `previous` is what was decoded so far. Lists append to it. */
  decode(reader: Reader, previous: T): T
}

/**
 * `name` is for errors and profiles. `constants` are properties of the type that the wire does not
 * carry: the `kind` of a union's member.
 */
export function createMessageCodec<T extends object>(
  name: string,
  fields: Fields,
  constants: object = {},
): MessageCodec<T> {
  const entries = Object.entries(fields)
  const numbers = new Set(entries.map(([, { number }]) => number))
  assert(numbers.size === entries.length, `${name} uses a field number twice`)
  // A node uses few of the messages, so each codec is compiled on first use and replaces the stubs.
  const compiled = (): MessageCodec<T> =>
    Object.assign(codec, compile<T>(name, entries, Object.entries(constants)))
  const codec: MessageCodec<T> = {
    encode: (writer, value) => compiled().encode(writer, value),
    decode: (reader, end) => compiled().decode(reader, end),
  }
  return codec
}

function fieldCodec(name: string, { number, type, form }: Field): FieldCodec<unknown> {
  if (typeof type === 'object' && !('words' in type)) {
    const codec =
      'items' in type ? itemsCodec(name, type.items) : createMessageCodec(name, type.fields)
    return messages[form](number, codec)
  }
  if (form === 'list') return type === 'int' ? ints(number) : texts(number)
  const codec: FieldCodec<unknown> =
    typeof type === 'string' ? scalars[type](number) : enumCodec(number, type.words)
  if (form === 'single') return codec
  assert(type !== 'bytes', `${name}: a bytes field must not be nullable`)
  return nullable(number, codec)
}

const keyPattern = /^[a-z][A-Za-z0-9]*$/

/**
 * Compiles straight-line JavaScript for one message, with no field lookups or loops over fields,
 * which decodes two to four times faster. The source contains only names from our own tables, never
 * any input.
 */
function compile<T>(
  name: string,
  entries: readonly [string, Field][],
  constants: readonly [string, unknown][],
): MessageCodec<T> {
  for (const [key] of [...entries, ...constants])
    assert(keyPattern.test(key), `${name} has the invalid field name ${key}`)
  const lines = (render: (key: string, field: Field, index: number) => string): string =>
    entries.map(([key, field], index) => render(key, field, index)).join('\n')
  const text = `'use strict'
${lines((_, __, index) => `const { encode: encode${index}, decode: decode${index}, absent: absent${index} } = fields[${index}]`)}
return {
encode(writer, value) {
${lines((key, _, index) => `encode${index}(writer, value.${key})`)}
},
decode(reader, end) {
${lines((_, __, index) => `let value${index} = absent${index}`)}
while (reader.pos < end) {
const tag = reader.uint32()
switch (tag >>> 3) {
${lines((_, { number }, index) => `case ${number}: value${index} = decode${index}(reader, value${index}); break`)}
default: reader.skipType(tag & 7)
}
}
if (reader.pos !== end) throw new RangeError('${name} runs past its end')
return {
${constants.map(([key, value]) => `${key}: ${JSON.stringify(value)},`).join('\n')}
${lines((key, _, index) => `${key}: value${index},`)}
}
}
}
//# sourceURL=rpc/${name}.js`
  // oxlint-disable-next-line typescript/no-implied-eval -- the source is our own tables
  return new Function('fields', text)(
    entries.map(([key, field]) => fieldCodec(`${name}.${key}`, field)),
  ) as MessageCodec<T>
}

const varintType = 0
const delimitedType = 2
export const varintTag = (number: number): number => (number << 3) | varintType
export const delimitedTag = (number: number): number => (number << 3) | delimitedType

export function writeInt(writer: Writer, value: number): void {
  if (value >= -0x40000000 && value <= 0x3fffffff) writer.uint32((value << 1) ^ (value >> 31))
  else writer.sint64(value)
}

/**
 * Reads a zigzag varint as a number. The low 28 bits are handled separately, because twice a safe
 * integer is not safe.
 */
export function readInt(reader: Reader): number {
  let low = 0
  let high = 0
  for (let read = 0; read < 10; read++) {
    if (reader.pos >= reader.len) throw new RangeError('varint is truncated')
    const byte = reader.buf[reader.pos++] as number
    if (read < 4) low |= (byte & 0x7f) << (7 * read)
    else high += (byte & 0x7f) * 2 ** (7 * (read - 4))
    if (byte >= 0x80) continue
    // After floating-point arithmetic, V8 would box a small value in every field that holds it.
    if (high === 0) return (low >>> 1) ^ -(low & 1)
    const half = high * 2 ** 27 + (low >>> 1)
    const value = (low & 1) === 1 ? -half - 1 : half
    if (!Number.isSafeInteger(value)) throw new RangeError('integer is not below 2^53')
    return value
  }
  throw new RangeError('varint is too long')
}

function endOfDelimited(reader: Reader): number {
  const length = reader.uint32()
  const end = reader.pos + length
  if (end > reader.len) throw new RangeError('length runs past the end of the frame')
  return end
}

export function writeMessage<T>(
  writer: Writer,
  number: number,
  codec: MessageCodec<T>,
  value: T,
): void {
  writer.uint32(delimitedTag(number)).fork()
  codec.encode(writer, value)
  writer.ldelim()
}

export function readMessage<T>(reader: Reader, codec: MessageCodec<T>): T {
  return codec.decode(reader, endOfDelimited(reader))
}

const uuidLength = 22

/**
 * Returns the decoder of one text field. A field that holds a UUID, such as a topic ID, mostly
 * repeats its last value. Returning the same string saves decoding it, and hashing it for lookups.
 */
function createTextDecoder(): (reader: Reader) => string {
  let lastUuid = ''
  return reader => {
    const { buf: bytes, pos: position } = reader
    const start = position + 1
    if (bytes[position] !== uuidLength || start + uuidLength > reader.len) return reader.string()
    for (let index = 0; index < uuidLength; index++) {
      const byte = bytes[start + index] as number
      if (byte >= 0x80 || byte !== lastUuid.charCodeAt(index)) return (lastUuid = reader.string())
    }
    reader.pos = start + uuidLength
    return lastUuid
  }
}

const scalars = {
  int: (number: number): FieldCodec<number> => ({
    absent: 0,
    encode(writer, value) {
      if (value === 0) return
      if (!Number.isSafeInteger(value))
        throw new AssertionError(`${value} is not a valid value for an integer field`)
      writeInt(writer.uint32(varintTag(number)), value)
    },
    decode: reader => readInt(reader),
  }),
  bool: (number: number): FieldCodec<boolean> => ({
    absent: false,
    encode(writer, value) {
      if (value) writer.uint32(varintTag(number)).bool(true)
    },
    decode: reader => reader.bool(),
  }),
  text: (number: number): FieldCodec<string> => ({
    absent: '',
    encode(writer, value) {
      if (value !== '') writer.uint32(delimitedTag(number)).string(value)
    },
    decode: createTextDecoder(),
  }),
  bytes: (number: number): FieldCodec<Uint8Array> => ({
    absent: emptyBytes,
    encode(writer, value) {
      if (value.length > 0) writer.uint32(delimitedTag(number)).bytes(value)
    },
    decode: reader => reader.bytes(),
  }),
}

/** Encodes one of a fixed list of strings as a protobuf enum. */
function enumCodec(number: number, words: readonly string[]): FieldCodec<string> {
  return {
    absent: words[0] as string,
    encode(writer, value) {
      const index = words.indexOf(value)
      if (index < 0) throw new AssertionError(`${value} is not one of ${words.join(', ')}`)
      if (index > 0) writer.uint32(varintTag(number)).uint32(index)
    },
    decode(reader) {
      const value = words[reader.uint32()]
      if (value === undefined)
        throw new RangeError(`the enum value is not one of ${words.join(', ')}`)
      return value
    },
  }
}

/** Encodes a nullable field as a protobuf `optional`, which decodes as null when absent. */
function nullable<T>(number: number, codec: FieldCodec<T>): FieldCodec<T | null> {
  return {
    absent: null,
    encode(writer, value) {
      if (value === null) return
      if (value !== codec.absent) codec.encode(writer, value)
      else if (typeof value === 'string') writer.uint32(delimitedTag(number)).string('')
      else writer.uint32(varintTag(number)).uint32(0)
    },
    decode: reader => codec.decode(reader, codec.absent),
  }
}

const emptyList: readonly never[] = Object.freeze([])

function append<T>(previous: readonly T[], value: T): readonly T[] {
  if (previous === emptyList) return [value]
  ;(previous as T[]).push(value)
  return previous
}

const messages = {
  single: <T>(number: number, codec: MessageCodec<T>): FieldCodec<T> => ({
    // Every encoder writes this field. If it is missing anyway, it decodes with all defaults.
    absent: codec.decode(protobuf.Reader.create(emptyBytes), 0),
    encode: (writer, value) => writeMessage(writer, number, codec, value),
    decode: reader => readMessage(reader, codec),
  }),
  nullable: <T>(number: number, codec: MessageCodec<T>): FieldCodec<T | null> => ({
    absent: null,
    encode(writer, value) {
      // Callers that predate a field omit it.
      if (value !== null && value !== undefined) writeMessage(writer, number, codec, value)
    },
    decode: reader => readMessage(reader, codec),
  }),
  list: <T>(number: number, codec: MessageCodec<T>): FieldCodec<readonly T[]> => ({
    absent: emptyList,
    encode(writer, values) {
      for (const value of values) writeMessage(writer, number, codec, value)
    },
    decode: (reader, previous) => append(previous, readMessage(reader, codec)),
  }),
}

const texts = (number: number): FieldCodec<readonly string[]> => ({
  absent: emptyList,
  encode(writer, values) {
    for (const value of values) writer.uint32(delimitedTag(number)).string(value)
  },
  decode: (reader, previous) => append(previous, reader.string()),
})

/** Lists of integers are packed: they have one tag and one length. */
const ints = (number: number): FieldCodec<readonly number[]> => ({
  absent: emptyList,
  encode(writer, values) {
    if (values.length === 0) return
    writer.uint32(delimitedTag(number)).fork()
    for (const value of values) writeInt(writer, value)
    writer.ldelim()
  },
  decode(reader, previous) {
    const end = endOfDelimited(reader)
    const values = [...previous]
    while (reader.pos < end) values.push(readInt(reader))
    return values
  },
})

/** Returns the codec of a wrapper message whose only field is a list. */
function itemsCodec(name: string, items: Field): MessageCodec<unknown> {
  const codec = createMessageCodec<{ items: unknown }>(name, { items })
  return {
    encode: (writer, value) => codec.encode(writer, { items: value }),
    decode: (reader, end) => codec.decode(reader, end).items,
  }
}

/** Decodes a frame. Throws RPC_INVALID if it is malformed, which no valid peer would send. */
export function decodeFrame<T>(frame: Uint8Array, decode: (reader: Reader) => T): T {
  try {
    return decode(protobuf.Reader.create(frame))
  } catch (error) {
    throw new ClusterError('RPC_INVALID', `undecodable frame of ${frame.length} bytes`, {
      cause: error,
    })
  }
}

/** Encodes a frame as pieces. Large `bytes` fields are referenced, not copied. */
export function encodePieces(encode: (writer: Writer) => void): readonly Uint8Array[] {
  const writer = new ProtoWriter()
  encode(writer)
  return writer.pieces()
}
