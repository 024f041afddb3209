import type { Offset } from '@trimaran/common'
import { int32At, setInt32 } from '@trimaran/protocol'
import type { IndexEntries } from './index-entries.ts'

/**
 * An entry of Kafka's `.index` has an offset relative to the segment's base and a file position,
 * both int32.
 */
export const offsetEntryBytes = 8
export const relativeOffsetMax = 2 ** 31 - 1
/**
 * Batches next to an offset gap are always indexed. Limiting the batches in a segment of a
 * compacted log therefore limits its index, to 8 MiB.
 */
export const compactedBatchesMax = 1024 * 1024

/**
 * Returns the position of the newest indexed batch that ends at or before `offset`, or else the
 * file's start.
 */
export function floorPosition(index: IndexEntries, baseOffset: Offset, offset: Offset): number {
  const relative = offset - baseOffset
  const { bytes } = index
  const count = index.countWhile(entryPosition => int32At(bytes, entryPosition) <= relative)
  return count === 0 ? 0 : int32At(bytes, (count - 1) * offsetEntryBytes + 4)
}

/** Returns the last indexed batch that starts by `positionMax` and ends before `endOffset`. */
export function lastEntryWithin(
  index: IndexEntries,
  baseOffset: Offset,
  positionMax: number,
  endOffset: Offset = Infinity,
): { readonly position: number; readonly lastOffset: Offset } | null {
  const { bytes } = index
  const count = index.countWhile(
    entryPosition =>
      int32At(bytes, entryPosition + 4) <= positionMax &&
      baseOffset + int32At(bytes, entryPosition) < endOffset,
  )
  if (count === 0) return null
  const entryPosition = (count - 1) * offsetEntryBytes
  return {
    position: int32At(bytes, entryPosition + 4),
    lastOffset: baseOffset + int32At(bytes, entryPosition),
  }
}

/**
 * `relativeLastOffset` is the last offset of the batch at `position`, as Kafka's readers expect.
 * Does nothing if the batch is already indexed, or if a huge gap puts its offset out of range.
 */
export function appendOffsetEntry(
  index: IndexEntries,
  relativeLastOffset: number,
  position: number,
): void {
  const lastPosition =
    index.count > 0 ? int32At(index.bytes, index.count * offsetEntryBytes - 4) : -1
  if (position === lastPosition || relativeLastOffset > relativeOffsetMax) return
  const entryPosition = index.push()
  setInt32(index.bytes, entryPosition, relativeLastOffset)
  setInt32(index.bytes, entryPosition + 4, position)
}

export function truncateOffsetIndex(index: IndexEntries, position: number): void {
  const { bytes } = index
  index.truncateTo(index.countWhile(entryPosition => int32At(bytes, entryPosition + 4) < position))
}
