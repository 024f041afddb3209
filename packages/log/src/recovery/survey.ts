import { ClusterError, type LeaderEpoch, noEpoch, type Offset } from '@trimaran/common'
import { readNow } from '../segment/reading.ts'
import type { Segments } from '../segment/segments.ts'
import type { LogCheckpoints } from './recovery.ts'
import { expectedStartOffset, isShortenedByCompaction, isVouchedFor } from './sealed-segments.ts'
import { scanWhole } from './whole-batches.ts'

/** What a damaged log lacks below its end. */
export interface Gaps {
  /** The log is whole below this offset. */
  readonly firstOffset: Offset
  readonly offsetCount: number
  /**
   * This is false if the log lacks only its oldest segments, or bytes that were never synced. No device has failed
   * then, and nothing can be restored.
   */
  readonly needsUncleanElection: boolean
}

export interface SegmentFile {
  readonly baseOffset: Offset
  readonly sizeBytes: number
}

/** What is left of a damaged log. */
export interface Remains {
  readonly logStartOffset: Offset
  /** Where the last whole batch ends. */
  readonly logEndOffset: Offset
  readonly latestEpoch: LeaderEpoch
  readonly gaps: Gaps
  readonly files: readonly SegmentFile[]
}

/** A log cannot be opened as it is. */
export class DamagedLogError extends ClusterError {
  readonly #remains: Remains

  constructor(message: string, remains: Remains) {
    super('CORRUPT', message)
    this.#remains = remains
  }

  get remains(): Remains {
    return this.#remains
  }
}

export const filesOf = ({ all }: Segments): SegmentFile[] =>
  all.map(({ baseOffset, sizeBytes }) => ({ baseOffset, sizeBytes }))

/** Finds out what is left of a damaged log. It reads the tail, and the segments for which no summary vouches. */
export function survey(segments: Segments, checkpoints: LogCheckpoints): Remains {
  const { isClean, isAllWritten, recoveryPoint } = checkpoints
  const lastFilled = segments.all.findLastIndex(segment => !segment.isEmpty)
  const tail = Math.min(isClean ? Infinity : segments.floor(recoveryPoint), lastFilled)
  const logStartOffset = expectedStartOffset(segments, checkpoints)
  let offsetCount = Math.max(0, segments.first.baseOffset - logStartOffset)
  let firstOffset = offsetCount > 0 ? logStartOffset : Infinity
  let needsUncleanElection = false
  let latestEpoch = noEpoch
  let logEndOffset = logStartOffset
  for (const [number, { file, baseOffset }] of segments.all.entries()) {
    const endOffset = segments.endOffset(number, Infinity)
    if (endOffset <= logStartOffset || (number < tail && isVouchedFor(segments, number))) continue
    const bounds = { baseOffset, endOffset, minEpoch: latestEpoch, maxEpoch: Infinity }
    const whole = readNow(scanWhole(file, bounds))
    const gaps = whole.bad.map(({ offset, nextOffset }) => [offset, nextOffset ?? offset] as const)
    const isShort = whole.nextOffset < endOffset && endOffset < Infinity
    if (isShort && !isShortenedByCompaction(segments, number, checkpoints))
      gaps.push([whole.nextOffset, endOffset])
    // A sealed segment is synced at once, long before a checkpoint says so. Only a machine that stops prevents that.
    const isSynced = isClean || (isAllWritten && number < segments.all.length - 1)
    for (const [from, to] of gaps) {
      firstOffset = Math.min(firstOffset, from)
      offsetCount += to - from
      needsUncleanElection ||= isSynced || from < recoveryPoint
    }
    latestEpoch = whole.latestEpoch
    logEndOffset = Math.max(logEndOffset, whole.nextOffset)
  }
  const gaps =
    firstOffset < Infinity
      ? { firstOffset, offsetCount, needsUncleanElection }
      : unlocatedGaps(logStartOffset)
  return { logStartOffset, logEndOffset, latestEpoch, gaps, files: filesOf(segments) }
}

/** Stands for damage that may be anywhere in a log. */
export const unlocatedGaps = (logStartOffset: Offset): Gaps => ({
  firstOffset: logStartOffset,
  offsetCount: 1,
  needsUncleanElection: true,
})
