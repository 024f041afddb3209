/**
 * Compares a local log or an unreferenced segment with the uploaded records by batch checksums. Two
 * histories that start from one disk snapshot assign the same leader epochs, so epochs cannot
 * distinguish them.
 */
import { ClusterError, type Offset } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { offsetAfter, type PartitionLog } from '@trimaran/log'
import { readForUpload } from '@trimaran/log/tiering'
import { orLoss } from '../audit/check.ts'
import type { OffsetRange } from '../deletion/rule.ts'
import { readChunk } from '../format/chunk.ts'
import { corruptObject } from '../format/document.ts'
import { chunkKey } from '../format/keys.ts'
import {
  type Extent,
  type Manifest,
  readIndex,
  readPage,
  type SegmentEntry,
} from '../format/manifest.ts'
import { matchBatches } from './match-batches.ts'

type SegmentList = Pick<Manifest, 'log' | 'pages' | 'segments'>

/** Unconfirmed if nothing differs, but compaction or a salvage has changed a batch. */
type BatchMatch = 'same' | 'different' | 'unconfirmed'

const readBytesMax = 1024 * 1024

export type LogComparison =
  | { readonly kind: 'different'; readonly offset: Offset }
  | {
      /** Unconfirmed if nothing differs, but compaction on either side hides the last batches. */
      readonly kind: 'same' | 'unconfirmed'
      /** True if the chunks that were read lack a local batch. */
      readonly hasUniqueRecords: boolean
    }

/**
 * Finds the first offset in [from, to) at which the records may differ. Histories do not converge
 * again, so equal logs cost one chunk, and others a binary search. It rejects if lost objects leave
 * the result open.
 */
export async function findFirstDifference(
  store: ObjectStore,
  manifest: Manifest,
  log: PartitionLog,
  [from, to]: readonly [Offset, Offset],
): Promise<LogComparison> {
  let matchedEnd: Offset | null = null
  let hasUniqueRecords = false
  let isDifferent = false
  let loss: ObjectStoreError | null = null
  let [low, high] = [from, to]
  while (low < high) {
    const offset: Offset = isDifferent ? Math.floor((low + high) / 2) : high - 1
    const { entry, records } = await readChunkAt(store, manifest, offset)
    const [start, end] = [Math.max(low, entry.baseOffset), Math.min(high, entry.endOffset)]
    if (records instanceof ObjectStoreError) {
      loss = records
      // The difference may begin in the lost records.
      if (isDifferent) matchedEnd = start
    } else if (records.length > 0) {
      // An empty chunk stands for records that were lost before their upload, and proves nothing.
      const found = await compareChunk(log, records, start, end)
      isDifferent ||= found.isDifferent
      hasUniqueRecords ||= found.hasUniqueRecords
      if (found.matchedEnd >= end) low = end
      else matchedEnd = found.matchedEnd
      if (found.matchedEnd > start && !isDifferent) break
    }
    if (low < end) high = start
  }
  if (isDifferent) return { kind: 'different', offset: matchedEnd ?? from }
  if (loss !== null) throw loss
  return { kind: matchedEnd === null ? 'same' : 'unconfirmed', hasUniqueRecords }
}

/**
 * Checks that the manifest lists the same batches in [from, to) as the segment's surviving chunks.
 * The result is unknown if listed objects are lost.
 */
export async function compareSegment(
  store: ObjectStore,
  manifest: SegmentList,
  segment: SegmentEntry,
  [from, to]: readonly [Offset, Offset],
): Promise<BatchMatch | 'unknown'> {
  let result: BatchMatch = 'same'
  for (const [index, entry] of (await readIndex(store, segment)).entries()) {
    const [start, end] = [Math.max(from, entry.baseOffset), Math.min(to, entry.endOffset)]
    if (start >= end) continue
    const chunk = await orLoss(() => readChunk(store, chunkKey(segment.key, index), entry))
    if (chunk instanceof ObjectStoreError) continue
    for (let offset = start; offset < end;) {
      const listed = await readChunkAt(store, manifest, offset)
      if (listed.records instanceof ObjectStoreError) return 'unknown'
      const next = Math.min(end, listed.entry.endOffset)
      const match = compareRecords(chunk.records, listed.records, offset, next)
      if (match === 'different') return match
      if (match === 'unconfirmed') result = match
      offset = next
    }
  }
  return result
}

function compareRecords(
  batches: Uint8Array,
  copy: Uint8Array,
  from: Offset,
  to: Offset,
): BatchMatch {
  if (Buffer.compare(copy, batches) === 0) return 'same'
  let result: BatchMatch = 'same'
  for (const { match } of matchBatches(batches, copy, from, to)) {
    // An empty chunk stands for lost records, because compaction leaves at least an empty batch.
    if (match === 'different' || copy.length === 0) return 'different'
    if (match !== 'same') result = 'unconfirmed'
  }
  return result
}

async function readChunkAt(store: ObjectStore, manifest: SegmentList, offset: Offset) {
  const covers = (each: Extent): boolean => each.baseOffset <= offset && offset < each.endOffset
  const page = manifest.pages.find(covers)
  const segments = page ? await orLoss(() => readPage(store, page)) : manifest.segments
  if (segments instanceof ObjectStoreError) return { entry: page as Extent, records: segments }
  const segment = segments.find(covers)
  const chunks = segment ? await orLoss(() => readIndex(store, segment)) : []
  if (chunks instanceof ObjectStoreError) return { entry: segment as Extent, records: chunks }
  const entry = chunks.find(covers)
  if (segment === undefined || entry === undefined)
    throw corruptObject(store.location + manifest.log.manifestKey, `lacks offset ${offset}`)
  const key = chunkKey(segment.key, chunks.indexOf(entry))
  return { entry, records: await orLoss(async () => (await readChunk(store, key, entry)).records) }
}

/**
 * Returns the range that spans the log's batches in [from, to) that were not uploaded, or null. A
 * rewritten batch does not count, because a salvage drops only whole batches.
 */
export async function findUniqueRecords(
  log: PartitionLog,
  uploaded: Uint8Array,
  from: Offset,
  to: Offset,
): Promise<OffsetRange | null> {
  let unique: OffsetRange | null = null
  for await (const matches of matchLog(log, uploaded, from, to))
    for (const { header, match } of matches)
      if (match === 'absent' || match === 'different')
        unique = spanOf(unique, { baseOffset: header.baseOffset, endOffset: header.lastOffset + 1 })
  return unique
}

/** True if the log has other batches than `uploaded` at the same offsets of the range. */
export async function contradictsLog(
  log: PartitionLog,
  uploaded: Uint8Array,
  { baseOffset, endOffset }: OffsetRange,
): Promise<boolean> {
  const from = Math.max(baseOffset, log.logStartOffset)
  const to = Math.min(endOffset, log.logEndOffset)
  return (await compareChunk(log, uploaded, from, to)).isDifferent
}

/** Returns the smallest range that covers both. */
export const spanOf = (a: OffsetRange | null, b: OffsetRange | null): OffsetRange | null =>
  a && b
    ? {
        baseOffset: Math.min(a.baseOffset, b.baseOffset),
        endOffset: Math.max(a.endOffset, b.endOffset),
      }
    : (a ?? b)

/** Yields the matches of each read, so that no batch costs a promise. */
async function* matchLog(log: PartitionLog, uploaded: Uint8Array, from: Offset, to: Offset) {
  for (let offset = from; offset < to;) {
    // A differing batch may extend beyond `to`.
    const batches = await readForUpload(log, offset, log.logEndOffset, readBytesMax)
    if (batches === null)
      throw new ClusterError('DISK_FAILED', `${log.directory} changed during a read.`)
    if (batches.length === 0) break
    yield matchBatches(batches, uploaded, offset, to)
    offset = offsetAfter(batches, offset)
  }
}

interface ChunkComparison {
  isDifferent: boolean
  hasUniqueRecords: boolean
  /** The end of the last matching batch, which confirms the history of all earlier ones. */
  matchedEnd: Offset
}

/** Stops at the first difference. */
async function compareChunk(
  log: PartitionLog,
  uploaded: Uint8Array,
  from: Offset,
  to: Offset,
): Promise<ChunkComparison> {
  const result: ChunkComparison = { isDifferent: false, hasUniqueRecords: false, matchedEnd: from }
  for await (const matches of matchLog(log, uploaded, from, to)) {
    for (const { header, match } of matches) {
      if (match === 'same') result.matchedEnd = header.lastOffset + 1
      else if (match !== 'different') result.hasUniqueRecords = true
      else
        return {
          ...result,
          isDifferent: true,
          matchedEnd: Math.min(result.matchedEnd, header.baseOffset),
        }
    }
  }
  return result
}
