/**
 * Validation of produced batches on the leader (KIP-98, KIP-467, KIP-724). A batch is either
 * rejected entirely or stored unchanged, except that a wrong maximum timestamp is corrected.
 *
 * Intentional differences from Kafka:
 *
 * - Offset deltas must be 0, 1, 2, … in uncompressed batches too, since the bytes are stored as
 *   sent. Kafka renumbers them.
 * - An unknown codec is UNSUPPORTED_COMPRESSION_TYPE and undecodable data is INVALID_RECORD, where
 *   Kafka returns UNKNOWN_SERVER_ERROR.
 * - A batch with an excessive decompressed size is MESSAGE_TOO_LARGE, so that the producer splits
 *   it.
 */
import { setInt64 } from '../big-endian.ts'
import { type ErrorCode, OutputTooLargeError, ProtocolError, errorCodes } from '../errors.ts'
import {
  BATCH_OVERHEAD,
  type BatchHeader,
  MAGIC,
  MAGIC_OFFSET,
  type TimestampType,
  batchSizeBytes,
  readBatchHeader,
  updateCrc,
  verifyBatchCrc,
} from './batch.ts'
import { recordCursor } from './batch-codec.ts'
import { lz4BlocksError, lz4HeaderError } from './lz4-header.ts'
import type { RecordCursor } from './record.ts'

/** The first version of Produce that allows zstd (KIP-110). */
const zstdApiVersionMin = 7
/**
 * Maximum decompressed size as a multiple of `maxMessageBytes`. With the default of 1 MiB that is
 * 32 MiB, which takes at most 100 ms to validate. Real data has a ratio of 2 to 10.
 */
const decompressedRatioMax = 32
/** Maximum record errors per response: enough to show the pattern, and about 10 KiB. */
export const recordErrorsMax = 100
const maxTimestampPosition = 35
/**
 * The minimum size of a record: one byte each for its length, attributes, timestamp delta, offset
 * delta, key length, value length and header count.
 */
const recordBytesMin = 7
/** A timestamp of -1 or less means no timestamp, and is never rejected. */
const noTimestampMax = -1

export interface ProduceRules {
  readonly apiVersion: number
  readonly maxMessageBytes: number
  /** Limits each record of a compressed batch. As in Kafka, other batches are exempt. */
  readonly maxDecompressedMessageBytes?: number
  /** Compacted topics need a key in every record. */
  readonly compactedTopic: boolean
  /**
   * The values of message.timestamp.before.max.ms and .after.max.ms, which apply only to
   * createTime.
   */
  readonly timestampBeforeMaxMs: number
  readonly timestampAfterMaxMs: number
  readonly nowMs: number
  readonly timestampType: TimestampType
  /**
   * If false, compressed batches with a plausible header are stored without being decompressed.
   * Batches for compacted topics are always inspected.
   */
  readonly inspectCompressed?: boolean
  /**
   * The remaining decompression budget of the request. The caller passes the same object for each
   * batch.
   */
  readonly decompressionBudget?: { leftBytes: number }
  /** Sees every record, so a compressed batch is always inspected. */
  readonly visitor?: RecordVisitor | null
}

export interface RecordVisitor {
  visit(cursor: RecordCursor, batchIndex: number): void
}

export interface RecordError {
  readonly batchIndex: number
  readonly batchIndexErrorMessage: string | null
}

export type ProduceValidation =
  | { readonly ok: true; readonly header: BatchHeader }
  | {
      readonly ok: false
      readonly errorCode: ErrorCode
      readonly errorMessage: string
      readonly recordErrors?: readonly RecordError[]
    }

export type BatchRejection = Extract<ProduceValidation, { ok: false }>

const reject = (errorCode: ErrorCode, errorMessage: string): BatchRejection => ({
  ok: false,
  errorCode,
  errorMessage,
})
const invalid = (message: string): BatchRejection => reject(errorCodes.INVALID_RECORD, message)
const corrupt = (message: string): BatchRejection => reject(errorCodes.CORRUPT_MESSAGE, message)

/**
 * Checks one partition's records of a Produce request. Some clients send a wrong maximum timestamp,
 * which is corrected in place, with the checksum.
 */
export function validateProduceBatch(
  records: Uint8Array | null,
  rules: ProduceRules,
): ProduceValidation {
  const frame = checkFrame(records)
  if (frame !== undefined) return frame
  const bytes = records as Uint8Array
  const header = readBatchHeader(bytes, 0)
  return checkHeader(bytes, header, rules) ?? checkRecords(bytes, header, rules)
}

/** Rejects anything other than exactly one format 2 batch of its declared size. */
export function checkFrame(records: Uint8Array | null): BatchRejection | undefined {
  if (records === null || records.length === 0) {
    return invalid(
      'A produce request must carry exactly one record batch per partition; there is none.',
    )
  }
  if (records.length <= MAGIC_OFFSET) return invalid('The record batch is truncated.')
  const magic = records[MAGIC_OFFSET]!
  if (magic < MAGIC) return invalid(`Record format ${magic} is not supported; it must be ${MAGIC}.`)
  if (magic > MAGIC) return corrupt(`There is no record format ${magic}.`)
  const sizeBytes = batchSizeBytes(records, 0)
  if (sizeBytes === records.length && sizeBytes >= BATCH_OVERHEAD) return undefined
  // Return INVALID_RECORD for a truncated batch. Producers retry on CORRUPT_MESSAGE, and the retry
  // would be missing the same bytes.
  if (sizeBytes > records.length) {
    return invalid(
      `The record batch declares ${sizeBytes} bytes, but only ${records.length} were received.`,
    )
  }
  if (isBatch(records, sizeBytes)) {
    return invalid(
      'A produce request must carry exactly one record batch per partition; there is more.',
    )
  }
  return corrupt(
    `The record batch declares ${sizeBytes} bytes, which does not match its actual size.`,
  )
}

function isBatch(records: Uint8Array, position: number): boolean {
  if (position < BATCH_OVERHEAD || records.length - position < BATCH_OVERHEAD) return false
  const sizeBytes = batchSizeBytes(records, position)
  return sizeBytes >= BATCH_OVERHEAD && position + sizeBytes <= records.length
}

function checkHeader(
  bytes: Uint8Array,
  header: BatchHeader,
  rules: ProduceRules,
): BatchRejection | undefined {
  if (header.compression === 'zstd' && rules.apiVersion < zstdApiVersionMin) {
    return reject(
      errorCodes.UNSUPPORTED_COMPRESSION_TYPE,
      `zstd needs Produce version ${zstdApiVersionMin} or later.`,
    )
  }
  if (header.baseOffset !== 0)
    return invalid(`The base offset must be 0, not ${header.baseOffset}.`)
  if (header.sizeBytes > rules.maxMessageBytes) {
    return reject(
      errorCodes.MESSAGE_TOO_LARGE,
      `The record batch is ${header.sizeBytes} bytes long; the topic allows ${rules.maxMessageBytes}.`,
    )
  }
  if (!verifyBatchCrc(bytes, 0, header.sizeBytes)) {
    return corrupt('The checksum of the record batch is wrong.')
  }
  if (header.compression === 'unknown') {
    return reject(
      errorCodes.UNSUPPORTED_COMPRESSION_TYPE,
      'The record batch has an unknown compression codec.',
    )
  }
  if (header.isControl) return invalid('Clients may not write control records.')
  if (header.recordCount < 1)
    return invalid(`A record batch cannot hold ${header.recordCount} records.`)
  if (header.lastOffsetDelta !== header.recordCount - 1) {
    return invalid(
      `The record count ${header.recordCount} does not match the last offset delta ${header.lastOffsetDelta}.`,
    )
  }
  if (header.producerId >= 0 && header.baseSequence < 0) {
    return invalid(
      `A batch with a producer id cannot have the sequence number ${header.baseSequence}.`,
    )
  }
  if (header.timestampType === 'logAppendTime') {
    return reject(
      errorCodes.INVALID_TIMESTAMP,
      'Producers may not set the timestamp type to LogAppendTime.',
    )
  }
  return undefined
}

function checkRecords(
  bytes: Uint8Array,
  header: BatchHeader,
  rules: ProduceRules,
): ProduceValidation {
  if (header.compression === 'lz4') {
    const frame = bytes.subarray(BATCH_OVERHEAD, header.sizeBytes)
    const lz4Error = lz4HeaderError(frame) ?? lz4BlocksError(frame)
    if (lz4Error !== null) return invalid(`lz4: ${lz4Error}`)
  }
  const decompressedBytesMax = Math.min(
    rules.maxMessageBytes * decompressedRatioMax,
    rules.decompressionBudget?.leftBytes ?? Infinity,
  )
  const skipsRecords =
    header.compression !== 'none' &&
    rules.inspectCompressed === false &&
    !rules.compactedTopic &&
    !rules.visitor &&
    recordBytesMax(header, rules) >= decompressedBytesMax &&
    hasTrustworthyHeader(header, decompressedBytesMax)
  if (skipsRecords) return checkTimestampOfHeader(header, rules) ?? { ok: true, header }
  try {
    const budget = header.compression === 'none' ? undefined : rules.decompressionBudget
    // Charge the full limit up front, because a failed decompression may have used all of it.
    if (budget !== undefined) budget.leftBytes -= decompressedBytesMax
    const cursor = recordCursor(bytes, 0, header, decompressedBytesMax, true)
    if (budget !== undefined) budget.leftBytes += decompressedBytesMax - cursor.remaining
    return validateEachRecord(bytes, header, cursor, rules)
  } catch (error) {
    if (error instanceof OutputTooLargeError)
      return reject(errorCodes.MESSAGE_TOO_LARGE, error.message)
    if (error instanceof ProtocolError) return invalid(error.message)
    throw error
  }
}

/**
 * Returns whether the header of a compressed batch can be trusted. Some clients leave the maximum
 * timestamp at 0, which would break retention. The record count must also fit within the
 * decompression limit.
 */
const hasTrustworthyHeader = (header: BatchHeader, decompressedBytesMax: number): boolean =>
  header.maxTimestampMs >= header.baseTimestampMs &&
  header.recordCount * recordBytesMin <= decompressedBytesMax

const recordBytesMax = (header: BatchHeader, rules: ProduceRules): number =>
  header.compression === 'none' ? Infinity : (rules.maxDecompressedMessageBytes ?? Infinity)

/** An inclusive range. A record without a timestamp is always accepted: see `noTimestampMax`. */
interface TimestampRange {
  readonly earliestMs: number
  readonly latestMs: number
}

function timestampRange(rules: ProduceRules): TimestampRange {
  if (rules.timestampType === 'logAppendTime') return { earliestMs: -Infinity, latestMs: Infinity }
  return {
    earliestMs: rules.nowMs - rules.timestampBeforeMaxMs,
    latestMs: rules.nowMs + rules.timestampAfterMaxMs,
  }
}

const isOutOfRange = (timestampMs: number, { earliestMs, latestMs }: TimestampRange): boolean =>
  timestampMs > latestMs || (timestampMs < earliestMs && timestampMs > noTimestampMax)

const outOfRangeMessage = (timestampMs: number, { earliestMs, latestMs }: TimestampRange): string =>
  `The timestamp ${timestampMs} is not between ${earliestMs} and ${latestMs}.`

function checkTimestampOfHeader(
  header: BatchHeader,
  rules: ProduceRules,
): BatchRejection | undefined {
  const range = timestampRange(rules)
  for (const timestampMs of [header.maxTimestampMs, header.baseTimestampMs]) {
    if (!isOutOfRange(timestampMs, range)) continue
    return reject(errorCodes.INVALID_TIMESTAMP, outOfRangeMessage(timestampMs, range))
  }
  return undefined
}

/** Validates every record without allocating objects. */
function validateEachRecord(
  bytes: Uint8Array,
  header: BatchHeader,
  cursor: RecordCursor,
  rules: ProduceRules,
): ProduceValidation {
  const range = timestampRange(rules)
  const { compactedTopic, visitor = null } = rules
  const bytesMax = recordBytesMax(header, rules)
  const { baseTimestampMs, recordCount } = header
  let maxTimestampMs = noTimestampMax
  const recordErrors: RecordError[] = []
  let errorCode: ErrorCode = errorCodes.INVALID_RECORD
  for (let index = 0; index < recordCount; index++) {
    cursor.next()
    if (cursor.bodyBytes > bytesMax) {
      return invalid(
        `Record ${index} is ${cursor.bodyBytes} bytes long after decompression; max.decompressed.message.bytes allows ${bytesMax}.`,
      )
    }
    if (cursor.offsetDelta !== index) {
      return invalid(`Record ${index} has the offset delta ${cursor.offsetDelta}.`)
    }
    if (visitor !== null) visitor.visit(cursor, index)
    const timestampMs = baseTimestampMs + cursor.timestampDelta
    if (timestampMs > maxTimestampMs) maxTimestampMs = timestampMs
    const keyless = compactedTopic && cursor.keyLength < 0
    const outOfRange = isOutOfRange(timestampMs, range)
    if (!keyless && !outOfRange) continue
    if (outOfRange) errorCode = errorCodes.INVALID_TIMESTAMP
    if (recordErrors.length === recordErrorsMax) continue
    recordErrors.push({
      batchIndex: index,
      batchIndexErrorMessage: keyless
        ? 'A record in a compacted topic must have a key.'
        : outOfRangeMessage(timestampMs, range),
    })
  }
  if (cursor.remaining > 0) return invalid(`${cursor.remaining} bytes follow the last record.`)
  const [first] = recordErrors
  if (first !== undefined) {
    const errorMessage = `${first.batchIndexErrorMessage} (record ${first.batchIndex})`
    return { ok: false, errorCode, errorMessage, recordErrors }
  }
  if (maxTimestampMs === header.maxTimestampMs) return { ok: true, header }
  setInt64(bytes, maxTimestampPosition, maxTimestampMs)
  updateCrc(bytes, 0, header.sizeBytes)
  return { ok: true, header: readBatchHeader(bytes, 0) }
}
