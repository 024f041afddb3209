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
import { type BatchMatch, matchBatches } from './match-batches.ts'

type SegmentList = Pick<Manifest, 'log' | 'pages' | 'segments'>

const readBytesMax = 1024 * 1024

/**
 * Returns the first offset in [from, to) at which the records may differ, or null. Histories do not
 * converge again, so equal logs cost one chunk, and others a binary search. The result is
 * unconfirmed if nothing differs, but compaction hides the last batches. It rejects if lost objects
 * leave the result open.
 */
export async function findFirstDifference(
  store: ObjectStore,
  manifest: Manifest,
  log: PartitionLog,
  [from, to]: readonly [Offset, Offset],
): Promise<Offset | 'unconfirmed' | null> {
  let unmatchedOffset: Offset | null = null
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
      if (isDifferent) unmatchedOffset = start
    } else if (records.length > 0) {
      // An empty chunk stands for records that were lost before their upload, and proves nothing.
      const found = await compareChunk(log, records, start, end)
      isDifferent ||= found.isDifferent
      if (found.hasMatch && found.unmatchedOffset === null) low = end
      else unmatchedOffset = found.unmatchedOffset ?? (isDifferent ? end : unmatchedOffset)
      if (found.hasMatch && !isDifferent) break
    }
    if (low < end) high = start
  }
  if (isDifferent) return unmatchedOffset
  if (loss !== null) throw loss
  return unmatchedOffset === null ? null : 'unconfirmed'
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
    const chunk = await orLoss(readChunk(store, chunkKey(segment.key, index), entry))
    if (chunk instanceof ObjectStoreError) continue
    for (let offset = start; offset < end;) {
      const listed = await readChunkAt(store, manifest, offset)
      if (listed.records instanceof ObjectStoreError) return 'unknown'
      const next = Math.min(end, listed.entry.endOffset)
      const match = compareBatches(chunk.records, listed.records, offset, next)
      if (match === 'different') return match
      if (match === 'unconfirmed') result = match
      offset = next
    }
  }
  return result
}

function compareBatches(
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
    if (match === 'unconfirmed') result = match
  }
  return result
}

async function readChunkAt(store: ObjectStore, manifest: SegmentList, offset: Offset) {
  const covers = (each: Extent): boolean => each.baseOffset <= offset && offset < each.endOffset
  const page = manifest.pages.find(covers)
  const segments = page ? await orLoss(readPage(store, page)) : manifest.segments
  if (segments instanceof ObjectStoreError) return { entry: page as Extent, records: segments }
  const segment = segments.find(covers)
  const chunks = segment ? await orLoss(readIndex(store, segment)) : []
  if (chunks instanceof ObjectStoreError) return { entry: segment as Extent, records: chunks }
  const entry = chunks.find(covers)
  if (segment === undefined || entry === undefined)
    throw corruptObject(store.location + manifest.log.manifestKey, `lacks offset ${offset}`)
  const chunk = readChunk(store, chunkKey(segment.key, chunks.indexOf(entry)), entry)
  return { entry, records: await orLoss(chunk.then(({ records }) => records)) }
}

interface ChunkComparison {
  hasMatch: boolean
  isDifferent: boolean
  /** The first local batch after the last matching one. A match confirms all earlier batches. */
  unmatchedOffset: Offset | null
}

/** Stops at the first difference. */
async function compareChunk(
  log: PartitionLog,
  uploaded: Uint8Array,
  from: Offset,
  to: Offset,
): Promise<ChunkComparison> {
  const result: ChunkComparison = { hasMatch: false, isDifferent: false, unmatchedOffset: null }
  for (let offset = from; offset < to;) {
    // A differing batch may extend beyond `to`.
    const batches = await readForUpload(log, offset, log.logEndOffset, readBytesMax)
    if (batches === null)
      throw new ClusterError('DISK_FAILED', `${log.directory} changed during a read.`)
    if (batches.length === 0) break
    for (const { baseOffset, match } of matchBatches(batches, uploaded, offset, to)) {
      result.hasMatch ||= match === 'same'
      result.unmatchedOffset = match === 'same' ? null : (result.unmatchedOffset ?? baseOffset)
      if (match === 'different') return { ...result, isDifferent: true }
    }
    offset = offsetAfter(batches, offset)
  }
  return result
}
