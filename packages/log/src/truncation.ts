import type { Offset } from '@trimaran/common'
import { type LogState, prepare } from './log-state.ts'
import { ProducerStates } from './producers/producer-state.ts'
import { removeSnapshots } from './producers/snapshots.ts'
import { whileMarked } from './recovery/truncation-marker.ts'
import { type Reading, readNow } from './segment/reading.ts'
import type { Segment, SegmentCut } from './segment/segment.ts'
import type { SegmentsAside } from './segment/segments.ts'

/** Everything that a truncation has to read. It holds as long as the log stays as it is. */
export interface Cut {
  readonly offset: Offset
  readonly version: number
  readonly logEndOffset: Offset
  /** Where the log ends afterwards. */
  readonly endOffset: Offset
  readonly segment: Segment
  readonly ofSegment: SegmentCut
  /** The producers at `endOffset`; null if the batches that go have not changed them. */
  readonly producers: ProducerStates | null
}

/** Prepares to drop the batches that reach `offset`, which lies within the log. It changes nothing. */
function* planCut(state: LogState, offset: Offset): Reading<Cut> {
  const { segments, logEndOffset } = state
  const { version } = segments
  const segment = segments.at(segments.floor(offset))
  const position = yield* segment.positionOf(offset)
  const endOffset = Math.min(offset, (yield* segment.headerAt(position))?.baseOffset ?? offset)
  const ofSegment = yield* segment.planCut(position)
  const isUntouched = state.producers.changedAt <= endOffset
  const producers = isUntouched ? null : yield* segments.producersAt(endOffset)
  // The snapshot that vouches for the indexes goes with the next segment, so they must be in memory before.
  yield* segments.readIndexes(segment)
  return { offset, version, logEndOffset, endOffset, segment, ofSegment, producers }
}

/** Returns the cut that was prepared, if it is the one at `offset` and the log has not changed since. */
function preparedCut(
  { nextCut: cut, segments, logEndOffset }: LogState,
  offset: Offset,
): Cut | null {
  if (cut === null || cut instanceof Promise || cut.offset !== offset) return null
  const isSameLog = cut.version === segments.version && cut.logEndOffset === logEndOffset
  return isSameLog && cut.segment.indexes !== null ? cut : null
}

/** See PartitionLog.prepareTruncation. */
export function prepareCut(state: LogState, offset: Offset): Promise<void> | null {
  if (state.nextCut instanceof Promise) return state.nextCut
  if (preparedCut(state, offset) !== null) return null
  let cut: Cut | null = null
  const reading = prepare(state, function* () {
    const isWithin = offset >= state.logStartOffset && offset < state.logEndOffset
    cut = isWithin ? yield* planCut(state, offset) : null
  })
  const done = reading?.finally(() => {
    state.nextCut = cut
  })
  state.nextCut = done ?? cut
  return done ?? null
}

/** Returns the cut at `offset`, which lies within the log. It waits for the disk unless it was prepared. */
export const cutFor = (state: LogState, offset: Offset): Cut =>
  preparedCut(state, offset) ?? readNow(planCut(state, offset))

/** Drops the batches that reach `offset`, which lies within the log. */
export function cutAt(state: LogState, offset: Offset, aside?: SegmentsAside): void {
  const { segments } = state
  const cut = cutFor(state, offset)
  if (state.nextCut === cut) state.nextCut = null
  if (cut.endOffset < state.logStartOffset) return startOver(state, state.logStartOffset, aside)
  whileMarked(segments, () => {
    segments.removeFrom(segments.floor(cut.offset) + 1, state.log.config.fileDeleteDelayMs, aside)
    cut.segment.cut(cut.ofSegment)
    state.producers = cut.producers ?? state.producers
    cutCaches(state, cut.endOffset)
  })
}

/** Drops all batches. The log then begins and ends at `offset`. */
export function startOver(state: LogState, offset: Offset, aside?: SegmentsAside): void {
  const { context, segments } = state
  whileMarked(segments, () => {
    segments.removeFrom(0, state.log.config.fileDeleteDelayMs, aside)
    segments.create(offset)
    state.flusher.namesChanged()
    state.flusher.syncNames()
    state.logStartOffset = offset
    state.epochs.clear()
    removeSnapshots(context.disk, segments.directory, () => true)
    state.producers = new ProducerStates()
    cutCaches(state, offset)
  })
  state.flusher.beganAt(offset)
  state.written.beganAt(offset, context.disk.settled(segments.directory))
  context.logEvent('info', 'log emptied', { directory: segments.directory, startOffset: offset })
}

/** Corrects everything that was derived from the batches that are gone. */
function cutCaches(state: LogState, endOffset: Offset): void {
  const { context, segments } = state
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
  // Recovery trusts the file of epochs and the checkpoints, so both are corrected before the next append.
  state.flusher.writeEpochs()
  context.events.recoveryPointFell(state.log)
  context.disk.inOrder(segments.directory)
}
