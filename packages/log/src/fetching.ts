/**
 * Reads the batches for a fetch request from a log. Generators yield their disk reads, so that they
 * can run blocking or asynchronously.
 */
import { emptyBytes, type Offset, type ProducerId, isBytes } from '@trimaran/common'
import {
  batchBaseOffset,
  batchSizeBytes,
  isTransactionalBatch,
  readBatchHeader,
} from '@trimaran/protocol'
import { withoutEmptyBatches } from './empty-batches.ts'
import type { LogState } from './log-state.ts'
import { findAbortedTransactions } from './segment/aborted-lookup.ts'
import type { ReadTask } from './segment/reading.ts'
import { regionFinderFor, type RegionOptions } from './segment/region-finder.ts'
import { regionBytesMin, type SegmentRegion } from './segment/segment-region.ts'
import type { ReadLimits } from './segment/segment.ts'

export interface FetchLimits extends ReadLimits {
  /**
   * A replica gets every batch. For consumers, empty batches are skipped, and read_committed also
   * needs the aborted transactions.
   */
  readonly reader: 'replica' | 'readUncommitted' | 'readCommitted'
}

export interface RegionFetchLimits extends FetchLimits, RegionOptions {
  /** Allows returning a large result as a file region, for zero-copy transfer. */
  readonly allowsRegion: boolean
  /** Called if the result is not a region. Returns how much of `maxBytes` fits into memory. */
  readonly reserveMemory?: () => number
}

/** Complete batches, in memory or in a range of a segment file. */
export type FetchedRecords = Uint8Array | SegmentRegion

export interface Fetched<Records extends FetchedRecords = Uint8Array> {
  /** Bytes may be a shared view, so do not modify them. */
  readonly records: Records
  /**
   * The aborted transactions that overlap these batches. Null unless the reader is read_committed.
   */
  readonly abortedTransactions: { producerId: ProducerId; firstOffset: Offset }[] | null
}

export const emptyFetchResult = ({ reader }: Pick<FetchLimits, 'reader'>): Fetched => ({
  records: emptyBytes,
  abortedTransactions: reader === 'readCommitted' ? [] : null,
})

/** Returns true if `readFetch` needs no disk read. */
export function isInMemory(
  state: LogState,
  offset: Offset,
  reader: FetchLimits['reader'],
): boolean {
  if (state.tailCache?.contains(offset, reader === 'replica' ? reader : 'consumer') !== true)
    return false
  const { segments } = state
  if (reader !== 'readCommitted') return true
  for (
    let segmentIndex = segments.floorIndex(offset);
    segmentIndex < segments.all.length - 1;
    segmentIndex++
  )
    if (segments.at(segmentIndex).indexes === null) return false
  return true
}

/**
 * Like `readFetch`, but returns a file region if that is allowed and the result is large enough. It
 * returns nothing if the log's version has changed or the offset was deleted since the fetch began.
 */
export function* readFetchAtVersion(
  state: LogState,
  version: number,
  offset: Offset,
  limits: FetchLimits & Partial<RegionFetchLimits>,
): ReadTask<Fetched<FetchedRecords>> {
  if (offset < state.logStartOffset || state.segments.version !== version)
    return emptyFetchResult(limits)
  const region = limits.allowsRegion === true ? yield* findRegion(state, offset, limits) : null
  if (limits.isReadahead === true) return emptyFetchResult(limits)
  if (region === null) {
    const maxBytes = limits.reserveMemory?.() ?? limits.maxBytes
    if (maxBytes === 0 && !limits.minOneBatch) return emptyFetchResult(limits)
    return yield* readFetch(state, offset, { ...limits, maxBytes })
  }
  const abortedTransactions =
    limits.reader === 'readCommitted'
      ? yield* findAbortedTransactions(state.segments, offset, region.nextOffset)
      : null
  return { records: region, abortedTransactions }
}

export function* readFetch(
  state: LogState,
  offset: Offset,
  limits: FetchLimits,
): ReadTask<Fetched> {
  const { segments } = state
  const isReplica = limits.reader === 'replica'
  // The tail cache holds only what this replica appended as the leader, so no empty batches.
  const records =
    state.tailCache?.read(offset, limits, isReplica ? 'replica' : 'consumer') ??
    (yield* isReplica ? segments.read(offset, limits) : readForConsumer(state, offset, limits))
  if (limits.reader !== 'readCommitted') return { records, abortedTransactions: null }
  // Many clients default to read_committed, so avoid the index lookup for non-transactional
  // batches.
  const last = lastTransactionalOffset(records)
  const abortedTransactions =
    last < 0 ? [] : yield* findAbortedTransactions(segments, offset, last + 1)
  return { records, abortedTransactions }
}

/** Reads on past empty batches. If nothing can follow them, returns the last one. */
function* readForConsumer(
  state: LogState,
  offset: Offset,
  limits: ReadLimits,
): ReadTask<Uint8Array> {
  const { segments } = state
  let records = yield* segments.read(offset, limits)
  let next = endOffsetIfAllEmpty(records)
  for (; next !== null && next < limits.endOffset; next = endOffsetIfAllEmpty(records)) {
    const nextRecords =
      state.tailCache?.read(next, limits, 'consumer') ?? (yield* segments.read(next, limits))
    if (nextRecords.length === 0) break
    records = nextRecords
  }
  return withoutEmptyBatches(records, next ?? limits.endOffset)
}

function* findRegion(
  { segments, log }: LogState,
  offset: Offset,
  limits: ReadLimits & Partial<RegionFetchLimits>,
): ReadTask<SegmentRegion | null> {
  // With a sparse index, finding the end of a region would read most of it.
  if (log.config.indexIntervalBytes > regionBytesMin) return null
  const finder = regionFinderFor(segments, segments.at(Math.max(0, segments.floorIndex(offset))))
  return finder && (yield* finder.find(offset, limits))
}

/** Returns the base offset of the last transactional batch, or −1 if there is none. */
function lastTransactionalOffset(batches: Uint8Array): Offset {
  let lastPosition = -1
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position)) {
    if (isTransactionalBatch(batches, position)) lastPosition = position
  }
  return lastPosition < 0 ? -1 : batchBaseOffset(batches, lastPosition)
}

/**
 * Returns the end offset of batches that compaction has emptied. Returns null if any has records or
 * there are no batches.
 */
export function endOffsetIfAllEmpty(batches: FetchedRecords): Offset | null {
  // A region has no empty batches.
  if (!isBytes(batches)) return null
  let endOffset: Offset | null = null
  for (let position = 0; position < batches.length;) {
    const { recordCount, sizeBytes, lastOffset } = readBatchHeader(batches, position)
    if (recordCount > 0) return null
    endOffset = lastOffset + 1
    position += sizeBytes
  }
  return endOffset
}

/** Returns the next fetch offset after these batches, which were read from `offset`. */
export function offsetAfter(batches: FetchedRecords, offset: Offset): Offset {
  if (!isBytes(batches)) return batches.nextOffset
  let last = -1
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position))
    last = position
  return last < 0 ? offset : readBatchHeader(batches, last).lastOffset + 1
}

/**
 * Returns the leading batches that fit in `maxBytes`, for a response with less space than the
 * batches were read for.
 */
export function batchesWithin(
  batches: Uint8Array,
  { maxBytes, minOneBatch }: Pick<ReadLimits, 'maxBytes' | 'minOneBatch'>,
): Uint8Array {
  if (batches.length <= maxBytes) return batches
  let end = 0
  while (end < batches.length) {
    const next = end + batchSizeBytes(batches, end)
    if (next > maxBytes && !(minOneBatch && end === 0)) break
    end = next
  }
  return end === 0 ? emptyBytes : batches.subarray(0, end)
}
