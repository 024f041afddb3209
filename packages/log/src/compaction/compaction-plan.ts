import type { Offset } from '@trimaran/common'
import type { LogConfig } from '../config.ts'
import type { LogState } from '../log-state.ts'
import type { ReadTask } from '../segment/reading.ts'
import type { Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'

export interface CompactionLimits {
  readonly config: LogConfig
  /**
   * Only records below this offset are compacted. They are replicated, and their transactions are
   * complete.
   */
  readonly stableOffset: Offset
  readonly nowWallMs: number
  /** True if every replica has the tombstones and markers, so that expired ones can be removed. */
  readonly canRemoveTombstones: boolean
}

export function compactionLimits(
  { producers }: LogState,
  highWatermark: Offset,
  options: Omit<CompactionLimits, 'stableOffset'>,
): CompactionLimits {
  // Open transactions below the log start offset count too, because a power loss can move the start
  // offset back.
  const firstUnstable = producers.firstUnstableOffset(highWatermark)
  return { ...options, stableOffset: Math.min(highWatermark, firstUnstable ?? highWatermark) }
}

/**
 * The first `count` segments will be compacted. The records below `dirtyFrom` were compacted by an
 * earlier pass.
 */
export interface CompactionPlan {
  readonly count: number
  readonly dirtyFrom: Offset
}

/**
 * Plans a pass over the cleanable sealed segments. Returns null if too little of the log is dirty.
 */
export function* planCompaction(
  state: LogState,
  limits: CompactionLimits,
  includeCleanLog = false,
): ReadTask<CompactionPlan | null> {
  const { segments } = state
  const { config } = limits
  let count = 0
  let cleanBytes = 0
  let dirtyBytes = 0
  let isOverdue = false
  const dirtyFrom = Math.max(state.firstDirtyOffset, segments.first.baseOffset)
  while (count < segments.all.length - 1) {
    const segment = segments.at(count)
    const end = segments.endOffset(count, Infinity)
    if (end > limits.stableOffset) break
    if (yield* isWithinMinCompactionLag(segments, segment, limits)) break
    if (end <= dirtyFrom) cleanBytes += segment.sizeBytes
    else {
      dirtyBytes += segment.sizeBytes
      isOverdue ||= yield* exceedsMaxCompactionLag(segment, limits)
    }
    count++
  }
  if (dirtyBytes === 0) return includeCleanLog && cleanBytes > 0 ? { count, dirtyFrom } : null
  const meetsDirtyRatio = dirtyBytes >= config.minCleanableDirtyRatio * (cleanBytes + dirtyBytes)
  if (!meetsDirtyRatio && !isOverdue) return null
  return { count, dirtyFrom }
}

function* isWithinMinCompactionLag(
  segments: Segments,
  segment: Segment,
  { config, nowWallMs }: CompactionLimits,
): ReadTask<boolean> {
  if (config.minCompactionLagMs <= 0 || segment.isEmpty) return false
  return (yield* segments.largestTimestampMs(segment)) > nowWallMs - config.minCompactionLagMs
}

function* exceedsMaxCompactionLag(
  segment: Segment,
  { config, nowWallMs }: CompactionLimits,
): ReadTask<boolean> {
  if (config.maxCompactionLagMs >= nowWallMs || segment.isEmpty) return false
  const firstMs = yield* segment.readFirstTimestampMs()
  return firstMs !== null && firstMs > 0 && nowWallMs - firstMs > config.maxCompactionLagMs
}
