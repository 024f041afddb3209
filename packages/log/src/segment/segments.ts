import { assert, ClusterError, emptyBytes, must, type Offset } from '@trimaran/common'
import type { LogContext, PartitionLogView } from '../directory/context.ts'
import {
  cleanedSuffix,
  deletedSuffix,
  segmentFileKinds,
  segmentFilePath,
  swapSuffix,
} from '../directory/file-names.ts'
import type { LeaderEpochs } from '../leader-epochs.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import { applyScanned, replayProducers } from '../producers/replay.ts'
import {
  clearSegmentSummary,
  readSnapshotContent,
  type SnapshotContent,
  readSnapshot,
  writeSnapshot,
} from '../producers/snapshots.ts'
import { PooledFile } from './file-pool.ts'
import type { SegmentBounds } from './header-validator.ts'
import type { ReadError } from './read-error.ts'
import { yieldDiskCall, type ReadTask, readAsync, readSync } from './reading.ts'
import {
  contentCrc,
  emptyIndexes,
  indexBytes,
  isDirty,
  loadIndexes,
  type SegmentIndexes,
  type SegmentSummary,
  writeIndexes,
} from './segment-indexes.ts'
import { type ReadLimits, Segment, type SegmentOwner } from './segment.ts'
import { StartMarker } from './start-marker.ts'

/** Clients retry reads of corrupt records constantly, so log at most once a minute. */
const corruptionReportIntervalMs = 60_000

/** Segments from `fromOffset` onward are moved into `directory` instead of being deleted. */
export interface QuarantineTarget {
  readonly directory: string
  readonly fromOffset: Offset
}

/**
 * The segments of one log, oldest first. Invariant: never empty once opened; the last one is the
 * active one. A segment's summary is its size and index checksums, stored in a producer snapshot.
 */
export class Segments implements SegmentOwner {
  directory: string
  context: LogContext
  readonly log: PartitionLogView
  /** True while the log is being copied to another log directory. */
  isMoving = false
  /** Null during recovery and salvage, which have yet to establish the epochs and the log end. */
  epochs: LeaderEpochs | null = null
  #startMarker: StartMarker | null = null
  #list: Segment[] = []
  #isOnDisk = true
  #corruptionReportedMs = -Infinity
  #version = 0

  constructor(context: LogContext, log: PartitionLogView) {
    this.context = context
    this.directory = context.directoryNames.reserve(log)
    this.log = log
    context.segmentsByLog.set(log, this)
  }

  /** Incremented by truncation, compaction and closing, all of which invalidate in-flight reads. */
  get version(): number {
    return this.#version
  }

  /** See `readAsync` in reading.ts. @throws ClusterError STOPPING once the log is closed */
  readAsync<T>(begin: () => ReadTask<T>): T | Promise<T> {
    let isFirst = true
    const beginIfOpen = (): ReadTask<T> => {
      // A partially failed change may have left closed files in the list, which would restart the
      // read forever.
      if (!isFirst && this.context.failed !== null) throw this.context.failed
      isFirst = false
      if (this.log.isClosed) throw new ClusterError('STOPPING', `${this.directory} is closed`)
      return begin()
    }
    return readAsync(beginIfOpen, this)
  }

  onReadError(error: ReadError): void {
    this.context.events.corruptionDetected(this.log, error)
  }

  get isOnDisk(): boolean {
    return this.#isOnDisk
  }

  get pendingWrite(): Promise<void> | null {
    return this.first.file.pendingWrite
  }

  get all(): readonly Segment[] {
    return this.#list
  }

  get first(): Segment {
    return must(this.#list[0], 'the log has no segments')
  }

  get active(): Segment {
    return must(this.#list.at(-1), 'the log has no active segment')
  }

  get sizeBytes(): number {
    let sizeBytes = 0
    for (const segment of this.#list) sizeBytes += segment.sizeBytes
    return sizeBytes
  }

  get startMarker(): StartMarker {
    return (this.#startMarker ??= new StartMarker(this.context.disk, this.directory))
  }

  /**
   * Records the base offset of the first segment in the start marker. A log that has only ever had
   * one segment needs no marker.
   */
  updateStartMarker(): void {
    if (this.#list.length > 1 || this.startMarker.offset !== null)
      this.startMarker.moveTo(this.first.baseOffset)
  }

  addExisting(baseOffset: Offset, sizeBytes?: number): Segment {
    const { files, disk } = this.context
    const path = this.#segmentPath(baseOffset)
    return this.#push(baseOffset, PooledFile.openExisting(files, disk, path, sizeBytes))
  }

  create(baseOffset: Offset): Segment {
    const { files, disk } = this.context
    this.ensureDirectory()
    const path = this.#segmentPath(baseOffset)
    const sealed = this.#list.at(-1)
    if (sealed !== undefined || this.startMarker.offset !== null)
      this.startMarker.moveTo(this.#list[0]?.baseOffset ?? baseOffset)
    const segment = this.#push(baseOffset, PooledFile.create(files, disk, path))
    segment.indexes = emptyIndexes(this.directory, baseOffset)
    this.context.activeIndexes.forget(this)
    sealed?.journal.unload()
    if (sealed?.indexes) this.#touchIndexes(sealed, sealed.indexes)
    return segment
  }

  /** Adds the first segment of a new log. Its directory and file are created on first use. */
  createPending(): void {
    const { context, directory } = this
    const path = this.#segmentPath(0)
    this.#isOnDisk = false
    const file = PooledFile.pending(context.files, path, {
      queue: context.pendingFiles,
      open: () => {
        this.ensureDirectory()
        this.first.journal.write()
        return context.disk.open(path, { create: true })
      },
      fail: error => context.fail(error, directory),
    })
    this.#push(0, file)
  }

  ensureDirectory(): void {
    if (!this.#isOnDisk) this.context.events.createLogDirectory(this.directory, this.log)
    this.#isOnDisk = true
  }

  #segmentPath(baseOffset: Offset): string {
    return segmentFilePath(this.directory, baseOffset, 'log')
  }

  #push(baseOffset: Offset, file: PooledFile): Segment {
    const last = this.#list.at(-1)
    assert(last === undefined || last.baseOffset < baseOffset, 'segment base offsets must increase')
    const segment = new Segment(baseOffset, file, this, this.context.clock.wallMs())
    // An array literal takes less memory than one grown with `push`, and most logs have one
    // segment.
    if (last === undefined) this.#list = [segment]
    else this.#list.push(segment)
    return segment
  }

  /** Returns the index of the last segment that starts at or below `offset`, or −1. */
  floorIndex(offset: Offset): number {
    let low = -1
    let high = this.#list.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if ((this.#list[middle] as Segment).baseOffset <= offset) low = middle
      else high = middle - 1
    }
    return low
  }

  at(index: number): Segment {
    return must(this.#list[index], 'a segment index is out of range')
  }

  /**
   * Iterates over the segments, starting with the one that contains `offset`. Retention may remove
   * segments during the iteration.
   */
  *from(offset: Offset): Generator<Segment> {
    let segment = this.#list[Math.max(0, this.floorIndex(offset))]
    for (; segment !== undefined; segment = this.#after(segment)) yield segment
  }

  #after(segment: Segment): Segment | undefined {
    return this.#list[this.floorIndex(segment.baseOffset) + 1]
  }

  /** Returns the base offset of the next segment, or the log end offset for the active segment. */
  endOffset(index: number, logEndOffset: Offset): Offset {
    return this.#list[index + 1]?.baseOffset ?? logEndOffset
  }

  /** Returns what the segment's current batches are validated against. */
  boundsOf(segment: Segment): SegmentBounds {
    const { baseOffset, sizeBytes, indexes } = segment
    const epochs = this.epochs?.starts
    const endOffset =
      this.#after(segment)?.baseOffset ?? (epochs ? this.log.logEndOffset : Infinity)
    return { baseOffset, endOffset, sizeBytes, epochs, offsetIndex: indexes?.offsets.content }
  }

  producersAt(offset: Offset): ReadTask<ProducerStates> {
    return replayProducers(this.context.disk, this.directory, this.#list.slice(), offset)
  }

  indexesOf(segment: Segment): SegmentIndexes {
    if (segment.indexes === null) return readSync(this.readIndexes(segment))
    return this.#touchIndexes(segment, segment.indexes)
  }

  *readIndexes(segment: Segment): ReadTask<SegmentIndexes> {
    // An append cannot wait for the reads of a rebuild.
    const isNew = segment.file.isPending || (segment.isEmpty && segment === this.#list.at(-1))
    if (segment.indexes === null && isNew) this.resetIndexes(segment)
    while (segment.indexes === null) {
      yield* yieldDiskCall({
        file: segment.file,
        runSync: () => readSync(this.#load(segment)),
        runAsync: () =>
          (segment.loading ??= this.#loadAsync(segment).finally(() => {
            segment.loading = null
          })),
      })
    }
    return this.#touchIndexes(segment, segment.indexes)
  }

  #touchIndexes(segment: Segment, indexes: SegmentIndexes): SegmentIndexes {
    if (segment.isDetached) return indexes
    if (segment === this.#list.at(-1)) this.context.activeIndexes.touch(this, indexBytes(indexes))
    else this.context.indexes.touch(segment, indexBytes(indexes))
    return indexes
  }

  async #loadAsync(segment: Segment): Promise<void> {
    const load = (): ReadTask<void> => this.#load(segment)
    await this.readAsync(function* () {
      if (!segment.file.isClosed) yield* load()
    })
  }

  *#load(segment: Segment): ReadTask<void> {
    const wasClosed = segment.file.isClosed
    // During a read, the segment may be removed or a blocking caller may load its indexes.
    const isNeeded = (): boolean => segment.indexes === null && segment.file.isClosed === wasClosed
    const summary = yield* this.#loadSummary(segment)
    const hasMatchingSummary = summary !== null && summary.sizeBytes === segment.sizeBytes
    const loaded = hasMatchingSummary
      ? yield* loadIndexes(this.context.disk, this.directory, summary)
      : null
    if (!isNeeded()) return
    if (summary !== null && loaded !== null) {
      segment.restoreMetadata(summary)
      segment.indexes = this.#touchIndexes(segment, loaded)
      return
    }
    const { scanned, states, endOffset } = yield* this.#rebuildIndexes(segment)
    const next = this.#after(segment)
    // If the segment ends too early, its snapshot is the evidence of data loss, so leave it
    // unchanged for recovery.
    const isIntact = hasMatchingSummary || endOffset === next?.baseOffset
    const preserved = isIntact && next && (yield* this.snapshotContentAt(next.baseOffset, states))
    if (!isNeeded()) return
    segment.copyMetadataFrom(scanned)
    const indexes = this.indexesOf(segment)
    if (preserved) this.writeSummary(segment, preserved)
    this.context.logEvent('info', 'segment indexes rebuilt', {
      path: segment.file.path,
      offsetEntries: indexes.offsets.count,
      timeEntries: indexes.times.count,
    })
  }

  /** Returns the summary in memory, or else the one in the snapshot at the segment's end. */
  *#loadSummary(segment: Segment): ReadTask<SegmentSummary | null> {
    if (segment.summary !== null) return segment.summary
    const next = this.#after(segment)
    if (next === undefined) return null
    const snapshot = yield* readSnapshot(this.context.disk, this.directory, next.baseOffset)
    const summary = snapshot?.summary ?? null
    if (summary !== null && summary.baseOffset !== segment.baseOffset && !segment.file.isClosed) {
      const problem = `the segment at ${summary.baseOffset}, before ${next.baseOffset}, is missing`
      throw this.reportCorruption(new ClusterError('CORRUPT', `${this.directory}: ${problem}`))
    }
    return summary
  }

  /**
   * Rebuilds the indexes into a detached segment, so that readers never see a partial index. The
   * transaction index also needs the producer state at the start of the segment.
   */
  *#rebuildIndexes(
    segment: Segment,
  ): ReadTask<{ scanned: Segment; states: ProducerStates; endOffset: Offset }> {
    const states = yield* this.producersAt(segment.baseOffset)
    const intervalBytes = segment.summary?.indexIntervalBytes ?? this.log.config.indexIntervalBytes
    const scanned = new Segment(segment.baseOffset, segment.file, this, segment.openedAtWallMs)
    scanned.isDetached = true
    const indexes = this.resetIndexes(scanned)
    let endOffset = segment.baseOffset
    yield* segment.scan({ from: 0, readsHeadersOnly: true, usesJournal: true }, batch => {
      scanned.indexBatch(batch.header, intervalBytes)
      applyScanned(states, batch, indexes)
      endOffset = batch.header.lastOffset + 1
      return true
    })
    return { scanned, states, endOffset }
  }

  /**
   * Reads the snapshot at the end of a sealed segment. If it is missing or corrupt, the producer
   * state comes from `states` or a replay.
   */
  *snapshotContentAt(offset: Offset, states?: ProducerStates): ReadTask<SnapshotContent> {
    const { directory } = this
    const preserved = yield* readSnapshotContent(this.context.disk, directory, offset)
    if (preserved !== null) return preserved
    return {
      directory,
      offset,
      states: states ?? (yield* this.producersAt(offset)),
      epochsCrc: null,
    }
  }

  /** Writes a sealed segment's summary to the producer snapshot at its end offset. */
  writeSummary(segment: Segment, preserved: SnapshotContent): void {
    const extras = { summary: this.finalizeIndexes(segment), epochsCrc: preserved.epochsCrc }
    writeSnapshot(this.context.disk, preserved, preserved.states, extras)
  }

  resetIndexes(segment: Segment): SegmentIndexes {
    segment.resetMetadata()
    segment.summary = null
    segment.indexes = emptyIndexes(this.directory, segment.baseOffset)
    return segment.indexes
  }

  /** Returns a segment's largest timestamp. Loads its indexes only if it has no summary. */
  *largestTimestampMs(segment: Segment): ReadTask<number> {
    yield* this.#loadMetadata(segment)
    return segment.maxTimestampMs
  }

  /**
   * Returns false if the segment has no aborted transaction. Its indexes are loaded only if no
   * summary is available.
   */
  *mayHaveAbortedTransactions(segment: Segment): ReadTask<boolean> {
    yield* this.#loadMetadata(segment)
    if (segment.indexes !== null) return segment.indexes.aborted.count > 0
    // An empty index has the checksum 0, and no file.
    const path = segmentFilePath(this.directory, segment.baseOffset, 'txnindex')
    return segment.summary?.abortedCrc !== 0 || this.context.disk.exists(path)
  }

  /** Returns the modification time, which retention uses for records without timestamps. */
  *writtenAtMs(segment: Segment): ReadTask<number> {
    const { disk } = this.context
    const { file } = segment
    if (segment.writtenAtWallMs !== null) return segment.writtenAtWallMs
    const stat = (): number | null => disk.modifiedAtMs(file.path)
    const statAsync = (): Promise<number | null> => disk.modifiedAtMsAsync(file.path)
    const modifiedAtMs = yield* yieldDiskCall({ file, runSync: stat, runAsync: statAsync })
    segment.writtenAtWallMs ??= modifiedAtMs ?? segment.openedAtWallMs
    return segment.writtenAtWallMs
  }

  *#loadMetadata(segment: Segment): ReadTask<void> {
    if (segment.hasMetadata) return
    const summary = yield* this.#loadSummary(segment)
    if (summary === null || summary.sizeBytes !== segment.sizeBytes)
      yield* this.readIndexes(segment)
    else if (!segment.hasMetadata) segment.restoreMetadata(summary)
  }

  /** Brings the index files up to date and returns the summary that they match. */
  finalizeIndexes(segment: Segment): SegmentSummary {
    const cached = segment.summary
    if (cached !== null && (segment.indexes === null || !isDirty(segment.indexes))) return cached
    const indexes = segment.indexes ?? this.indexesOf(segment)
    segment.file.ensureCreated()
    segment.indexMaxTimestamp()
    writeIndexes(this.context.disk, indexes)
    const summary = {
      baseOffset: segment.baseOffset,
      sizeBytes: segment.sizeBytes,
      maxTimestampMs: segment.maxTimestampMs,
      offsetOfMaxTimestamp: segment.offsetOfMaxTimestamp,
      bytesSinceIndexEntry: segment.bytesSinceIndexEntry,
      indexIntervalBytes: this.log.config.indexIntervalBytes,
      offsetsCrc: contentCrc(indexes.offsets),
      timesCrc: contentCrc(indexes.times),
      abortedCrc: contentCrc(indexes.aborted),
    }
    segment.summary = summary
    return summary
  }

  /**
   * Creates the `.cleaned` segment into which compaction merges `sources`. It inherits their latest
   * modification time.
   */
  *createCleanedSegment(sources: readonly Segment[]): ReadTask<Segment> {
    let writtenAtWallMs = -Infinity
    for (const source of sources)
      writtenAtWallMs = Math.max(writtenAtWallMs, yield* this.writtenAtMs(source))
    const { files, disk, clock } = this.context
    const { baseOffset, stableOffsetAtStart } = must(sources[0], 'no source segments to compact')
    const path = `${this.#segmentPath(baseOffset)}${cleanedSuffix}`
    const file = PooledFile.create(files, disk, path)
    const segment = new Segment(baseOffset, file, this, clock.wallMs())
    segment.writtenAtWallMs = writtenAtWallMs
    segment.isDetached = true
    segment.stableOffsetAtStart = stableOffsetAtStart
    segment.indexes = emptyIndexes(this.directory, baseOffset)
    return segment
  }

  discard(segment: Segment): void {
    const { disk } = this.context
    segment.file.close()
    if (disk.exists(segment.file.path)) disk.removeFile(segment.file.path)
  }

  /**
   * Replaces the source segments, which must be durable, with a compacted segment. A crash before
   * the `.swap` name is durable leaves the sources in place. After that, `completeSwap` finishes
   * the replacement at startup. The last source's summary must first be removed from the snapshot
   * at the end. The snapshot at the start is kept, because it has the previous segment's summary.
   */
  replace(sources: readonly Segment[], cleaned: Segment, endSnapshot: SnapshotContent): void {
    const { disk } = this.context
    this.#version++
    const index = this.#list.indexOf(must(sources[0], 'no source segments to compact'))
    clearSegmentSummary(disk, endSnapshot)
    // The source's journal has the same name, and must not outlive the swap.
    cleaned.journal.remove()
    const path = this.#segmentPath(cleaned.baseOffset)
    disk.rename(cleaned.file.path, `${path}${swapSuffix}`)
    disk.queueDirectorySync(this.directory)
    const paths: string[] = []
    for (const source of sources)
      this.#renameForRemoval(source, paths, { keepSnapshot: source === sources[0] })
    disk.rename(`${path}${swapSuffix}`, path)
    cleaned.file.path = path
    disk.queueDirectorySync(this.directory)
    cleaned.journal.save()
    cleaned.journal.unload()
    this.#list.splice(index, sources.length, cleaned)
    cleaned.isDetached = false
    this.indexesOf(cleaned)
    this.writeSummary(cleaned, endSnapshot)
    this.context.removeLater(paths, this.log.config.fileDeleteDelayMs)
  }

  /**
   * Renames the files of the oldest segments. They are deleted after the delay, so that in-flight
   * reads can finish.
   */
  removeOldest(count: number, delayMs: number, quarantine?: QuarantineTarget): void {
    assert(count < this.#list.length, 'cannot remove the active segment')
    this.startMarker.moveTo(this.at(count).baseOffset)
    const paths: string[] = []
    for (const segment of this.#list.slice(0, count)) {
      this.#renameForRemoval(segment, paths, { quarantine })
      this.#list.shift()
    }
    this.context.removeLater(paths, delayMs)
  }

  /**
   * Removes the segments from index `index` onward and queues a directory sync. The last is
   * removed first, so that a crash leaves a shorter log without a gap.
   */
  removeFrom(index: number, delayMs: number, quarantine?: QuarantineTarget): void {
    const { disk } = this.context
    const paths: string[] = []
    const isAnyOnDisk = this.#list[index]?.file.isPending === false
    this.#version++
    while (this.#list.length > index)
      this.#renameForRemoval(this.#list.pop() as Segment, paths, { quarantine })
    // The indexes of the new active segment must stay in memory.
    if (index > 0) this.context.indexes.forget(this.active)
    this.context.removeLater(paths, delayMs)
    if (!isAnyOnDisk) return
    if (quarantine !== undefined) {
      // The new directory entries must be durable before the old ones are durably removed.
      disk.queueDirectorySync(quarantine.directory)
      disk.inOrder(this.directory)
    }
    disk.queueDirectorySync(this.directory)
  }

  #renameForRemoval(
    segment: Segment,
    paths: string[],
    {
      keepSnapshot,
      quarantine,
    }: { keepSnapshot?: boolean; quarantine?: QuarantineTarget | undefined } = {},
  ): void {
    const { disk, indexes } = this.context
    indexes.forget(segment)
    if (segment.file.isPending) return segment.file.close()
    segment.journal.remove()
    for (const kind of segmentFileKinds) {
      const path = segmentFilePath(this.directory, segment.baseOffset, kind)
      if (kind !== 'log' && !disk.exists(path)) continue
      if (kind === 'snapshot' && keepSnapshot) continue
      const isQuarantined =
        kind === 'log' && quarantine !== undefined && segment.baseOffset >= quarantine.fromOffset
      const newPath = isQuarantined
        ? segmentFilePath(quarantine.directory, segment.baseOffset, kind)
        : `${path}${deletedSuffix}`
      disk.rename(path, newPath)
      if (kind === 'log') segment.file.path = newPath
      if (!isQuarantined) paths.push(newPath)
    }
    segment.file.close()
  }

  /** See PartitionLog.read. */
  *read(offset: Offset, limits: ReadLimits): ReadTask<Uint8Array> {
    for (const segment of this.from(offset)) {
      const bytes = yield* segment.read(offset, limits)
      if (bytes !== null) return bytes
    }
    return emptyBytes
  }

  /** Starts the repair of an open log, and logs the cause. Returns the error. */
  reportCorruption(err: ClusterError): ClusterError {
    if (this.epochs === null) return err
    for (const segment of this.#list) segment.regionFinder = null
    this.context.events.corruptionDetected(this.log, err)
    const nowMs = this.context.clock.monotonicMs()
    if (nowMs - this.#corruptionReportedMs < corruptionReportIntervalMs) return err
    this.#corruptionReportedMs = nowMs
    this.context.logEvent('error', 'corrupt records cannot be served', {
      directory: this.directory,
      err,
      hint: 'once another replica is in sync, it becomes the leader and this replica is rebuilt from it. If there is none, `trimaran elect --type unclean` drops the corrupt records, except during a migration, for which `trimaran why` lists the alternatives',
    })
    return err
  }

  /** Closes the files. The caller replaces them with their copies in the other log directory. */
  relocate(context: LogContext): void {
    this.close()
    this.context.segmentsByLog.delete(this.log)
    this.context = context
    this.directory = context.directoryNames.reserve(this.log)
    context.segmentsByLog.set(this.log, this)
    this.#startMarker = this.startMarker.copiedTo(context.disk, this.directory)
  }

  close(): void {
    this.#version++
    this.context.activeIndexes.forget(this)
    for (const segment of this.#list) {
      this.context.indexes.forget(segment)
      segment.file.close()
    }
  }
}
