import type { Offset, ProducerId } from '@trimaran/common'
import type { Segments } from './segments.ts'
import { abortedAt, type AbortedTransaction, abortedCountBelow } from './transaction-index.ts'

/**
 * Returns every aborted transaction that overlaps [from, to), ascending by first offset. Clients take the list from its
 * head as they reach each first offset, so any other order would show them aborted records.
 */
export function abortedBetween(
  segments: Segments,
  from: Offset,
  to: Offset,
): { producerId: ProducerId; firstOffset: Offset }[] {
  return inMarkerOrder(segments, from, to)
    .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
    .sort((a, b) => a.firstOffset - b.firstOffset)
}

/** Loading indexes holds up the event loop, so the search goes only as far as the transactions of the range reach. */
function inMarkerOrder(segments: Segments, from: Offset, to: Offset): AbortedTransaction[] {
  const found: AbortedTransaction[] = []
  for (let number = Math.max(0, segments.floor(from)); number < segments.all.length; number++) {
    const segment = segments.at(number)
    if (segment.baseOffset >= to && segments.decidedBelow(segment) >= to) break
    if (!segments.mayHaveAborted(segment)) continue
    const { aborted } = segments.indexesOf(segment)
    for (let at = abortedCountBelow(aborted, from); at < aborted.count; at++) {
      const entry = abortedAt(aborted, at)
      if (entry.firstOffset < to) found.push(entry)
      // Every transaction that begins below `to` was decided by then, and later entries begin later.
      if (entry.lastStableOffset >= to) return found
    }
  }
  return found
}
