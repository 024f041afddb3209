import { type ClusterError, emptyBytes, type Offset } from '@trimaran/common'
import { BATCH_OVERHEAD, type BatchHeader, verifyBatchCrc } from '@trimaran/protocol'
import { plausibleHeaderOrNull, readPlausibleHeader } from './batch-scan.ts'
import { HeaderValidator, type SegmentBounds } from './header-validator.ts'
import { type ReadableFile, readBytes, type ReadTask } from './reading.ts'

/**
 * Extra bytes read beyond `maxBytes`, to cover the index interval before the offset and a batch
 * header.
 */
const headerSlackBytes = 8 * 1024

export interface ReadLimits {
  readonly maxBytes: number
  /** Only batches that end before this offset are returned. */
  readonly endOffset: Offset
  /** The first batch is returned even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
}

/** A batch boundary. The batches from `position` onward have no offset below `offset`. */
export interface ReadPosition {
  readonly offset: Offset
  readonly position: number
}

interface ReadSource {
  readonly file: ReadableFile
  reportCorruption(problem: string, position: number): ClusterError
}

/** Reads and verifies the batches of one fetch, almost always with a single disk read. */
export class BatchReader {
  /** The end of the returned batches; null if there were none. */
  end: ReadPosition | null = null
  readonly #source: ReadSource
  readonly #sizeBytes: number
  readonly #start: ReadPosition
  readonly #validator: HeaderValidator
  #chunk = emptyBytes
  #chunkStart = 0
  #hasSeenGap = false

  constructor(source: ReadSource, bounds: SegmentBounds, start: ReadPosition) {
    this.#source = source
    this.#sizeBytes = bounds.sizeBytes
    this.#start = start
    this.#validator = new HeaderValidator(bounds, start.offset)
  }

  /** See `Segment.read`. */
  *read(offset: Offset, limits: ReadLimits): ReadTask<Uint8Array | null> {
    const slackBytes = this.#start.offset === offset ? BATCH_OVERHEAD : headerSlackBytes
    let { position } = this.#start
    let skippedBytes = 0
    let first: BatchHeader | null = null
    while (first === null && position < this.#sizeBytes) {
      if (!this.#has(position, BATCH_OVERHEAD))
        yield* this.#load(position, Math.max(0, limits.maxBytes) + slackBytes)
      const header = this.#headerAt(position)
      if (typeof header === 'string') throw this.#source.reportCorruption(header, position)
      const needsNext = this.#validator.needsNext(header, position)
      const next = needsNext ? yield* this.#peek(position + header.sizeBytes) : null
      const problem = this.#validator.validate(header, position, next)
      if (problem !== null) throw this.#source.reportCorruption(problem, position)
      if (header.lastOffset >= offset) first = header
      else position += skippedBytes = header.sizeBytes
    }
    // `offset` is in a gap. Either compaction left it, or the skipped batch has a corrupt length or
    // last offset.
    if (skippedBytes > 0 && (first === null || first.baseOffset > offset))
      yield* this.#verify(position - skippedBytes, skippedBytes)
    this.#hasSeenGap = first !== null && first.baseOffset > offset
    return first && (yield* this.#slice(first, position, limits))
  }

  /** True if `read` met an offset gap, or if one follows the batches that it returned. */
  *touchesGap(segmentEndOffset: Offset): ReadTask<boolean> {
    if (this.#hasSeenGap || this.end === null) return this.#hasSeenGap
    const { offset, position } = this.end
    if (position === this.#sizeBytes) return offset !== segmentEndOffset
    return offset !== (yield* this.#peek(position))?.baseOffset
  }

  *#slice(first: BatchHeader, from: number, limits: ReadLimits): ReadTask<Uint8Array> {
    const isBeyondEnd = first.lastOffset >= limits.endOffset
    if (!isBeyondEnd && first.sizeBytes > limits.maxBytes && !limits.minOneBatch) {
      // A corrupt length would stall the consumer without an error. The next header confirms it.
      const end = from + first.sizeBytes
      if (end < this.#sizeBytes && (yield* this.#peek(end)) === null)
        yield* this.#verify(from, first.sizeBytes)
      return emptyBytes
    }
    // `endOffset` normally falls between batches, so a batch beyond it is verified too.
    yield* this.#verify(from, first.sizeBytes)
    if (isBeyondEnd) return emptyBytes
    const positionMax = Math.min(this.#chunkStart + this.#chunk.length, from + limits.maxBytes)
    let position = from + first.sizeBytes
    let offset = first.lastOffset + 1
    // Return the valid batches before a corrupt one. The next read starts there and reports it.
    while (positionMax - position >= BATCH_OVERHEAD) {
      const header = this.#headerAt(position)
      if (typeof header === 'string') break
      const { lastOffset, sizeBytes } = header
      if (lastOffset >= limits.endOffset || sizeBytes > positionMax - position) break
      const needsNext = this.#validator.needsNext(header, position)
      const next = needsNext ? yield* this.#peek(position + sizeBytes) : null
      if (this.#validator.validate(header, position, next) !== null) break
      if (!verifyBatchCrc(this.#chunk, position - this.#chunkStart, sizeBytes)) break
      this.#hasSeenGap ||= header.baseOffset > offset
      offset = lastOffset + 1
      position += sizeBytes
    }
    this.end = { offset, position }
    return this.#chunk.subarray(from - this.#chunkStart, position - this.#chunkStart)
  }

  /** Verifies a batch's checksum, and leaves the batch in the chunk. */
  *#verify(position: number, sizeBytes: number): ReadTask<void> {
    if (!this.#has(position, sizeBytes)) yield* this.#load(position, sizeBytes)
    if (!this.#has(position, sizeBytes))
      throw this.#source.reportCorruption('incomplete batch', position)
    if (!verifyBatchCrc(this.#chunk, position - this.#chunkStart, sizeBytes))
      throw this.#source.reportCorruption('checksum mismatch', position)
  }

  #headerAt(position: number): BatchHeader | string {
    const expected = { nextOffset: 0, remainingBytes: this.#sizeBytes - position }
    return readPlausibleHeader(this.#chunk, position - this.#chunkStart, expected)
  }

  /** Reads a header without replacing the chunk. */
  *#peek(position: number): ReadTask<BatchHeader | null> {
    return this.#has(position, BATCH_OVERHEAD)
      ? plausibleHeaderOrNull(this.#chunk, position - this.#chunkStart)
      : plausibleHeaderOrNull(yield* readBytes(this.#source.file, position, BATCH_OVERHEAD), 0)
  }

  #has(position: number, lengthBytes: number): boolean {
    const at = position - this.#chunkStart
    return at >= 0 && at + lengthBytes <= this.#chunk.length
  }

  *#load(position: number, bytesMax: number): ReadTask<void> {
    const lengthBytes = Math.min(bytesMax, this.#sizeBytes - position)
    this.#chunk = yield* readBytes(this.#source.file, position, lengthBytes)
    this.#chunkStart = position
  }
}
