import { ClusterError, type Offset } from '@trimaran/common'
import { parseSegmentFileName, upgradedFileName } from '../directory/file-names.ts'
import { markMissingPrefix } from '../directory/missing-prefixes.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { readNow } from '../segment/reading.ts'
import type { SegmentSummary } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'
import type { LogCheckpoints } from './recovery.ts'

/** Checks by names, sizes and summaries that no sealed segment is missing or shorter than it was. */

/** Returns where the records of the log should begin. */
export function expectedStartOffset(
  segments: Segments,
  { logStartOffset, isClean, isListed }: LogCheckpoints,
): Offset {
  const { context, directory, startMarker, first } = segments
  // Deleting files by age also takes the marker, which every log with two segments has. After a
  // kill this offset may be too low, which only makes other replicas keep more.
  if (startMarker.offset === null && isListed && (isClean || segments.all.length > 1))
    return logStartOffset
  let offset = startMarker.offset ?? first.baseOffset
  // A log of an earlier release has no marker. Retention removes the indexes of a segment before its records.
  for (const name of startMarker.offset === null ? context.disk.list(directory) : []) {
    const parsed = parseSegmentFileName(name)
    if (parsed !== null && parsed.kind !== 'snapshot') offset = Math.min(offset, parsed.baseOffset)
  }
  return Math.max(offset, logStartOffset)
}

/** Operators delete the oldest segments to free space. The rest of such a log is valid. */
export function checkFirstSegment(segments: Segments, checkpoints: LogCheckpoints): void {
  const fromOffset = expectedStartOffset(segments, checkpoints)
  const toOffset = segments.first.baseOffset
  if (fromOffset < toOffset)
    markMissingPrefix(segments.context.disk, segments.directory, { fromOffset, toOffset })
}

/**
 * Checks that each of the first `count` segments ends where the next one begins. A segment is read only if no summary
 * vouches for its size, and gets one then.
 * @throws ClusterError CORRUPT
 */
export function checkSealed(segments: Segments, count: number, checkpoints: LogCheckpoints): void {
  for (let number = 0; number < count; number++) {
    const segment = segments.at(number)
    const endOffset = segments.at(number + 1).baseOffset
    if (endOffset <= checkpoints.logStartOffset || isVouchedFor(segments, number)) continue
    let nextOffset = segment.baseOffset
    const range = { from: 0, to: segment.sizeBytes, minOffset: nextOffset, verify: true }
    const { problem, position } = readNow(
      scanBatches(segment.file, range, ({ header }) => {
        nextOffset = header.lastOffset + 1
        return true
      }),
    )
    const { path } = segment.file
    if (nextOffset > endOffset)
      throw new ClusterError('CORRUPT', `${path} overlaps the next segment`)
    const isShort =
      nextOffset < endOffset && !isShortenedByCompaction(segments, number, checkpoints)
    if (isShort || problem !== null) {
      throw new ClusterError(
        'CORRUPT',
        `${path} at byte ${position}: ${problem ?? 'it ends'}; records are missing from offset ${nextOffset} on, and the next segment begins at ${endOffset}`,
      )
    }
    segments.indexesOf(segment)
    if (nextOffset < endOffset) segments.vouchFor(segment, readNow(segments.keptAt(endOffset)))
    segment.file.rest()
  }
}

/** Returns what the snapshot at the end of a sealed segment says of it; undefined if there is no good snapshot. */
function summaryOf(segments: Segments, number: number): SegmentSummary | null | undefined {
  const { baseOffset } = segments.at(number + 1)
  return readNow(readSnapshot(segments.context.disk, segments.directory, baseOffset))?.summary
}

const matches = (summary: SegmentSummary, segment: Segment): boolean =>
  summary.baseOffset === segment.baseOffset && summary.sizeBytes === segment.sizeBytes

export function isVouchedFor(segments: Segments, number: number): boolean {
  const summary = summaryOf(segments, number) ?? null
  return summary !== null && matches(summary, segments.at(number))
}

/** Notes a log with sealed segments of an earlier release, before it gets the marker that it lacks as such. */
export function markIfUpgraded({ context, directory, startMarker, all }: Segments): void {
  if (startMarker.offset === null && all.length > 1)
    context.disk.open(`${directory}/${upgradedFileName}`, { create: true }).close()
}

/**
 * The first build of 0.1.0 compacted without closing batches, so its segments may end before the next one begins. Such
 * a segment is whole if the snapshot at its end vouches for its size, or for no segment, because a compacted one was
 * about to take this one's place. The checkpoint of compaction counts where there is no snapshot, and against one only
 * until this release has opened the log. A log that this release has written never has such a segment.
 */
export function isShortenedByCompaction(
  segments: Segments,
  number: number,
  { firstDirtyOffset }: LogCheckpoints,
): boolean {
  const segment = segments.at(number)
  const summary = summaryOf(segments, number)
  const isOfEarlierRelease = segments.startMarker.offset === null
  const { context, directory } = segments
  if (!isOfEarlierRelease && !context.disk.exists(`${directory}/${upgradedFileName}`)) return false
  // A crash during compaction leaves such a snapshot behind. This release never compacts a segment to nothing.
  if (summary === null) return isOfEarlierRelease || !segment.isEmpty
  if (summary !== undefined && matches(summary, segment)) return true
  const mayBeOld = isOfEarlierRelease || (summary === undefined && !segment.isEmpty)
  return mayBeOld && segments.at(number + 1).baseOffset <= firstDirtyOffset
}
