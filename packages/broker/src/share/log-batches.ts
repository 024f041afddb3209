import { concatBytes, emptyBytes, freeBuffer, lendView } from '@trimaran/common'
import { copyIfSparse } from '@trimaran/replication'
import type { ReadBatch } from '../fetch/read-batches.ts'
import type { AcquiredRange } from './selection.ts'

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
