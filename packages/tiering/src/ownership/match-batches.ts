/**
 * Replicas of a formerly compacted topic differ although they have the same history, because each
 * compacted its own log. A missing or rewritten batch therefore neither confirms nor contradicts a
 * copy. A salvage leaves the same gaps, so they do not prove that the records are obsolete either.
 */
import type { Offset } from '@trimaran/common'
import { type BatchHeader, batchSizeBytes, readBatchHeader } from '@trimaran/protocol'

export type BatchMatch = 'same' | 'different' | 'unconfirmed'

/** Compares the batches that overlap [from, to) with the copy. Empty ones count only if equal. */
export function* matchBatches(
  batches: Uint8Array,
  copy: Uint8Array,
  from: Offset,
  to: Offset,
): Generator<{ readonly header: BatchHeader; readonly match: BatchMatch }> {
  const copies = headersOf(copy)
  let other = copies.next().value
  for (const header of headersOf(batches)) {
    if (header.baseOffset >= to) return
    if (header.lastOffset < from) continue
    while (other !== undefined && other.lastOffset < header.baseOffset) other = copies.next().value
    const match = other === undefined ? 'unconfirmed' : matchHeader(header, other)
    if (header.recordCount > 0 || match === 'same') yield { header, match }
  }
}

function* headersOf(batches: Uint8Array): Generator<BatchHeader, undefined> {
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position))
    yield readBatchHeader(batches, position)
}

const preservedByCompaction = [
  'baseOffset',
  'lastOffset',
  'partitionLeaderEpoch',
  'producerId',
  'producerEpoch',
  'baseSequence',
  'isControl',
] as const

const isRewritten = ({ recordCount, lastOffsetDelta, hasDeleteHorizon }: BatchHeader): boolean =>
  recordCount <= lastOffsetDelta || hasDeleteHorizon

/** `other` is the copy's first batch that does not end before this one. */
function matchHeader(header: BatchHeader, other: BatchHeader): BatchMatch {
  if (other.baseOffset === header.baseOffset && other.crc === header.crc) return 'same'
  // Compaction pads the end of each leader epoch, so padding from another one skips lost offsets.
  if (other.recordCount === 0)
    return other.partitionLeaderEpoch === header.partitionLeaderEpoch ? 'unconfirmed' : 'different'
  if (other.baseOffset > header.lastOffset) return 'unconfirmed'
  const mayBeSame =
    (isRewritten(header) || isRewritten(other)) &&
    preservedByCompaction.every(field => header[field] === other[field])
  return mayBeSame ? 'unconfirmed' : 'different'
}
