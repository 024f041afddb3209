import type { Offset } from '@trimaran/common'
import { type BatchHeader, int32At } from '@trimaran/protocol'
import { failDirectoryOnError, type LogState } from '../log-state.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import { IndexEntries } from '../segment/index-entries.ts'
import { appendOffsetEntry, floorPosition, offsetEntryBytes } from '../segment/offset-index.ts'
import type { ReadTask } from '../segment/reading.ts'
import type { Segment } from '../segment/segment.ts'

/**
 * Collects the batches next to an offset gap that the index lacks, and whose offsets nothing
 * therefore confirms. Earlier releases did not index them, and neither does Kafka.
 */
export class UnindexedGaps {
  readonly #segment: Segment
  readonly #index: IndexEntries
  readonly #endOffset: Offset
  /** The last offset of each batch, by ascending position. */
  readonly #missing = new Map<number, Offset>()
  #previousPosition = -1
  #nextOffset: Offset

  constructor(segment: Segment, index: IndexEntries, endOffset: Offset) {
    this.#segment = segment
    this.#index = index
    this.#endOffset = endOffset
    this.#nextOffset = segment.baseOffset
  }

  /** Receives consecutive valid batches. The first one is indexed, or starts the segment. */
  onBatch({ baseOffset, lastOffset, sizeBytes }: BatchHeader, position: number): void {
    const followsGap = baseOffset > this.#nextOffset
    const isLast = position + sizeBytes === this.#segment.sizeBytes
    if (followsGap && this.#previousPosition >= 0)
      this.#addIfMissing(this.#previousPosition, this.#nextOffset - 1)
    if (followsGap || (isLast && lastOffset + 1 < this.#endOffset))
      this.#addIfMissing(position, lastOffset)
    this.#previousPosition = position
    this.#nextOffset = lastOffset + 1
  }

  #addIfMissing(position: number, lastOffset: Offset): void {
    const index = this.#index
    const isIndexed =
      position === 0
        ? index.count > 0 && int32At(index.bytes, 4) === 0
        : floorPosition(index, this.#segment.baseOffset, lastOffset) === position
    if (!isIndexed) this.#missing.set(position, lastOffset)
  }

  /** Adds the batches to the index of a sealed segment, unless it has changed since the scan. */
  *save(state: LogState, isOutdated: () => boolean): ReadTask<void> {
    if (this.#missing.size === 0 || isOutdated()) return
    const { segments, context } = state
    const segment = this.#segment
    const stored = yield* readSnapshot(context.disk, segments.directory, this.#endOffset)
    // A summary that does not match is evidence of data loss, which recovery must see.
    if (stored?.summary?.sizeBytes !== segment.sizeBytes || isOutdated()) return
    const snapshot = yield* segments.snapshotContentAt(this.#endOffset)
    if (isOutdated() || segments.isMoving || segment.indexes?.offsets !== this.#index) return
    // A write to a full disk would fail the log directory.
    if (context.diskCapacity.state !== 'hasRoom') return
    // Concurrent reads hold views of the old entries, so those must not change.
    segment.indexes = { ...segment.indexes, offsets: this.#merge() }
    segments.indexesOf(segment)
    failDirectoryOnError(state, () => segments.writeSummary(segment, snapshot))
  }

  #merge(): IndexEntries {
    const { path, content } = this.#index
    const merged = IndexEntries.empty(path, offsetEntryBytes, { createsFileIfEmpty: true })
    let at = 0
    const copyBelow = (position: number): void => {
      for (; at < content.length && int32At(content, at + 4) < position; at += offsetEntryBytes)
        appendOffsetEntry(merged, int32At(content, at), int32At(content, at + 4))
    }
    for (const [position, lastOffset] of this.#missing) {
      copyBelow(position)
      appendOffsetEntry(merged, lastOffset - this.#segment.baseOffset, position)
    }
    copyBelow(Infinity)
    return merged
  }
}
