/** Decides whether a log gets a compaction pass now. */
import type { Offset } from '@trimaran/common'
import { Compaction } from '../compaction.lazy.ts'
import type { LogConfig } from '../config.ts'
import { type LogState, prefetch } from '../log-state.ts'
import { readSync } from '../segment/reading.ts'
import { compactionLimits, planCompaction } from './compaction-plan.ts'
import type { CompactionPass } from './compaction.ts'

interface PassOptions {
  /** Overrides the log's config for this pass. */
  readonly config: LogConfig
  readonly nowWallMs: number
  /**
   * If false, tombstones and transaction markers are retained regardless of age, because a replica
   * that has not fetched them would keep the deleted records or an open transaction forever.
   */
  readonly canRemoveTombstones: boolean
  /** Also compacts a log without new records, to remove expired tombstones. */
  readonly includeCleanLog: boolean
}

export function prepareCompaction(
  state: LogState,
  highWatermark: Offset,
  nowWallMs: number,
): Promise<void> | null {
  const { config } = state.log
  if (!config.cleanupCompact) return null
  const options = { config, nowWallMs, canRemoveTombstones: true }
  return prefetch(state, () =>
    planCompaction(state, compactionLimits(state, highWatermark, options)),
  )
}

export function startCompaction(
  state: LogState,
  highWatermark: Offset,
  { config, nowWallMs, canRemoveTombstones, includeCleanLog }: PassOptions,
): CompactionPass | null {
  const { compactionHold } = state.log
  if (!config.cleanupCompact || compactionHold === 'all') return null
  if (state.segments.isMoving || state.context.failed !== null) return null
  const limits = compactionLimits(state, highWatermark, {
    config,
    nowWallMs,
    canRemoveTombstones: canRemoveTombstones && compactionHold === undefined,
  })
  const plan = readSync(planCompaction(state, limits, includeCleanLog))
  return plan && new Compaction(state, limits, plan)
}
