/** Parses the batch headers of a share fetch read. Records are not decoded. */
import { concatBytes, emptyBytes, freeBuffer, lendView } from '@trimaran/common'
import { forEachBatch } from '@trimaran/protocol'
import { copyIfSparse, type FetchResult } from '@trimaran/replication'
import type { AcquiredRange, LogBatch } from './selection.ts'

export interface ReadBatch extends LogBatch {
  /** The position of the batch in the bytes that were read. */
  readonly position: number
  readonly sizeBytes: number
}

/**
 * Lists the batches of a read. Share consumers receive no list of aborted transactions, so aborted
 * batches are marked as undeliverable.
 */
export function parseBatches({
  records,
  abortedTransactions,
}: Pick<FetchResult<Uint8Array>, 'records' | 'abortedTransactions'>): ReadBatch[] {
  const batches: ReadBatch[] = []
  const abortedProducerIds = new Set<number>()
  let next = 0
  forEachBatch(records, (header, position) => {
    const { baseOffset: first, lastOffset: last, producerId, isControl, sizeBytes } = header
    for (
      let aborted;
      (aborted = abortedTransactions?.[next]) && aborted.firstOffset <= last;
      next++
    )
      abortedProducerIds.add(aborted.producerId)
    if (isControl) abortedProducerIds.delete(producerId)
    const isAborted = header.isTransactional && abortedProducerIds.has(producerId)
    const isDeliverable = !isControl && !isAborted && header.recordCount > 0
    batches.push({ first, last, isDeliverable, position, sizeBytes })
  })
  return batches
}

/** Returns the batches that have acquired records. `records` must not be used afterwards. */
export function extractAcquiredBatches(
  records: Uint8Array,
  batches: readonly ReadBatch[],
  ranges: readonly AcquiredRange[],
): Uint8Array {
  const pieces: { readonly from: number; to: number }[] = []
  let next = 0
  for (const { first, last, position, sizeBytes } of batches) {
    let range = ranges[next]
    while (range !== undefined && range.lastOffset < first) range = ranges[++next]
    if (range === undefined) break
    if (range.firstOffset > last) continue
    const piece = pieces.at(-1)
    if (piece?.to === position) piece.to += sizeBytes
    else pieces.push({ from: position, to: position + sizeBytes })
  }
  const [view = emptyBytes, ...more] = pieces.map(({ from, to }) => records.subarray(from, to))
  if (view.length === records.length) return records
  const acquiredBytes =
    more.length === 0 ? copyIfSparse(lendView(view)) : concatBytes([view, ...more])
  freeBuffer(records)
  return acquiredBytes
}
