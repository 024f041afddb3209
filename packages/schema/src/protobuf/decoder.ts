/**
 * Decodes Protobuf to JSON, with or without descriptors. @bufbuild/protobuf interprets descriptors
 * and generates no code, so it is safe for untrusted schemas.
 */
import { isUtf8 } from 'node:buffer'
import { type DescMessage, fromBinary, toJson } from '@bufbuild/protobuf'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import type { DecodeOptions } from '../format.ts'
import { orSchemaError } from './errors.ts'
import { countFields, recordLimits } from './field-count.ts'
import { buildSchema, linkFiles, type ProtobufSchema } from './linker.ts'
import { printOpaqueAny, withOpaqueAny, wrapUnknownAnys } from './opaque-any.ts'
import { unquoteLongs } from './unquote-longs.ts'

export { messageAt } from './message-indexes.ts'
export type { ProtobufSchema }

const { fieldsMax, depthMax } = recordLimits

/** Parses the output of `protoc --descriptor_set_out`. The last file in it is the main file. */
export const parseDescriptorSet = (bytes: Uint8Array): ProtobufSchema =>
  orSchemaError(() =>
    buildSchema(linkFiles(fromBinary(FileDescriptorSetSchema, bytes).file, false)),
  )

/**
 * Reads the message indexes of the registry's framing: a count and that many indexes, all zigzag
 * varints. A count of 0 stands for the first message.
 */
export function readMessageIndexes(bytes: Buffer): { indexes: number[]; rest: Buffer } {
  return orSchemaError(() => {
    const reader = new BinaryReader(bytes)
    const count = reader.sint32()
    if (count < 0 || count > depthMax) throw new Error('it does not start with message indexes')
    const indexes = count === 0 ? [0] : Array.from({ length: count }, () => reader.sint32())
    return { indexes, rest: bytes.subarray(reader.pos) }
  })
}

/**
 * Uses Protobuf's canonical JSON mapping, in which 64-bit integers are strings, with the schema's
 * field names.
 */
export const protobufToJson = (
  { registry }: ProtobufSchema,
  type: DescMessage,
  bytes: Buffer,
  { unquotesLongs = false }: DecodeOptions = {},
): string =>
  orSchemaError(() => {
    if (countFields(type, bytes, recordLimits, registry) > fieldsMax)
      throw new Error(`it has more than ${fieldsMax} fields`)
    const options = {
      registry: withOpaqueAny(registry),
      useProtoFieldName: true,
      alwaysEmitImplicit: true,
    }
    const json = toJson(type, fromBinary(type, wrapUnknownAnys(type, bytes, registry)), options)
    return JSON.stringify(unquotesLongs ? unquoteLongs(type, json) : json, (_, value: unknown) =>
      Object.is(value, -0) ? negativeZero() : printOpaqueAny(value),
    )
  })

/** `JSON.stringify` would drop the sign. */
const negativeZero = (): unknown =>
  (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON('-0')

const rawDepthMax = 8
/** Schemaless decoding attempts every nesting level, so it is limited to small messages. */
const rawBytesMax = 64 * 1024

/** Returns a message's fields by number as JSON, or null if the bytes are not valid Protobuf. */
export function rawFields(bytes: Uint8Array, depth = 0): string | null {
  if (bytes.length === 0 || bytes.length > rawBytesMax || depth > rawDepthMax) return null
  const reader = new BinaryReader(bytes)
  const fields = new Map<number, string[]>()
  try {
    while (reader.pos < reader.len) {
      const [number, wireType] = reader.tag()
      const values = fields.get(number) ?? []
      values.push(rawValue(reader, wireType, depth))
      fields.set(number, values)
    }
  } catch {
    return null
  }
  const entries = [...fields].map(
    ([number, values]) =>
      `"${number}":${values.length === 1 ? values[0] : `[${values.join(',')}]`}`,
  )
  return `{${entries.join(',')}}`
}

function rawValue(reader: BinaryReader, wireType: WireType, depth: number): string {
  if (wireType === WireType.Varint) return String(reader.int64())
  if (wireType === WireType.Bit64) return `"0x${reader.fixed64().toString(16).padStart(16, '0')}"`
  if (wireType === WireType.Bit32) return `"0x${reader.fixed32().toString(16).padStart(8, '0')}"`
  if (wireType !== WireType.LengthDelimited)
    throw new Error('Protobuf groups cannot be decoded without a schema')
  const bytes = Buffer.from(reader.bytes())
  if (isUtf8(bytes) && !/\p{Cc}/u.test(bytes.toString())) return JSON.stringify(bytes.toString())
  return (
    rawFields(bytes, depth + 1) ?? JSON.stringify(bytes.toString(isUtf8(bytes) ? 'utf8' : 'base64'))
  )
}
