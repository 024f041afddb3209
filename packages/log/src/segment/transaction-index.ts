import type { Offset, ProducerId } from '@trimaran/common'
import { int64At, setInt16, setInt64 } from '@trimaran/protocol'
import type { IndexEntries } from './index-entries.ts'

/**
 * An entry of Kafka's `.txnindex` has version 0 (int16), then the producer id, first offset, marker
 * offset and last stable offset.
 */
export const abortedEntryBytes = 34

export interface AbortedTransaction {
  readonly producerId: ProducerId
  readonly firstOffset: Offset
  /** Offset of the abort marker. */
  readonly lastOffset: Offset
  /** All transactions below this offset had completed when the marker was appended. */
  readonly lastStableOffset: Offset
}

export function appendAbortedEntry(index: IndexEntries, aborted: AbortedTransaction): void {
  const entryPosition = index.push()
  const { bytes } = index
  setInt16(bytes, entryPosition, 0)
  setInt64(bytes, entryPosition + 2, aborted.producerId)
  setInt64(bytes, entryPosition + 10, aborted.firstOffset)
  setInt64(bytes, entryPosition + 18, aborted.lastOffset)
  setInt64(bytes, entryPosition + 26, aborted.lastStableOffset)
}

export function readAbortedEntry(index: IndexEntries, entryNumber: number): AbortedTransaction {
  const entryPosition = entryNumber * abortedEntryBytes
  const { bytes } = index
  return {
    producerId: int64At(bytes, entryPosition + 2),
    firstOffset: int64At(bytes, entryPosition + 10),
    lastOffset: int64At(bytes, entryPosition + 18),
    lastStableOffset: int64At(bytes, entryPosition + 26),
  }
}

/** Counts the entries whose marker is below `offset`. Entries are ordered by marker offset. */
export function abortedCountBelow(index: IndexEntries, offset: Offset): number {
  const { bytes } = index
  return index.countWhile(entryPosition => int64At(bytes, entryPosition + 18) < offset)
}

/** Drops the entries of markers at or after `endOffset`. */
export function truncateAborted(index: IndexEntries, endOffset: Offset): void {
  index.truncateTo(abortedCountBelow(index, endOffset))
}
