import { ClusterError, type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'
import { readSync } from '../segment/reading.ts'
import type { Segments } from '../segment/segments.ts'
import type { LogCheckpoints } from './recovery.ts'
import {
  expectedStartOffset,
  isShortenedByCompaction,
  hasMatchingSummary,
} from './sealed-segments.ts'
import { readStoredBounds } from './stored-bounds.ts'
import { scanValidBatches } from './valid-batches.ts'

/** The offsets missing from a corrupt log, below its end offset. */
export interface Gaps {
  /** The log is intact below this offset. */
  readonly firstOffset: Offset
  readonly offsetCount: number
  /**
   * True if fsynced records are missing, so that this log may drop its corrupt records and lead
   * only after an unclean election. Missing oldest segments or unsynced bytes do not indicate a
   * disk failure.
   */
  readonly needsUncleanElection: boolean
}

export interface SegmentFile {
  readonly baseOffset: Offset
  readonly sizeBytes: number
}

/** The readable part of a corrupt log. */
export interface ReadableLogState {
  readonly logStartOffset: Offset
  /** End offset of the last valid batch. */
  readonly logEndOffset: Offset
  readonly latestEpoch: LeaderEpoch
  /** Null after a read error, which leaves the content of the log unknown. */
  readonly gaps: Gaps | null
  readonly files: readonly SegmentFile[]
}

/** Thrown when a log cannot be opened because it is corrupt. */
export class CorruptLogError extends ClusterError {
  readonly #readableState: ReadableLogState

  constructor(message: string, readableState: ReadableLogState) {
    super('CORRUPT', message)
    this.#readableState = readableState
  }

  get readableState(): ReadableLogState {
    return this.#readableState
  }
}

export const listSegmentFiles = ({ all }: Segments): SegmentFile[] =>
  all.map(({ baseOffset, sizeBytes }) => ({ baseOffset, sizeBytes }))

/**
 * Determines the readable part of a corrupt log. Scans the segments at the end of the log, and any
 * earlier one whose size differs from that recorded when it was sealed.
 */
export function scanReadableState(
  segments: Segments,
  checkpoints: LogCheckpoints,
): ReadableLogState {
  const { isClean, areAllWritesPresent, recoveryPoint } = checkpoints
  const lastNonEmpty = segments.all.findLastIndex(segment => !segment.isEmpty)
  // The segments from this index onward are always scanned: after an unclean shutdown, those from
  // the recovery point, and otherwise only the last one that has data.
  const firstScannedIndex = Math.min(
    isClean ? Infinity : segments.floorIndex(recoveryPoint),
    lastNonEmpty,
  )
  const logStartOffset = expectedStartOffset(segments, checkpoints)
  let offsetCount = Math.max(0, segments.first.baseOffset - logStartOffset)
  let firstOffset = offsetCount > 0 ? logStartOffset : Infinity
  let needsUncleanElection = false
  let latestEpoch = noEpoch
  let logEndOffset = logStartOffset
  for (const [segmentIndex, segment] of segments.all.entries()) {
    const endOffset = segments.endOffset(segmentIndex, Infinity)
    if (
      endOffset <= logStartOffset ||
      (segmentIndex < firstScannedIndex && hasMatchingSummary(segments, segmentIndex))
    )
      continue
    const stored = readSync(readStoredBounds(segments, segment, checkpoints.previousEndOffset))
    const bounds = { ...stored, minEpoch: latestEpoch, maxEpoch: Infinity }
    const valid = readSync(scanValidBatches(segment.file, bounds))
    const gaps = valid.corruptRanges.map(
      ({ offset, nextOffset }) => [offset, nextOffset ?? offset] as const,
    )
    const isShort = valid.nextOffset < endOffset && endOffset < Infinity
    if (isShort && !isShortenedByCompaction(segments, segmentIndex, checkpoints))
      gaps.push([valid.nextOffset, endOffset])
    // A segment is fsynced when it rolls, long before the recovery point is checkpointed. Unless
    // the machine crashed, treat every segment but the active one as synced.
    const isSynced = isClean || (areAllWritesPresent && segmentIndex < segments.all.length - 1)
    for (const [from, to] of gaps) {
      firstOffset = Math.min(firstOffset, from)
      offsetCount += to - from
      needsUncleanElection ||= isSynced || from < recoveryPoint
    }
    latestEpoch = valid.latestEpoch
    logEndOffset = Math.max(logEndOffset, valid.nextOffset)
  }
  const gaps =
    firstOffset < Infinity
      ? { firstOffset, offsetCount, needsUncleanElection }
      : worstCaseGaps(logStartOffset)
  return { logStartOffset, logEndOffset, latestEpoch, gaps, files: listSegmentFiles(segments) }
}

/**
 * Returns the gaps for corruption at an unknown position. It assumes the worst case: no part of the
 * log is intact. The offset count of 1 is a placeholder.
 */
export const worstCaseGaps = (logStartOffset: Offset): Gaps => ({
  firstOffset: logStartOffset,
  offsetCount: 1,
  needsUncleanElection: true,
})
