/** Reads batches for the `kafka-dump-log.sh` compatible output. */
import { int32At, verifyBatchCrc } from '@trimaran/protocol'
import { CliError } from '@trimaran/common/tool'
import type { ReadOnlyFile } from './read-only-file.ts'

/** Every batch format starts with the base offset, length, leader epoch and magic byte. */
const commonHeaderBytes = 17
const lengthAt = 8
const lengthEnd = 12
const formatAt = 16
/** The length of the smallest magic 0 message. Later formats are never shorter. */
const minLength = 14
const headerBytes = 61

/** A batch as Kafka's tool reads it: the length is trusted and little else is validated. */
export interface StoredBatch {
  readonly position: number
  readonly sizeBytes: number
  /** The complete batch, at least as long as a header. The buffer is reused by the next read. */
  readonly bytes: Buffer
}

/**
 * Returns the batch at `position`, or null if no complete batch fits before `end`.
 * @throws CliError if the length is too small, or if the format predates Kafka 0.11
 */
export function batchAt(file: ReadOnlyFile, position: number, end: number): StoredBatch | null {
  if (position >= end - commonHeaderBytes) return null
  const head = file.view(position, commonHeaderBytes)
  const length = int32At(head, lengthAt)
  const where = `${file.path} at byte ${position}`
  if (length < minLength) throw new CliError(`${where}: a batch cannot have a length of ${length}.`)
  const sizeBytes = length + lengthEnd
  if (position > end - sizeBytes) return null
  const format = head.readInt8(formatAt)
  if (format < 2)
    throw new CliError(
      `${where}: message format v${format}, from before Kafka 0.11, is not supported.`,
    )
  const bytes = file.view(position, Math.max(sizeBytes, headerBytes))
  if (bytes.length < headerBytes)
    throw new CliError(`${where}: the batch is shorter than its header.`)
  return { position, sizeBytes, bytes }
}

export const readLastOffset = ({ bytes }: StoredBatch): bigint =>
  bytes.readBigInt64BE(0) + BigInt(bytes.readInt32BE(23))

export const isValid = ({ bytes, sizeBytes }: StoredBatch): boolean =>
  verifyBatchCrc(bytes, 0, sizeBytes)
