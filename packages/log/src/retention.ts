import type { Offset } from '@trimaran/common'
import type { LogState } from './log-state.ts'
import type { Reading } from './segment/reading.ts'
import type { Segment } from './segment/segment.ts'
import type { Segments } from './segment/segments.ts'

/**
 * Returns how many of the oldest segments can be deleted because of time retention, size retention
 * or the log start offset. None of them extends past the high watermark. If all can be deleted, the
 * caller must roll the active segment first.
 */
export function* removableCount(
  state: LogState,
  highWatermark: Offset,
  nowWallMs: number,
): Reading<number> {
  const { segments } = state
  const { config } = state.log
  let excessBytes =
    config.cleanupDelete && config.retentionBytes >= 0
      ? segments.sizeBytes - config.retentionBytes
      : 0
  let count = 0
  for (const segment of segments.all) {
    const endOffset = segments.endOffset(count, state.logEndOffset)
    if (segment.isEmpty && segment === segments.active) break
    if (endOffset > highWatermark) break
    const isExcess = excessBytes > 0 && excessBytes >= segment.sizeBytes
    const isBelowStart = endOffset <= state.logStartOffset && segment !== segments.active
    if (!isExcess && !isBelowStart && !(yield* isExpired(segments, segment, nowWallMs))) break
    excessBytes -= segment.sizeBytes
    count++
  }
  return count
}

function* isExpired(segments: Segments, segment: Segment, nowWallMs: number): Reading<boolean> {
  const { config } = segments.log
  if (!config.cleanupDelete || config.retentionMs < 0) return false
  const largestMs = yield* segments.largestTimestampMs(segment)
  const sinceMs = largestMs >= 0 ? largestMs : yield* segments.writtenAtMs(segment)
  return nowWallMs - sinceMs > config.retentionMs
}
