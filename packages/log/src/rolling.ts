/** Decides when a log's active segment is rolled. */
import type { DiskCapacity, Offset } from '@trimaran/common'
import type { LogConfig } from './config.ts'
import type { Segment } from './segment/segment.ts'

interface PendingAppend {
  readonly sizeBytes: number
  readonly lastOffset: Offset
  readonly maxTimestampMs: number
  readonly nowWallMs: number
}

/** Returns whether the next append needs a new segment. An empty segment is never rolled. */
export function needsRoll(
  segment: Segment,
  config: LogConfig,
  append: PendingAppend,
  capacity: DiskCapacity,
): boolean {
  if (segment.isEmpty) return false
  if (segment.sizeBytes >= capacity.segmentBytesMax) return true
  if (exceedsMaxAge(segment, config, append)) return true
  return segment.isFullFor(append.lastOffset, append.sizeBytes, config)
}

/**
 * Returns whether the active segment should be rolled because of its age. It must also be that old
 * by the wall clock, or a replica catching up on old records would roll at every check.
 */
export function shouldRollByAge(segment: Segment, config: LogConfig, nowWallMs: number): boolean {
  if (segment.isEmpty) return false
  // Compacted records from the leader are due at once, because an active segment keeps the
  // header journal of their gaps in memory.
  if (config.cleanupCompact && segment.hasIndexedGap) return true
  const isYoung =
    nowWallMs - segment.openedAtWallMs <= maxSegmentAgeMs(config) - jitterMs(segment, config)
  if (isYoung && !segment.existedAtStartup) return false
  return exceedsMaxAge(segment, config, { maxTimestampMs: nowWallMs, nowWallMs })
}

/**
 * Age is measured by record timestamps, so that a replica catching up on old data rolls as its
 * leader did. Without timestamps, the wall clock is used.
 */
function exceedsMaxAge(
  segment: Segment,
  config: LogConfig,
  append: Pick<PendingAppend, 'maxTimestampMs' | 'nowWallMs'>,
): boolean {
  const firstMs = segment.firstTimestampMs()
  const ageMs =
    firstMs !== null && firstMs >= 0
      ? append.maxTimestampMs - firstMs
      : append.nowWallMs - segment.openedAtWallMs
  return ageMs > maxSegmentAgeMs(config) - jitterMs(segment, config)
}

/**
 * Returns the maximum age of the active segment. Compaction skips that segment, so a compacted log
 * rolls it within `max.compaction.lag.ms`.
 */
const maxSegmentAgeMs = ({ cleanupCompact, segmentMs, maxCompactionLagMs }: LogConfig): number =>
  cleanupCompact ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs

/**
 * Derives the jitter from the FNV-1a hash of the file's path, so it differs between segments but
 * not runs.
 */
function jitterMs(segment: Segment, config: LogConfig): number {
  const rangeMs = Math.min(config.segmentJitterMs, maxSegmentAgeMs(config))
  if (rangeMs <= 0) return 0
  let hash = 0x811c9dc5
  for (const character of segment.file.path) {
    hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x01000193)
  }
  return (hash >>> 0) % rangeMs
}
