import type { LeaderEpoch, Offset } from '@trimaran/common'
import {
  type BatchHeader,
  decodeMarkerBatch,
  type StoredMarker,
  verifyBatchCrc,
} from '@trimaran/protocol'
import { corruptionError, readPlausibleHeader } from './segment/batch-scan.ts'
import { relativeOffsetMax } from './segment/offset-index.ts'

export interface FollowerBatch {
  readonly header: BatchHeader
  readonly position: number
  readonly marker: StoredMarker | null
}

interface ExpectedBatch {
  readonly path: string
  readonly nextOffset: Offset
  readonly latestEpoch: LeaderEpoch
  /** Allow the first batch to start below `nextOffset`, provided that it contains that offset. */
  readonly allowsEarlierBaseOffset: boolean
}

/**
 * Validates fetched data before the follower appends it: batches must be complete, with valid
 * checksums, ascending offsets at or after the log end offset, and non-decreasing leader epochs.
 * Offset gaps are allowed under any cleanup policy, because the topic may have been compacted in
 * the past.
 * @throws ClusterError CORRUPT
 */
export function readFollowerBatches(records: Uint8Array, expected: ExpectedBatch): FollowerBatch[] {
  const batches: FollowerBatch[] = []
  const next = { ...expected }
  let position = 0
  while (position < records.length) {
    const header = nextBatch(records, position, next)
    if (typeof header === 'string')
      throw corruptionError(`${expected.path} fetched from the leader`, header, position)
    const end = position + header.sizeBytes
    batches.push({
      header,
      position,
      marker: header.isControl ? decodeMarkerBatch(records.subarray(position, end)) : null,
    })
    next.nextOffset = header.lastOffset + 1
    next.latestEpoch = Math.max(next.latestEpoch, header.partitionLeaderEpoch)
    position = end
  }
  return batches
}

/** Returns the header of the next batch, or a description of the problem. */
function nextBatch(
  records: Uint8Array,
  position: number,
  expected: ExpectedBatch,
): BatchHeader | string {
  const { nextOffset, latestEpoch } = expected
  const header = readPlausibleHeader(records, position, {
    nextOffset: position === 0 && expected.allowsEarlierBaseOffset ? 0 : nextOffset,
    remainingBytes: records.length - position,
  })
  if (typeof header === 'string') return header
  if (header.lastOffset < nextOffset) return 'batch is below the log end offset'
  if (header.partitionLeaderEpoch >= 0 && header.partitionLeaderEpoch < latestEpoch) {
    return `leader epoch ${header.partitionLeaderEpoch} after ${latestEpoch}`
  }
  return verifyBatchCrc(records, position, header.sizeBytes) ? header : 'checksum mismatch'
}

/**
 * Groups the batches into as few writes as a segment's size and relative offsets allow. A batch
 * after a gap that exceeds them is written alone, and gets a segment of its own.
 */
export function groupIntoWrites(
  batches: readonly FollowerBatch[],
  segmentBytes: number,
  logEndOffset: Offset,
): FollowerBatch[][] {
  const groups: FollowerBatch[][] = []
  let sizeBytes = Infinity
  let baseOffset = logEndOffset
  let endOffset = logEndOffset
  for (const batch of batches) {
    const overflowsOffsets = batch.header.lastOffset - baseOffset > relativeOffsetMax
    if (overflowsOffsets || sizeBytes + batch.header.sizeBytes > segmentBytes) {
      baseOffset = endOffset
      groups.push([])
      sizeBytes = 0
    }
    groups.at(-1)?.push(batch)
    sizeBytes += batch.header.sizeBytes
    endOffset = batch.header.lastOffset + 1
  }
  return groups
}
