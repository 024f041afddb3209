/** Rewinds the state of a share partition after its log has been truncated. */
import { type LogCheckpoint, type LogTruncation, stateEndOf } from './operations.ts'
import type { ShareSnapshot } from './records.ts'
import { countCompleteRecords } from './state-batches.ts'

/**
 * Returns the stored checkpoint, or infers one for state written by release 0.3.0, which has none.
 * If a leader has used the state, the log once extended to the last offset that the state covers.
 * Otherwise an administrator set the start offset, possibly beyond the log end on purpose, so
 * nothing is known about the log.
 */
export function effectiveCheckpoint(state: ShareSnapshot): LogCheckpoint {
  if (state.checkpoint) return state.checkpoint
  const end = state.leaderEpoch < 0 ? 0 : stateEndOf(state.startOffset, state.stateBatches)
  return { endOffset: end, epochs: [] }
}

/**
 * Discards the state from the truncation offset on. Returns null if the checkpoint has changed
 * since the leader compared it, so that a delayed retry cannot undo later acknowledgements.
 */
export function truncateState(
  state: ShareSnapshot,
  { offset, checkpoint }: LogTruncation,
): ShareSnapshot | null {
  const { endOffset, epochs } = effectiveCheckpoint(state)
  if (endOffset !== checkpoint.endOffset) return null
  if (epochs.at(-1)?.epoch !== checkpoint.epochs.at(-1)?.epoch) return null
  const stateBatches = state.stateBatches
    .filter(({ firstOffset }) => firstOffset < offset)
    .map(batch => ({ ...batch, lastOffset: Math.min(batch.lastOffset, offset - 1) }))
  return {
    ...state,
    startOffset: Math.min(state.startOffset, offset),
    stateBatches,
    deliveryCompleteCount: Math.min(
      countCompleteRecords(stateBatches),
      state.deliveryCompleteCount,
    ),
    checkpoint: { endOffset: offset, epochs: epochs.filter(each => each.startOffset < offset) },
  }
}
