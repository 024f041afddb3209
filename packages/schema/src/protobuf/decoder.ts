/**
 * Decodes Protobuf to JSON, with or without descriptors. @bufbuild/protobuf interprets descriptors
 * and generates no code, so it is safe for untrusted schemas.
 */
import { isUtf8 } from 'node:buffer'
import { type DescFile, type DescMessage, fromBinary, toJsonString } from '@bufbuild/protobuf'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { isMapEntry, qualify } from './descriptors.ts'
import { orSchemaError } from './errors.ts'
import { countFields, recordLimits } from './field-count.ts'
import { buildSchema, linkFiles, type ProtobufSchema } from './linker.ts'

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

/** As in Confluent's Java client, a file that only re-exports another has that file's messages. */
export function fileWithMessages({ file }: ProtobufSchema): DescFile {
  const isWrapper = file.messages.length === 0 && file.proto.publicDependency.length === 1
  const [imported, ...others] = file.dependencies
  return isWrapper && imported !== undefined && others.length === 0 ? imported : file
}

/**
 * Returns the message type that a record's message indexes select. Most clients count map entry
 * types in the indexes. Confluent's JavaScript client does not, nor does its Java client when it
 * normalizes, so the numbering without map entries is tried second.
 */
export function messageAt(schema: ProtobufSchema, indexes: readonly number[]): DescMessage {
  const { proto } = fileWithMessages(schema)
  const find = (countsMapEntries: boolean): DescMessage | undefined => {
    let siblings = proto.messageType
    let name = proto.package
    for (const index of indexes) {
      const type = (countsMapEntries ? siblings : siblings.filter(each => !isMapEntry(each)))[index]
      if (type === undefined || isMapEntry(type)) return undefined
      name = qualify(name, type.name)
      siblings = type.nestedType
    }
    return schema.registry.getMessage(name)
  }
  const message = find(true) ?? find(false)
  if (message === undefined)
    throw new SchemaError(`there is no message at the indexes ${indexes.join(', ')}`)
  return message
}

/**
 * Uses Protobuf's canonical JSON mapping, in which 64-bit integers are strings, with the schema's
 * field names.
 */
export const protobufToJson = (
  { registry }: ProtobufSchema,
  type: DescMessage,
  bytes: Buffer,
): string =>
  orSchemaError(() => {
    if (countFields(type, bytes, recordLimits, registry) > fieldsMax)
      throw new Error(`it has more than ${fieldsMax} fields`)
    const options = { registry, useProtoFieldName: true, alwaysEmitImplicit: true }
    return toJsonString(type, fromBinary(type, bytes), options)
  })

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
