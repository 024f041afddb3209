import type { ServingDisk, Offset } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import { type SegmentFileKind, segmentFilePath } from '../directory/file-names.ts'
import { LruSizes } from '../lru-sizes.ts'
import { IndexEntries } from './index-entries.ts'
import { offsetEntryBytes } from './offset-index.ts'
import { type ReadTask, readWholeFile } from './reading.ts'
import { timeEntryBytes } from './time-index.ts'
import { abortedEntryBytes } from './transaction-index.ts'

export interface SegmentIndexes {
  readonly offsets: IndexEntries
  readonly times: IndexEntries
  readonly aborted: IndexEntries
}

/**
 * The state of a segment and the checksums of its indexes when it was sealed or closed, stored in
 * the producer snapshot at the segment's end offset. An index file that does not match is rebuilt,
 * so index corruption never affects a response.
 */
export interface SegmentSummary {
  readonly baseOffset: Offset
  readonly sizeBytes: number
  readonly maxTimestampMs: number
  readonly offsetOfMaxTimestamp: Offset
  readonly bytesSinceIndexEntry: number
  /** A rebuild must use the original index interval, or the checksums would not match. */
  readonly indexIntervalBytes: number
  readonly offsetsCrc: number
  readonly timesCrc: number
  readonly abortedCrc: number
}

export function emptyIndexes(directory: string, baseOffset: Offset): SegmentIndexes {
  const empty = (kind: SegmentFileKind, entryBytes: number): IndexEntries =>
    IndexEntries.empty(segmentFilePath(directory, baseOffset, kind), entryBytes, {
      createsFileIfEmpty: kind !== 'txnindex',
    })
  return {
    offsets: empty('index', offsetEntryBytes),
    times: empty('timeindex', timeEntryBytes),
    aborted: empty('txnindex', abortedEntryBytes),
  }
}

/** Returns null if one of the files does not match the summary. */
export function* loadIndexes(
  disk: ServingDisk,
  directory: string,
  summary: SegmentSummary,
): ReadTask<SegmentIndexes | null> {
  function* load(
    kind: SegmentFileKind,
    entryBytes: number,
    crc: number,
  ): ReadTask<IndexEntries | null> {
    const path = segmentFilePath(directory, summary.baseOffset, kind)
    const bytes = (yield* readWholeFile(disk, path)) ?? new Uint8Array(0)
    return crc32c(bytes, 0, bytes.length) === crc
      ? IndexEntries.fromFile(path, entryBytes, bytes)
      : null
  }
  const offsets = yield* load('index', offsetEntryBytes, summary.offsetsCrc)
  const times = yield* load('timeindex', timeEntryBytes, summary.timesCrc)
  const aborted = yield* load('txnindex', abortedEntryBytes, summary.abortedCrc)
  if (offsets === null || times === null || aborted === null) return null
  return { offsets, times, aborted }
}

export function writeIndexes(disk: ServingDisk, indexes: SegmentIndexes): void {
  indexes.offsets.write(disk)
  indexes.times.write(disk)
  indexes.aborted.write(disk)
}

export function isDirty(indexes: SegmentIndexes): boolean {
  return indexes.offsets.isDirty || indexes.times.isDirty || indexes.aborted.isDirty
}

export function indexBytes(indexes: SegmentIndexes): number {
  const { offsets, times, aborted } = indexes
  return offsets.capacityBytes + times.capacityBytes + aborted.capacityBytes
}

export function contentCrc(entries: IndexEntries): number {
  const { content } = entries
  return crc32c(content, 0, content.length)
}

/** Tracks loaded indexes against a memory budget, and evicts the least recently used ones. */
export class LoadedIndexes<Owner extends object> {
  readonly #bytesMax: number
  readonly #unload: (owner: Owner) => void
  readonly #sizes = new LruSizes<Owner>()

  constructor(bytesMax: number, unload: (owner: Owner) => void) {
    this.#bytesMax = bytesMax
    this.#unload = unload
  }

  touch(owner: Owner, sizeBytes: number): void {
    this.#sizes.touch(owner, sizeBytes)
    while (this.#sizes.totalBytes > this.#bytesMax) {
      const { oldest = owner } = this.#sizes
      if (oldest === owner) return
      this.forget(oldest)
      this.#unload(oldest)
    }
  }

  forget(owner: Owner): void {
    this.#sizes.delete(owner)
  }
}
