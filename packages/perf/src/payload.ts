/** Generates or loads the load generator's record values, and packs them into batches. */
import { readFileSync } from 'node:fs'
import { BATCH_OVERHEAD, type Compression } from '@trimaran/protocol'
import { removeByteOrderMark } from '@trimaran/common/text-file'
import { ClientError } from '@trimaran/client'
import { PreparedBatch } from './prepared-batch.ts'

/** Only this much of a payload file is used. Its values are repeated. */
const payloadBytesMax = 16 * 1024 * 1024
/**
 * Random values repeat after this many bytes, which exceeds a typical batch, so compression is not
 * skewed.
 */
const randomValuesBytes = 1024 * 1024
/**
 * The estimated size of a record without its value: the length, attributes, timestamp and offset
 * deltas, a null key, the value's length and an empty header count.
 */
export const recordOverheadBytes = 14
/** Kafka's safety factor for estimating the compression ratio. */
const compressionRatioSafetyFactor = 1.05

export interface PayloadOptions {
  readonly recordSizeBytes?: number | undefined
  readonly payloadFile?: string | undefined
  readonly payloadDelimiter?: string
}

export function payloads(options: PayloadOptions): readonly Buffer[] {
  const { recordSizeBytes, payloadFile, payloadDelimiter = '\n' } = options
  if (payloadFile !== undefined) return splitPayloads(payloadFile, Buffer.from(payloadDelimiter))
  const size = recordSizeBytes ?? 0
  const count = Math.max(1, Math.floor(randomValuesBytes / size))
  const letters = Buffer.allocUnsafeSlow(size * count)
  // Kafka's tool also sends random capital letters, which compress to about two thirds.
  for (let index = 0; index < letters.length; index++)
    letters[index] = 65 + Math.floor(Math.random() * 26)
  return Array.from({ length: count }, (_, index) =>
    letters.subarray(index * size, (index + 1) * size),
  )
}

/**
 * Removes a byte order mark, and normalizes line endings. Other bytes are unchanged, since values
 * may be binary.
 */
function normalizeContent(file: string, isLineDelimited: boolean): Buffer {
  const badOption = (message: string): Error => new ClientError(message, { kind: 'badOption' })
  const bytes = removeByteOrderMark(readFileSync(file), file, badOption)
  if (!isLineDelimited) return bytes
  return Buffer.from(
    bytes.toString('latin1', 0, 2 * payloadBytesMax).replaceAll('\r', '\n'),
    'latin1',
  )
}

function splitPayloads(file: string, delimiter: Buffer): readonly Buffer[] {
  const content = normalizeContent(file, delimiter.toString() === '\n')
  const values: Buffer[] = []
  for (let position = 0; position < Math.min(content.length, payloadBytesMax);) {
    const end = content.indexOf(delimiter, position)
    const value = content.subarray(position, end < 0 ? content.length : end)
    if (value.length > 0) values.push(value)
    position += value.length + delimiter.length
  }
  if (values.length === 0)
    throw new ClientError(`${file} contains no non-empty lines.`, { kind: 'badOption' })
  return values
}

/** Returns as many values, starting at index `from`, as fit in one batch, and at least one. */
export function valuesForBatch(
  values: readonly Buffer[],
  from: number,
  bytesMax: number,
): Buffer[] {
  const taken: Buffer[] = []
  let bytes = BATCH_OVERHEAD
  for (let index = from; ; index++) {
    const value = values[index % values.length] as Buffer
    bytes += value.length + recordOverheadBytes
    if (taken.length > 0 && bytes > bytesMax) return taken
    taken.push(value)
  }
}

/** Packs all values into batches of about `batchBytes` after compression. */
export function prepareBatches(
  values: readonly Buffer[],
  batchBytes: number,
  compression: Compression,
): readonly PreparedBatch[] {
  const timestampMs = Date.now()
  let bytesMax = batchBytes
  if (compression !== 'none') {
    const sample = PreparedBatch.of(valuesForBatch(values, 0, batchBytes), timestampMs, compression)
    bytesMax = Math.max(
      batchBytes,
      (batchBytes * sample.payloadBytes) / sample.sizeBytes / compressionRatioSafetyFactor,
    )
  }
  const batches: PreparedBatch[] = []
  for (let index = 0; index < values.length;) {
    const taken = valuesForBatch(values, index, bytesMax)
    batches.push(PreparedBatch.of(taken, timestampMs, compression))
    index += taken.length
  }
  return batches
}

/** Returns the final, partial batch of a test with a fixed number of records. */
export const prepareFinalBatch = (
  values: readonly Buffer[],
  recordCount: number,
  compression: Compression,
): PreparedBatch =>
  PreparedBatch.of(
    Array.from({ length: recordCount }, (_, index) => values[index % values.length] as Buffer),
    Date.now(),
    compression,
  )
