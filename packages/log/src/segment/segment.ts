import { ClusterError, type Offset } from '@trimaran/common'
import { type BatchHeader, int32At, int64At } from '@trimaran/protocol'
import type { LogConfig } from '../config.ts'
import { BatchReader, type ReadLimits, type ReadPosition } from './batch-reader.ts'
import { corruptionError, scanBatches, type ScannedBatch, type ScanRange } from './batch-scan.ts'
import type { PooledFile } from './file-pool.ts'
import type { SegmentBounds } from './header-validator.ts'
import type { IndexEntries } from './index-entries.ts'
import {
  appendOffsetEntry,
  floorPosition,
  compactedBatchesMax,
  lastEntryWithin,
  offsetEntryBytes,
  relativeOffsetMax,
  truncateOffsetIndex,
} from './offset-index.ts'
import { type ReadTask, readSync } from './reading.ts'
import type { RegionFinder } from './region-finder.ts'
import type { SegmentIndexes, SegmentSummary } from './segment-indexes.ts'
import {
  appendTimeEntry,
  lastOffsetOlderThan,
  timeEntryBytes,
  timeEntriesBelow,
} from './time-index.ts'
import { truncateAborted } from './transaction-index.ts'
import { HeaderJournal, type LogLocation, type StoredJournal } from './header-journal.ts'

/**
 * Number of cached positions where readers stopped. They let sequential readers skip the index
 * lookup.
 */
const readHintsMax = 4

const noHints: readonly ReadPosition[] = []

export type { ReadLimits }

export interface SegmentScan extends Pick<ScanRange, 'expectedBytes'> {
  readonly from: number
  /** The end offset of the batch before `from`, if the scan continues an earlier one. */
  readonly minOffset?: Offset
  /** Skips the checksums, so that corrupt records in one batch do not fail the scan. */
  readonly readsHeadersOnly?: boolean
  /** For a scan that rebuilds the index or the epoch cache, which otherwise confirm headers. */
  readonly usesJournal?: boolean
}

/** The log's segment list, which loads, rebuilds and writes indexes. */
export interface SegmentOwner extends LogLocation {
  /**
   * Blocks on the disk unless the indexes are loaded, as those of the active segment always are.
   */
  indexesOf(segment: Segment): SegmentIndexes
  readIndexes(segment: Segment): ReadTask<SegmentIndexes>
  finalizeIndexes(segment: Segment): SegmentSummary
  boundsOf(segment: Segment): SegmentBounds
  reportCorruption(error: ClusterError): ClusterError
}

/** The state of a segment after truncation at `position`. */
export interface SegmentTruncation {
  readonly position: number
  readonly endOffset: Offset
  readonly maxTimestampMs: number
  readonly offsetOfMaxTimestamp: Offset
  readonly lastBatchPosition: number
  readonly journal: StoredJournal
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
  /** The last batch passed to `indexBatch`. The position is −1 if there is none. */
  #lastBatchPosition = -1
  #lastBatchOffset: Offset = -1
  /** The batches that this process has indexed. */
  #batchCount = 0
  #journal: HeaderJournal | null = null
  /** True once this process has indexed an offset gap in the segment. */
  hasIndexedGap = false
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
  #hints: readonly ReadPosition[] = noHints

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

  get journal(): HeaderJournal {
    return (this.#journal ??= new HeaderJournal(this.#owner, this.baseOffset))
  }

  /** False after a clean restart, when the position of the last batch is unknown. */
  get canIndexGap(): boolean {
    return this.#lastBatchPosition >= 0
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
    if (limits.cleanupCompact && this.#batchCount >= compactedBatchesMax) return true
    if (this.journal.isFull) return true
    if (lastOffset - this.baseOffset > relativeOffsetMax) return true
    const { offsets, times } = this.indexes ?? this.#owner.indexesOf(this)
    if ((offsets.count + 1) * offsetEntryBytes > limits.segmentIndexBytes) return true
    // Reserve one entry for the final timestamp, which is added when the segment is sealed.
    return (times.count + 2) * timeEntryBytes > limits.segmentIndexBytes
  }

  /**
   * Indexes a batch that has been written. This changes memory only, so it cannot fail once the
   * data is in place.
   */
  indexBatch(header: BatchHeader, indexIntervalBytes: number): void {
    const { offsets } = this.indexes ?? this.#owner.indexesOf(this)
    const entryCount = offsets.count
    if (this.#indexedBytes === 0) this.#firstTimestampMs = header.maxTimestampMs
    updateMaxTimestamp(this, header)
    this.#indexGap(header, offsets)
    this.#batchCount++
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      appendOffsetEntry(offsets, header.lastOffset - this.baseOffset, this.#indexedBytes)
      this.indexMaxTimestamp()
      this.#bytesSinceIndexEntry = 0
    }
    // Report the size to the memory budget only now and then. Aborts count from the next marker.
    if (offsets.count > entryCount || header.isControl) this.#owner.indexesOf(this)
    this.summary = null
    this.#indexedBytes += header.sizeBytes
    this.#bytesSinceIndexEntry += header.sizeBytes
  }

  /**
   * Indexes the batches on both sides of an offset gap. A corrupt base offset could move either one
   * into the gap without overlapping a neighbor, which only the index can reveal.
   */
  #indexGap({ baseOffset, lastOffset }: BatchHeader, offsets: IndexEntries): void {
    const hasPrevious = this.#lastBatchPosition >= 0
    const followsGap = hasPrevious
      ? baseOffset > this.#lastBatchOffset + 1
      : this.#indexedBytes === 0 && baseOffset > this.baseOffset
    if (followsGap) {
      this.hasIndexedGap = true
      if (hasPrevious)
        appendOffsetEntry(offsets, this.#lastBatchOffset - this.baseOffset, this.#lastBatchPosition)
      appendOffsetEntry(offsets, lastOffset - this.baseOffset, this.#indexedBytes)
    }
    this.#lastBatchPosition = this.#indexedBytes
    this.#lastBatchOffset = lastOffset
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
    this.#lastBatchPosition = -1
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
    const start = this.#hintFor(offset) ?? (yield* this.#indexedStart(offset))
    const bounds = this.#owner.boundsOf(this)
    const reader = new BatchReader(this, bounds, start)
    const batches = yield* reader.read(offset, limits)
    // Only the index confirms the offsets next to a gap. Always reloading an evicted index would
    // multiply the I/O of a broker with many sequential readers.
    if (bounds.offsetIndex === undefined && (yield* reader.touchesGap(bounds.endOffset))) {
      yield* this.#owner.readIndexes(this)
      return yield* this.read(offset, limits)
    }
    if (reader.end !== null) this.#hints = [reader.end, ...this.#hints.slice(0, readHintsMax - 1)]
    return batches
  }

  *#indexedStart(offset: Offset): ReadTask<ReadPosition> {
    const { offsets } = yield* this.#owner.readIndexes(this)
    return { offset: this.baseOffset, position: floorPosition(offsets, this.baseOffset, offset) }
  }

  /** Returns the error for the caller to throw. */
  reportCorruption(problem: string, position: number): ClusterError {
    return this.#owner.reportCorruption(corruptionError(this.file.path, problem, position))
  }

  /**
   * Estimates the position of `offset` without a disk read. Returns 0 if the index is not loaded.
   */
  estimatePosition(offset: Offset): number {
    const hinted = this.#hintFor(offset)
    if (hinted !== undefined) return hinted.position
    return this.indexes === null ? 0 : floorPosition(this.indexes.offsets, this.baseOffset, offset)
  }

  /** True if the metadata in memory shows a batch that ends in [from, to). */
  hasKnownBatch(from: Offset, to: Offset): boolean {
    const entry =
      this.indexes && lastEntryWithin(this.indexes.offsets, this.baseOffset, Infinity, to)
    const known = [entry?.lastOffset ?? -1, this.offsetOfMaxTimestamp, this.#lastBatchOffset]
    return known.some(offset => from <= offset && offset < to)
  }

  #hintFor(offset: Offset): ReadPosition | undefined {
    return this.#hints.find(hint => hint.offset === offset)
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
   * Visits batches until `visit` returns false. Returns the position where it stopped.
   * @throws ClusterError CORRUPT, after reporting it
   */
  *scan(
    {
      from,
      minOffset = this.baseOffset,
      readsHeadersOnly,
      usesJournal,
      expectedBytes,
    }: SegmentScan,
    visit: (batch: ScannedBatch) => boolean,
  ): ReadTask<number> {
    const journal = usesJournal ? yield* this.journal.read() : undefined
    const bounds = { ...this.#owner.boundsOf(this), journal }
    const verify = !readsHeadersOnly
    const to = bounds.sizeBytes
    const range = { from, to, minOffset, bounds, verify, mayEndEarly: true, expectedBytes }
    try {
      const { problem, position } = yield* scanBatches(this.file, range, visit)
      if (problem !== null) throw corruptionError(this.file.path, problem, position)
      return position
    } catch (error) {
      const isCorruption = error instanceof ClusterError && error.code === 'CORRUPT'
      throw isCorruption ? this.#owner.reportCorruption(error) : error
    }
  }

  /**
   * Reads what `applyTruncation` needs to truncate the segment at `position`, which must be a batch
   * boundary.
   */
  *planTruncation(position: number): ReadTask<SegmentTruncation> {
    const indexes = yield* this.#owner.readIndexes(this)
    let endOffset = this.baseOffset
    let lastBatchPosition = -1
    yield* this.scan({ from: indexedPositionBefore(indexes, position) }, batch => {
      if (batch.position >= position) return false
      endOffset = batch.header.lastOffset + 1
      lastBatchPosition = batch.position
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
    const journal = yield* this.journal.read()
    return { position, endOffset, lastBatchPosition, journal, ...largest }
  }

  /** Durably truncates the file, then the indexes. */
  applyTruncation(truncation: SegmentTruncation, removesSentBytes: boolean): void {
    const { position, endOffset, maxTimestampMs, offsetOfMaxTimestamp } = truncation
    const indexes = this.#owner.indexesOf(this)
    this.file.truncate(position, removesSentBytes)
    this.journal.resume(truncation.journal, position)
    this.summary = null
    this.#bytesSinceIndexEntry = position - indexedPositionBefore(indexes, position)
    truncateOffsetIndex(indexes.offsets, position)
    indexes.times.truncateTo(timeEntriesBelow(indexes.times, endOffset - this.baseOffset))
    truncateAborted(indexes.aborted, endOffset)
    this.#indexedBytes = position
    this.#lastBatchPosition = truncation.lastBatchPosition
    this.#lastBatchOffset = endOffset - 1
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

function indexedPositionBefore(indexes: SegmentIndexes, position: number): number {
  const { bytes } = indexes.offsets
  const count = indexes.offsets.countWhile(at => int32At(bytes, at + 4) < position)
  return count === 0 ? 0 : int32At(bytes, (count - 1) * offsetEntryBytes + 4)
}
