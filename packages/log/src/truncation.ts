import type { Offset } from '@trimaran/common'
import type { LogState } from './log-state.ts'
import { ProducerStates } from './producers/producer-state.ts'
import { removeSnapshots } from './producers/snapshots.ts'

/** Drops the batches that reach `offset`, which lies within the log. */
export function cutAt(state: LogState, offset: Offset): void {
  const { segments } = state
  const number = segments.floor(offset)
  const segment = segments.at(number)
  const position = segment.positionOf(offset)
  const endOffset = Math.min(offset, segment.headerAt(position)?.baseOffset ?? offset)
  if (endOffset < state.logStartOffset) return startOver(state, state.logStartOffset)
  // The indexes are loaded first, because the snapshot that vouches for them goes with the next segment.
  segments.indexesOf(segment)
  segments.removeFrom(number + 1, state.log.config.fileDeleteDelayMs)
  segment.truncateTo(position)
  cutCaches(state, endOffset)
}

/** Drops all batches. The log then begins and ends at `offset`. */
export function startOver(state: LogState, offset: Offset): void {
  const { context, segments } = state
  segments.removeFrom(0, state.log.config.fileDeleteDelayMs)
  segments.create(offset)
  state.flusher.namesChanged()
  state.flusher.syncNames()
  state.logStartOffset = offset
  state.epochs.clear()
  removeSnapshots(context.disk, segments.directory, () => true)
  state.producers = new ProducerStates()
  cutCaches(state, offset)
  state.flusher.beganAt(offset)
  state.written.beganAt(offset)
  context.logEvent('info', 'log emptied', { directory: segments.directory, startOffset: offset })
}

/** Corrects everything that was derived from the batches that are gone. */
function cutCaches(state: LogState, endOffset: Offset): void {
  const { context, segments } = state
  const isUntouched = state.producers.changedAt <= endOffset
  state.logEndOffset = endOffset
  state.sizeBytes = segments.sizeBytes
  state.flusher.cutTo(endOffset)
  state.written.cutTo(endOffset)
  state.compactionPass++
  state.firstDirtyOffset = Math.min(state.firstDirtyOffset, endOffset)
  state.epochs.truncateFromEnd(endOffset)
  state.tail?.clear()
  // The removal is durable, or a power loss could bring back a snapshot of the history that was cut off.
  removeSnapshots(context.disk, segments.directory, offset => offset > endOffset)
  if (!isUntouched) state.producers = segments.producersAt(endOffset)
  // Recovery trusts the file of epochs and the checkpoints, so both are corrected before the next append.
  state.flusher.writeEpochs()
  context.events.recoveryPointFell(state.log)
  context.disk.inOrder?.(segments.directory)
}
