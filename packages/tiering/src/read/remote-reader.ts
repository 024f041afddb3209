import type { Offset, Steps } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import type { Fetched, FetchLimits, RecordPosition } from '@trimaran/log'
import type { Chunk } from '../format/chunk.ts'
import { isTransientError } from '../operational-error.ts'
import { Catalog, type CatalogMiss, type ChunkLocation } from './catalog.ts'
import { seekBatch, takeBatches, withAborted } from './chunk-batches.ts'
import { ChunkCache } from './chunk-cache.ts'
import { type Cursor, Cursors } from './cursors.ts'
import { Downloads } from './downloads.ts'
import type { ReadContext, RemoteSource } from './source.ts'
import { type TimeQuery, TimeSearch } from './time-search.ts'

export type { RemoteSource } from './source.ts'

/**
 * How much of the cache may be in use after a download that no fetch is blocked on: one for another
 * partition of a fetch, or a read-ahead. The rest stays available to other consumers.
 */
const prefetchFraction = 3 / 4
const readAheadFraction = 1 / 2
/** Read-ahead is this multiple of what a consumer has read, so a single fetch causes none. */
const readAheadFactor = 16
/** Limits the work per fetch if chunks are small. It is three times the default concurrency. */
const readAheadChunksMax = 30

/** A fetch offset that is in the log, but below the local start offset. */
export interface RemotePosition {
  readonly source: RemoteSource
  readonly fetchOffset: Offset
  readonly localStartOffset: Offset
}

/** A partition of a fetch, after an attempt to read it. */
export interface PrefetchPartition {
  readonly hasRecords: boolean
  /** Returns null if it is no longer remote. A position is valid only in the step that got it. */
  readonly position: () => RemotePosition | null
}

/** Every object was read up to `offset`, and none has records at or after the fetch offset. */
interface Exhausted {
  readonly kind: 'exhausted'
  readonly offset: Offset
  /** The last of the batches without records, if there were any. */
  readonly emptyBatch: Uint8Array
}

export type RemoteRead =
  /** The records are a view of a cached chunk, and stay valid until the caller frees them. */
  | { readonly kind: 'records'; readonly fetched: Fetched }
  /** An object is not downloaded yet, with `isRetry` because of a failure. */
  | { readonly kind: 'pending'; readonly isRetry: boolean }
  | { readonly kind: 'failed'; readonly error: ObjectStoreError }
  | Exhausted

type Seek =
  | {
      readonly kind: 'hit'
      readonly target: ChunkLocation
      readonly chunk: Chunk
      readonly at: number
    }
  | { readonly kind: 'miss'; readonly target: ChunkLocation | CatalogMiss }
  | Exhausted

const remoteEndOffsetOf = ({ source, localStartOffset }: RemotePosition): Offset =>
  Math.min(source.log.endOffset, localStartOffset)

/**
 * Serves reads from a cache of remote objects. A fetch never waits here: it calls `read` for each
 * partition and then `prefetch` once, and tries again when a source is woken.
 */
export class RemoteReader {
  readonly #context: ReadContext
  readonly #downloads: Downloads
  readonly #catalog: Catalog
  readonly #chunks: ChunkCache
  readonly #cursors: Cursors
  #lastHitMs = -Infinity

  constructor(context: ReadContext) {
    this.#context = context
    this.#downloads = new Downloads(context)
    this.#catalog = new Catalog(context, this.#downloads)
    this.#chunks = new ChunkCache(context, this.#downloads)
    this.#cursors = new Cursors(context.clock)
  }

  /** The memory of the chunks that are cached or being downloaded. */
  get cachedBytes(): number {
    return this.#chunks.sizeBytes
  }

  /**
   * When a read last made progress or waited for the download quota. Cache hits count, because
   * downloads wait for the memory of chunks that are still being consumed.
   */
  get lastProgressMs(): number {
    if (this.#chunks.isThrottled()) return this.#context.clock.monotonicMs()
    return Math.max(this.#downloads.lastSuccessMs, this.#lastHitMs)
  }

  /** Returns batches of one cached chunk. It starts no download. */
  read(position: RemotePosition, limits: FetchLimits): RemoteRead {
    const { source, fetchOffset } = position
    const cursor = this.#cursors.cursorFor(source, fetchOffset)
    const found = this.#seek(position, cursor)
    if (found.kind === 'exhausted') return found
    if (found.kind === 'miss') {
      const error = this.#downloads.watch(found.target.key, source)
      const hasFailed = error instanceof ObjectStoreError && !isTransientError(error)
      if (hasFailed) return { kind: 'failed', error }
      return { kind: 'pending', isRetry: this.#downloads.hasFailed(found.target.key, source) }
    }
    const { chunk, at, target } = found
    this.#lastHitMs = cursor.usedMs
    const { fetched, nextOffset, isLast } = takeBatches(
      withAborted(chunk, target.aborted),
      at,
      limits,
    )
    const sizeBytes = fetched.records.length
    if (sizeBytes > 0) this.#cursors.save(source, { ...cursor, nextOffset, sizeBytes })
    const isConsumed = isLast || nextOffset >= remoteEndOffsetOf(position)
    this.#chunks.setConsumed(target.key, isConsumed)
    return { kind: 'records', fetched }
  }

  /** True if the cache shows that there are no records from the fetch offset to the local log. */
  isGap(position: RemotePosition): boolean {
    const { source, fetchOffset, localStartOffset } = position
    const found = this.#seek(position, this.#cursors.cursorFor(source, fetchOffset))
    return found.kind === 'exhausted' && found.offset >= localStartOffset
  }

  /** Returns the offset up to which earlier reads at the fetch offset have found no records. */
  gapEndOffset({ source, fetchOffset }: RemotePosition): Offset {
    return this.#cursors.cursorFor(source, fetchOffset).offset
  }

  /**
   * Starts downloads for the remote partitions of a fetch, in order. Only a fetch with nothing to
   * read may queue for memory, and only for one chunk. A consumer of more partitions than the cache
   * has chunks therefore finishes the cached ones instead of evicting them.
   */
  *prefetch(partitions: readonly PrefetchPartition[]): Steps {
    const missing: PrefetchPartition[] = []
    const active: PrefetchPartition[] = []
    let isBlocked = true
    for (const partition of partitions) {
      const next = this.#nextObject(partition)
      // A chunk that was just read to its end may be evicted already, and is not needed again.
      if (partition.hasRecords || next?.isRequested === true) isBlocked = false
      else if (next !== null) missing.push(partition)
      if (next !== null && 'entry' in next.target && next.cursor.sequentialBytes > 0)
        active.push(partition)
      yield
    }
    for (const partition of missing) {
      const next = this.#nextObject(partition)
      if (next?.isRequested === false) {
        if (!isBlocked && !this.#canPrefetch(next.target, prefetchFraction)) return
        this.#download(next.position.source, next.target)
      }
      if (next !== null) isBlocked = false
      yield
    }
    const bytesMax = (this.#chunks.bytesMax * readAheadFraction) / partitions.length
    for (const partition of active) {
      const next = this.#nextObject(partition)
      if (next !== null && 'entry' in next.target) {
        const sizeBytes = Math.min(next.cursor.sequentialBytes * readAheadFactor, bytesMax)
        this.#readAhead(next.position, next.target.entry.endOffset, sizeBytes)
      }
      yield
    }
  }

  /** Returns the object that the partition's next read needs, unless none can be downloaded. */
  #nextObject(partition: PrefetchPartition) {
    const position = this.#context.isStopped() ? null : partition.position()
    if (position === null) return null
    const { source, fetchOffset } = position
    const cursor = this.#cursors.cursorFor(source, fetchOffset)
    if (cursor.offset >= remoteEndOffsetOf(position)) return null
    const target = this.#catalog.locate(source, cursor.offset)
    const state = this.#stateOf(source, target)
    if (state instanceof ObjectStoreError) return null
    return { position, cursor, target, isRequested: state !== null }
  }

  /** Rejects with an `ObjectStoreError` if an object that could hold the match is unreadable. */
  search(source: RemoteSource, query: TimeQuery): Promise<RecordPosition | null> {
    return new TimeSearch(this.#catalog, this.#chunks, source, query).run()
  }

  /**
   * Finds the first batch with records at or after the cursor, using only the cache. It saves its
   * progress through offsets without records, which may span more chunks than the cache holds.
   */
  #seek(position: RemotePosition, cursor: Cursor): Seek {
    const { source } = position
    while (cursor.offset < remoteEndOffsetOf(position)) {
      const target = this.#catalog.locate(source, cursor.offset)
      if (!('entry' in target)) return { kind: 'miss', target }
      if (target.entry.sizeBytes > 0) {
        const chunk = this.#chunks.get(target.key)
        if (chunk === undefined) return { kind: 'miss', target }
        const { position: at, emptyBatch } = seekBatch(chunk, cursor.offset)
        if (at < chunk.records.length) return { kind: 'hit', target, chunk, at }
        if (emptyBatch.length > 0) cursor.emptyBatch = new Uint8Array(emptyBatch)
        this.#chunks.setConsumed(target.key, true)
      }
      cursor.offset = target.entry.endOffset
      this.#cursors.save(source, cursor)
    }
    return { kind: 'exhausted', offset: cursor.offset, emptyBatch: cursor.emptyBatch }
  }

  /**
   * Indexes are requested first and twice as far ahead as chunks, so that the downloads do not
   * pause at the end of a segment.
   */
  #readAhead(position: RemotePosition, from: Offset, sizeBytes: number): void {
    const { source } = position
    const missingChunks: ChunkLocation[] = []
    let offset = from
    let distanceBytes = 0
    for (let count = 0; count < readAheadChunksMax; count++) {
      if (distanceBytes >= 2 * sizeBytes || offset >= remoteEndOffsetOf(position)) break
      const target = this.#catalog.locate(source, offset)
      if ('entry' in target) {
        const isWithinReadAhead = distanceBytes < sizeBytes && target.entry.sizeBytes > 0
        if (isWithinReadAhead && this.#stateOf(source, target) === null) missingChunks.push(target)
      } else if (this.#downloads.hasIdleSlot) this.#download(source, target)
      const extent = 'entry' in target ? target.entry : target.segment
      if (extent === null) break
      offset = extent.endOffset
      distanceBytes += extent.sizeBytes
    }
    for (const chunk of missingChunks) {
      if (!this.#canPrefetch(chunk, readAheadFraction)) return
      this.#download(source, chunk)
    }
  }

  #stateOf(
    source: RemoteSource,
    { key }: ChunkLocation | CatalogMiss,
  ): 'cached' | 'pending' | ObjectStoreError | null {
    return this.#chunks.get(key) === undefined ? this.#downloads.watch(key, source) : 'cached'
  }

  #canPrefetch(target: ChunkLocation | CatalogMiss, fraction: number): boolean {
    return this.#chunks.canPrefetch('entry' in target ? target.entry.sizeBytes : 0, fraction)
  }

  #download(source: RemoteSource, target: ChunkLocation | CatalogMiss): void {
    if ('entry' in target) this.#chunks.request(source, target)
    else this.#downloads.start(target.key, source, target.load)
  }
}
