/** Protobuf as JSON, by descriptors or without any. The library interprets descriptors and generates no code. */
import { isUtf8 } from 'node:buffer'
import {
  createFileRegistry,
  fromBinary,
  toJsonString,
  type DescFile,
  type DescMessage,
  type FileRegistry,
} from '@bufbuild/protobuf'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import * as known from '@bufbuild/protobuf/wkt'
import { DecodeError } from './content.ts'
import { linkFiles } from './protobuf-linker.ts'

/** A file with all that it imports. The message indexes of a record count within `file`. */
export interface ProtobufSchema {
  readonly registry: FileRegistry
  readonly file: DescFile
}

/** Two bytes can stand for a message of a thousand fields, each of which is made and printed. */
const fieldsMax = 200_000
const depthMax = 100

function orDecodeError<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw new DecodeError((error as Error).message.slice(0, 200) || 'it is malformed')
  }
}

/** Reads what `protoc --descriptor_set_out` writes. The last file in it is the one that was asked for. */
export const parseDescriptorSet = (bytes: Uint8Array): ProtobufSchema =>
  orDecodeError(() => schemaOf(fromBinary(known.FileDescriptorSetSchema, bytes).file))

/** Reads the descriptors of single files, as a registry gives them. The main file is the last. */
export const parseDescriptors = (
  files: readonly { readonly name: string; readonly bytes: Uint8Array }[],
): ProtobufSchema =>
  orDecodeError(() =>
    schemaOf(
      // Spreading would lose the defaults of unset fields, which are on the prototype.
      files.map(({ name, bytes }) =>
        Object.assign(fromBinary(known.FileDescriptorProtoSchema, bytes), { name }),
      ),
    ),
  )

function schemaOf(files: readonly known.FileDescriptorProto[]): ProtobufSchema {
  const registry = createFileRegistry({
    $typeName: 'google.protobuf.FileDescriptorSet',
    file: linkFiles(files),
  })
  const file = registry.getFile(files.at(-1)?.name ?? '')
  if (file === undefined) throw new Error('it describes no file')
  return { registry, file }
}

/**
 * Reads the message indexes of the registry's framing: a count and that many indexes, all zigzag varints. A count of 0
 * stands for the first message.
 */
export function readMessageIndexes(bytes: Buffer): { indexes: number[]; rest: Buffer } {
  return orDecodeError(() => {
    const reader = new BinaryReader(bytes)
    const count = reader.sint32()
    if (count < 0 || count > depthMax) throw new Error('it does not begin with message indexes')
    const indexes = count === 0 ? [0] : Array.from({ length: count }, () => reader.sint32())
    return { indexes, rest: bytes.subarray(reader.pos) }
  })
}

export function messageAt(
  { registry, file }: ProtobufSchema,
  indexes: readonly number[],
): DescMessage {
  // The indexes count the entries of maps too, which the library's lists of messages leave out.
  let siblings = file.proto.messageType
  let name = file.proto.package
  for (const index of indexes) {
    const message = siblings[index]
    name = `${name}${name === '' ? '' : '.'}${message?.name ?? '?'}`
    siblings = message?.nestedType ?? []
  }
  const message = registry.getMessage(name)
  if (message === undefined)
    throw new DecodeError(`there is no message at the indexes ${indexes.join(', ')}`)
  return message
}

/** Writes Protobuf's own JSON, in which 64-bit numbers are strings, with the field names of the schema. */
export const protobufToJson = (
  { registry }: ProtobufSchema,
  type: DescMessage,
  bytes: Buffer,
): string =>
  orDecodeError(() => {
    if (fieldCount(type, bytes, 0) > fieldsMax)
      throw new Error(`it has more than ${fieldsMax} fields`)
    const options = { registry, useProtoFieldName: true, alwaysEmitImplicit: true }
    return toJsonString(type, fromBinary(type, bytes), options)
  })

function fieldCount(type: DescMessage, bytes: Uint8Array, depth: number): number {
  if (depth > depthMax) throw new Error(`it is nested more than ${depthMax} deep`)
  const reader = new BinaryReader(bytes)
  let count = type.fields.length
  while (reader.pos < reader.len && count <= fieldsMax) {
    const [number, wireType] = reader.tag()
    const field = type.fields.find(each => each.number === number)
    const inner = field?.message
    if (
      inner !== undefined &&
      field?.fieldKind !== 'map' &&
      wireType === WireType.LengthDelimited
    ) {
      count += 1 + fieldCount(inner, reader.bytes(), depth + 1)
    } else {
      reader.skip(wireType, number)
      count += 1 + (inner?.fields.length ?? 0)
    }
  }
  return count
}

const rawDepthMax = 8
/** Guessing tries each level of a message, so it is kept to what a person will read. */
const rawBytesMax = 64 * 1024

/** Returns the fields of a message by their numbers, as JSON, or null if the bytes are no message. */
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
  if (wireType !== WireType.LengthDelimited) throw new Error('groups are not guessed')
  const bytes = Buffer.from(reader.bytes())
  if (isUtf8(bytes) && !/\p{Cc}/u.test(bytes.toString())) return JSON.stringify(bytes.toString())
  return (
    rawFields(bytes, depth + 1) ?? JSON.stringify(bytes.toString(isUtf8(bytes) ? 'utf8' : 'base64'))
  )
}
