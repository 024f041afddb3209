import type { Offset, ProducerId } from '@trimaran/common'
import { readSnapshot } from '../producers/snapshots.ts'
import type { ReadTask } from './reading.ts'
import type { Segment } from './segment.ts'
import type { Segments } from './segments.ts'
import {
  readAbortedEntry,
  type AbortedTransaction,
  abortedCountBelow,
} from './transaction-index.ts'

/**
 * Returns every aborted transaction that overlaps [from, to), ascending by first offset. Clients
 * consume the list in order as they reach each first offset, so any other order would expose
 * aborted records.
 */
export function* findAbortedTransactions(
  segments: Segments,
  from: Offset,
  to: Offset,
): ReadTask<{ producerId: ProducerId; firstOffset: Offset }[]> {
  return (yield* abortedInMarkerOrder(segments, from, to))
    .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
    .sort((a, b) => a.firstOffset - b.firstOffset)
}

/**
 * Loading indexes is slow, so the search stops once all transactions that overlap the range have
 * completed.
 */
export function* abortedInMarkerOrder(
  segments: Segments,
  from: Offset,
  to: Offset,
): ReadTask<AbortedTransaction[]> {
  const found: AbortedTransaction[] = []
  for (const segment of segments.from(from)) {
    if (segment.baseOffset >= to && (yield* stableOffsetAtStart(segments, segment)) >= to) break
    if (!(yield* segments.mayHaveAbortedTransactions(segment))) continue
    const { aborted } = yield* segments.readIndexes(segment)
    for (
      let entryIndex = abortedCountBelow(aborted, from);
      entryIndex < aborted.count;
      entryIndex++
    ) {
      const entry = readAbortedEntry(aborted, entryIndex)
      if (entry.firstOffset < to) found.push(entry)
      // Every transaction that starts below `to` had completed by then, so later entries cannot
      // overlap.
      if (entry.lastStableOffset >= to) return found
    }
  }
  return found
}

/**
 * See `Segment.stableOffsetAtStart`. It is derived from the snapshot at the segment's base offset,
 * which also has the previous segment's summary.
 */
function* stableOffsetAtStart(
  { context, directory }: Segments,
  segment: Segment,
): ReadTask<Offset> {
  segment.stableOffsetAtStart ??=
    (yield* readSnapshot(context.disk, directory, segment.baseOffset))?.entries.reduce(
      (lowest, { currentTransactionFirstOffset: first }) =>
        first < 0 ? lowest : Math.min(lowest, first),
      segment.baseOffset,
    ) ?? 0
  return segment.stableOffsetAtStart
}
