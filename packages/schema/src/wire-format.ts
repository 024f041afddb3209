/**
 * Confluent's framing of record keys and values. A schema is identified by byte 0 and a four-byte
 * ID, or by byte 1 and a 16-byte GUID. An ID precedes the data or is in a header, and a GUID is
 * always in a header.
 */
import type { SchemaType } from './format.ts'

export type RecordPart = 'key' | 'value'

interface FramedRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[]
}

export interface Frame {
  /** Identifies the schema: `by` is the kind of identifier, and `name` its value. */
  readonly name: { readonly by: 'id' | 'guid'; readonly name: string }
  /** The Protobuf message indexes from a header, or null if the ID precedes the data. */
  readonly indexes: Buffer | null
  readonly payload: Buffer
}

const idMagic = 0
const guidMagic = 1
export const idPrefixBytes = 5
const guidPrefixBytes = 17
export const schemaHeaderNames = { key: '__key_schema_id', value: '__value_schema_id' } as const

/** Prefixes the result of `ParsedSchema.encode` with the schema ID. */
export function writeFrame(id: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(idPrefixBytes + payload.length)
  bytes[0] = idMagic
  bytes.writeInt32BE(id, 1)
  bytes.set(payload, idPrefixBytes)
  return bytes
}

/** Returns null if the key or value is null or identifies no schema. A header takes precedence. */
export function parseFrame(record: FramedRecord, part: RecordPart): Frame | null {
  const bytes = asBuffer(record[part])
  if (bytes === null) return null
  const header = asBuffer(
    record.headers.findLast(({ key }) => key === schemaHeaderNames[part])?.value ?? null,
  )
  if (header) {
    const guid = readGuid(header)
    if (guid) return { name: guid, indexes: header.subarray(guidPrefixBytes), payload: bytes }
    const id = readId(header)
    if (id) return { name: id, indexes: header.subarray(idPrefixBytes), payload: bytes }
  }
  const name = readId(bytes)
  return name && { name, indexes: null, payload: bytes.subarray(idPrefixBytes) }
}

/** The input of `ParsedSchema.decode`, which expects Protobuf data to follow its indexes. */
export function decoderInput({ indexes, payload }: Frame, type: SchemaType): Buffer {
  if (type !== 'PROTOBUF' || indexes === null) return payload
  // A header without indexes means the first message, which is encoded as one zero byte.
  return Buffer.concat([indexes.length === 0 ? Buffer.of(0) : indexes, payload])
}

const asBuffer = (bytes: Uint8Array | null): Buffer | null =>
  bytes === null || Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

function readId(bytes: Buffer): Frame['name'] | null {
  const id = bytes[0] === idMagic && bytes.length >= idPrefixBytes ? bytes.readInt32BE(1) : 0
  return id > 0 ? { by: 'id', name: String(id) } : null
}

function readGuid(bytes: Buffer): Frame['name'] | null {
  if (bytes[0] !== guidMagic || bytes.length < guidPrefixBytes) return null
  const hex = bytes.toString('hex', 1, guidPrefixBytes)
  return { by: 'guid', name: hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') }
}
