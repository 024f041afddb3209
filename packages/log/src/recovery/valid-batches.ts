import type { LeaderEpoch, Offset } from '@trimaran/common'
import {
  findBatchAfter,
  scanBatches,
  type ScannedBatch,
  type ScanRange,
} from '../segment/batch-scan.ts'
import type { SegmentBounds } from '../segment/header-validator.ts'
import type { ReadableFile, ReadTask } from '../segment/reading.ts'

/** A byte range of a segment file that is not a valid batch. */
export interface CorruptRange {
  readonly from: number
  readonly to: number
  /** The offset that the batch at `from` should have. */
  readonly offset: Offset
  /** The offset of the batch at `to`; null at the file's end. */
  readonly nextOffset: Offset | null
}

/** A batch is valid only within these bounds; see header-validator.ts. */
export interface BatchBounds extends Omit<SegmentBounds, 'sizeBytes'> {
  readonly minEpoch: LeaderEpoch
  readonly maxEpoch: LeaderEpoch
}

export interface ValidBatches {
  readonly nextOffset: Offset
  readonly latestEpoch: LeaderEpoch
  readonly corruptRanges: readonly CorruptRange[]
}

/** Visits the valid batches of a segment file, skipping over any corruption. */
export function* scanValidBatches(
  file: ReadableFile & { readonly sizeBytes: number },
  bounds: BatchBounds,
  visit: (batch: ScannedBatch) => void = () => {},
): ReadTask<ValidBatches> {
  const to = file.sizeBytes
  const corruptRanges: CorruptRange[] = []
  let { baseOffset: nextOffset, minEpoch: latestEpoch } = bounds
  let validEnd = 0
  const acceptBatch = (batch: ScannedBatch): boolean => {
    const { baseOffset, lastOffset, partitionLeaderEpoch: epoch, sizeBytes } = batch.header
    if (epoch > bounds.maxEpoch) return false
    if (batch.position > validEnd)
      corruptRanges.push({
        from: validEnd,
        to: batch.position,
        offset: nextOffset,
        nextOffset: baseOffset,
      })
    visit(batch)
    nextOffset = lastOffset + 1
    latestEpoch = Math.max(latestEpoch, epoch)
    validEnd = batch.position + sizeBytes
    return true
  }
  for (let from: number | null = 0; from !== null && from < to;) {
    const range: ScanRange = {
      from,
      to,
      minOffset: nextOffset,
      minEpoch: latestEpoch,
      bounds: { ...bounds, sizeBytes: to },
      verify: true,
    }
    const { position } = yield* scanBatches(file, range, acceptBatch)
    from = yield* findBatchAfter(file, { from: position, to, minOffset: nextOffset })
  }
  if (validEnd < to)
    corruptRanges.push({ from: validEnd, to, offset: nextOffset, nextOffset: null })
  return { nextOffset, latestEpoch, corruptRanges }
}
