/**
 * Replicas of a formerly compacted topic differ although they have the same history, because each
 * compacted its own log. A missing or rewritten batch therefore neither confirms nor contradicts a
 * copy. A salvage leaves the same gaps, so they do not prove that the records are obsolete either.
 */
import type { Offset } from '@trimaran/common'
import { type BatchComparison, compareBatches } from '@trimaran/log/batch-comparison'
import { type BatchHeader, batchSizeBytes, readBatchHeader } from '@trimaran/protocol'

/** Compares the batches that overlap [from, to) with the copy. Empty ones count only if equal. */
export function* matchBatches(
  batches: Uint8Array,
  copy: Uint8Array,
  from: Offset,
  to: Offset,
): Generator<{ readonly header: BatchHeader; readonly match: BatchComparison }> {
  const copies = headersOf(copy)
  let other = copies.next().value
  for (const header of headersOf(batches)) {
    if (header.baseOffset >= to) return
    if (header.lastOffset < from) continue
    while (other !== undefined && other.lastOffset < header.baseOffset) other = copies.next().value
    const match = other === undefined ? 'absent' : matchHeader(header, other)
    if (header.recordCount > 0 || match === 'same') yield { header, match }
  }
}

function* headersOf(batches: Uint8Array): Generator<BatchHeader, undefined> {
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position))
    yield readBatchHeader(batches, position)
}

/** `other` is the copy's first batch that does not end before this one. */
function matchHeader(header: BatchHeader, other: BatchHeader): BatchComparison {
  const match = compareBatches(header, other)
  // Compaction pads the end of each leader epoch, so padding from another one skips lost offsets.
  const skipsEpoch =
    other.recordCount === 0 && other.partitionLeaderEpoch !== header.partitionLeaderEpoch
  return match === 'absent' && skipsEpoch ? 'different' : match
}
