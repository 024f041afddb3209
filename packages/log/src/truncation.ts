/**
 * Truncates a log. The disk reads are done first, as a plan, so that the truncation itself does not
 * block. Removed segments can be quarantined (moved aside) instead of deleted.
 */
import type { Offset } from '@trimaran/common'
import { type LogState, prefetch } from './log-state.ts'
import { ProducerStates } from './producers/producer-state.ts'
import { removeSnapshots, writeDurableSnapshot } from './producers/snapshots.ts'
import { withTruncationMarker } from './recovery/truncation-marker.ts'
import { type ReadTask, readSync } from './segment/reading.ts'
import type { Segment, SegmentTruncation } from './segment/segment.ts'
import type { QuarantineTarget } from './segment/segments.ts'
import { moveSentMarker, sentEndOffset } from './segment/sent-marker.ts'

/** The data that a truncation needs, read in advance. It is valid until the log changes. */
export interface TruncationPlan {
  readonly offset: Offset
  readonly version: number
  readonly logEndOffset: Offset
  /** The log end offset after the truncation. */
  readonly endOffset: Offset
  readonly segment: Segment
  readonly segmentTruncation: SegmentTruncation
  /** The producer state at `endOffset`, or null if the removed batches did not change it. */
  readonly producers: ProducerStates | null
}

/**
 * Plans the removal of the batches from `offset` onward, without side effects. `offset` must be
 * within the log.
 */
function* planTruncation(state: LogState, offset: Offset): ReadTask<TruncationPlan> {
  const { segments, logEndOffset } = state
  const { version } = segments
  const segment = segments.at(segments.floorIndex(offset))
  const position = yield* segment.positionOf(offset)
  const endOffset = Math.min(offset, (yield* segment.headerAt(position))?.baseOffset ?? offset)
  const segmentTruncation = yield* segment.planTruncation(position)
  const isUntouched = state.producers.lastChangeEndOffset <= endOffset
  const producers = isUntouched ? null : yield* segments.producersAt(endOffset)
  // The snapshot with the index checksums is removed with the next segment, so load the indexes
  // first.
  yield* segments.readIndexes(segment)
  return { offset, version, logEndOffset, endOffset, segment, segmentTruncation, producers }
}

/** Returns the prepared plan, if it is for `offset` and the log has not changed since. */
function preparedPlan(
  { nextTruncation: plan, segments, logEndOffset }: LogState,
  offset: Offset,
): TruncationPlan | null {
  if (plan === null || plan instanceof Promise || plan.offset !== offset) return null
  const isSameLog = plan.version === segments.version && plan.logEndOffset === logEndOffset
  return isSameLog && plan.segment.indexes !== null ? plan : null
}

/** See PartitionLog.prepareTruncation. */
export function prepareTruncation(state: LogState, offset: Offset): Promise<void> | null {
  if (state.nextTruncation instanceof Promise) return state.nextTruncation
  if (preparedPlan(state, offset) !== null) return null
  let plan: TruncationPlan | null = null
  const reading = prefetch(state, function* () {
    const isWithin = offset >= state.logStartOffset && offset < state.logEndOffset
    plan = isWithin ? yield* planTruncation(state, offset) : null
  })
  const done = reading?.finally(() => {
    state.nextTruncation = plan
  })
  state.nextTruncation = done ?? plan
  return done ?? null
}

/**
 * Returns the plan for truncating at `offset`, which must be within the log. Blocks on the disk
 * unless it was prepared.
 */
export const truncationPlanFor = (state: LogState, offset: Offset): TruncationPlan =>
  preparedPlan(state, offset) ?? readSync(planTruncation(state, offset))

/** Removes the batches from `offset` onward. `offset` must be within the log. */
export function truncateAt(state: LogState, offset: Offset, quarantine?: QuarantineTarget): void {
  const { segments } = state
  const plan = truncationPlanFor(state, offset)
  if (state.nextTruncation === plan) state.nextTruncation = null
  if (plan.endOffset < state.logStartOffset)
    return truncateFully(state, state.logStartOffset, quarantine)
  withTruncationMarker(segments, () => {
    segments.removeFrom(
      segments.floorIndex(plan.offset) + 1,
      state.log.config.fileDeleteDelayMs,
      quarantine,
    )
    plan.segment.applyTruncation(plan.segmentTruncation, plan.endOffset < sentEndOffset(segments))
    state.producers = plan.producers ?? state.producers
    truncateDerivedState(state, plan.endOffset)
  })
}

/** Removes all batches. The log then starts and ends at `offset`. */
export function truncateFully(
  state: LogState,
  offset: Offset,
  quarantine?: QuarantineTarget,
  producers?: ProducerStates,
): void {
  const { context, segments } = state
  withTruncationMarker(segments, () => {
    segments.removeFrom(0, state.log.config.fileDeleteDelayMs, quarantine)
    if (producers !== undefined) {
      // The snapshot must be durable before the segment, or a crash would lose the producer state.
      segments.ensureDirectory()
      const { directory } = segments
      writeDurableSnapshot(context.disk, { directory, offset, states: producers, epochsCrc: null })
    }
    segments.create(offset)
    state.flusher.markDirectoryDirty()
    state.flusher.syncDirectories()
    state.logStartOffset = offset
    state.epochs.clear()
    removeSnapshots(
      context.disk,
      segments.directory,
      snapshotOffset => snapshotOffset !== offset || producers === undefined,
    )
    state.producers = producers ?? new ProducerStates()
    truncateDerivedState(state, offset)
  })
  state.flusher.restartedAt(offset)
  state.writtenOffset.restartedAt(offset, context.disk.settled(segments.directory))
  context.logEvent('info', 'log emptied', { directory: segments.directory, startOffset: offset })
}

/** Updates all state that was derived from the truncated batches. */
function truncateDerivedState(state: LogState, endOffset: Offset): void {
  const { context, segments } = state
  state.logEndOffset = endOffset
  state.sizeBytes = segments.sizeBytes
  state.flusher.truncatedTo(endOffset)
  state.writtenOffset.truncatedTo(endOffset)
  state.compactionPass++
  state.firstDirtyOffset = Math.min(state.firstDirtyOffset, endOffset)
  state.epochs.truncateFromEnd(endOffset)
  state.tailCache?.clear()
  const sentEnd = sentEndOffset(segments)
  if (sentEnd > endOffset) moveSentMarker(segments, sentEnd, endOffset)
  // The removal must be durable, or a power loss could bring back a snapshot of truncated records.
  removeSnapshots(context.disk, segments.directory, offset => offset > endOffset)
  // Recovery trusts the leader epoch file and the checkpoints, so both are corrected before the
  // next append.
  state.flusher.writeEpochs()
  context.events.logTruncated(state.log)
  context.disk.inOrder(segments.directory)
}
