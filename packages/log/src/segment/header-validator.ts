/**
 * A batch's checksum covers neither its base offset nor its leader epoch. Every reader of a segment
 * validates these two fields with the rule in this file. An offset gap alone is never corruption,
 * because compaction and salvage leave gaps, whatever the topic's current cleanup policy is.
 */
import { type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'
import { type BatchExtent, int32At } from '@trimaran/protocol/records'
import { epochAt, type EpochStart } from '../leader-epochs.ts'
import { relativeOffsetMax } from './offset-index.ts'
import type { StoredJournal } from './header-journal.ts'
import { JournalCheck, journalMismatch } from './journal-check.ts'

/** What is known about a segment apart from its batches. It can be sent to a worker thread. */
export interface SegmentBounds {
  readonly baseOffset: Offset
  /** The next segment's base offset or the log end offset; Infinity if neither is known. */
  readonly endOffset: Offset
  readonly sizeBytes: number
  /** The leader epoch cache, unless it is being rebuilt from the batches. */
  readonly epochs?: readonly EpochStart[] | undefined
  /** Entries of an offset index that has passed its own checksum. */
  readonly offsetIndex?: Uint8Array | undefined
  /** For scans that rebuild the index or the epoch cache. */
  readonly journal?: StoredJournal | undefined
  /** In recovery, the last log end offset that was recorded. The log may have grown since. */
  readonly recordedEndOffset?: Offset
}

const indexEntryBytes = 8

/** Validates the headers of consecutive batches of one segment. */
export class HeaderValidator {
  readonly #bounds: SegmentBounds
  readonly #journal: JournalCheck | undefined
  #nextOffset: Offset
  #latestEpoch: LeaderEpoch
  /** The first index entry at or after the current batch; −1 until it has been searched for. */
  #entryAt = -1

  /** `minOffset` and `minEpoch` describe the end of the preceding batch, if it is known. */
  constructor(bounds: SegmentBounds, minOffset = bounds.baseOffset, minEpoch = noEpoch) {
    this.#bounds = bounds
    this.#journal = bounds.journal && new JournalCheck(bounds.journal)
    this.#nextOffset = minOffset
    this.#latestEpoch = minEpoch
  }

  /**
   * True if `validate` needs the following header: the offset or the epoch jumps at this batch, and
   * neither the index nor the epoch cache can confirm that.
   */
  needsNext(header: BatchExtent, position: number): boolean {
    if (position + header.sizeBytes >= this.#bounds.sizeBytes) return false
    const jumps =
      header.baseOffset !== this.#nextOffset || header.partitionLeaderEpoch !== this.#latestEpoch
    if (jumps && this.#journal !== undefined) return true
    return this.#hasUnconfirmedGap(header, position) || this.#hasUnconfirmedEpoch(header)
  }

  /**
   * Returns what is wrong with the header, or else null and advances past it. `next` is null if it
   * is not needed or is itself unreadable.
   */
  validate(header: BatchExtent, position: number, next: BatchExtent | null): string | null {
    const recorded = this.#journal?.check(header, position, next !== null)
    // If a confirmed batch conflicts with the next one, that one is at fault.
    const neighbor = recorded === 'confirmed' ? null : next
    const problem =
      this.#offsetProblem(header, position, neighbor) ?? this.#epochProblem(header, neighbor)
    if (problem !== null) return problem
    if (recorded === 'corrupt') return journalMismatch
    this.#nextOffset = header.lastOffset + 1
    this.#latestEpoch = Math.max(this.#latestEpoch, header.partitionLeaderEpoch)
    return null
  }

  #offsetProblem(header: BatchExtent, position: number, next: BatchExtent | null): string | null {
    const { baseOffset, lastOffset, lastOffsetDelta } = header
    if (baseOffset < this.#nextOffset) return 'offset out of order'
    if (lastOffset >= this.#bounds.endOffset) return 'offset beyond the end of the segment'
    const indexed = this.#indexedLastOffset(position)
    if (indexed !== null) return indexed === lastOffset ? null : 'offset differs from the index'
    if (this.#missesRecordedEnd(header, position)) return 'offset beyond the recorded log end'
    if (next === null || next.baseOffset > lastOffset) return null
    // If no offset would make this batch fit between its neighbors, the next one is at fault.
    const fits = this.#nextOffset + lastOffsetDelta < next.baseOffset
    return fits ? 'offset overlaps the next batch' : null
  }

  /**
   * The last batch of a recovered log has neither a successor nor an upper bound. A gap before it
   * is corruption if clearing one bit closes the gap and makes the log end where it was recorded,
   * or if it closes a gap so large that the append would have rolled the segment.
   */
  #missesRecordedEnd(header: BatchExtent, position: number): boolean {
    const { recordedEndOffset, sizeBytes } = this.#bounds
    const endOffset = this.#nextOffset + header.lastOffsetDelta + 1
    // An end offset of 1 is recorded before the first write, whatever its offsets are.
    const endsAsRecorded = endOffset === recordedEndOffset && endOffset !== 1
    const overflowsSegment =
      recordedEndOffset !== undefined &&
      position > 0 &&
      header.baseOffset - this.#nextOffset > relativeOffsetMax
    if (!(endsAsRecorded || overflowsSegment) || header.recordCount === 0) return false
    if (position + header.sizeBytes < sizeBytes) return false
    return isSingleBit(BigInt(header.baseOffset) ^ BigInt(this.#nextOffset))
  }

  #epochProblem(header: BatchExtent, next: BatchExtent | null): string | null {
    const epoch = header.partitionLeaderEpoch
    // Kafka leaves the epoch unset in batches that it converted from an older format.
    if (epoch === noEpoch) return null
    if (epoch < 0) return 'negative leader epoch'
    const cached = this.#cachedEpoch(header)
    if (cached !== noEpoch)
      return epoch === cached ? null : `leader epoch ${epoch} instead of ${cached}`
    if (epoch < this.#latestEpoch) return 'leader epoch decreased'
    const nextEpoch = next?.partitionLeaderEpoch ?? noEpoch
    const isAboveNext = nextEpoch >= Math.max(0, this.#latestEpoch) && epoch > nextEpoch
    return isAboveNext ? 'leader epoch above that of the next batch' : null
  }

  #hasUnconfirmedGap({ baseOffset }: BatchExtent, position: number): boolean {
    return baseOffset > this.#nextOffset && this.#indexedLastOffset(position) === null
  }

  #hasUnconfirmedEpoch(header: BatchExtent): boolean {
    return header.partitionLeaderEpoch > this.#latestEpoch && this.#cachedEpoch(header) === noEpoch
  }

  /** The cache begins at the log start offset, which may be inside the batch. */
  #cachedEpoch({ lastOffset }: BatchExtent): LeaderEpoch {
    const { epochs } = this.#bounds
    return epochs === undefined ? noEpoch : epochAt(epochs, lastOffset)
  }

  #indexedLastOffset(position: number): Offset | null {
    const { offsetIndex: index, baseOffset } = this.#bounds
    if (index === undefined) return null
    let at = this.#entryAt < 0 ? firstEntryFrom(index, position) : this.#entryAt
    while (at < index.length && int32At(index, at + 4) < position) at += indexEntryBytes
    this.#entryAt = at
    const isIndexed = at < index.length && int32At(index, at + 4) === position
    return isIndexed ? baseOffset + int32At(index, at) : null
  }
}

export const isSingleBit = (value: bigint): boolean => value > 0n && (value & (value - 1n)) === 0n

/** Returns the byte position of the first entry for a batch at or after `position`. */
function firstEntryFrom(index: Uint8Array, position: number): number {
  let low = 0
  let high = index.length / indexEntryBytes
  while (low < high) {
    const middle = (low + high) >>> 1
    if (int32At(index, middle * indexEntryBytes + 4) < position) low = middle + 1
    else high = middle
  }
  return low * indexEntryBytes
}

/** A byte range of a segment, with the bounds that validate it. */
export interface BoundedRange {
  readonly from: number
  readonly to: number
  readonly bounds: SegmentBounds
}

/** Extends a range back to an indexed batch, because nothing else confirms its first offset. */
export function boundedRange(bounds: SegmentBounds, from: number, to: number): BoundedRange {
  const { offsetIndex: index } = bounds
  if (index === undefined) return { from, to, bounds }
  const first = firstEntryFrom(index, from + 1) - indexEntryBytes
  return { from: first < 0 ? 0 : int32At(index, first + 4), to, bounds }
}

/** Keeps only the part of the bounds that applies to the range, to send it to another thread. */
export function withOwnBounds({ from, to, bounds }: BoundedRange): BoundedRange {
  const { offsetIndex: index, epochs: all, baseOffset, endOffset } = bounds
  const epochs = all?.filter(
    ({ startOffset }, at) =>
      startOffset < endOffset && (all[at + 1]?.startOffset ?? Infinity) > baseOffset,
  )
  const offsetIndex =
    index && new Uint8Array(index.subarray(firstEntryFrom(index, from), firstEntryFrom(index, to)))
  return { from, to, bounds: { ...bounds, epochs, offsetIndex } }
}
