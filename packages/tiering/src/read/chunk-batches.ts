/** Selects batches from a chunk (a downloaded data object) by their headers. */
import { emptyBytes, lendView, type Offset } from '@trimaran/common'
import {
  type Fetched,
  type FetchLimits,
  emptyFetchResult,
  offsetAfter,
  withoutEmptyBatches,
} from '@trimaran/log'
import { batchBaseOffset, batchSizeBytes, isEmptyBatch, readBatchHeader } from '@trimaran/protocol'
import type { Chunk } from '../format/chunk.ts'

/**
 * Finds the first batch that has records and ends at or after `offset`. Batches that compaction has
 * emptied are skipped, as in local reads, because they stall some clients.
 */
export function seekBatch(
  { records }: Chunk,
  offset: Offset,
): { readonly position: number; readonly emptyBatch: Uint8Array } {
  let position = 0
  for (
    let batchPosition = 0;
    batchPosition < records.length;
    batchPosition += batchSizeBytes(records, batchPosition)
  ) {
    if (batchBaseOffset(records, batchPosition) > offset) break
    position = batchPosition
  }
  let emptyBatch: Uint8Array = emptyBytes
  while (position < records.length) {
    const { lastOffset, recordCount, sizeBytes } = readBatchHeader(records, position)
    if (lastOffset >= offset) {
      if (recordCount > 0) break
      emptyBatch = records.subarray(position, position + sizeBytes)
    }
    position += sizeBytes
  }
  return { position, emptyBatch }
}

/**
 * Returns the batches from `position` that fit the limits, without the empty ones. The result is
 * usually a reference-counted view of the chunk (see `lendView`). `nextOffset` is −1 if no batch
 * fits. `isLast` is true if the consumer will not need the chunk again.
 */
export function takeBatches(
  { records, aborted }: Chunk,
  position: number,
  limits: FetchLimits,
): { readonly fetched: Fetched; readonly nextOffset: Offset; readonly isLast: boolean } {
  let end = position
  let last = -1
  while (end < records.length && batchBaseOffset(records, end) < limits.endOffset) {
    const next = end + batchSizeBytes(records, end)
    if (next - position > limits.maxBytes && !(limits.minOneBatch && last < 0)) break
    last = end
    end = next
  }
  if (last < 0) return { fetched: emptyFetchResult(limits), nextOffset: -1, isLast: false }
  const baseOffset = batchBaseOffset(records, position)
  const lastOffset = readBatchHeader(records, last).lastOffset
  const taken = withoutEmptyBatches(records.subarray(position, end), limits.endOffset)
  const nextOffset = isEmptyBatch(records, last) ? offsetAfter(taken, baseOffset) : lastOffset + 1
  // Listing a transaction whose marker precedes these batches would make the client drop the
  // producer's later, committed records.
  const abortedTransactions =
    limits.reader === 'readCommitted'
      ? aborted
          .filter(range => range.lastOffset >= baseOffset && range.firstOffset < nextOffset)
          .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
      : null
  return {
    fetched: { records: lendView(taken), abortedTransactions },
    nextOffset,
    isLast: end === records.length && nextOffset > lastOffset,
  }
}

/** Adds the transactions that were aborted after the chunk was uploaded. */
export function withAborted(chunk: Chunk, ranges: Chunk['aborted'] | undefined): Chunk {
  if (ranges === undefined) return chunk
  const aborted = [...chunk.aborted, ...ranges].toSorted((a, b) => a.firstOffset - b.firstOffset)
  return { records: chunk.records, aborted }
}
