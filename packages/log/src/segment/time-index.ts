import type { Offset } from '@trimaran/common'
import { int32At, int64At, setInt32, setInt64 } from '@trimaran/protocol'
import type { IndexEntries } from './index-entries.ts'
import { relativeOffsetMax } from './offset-index.ts'

/**
 * An entry of Kafka's `.timeindex` has the largest timestamp so far (int64) and the relative last
 * offset of its batch (int32). Both are ascending.
 */
export const timeEntryBytes = 12

/**
 * Returns an offset up to which all batches are older than `timestampMs`, so a search can start
 * after it. Returns `baseOffset` − 1 if the index has no such entry.
 */
export function lastOffsetOlderThan(
  index: IndexEntries,
  baseOffset: Offset,
  timestampMs: number,
): Offset {
  const { bytes } = index
  const count = index.countWhile(entryPosition => int64At(bytes, entryPosition) < timestampMs)
  return count === 0
    ? baseOffset - 1
    : baseOffset + int32At(bytes, (count - 1) * timeEntryBytes + 8)
}

/**
 * Does nothing if the largest timestamp has not grown since the last entry, or if a huge gap puts
 * the offset out of range.
 */
export function appendTimeEntry(
  index: IndexEntries,
  timestampMs: number,
  relativeOffset: number,
): void {
  if (timestampMs < 0 || relativeOffset > relativeOffsetMax) return
  if (index.count > 0) {
    const last = (index.count - 1) * timeEntryBytes
    if (int64At(index.bytes, last) >= timestampMs) return
  }
  const entryPosition = index.push()
  setInt64(index.bytes, entryPosition, timestampMs)
  setInt32(index.bytes, entryPosition + 8, relativeOffset)
}

export function timeEntriesBelow(index: IndexEntries, relativeOffset: number): number {
  const { bytes } = index
  return index.countWhile(entryPosition => int32At(bytes, entryPosition + 8) < relativeOffset)
}
