/**
 * Encodes and decodes whole batches for clients, coordinators and tools. The produce path never
 * needs this.
 */
import { setInt16, setInt32, setInt64 } from '../big-endian.ts'
import { ProtocolError } from '../errors.ts'
import { decodeJavaString } from '../java-string.ts'
import {
  ATTRIBUTES_OFFSET,
  BATCH_OVERHEAD,
  type BatchHeader,
  controlBit,
  type Compression,
  deleteHorizonBit,
  LOG_OVERHEAD,
  MAGIC,
  MAGIC_OFFSET,
  timestampTypeBit,
  transactionalBit,
  type TimestampType,
  compressions,
  readBatchHeader,
  updateCrc,
} from './batch.ts'
import { compress, decompress } from './compression.ts'
import { RecordCursor, varintBytes, varlongBytes } from './record.ts'

/**
 * Default limit on the decompressed size of a batch: 64 times the default `max.message.bytes` of 1
 * MiB, which exceeds the compression ratio of text.
 */
export const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024

export interface RecordHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

export interface RecordToEncode {
  readonly key?: Uint8Array | null
  readonly value?: Uint8Array | null
  readonly headers?: readonly RecordHeader[]
  readonly timestampMs: number
  /** Defaults to the record's index in the batch. Compaction leaves gaps. */
  readonly offsetDelta?: number
}

export interface BatchToEncode {
  readonly records: readonly RecordToEncode[]
  readonly baseOffset?: number
  readonly partitionLeaderEpoch?: number
  readonly compression?: Compression
  /** In the codec's own scale. Applies only to gzip and zstd. */
  readonly compressionLevel?: number
  readonly timestampType?: TimestampType
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly isTransactional?: boolean
  readonly isControl?: boolean
  /**
   * Defaults to the last record's offset delta. Compaction preserves the original value when it
   * removes the last records.
   */
  readonly lastOffsetDelta?: number
  /**
   * When the batch's tombstones and markers may be removed (KIP-534). Stored as the base timestamp.
   */
  readonly deleteHorizonMs?: number
  /**
   * Defaults to the largest record timestamp. Compaction preserves the original value when it
   * removes all records.
   */
  readonly maxTimestampMs?: number
  /**
   * Lets a small batch use Node's buffer pool, which is much faster. Such a batch retains the
   * memory of its neighbors and cannot be transferred to a thread.
   */
  readonly isShortLived?: boolean
}

export interface DecodedRecord {
  readonly offset: number
  readonly timestampMs: number
  /** Key, value and header values are views of the batch, or of its decompressed data. */
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

export interface DecodedBatch {
  readonly header: BatchHeader
  readonly records: DecodedRecord[]
}

export function encodeBatch(batch: BatchToEncode): Uint8Array {
  const { records, deleteHorizonMs } = batch
  const baseTimestampMs = deleteHorizonMs ?? records[0]?.timestampMs ?? batch.maxTimestampMs ?? -1
  const codec = batch.compression ?? 'none'
  const headBytes = codec === 'none' ? BATCH_OVERHEAD : 0
  let sizeBytes = headBytes
  for (let index = 0; index < records.length; index++)
    sizeBytes += encodedRecordBytes(records[index]!, index, baseTimestampMs)
  let bytes = allocate(batch, sizeBytes)
  let position = headBytes
  for (let index = 0; index < records.length; index++) {
    const record = records[index]!
    position = writeVarint(bytes, position, recordBytes(record, index, baseTimestampMs))
    position = writeRecord(bytes, position, record, index, baseTimestampMs)
  }
  if (codec !== 'none') {
    const compressed = compress(codec, bytes, batch.compressionLevel)
    bytes = allocate(batch, BATCH_OVERHEAD + compressed.length)
    bytes.set(compressed, BATCH_OVERHEAD)
  }
  writeHeader(bytes, batch, baseTimestampMs)
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

const allocate = ({ isShortLived }: BatchToEncode, sizeBytes: number): Buffer =>
  isShortLived === true ? Buffer.allocUnsafe(sizeBytes) : Buffer.allocUnsafeSlow(sizeBytes)

function writeHeader(bytes: Uint8Array, batch: BatchToEncode, baseTimestampMs: number): void {
  const { records } = batch
  const last = records.at(-1)
  setInt64(bytes, 0, batch.baseOffset ?? 0)
  setInt32(bytes, 8, bytes.length - LOG_OVERHEAD)
  setInt32(bytes, 12, batch.partitionLeaderEpoch ?? -1)
  bytes[MAGIC_OFFSET] = MAGIC
  setInt16(
    bytes,
    ATTRIBUTES_OFFSET,
    compressions.indexOf(batch.compression ?? 'none') |
      (batch.timestampType === 'logAppendTime' ? timestampTypeBit : 0) |
      (batch.isTransactional ? transactionalBit : 0) |
      (batch.isControl ? controlBit : 0) |
      (batch.deleteHorizonMs === undefined ? 0 : deleteHorizonBit),
  )
  setInt32(bytes, 23, batch.lastOffsetDelta ?? last?.offsetDelta ?? Math.max(0, records.length - 1))
  setInt64(bytes, 27, baseTimestampMs)
  setInt64(
    bytes,
    35,
    batch.maxTimestampMs ?? records.reduce((max, record) => Math.max(max, record.timestampMs), -1),
  )
  setInt64(bytes, 43, batch.producerId ?? -1)
  setInt16(bytes, 51, batch.producerEpoch ?? -1)
  setInt32(bytes, 53, batch.baseSequence ?? -1)
  setInt32(bytes, 57, records.length)
  updateCrc(bytes, 0, bytes.length)
}

/** The size of the record at `index` in an uncompressed batch, including its length prefix. */
export function encodedRecordBytes(
  record: RecordToEncode,
  index: number,
  baseTimestampMs: number,
): number {
  const sizeBytes = recordBytes(record, index, baseTimestampMs)
  return varintBytes(sizeBytes) + sizeBytes
}

/** Returns the encoded size of a record, excluding its length prefix. */
function recordBytes(record: RecordToEncode, index: number, baseTimestampMs: number): number {
  const headers = record.headers ?? noHeaders
  let size =
    1 +
    varlongBytes(record.timestampMs - baseTimestampMs) +
    varintBytes(record.offsetDelta ?? index) +
    nullableBytesSize(record.key) +
    nullableBytesSize(record.value) +
    varintBytes(headers.length)
  for (const header of headers) {
    const keyBytes = Buffer.byteLength(header.key)
    size += varintBytes(keyBytes) + keyBytes + nullableBytesSize(header.value)
  }
  return size
}

const nullableBytesSize = (field: Uint8Array | null | undefined): number =>
  field === null || field === undefined ? 1 : varintBytes(field.length) + field.length

function writeRecord(
  bytes: Buffer,
  start: number,
  record: RecordToEncode,
  index: number,
  baseTimestampMs: number,
): number {
  bytes[start] = 0
  let position = writeVarlong(bytes, start + 1, record.timestampMs - baseTimestampMs)
  position = writeVarint(bytes, position, record.offsetDelta ?? index)
  position = writeNullableBytes(bytes, position, record.key)
  position = writeNullableBytes(bytes, position, record.value)
  const headers = record.headers ?? noHeaders
  position = writeVarint(bytes, position, headers.length)
  for (const header of headers) {
    position = writeVarint(bytes, position, Buffer.byteLength(header.key))
    position += bytes.write(header.key, position)
    position = writeNullableBytes(bytes, position, header.value)
  }
  return position
}

function writeNullableBytes(
  bytes: Uint8Array,
  start: number,
  field: Uint8Array | null | undefined,
): number {
  if (field === null || field === undefined) return writeVarint(bytes, start, -1)
  const position = writeVarint(bytes, start, field.length)
  bytes.set(field, position)
  return position + field.length
}

function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let position = start
  let raw = ((value << 1) ^ (value >> 31)) >>> 0
  for (; raw >= 0x80; raw >>>= 7) bytes[position++] = raw | 0x80
  bytes[position++] = raw
  return position
}

function writeVarlong(bytes: Uint8Array, start: number, value: number): number {
  let position = start
  let raw = value >= 0 ? value * 2 : -value * 2 - 1
  for (; raw >= 0x80; raw = Math.floor(raw / 128)) bytes[position++] = (raw % 128) | 0x80
  bytes[position++] = raw
  return position
}

/**
 * Decodes the batch at `position`, decompressing its records. It does not verify the checksum: see
 * `verifyBatchCrc`.
 * @throws OutputTooLargeError if the decompressed size exceeds `maxDecompressedBytes`
 * @throws ProtocolError if the batch is truncated or malformed
 */
export function decodeBatch(
  bytes: Uint8Array,
  position: number = 0,
  options: { readonly maxDecompressedBytes?: number } = {},
): DecodedBatch {
  const header = readBatchHeader(bytes, position)
  const cursor = recordCursor(
    bytes,
    position,
    header,
    options.maxDecompressedBytes ?? DECOMPRESSED_BYTES_MAX,
  )
  // These getters cost about as much as creating a view.
  const { buffer, byteOffset } = cursor.bytes
  const records: DecodedRecord[] = []
  // Do not preallocate, because the record count in the header is untrusted.
  for (let remaining = header.recordCount; remaining > 0; remaining--) {
    cursor.next()
    records.push({
      offset: header.baseOffset + cursor.offsetDelta,
      timestampMs:
        header.timestampType === 'logAppendTime'
          ? header.maxTimestampMs
          : header.baseTimestampMs + cursor.timestampDelta,
      key: viewOrNull(buffer, byteOffset + cursor.keyPosition, cursor.keyLength),
      value: viewOrNull(buffer, byteOffset + cursor.valuePosition, cursor.valueLength),
      headers: cursor.headerCount === 0 ? noHeaders : readHeaders(cursor),
    })
  }
  if (cursor.remaining > 0)
    throw new ProtocolError(`${cursor.remaining} bytes follow the last record of a batch`)
  return { header, records }
}

/**
 * Returns a cursor positioned before the first record of the batch at `position`, decompressing it
 * if needed. With `isTransient` the buffer is reused, so the caller must not retain its bytes or
 * decompress another batch while using it.
 */
export function recordCursor(
  bytes: Uint8Array,
  position: number,
  header: BatchHeader,
  maxDecompressedBytes: number,
  isTransient = false,
): RecordCursor {
  const start = position + BATCH_OVERHEAD
  const end = position + header.sizeBytes
  if (end > bytes.length) throw new ProtocolError('the record batch is truncated')
  switch (header.compression) {
    case 'none':
      return new RecordCursor(bytes, start, end)
    case 'unknown':
      throw new ProtocolError('the record batch has an unknown compression codec')
    case 'gzip':
    case 'snappy':
    case 'lz4':
    case 'zstd':
      return new RecordCursor(
        decompress(
          header.compression,
          bytes.subarray(start, end),
          maxDecompressedBytes,
          isTransient,
        ),
      )
  }
}

const noHeaders: readonly RecordHeader[] = []

function readHeaders(cursor: RecordCursor): RecordHeader[] {
  const headers: RecordHeader[] = []
  const { bytes } = cursor
  cursor.forEachHeader((keyAt, keyLength, valueAt, valueLength) => {
    const key = decodeJavaString(new Uint8Array(bytes.buffer, bytes.byteOffset + keyAt, keyLength))
    headers.push({ key, value: viewOrNull(bytes.buffer, bytes.byteOffset + valueAt, valueLength) })
  })
  return headers
}

const viewOrNull = (buffer: ArrayBufferLike, start: number, length: number): Uint8Array | null =>
  length < 0 ? null : new Uint8Array(buffer, start, length)
