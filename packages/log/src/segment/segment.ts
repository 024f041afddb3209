import { emptyBytes, type Offset } from '@trimaran/common'
import {
  BATCH_OVERHEAD,
  batchBaseOffset,
  type BatchHeader,
  batchSizeBytes,
  int32At,
  int64At,
  MAGIC,
  MAGIC_OFFSET,
  verifyBatchCrc,
} from '@trimaran/protocol'
import type { LogConfig } from '../config.ts'
import { corruptionError, scanBatches, type ScannedBatch } from './batch-scan.ts'
import type { PooledFile } from './file-pool.ts'
import {
  appendOffsetEntry,
  floorPosition,
  offsetEntryBytes,
  truncateOffsetIndex,
} from './offset-index.ts'
import { readBytes, type ReadTask, readSync } from './reading.ts'
import type { RegionFinder } from './region-finder.ts'
import type { SegmentIndexes, SegmentSummary } from './segment-indexes.ts'
import {
  appendTimeEntry,
  lastOffsetOlderThan,
  timeEntryBytes,
  timeEntriesBelow,
} from './time-index.ts'
import { truncateAborted } from './transaction-index.ts'

/** Relative offsets are int32. */
export const relativeOffsetMax = 2 ** 31 - 1
/**
 * Number of cached positions where readers stopped. They let sequential readers skip the index
 * lookup.
 */
const readHintsMax = 4
const lastOffsetDeltaAt = 23
/**
 * Extra bytes read beyond `maxBytes`, to cover the index interval before the offset and a batch
 * header.
 */
const headerSlackBytes = 8 * 1024

interface ReadHint {
  readonly offset: Offset
  readonly position: number
}
const noHints: readonly ReadHint[] = []

export interface ReadLimits {
  readonly maxBytes: number
  /** Only batches that end before this offset are returned. */
  readonly endOffset: Offset
  /** The first batch is returned even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
}

/** The log's segment list, which loads, rebuilds and writes indexes. */
export interface SegmentOwner {
  /**
   * Blocks on the disk unless the indexes are loaded, as those of the active segment always are.
   */
  indexesOf(segment: Segment): SegmentIndexes
  readIndexes(segment: Segment): ReadTask<SegmentIndexes>
  finalizeIndexes(segment: Segment): SegmentSummary
}

/** The state of a segment after truncation at `position`. */
export interface SegmentTruncation {
  readonly position: number
  readonly endOffset: Offset
  readonly maxTimestampMs: number
  readonly offsetOfMaxTimestamp: Offset
}

/**
 * One `.log` file. Invariant: its batches are complete, and their offsets ascend from `baseOffset`.
 */
export class Segment {
  readonly baseOffset: Offset
  /** Replaced when the log moves to another log directory. */
  file: PooledFile
  readonly #owner: SegmentOwner
  /** Bytes of the file that the indexes cover. */
  #indexedBytes = 0
  #bytesSinceIndexEntry = 0
  /** Largest timestamp and the last offset of its batch; −1 if no batch has a timestamp. */
  maxTimestampMs = -1
  offsetOfMaxTimestamp: Offset = -1
  /**
   * Timestamp of the first batch, from which `segment.ms` is measured. Null if not read yet or if
   * the segment is empty.
   */
  #firstTimestampMs: number | null = null
  readonly openedAtWallMs: number
  /** True if an earlier process created the segment. */
  readonly existedAtStartup: boolean
  /** When records were last appended; null if that is not known yet. */
  writtenAtWallMs: number | null = null
  /** Null while the indexes are not loaded. */
  indexes: SegmentIndexes | null = null
  /** The in-flight index load, shared by concurrent readers. */
  loading: Promise<void> | null = null
  /**
   * The size and index checksums recorded when the segment was sealed or closed; null if unknown or
   * out of date.
   */
  summary: SegmentSummary | null = null
  /**
   * Every transaction that began below this offset has its marker in an earlier segment; null if
   * not known yet.
   */
  stableOffsetAtStart: Offset | null = null
  /**
   * True while the segment is not part of the log, because compaction is writing it or a scan is
   * building its indexes. Those indexes are never evicted.
   */
  isDetached = false
  /** The state of zero-copy fetches, created on first use. */
  regionFinder: RegionFinder | null = null
  #hasMetadata = true
  #hints: readonly ReadHint[] = noHints

  constructor(baseOffset: Offset, file: PooledFile, owner: SegmentOwner, openedAtWallMs: number) {
    this.baseOffset = baseOffset
    this.file = file
    this.#owner = owner
    this.openedAtWallMs = openedAtWallMs
    this.existedAtStartup = file.sizeBytes > 0
    this.#hasMetadata = !this.existedAtStartup
  }

  get sizeBytes(): number {
    return this.file.sizeBytes
  }

  /** False until a scan or `restoreMetadata` has set the timestamps and index position. */
  get hasMetadata(): boolean {
    return this.#hasMetadata
  }

  get isEmpty(): boolean {
    return this.file.sizeBytes === 0
  }

  /**
   * Returns −1 if the first batch has no timestamp or is corrupt, because corruption there must not
   * block appends.
   */
  *readFirstTimestampMs(): ReadTask<number | null> {
    if (this.#firstTimestampMs !== null || this.isEmpty) return this.#firstTimestampMs
    let firstMs = -1
    const range = { from: 0, to: this.sizeBytes, minOffset: this.baseOffset, verify: false }
    yield* scanBatches(this.file, range, batch => {
      firstMs = batch.header.maxTimestampMs
      return false
    })
    this.#firstTimestampMs = firstMs
    return firstMs
  }

  /** For the active segment this is cached and needs no read. */
  firstTimestampMs(): number | null {
    return this.#firstTimestampMs ?? readSync(this.readFirstTimestampMs())
  }

  /**
   * Returns whether the batch would overflow the segment size, its relative offsets or one of its
   * indexes.
   */
  isFullFor(lastOffset: Offset, sizeBytes: number, limits: LogConfig): boolean {
    if (this.sizeBytes + sizeBytes > limits.segmentBytes) return true
    if (lastOffset - this.baseOffset > relativeOffsetMax) return true
    const { offsets, times } = this.#owner.indexesOf(this)
    if ((offsets.count + 1) * offsetEntryBytes > limits.segmentIndexBytes) return true
    // Reserve one entry for the final timestamp, which is added when the segment is sealed.
    return (times.count + 2) * timeEntryBytes > limits.segmentIndexBytes
  }

  /**
   * Indexes a batch that has been written. This changes memory only, so it cannot fail once the
   * data is in place.
   */
  indexBatch(header: BatchHeader, indexIntervalBytes: number): void {
    const { offsets } = this.#owner.indexesOf(this)
    if (this.#indexedBytes === 0) this.#firstTimestampMs = header.maxTimestampMs
    updateMaxTimestamp(this, header)
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      appendOffsetEntry(offsets, header.lastOffset - this.baseOffset, this.#indexedBytes)
      this.indexMaxTimestamp()
      this.#bytesSinceIndexEntry = 0
    }
    this.summary = null
    this.#indexedBytes += header.sizeBytes
    this.#bytesSinceIndexEntry += header.sizeBytes
  }

  /**
   * Adds the largest timestamp so far to the time index. A sealed or closed segment ends with such
   * an entry.
   */
  indexMaxTimestamp(): void {
    const { times } = this.indexes ?? this.#owner.indexesOf(this)
    if (this.offsetOfMaxTimestamp < 0) return
    this.summary = null
    appendTimeEntry(times, this.maxTimestampMs, this.offsetOfMaxTimestamp - this.baseOffset)
  }

  /** Resets the metadata. A scan of the entire file then rebuilds it through `indexBatch`. */
  resetMetadata(): void {
    this.#hasMetadata = true
    this.#indexedBytes = 0
    this.#bytesSinceIndexEntry = 0
    this.maxTimestampMs = -1
    this.offsetOfMaxTimestamp = -1
    this.#firstTimestampMs = null
    this.#hints = noHints
  }

  /** Restores the metadata from a verified summary, so that the segment need not be scanned. */
  restoreMetadata(summary: SegmentSummary): void {
    this.#hasMetadata = true
    this.summary = summary
    this.#indexedBytes = this.sizeBytes
    this.#bytesSinceIndexEntry = summary.bytesSinceIndexEntry
    this.maxTimestampMs = summary.maxTimestampMs
    this.offsetOfMaxTimestamp = summary.offsetOfMaxTimestamp
  }

  /** Copies the indexes and metadata that a scan of the same file built in `scanned`. */
  copyMetadataFrom(scanned: Segment): void {
    this.resetMetadata()
    this.summary = null
    this.indexes = scanned.indexes
    this.#indexedBytes = scanned.#indexedBytes
    this.#bytesSinceIndexEntry = scanned.#bytesSinceIndexEntry
    this.#firstTimestampMs = scanned.#firstTimestampMs
    this.maxTimestampMs = scanned.maxTimestampMs
    this.offsetOfMaxTimestamp = scanned.offsetOfMaxTimestamp
  }

  get bytesSinceIndexEntry(): number {
    return this.#bytesSinceIndexEntry
  }

  unload(): void {
    if (this.indexes === null) return
    if (!this.file.isPending || !this.isEmpty) this.#owner.finalizeIndexes(this)
    this.indexes = null
  }

  /**
   * Returns complete batches starting at `offset`, as a view of the read buffer. The result is
   * empty if the limits allow no batch, and null if the segment ends before `offset`.
   */
  *read(offset: Offset, limits: ReadLimits): ReadTask<Uint8Array | null> {
    const range = yield* this.#firstRange(offset, limits.maxBytes)
    const sizeBytes = this.sizeBytes
    let { start } = range
    if (start >= sizeBytes) return null
    let chunk = yield* readBytes(this.file, start, range.lengthBytes)
    let at = 0
    let skippedAt = -1
    // Skips the batches before the one that holds `offset`.
    for (;;) {
      if (start + at >= sizeBytes) {
        if (skippedAt >= 0) yield* this.#verifyAt(skippedAt)
        return null
      }
      if (chunk.length - at < BATCH_OVERHEAD) {
        start += at
        at = 0
        chunk = yield* readBytes(
          this.file,
          start,
          Math.min(Math.max(limits.maxBytes, headerSlackBytes), sizeBytes - start),
        )
      }
      this.#checkHeader(chunk, at, start)
      if (lastOffsetAt(chunk, at) >= offset) break
      skippedAt = start + at
      at += batchSizeBytes(chunk, at)
    }
    // `offset` is in a gap. Either compaction left it, or the skipped batch is corrupt and its last
    // offset is wrong.
    if (skippedAt >= 0 && batchBaseOffset(chunk, at) > offset) yield* this.#verifyAt(skippedAt)
    return yield* this.#sliceBatches(chunk, { at, start }, limits)
  }

  /**
   * Returns the byte range for the first read at `offset`. It is almost always the only read
   * needed.
   */
  *#firstRange(
    offset: Offset,
    maxBytes: number,
  ): ReadTask<{ readonly start: number; readonly lengthBytes: number }> {
    let start = this.#hintFor(offset)
    let slackBytes = 0
    if (start < 0) {
      start = floorPosition((yield* this.#owner.readIndexes(this)).offsets, this.baseOffset, offset)
      slackBytes = headerSlackBytes
    }
    return { start, lengthBytes: Math.min(maxBytes + slackBytes, this.sizeBytes - start) }
  }

  /**
   * Estimates the position of `offset` without a disk read. Returns 0 if the index is not loaded.
   */
  estimatePosition(offset: Offset): number {
    const hinted = this.#hintFor(offset)
    if (hinted >= 0) return hinted
    return this.indexes === null ? 0 : floorPosition(this.indexes.offsets, this.baseOffset, offset)
  }

  *#sliceBatches(
    chunk: Uint8Array,
    location: { readonly at: number; readonly start: number },
    limits: ReadLimits,
  ): ReadTask<Uint8Array> {
    const { at, start } = location
    if (lastOffsetAt(chunk, at) >= limits.endOffset) {
      // `endOffset` normally falls between batches, so this is rare and may indicate a corrupt
      // header.
      yield* this.#verifyAt(start + at)
      return emptyBytes
    }
    const firstBytes = batchSizeBytes(chunk, at)
    if (firstBytes > limits.maxBytes || firstBytes > chunk.length - at) {
      if (firstBytes > limits.maxBytes && !limits.minOneBatch) return emptyBytes
      if (firstBytes > this.sizeBytes - start - at) {
        throw corruptionError(this.file.path, 'incomplete batch', start + at)
      }
      const batch = yield* readBytes(this.file, start + at, firstBytes)
      this.#verify(batch, 0, start + at)
      this.#addHint(lastOffsetAt(batch, 0) + 1, start + at + firstBytes)
      return batch
    }
    const end = Math.min(chunk.length, at + limits.maxBytes)
    let sliceEnd = at
    let nextOffset = 0
    while (end - sliceEnd >= BATCH_OVERHEAD) {
      this.#checkHeader(chunk, sliceEnd, start)
      const lastOffset = lastOffsetAt(chunk, sliceEnd)
      const batchBytes = batchSizeBytes(chunk, sliceEnd)
      if (lastOffset >= limits.endOffset || batchBytes > end - sliceEnd) break
      // Return the valid batches before a corrupt one. The next read starts at the corrupt batch
      // and reports it.
      if (sliceEnd > at && !verifyBatchCrc(chunk, sliceEnd, batchBytes)) break
      if (sliceEnd === at) this.#verify(chunk, at, start + at)
      nextOffset = lastOffset + 1
      sliceEnd += batchBytes
    }
    this.#addHint(nextOffset, start + sliceEnd)
    return chunk.subarray(at, sliceEnd)
  }

  /** Guards against bit rot: `read` never returns a batch with an invalid checksum. */
  #verify(chunk: Uint8Array, at: number, position: number): void {
    if (verifyBatchCrc(chunk, at, batchSizeBytes(chunk, at))) return
    throw corruptionError(this.file.path, 'checksum mismatch', position)
  }

  /**
   * Verifies the checksum of a batch of which only the header was read, before trusting that
   * header.
   */
  *#verifyAt(position: number): ReadTask<void> {
    const header = yield* readBytes(this.file, position, BATCH_OVERHEAD)
    this.#checkHeader(header, 0, position)
    const batchBytes = batchSizeBytes(header, 0)
    if (batchBytes > this.sizeBytes - position) {
      throw corruptionError(this.file.path, 'incomplete batch', position)
    }
    this.#verify(yield* readBytes(this.file, position, batchBytes), 0, position)
  }

  /**
   * Throws unless there is a plausible header at `at`, because the caller relies on its length and
   * offsets.
   */
  #checkHeader(chunk: Uint8Array, at: number, start: number): void {
    if (
      chunk.length - at < BATCH_OVERHEAD ||
      chunk[at + MAGIC_OFFSET] !== MAGIC ||
      batchSizeBytes(chunk, at) < BATCH_OVERHEAD ||
      batchBaseOffset(chunk, at) < this.baseOffset
    ) {
      throw corruptionError(this.file.path, 'invalid batch header', start + at)
    }
  }

  #hintFor(offset: Offset): number {
    for (const hint of this.#hints) if (hint.offset === offset) return hint.position
    return -1
  }

  #addHint(offset: Offset, position: number): void {
    this.#hints = [{ offset, position }, ...this.#hints.slice(0, readHintsMax - 1)]
  }

  /**
   * Returns the position of the first batch that reaches `offset`; the file's end if there is none.
   */
  *positionOf(offset: Offset): ReadTask<number> {
    const { offsets } = yield* this.#owner.readIndexes(this)
    const from = floorPosition(offsets, this.baseOffset, offset)
    return yield* this.scan({ from }, batch => batch.header.lastOffset < offset)
  }

  /** Returns a position before which every batch is older than `timestampMs`. */
  *positionBefore(timestampMs: number): ReadTask<number> {
    const { offsets, times } = yield* this.#owner.readIndexes(this)
    const older = lastOffsetOlderThan(times, this.baseOffset, timestampMs)
    return older < this.baseOffset ? 0 : floorPosition(offsets, this.baseOffset, older)
  }

  /** Returns the header of the batch at `position`; null at the file's end. */
  *headerAt(position: number): ReadTask<BatchHeader | null> {
    let header: BatchHeader | null = null
    yield* this.scan({ from: position }, batch => {
      header = batch.header
      return false
    })
    return header
  }

  /**
   * Reads headers, without checksums, until `visit` returns false. Returns the position where it
   * stopped.
   */
  *scan(
    range: { readonly from: number; readonly wantsBytes?: (header: BatchHeader) => boolean },
    visit: (batch: ScannedBatch) => boolean,
  ): ReadTask<number> {
    const scanRange = { ...range, to: this.sizeBytes, minOffset: this.baseOffset, verify: false }
    const result = yield* scanBatches(this.file, scanRange, visit)
    if (result.problem !== null)
      throw corruptionError(this.file.path, result.problem, result.position)
    return result.position
  }

  /**
   * Reads what `applyTruncation` needs to truncate the segment at `position`, which must be a batch
   * boundary.
   */
  *planTruncation(position: number): ReadTask<SegmentTruncation> {
    const indexes = yield* this.#owner.readIndexes(this)
    let endOffset = this.baseOffset
    yield* this.scan({ from: indexedPositionBefore(indexes, position) }, batch => {
      if (batch.position >= position) return false
      endOffset = batch.header.lastOffset + 1
      return true
    })
    const largest = { maxTimestampMs: -1, offsetOfMaxTimestamp: -1 }
    let from = 0
    const { times } = indexes
    const count = timeEntriesBelow(times, endOffset - this.baseOffset)
    if (count > 0) {
      const at = (count - 1) * timeEntryBytes
      largest.maxTimestampMs = int64At(times.bytes, at)
      largest.offsetOfMaxTimestamp = this.baseOffset + int32At(times.bytes, at + 8)
      from = yield* this.positionOf(largest.offsetOfMaxTimestamp)
    }
    yield* this.scan({ from }, batch => {
      if (batch.position >= position) return false
      updateMaxTimestamp(largest, batch.header)
      return true
    })
    // The segment will become the active one, which must have this cached.
    yield* this.readFirstTimestampMs()
    return { position, endOffset, ...largest }
  }

  /** Durably truncates the file, then the indexes. */
  applyTruncation({
    position,
    endOffset,
    maxTimestampMs,
    offsetOfMaxTimestamp,
  }: SegmentTruncation): void {
    const indexes = this.#owner.indexesOf(this)
    this.file.truncate(position)
    this.summary = null
    this.#bytesSinceIndexEntry = position - indexedPositionBefore(indexes, position)
    truncateOffsetIndex(indexes.offsets, position)
    indexes.times.truncateTo(timeEntriesBelow(indexes.times, endOffset - this.baseOffset))
    truncateAborted(indexes.aborted, endOffset)
    this.#indexedBytes = position
    this.regionFinder = null
    this.#hints = noHints
    this.maxTimestampMs = maxTimestampMs
    this.offsetOfMaxTimestamp = offsetOfMaxTimestamp
    if (position === 0) this.#firstTimestampMs = null
  }
}

/** Skips batches that compaction has emptied: they keep their timestamp, but no record has it. */
function updateMaxTimestamp(
  largest: { maxTimestampMs: number; offsetOfMaxTimestamp: Offset },
  { maxTimestampMs, lastOffset, recordCount }: BatchHeader,
): void {
  if (recordCount === 0 || maxTimestampMs <= largest.maxTimestampMs) return
  largest.maxTimestampMs = maxTimestampMs
  largest.offsetOfMaxTimestamp = lastOffset
}

function lastOffsetAt(bytes: Uint8Array, at: number): Offset {
  return batchBaseOffset(bytes, at) + int32At(bytes, at + lastOffsetDeltaAt)
}

function indexedPositionBefore(indexes: SegmentIndexes, position: number): number {
  const { bytes } = indexes.offsets
  const count = indexes.offsets.countWhile(at => int32At(bytes, at + 4) < position)
  return count === 0 ? 0 : int32At(bytes, (count - 1) * offsetEntryBytes + 4)
}
