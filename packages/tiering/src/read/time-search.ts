import { ClusterError, type Offset } from '@trimaran/common'
import type { RecordPosition } from '@trimaran/log'
import { decodeStoredRecords } from '@trimaran/log/stored-records'
import { type BatchHeader, forEachBatch } from '@trimaran/protocol'
import { chunkKey } from '../format/keys.ts'
import type { Extent, SegmentEntry } from '../format/manifest.ts'
import { type Catalog, isPage } from './catalog.ts'
import type { ChunkCache } from './chunk-cache.ts'
import type { RemoteSource } from './source.ts'

export interface TimeQuery {
  /** Finds the first record at or after this time, or the first with the largest timestamp. */
  readonly target: number | 'largest'
  readonly localStartOffset: Offset
  /** The result for the local log. It is returned unless a remote record is a better match. */
  readonly localMatch: RecordPosition | null
}

/**
 * Looks up an offset by timestamp in the remote log. It descends through pages, segments, chunks
 * and batches by their largest timestamps. Those are only upper bounds, because the record may have
 * been deleted, so the search can backtrack.
 */
export class TimeSearch {
  readonly #catalog: Catalog
  readonly #chunks: ChunkCache
  readonly #source: RemoteSource
  readonly #query: TimeQuery
  #best: RecordPosition | null

  constructor(catalog: Catalog, chunks: ChunkCache, source: RemoteSource, query: TimeQuery) {
    this.#catalog = catalog
    this.#chunks = chunks
    this.#source = source
    this.#query = query
    this.#best = query.localMatch
  }

  async run(): Promise<RecordPosition | null> {
    const { startOffset, retentionTimestampMs } = this.#source.log
    // `retentionTimestampMs` is an upper bound of the remote timestamps, unless it was clamped. A
    // lookup of a later time therefore needs no download, and works during a store outage.
    const isClamped = retentionTimestampMs === Number.MAX_SAFE_INTEGER
    if (isClamped || this.#isBetter(startOffset, retentionTimestampMs))
      await this.#searchEntries(await this.#catalog.manifest(this.#source))
    return this.#best
  }

  async #searchEntries(entries: readonly SegmentEntry[]): Promise<void> {
    for (const entry of this.#candidates(entries)) {
      if (isPage(entry)) await this.#searchEntries(await this.#catalog.page(this.#source, entry))
      else await this.#searchSegment(entry)
    }
  }

  async #searchSegment(segment: SegmentEntry): Promise<void> {
    const index = await this.#catalog.index(this.#source, segment)
    for (const entry of this.#candidates(index)) {
      const key = chunkKey(segment.key, index.indexOf(entry))
      await this.#chunks.visit(this.#source, { key, entry }, ({ records }) =>
        this.#searchBatches(records),
      )
    }
  }

  #searchBatches(records: Uint8Array): void {
    const batches: (Extent & { readonly header: BatchHeader; readonly at: number })[] = []
    forEachBatch(records, (header, at) => {
      const { baseOffset, lastOffset, sizeBytes, maxTimestampMs, recordCount } = header
      if (recordCount === 0) return
      batches.push({ baseOffset, endOffset: lastOffset + 1, sizeBytes, maxTimestampMs, header, at })
    })
    for (const { header, at, sizeBytes } of this.#candidates(batches)) {
      const batch = records.subarray(at, at + sizeBytes)
      for (const { offset, timestampMs } of recordTimestamps(batch, header)) {
        if (offset >= this.#source.log.startOffset && this.#isBetter(offset, timestampMs))
          this.#best = { offset, timestampMs, leaderEpoch: header.partitionLeaderEpoch }
      }
    }
  }

  /** Yields the extents that can still improve the result, the most promising first. */
  *#candidates<T extends Extent>(extents: readonly T[]): Generator<T> {
    const { target, localStartOffset } = this.#query
    const ordered =
      target === 'largest'
        ? extents.toSorted((a, b) => b.maxTimestampMs - a.maxTimestampMs)
        : extents
    for (const extent of ordered) {
      const { baseOffset, endOffset, maxTimestampMs } = extent
      if (endOffset <= this.#source.log.startOffset || baseOffset >= localStartOffset) continue
      if (this.#isBetter(baseOffset, maxTimestampMs)) yield extent
    }
  }

  #isBetter(offset: Offset, timestampMs: number): boolean {
    const { target } = this.#query
    const best = this.#best
    if (target !== 'largest') return timestampMs >= target && offset < (best?.offset ?? Infinity)
    if (best === null) return timestampMs >= 0
    return timestampMs === best.timestampMs ? offset < best.offset : timestampMs > best.timestampMs
  }
}

/**
 * As in a local search, falls back to the header's offset and timestamp if the batch cannot be
 * decompressed.
 */
function recordTimestamps(
  batch: Uint8Array,
  header: BatchHeader,
): readonly Pick<RecordPosition, 'offset' | 'timestampMs'>[] {
  try {
    return decodeStoredRecords(batch)
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'CORRUPT') throw error
    return [{ offset: header.baseOffset, timestampMs: header.maxTimestampMs }]
  }
}
