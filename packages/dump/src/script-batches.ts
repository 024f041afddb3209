import { int32At, verifyBatchCrc } from '@trimaran/protocol'
import { CliError } from '@trimaran/common/tool'
import type { ReadOnlyFile } from './read-only-file.ts'

/** Every format of a batch begins with base offset, length, leader epoch and format. */
const commonHeaderBytes = 17
const lengthAt = 8
const lengthEnd = 12
const formatAt = 16
/** The length of the smallest message of format 0. No batch of a later format is shorter. */
const leastLength = 14
const headerBytes = 61

/** A batch as Apache's tool reads it: the tool trusts the length, and checks little else. */
export interface StoredBatch {
  readonly position: number
  readonly sizeBytes: number
  /** The whole batch and at least its header; valid until the file is read again. */
  readonly bytes: Buffer
}

/**
 * Returns the batch at `position`; null if no whole batch is left before `end`.
 * @throws CliError if the length is too short for a batch, or if the format is one from before Kafka 0.11
 */
export function batchAt(file: ReadOnlyFile, position: number, end: number): StoredBatch | null {
  if (position >= end - commonHeaderBytes) return null
  const head = file.view(position, commonHeaderBytes)
  const length = int32At(head, lengthAt)
  const where = `${file.path} at byte ${position}`
  if (length < leastLength)
    throw new CliError(`${where}: a batch cannot have a length of ${length}.`)
  const sizeBytes = length + lengthEnd
  if (position > end - sizeBytes) return null
  const format = head.readInt8(formatAt)
  if (format < 2) throw new CliError(`${where}: batches of format ${format} are not supported.`)
  const bytes = file.view(position, Math.max(sizeBytes, headerBytes))
  if (bytes.length < headerBytes)
    throw new CliError(`${where}: the batch is shorter than its header.`)
  return { position, sizeBytes, bytes }
}

export const lastOffsetOf = ({ bytes }: StoredBatch): bigint =>
  bytes.readBigInt64BE(0) + BigInt(bytes.readInt32BE(23))

export const isValid = ({ bytes, sizeBytes }: StoredBatch): boolean =>
  verifyBatchCrc(bytes, 0, sizeBytes)
