/**
 * The record batch header in format 2 (KIP-98), the only format since KIP-724. The broker verifies
 * the checksum, and sets the base offset and the leader epoch, which the checksum does not cover.
 * The records are stored exactly as the producer sent them.
 *
 *   at  bytes
 *    0  8  base offset              23  4  last offset delta
 *    8  4  length after this field  27  8  base timestamp
 *   12  4  partition leader epoch   35  8  max timestamp
 *   16  1  magic, 2                 43  8  producer id
 *   17  4  CRC-32C of 21 to the end 51  2  producer epoch
 *   21  2  attributes               53  4  base sequence
 *                                   57  4  record count, then the records
 */
import { int16At, int32At, int64At, setInt16, setInt32, setInt64, uint32At } from '../big-endian.ts'
import { ProtocolError } from '../errors.ts'
import { crc32c } from './crc32c.ts'

export const BATCH_OVERHEAD = 61
/** The size of the base offset and length fields, which the batch length does not include. */
export const LOG_OVERHEAD = 12
export const MAGIC = 2
export const MAGIC_OFFSET = 16
export const ATTRIBUTES_OFFSET = 21
const leaderEpochPosition = 12
export const CRC_OFFSET = 17
const maxTimestampPosition = 35

/** Attribute bits 0–2 hold the codec's index in this list. Indexes 5 to 7 are undefined. */
export const compressions = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
export type Compression = (typeof compressions)[number]
export const compressionMask = 0x07
export const timestampTypeBit = 0x08
export const transactionalBit = 0x10
export const controlBit = 0x20
export const deleteHorizonBit = 0x40

/** Whether the producer set the timestamps, or the broker set them to the append time. */
export type TimestampType = 'createTime' | 'logAppendTime'

/** Sequence numbers wrap to 0 after 2^31 - 1. */
const sequenceCount = 2 ** 31

export interface BatchHeader {
  readonly baseOffset: number
  /** The number of bytes after the length field, as on the wire. */
  readonly batchLength: number
  /** The size of the whole batch, header included. */
  readonly sizeBytes: number
  readonly partitionLeaderEpoch: number
  readonly magic: number
  /** The checksum is unsigned. */
  readonly crc: number
  readonly attributes: number
  readonly compression: Compression | 'unknown'
  readonly timestampType: TimestampType
  readonly isTransactional: boolean
  /** A control batch holds transaction markers and the like, and is never shown to consumers. */
  readonly isControl: boolean
  /**
   * Set by compaction when `baseTimestampMs` holds the delete horizon for tombstones and markers
   * (KIP-534).
   */
  readonly hasDeleteHorizon: boolean
  readonly lastOffsetDelta: number
  readonly lastOffset: number
  readonly baseTimestampMs: number
  /** The largest timestamp of the records, or the append time if the broker set that. */
  readonly maxTimestampMs: number
  /** -1 if the producer is not idempotent. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  /** Wraps after 2^31 - 1. -1 if the batch has no base sequence. */
  readonly lastSequence: number
  readonly recordCount: number
}

/** The header fields that place a batch in a log. */
export type BatchExtent = Pick<
  BatchHeader,
  | 'baseOffset'
  | 'sizeBytes'
  | 'partitionLeaderEpoch'
  | 'crc'
  | 'lastOffsetDelta'
  | 'lastOffset'
  | 'recordCount'
>

/**
 * Like `readBatchHeader`, for scans of many small batches. It checks nothing, and `crc` is signed,
 * because V8 would allocate a larger number.
 */
export function readBatchExtent(bytes: Uint8Array, position: number): BatchExtent {
  const baseOffset = int64At(bytes, position)
  const lastOffsetDelta = int32At(bytes, position + 23)
  return {
    baseOffset,
    sizeBytes: batchSizeBytes(bytes, position),
    partitionLeaderEpoch: int32At(bytes, position + leaderEpochPosition),
    crc: int32At(bytes, position + CRC_OFFSET),
    lastOffsetDelta,
    lastOffset: baseOffset + lastOffsetDelta,
    recordCount: int32At(bytes, position + 57),
  }
}

export const batchBaseOffset = (bytes: Uint8Array, position: number): number =>
  int64At(bytes, position)

/** Returns the size of the whole batch; reads only its first twelve bytes. */
export const batchSizeBytes = (bytes: Uint8Array, position: number): number =>
  int32At(bytes, position + 8) + LOG_OVERHEAD

export const isTransactionalBatch = (bytes: Uint8Array, position: number): boolean =>
  (int16At(bytes, position + ATTRIBUTES_OFFSET) & transactionalBit) !== 0

/** Returns whether the batch has no records. Producers cannot write such a batch. */
export const isEmptyBatch = (bytes: Uint8Array, position: number): boolean =>
  int32At(bytes, position + 57) === 0

export function sequenceAfter(sequence: number, delta: number): number {
  const sum = sequence + delta
  return sum < sequenceCount ? sum : sum % sequenceCount
}

/**
 * Returns the header of the batch at `position`. The records may be incomplete, so compare
 * `sizeBytes` with the available bytes. 64-bit values are exact within ±2^53 and rounded beyond.
 * @throws ProtocolError if the header is truncated, is not in format 2, or declares a length
 * smaller than itself
 */
export function readBatchHeader(bytes: Uint8Array, position: number): BatchHeader {
  if (position < 0 || position + BATCH_OVERHEAD > bytes.length) {
    throw new ProtocolError(
      `${bytes.length - position} bytes are too few for the header of a record batch`,
    )
  }
  const batchLength = int32At(bytes, position + 8)
  if (batchLength < BATCH_OVERHEAD - LOG_OVERHEAD) {
    throw new ProtocolError(`a record batch cannot be ${batchLength} bytes long`)
  }
  const magic = bytes[position + MAGIC_OFFSET]!
  if (magic !== MAGIC)
    throw new ProtocolError(`the record batch has unsupported format ${magic} (its magic byte)`)
  const attributes = int16At(bytes, position + ATTRIBUTES_OFFSET)
  const baseOffset = int64At(bytes, position)
  const lastOffsetDelta = int32At(bytes, position + 23)
  const baseSequence = int32At(bytes, position + 53)
  return {
    baseOffset,
    batchLength,
    sizeBytes: batchLength + LOG_OVERHEAD,
    partitionLeaderEpoch: int32At(bytes, position + leaderEpochPosition),
    magic,
    crc: uint32At(bytes, position + CRC_OFFSET),
    attributes,
    compression: compressions[attributes & compressionMask] ?? 'unknown',
    timestampType: attributes & timestampTypeBit ? 'logAppendTime' : 'createTime',
    isTransactional: (attributes & transactionalBit) !== 0,
    isControl: (attributes & controlBit) !== 0,
    hasDeleteHorizon: (attributes & deleteHorizonBit) !== 0,
    lastOffsetDelta,
    lastOffset: baseOffset + lastOffsetDelta,
    baseTimestampMs: int64At(bytes, position + 27),
    maxTimestampMs: int64At(bytes, position + maxTimestampPosition),
    producerId: int64At(bytes, position + 43),
    producerEpoch: int16At(bytes, position + 51),
    baseSequence,
    lastSequence: baseSequence < 0 ? -1 : sequenceAfter(baseSequence, lastOffsetDelta),
    recordCount: int32At(bytes, position + 57),
  }
}

/**
 * Visits the complete batches in `bytes` in order. A trailing partial batch is skipped, since fetch
 * responses may end with one. Returns the total size of the visited batches.
 * @throws ProtocolError as `readBatchHeader` does
 */
export function forEachBatch(
  bytes: Uint8Array,
  visit: (header: BatchHeader, position: number) => void,
): number {
  let position = 0
  while (position + BATCH_OVERHEAD <= bytes.length) {
    const header = readBatchHeader(bytes, position)
    if (position + header.sizeBytes > bytes.length) break
    visit(header, position)
    position += header.sizeBytes
  }
  return position
}

/** Returns the checksum of the batch's bytes; `position + sizeBytes` must be within `bytes`. */
export const batchCrc = (bytes: Uint8Array, position: number, sizeBytes: number): number =>
  crc32c(bytes, position + ATTRIBUTES_OFFSET, position + sizeBytes)

/** Also returns false if the batch is truncated or smaller than a header. */
export function verifyBatchCrc(bytes: Uint8Array, position: number, sizeBytes: number): boolean {
  if (sizeBytes < BATCH_OVERHEAD || position + sizeBytes > bytes.length) return false
  return uint32At(bytes, position + CRC_OFFSET) === batchCrc(bytes, position, sizeBytes)
}

/** Writes the base offset and the leader epoch into a batch. The checksum covers neither. */
export function assignOffsetAndEpoch(
  bytes: Uint8Array,
  position: number,
  baseOffset: number,
  leaderEpoch: number,
): void {
  setInt64(bytes, position, baseOffset)
  setInt32(bytes, position + leaderEpochPosition, leaderEpoch)
}

/**
 * Sets the append time on the batch (message.timestamp.type=LogAppendTime) and recomputes the
 * checksum.
 */
export function setLogAppendTime(bytes: Uint8Array, position: number, timestampMs: number): void {
  setInt16(
    bytes,
    position + ATTRIBUTES_OFFSET,
    int16At(bytes, position + ATTRIBUTES_OFFSET) | timestampTypeBit,
  )
  setInt64(bytes, position + maxTimestampPosition, timestampMs)
  updateCrc(bytes, position, batchSizeBytes(bytes, position))
}

export function updateCrc(bytes: Uint8Array, position: number, sizeBytes: number): void {
  setInt32(bytes, position + CRC_OFFSET, batchCrc(bytes, position, sizeBytes))
}
