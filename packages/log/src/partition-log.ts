import { assert, emptyBytes, type LeaderEpoch, type Offset, type TopicId } from '@trimaran/common'
import {
  type BatchHeader,
  decodeMarkerBatch,
  encodeMarkerBatch,
  type ErrorCode,
  errorCodes,
  readBatchHeader,
  stampAppendTime,
  stampBatch,
  type StoredMarker,
} from '@trimaran/protocol'
import {
  Compaction,
  compactionLimits,
  type CompactionPass,
  planCompaction,
} from './compaction/compaction.ts'
import type { LogConfig } from './config.ts'
import type { LogContext, LogOwner, NewLog } from './directory/context.ts'
import {
  type Fetched,
  type FetchLimits,
  isInMemory,
  nothingFetched,
  readFetch,
} from './fetching.ts'
import { type FollowerBatch, readFollowerBatches, runsOf } from './follower-batches.ts'
import {
  guarded,
  type LogState,
  newLogState,
  noFiles,
  prepare,
  type RecoveryReport,
  writeCaches,
} from './log-state.ts'
import type { AppendTerms, ProducerEntry } from './producers/producer-state.ts'
import { applyBatch } from './producers/replay.ts'
import { writeSnapshot } from './producers/snapshots.ts'
import { removableCount } from './retention.ts'
import { isRollDue, needsRoll } from './rolling.ts'
import { abortedBetween } from './segment/aborted-lookup.ts'
import { findMaxTimestamp, findTimestamp, type RecordPosition } from './segment/lookups.ts'
import { type Reading, readNow } from './segment/reading.ts'
import type { ReadLimits } from './segment/segment.ts'
import { type CutTerms, type KeptTail, keepTail } from './set-aside/kept-tail.ts'
import { TailCache } from './tail-cache.ts'
import { cutAt, prepareCut, startOver } from './truncation.ts'

export type AppendResult =
  | {
      readonly kind: 'appended' | 'duplicate'
      readonly baseOffset: Offset
      readonly lastOffset: Offset
      /** The time is −1 unless `message.timestamp.type` is LogAppendTime. */
      readonly logAppendTimeMs: number
    }
  | { readonly kind: 'rejected'; readonly errorCode: ErrorCode; readonly errorMessage: string }

interface MarkedBatch {
  readonly header: BatchHeader
  readonly marker: StoredMarker | null
}

/**
 * One replica of a partition: an append-only sequence of batches in segments, with a single owner. It knows neither
 * which replica leads nor how far replication is. Every change is synchronous. A node that serves must not wait for the
 * disk, so it reads with the methods that end in `Later`, and calls `prepare…` before a change that has to read. The
 * other readers are for tools and tests. A broker has one for every replica, idle or not, so this object has few
 * fields. The data is in log-state.ts.
 */
export class PartitionLog {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
  config: LogConfig
  readonly #context: LogContext
  #isClosed = false
  #state: LogState | typeof noFiles = noFiles

  /** With `open` the log has files already; without, it is a new one. */
  constructor(context: LogContext, log: NewLog, open: ((log: LogOwner) => LogState) | null) {
    this.topicId = log.topicId
    this.topicName = log.topicName
    this.partition = log.partition
    this.config = log.config
    this.#context = context
    if (open !== null) this.#state = open(this)
  }

  /** Checks that the log may change, and gives it a state of its own if this is its first change. */
  #writable(): LogState {
    if (this.#context.failed !== null) throw this.#context.failed
    assert(!this.#isClosed, 'a closed log takes no append')
    if (this.#state.segments === null) this.#state = newLogState(this.#context, this)
    return this.#state
  }

  /** What opening had to repair; null after a clean stop. */
  get recovery(): RecoveryReport | null {
    return this.#state.recovery
  }

  get directory(): string {
    return this.#state.segments?.directory ?? this.#context.names.pathOf(this)
  }

  /** This is false until the log's directory is made, with the first record or a little later. */
  get isOnDisk(): boolean {
    return this.#state.segments?.isOnDisk ?? false
  }

  /**
   * Everything below this offset is in the log's files and survives the process. Later records are in memory only, for
   * a moment: they can be read, but must not be acknowledged.
   */
  get writtenEndOffset(): Offset {
    return this.#state.written.end
  }

  /** Resolves when everything appended so far is in the files; null if it already is. */
  get unwritten(): Promise<void> | null {
    return this.#state.written.unwritten
  }

  /** This is true once the log is closed, deleted or set aside. Nothing more is appended or becomes durable. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  get logStartOffset(): Offset {
    return this.#state.logStartOffset
  }

  get logEndOffset(): Offset {
    return this.#state.logEndOffset
  }

  /** Everything below this offset is durable. */
  get recoveryPoint(): Offset {
    return this.#state.flusher?.recoveryPoint ?? 0
  }

  /** The epoch is −1 if the log knows no epoch. */
  get latestEpoch(): LeaderEpoch {
    return this.#state.epochs.latestEpoch
  }

  get sizeBytes(): number {
    return this.#state.sizeBytes
  }

  get segmentCount(): number {
    return this.#state.segments?.all.length ?? 0
  }

  /** The largest timestamp of the active segment; −1 if it has none. */
  get newestTimestampMs(): number {
    return this.#state.segments?.active.maxTimestampMs ?? -1
  }

  get producerCount(): number {
    return this.#state.producers.count
  }

  /** Returns what the log remembers of each producer, the longest silent one first. */
  producers(): Iterable<Readonly<ProducerEntry>> {
    return this.#state.producers.entries()
  }

  producer(producerId: number): Readonly<ProducerEntry> | undefined {
    return this.#state.producers.get(producerId)
  }

  /** Returns the producers with an open transaction, the oldest transaction first. */
  openTransactions(): Iterable<Readonly<ProducerEntry>> {
    return this.#state.producers.openTransactions()
  }

  /** Whether the log begins inside its oldest segment. Only a checkpoint can then tell where. */
  get startsInsideSegment(): boolean {
    const { segments } = this.#state
    return segments !== null && this.logStartOffset > segments.first.baseOffset
  }

  /** Everything below this offset has been compacted. */
  get firstDirtyOffset(): Offset {
    return this.#state.firstDirtyOffset
  }

  /**
   * Appends one batch that `validateProduceBatch` has accepted, or a control batch of a coordinator. Its bytes are
   * stamped in place and must not change afterwards, because the disk may write them later.
   * @throws ClusterError DISK_FULL or DISK_FAILED. Nothing was appended, and the log takes no more appends.
   */
  appendAsLeader(batch: Uint8Array, leaderEpoch: LeaderEpoch, terms?: AppendTerms): AppendResult {
    const state = this.#writable()
    const unstamped = readBatchHeader(batch, 0)
    assert(unstamped.sizeBytes === batch.length, 'a leader appends exactly one batch')
    assert(
      leaderEpoch >= this.latestEpoch,
      `append in epoch ${leaderEpoch} after ${this.latestEpoch}`,
    )
    // A marker is taken whatever its size, because nothing else ends its transaction.
    if (batch.length > this.config.segmentBytes && !unstamped.isControl) {
      const errorMessage = `the batch has ${batch.length} bytes, but segment.bytes is ${this.config.segmentBytes}`
      return { kind: 'rejected', errorCode: errorCodes.RECORD_LIST_TOO_LARGE, errorMessage }
    }
    const marker = unstamped.isControl ? decodeMarkerBatch(batch) : null
    if (unstamped.producerId >= 0) {
      const verdict = state.producers.check(unstamped, marker, leaderEpoch, terms)
      if (verdict.kind === 'rejected') {
        const { event, errorMessage } = verdict
        if (event)
          this.#context.logEvent('debug', event, { directory: this.directory, errorMessage })
        return verdict
      }
      if (verdict.kind === 'duplicate') {
        const { lastOffset, offsetDelta, timestampMs } = verdict.batch
        const logAppendTimeMs = this.config.timestampType === 'LogAppendTime' ? timestampMs : -1
        const baseOffset = lastOffset - offsetDelta
        return { kind: 'duplicate', baseOffset, lastOffset, logAppendTimeMs }
      }
      if (unstamped.isTransactional && marker === null) this.#abortOlder(unstamped, leaderEpoch)
    }
    stampBatch(batch, 0, state.logEndOffset, leaderEpoch)
    let logAppendTimeMs = -1
    if (this.config.timestampType === 'LogAppendTime') {
      logAppendTimeMs = this.#context.clock.wallMs()
      stampAppendTime(batch, 0, logAppendTimeMs)
    }
    const header = readBatchHeader(batch, 0)
    this.#write(state, batch, [{ header, marker }])
    if (marker !== null) state.producers.noteMarker(header, terms?.markerVersion ?? 0)
    state.tail ??= new TailCache(this.#context.tails)
    state.tail.append(header.baseOffset, state.logEndOffset, batch)
    return {
      kind: 'appended',
      baseOffset: header.baseOffset,
      lastOffset: header.lastOffset,
      logAppendTimeMs,
    }
  }

  /**
   * Aborts a transaction that an older epoch of the batch's producer has left open. Its coordinator has completed it, so
   * its marker will not come again, and the new transaction must not inherit its records.
   */
  #abortOlder(
    { producerId, producerEpoch: newEpoch }: BatchHeader,
    leaderEpoch: LeaderEpoch,
  ): void {
    const entry = this.producer(producerId)
    if (!entry || entry.currentTransactionFirstOffset < 0 || entry.producerEpoch === newEpoch)
      return
    const { producerEpoch, coordinatorEpoch, currentTransactionFirstOffset: firstOffset } = entry
    const abort = { producerId, producerEpoch, coordinatorEpoch, isCommit: false }
    const batch = encodeMarkerBatch(abort, this.#context.clock.wallMs())
    assert(
      this.appendAsLeader(batch, leaderEpoch).kind === 'appended',
      'a log takes its own marker',
    )
    this.#context.logEvent('warn', 'open transaction of an older epoch aborted', {
      directory: this.directory,
      producerId,
      producerEpoch,
      firstOffset,
      hint: 'this replica lacks its marker: it was elected uncleanly, or it no longer leads',
    })
  }

  /**
   * Appends whole batches as the leader has them. A log that was emptied to start inside a batch takes all of that one.
   * @throws ClusterError CORRUPT if a checksum, an offset or an epoch is wrong; nothing was appended
   */
  appendAsFollower(records: Uint8Array): { firstOffset: Offset; endOffset: Offset } {
    const state = this.#writable()
    const isEmpty = state.sizeBytes === 0
    const batches = readFollowerBatches(records, {
      path: this.directory,
      nextOffset: state.logEndOffset,
      latestEpoch: this.latestEpoch,
      startsAnywhereBefore: isEmpty,
    })
    const first = batches[0]
    if (first === undefined)
      return { firstOffset: state.logEndOffset, endOffset: state.logEndOffset }
    if (first.header.baseOffset < state.logEndOffset) {
      // The emptied log starts inside a batch, but its segment must be named after the base offset of that batch.
      const { logStartOffset } = state
      this.truncateFullyAndStartAt(first.header.baseOffset)
      state.logStartOffset = logStartOffset
    }
    for (const run of runsOf(batches, this.config.segmentBytes)) {
      const [head, last] = [run[0] as FollowerBatch, run.at(-1) as FollowerBatch]
      this.#write(state, records.subarray(head.at, last.at + last.header.sizeBytes), run)
    }
    state.tail?.clear()
    return { firstOffset: first.header.baseOffset, endOffset: state.logEndOffset }
  }

  /** Every record gets into a log here. State changes after a successful write, and then nothing can fail. */
  #write(state: LogState, bytes: Uint8Array, batches: readonly MarkedBatch[]): void {
    const { header: last } = batches.at(-1) as MarkedBatch
    let maxTimestampMs = -1
    for (const { header } of batches)
      maxTimestampMs = Math.max(maxTimestampMs, header.maxTimestampMs)
    const nowWallMs = this.#context.clock.wallMs()
    const incoming = {
      sizeBytes: bytes.length,
      lastOffset: last.lastOffset,
      maxTimestampMs,
      nowWallMs,
    }
    if (needsRoll(state.segments.active, this.config, incoming, this.#context.room)) this.roll()
    const segment = state.segments.active
    // Loading may rebuild the indexes, and that may fail, so it comes before the write.
    const indexes = state.segments.indexesOf(segment)
    try {
      segment.file.append([bytes], bytes.length)
    } catch (error) {
      throw this.#context.fail(error, segment.file.path)
    }
    segment.writtenAtWallMs = nowWallMs
    for (const { header, marker } of batches) {
      segment.note(header, this.config.indexIntervalBytes)
      // As in recovery, offsets that are missing before a batch belong to the epoch of that batch.
      if (header.partitionLeaderEpoch >= 0) {
        state.epochs.assign(header.partitionLeaderEpoch, state.logEndOffset)
      }
      state.logEndOffset = header.lastOffset + 1
      applyBatch(state.producers, header, marker, indexes)
    }
    state.sizeBytes += bytes.length
    state.written.grewTo(state.logEndOffset, segment.file.unwritten)
    state.flusher.grewTo(state.logEndOffset)
  }

  /**
   * Returns whole batches below `endOffset` (high watermark, last stable offset or log end), beginning with the one
   * that holds `offset`, which lies within the log. They may stop at a segment's end. The result may be a view: do not
   * change it.
   * @throws ClusterError CORRUPT if the bytes at `offset` are not what was stored, DISK_FAILED
   */
  read(offset: Offset, limits: ReadLimits): Uint8Array {
    const state = this.#state
    assert(offset >= state.logStartOffset && offset <= state.logEndOffset, 'read within the log')
    const isAtEnd = offset >= limits.endOffset || offset === state.logEndOffset
    if (isAtEnd || state.segments === null) return emptyBytes
    return state.tail?.read(offset, limits) ?? readNow(state.segments.read(offset, limits))
  }

  /** Works like `read`, for a fetch. It waits for the disk unless `isInMemory` says otherwise. */
  fetch(offset: Offset, limits: FetchLimits): Fetched {
    const state = this.#state
    if (state.segments === null || offset >= Math.min(limits.endOffset, state.logEndOffset))
      return nothingFetched(limits)
    assert(offset >= state.logStartOffset, 'read within the log')
    return readNow(readFetch(state, offset, limits))
  }

  /** Works like `fetch`. The result holds only while `version` is the same as before the call. */
  async fetchAsync(offset: Offset, limits: FetchLimits): Promise<Fetched> {
    const state = this.#state
    if (state.segments === null) return nothingFetched(limits)
    const { version } = this
    return state.segments.readAsync(function* () {
      const isThere = offset >= state.logStartOffset && state.segments.version === version
      return isThere ? yield* readFetch(state, offset, limits) : nothingFetched(limits)
    })
  }

  /** This number grows with every truncation, and whenever compaction replaces a segment. */
  get version(): number {
    return this.#state.segments?.version ?? 0
  }

  isInMemory(offset: Offset, reader: FetchLimits['reader']): boolean {
    const state = this.#state
    return (
      state.segments === null || offset >= state.logEndOffset || isInMemory(state, offset, reader)
    )
  }

  /** Returns true if `offset` is so far from the end that it has probably left the page cache. */
  isCold(offset: Offset): boolean {
    return this.#state.segments?.isCold(offset) ?? false
  }

  /** Returns the largest known epoch up to `epoch`, and where it ends. LeaderEpochs has the edge cases. */
  endOffsetForEpoch(epoch: LeaderEpoch): { epoch: LeaderEpoch; endOffset: Offset } {
    return this.#state.epochs.endOffset(epoch, this.logEndOffset)
  }

  leaderEpochAt(offset: Offset): LeaderEpoch {
    return this.#state.epochs.epochAt(offset)
  }

  /**
   * Drops everything at or after `offset`, and all of a batch that holds `offset`. The caller must have found by leader
   * epochs that the logs diverge there. Without `kept`, the records are destroyed.
   */
  truncateTo(offset: Offset, kept: KeptTail | null = null): void {
    if (this.#state.segments === null) return
    if (offset >= this.logEndOffset) {
      // An epoch that begins at `offset` has no records here, and the leader may never have had it.
      this.#state.epochs.truncateFromEnd(offset)
      return
    }
    assert(offset >= this.logStartOffset, `truncation to ${offset} below the log's start`)
    const state = this.#writable()
    guarded(state, () => cutAt(state, offset, kept?.commit()))
  }

  /** Reads what `truncateTo` needs. Returns null if that can be called now; otherwise ask again after the promise. */
  prepareTruncation(offset: Offset): Promise<void> | null {
    const state = this.#state
    return state.segments === null ? null : prepareCut(state, offset)
  }

  /** Begins to set aside what a prepared cut will drop. Returns null if that is no record. */
  keepTail(terms: CutTerms): KeptTail | null {
    const state = this.#state
    return state.segments === null ? null : guarded(state, () => keepTail(state, terms))
  }

  /** Drops everything, because the leader's log does not continue this one. */
  truncateFullyAndStartAt(offset: Offset, kept: KeptTail | null = null): void {
    const state = this.#writable()
    guarded(state, () => startOver(state, offset, kept?.commit()))
  }

  /** Returns the first record at or after the timestamp; null if there is none. One batch is decoded. */
  offsetForTimestamp(timestampMs: number): RecordPosition | null {
    return readNow(this.#find(timestampMs))
  }

  maxTimestamp(): RecordPosition | null {
    return readNow(this.#find('largest'))
  }

  async offsetForTimestampAsync(timestampMs: number | 'largest'): Promise<RecordPosition | null> {
    return this.#state.segments?.readAsync(() => this.#find(timestampMs)) ?? null
  }

  *#find(timestampMs: number | 'largest'): Reading<RecordPosition | null> {
    const { segments, logStartOffset: from } = this.#state
    if (segments === null) return null
    if (timestampMs === 'largest') return yield* findMaxTimestamp(segments, from)
    return yield* findTimestamp(segments, { timestampMs, from })
  }

  lastStableOffset(highWatermark: Offset): Offset {
    const firstUnstable = this.#state.producers.firstUnstableOffset(highWatermark)
    if (firstUnstable === null) return highWatermark
    return Math.min(highWatermark, Math.max(firstUnstable, this.logStartOffset))
  }

  /** Returns aborted transactions that overlap [from, to), ascending by first offset. */
  abortedTransactions(from: Offset, to: Offset): { producerId: number; firstOffset: Offset }[] {
    const { segments } = this.#state
    return segments === null ? [] : readNow(abortedBetween(segments, from, to))
  }

  /** Follows DeleteRecords or the leader's log start. The caller keeps `to` at or below the high watermark. */
  incrementLogStartOffset(to: Offset): void {
    const state = this.#state
    assert(to <= state.logEndOffset, 'a log starts before its end')
    if (state.segments === null || to <= state.logStartOffset) return
    state.logStartOffset = to
    if ((state.producers.firstOpenOffset() ?? to) < to) {
      const fields = { directory: this.directory, logStartOffset: to }
      this.#context.logEvent('debug', 'log starts inside an open transaction', fields)
    }
    state.epochs.truncateFromStart(to)
    if (this.startsInsideSegment) this.#context.events.startMoved()
  }

  /**
   * Removes whole segments that are expired by time, by size or by the log's start, all below the high watermark; an
   * expired active segment is rolled first. Returns the number of segments removed.
   */
  enforceRetention(highWatermark: Offset, nowWallMs: number): number {
    const state = this.#state
    if (state.segments === null) return 0
    if (this.#context.failed !== null) return 0
    return guarded(state, () => {
      const count = readNow(removableCount(state, highWatermark, nowWallMs))
      if (count === 0) return 0
      if (count === state.segments.all.length) this.roll()
      state.compactionPass++
      state.segments.removeOldest(count, this.config.fileDeleteDelayMs)
      state.sizeBytes = state.segments.sizeBytes
      this.incrementLogStartOffset(Math.max(state.logStartOffset, state.segments.first.baseOffset))
      return count
    })
  }

  /** Forgets the producers that have been silent for `producer.id.expiration.ms`. */
  expireProducers(nowWallMs: number): void {
    if (this.#state.segments === null) return
    this.#state.producers.expire(nowWallMs, this.config.producerIdExpirationMs)
  }

  /** Works like `prepareTruncation`, for `enforceRetention`. */
  prepareRetention(highWatermark: Offset, nowWallMs: number): Promise<void> | null {
    const state = this.#state
    if (state.segments === null) return null
    return prepare(state, () => removableCount(state, highWatermark, nowWallMs))
  }

  /** Works like `prepareTruncation`, for `startCompaction`. */
  prepareCompaction(highWatermark: Offset, nowWallMs: number): Promise<void> | null {
    const state = this.#state
    if (state.segments === null || !this.config.cleanupCompact) return null
    const terms = { config: this.config, nowWallMs, deletionsMayGo: true }
    return prepare(state, () =>
      planCompaction(state, compactionLimits(state, highWatermark, terms)),
    )
  }

  /**
   * Starts a compaction pass (`cleanup.policy=compact`), which runs by calling `step` until that returns false. Returns
   * null if the topic is not compacted or a pass would gain too little. Without `deletionsMayGo`, tombstones and
   * transaction markers stay, whatever their age: a replica that has not copied them yet would keep the deleted
   * records, or an open transaction, for ever. `config` replaces the log's own for this pass. With
   * `evenIfClean` a log without new records gets a pass, too, which removes the tombstones whose time is over.
   */
  startCompaction(
    highWatermark: Offset,
    nowWallMs: number,
    deletionsMayGo = true,
    config = this.config,
    evenIfClean = false,
  ): CompactionPass | null {
    const state = this.#state
    if (state.segments === null) return null
    if (!config.cleanupCompact || this.#context.failed !== null) return null
    const limits = compactionLimits(state, highWatermark, { config, nowWallMs, deletionsMayGo })
    const plan = readNow(planCompaction(state, limits, evenIfClean))
    return plan && new Compaction(state, limits, plan)
  }

  rollIfDue(nowWallMs: number): void {
    const { segments } = this.#state
    if (segments === null || this.#context.failed !== null) return
    if (isRollDue(segments.active, this.config, nowWallMs)) this.roll()
  }

  /** Seals the active segment and begins a new one at the log's end. Does nothing if the active one is empty. */
  roll(): void {
    const state = this.#state
    if (state.segments === null || state.segments.active.isEmpty) return
    guarded(state, () => {
      const summary = state.segments.settle(state.segments.active)
      const target = { directory: this.directory, offset: state.logEndOffset }
      writeSnapshot(this.#context.disk, target, state.producers, { summary, epochsCrc: null })
      const next = state.segments.create(state.logEndOffset)
      next.decidedBelow = state.producers.firstOpenOffset() ?? state.logEndOffset
      state.flusher.namesChanged()
    })
    // The sealed segment is made durable in the background. The context keeps a failure, which stops the next append.
    state.flusher.flushTo(state.logEndOffset).catch(() => undefined)
  }

  /** Returns true when `flush.messages` or `flush.ms` ask for a flush. */
  flushDue(nowMonotonicMs: number): boolean {
    return this.#state.flusher?.isDue(this.config, nowMonotonicMs) ?? false
  }

  /** Resolves when everything appended before the call is durable. Calls during a flush share the next one. */
  flush(): Promise<void> {
    if (this.#state.segments !== null) return this.#state.flusher.flush()
    const { failed } = this.#context
    // Without a record there is nothing to lose.
    return failed === null ? Promise.resolve() : Promise.reject(failed)
  }

  /** Makes everything durable and writes the caches, so that the next opening reads next to nothing. */
  async close(): Promise<void> {
    const state = this.#state
    if (this.#context.failed === null && !this.#isClosed) {
      await this.flush()
      if (state.segments !== null) guarded(state, () => writeCaches(state))
    }
    this.abandon()
  }

  /** Ends the use of the log and leaves its files as they are. */
  abandon(): void {
    this.#isClosed = true
    const state = this.#state
    if (state.segments === null) return
    state.flusher.abandon()
    state.tail?.clear()
    state.segments.close()
  }
}
