/**
 * Compares a local log or an unreferenced segment with the uploaded records by batch checksums. Two
 * histories that start from one disk snapshot assign the same leader epochs, so epochs cannot
 * distinguish them.
 */
import { ClusterError, type Offset } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import type { PartitionLog } from '@trimaran/log'
import { readForUpload } from '@trimaran/log/tiering'
import { type BatchHeader, batchSizeBytes, readBatchHeader } from '@trimaran/protocol'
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

type SegmentList = Pick<Manifest, 'log' | 'pages' | 'segments'>

const readBytesMax = 1024 * 1024

function* headersOf(batches: Uint8Array): Generator<BatchHeader> {
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position))
    yield readBatchHeader(batches, position)
}

/**
 * Returns the first offset in [from, to) at which the records differ, or null. Histories do not
 * converge again, so equal logs cost one chunk, and others a binary search. It rejects if lost
 * objects leave the result open.
 */
export async function findFirstDifference(
  store: ObjectStore,
  manifest: Manifest,
  log: PartitionLog,
  [from, to]: readonly [Offset, Offset],
): Promise<Offset | null> {
  let difference: Offset | null = null
  let loss: ObjectStoreError | null = null
  let [low, high] = [from, to]
  while (low < high) {
    const offset: Offset = difference === null ? high - 1 : Math.floor((low + high) / 2)
    const { entry, records } = await readChunkAt(store, manifest, offset)
    const [start, end] = [Math.max(low, entry.baseOffset), Math.min(high, entry.endOffset)]
    if (records instanceof ObjectStoreError) {
      loss = records
      // The difference may begin in the lost records.
      if (difference !== null) difference = start
    } else if (records.length > 0) {
      // An empty chunk stands for records that were lost before their upload, and proves nothing.
      const found = await compareChunk(log, records, start, end)
      if (found === null) low = end
      else difference = found
    }
    if (low < end) high = start
  }
  if (difference === null && loss !== null) throw loss
  return difference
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
): Promise<'same' | 'different' | 'unknown'> {
  for (const [index, entry] of (await readIndex(store, segment)).entries()) {
    const [start, end] = [Math.max(from, entry.baseOffset), Math.min(to, entry.endOffset)]
    if (start >= end) continue
    const chunk = await orLoss(readChunk(store, chunkKey(segment.key, index), entry))
    if (chunk instanceof ObjectStoreError) continue
    for (let offset = start; offset < end;) {
      const listed = await readChunkAt(store, manifest, offset)
      if (listed.records instanceof ObjectStoreError) return 'unknown'
      const next = Math.min(end, listed.entry.endOffset)
      if (!containsBatches(listed.records, chunk.records, offset, next)) return 'different'
      offset = next
    }
  }
  return 'same'
}

function containsBatches(copy: Uint8Array, batches: Uint8Array, from: Offset, to: Offset): boolean {
  if (Buffer.compare(copy, batches) === 0) return true
  const checksums = checksumsOf(copy)
  for (const { baseOffset, lastOffset, crc } of headersOf(batches))
    if (lastOffset >= from && baseOffset < to && checksums.get(baseOffset) !== crc) return false
  return true
}

const checksumsOf = (batches: Uint8Array): Map<Offset, number> =>
  new Map(Array.from(headersOf(batches), each => [each.baseOffset, each.crc]))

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

async function compareChunk(
  log: PartitionLog,
  uploaded: Uint8Array,
  from: Offset,
  to: Offset,
): Promise<Offset | null> {
  const checksums = checksumsOf(uploaded)
  for (let offset = from; offset < to;) {
    // A differing batch may extend beyond `to`.
    const batches = await readForUpload(log, offset, log.logEndOffset, readBytesMax)
    if (batches === null)
      throw new ClusterError('DISK_FAILED', `${log.directory} changed during a read.`)
    if (batches.length === 0) break
    for (const { baseOffset, lastOffset, crc } of headersOf(batches)) {
      if (baseOffset >= to) return null
      if (checksums.get(baseOffset) !== crc) return baseOffset
      offset = lastOffset + 1
    }
  }
  return null
}
