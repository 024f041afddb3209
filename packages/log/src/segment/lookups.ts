import { ClusterError, type LeaderEpoch, type Offset } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'
import type { ScannedBatch } from './batch-scan.ts'
import type { ReadTask } from './reading.ts'
import type { Segment } from './segment.ts'
import type { Segments } from './segments.ts'
import { decodeStoredRecords } from './stored-records.ts'

export interface RecordPosition {
  readonly offset: Offset
  readonly timestampMs: number
  readonly leaderEpoch: LeaderEpoch
}

/** Returns the first record at or after offset `from` whose timestamp is at least `timestampMs`. */
export function* findTimestamp(
  segments: Segments,
  query: { readonly timestampMs: number; readonly from: Offset },
): ReadTask<RecordPosition | null> {
  const mayMatch = (header: BatchHeader): boolean =>
    header.maxTimestampMs >= query.timestampMs && header.lastOffset >= query.from
  for (const segment of segments.from(query.from)) {
    if (segment.isEmpty || (yield* segments.largestTimestampMs(segment)) < query.timestampMs)
      continue
    const from = yield* segment.positionBefore(query.timestampMs)
    let found: RecordPosition | null = null
    yield* segment.scan({ from }, batch => {
      if (mayMatch(batch.header)) found = findRecordInBatch(batch, query)
      return found === null
    })
    if (found !== null) return found
  }
  return null
}

export function* findMaxTimestamp(
  segments: Segments,
  from: Offset,
): ReadTask<RecordPosition | null> {
  let largestMs = -1
  for (const segment of segments.from(from)) {
    if ((yield* segments.largestTimestampMs(segment)) <= largestMs) continue
    largestMs = Math.max(largestMs, yield* largestTimestampFrom(segment, from))
  }
  return largestMs < 0 ? null : yield* findTimestamp(segments, { timestampMs: largestMs, from })
}

/**
 * Returns the largest timestamp of the records at or after offset `from`. The segment's maximum may
 * belong to a record below the log start offset or removed by compaction, in which case all headers
 * from `from` onward are scanned.
 */
function* largestTimestampFrom(segment: Segment, from: Offset): ReadTask<number> {
  const header = yield* segment.headerAt(yield* segment.positionOf(segment.offsetOfMaxTimestamp))
  const isRetained = header !== null && header.baseOffset >= from && header.recordCount > 0
  let largestMs = isRetained ? header.maxTimestampMs : -1
  if (largestMs >= 0) return largestMs
  yield* segment.scan({ from: yield* segment.positionOf(from) }, batch => {
    largestMs = Math.max(largestMs, largestTimestampIn(batch, from))
    return true
  })
  return largestMs
}

function largestTimestampIn(batch: ScannedBatch, from: Offset): number {
  const { baseOffset, recordCount, maxTimestampMs } = batch.header
  if (recordCount === 0) return -1
  if (baseOffset >= from) return maxTimestampMs
  return recordTimestamps(batch).reduce(
    (largestMs, { offset, timestampMs }) =>
      offset >= from ? Math.max(largestMs, timestampMs) : largestMs,
    -1,
  )
}

function findRecordInBatch(
  batch: ScannedBatch,
  query: { readonly timestampMs: number; readonly from: Offset },
): RecordPosition | null {
  for (const record of recordTimestamps(batch)) {
    if (record.timestampMs < query.timestampMs || record.offset < query.from) continue
    const { offset, timestampMs } = record
    return { offset, timestampMs, leaderEpoch: batch.header.partitionLeaderEpoch }
  }
  return null
}

/**
 * Falls back to the header's offset and timestamp if the batch cannot be decompressed. A consumer
 * that fetches from there will hit the error itself.
 */
function recordTimestamps(batch: ScannedBatch): readonly { offset: Offset; timestampMs: number }[] {
  try {
    return decodeStoredRecords(batch.bytes())
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'CORRUPT') throw error
    const { baseOffset, maxTimestampMs } = batch.header
    return [{ offset: baseOffset, timestampMs: maxTimestampMs }]
  }
}

/** Returns true if more than `pageCacheBytes` of the log follow `offset`. */
export function isCold(segments: Segments, offset: Offset): boolean {
  const { pageCacheBytes } = segments.context
  return sizeBytesFrom(segments, offset, pageCacheBytes) >= pageCacheBytes
}

/** Returns an upper bound on the size of the batches from `offset` on, capped at `bytesMax`. */
export function sizeBytesFrom(segments: Segments, offset: Offset, bytesMax: number): number {
  let index = Math.max(0, segments.floorIndex(offset))
  let sizeBytes = -segments.at(index).estimatePosition(offset)
  while (index < segments.all.length && sizeBytes < bytesMax)
    sizeBytes += segments.at(index++).sizeBytes
  return Math.min(sizeBytes, bytesMax)
}

/** Returns the active segment, or the previous one if the active one has no records. */
export const newestSegment = ({ all, active }: Segments): Segment =>
  active.maxTimestampMs < 0 ? (all.at(-2) ?? active) : active
