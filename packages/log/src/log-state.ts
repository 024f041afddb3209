import { ClusterError, type Offset } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import { formatEpochs } from './directory/checkpoints.ts'
import type { LogContext, LogOwner } from './directory/context.ts'
import { type Durability, Flusher } from './flusher.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import { ProducerStates } from './producers/producer-state.ts'
import { removeSnapshots, writeSnapshot } from './producers/snapshots.ts'
import { ReadError } from './segment/read-error.ts'
import type { Reading } from './segment/reading.ts'
import { Segments } from './segment/segments.ts'
import type { TailCache } from './tail-cache.ts'
import type { Cut } from './truncation.ts'
import { WrittenEnd } from './written-end.ts'

/** What opening a log after an unclean stop found and did. */
export interface RecoveryReport {
  readonly scannedBytes: number
  /** Bytes of the torn tail that were cut off. */
  readonly truncatedBytes: number
  /** What was wrong with them; null if nothing was. */
  readonly problem: string | null
  readonly logEndOffset: Offset
  /** The log ends below its checkpointed high watermark, so this replica has lost replicated records. */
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
 * The data of a PartitionLog that has segments. Truncation, rolling, retention and compaction work on it.
 *
 * Invariant: the start and the recovery point are at or below `logEndOffset`, which only truncation.ts lowers.
 */
export interface LogState extends LogContent {
  readonly context: LogContext
  readonly log: LogOwner
  readonly flusher: Flusher
  readonly written: WrittenEnd
  /** This is null until something is appended as a leader. */
  tail: TailCache | null
  sizeBytes: number
  /** Number of the latest compaction pass. Truncation and retention increase it too, which ends a pass under way. */
  compactionPass: number
  /** The steps of that pass. The next pass ends them first, because both would write files of the same names. */
  compactionSteps: Generator<unknown, void> | null
  /** A truncation whose reads are under way, or are done. */
  nextCut: Promise<void> | Cut | null
}

/**
 * The state of every log that never had a record. Most partitions are idle, so they share this one object and have no
 * directory, no file and no segment. A log leaves it through `newLogState`.
 */
export const noFiles = Object.freeze({
  segments: null,
  epochs: new LeaderEpochs([], false),
  producers: new ProducerStates(),
  logStartOffset: 0,
  logEndOffset: 0,
  firstDirtyOffset: 0,
  recovery: null,
  flusher: null,
  written: new WrittenEnd(0),
  sizeBytes: 0,
})

/** Prepares a log for its first record. The append creates its file, at once or a little later (pending-files.ts). */
export function newLogState(context: LogContext, log: LogOwner): LogState {
  const segments = new Segments(context, log)
  segments.createPending()
  const epochs = new LeaderEpochs([], false)
  const content = { ...noFiles, segments, epochs, producers: new ProducerStates() }
  return logStateOf(content, { recoveryPoint: 0, isNew: true })
}

export function logStateOf(content: LogContent, durability: Durability): LogState {
  const { segments, epochs, logEndOffset } = content
  // Every field is named, so that new and recovered logs have one shape in V8.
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
    written: new WrittenEnd(logEndOffset),
    tail: null,
    sizeBytes: segments.sizeBytes,
    compactionPass: 0,
    compactionSteps: null,
    nextCut: null,
  }
}

/** A failed write fails the whole directory. Corruption and read errors affect only this log. */
export function guarded<T>(state: LogState, work: () => T): T {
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
 * Does work off the event loop for the sake of what it leaves in memory, so that it can be done again without a read.
 * Returns null if it needs none now. The promise rejects as `guarded` throws, unless the log was closed meanwhile.
 */
export function prepare(state: LogState, begin: () => Reading<unknown>): Promise<void> | null {
  if (state.log.isClosed || state.context.failed !== null) return null
  const result = guarded(state, () => state.segments.readAsync(begin))
  if (!(result instanceof Promise)) return null
  return result.then(
    () => undefined,
    (error: unknown) => {
      if (state.log.isClosed) return
      guarded(state, () => {
        throw error
      })
    },
  )
}

/** Writes what lets the next opening skip the scan of the active segment. The log must be durable. */
export function writeCaches({
  context,
  segments,
  epochs,
  producers,
  logEndOffset,
}: LogState): void {
  const { active, directory } = segments
  if (active.isEmpty) return
  const summary = segments.settle(active)
  const { disk } = context
  // A snapshot at another offset than a segment's start served the last opening and is not needed again.
  const bases = new Set(segments.all.map(segment => segment.baseOffset))
  removeSnapshots(disk, directory, offset => !bases.has(offset) && offset !== logEndOffset)
  // The flush in `close` has written the file of epochs.
  const epochsCrc = crc32c(formatEpochs(epochs.starts))
  writeSnapshot(disk, { directory, offset: logEndOffset }, producers, { summary, epochsCrc })
}
