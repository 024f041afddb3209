import type { ServingDisk, Offset } from '@trimaran/common'
import { type BatchHeader, decodeMarkerBatch, type StoredMarker } from '@trimaran/protocol'
import type { ScannedBatch } from '../segment/batch-scan.ts'
import type { ReadTask } from '../segment/reading.ts'
import type { SegmentIndexes } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import { appendAbortedEntry } from '../segment/transaction-index.ts'
import { ProducerStates } from './producer-state.ts'
import { readSnapshot, snapshotOffsets } from './snapshots.ts'

/**
 * Applies one batch of the log to the producer state and, if given, to the index of aborted
 * transactions.
 */
export function applyBatch(
  states: ProducerStates,
  header: BatchHeader,
  marker: StoredMarker | null,
  indexes: SegmentIndexes | null,
): void {
  if (header.producerId < 0 || (header.isControl && marker === null)) return
  const completed = states.apply(header, marker)
  if (completed === null || completed.committed || indexes === null) return
  appendAbortedEntry(indexes.aborted, {
    producerId: completed.producerId,
    firstOffset: completed.firstOffset,
    lastOffset: completed.lastOffset,
    lastStableOffset: states.firstOpenOffset() ?? completed.lastOffset + 1,
  })
}

export function applyScanned(
  states: ProducerStates,
  batch: ScannedBatch,
  indexes: SegmentIndexes | null,
): void {
  const marker = batch.header.isControl ? decodeMarkerBatch(batch.bytes()) : null
  applyBatch(states, batch.header, marker, indexes)
}

/**
 * Rebuilds the producer state at `endOffset` from the newest valid snapshot and the batches after
 * it.
 */
export function* replayProducers(
  disk: ServingDisk,
  directory: string,
  segments: readonly Segment[],
  endOffset: Offset,
): ReadTask<ProducerStates> {
  const states = new ProducerStates()
  const logFrom = Math.min(segments[0]?.baseOffset ?? endOffset, endOffset)
  let from = logFrom
  for (const offset of snapshotOffsets(disk, directory)) {
    if (offset > endOffset) continue
    if (offset < logFrom) break
    const snapshot = yield* readSnapshot(disk, directory, offset)
    if (snapshot === null) continue
    states.restore(snapshot.entries, snapshot.unreplicated, offset)
    from = offset
    break
  }
  if (from >= endOffset) return states
  const first = segments.findLastIndex(segment => segment.baseOffset <= from)
  for (const segment of segments.slice(first)) {
    if (segment.baseOffset >= endOffset) break
    yield* segment.scan({ from: 0 }, batch => {
      if (batch.header.baseOffset >= endOffset) return false
      if (batch.header.lastOffset >= from) applyScanned(states, batch, null)
      return true
    })
  }
  return states
}
