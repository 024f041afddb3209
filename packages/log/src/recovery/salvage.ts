import { ClusterError, type LeaderEpoch, must, type Offset } from '@trimaran/common'
import { readBatchHeader } from '@trimaran/protocol'
import { emptyPaddingBatch } from '../compaction/compaction-filter.ts'
import type { LogContext, PartitionLogView, LogDescriptor } from '../directory/context.ts'
import { cleanedSuffix, segmentFilePath } from '../directory/file-names.ts'
import { type EpochStart, LeaderEpochs } from '../leader-epochs.ts'
import { type LogState, createLogState } from '../log-state.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import { applyScanned } from '../producers/replay.ts'
import { removeSnapshots, writeSnapshot } from '../producers/snapshots.ts'
import { openTruncatedTo } from '../segment/file-pool.ts'
import { isUnreadable } from '../segment/read-error.ts'
import { yieldDiskCall, type ReadTask } from '../segment/reading.ts'
import { Segment } from '../segment/segment.ts'
import { Segments } from '../segment/segments.ts'
import { copyRange, quarantineRanges } from './quarantine-ranges.ts'
import type { ReadableLogState, SegmentFile } from './readable-log-state.ts'
import { readStoredBounds } from './stored-bounds.ts'
import { type CorruptRange, scanValidBatches } from './valid-batches.ts'

/** Maximum number of lost offset ranges that a salvage logs. */
const loggedGapsMax = 20

/** The state built from the batches read so far. */
interface ReplayState {
  readonly epochs: LeaderEpochs
  readonly producers: ProducerStates
  nextOffset: Offset
}

/**
 * Repairs a corrupt log by dropping what cannot be read. It scans every batch off the event loop,
 * without relying on indexes. A corrupt segment is replaced by a copy of its valid batches, and the
 * other bytes are quarantined in a `…-stray` directory. Offsets are preserved, so the log looks as
 * if compaction had removed the records.
 *
 * Each segment is replaced by one atomic rename. After a crash, the next startup detects the
 * remaining corruption.
 */
export class Salvage {
  readonly #segments: Segments
  readonly #readableState: ReadableLogState
  readonly #maxEpoch: LeaderEpoch
  readonly #intactEpochs: readonly EpochStart[] | null
  readonly #gaps: string[] = []
  #isCancelled = false

  /**
   * `maxEpoch` is the partition's leader epoch. No batch can have a later one. To reopen a log that
   * should be intact, pass its epochs: `run` then fails with CORRUPT instead of dropping records.
   */
  constructor(
    context: LogContext,
    log: LogDescriptor,
    readableState: ReadableLogState,
    maxEpoch: LeaderEpoch,
    intactEpochs: readonly EpochStart[] | null = null,
  ) {
    this.#intactEpochs = intactEpochs
    const isCancelled = (): boolean => this.#isCancelled
    this.#segments = new Segments(context, {
      ...log,
      get isClosed() {
        return isCancelled()
      },
      recoveryPoint: 0,
      firstDirtyOffset: 0,
      logStartOffset: 0,
      logEndOffset: 0,
      writtenEndOffset: 0,
      pendingWrite: null,
      compactionHold: undefined,
      roll: () => {},
    })
    this.#readableState = readableState
    this.#maxEpoch = maxEpoch
  }

  /**
   * Resolves to a function that opens the repaired log without further reads.
   * @throws ClusterError STOPPING if it was canceled or a read failed, DISK_FULL or DISK_FAILED
   */
  async run(): Promise<(log: PartitionLogView) => LogState> {
    try {
      return await this.#segments.readAsync(() => this.#salvage())
    } catch (err) {
      if (!isUnreadable(err)) throw err
      // The records may become readable again, and the directory's other logs are not affected.
      const { context, directory } = this.#segments
      const hint = 'the salvage has stopped. Make the file readable and restart the node'
      context.logEvent('error', 'log cannot be read', { directory, err, hint })
      throw new ClusterError('STOPPING', err.message, { cause: err })
    } finally {
      this.#segments.close()
    }
  }

  /** No file is modified after this call. */
  cancel(): void {
    this.#isCancelled = true
    this.#segments.close()
  }

  *#salvage(): ReadTask<(log: PartitionLogView) => LogState> {
    const segments = this.#segments
    const { context, directory } = segments
    for (const { baseOffset, sizeBytes } of this.#readableState.files)
      segments.addExisting(baseOffset, sizeBytes)
    const { baseOffset } = segments.first
    this.#recordGap(this.#readableState.logStartOffset, baseOffset)
    const replayed = {
      epochs: new LeaderEpochs([], true),
      producers: yield* segments.producersAt(baseOffset),
      nextOffset: baseOffset,
    }
    const files: SegmentFile[] = []
    let last: Segment | null = null
    for (const [segmentIndex, source] of segments.all.entries()) {
      const endOffset = segments.endOffset(segmentIndex, Infinity)
      const { scanned, sizeBytes } = yield* this.#repair(source, endOffset, replayed)
      files.push({ baseOffset: source.baseOffset, sizeBytes })
      last = scanned
      if (endOffset === Infinity) break
      const extras = {
        summary: { ...segments.finalizeIndexes(scanned), sizeBytes },
        epochsCrc: null,
      }
      writeSnapshot(context.disk, { directory, offset: endOffset }, replayed.producers, extras)
    }
    const bases = new Set(files.map(file => file.baseOffset))
    removeSnapshots(context.disk, directory, offset => !bases.has(offset))
    if (this.#intactEpochs !== null) replayed.epochs = new LeaderEpochs(this.#intactEpochs, true)
    else
      context.logEvent('error', 'log salvaged, corrupt records were dropped', {
        directory,
        lostOffsets: this.#gaps.slice(0, loggedGapsMax).join(', '),
        gapCount: this.#gaps.length,
        logEndOffset: replayed.nextOffset,
      })
    return log => this.#open(log, files, must(last, 'the log has no segments'), replayed)
  }

  /** Repairs one segment, and returns its rebuilt indexes and new size. */
  *#repair(
    source: Segment,
    endOffset: Offset,
    replayed: ReplayState,
  ): ReadTask<{ scanned: Segment; sizeBytes: number }> {
    const segments = this.#segments
    const { epochs, producers } = replayed
    const { baseOffset, file } = source
    const { indexIntervalBytes } = segments.log.config
    const scanned = new Segment(baseOffset, file, segments, source.openedAtWallMs)
    scanned.isDetached = true
    const indexes = segments.resetIndexes(scanned)
    const { logEndOffset } = this.#readableState
    const stored = yield* readStoredBounds(segments, source, logEndOffset)
    const bounds = {
      ...stored,
      endOffset: Math.min(endOffset, logEndOffset),
      minEpoch: epochs.latestEpoch,
      maxEpoch: this.#maxEpoch,
    }
    let position = 0
    const { corruptRanges } = yield* scanValidBatches(file, bounds, batch => {
      const { header } = batch
      if (header.partitionLeaderEpoch >= 0)
        epochs.assign(header.partitionLeaderEpoch, replayed.nextOffset)
      scanned.indexBatch(header, indexIntervalBytes)
      scanned.journal.add(header, position)
      position += header.sizeBytes
      applyScanned(producers, batch, indexes)
      replayed.nextOffset = header.lastOffset + 1
    })
    for (const { offset, nextOffset } of corruptRanges)
      this.#recordGap(offset, nextOffset ?? offset)
    let padding: Uint8Array | null = null
    if (replayed.nextOffset < endOffset && endOffset < Infinity) {
      this.#recordGap(replayed.nextOffset, endOffset)
      const epoch = Math.max(0, epochs.latestEpoch)
      padding = emptyPaddingBatch(endOffset - 1, epoch, scanned.maxTimestampMs)
      epochs.assign(epoch, replayed.nextOffset)
      scanned.indexBatch(readBatchHeader(padding, 0), indexIntervalBytes)
      scanned.journal.add(readBatchHeader(padding, 0), position)
      replayed.nextOffset = endOffset
    }
    const isIntact = corruptRanges.length === 0 && padding === null
    const isShort = endOffset === Infinity && replayed.nextOffset < logEndOffset
    if (this.#intactEpochs !== null && (!isIntact || isShort))
      throw new ClusterError('CORRUPT', `${file.path} is corrupt or incomplete`)
    const sizeBytes = isIntact
      ? file.sizeBytes
      : yield* this.#replace(source, corruptRanges, padding)
    scanned.journal.save()
    file.releaseHandle()
    return { scanned, sizeBytes }
  }

  /** Returns the size of the new file. */
  *#replace(
    source: Segment,
    corruptRanges: readonly CorruptRange[],
    padding: Uint8Array | null,
  ): ReadTask<number> {
    const segments = this.#segments
    const { context, directory } = segments
    const { file } = source
    yield* yieldDiskCall({
      runSync: () => {},
      runAsync: () => context.waitForFreeSpace(file.sizeBytes, file.path, () => !this.#isCancelled),
    })
    const corruptBytes = corruptRanges.reduce((sum, { from, to }) => sum + to - from, 0)
    if (corruptBytes > 0) {
      const details = { reason: 'damaged', endOffset: null, sizeBytes: corruptBytes } as const
      yield* quarantineRanges(
        segments,
        corruptRanges.map(each => ({ ...each, file })),
        details,
      )
    }
    const path = segmentFilePath(directory, source.baseOffset, 'log')
    const copy = openTruncatedTo(context.disk, `${path}${cleanedSuffix}`, 0)
    try {
      let from = 0
      for (const skipped of corruptRanges) {
        yield* copyRange({ file, from, to: skipped.from }, copy)
        from = skipped.to
      }
      yield* copyRange({ file, from, to: file.sizeBytes }, copy)
      if (padding !== null) copy.append([padding])
      copy.queueSync()
    } finally {
      copy.close()
    }
    file.releaseHandle()
    source.journal.remove()
    context.disk.queueDirectorySync(directory)
    context.disk.rename(`${path}${cleanedSuffix}`, path)
    context.disk.queueDirectorySync(directory)
    return file.sizeBytes - corruptBytes + (padding?.length ?? 0)
  }

  #recordGap(from: Offset, to: Offset): void {
    if (from < to) this.#gaps.push(`${from} to ${to - 1}`)
  }

  #open(
    log: PartitionLogView,
    files: readonly SegmentFile[],
    last: Segment,
    replayed: ReplayState,
  ): LogState {
    const segments = new Segments(this.#segments.context, log)
    for (const { baseOffset, sizeBytes } of files) segments.addExisting(baseOffset, sizeBytes)
    segments.startMarker.find()
    segments.updateStartMarker()
    segments.active.copyMetadataFrom(last)
    segments.indexesOf(segments.active)
    segments.active.journal.takeOver(last.journal)
    const { epochs, producers, nextOffset: logEndOffset } = replayed
    const startOffset = Math.max(this.#readableState.logStartOffset, segments.first.baseOffset)
    const logStartOffset = Math.min(startOffset, logEndOffset)
    epochs.truncateFromStart(logStartOffset)
    const offsets = { logStartOffset, logEndOffset, firstDirtyOffset: 0 }
    const state = createLogState(
      { segments, epochs, producers, ...offsets, recovery: null },
      { recoveryPoint: 0, isNew: true },
    )
    state.flusher.writeEpochs()
    return state
  }
}
