import { ClusterError, type Offset } from '@trimaran/common'
import { epochsChecksum } from './directory/checkpoints.ts'
import type { LogContext, PartitionLogView } from './directory/context.ts'
import { type Durability, Flusher } from './flusher.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import { ProducerStates } from './producers/producer-state.ts'
import { removeSnapshots, writeSnapshot } from './producers/snapshots.ts'
import { ReadError } from './segment/read-error.ts'
import type { ReadTask } from './segment/reading.ts'
import { Segments } from './segment/segments.ts'
import type { TailCache } from './tail-cache.ts'
import type { TruncationPlan } from './truncation.ts'
import { WrittenOffsetTracker } from './written-offset-tracker.ts'

/** The result of recovering a log after an unclean shutdown. */
export interface RecoveryReport {
  readonly scannedBytes: number
  /** Size of the torn tail that was truncated. */
  readonly truncatedBytes: number
  /** Why the tail was truncated, or null if it was not. */
  readonly problem: string | null
  readonly logEndOffset: Offset
  /**
   * The log ends below its checkpointed high watermark, so this replica has lost replicated
   * records.
   */
  readonly lostBelowHighWatermark: boolean
}

interface LogContent {
  readonly segments: Segments
  readonly epochs: LeaderEpochs
  producers: ProducerStates
  logStartOffset: Offset
  logEndOffset: Offset
  firstDirtyOffset: Offset
  readonly recovery: RecoveryReport | null
}

/**
 * The state of a PartitionLog that has segments. Truncation, rolling, retention and compaction
 * operate on it.
 *
 * Invariant: the log start offset and the recovery point are at or below `logEndOffset`, which only
 * truncation.ts lowers.
 */
export interface LogState extends LogContent {
  /** `context` and `flusher` are replaced when the log moves to another directory. */
  context: LogContext
  readonly log: PartitionLogView
  flusher: Flusher
  /** The offset up to which appends have reached the files. */
  readonly writtenOffset: WrittenOffsetTracker
  /** Null until the first append as leader. */
  tailCache: TailCache | null
  sizeBytes: number
  /**
   * Sequence number of the latest compaction pass. Truncation and retention also increment it,
   * which aborts a running pass.
   */
  compactionPass: number
  /**
   * The generator of that pass. The next pass closes it first, because both would write the same
   * file names.
   */
  compactionSteps: Generator<unknown, void> | null
  /** A truncation being planned (a promise), or its finished plan. */
  nextTruncation: Promise<void> | TruncationPlan | null
}

/**
 * The shared state of all logs that never had a record. Most partitions are idle, so they have no
 * directory, file or segment. `newLogState` gives a log its own state.
 */
export const emptyLogState = Object.freeze({
  segments: null,
  epochs: new LeaderEpochs([], false),
  producers: new ProducerStates(),
  logStartOffset: 0,
  logEndOffset: 0,
  firstDirtyOffset: 0,
  recovery: null,
  flusher: null,
  writtenOffset: new WrittenOffsetTracker(0, { wallMs: () => 0 }),
  sizeBytes: 0,
})

/**
 * Prepares a log for its first record. The append creates the file, possibly after a short delay
 * (pending-files.ts).
 */
export function newLogState(context: LogContext, log: PartitionLogView): LogState {
  const segments = new Segments(context, log)
  segments.createPending()
  const epochs = new LeaderEpochs([], false)
  const content = { ...emptyLogState, segments, epochs, producers: new ProducerStates() }
  const state = createLogState(content, { recoveryPoint: 0, isNew: true })
  const placementSaved = context.observer?.beforeFirstAppend(log)
  if (placementSaved) state.writtenOffset.delayWrittenOffsetUntil(placementSaved)
  return state
}

export function createLogState(content: LogContent, durability: Durability): LogState {
  const { segments, epochs, logEndOffset } = content
  segments.epochs = epochs
  // List every field, so that new and recovered logs have the same hidden class in V8.
  return {
    context: segments.context,
    log: segments.log,
    segments,
    epochs,
    producers: content.producers,
    logStartOffset: content.logStartOffset,
    logEndOffset,
    firstDirtyOffset: content.firstDirtyOffset,
    recovery: content.recovery,
    flusher: new Flusher(segments, epochs, logEndOffset, durability),
    writtenOffset: new WrittenOffsetTracker(logEndOffset, segments.context.clock),
    tailCache: null,
    sizeBytes: segments.sizeBytes,
    compactionPass: 0,
    compactionSteps: null,
    nextTruncation: null,
  }
}

/** A failed write fails the whole directory. Corruption and read errors affect only this log. */
export function failDirectoryOnError<T>(state: LogState, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (
      error instanceof ClusterError &&
      error.code !== 'CORRUPT' &&
      !(error instanceof ReadError)
    ) {
      throw state.context.fail(error, state.segments.directory)
    }
    throw error
  }
}

/**
 * Runs `begin` with asynchronous reads to warm the in-memory caches, so that the same work can then
 * run without blocking. Returns null if no read is needed. Errors are handled as in
 * `failDirectoryOnError`, and ignored if the log was closed in the meantime.
 */
export function prefetch(state: LogState, begin: () => ReadTask<unknown>): Promise<void> | null {
  if (state.log.isClosed || state.context.failed !== null) return null
  const result = failDirectoryOnError(state, () => state.segments.readAsync(begin))
  if (!(result instanceof Promise)) return null
  return result.then(
    () => undefined,
    (error: unknown) => {
      if (state.log.isClosed) return
      failDirectoryOnError(state, () => {
        throw error
      })
    },
  )
}

/**
 * Writes the indexes and snapshot that let the next startup skip scanning the active segment. The
 * log must already be flushed.
 */
export function writeIndexesAndSnapshot({
  context,
  segments,
  epochs,
  producers,
  logEndOffset,
}: LogState): void {
  const { active, directory } = segments
  if (active.isEmpty) return
  const summary = segments.finalizeIndexes(active)
  const { disk } = context
  // A snapshot that is not at a segment boundary is from the previous shutdown and is no longer
  // needed.
  const bases = new Set(segments.all.map(segment => segment.baseOffset))
  removeSnapshots(disk, directory, offset => !bases.has(offset) && offset !== logEndOffset)
  // The flush in `close` has written the leader epoch checkpoint.
  const epochsCrc = epochsChecksum(epochs.starts)
  writeSnapshot(disk, { directory, offset: logEndOffset }, producers, { summary, epochsCrc })
}
