import { assert, ClusterError, emptyBytes, must, type Offset } from '@trimaran/common'
import type { LogContext, LogOwner } from '../directory/context.ts'
import {
  cleanedSuffix,
  deletedSuffix,
  segmentFileKinds,
  segmentFilePath,
  swapSuffix,
} from '../directory/file-names.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import { applyScanned, replayProducers } from '../producers/replay.ts'
import {
  disclaimSegment,
  keptOfSnapshot,
  type KeptSnapshot,
  readSnapshot,
  writeSnapshot,
} from '../producers/snapshots.ts'
import { PooledFile } from './file-pool.ts'
import type { ReadError } from './read-error.ts'
import { fromDisk, type Reading, readAsync, readNow } from './reading.ts'
import {
  contentCrc,
  emptyIndexes,
  indexBytes,
  loadIndexes,
  type SegmentIndexes,
  type SegmentSummary,
  writeIndexes,
} from './segment-indexes.ts'
import { type ReadLimits, Segment, type SegmentOwner } from './segment.ts'
import { StartMarker } from './start-marker.ts'

/** Readers of damaged records retry all the time, and one log line a minute tells as much. */
const damageReportIntervalMs = 60_000

/** Segments that begin at or after `fromOffset` are renamed into `directory` instead of being deleted. */
export interface SegmentsAside {
  readonly directory: string
  readonly fromOffset: Offset
}

/** The segments of one log, oldest first. Invariant: never empty once opened; the last one is the active one. */
export class Segments implements SegmentOwner {
  readonly directory: string
  readonly context: LogContext
  readonly log: LogOwner
  #startMarker: StartMarker | null = null
  #list: Segment[] = []
  #isOnDisk = true
  #damageReportedMs = -Infinity
  #version = 0

  constructor(context: LogContext, log: LogOwner) {
    this.context = context
    this.directory = context.names.reserve(log)
    this.log = log
    context.segmentsOf.set(log, this)
  }

  /** This number grows whenever bytes at offsets that stay in the log change: by a cut, by compaction, by closing. */
  get version(): number {
    return this.#version
  }

  /** See `readAsync` in reading.ts. @throws ClusterError STOPPING once the log is closed */
  readAsync<T>(begin: () => Reading<T>): T | Promise<T> {
    let isFirst = true
    const beginIfOpen = (): Reading<T> => {
      // A change that failed half way may have left closed files in the list, which would outdate the work for ever.
      if (!isFirst && this.context.failed !== null) throw this.context.failed
      isFirst = false
      if (this.log.isClosed) throw new ClusterError('STOPPING', `${this.directory} is closed`)
      return begin()
    }
    return readAsync(beginIfOpen, this)
  }

  onReadError(error: ReadError): void {
    this.context.events.damaged(this.log, error)
  }

  get isOnDisk(): boolean {
    return this.#isOnDisk
  }

  get unwritten(): Promise<void> | null {
    return this.first.file.unwritten
  }

  get all(): readonly Segment[] {
    return this.#list
  }

  get first(): Segment {
    return must(this.#list[0], 'a log has a segment')
  }

  get active(): Segment {
    return must(this.#list.at(-1), 'a log has an active segment')
  }

  get sizeBytes(): number {
    let sizeBytes = 0
    for (const segment of this.#list) sizeBytes += segment.sizeBytes
    return sizeBytes
  }

  get startMarker(): StartMarker {
    return (this.#startMarker ??= new StartMarker(this.context.disk, this.directory))
  }

  /** Notes that the log begins with its present first segment. A log that has always had just one needs no marker. */
  markStart(): void {
    if (this.#list.length > 1 || this.startMarker.offset !== null)
      this.startMarker.moveTo(this.first.baseOffset)
  }

  adopt(baseOffset: Offset, sizeBytes?: number): Segment {
    const { files, disk } = this.context
    const path = this.#pathOf(baseOffset)
    return this.#push(baseOffset, PooledFile.openExisting(files, disk, path, sizeBytes))
  }

  create(baseOffset: Offset): Segment {
    const { files, disk } = this.context
    this.#ensureDirectory()
    const path = this.#pathOf(baseOffset)
    const sealed = this.#list.at(-1)
    if (sealed !== undefined || this.startMarker.offset !== null)
      this.startMarker.moveTo(this.#list[0]?.baseOffset ?? baseOffset)
    const segment = this.#push(baseOffset, PooledFile.create(files, disk, path))
    segment.indexes = emptyIndexes(this.directory, baseOffset)
    this.context.activeIndexes.forget(this)
    if (sealed?.indexes) this.#used(sealed, sealed.indexes)
    return segment
  }

  /** Adds the first segment of a new log. Its directory and file are made when it is used. */
  createPending(): void {
    const { context, directory } = this
    const path = this.#pathOf(0)
    this.#isOnDisk = false
    const file = PooledFile.pending(context.files, path, {
      queue: context.pendingFiles,
      open: () => {
        this.#ensureDirectory()
        return context.disk.open(path, { create: true })
      },
      fail: error => context.fail(error, directory),
    })
    this.#push(0, file)
  }

  #ensureDirectory(): void {
    if (!this.#isOnDisk) this.context.events.directoryNeeded(this.directory, this.log)
    this.#isOnDisk = true
  }

  #pathOf(baseOffset: Offset): string {
    return segmentFilePath(this.directory, baseOffset, 'log')
  }

  #push(baseOffset: Offset, file: PooledFile): Segment {
    const last = this.#list.at(-1)
    assert(last === undefined || last.baseOffset < baseOffset, 'segments are added at the end')
    const segment = new Segment(baseOffset, file, this, this.context.clock.wallMs())
    // An array that has never grown takes less memory, and most logs have just one segment.
    if (last === undefined) this.#list = [segment]
    else this.#list.push(segment)
    return segment
  }

  /** Returns the number of the segment that holds `offset`, if any does; −1 below the first. */
  floor(offset: Offset): number {
    let low = -1
    let high = this.#list.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if ((this.#list[middle] as Segment).baseOffset <= offset) low = middle
      else high = middle - 1
    }
    return low
  }

  at(number: number): Segment {
    return must(this.#list[number], `a log has segment ${number}`)
  }

  /** Lists the segments from the one that holds `offset` on. Retention may remove some while the caller reads. */
  *from(offset: Offset): Generator<Segment> {
    let segment = this.#list[Math.max(0, this.floor(offset))]
    for (; segment !== undefined; segment = this.#after(segment)) yield segment
  }

  #after(segment: Segment): Segment | undefined {
    return this.#list[this.floor(segment.baseOffset) + 1]
  }

  /** Returns where the next segment begins; for the active one, the log's end. */
  endOffset(number: number, logEndOffset: Offset): Offset {
    return this.#list[number + 1]?.baseOffset ?? logEndOffset
  }

  producersAt(offset: Offset): Reading<ProducerStates> {
    return replayProducers(this.context.disk, this.directory, this.#list.slice(), offset)
  }

  indexesOf(segment: Segment): SegmentIndexes {
    if (segment.indexes === null) return readNow(this.readIndexes(segment))
    return this.#used(segment, segment.indexes)
  }

  *readIndexes(segment: Segment): Reading<SegmentIndexes> {
    if (segment.indexes === null && segment.file.isPending) this.reset(segment)
    while (segment.indexes === null) {
      yield* fromDisk({
        file: segment.file,
        now: () => readNow(this.#load(segment)),
        later: () =>
          (segment.loading ??= this.#loadAsync(segment).finally(() => {
            segment.loading = null
          })),
      })
    }
    return this.#used(segment, segment.indexes)
  }

  #used(segment: Segment, indexes: SegmentIndexes): SegmentIndexes {
    if (segment.isDetached) return indexes
    if (segment === this.#list.at(-1)) this.context.activeIndexes.used(this, indexBytes(indexes))
    else this.context.indexes.used(segment, indexBytes(indexes))
    return indexes
  }

  async #loadAsync(segment: Segment): Promise<void> {
    const load = (): Reading<void> => this.#load(segment)
    await this.readAsync(function* () {
      if (!segment.file.isClosed) yield* load()
    })
  }

  *#load(segment: Segment): Reading<void> {
    const wasClosed = segment.file.isClosed
    // During a read the segment may leave the log, or get its indexes from somebody who could not wait.
    const isNeeded = (): boolean => segment.indexes === null && segment.file.isClosed === wasClosed
    const summary = yield* this.#summaryOf(segment)
    const isVouchedFor = summary !== null && summary.sizeBytes === segment.sizeBytes
    const loaded = isVouchedFor
      ? yield* loadIndexes(this.context.disk, this.directory, summary)
      : null
    if (!isNeeded()) return
    if (summary !== null && loaded !== null) {
      segment.restoreNotes(summary)
      segment.indexes = this.#used(segment, loaded)
      return
    }
    const { scanned, states, endOffset } = yield* this.#scanAnew(segment)
    const next = this.#after(segment)
    // The snapshot of a segment that ends too early is the evidence of its loss. Recovery judges that.
    const isWhole = isVouchedFor || endOffset === next?.baseOffset
    const kept = isWhole && next && (yield* this.keptAt(next.baseOffset, states))
    if (!isNeeded()) return
    segment.adoptNotes(scanned)
    const indexes = this.indexesOf(segment)
    if (kept) this.vouchFor(segment, kept)
    this.context.logEvent('info', 'segment indexes rebuilt', {
      path: segment.file.path,
      offsetEntries: indexes.offsets.count,
      timeEntries: indexes.times.count,
    })
  }

  /** Returns the summary in memory, or else the one in the snapshot at the segment's end. */
  *#summaryOf(segment: Segment): Reading<SegmentSummary | null> {
    if (segment.summary !== null) return segment.summary
    const next = this.#after(segment)
    if (next === undefined) return null
    const snapshot = yield* readSnapshot(this.context.disk, this.directory, next.baseOffset)
    const summary = snapshot?.summary ?? null
    if (summary !== null && summary.baseOffset !== segment.baseOffset && !segment.file.isClosed) {
      throw new ClusterError(
        'CORRUPT',
        `${this.directory}: the segment at ${summary.baseOffset}, before ${next.baseOffset}, is missing`,
      )
    }
    return summary
  }

  /**
   * Reads the headers in the log file into a segment of its own, so that nobody sees half an index. Aborted transactions
   * also need the producer state at the segment's start.
   */
  *#scanAnew(
    segment: Segment,
  ): Reading<{ scanned: Segment; states: ProducerStates; endOffset: Offset }> {
    const states = yield* this.producersAt(segment.baseOffset)
    const intervalBytes = segment.summary?.indexIntervalBytes ?? this.log.config.indexIntervalBytes
    const scanned = new Segment(segment.baseOffset, segment.file, this, segment.openedAtWallMs)
    scanned.isDetached = true
    const indexes = this.reset(scanned)
    let endOffset = segment.baseOffset
    yield* segment.scan({ from: 0 }, batch => {
      scanned.note(batch.header, intervalBytes)
      applyScanned(states, batch, indexes)
      endOffset = batch.header.lastOffset + 1
      return true
    })
    return { scanned, states, endOffset }
  }

  /** Reads the snapshot at the end of a sealed segment. Without a good one, `states` or the batches tell its producers. */
  *keptAt(offset: Offset, states?: ProducerStates): Reading<KeptSnapshot> {
    const { directory } = this
    const kept = yield* keptOfSnapshot(this.context.disk, directory, offset)
    if (kept !== null) return kept
    return {
      directory,
      offset,
      states: states ?? (yield* this.producersAt(offset)),
      epochsCrc: null,
    }
  }

  /** Updates the snapshot at the end of a sealed segment, which vouches for the index files. */
  vouchFor(segment: Segment, kept: KeptSnapshot): void {
    const vouched = { summary: this.settle(segment), epochsCrc: kept.epochsCrc }
    writeSnapshot(this.context.disk, kept, kept.states, vouched)
  }

  reset(segment: Segment): SegmentIndexes {
    segment.forgetNotes()
    segment.summary = null
    segment.indexes = emptyIndexes(this.directory, segment.baseOffset)
    return segment.indexes
  }

  /** Returns the largest timestamp of a segment. Its indexes are loaded only if no summary is at hand. */
  *largestTimestampMs(segment: Segment): Reading<number> {
    yield* this.#knowNotes(segment)
    return segment.maxTimestampMs
  }

  /** See `Segment.decidedBelow`. The snapshot that tells it is the one that the segment before is loaded by. */
  *decidedBelow(segment: Segment): Reading<Offset> {
    segment.decidedBelow ??=
      (yield* readSnapshot(this.context.disk, this.directory, segment.baseOffset))?.entries.reduce(
        (lowest, { currentTransactionFirstOffset: first }) =>
          first < 0 ? lowest : Math.min(lowest, first),
        segment.baseOffset,
      ) ?? 0
    return segment.decidedBelow
  }

  /** Returns false if the segment has no aborted transaction. Its indexes are loaded only if no summary is at hand. */
  *mayHaveAborted(segment: Segment): Reading<boolean> {
    yield* this.#knowNotes(segment)
    if (segment.indexes !== null) return segment.indexes.aborted.count > 0
    // An empty index has the checksum 0, and no file.
    const path = segmentFilePath(this.directory, segment.baseOffset, 'txnindex')
    return segment.summary?.abortedCrc !== 0 || this.context.disk.exists(path)
  }

  /** The age of a segment whose records have no timestamp counts from here. */
  *writtenAtMs(segment: Segment): Reading<number> {
    const { disk } = this.context
    const { file } = segment
    if (segment.writtenAtWallMs !== null) return segment.writtenAtWallMs
    const now = (): number | null => disk.modifiedAtMs(file.path)
    const later = (): Promise<number | null> => disk.modifiedAtMsAsync(file.path)
    const modifiedAtMs = yield* fromDisk({ file, now, later })
    segment.writtenAtWallMs ??= modifiedAtMs ?? segment.openedAtWallMs
    return segment.writtenAtWallMs
  }

  *#knowNotes(segment: Segment): Reading<void> {
    if (segment.notesKnown) return
    const summary = yield* this.#summaryOf(segment)
    if (summary === null || summary.sizeBytes !== segment.sizeBytes)
      yield* this.readIndexes(segment)
    else if (!segment.notesKnown) segment.restoreNotes(summary)
  }

  /** Brings the index files up to date and returns the summary that they match. */
  settle(segment: Segment): SegmentSummary {
    const known = segment.summary
    if (known !== null && (segment.indexes === null || !isDirty(segment.indexes))) return known
    const indexes = segment.indexes ?? this.indexesOf(segment)
    segment.file.ensureCreated()
    segment.noteTime()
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

  /** Creates the segment that compaction makes of neighbours, beside the first. It counts as old as the youngest. */
  *detached(sources: readonly Segment[]): Reading<Segment> {
    let writtenAtWallMs = -Infinity
    for (const source of sources)
      writtenAtWallMs = Math.max(writtenAtWallMs, yield* this.writtenAtMs(source))
    const { files, disk, clock } = this.context
    const { baseOffset, decidedBelow } = must(sources[0], 'a group has a segment')
    const path = `${this.#pathOf(baseOffset)}${cleanedSuffix}`
    const file = PooledFile.create(files, disk, path)
    const segment = new Segment(baseOffset, file, this, clock.wallMs())
    segment.writtenAtWallMs = writtenAtWallMs
    segment.isDetached = true
    segment.decidedBelow = decidedBelow
    segment.indexes = emptyIndexes(this.directory, baseOffset)
    return segment
  }

  discard(segment: Segment): void {
    const { disk } = this.context
    segment.file.close()
    if (disk.exists(segment.file.path)) disk.removeFile(segment.file.path)
  }

  /**
   * Puts a compacted segment in the place of its sources, which are durable. A crash before the name `.swap` is durable
   * leaves the sources; after a later one, `completeSwap` finishes the replacement. The snapshot at the end must stop
   * vouching for the last source first. The one at the start stays, because it vouches for the segment before.
   */
  replace(sources: readonly Segment[], cleaned: Segment, atEnd: KeptSnapshot): void {
    const { disk } = this.context
    this.#version++
    const number = this.#list.indexOf(must(sources[0], 'a group has a segment'))
    disclaimSegment(disk, atEnd)
    const path = this.#pathOf(cleaned.baseOffset)
    disk.rename(cleaned.file.path, `${path}${swapSuffix}`)
    disk.queueDirectorySync(this.directory)
    const paths: string[] = []
    for (const source of sources)
      this.#retire(source, paths, { keepSnapshot: source === sources[0] })
    disk.rename(`${path}${swapSuffix}`, path)
    cleaned.file.path = path
    disk.queueDirectorySync(this.directory)
    this.#list.splice(number, sources.length, cleaned)
    cleaned.isDetached = false
    this.indexesOf(cleaned)
    this.vouchFor(cleaned, atEnd)
    this.context.removeLater(paths, this.log.config.fileDeleteDelayMs)
  }

  /** Renames the files of the oldest segments. They are deleted after the delay, so that reads under way can end. */
  removeOldest(count: number, delayMs: number): void {
    assert(count < this.#list.length, 'the active segment is never removed')
    this.startMarker.moveTo(this.at(count).baseOffset)
    const paths: string[] = []
    for (const segment of this.#list.slice(0, count)) {
      this.#retire(segment, paths)
      this.#list.shift()
    }
    this.context.removeLater(paths, delayMs)
  }

  /** Removes the last segment first, so that a crash leaves a log that is merely shorter. Queues a sync of that. */
  removeFrom(number: number, delayMs: number, aside?: SegmentsAside): void {
    const { disk } = this.context
    const paths: string[] = []
    const isAnyOnDisk = this.#list[number]?.file.isPending === false
    this.#version++
    while (this.#list.length > number) this.#retire(this.#list.pop() as Segment, paths, { aside })
    // The indexes of the segment that is the last one now must stay in memory.
    if (number > 0) this.context.indexes.forget(this.active)
    this.context.removeLater(paths, delayMs)
    if (!isAnyOnDisk) return
    if (aside !== undefined) {
      // The new names are durable before the old ones are durably gone.
      disk.queueDirectorySync(aside.directory)
      disk.inOrder(this.directory)
    }
    disk.queueDirectorySync(this.directory)
  }

  #retire(
    segment: Segment,
    paths: string[],
    { keepSnapshot, aside }: { keepSnapshot?: boolean; aside?: SegmentsAside | undefined } = {},
  ): void {
    const { disk, indexes } = this.context
    indexes.forget(segment)
    if (segment.file.isPending) return segment.file.close()
    for (const kind of segmentFileKinds) {
      const path = segmentFilePath(this.directory, segment.baseOffset, kind)
      if (kind !== 'log' && !disk.exists(path)) continue
      if (kind === 'snapshot' && keepSnapshot) continue
      const isKept = kind === 'log' && aside !== undefined && segment.baseOffset >= aside.fromOffset
      const retired = isKept
        ? segmentFilePath(aside.directory, segment.baseOffset, kind)
        : `${path}${deletedSuffix}`
      disk.rename(path, retired)
      if (kind === 'log') segment.file.path = retired
      if (!isKept) paths.push(retired)
    }
    segment.file.close()
  }

  /** See PartitionLog.read. Damage is reported here, because the reader gets no more than an error code. */
  *read(offset: Offset, limits: ReadLimits): Reading<Uint8Array> {
    try {
      for (const segment of this.from(offset)) {
        const bytes = yield* segment.read(offset, limits)
        if (bytes !== null) return bytes
      }
      return emptyBytes
    } catch (error) {
      if (error instanceof ClusterError && error.code === 'CORRUPT') this.#reportDamage(error)
      throw error
    }
  }

  /** Returns true if more than `warmBytes` of the log follow `offset`. */
  isCold(offset: Offset): boolean {
    const number = Math.max(0, this.floor(offset))
    const { warmBytes } = this.context
    let behindBytes = -this.at(number).roughPositionOf(offset)
    for (let at = number; at < this.#list.length && behindBytes < warmBytes; at++)
      behindBytes += this.at(at).sizeBytes
    return behindBytes >= warmBytes
  }

  #reportDamage(err: ClusterError): void {
    this.context.events.damaged(this.log, err)
    const nowMs = this.context.clock.monotonicMs()
    if (nowMs - this.#damageReportedMs < damageReportIntervalMs) return
    this.#damageReportedMs = nowMs
    this.context.logEvent('error', 'damaged records are not served', {
      directory: this.directory,
      err,
      hint: 'once another replica is in sync, it takes over and this one is fetched anew. Without one, `trimaran elect --type unclean` goes on without the damaged records',
    })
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

function isDirty(indexes: SegmentIndexes): boolean {
  return indexes.offsets.isDirty || indexes.times.isDirty || indexes.aborted.isDirty
}
