import { assert, ClusterError, emptyBytes, type LeaderEpoch, type Offset } from '@trimaran/common'
import {
  BATCH_OVERHEAD,
  type BatchExtent,
  type BatchHeader,
  batchSizeBytes,
  MAGIC,
  MAGIC_OFFSET,
  readBatchHeader,
  verifyBatchCrc,
} from '@trimaran/protocol/records'
import { HeaderValidator, type SegmentBounds } from './header-validator.ts'
import { type ReadableFile, readBytes, type ReadTask, readSync } from './reading.ts'

/**
 * Size of a scan's first read, which is small because many scans end early: twice the default index
 * interval.
 */
const firstChunkBytes = 8 * 1024
/** Each further read is four times as large, up to this. */
const chunkBytesMax = 1024 * 1024
/** After skipping a batch of this size, it is cheaper to read only the next header. */
const skippedBytesMin = 128 * 1024

export interface ScannedBatch {
  readonly header: BatchHeader
  readonly position: number
  /**
   * The batch's bytes, available for markers and for batches selected by `wantsBytes`. Throws
   * CORRUPT for a corrupt marker.
   */
  bytes(): Uint8Array
}

export interface ScanResult {
  /**
   * Where the scan ended: the end of the range, the batch at which the visitor stopped, or the
   * first invalid byte.
   */
  readonly position: number
  /** What is wrong at `position`; null if nothing is. */
  readonly problem: string | null
}

export interface ScanRange {
  readonly from: number
  readonly to: number
  /** A batch with a lower offset is invalid. */
  readonly minOffset: Offset
  /** The leader epoch of the batch before `from`, if it is known. */
  readonly minEpoch?: LeaderEpoch
  /** Without bounds, headers are validated only against their neighbors in the range. */
  readonly bounds?: SegmentBounds
  /** Verify the checksum of every batch before visiting it. */
  readonly verify: boolean
  /** Start with a small read even if `verify` is set. */
  readonly mayEndEarly?: boolean
  /** The first read has at least this size, because the visitor will probably need as much. */
  readonly expectedBytes?: number | undefined
  /** Tried before each read. The result need only stay valid until the scan reads again. */
  readonly readCached?: (position: number, lengthBytes: number) => Uint8Array | null
  /** Selects the batches for which the visitor calls `bytes`. */
  readonly wantsBytes?: (header: BatchHeader) => boolean
}

/**
 * The part of a file that a scan has in memory. Nested generator functions would be simpler, but V8
 * builds a new prototype for each instance of one.
 */
class ScanBuffer {
  chunk = emptyBytes
  chunkStart: number
  nextReadBytes: number
  readonly #file: ReadableFile
  readonly #range: ScanRange

  constructor(file: ReadableFile, range: ScanRange) {
    this.#file = file
    this.#range = range
    this.chunkStart = range.from
    this.nextReadBytes = range.verify && !range.mayEndEarly ? chunkBytesMax : firstChunkBytes
  }

  contains(position: number, lengthBytes: number): boolean {
    return position + lengthBytes <= this.chunkStart + this.chunk.length
  }

  *load(position: number, minBytes: number): ReadTask<void> {
    const { from, to, expectedBytes = 0 } = this.#range
    const wantedBytes = Math.max(minBytes, this.nextReadBytes, from + expectedBytes - position)
    const lengthBytes = Math.min(wantedBytes, to - position)
    this.chunk =
      this.#range.readCached?.(position, lengthBytes) ??
      (yield* readBytes(this.#file, position, lengthBytes))
    this.chunkStart = position
    this.nextReadBytes = Math.min(this.nextReadBytes * 4, chunkBytesMax)
  }

  *peek(at: number): ReadTask<BatchHeader | null> {
    if (this.contains(at, BATCH_OVERHEAD))
      return plausibleHeaderOrNull(this.chunk, at - this.chunkStart)
    // The read may reuse the chunk's buffer.
    this.chunk = emptyBytes
    const cached = this.#range.readCached?.(at, BATCH_OVERHEAD)
    return plausibleHeaderOrNull(cached ?? (yield* readBytes(this.#file, at, BATCH_OVERHEAD)), 0)
  }
}

/** Visits batches until the visitor returns false, the range ends, or invalid data is found. */
export function* scanBatches(
  file: ReadableFile,
  range: ScanRange,
  visit: (batch: ScannedBatch) => boolean,
): ReadTask<ScanResult> {
  let position = range.from
  const { minOffset, to } = range
  const bounds = range.bounds ?? { baseOffset: minOffset, endOffset: Infinity, sizeBytes: to }
  const validator = new HeaderValidator(bounds, minOffset, range.minEpoch)
  const buffer = new ScanBuffer(file, range)
  while (position < range.to) {
    if (range.to - position < BATCH_OVERHEAD)
      return { position, problem: 'incomplete batch header' }
    if (!buffer.contains(position, BATCH_OVERHEAD)) yield* buffer.load(position, BATCH_OVERHEAD)
    const expected = { nextOffset: minOffset, remainingBytes: range.to - position }
    const header = readPlausibleHeader(buffer.chunk, position - buffer.chunkStart, expected)
    if (typeof header === 'string') return { position, problem: header }
    const { sizeBytes } = header
    const next = validator.needsNext(header, position)
      ? yield* buffer.peek(position + sizeBytes)
      : null
    const needsBytes = range.verify || header.isControl || range.wantsBytes?.(header) === true
    if (needsBytes && !buffer.contains(position, sizeBytes)) yield* buffer.load(position, sizeBytes)
    if (!needsBytes && sizeBytes >= skippedBytesMin) buffer.nextReadBytes = firstChunkBytes
    const { chunk, chunkStart } = buffer
    const chunkPosition = position - chunkStart
    if (range.verify && !verifyBatchCrc(chunk, chunkPosition, sizeBytes))
      return { position, problem: 'checksum mismatch' }
    const problem = validator.validate(header, position, next)
    if (problem !== null) return { position, problem }
    const batchPosition = position
    const bytes = (): Uint8Array => {
      assert(needsBytes, 'bytes() requires wantsBytes to select the batch')
      // Always verify markers, because a single bit distinguishes an abort from a commit.
      if (header.isControl && !range.verify && !verifyBatchCrc(chunk, chunkPosition, sizeBytes))
        throw corruptionError(file.path, 'checksum mismatch', batchPosition)
      return chunk.subarray(chunkPosition, chunkPosition + sizeBytes)
    }
    if (!visit({ header, position, bytes })) return { position, problem: null }
    position += sizeBytes
  }
  return { position, problem: null }
}

/**
 * Returns the header at `chunkPosition` if it is plausible for the next batch, or else a
 * description of the problem.
 */
export function readPlausibleHeader(
  bytes: Uint8Array,
  chunkPosition: number,
  expected: ExpectedBatch,
): BatchHeader | string {
  return readPlausible(bytes, chunkPosition, expected, readBatchHeader)
}

interface ExpectedBatch {
  readonly nextOffset: Offset
  readonly remainingBytes: number
}

/** Like `readPlausibleHeader`, with the fields that `parse` returns. */
export function readPlausible<Header extends BatchExtent>(
  bytes: Uint8Array,
  chunkPosition: number,
  expected: ExpectedBatch,
  parse: (bytes: Uint8Array, position: number) => Header,
): Header | string {
  if (bytes.length - chunkPosition < BATCH_OVERHEAD) return 'incomplete batch header'
  const sizeBytes = batchSizeBytes(bytes, chunkPosition)
  if (sizeBytes < BATCH_OVERHEAD) return 'invalid batch length'
  if (bytes[chunkPosition + MAGIC_OFFSET] !== MAGIC) return 'magic byte is not 2'
  if (sizeBytes > expected.remainingBytes) return 'incomplete batch'
  const header = parse(bytes, chunkPosition)
  if (header.baseOffset < expected.nextOffset) return 'offset out of order'
  if (header.lastOffsetDelta < 0) return 'negative offset delta'
  if (!Number.isSafeInteger(header.lastOffset)) return 'invalid offset'
  return header
}

/** Parses the header that follows a batch, for `HeaderValidator.validate`. */
export function plausibleHeaderOrNull(bytes: Uint8Array, at: number): BatchHeader | null {
  const header = readPlausibleHeader(bytes, at, { nextOffset: 0, remainingBytes: Infinity })
  return typeof header === 'string' ? null : header
}

/**
 * Returns the position of the first batch with a valid checksum after the corruption at `from`. A
 * result means that the middle of the file is corrupt, and null means a torn tail. Checksums are
 * computed only where a header is plausible.
 */
export function* findBatchAfter(
  file: ReadableFile,
  range: { readonly from: number; readonly to: number; readonly minOffset: Offset },
): ReadTask<number | null> {
  let position = range.from + 1
  while (range.to - position >= BATCH_OVERHEAD) {
    const chunk = yield* readBytes(file, position, Math.min(chunkBytesMax, range.to - position))
    // The file has shrunk since it was opened.
    if (chunk.length < BATCH_OVERHEAD) return null
    for (let chunkPosition = 0; chunkPosition + BATCH_OVERHEAD <= chunk.length; chunkPosition++) {
      if (chunk[chunkPosition + MAGIC_OFFSET] !== MAGIC) continue
      const remainingBytes = range.to - position - chunkPosition
      const header = readPlausibleHeader(chunk, chunkPosition, {
        nextOffset: range.minOffset,
        remainingBytes,
      })
      if (typeof header === 'string') continue
      const { sizeBytes } = header
      const batch = yield* readBytes(file, position + chunkPosition, sizeBytes)
      if (batch.length === sizeBytes && verifyBatchCrc(batch, 0, sizeBytes))
        return position + chunkPosition
    }
    position += chunk.length - BATCH_OVERHEAD + 1
  }
  return null
}

/** Blocking version of `findBatchAfter`. */
export function positionOfBatchAfter(
  file: Pick<ReadableFile, 'read'>,
  range: Parameters<typeof findBatchAfter>[1],
): number | null {
  return readSync(findBatchAfter(blockingFile(file), range))
}

const blockingFile = (file: Pick<ReadableFile, 'read'>): ReadableFile => ({
  path: '',
  read: (...range) => file.read(...range),
  readAsync: async (...range) => file.read(...range),
})

export function corruptionError(path: string, problem: string, position: number): ClusterError {
  return new ClusterError('CORRUPT', `${path} at byte ${position}: ${problem}`)
}
