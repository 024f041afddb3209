import { ClusterError, type Offset } from '@trimaran/common'
import { parseSegmentFileName, upgradedFileName } from '../directory/file-names.ts'
import { markMissingPrefix } from '../directory/missing-prefixes.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { readSync } from '../segment/reading.ts'
import type { SegmentSummary } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'
import type { LogCheckpoints } from './recovery.ts'

/**
 * Uses file names, sizes and segment summaries to check that no sealed segment is missing or
 * truncated. A segment summary is a segment's size and index checksums, stored in the producer
 * snapshot at its end offset. The start marker is an empty file whose name records the first
 * segment's base offset.
 */

/** Returns the offset at which the log's first segment is expected to start. */
export function expectedStartOffset(
  segments: Segments,
  { logStartOffset, isClean, isInInventory }: LogCheckpoints,
): Offset {
  const { context, directory, startMarker, first } = segments
  // Every log with two segments has a start marker (start-marker.ts), but an operator who deletes
  // files by age removes it too. Use the recorded log start offset then. After a process kill it
  // may be too low, which only makes other replicas retain more.
  if (startMarker.offset === null && isInInventory && (isClean || segments.all.length > 1))
    return logStartOffset
  let offset = startMarker.offset ?? first.baseOffset
  // A log written by an older release has no marker. Retention removes a segment's indexes before
  // its log file, so an orphaned index indicates a missing segment.
  for (const name of startMarker.offset === null ? context.disk.list(directory) : []) {
    const parsed = parseSegmentFileName(name)
    if (parsed !== null && parsed.kind !== 'snapshot') offset = Math.min(offset, parsed.baseOffset)
  }
  return Math.max(offset, logStartOffset)
}

/**
 * If the oldest segments are missing, records their offset range in a marker file. Operators delete
 * them to free space, so this does not count as corruption, and the rest of the log stays valid.
 */
export function checkFirstSegment(segments: Segments, checkpoints: LogCheckpoints): void {
  const fromOffset = expectedStartOffset(segments, checkpoints)
  const toOffset = segments.first.baseOffset
  if (fromOffset < toOffset)
    markMissingPrefix(segments.context.disk, segments.directory, { fromOffset, toOffset })
}

/**
 * Checks that each of the first `count` segments ends where the next one starts. A segment is
 * scanned only if no summary matches its size, and a summary is then written.
 * @throws ClusterError CORRUPT
 */
export function checkSealedSegments(
  segments: Segments,
  count: number,
  checkpoints: LogCheckpoints,
): void {
  for (let segmentIndex = 0; segmentIndex < count; segmentIndex++) {
    const segment = segments.at(segmentIndex)
    const endOffset = segments.at(segmentIndex + 1).baseOffset
    if (endOffset <= checkpoints.logStartOffset || hasMatchingSummary(segments, segmentIndex))
      continue
    let nextOffset = segment.baseOffset
    const range = { from: 0, to: segment.sizeBytes, minOffset: nextOffset, verify: true }
    const { problem, position } = readSync(
      scanBatches(segment.file, range, ({ header }) => {
        nextOffset = header.lastOffset + 1
        return true
      }),
    )
    const { path } = segment.file
    if (nextOffset > endOffset)
      throw new ClusterError('CORRUPT', `${path} overlaps the next segment`)
    const isShort =
      nextOffset < endOffset && !isShortenedByCompaction(segments, segmentIndex, checkpoints)
    if (isShort || problem !== null) {
      throw new ClusterError(
        'CORRUPT',
        `${path} at byte ${position}: ${problem ?? 'unexpected end of file'}; records are missing from offset ${nextOffset} on, and the next segment begins at ${endOffset}`,
      )
    }
    segments.indexesOf(segment)
    if (nextOffset < endOffset)
      segments.writeSummary(segment, readSync(segments.snapshotContentAt(endOffset)))
    segment.file.releaseHandle()
  }
}

/**
 * Returns the summary in the snapshot at the end of a sealed segment: null if the snapshot has
 * none, undefined if there is no valid snapshot.
 */
function readSegmentSummary(
  segments: Segments,
  segmentIndex: number,
): SegmentSummary | null | undefined {
  const { baseOffset } = segments.at(segmentIndex + 1)
  return readSync(readSnapshot(segments.context.disk, segments.directory, baseOffset))?.summary
}

const matches = (summary: SegmentSummary, segment: Segment): boolean =>
  summary.baseOffset === segment.baseOffset && summary.sizeBytes === segment.sizeBytes

export function hasMatchingSummary(segments: Segments, segmentIndex: number): boolean {
  const summary = readSegmentSummary(segments, segmentIndex) ?? null
  return summary !== null && matches(summary, segments.at(segmentIndex))
}

/** Like `hasMatchingSummary`, but also compares the indexes that recovery has rebuilt. */
export function hasCurrentSummary(segments: Segments, segmentIndex: number): boolean {
  const segment = segments.at(segmentIndex)
  const stored = readSegmentSummary(segments, segmentIndex) ?? null
  if (stored === null || !matches(stored, segment)) return false
  const { offsetsCrc, timesCrc } = segments.finalizeIndexes(segment)
  return stored.offsetsCrc === offsetsCrc && stored.timesCrc === timesCrc
}

/**
 * Marks a log whose sealed segments were written by an older release. The missing start marker
 * identifies such a log, so call this before creating it.
 */
export function markIfUpgraded({ context, directory, startMarker, all }: Segments): void {
  if (startMarker.offset === null && all.length > 1)
    context.disk.open(`${directory}/${upgradedFileName}`, { create: true }).close()
}

/**
 * Returns whether compaction by the first build of 0.1.0, which did not pad segments to their end
 * offset with an empty batch, explains why a segment ends before the next one starts.
 *
 * Such a segment is intact if the snapshot at its end records its size, or has no summary because a
 * compacted segment was about to replace it. The cleaner checkpoint is used if there is no
 * snapshot, and overrides one only the first time this release opens the log. Logs written by this
 * release never have such segments.
 */
export function isShortenedByCompaction(
  segments: Segments,
  segmentIndex: number,
  { firstDirtyOffset }: LogCheckpoints,
): boolean {
  const segment = segments.at(segmentIndex)
  const summary = readSegmentSummary(segments, segmentIndex)
  const isOfEarlierRelease = segments.startMarker.offset === null
  const { context, directory } = segments
  if (!isOfEarlierRelease && !context.disk.exists(`${directory}/${upgradedFileName}`)) return false
  // A crash during compaction leaves a snapshot without a summary. This release never compacts a
  // segment to an empty file.
  if (summary === null) return isOfEarlierRelease || !segment.isEmpty
  if (summary !== undefined && matches(summary, segment)) return true
  const mayBeOld = isOfEarlierRelease || (summary === undefined && !segment.isEmpty)
  return mayBeOld && segments.at(segmentIndex + 1).baseOffset <= firstDirtyOffset
}
