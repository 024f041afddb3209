/** Time-based and size-based retention: selects and deletes a log's oldest segments. */
import type { Offset } from '@trimaran/common'
import type { LogState } from './log-state.ts'
import type { ReadTask } from './segment/reading.ts'
import type { Segment } from './segment/segment.ts'
import type { Segments } from './segment/segments.ts'

/** −1 means unlimited. */
export interface RetentionLimits {
  readonly retentionMs: number
  readonly retentionBytes: number
  /** A segment with a timestamp in the future ages from its last write instead. */
  readonly ignoresFutureTimestamps?: boolean
}

const unlimited: RetentionLimits = { retentionMs: -1, retentionBytes: -1 }

/**
 * Returns how many of the oldest segments can be deleted because of time retention, size retention
 * or the log start offset. None of them extends past the high watermark. If all can be deleted, the
 * caller must roll the active segment first.
 */
export function* countDeletableSegments(
  state: LogState,
  highWatermark: Offset,
  nowWallMs: number,
  limits: RetentionLimits = state.log.config.cleanupDelete ? state.log.config : unlimited,
): ReadTask<number> {
  const { segments } = state
  let excessBytes = limits.retentionBytes >= 0 ? segments.sizeBytes - limits.retentionBytes : 0
  let count = 0
  for (const segment of segments.all) {
    const endOffset = segments.endOffset(count, state.logEndOffset)
    if (segment.isEmpty && segment === segments.active) break
    if (endOffset > highWatermark) break
    const exceedsRetentionBytes = excessBytes > 0 && excessBytes >= segment.sizeBytes
    const isBelowStart = endOffset <= state.logStartOffset && segment !== segments.active
    if (
      !exceedsRetentionBytes &&
      !isBelowStart &&
      !(yield* isExpired(segments, segment, nowWallMs, limits))
    )
      break
    excessBytes -= segment.sizeBytes
    count++
  }
  return count
}

function* isExpired(
  segments: Segments,
  segment: Segment,
  nowWallMs: number,
  limits: RetentionLimits,
): ReadTask<boolean> {
  if (limits.retentionMs < 0) return false
  const largestMs = yield* segments.largestTimestampMs(segment)
  const isUsable = largestMs >= 0 && (largestMs <= nowWallMs || !limits.ignoresFutureTimestamps)
  const sinceMs = isUsable ? largestMs : yield* segments.writtenAtMs(segment)
  return nowWallMs - sinceMs > limits.retentionMs
}

export function removeOldest(state: LogState, count: number): void {
  const hasDeletedRecords = state.logStartOffset > state.segments.first.baseOffset
  state.compactionPass++
  state.segments.removeOldest(count, state.log.config.fileDeleteDelayMs)
  // The start offset may never be checkpointed now, so only the file names preserve it.
  if (hasDeletedRecords) state.context.disk.queueDirectorySync(state.segments.directory)
  state.sizeBytes = state.segments.sizeBytes
}
