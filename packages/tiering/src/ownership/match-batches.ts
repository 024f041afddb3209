/**
 * Replicas of a formerly compacted topic differ although they have the same history, because each
 * compacted its own log. A missing or rewritten batch therefore neither confirms nor contradicts a
 * copy. A salvage leaves the same gaps, so they do not prove that the records are obsolete either.
 */
import type { Offset } from '@trimaran/common'
import { type BatchHeader, batchSizeBytes, readBatchHeader } from '@trimaran/protocol'

export type BatchMatch = 'same' | 'different' | 'unconfirmed'

/** Compares each batch that has records and overlaps [from, to) with the copy. */
export function* matchBatches(
  batches: Uint8Array,
  copy: Uint8Array,
  from: Offset,
  to: Offset,
): Generator<{ readonly baseOffset: Offset; readonly match: BatchMatch }> {
  const copies = headersWithRecords(copy)
  let other = copies.next().value
  for (const header of headersWithRecords(batches)) {
    const { baseOffset, lastOffset } = header
    if (baseOffset >= to) return
    if (lastOffset < from) continue
    while (other !== undefined && other.lastOffset < baseOffset) other = copies.next().value
    yield { baseOffset, match: matchHeader(header, other) }
  }
}

function* headersWithRecords(batches: Uint8Array): Generator<BatchHeader, undefined> {
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position)) {
    const header = readBatchHeader(batches, position)
    if (header.recordCount > 0) yield header
  }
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

function matchHeader(header: BatchHeader, other: BatchHeader | undefined): BatchMatch {
  if (other === undefined || other.baseOffset > header.lastOffset) return 'unconfirmed'
  if (other.baseOffset === header.baseOffset && other.crc === header.crc) return 'same'
  const mayBeSame =
    (isRewritten(header) || isRewritten(other)) &&
    preservedByCompaction.every(field => header[field] === other[field])
  return mayBeSame ? 'unconfirmed' : 'different'
}
