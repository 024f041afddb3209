/** Reads `.index` and `.timeindex` files, and compares their entries with the segment's batches. */
import { basename, dirname, join, resolve } from 'node:path'
import { ProtocolError, readBatchHeader, recordCursor } from '@trimaran/protocol'
import { CliError } from '@trimaran/common/tool'
import { ReadOnlyFile } from './read-only-file.ts'
import { batchAt, readLastOffset, type StoredBatch } from './script-batches.ts'
import { parseBaseOffset, decompressedBytesMax } from './script-log.ts'

const offsetEntryBytes = 8
const timeEntryBytes = 12

export interface CheckedOffsetEntry {
  readonly offset: number
  readonly position: number
  /**
   * The last offset of the batch at `position`, or null if there is no complete batch. It differs
   * from `offset` only if a file is corrupt.
   */
  readonly lastOffset: number | null
}

export interface CheckedTimeEntry {
  readonly timestampMs: bigint
  readonly offset: number
  /**
   * The last offset of the first batch that ends at `offset` or after it, or null if there is none.
   */
  readonly lastOffset: number | null
  /** The largest timestamp of the batch that ends at `offset`, or null if none does. */
  readonly batchTimestampMs: bigint | null
}

/** Returns the file of the same segment with another suffix. */
export const siblingPath = (path: string, suffix: string): string =>
  join(dirname(resolve(path)), `${basename(path).split('.')[0]}${suffix}`)

/**
 * The entries of an `.index` file, with absolute offsets. Kafka pads the active segment's index
 * with zeros.
 */
class OffsetEntries {
  readonly count: number
  readonly #file: ReadOnlyFile
  readonly #baseOffset: number

  constructor(file: ReadOnlyFile, baseOffset: number) {
    this.#file = file
    this.#baseOffset = baseOffset
    this.count = Math.floor(file.sizeBytes / offsetEntryBytes)
  }

  at(entryNumber: number): { readonly offset: number; readonly position: number } {
    const entry = this.#file.view(entryNumber * offsetEntryBytes, offsetEntryBytes)
    return { offset: this.#baseOffset + entry.readInt32BE(0), position: entry.readInt32BE(4) }
  }
}

export function* checkedOffsetEntries(
  path: string,
  batchBytesMax: number,
): Generator<CheckedOffsetEntry> {
  const baseOffset = parseBaseOffset(path)
  const log = new ReadOnlyFile(siblingPath(path, '.log'))
  const index = new ReadOnlyFile(path)
  try {
    const entries = new OffsetEntries(index, baseOffset)
    for (let entryNumber = 0; entryNumber < entries.count; entryNumber++) {
      const { offset, position } = entries.at(entryNumber)
      if (offset === baseOffset && entryNumber > 0) return
      const end = Math.min(log.sizeBytes, position + batchBytesMax)
      const batch = position < 0 ? null : batchAt(log, position, end)
      yield { offset, position, lastOffset: batch === null ? null : Number(readLastOffset(batch)) }
    }
  } finally {
    log.close()
    index.close()
  }
}

export function* checkedTimeEntries(path: string): Generator<CheckedTimeEntry> {
  const baseOffset = parseBaseOffset(path)
  const log = new ReadOnlyFile(siblingPath(path, '.log'))
  const index = new ReadOnlyFile(siblingPath(path, '.index'))
  const times = new ReadOnlyFile(path)
  try {
    const search = new BatchSearch(log, new OffsetEntries(index, baseOffset))
    for (
      let entryPosition = 0;
      entryPosition + timeEntryBytes <= times.sizeBytes;
      entryPosition += timeEntryBytes
    ) {
      const { timestampMs, offset } = timeEntryAt(times, baseOffset, entryPosition)
      if (offset === baseOffset && entryPosition > 0) return
      const batch = search.firstEndingAtOrAfter(offset)
      const lastOffset = batch === null ? null : Number(readLastOffset(batch))
      const isFound = batch !== null && lastOffset === offset
      const batchTimestampMs = isFound ? maxTimestamp(batch, log.path) : null
      yield { timestampMs, offset, lastOffset, batchTimestampMs }
    }
  } finally {
    log.close()
    index.close()
    times.close()
  }
}

function timeEntryAt(file: ReadOnlyFile, baseOffset: number, entryPosition: number): TimeEntry {
  const entry = file.view(entryPosition, timeEntryBytes)
  return { timestampMs: entry.readBigInt64BE(0), offset: baseOffset + entry.readInt32BE(8) }
}

/**
 * Finds batches by offset. Ascending lookups take a single pass over the log and the index;
 * restarting for each lookup would read a large segment thousands of times.
 */
class BatchSearch {
  readonly #log: ReadOnlyFile
  readonly #entries: OffsetEntries
  #entry = -1
  #position = 0
  #previousOffset = -1

  constructor(log: ReadOnlyFile, entries: OffsetEntries) {
    this.#log = log
    this.#entries = entries
  }

  firstEndingAtOrAfter(offset: number): StoredBatch | null {
    if (offset < this.#previousOffset) {
      this.#entry = -1
      this.#position = 0
    }
    this.#previousOffset = offset
    const entry = this.#lastEntryUpTo(offset)
    if (entry !== null && (entry.position < 0 || entry.position > this.#log.sizeBytes)) {
      throw new CliError(
        `The index of ${this.#log.path} points to byte ${entry.position}, but the log has only ${this.#log.sizeBytes} bytes.`,
      )
    }
    if (entry !== null) this.#position = Math.max(this.#position, entry.position)
    for (;;) {
      const batch = batchAt(this.#log, this.#position, this.#log.sizeBytes)
      if (batch === null || Number(readLastOffset(batch)) >= offset) return batch
      this.#position += batch.sizeBytes
    }
  }

  /** Stops at the first non-increasing entry, which is either corrupt or zero padding. */
  #lastEntryUpTo(offset: number): { readonly position: number } | null {
    let last = this.#entry < 0 ? null : this.#entries.at(this.#entry)
    while (this.#entry + 1 < this.#entries.count) {
      const next = this.#entries.at(this.#entry + 1)
      if (next.offset > offset || (last !== null && next.offset <= last.offset)) break
      this.#entry++
      last = next
    }
    return last
  }
}

function maxTimestamp({ bytes, position }: StoredBatch, path: string): bigint {
  try {
    const header = readBatchHeader(bytes, 0)
    if (header.timestampType === 'logAppendTime') return bytes.readBigInt64BE(35)
    const cursor = recordCursor(bytes, 0, header, decompressedBytesMax, true)
    const baseMs = bytes.readBigInt64BE(27)
    let maxDelta = -Infinity
    for (let left = header.recordCount; left > 0; left--) {
      cursor.next()
      maxDelta = Math.max(maxDelta, cursor.timestampDelta)
    }
    return maxDelta === -Infinity ? -1n : baseMs + BigInt(maxDelta)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    throw new CliError(`${path} at byte ${position}: ${error.message}.`)
  }
}

interface TimeEntry {
  readonly timestampMs: bigint
  readonly offset: number
}

/**
 * Runs the sanity check that Kafka brokers use at startup to decide whether to rebuild an index.
 * Returns the number of entries.
 * @throws CliError with the same message as Kafka's tool
 */
export function checkIndexSanity(path: string): number {
  const isTimeIndex = path.endsWith('.timeindex')
  const entryBytes = isTimeIndex ? timeEntryBytes : offsetEntryBytes
  const baseOffset = parseBaseOffset(path)
  const file = new ReadOnlyFile(path)
  try {
    const { sizeBytes } = file
    const count = Math.floor(sizeBytes / entryBytes)
    if (count === 0) return 0
    if (isTimeIndex) checkTimes(file, baseOffset, (count - 1) * entryBytes)
    const lastOffset = isTimeIndex
      ? timeEntryAt(file, baseOffset, (count - 1) * entryBytes).offset
      : new OffsetEntries(file, baseOffset).at(count - 1).offset
    const kind = isTimeIndex ? 'time index' : 'index'
    if (lastOffset < baseOffset) {
      throw new CliError(
        `Corrupt ${kind} found, ${kind} file ${resolve(path)} has non-zero size but the last offset is ${lastOffset} which is less than the base offset ${baseOffset}`,
      )
    }
    if (sizeBytes % entryBytes !== 0) {
      throw new CliError(
        `${isTimeIndex ? 'Time index' : 'Index'} file ${resolve(path)} is corrupt, found ${sizeBytes} bytes which is neither positive nor a multiple of ${entryBytes}`,
      )
    }
    return count
  } finally {
    file.close()
  }
}

function checkTimes(file: ReadOnlyFile, baseOffset: number, lastAt: number): void {
  const first = timeEntryAt(file, baseOffset, 0)
  const last = timeEntryAt(file, baseOffset, lastAt)
  if (last.timestampMs >= first.timestampMs) return
  throw new CliError(
    `Corrupt time index found, time index file (${resolve(file.path)}) has non-zero size but the last timestamp is ${last.timestampMs} which is less than the first timestamp ${first.timestampMs}`,
  )
}
