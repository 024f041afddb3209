import {
  assert,
  emptyBytes,
  type DiskCapacity,
  type LeaderEpoch,
  type Offset,
  type TopicId,
  type WriteListener,
} from '@trimaran/common'
import { appendAsLeader, type AppendResult, writeBatches } from './appending.ts'
import type { CompactionPass } from './compaction/compaction.ts'
import { prepareCompaction, startCompaction } from './compaction/start-compaction.ts'
import type { CompactionHold, LogConfig } from './config.ts'
import { epochsChecksum } from './directory/checkpoints.ts'
import type { LogContext, PartitionLogView, LogDescriptor } from './directory/context.ts'
import {
  emptyFetchResult,
  type Fetched,
  type FetchedRecords,
  type FetchLimits,
  isInMemory,
  readFetch,
  readFetchAtVersion,
  type RegionFetchLimits,
} from './fetching.ts'
import { type FollowerBatch, readFollowerBatches, groupIntoWrites } from './follower-batches.ts'
import {
  failDirectoryOnError,
  type LogState,
  newLogState,
  emptyLogState,
  prefetch,
  type RecoveryReport,
  writeIndexesAndSnapshot,
} from './log-state.ts'
import type { AppendOptions, ProducerEntry, ProducerStates } from './producers/producer-state.ts'
import { writeSnapshot } from './producers/snapshots.ts'
import { countDeletableSegments, removeOldest } from './retention.ts'
import { shouldRollByAge } from './rolling.ts'
import { findAbortedTransactions } from './segment/aborted-lookup.ts'
import {
  findMaxTimestamp,
  findTimestamp,
  isCold,
  newestSegment,
  type RecordPosition,
} from './segment/lookups.ts'
import { type ReadTask, readSync } from './segment/reading.ts'
import type { ReadLimits } from './segment/segment.ts'
import type { TruncationOptions, QuarantinedTail } from './quarantine/quarantined-tail.ts'
import { quarantineTail } from './recovery.lazy.ts'
import { truncateAt, prepareTruncation, truncateFully } from './truncation.ts'

/**
 * The log of one partition replica: an append-only sequence of batches in segments, with a single
 * owner. It has no knowledge of leadership or replication progress.
 *
 * All mutations are synchronous. A running broker must not block on the disk, so it reads with the
 * `…Async` methods and calls `prepare…` before a mutation that needs to read. The blocking read
 * methods are for tools and tests. A broker has one instance per replica, idle or not, so this
 * class has few fields and the state is in log-state.ts.
 */
export class PartitionLog {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
  config: LogConfig
  #holds: CompactionHold[] | null = null
  #context: LogContext
  #isClosed = false
  #state: LogState | typeof emptyLogState = emptyLogState

  /** `open` loads an existing log from its files. It is null for a new log. */
  constructor(
    context: LogContext,
    log: LogDescriptor,
    open: ((log: PartitionLogView) => LogState) | null,
  ) {
    this.topicId = log.topicId
    this.topicName = log.topicName
    this.partition = log.partition
    this.config = log.config
    this.#context = context
    if (open !== null) this.#state = open(this)
  }

  /** Checks that the log is writable, and allocates its state on the first write. */
  #writable(): LogState {
    if (this.#context.failed !== null) throw this.#context.failed
    assert(!this.#isClosed, 'cannot append to a closed log')
    if (this.#state.segments === null) this.#state = newLogState(this.#context, this)
    return this.#state
  }

  /** The result of recovery, or null after a clean shutdown. */
  get recovery(): RecoveryReport | null {
    return this.#state.recovery
  }

  get directory(): string {
    return this.#state.segments?.directory ?? this.#context.directoryNames.pathOf(this)
  }

  /** The entry of `log.dirs` that holds this log. */
  get logDirectory(): string {
    return this.#context.directory
  }

  /** The free space of the log's volume. */
  get diskCapacity(): DiskCapacity {
    return this.#context.diskCapacity
  }

  /** For moves between log directories and for tiering. Null until the first append. */
  get fileState(): LogState | null {
    return this.#state.segments === null ? null : this.#state
  }

  /** Only `LogDirectory.receiveMovedLog` may call this. */
  setContext(context: LogContext): void {
    this.#context = context
  }

  /**
   * False until the log's directory is created, which happens with the first record or shortly
   * after.
   */
  get isOnDisk(): boolean {
    return this.#state.segments?.isOnDisk ?? false
  }

  /**
   * Everything below this offset has been written to the log's files and survives a process crash.
   * Later records are briefly in memory only: they can be read, but must not be acknowledged.
   */
  get writtenEndOffset(): Offset {
    return this.#state.writtenOffset.end
  }

  /**
   * Resolves when everything appended so far has been written to the files. Null if it already has.
   */
  get pendingWrite(): Promise<void> | null {
    return this.#state.writtenOffset.pendingWrite
  }

  get hasPendingWrite(): boolean {
    return this.#state.writtenOffset.hasPendingWrite
  }

  /** Waits for `pendingWrite`, which must not be null, without the cost of a promise. */
  whenWritten(listener: WriteListener): void {
    this.#state.writtenOffset.whenWritten(listener)
  }

  /** True once the log is closed, deleted or quarantined. Nothing more is appended or flushed. */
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

  /** The records below this offset survive a power loss. */
  get syncedEndOffset(): Offset {
    const sourceRecoveryPoint = this.#state.flusher?.sourceRecoveryPoint ?? 0
    return Math.min(this.recoveryPoint, sourceRecoveryPoint, this.writtenEndOffset)
  }

  /** −1 if the log has no leader epoch. */
  get latestEpoch(): LeaderEpoch {
    return this.#state.epochs.latestEpoch
  }

  get sizeBytes(): number {
    return this.#state.sizeBytes
  }

  get segmentCount(): number {
    return this.#state.segments?.all.length ?? 0
  }

  /** The largest timestamp of `newestSegment`; −1 if it has no records or is not loaded. */
  get newestTimestampMs(): number {
    const { segments } = this.#state
    return segments === null ? -1 : newestSegment(segments).maxTimestampMs
  }

  /** Like `prepareTruncation`, for `newestTimestampMs`. */
  prepareNewestTimestamp(): Promise<void> | null {
    const state = this.#state
    if (state.segments === null) return null
    return prefetch(state, () => state.segments.largestTimestampMs(newestSegment(state.segments)))
  }

  get producerCount(): number {
    return this.#state.producers.count
  }

  /** Returns the state of each producer, least recently active first. */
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

  /**
   * Whether the log start offset is inside the oldest segment, in which case only a checkpoint
   * preserves it.
   */
  get startsInsideSegment(): boolean {
    const { segments } = this.#state
    return segments !== null && this.logStartOffset > segments.first.baseOffset
  }

  /** Everything below this offset has been compacted. */
  get firstDirtyOffset(): Offset {
    return this.#state.firstDirtyOffset
  }

  /**
   * Appends one batch that passed `validateProduceBatch`, or a coordinator's control batch. The
   * offset and epoch are written into `batch` in place. It must not be modified afterwards, because
   * the disk write may be deferred.
   * @throws ClusterError DISK_FULL or DISK_FAILED. Nothing was appended, and the log rejects
   * further appends.
   */
  appendAsLeader(
    batch: Uint8Array,
    leaderEpoch: LeaderEpoch,
    options?: AppendOptions,
  ): AppendResult {
    return appendAsLeader(this.#writable(), batch, leaderEpoch, options)
  }

  /**
   * Appends batches exactly as fetched from the leader. If the log was reset to start inside a
   * batch, that entire batch is appended.
   * @throws ClusterError CORRUPT if a checksum, offset or epoch is invalid. Nothing was appended.
   */
  appendAsFollower(records: Uint8Array): { firstOffset: Offset; endOffset: Offset } {
    const state = this.#writable()
    const isEmpty = state.sizeBytes === 0
    const batches = readFollowerBatches(records, {
      path: this.directory,
      nextOffset: state.logEndOffset,
      latestEpoch: this.latestEpoch,
      allowsEarlierBaseOffset: isEmpty,
    })
    const first = batches[0]
    if (first === undefined)
      return { firstOffset: state.logEndOffset, endOffset: state.logEndOffset }
    if (first.header.baseOffset < state.logEndOffset) {
      // The emptied log starts inside a batch, but its segment must be named after the base offset
      // of that batch.
      const { logStartOffset } = state
      this.truncateFullyAndStartAt(first.header.baseOffset)
      state.logStartOffset = logStartOffset
    }
    for (const run of groupIntoWrites(batches, this.config.segmentBytes, state.logEndOffset)) {
      const [head, last] = [run[0] as FollowerBatch, run.at(-1) as FollowerBatch]
      writeBatches(
        state,
        records.subarray(head.position, last.position + last.header.sizeBytes),
        run,
      )
    }
    state.tailCache?.clear()
    return { firstOffset: first.header.baseOffset, endOffset: state.logEndOffset }
  }

  /**
   * Returns complete batches below `endOffset` (the high watermark, last stable offset or log end
   * offset), starting with the one that contains `offset`, which must be within the log. The result
   * may stop at a segment boundary. It may be a shared view, so do not modify it.
   * @throws ClusterError CORRUPT if the data at `offset` is corrupt, or DISK_FAILED
   */
  read(offset: Offset, limits: ReadLimits): Uint8Array {
    const state = this.#state
    assert(
      offset >= state.logStartOffset && offset <= state.logEndOffset,
      'read offset out of range',
    )
    const isAtEnd = offset >= limits.endOffset || offset === state.logEndOffset
    if (isAtEnd || state.segments === null) return emptyBytes
    return state.tailCache?.read(offset, limits) ?? readSync(state.segments.read(offset, limits))
  }

  /** Like `read`, for a fetch request. Blocks on the disk unless `isInMemory` is true. */
  fetch(offset: Offset, limits: FetchLimits): Fetched {
    const state = this.#state
    if (state.segments === null || offset >= Math.min(limits.endOffset, state.logEndOffset))
      return emptyFetchResult(limits)
    assert(offset >= state.logStartOffset, 'cannot fetch below the log start offset')
    return readSync(readFetch(state, offset, limits))
  }

  /**
   * Like `fetch`, without blocking. The result is valid only if `version` has not changed since the
   * call.
   */
  fetchAsync(offset: Offset, limits: RegionFetchLimits): Promise<Fetched<FetchedRecords>>
  fetchAsync(offset: Offset, limits: FetchLimits): Promise<Fetched>
  async fetchAsync(offset: Offset, limits: FetchLimits): Promise<Fetched<FetchedRecords>> {
    const state = this.#state
    if (state.segments === null) return emptyFetchResult(limits)
    const { version } = this
    return state.segments.readAsync(() => readFetchAtVersion(state, version, offset, limits))
  }

  /** Incremented by every truncation, and whenever compaction replaces a segment. */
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
    const { segments } = this.#state
    return segments !== null && isCold(segments, offset)
  }

  /**
   * Returns the largest known epoch up to `epoch` and its end offset. See LeaderEpochs for the edge
   * cases.
   */
  endOffsetForEpoch(epoch: LeaderEpoch): { epoch: LeaderEpoch; endOffset: Offset } {
    return this.#state.epochs.endOffset(epoch, this.logEndOffset)
  }

  leaderEpochAt(offset: Offset): LeaderEpoch {
    return this.#state.epochs.epochAt(offset)
  }

  /**
   * Removes everything at or after `offset`, including all of a batch that contains it. The caller
   * must have established from leader epochs that the logs diverge there. The records are deleted
   * unless `quarantine` is given.
   */
  truncateTo(offset: Offset, quarantine: QuarantinedTail | null = null): void {
    if (this.#state.segments === null) return
    if (offset >= this.logEndOffset) {
      // An epoch that starts at `offset` has no records here, and may not exist on the leader.
      this.#state.epochs.truncateFromEnd(offset)
      return
    }
    assert(
      offset >= this.logStartOffset,
      `cannot truncate to ${offset}, which is below the log start offset`,
    )
    const state = this.#writable()
    failDirectoryOnError(state, () => truncateAt(state, offset, quarantine?.commit()))
  }

  /**
   * Prefetches what `truncateTo` needs. Returns null if `truncateTo` can be called now. Otherwise
   * await the promise and call this again.
   */
  prepareTruncation(offset: Offset): Promise<void> | null {
    const state = this.#state
    return state.segments === null ? null : prepareTruncation(state, offset)
  }

  /**
   * Starts to copy the records that a prepared truncation will remove into a stray directory
   * (`…-stray`), from which an operator can restore them. Returns null if it removes none.
   */
  quarantineTail(options: TruncationOptions): QuarantinedTail | null {
    const state = this.#state
    return state.segments === null
      ? null
      : failDirectoryOnError(state, () => quarantineTail(state, options))
  }

  /**
   * Removes all records and restarts the log at `offset`, for when the leader's log does not
   * continue this one. `producers` is the state at `offset`, if it is known.
   */
  truncateFullyAndStartAt(
    offset: Offset,
    quarantine: QuarantinedTail | null = null,
    producers?: ProducerStates,
  ): void {
    const state = this.#writable()
    failDirectoryOnError(state, () => truncateFully(state, offset, quarantine?.commit(), producers))
  }

  /**
   * Returns the first record at or after the timestamp, or null if there is none. Decodes one
   * batch.
   */
  offsetForTimestamp(timestampMs: number): RecordPosition | null {
    return readSync(this.#find(timestampMs))
  }

  maxTimestamp(): RecordPosition | null {
    return readSync(this.#find('largest'))
  }

  async offsetForTimestampAsync(timestampMs: number | 'largest'): Promise<RecordPosition | null> {
    return this.#state.segments?.readAsync(() => this.#find(timestampMs)) ?? null
  }

  *#find(timestampMs: number | 'largest'): ReadTask<RecordPosition | null> {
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
    return segments === null ? [] : readSync(findAbortedTransactions(segments, from, to))
  }

  /**
   * Advances the log start offset, for DeleteRecords or to follow the leader. `to` must not exceed
   * the high watermark. With `retainsPreviousEpoch`, `leaderEpochAt(to - 1)` remains known.
   */
  incrementLogStartOffset(to: Offset, { retainsPreviousEpoch = false } = {}): void {
    const state = this.#state
    assert(to <= state.logEndOffset, 'the log start offset must not exceed the log end offset')
    if (state.segments === null || to <= state.logStartOffset) return
    state.logStartOffset = to
    if ((state.producers.firstOpenOffset() ?? to) < to) {
      const fields = { directory: this.directory, logStartOffset: to }
      this.#context.logEvent('debug', 'log starts inside an open transaction', fields)
    }
    state.epochs.truncateFromStart(retainsPreviousEpoch ? to - 1 : to)
    if (this.startsInsideSegment) this.#context.events.startOffsetAdvanced()
  }

  /**
   * Deletes the segments below the high watermark that breach time or size retention or are below
   * the log start offset. An expired active segment is rolled first. Returns the number of segments
   * deleted.
   */
  enforceRetention(highWatermark: Offset, nowWallMs: number): number {
    const state = this.#state
    if (state.segments === null) return 0
    if (this.#context.failed !== null) return 0
    return failDirectoryOnError(state, () => {
      const count = readSync(countDeletableSegments(state, highWatermark, nowWallMs))
      if (count === 0) return 0
      if (count === state.segments.all.length) this.roll()
      removeOldest(state, count)
      this.incrementLogStartOffset(Math.max(state.logStartOffset, state.segments.first.baseOffset))
      return count
    })
  }

  /** Expires the producers that have been idle for `producer.id.expiration.ms`. */
  expireProducers(nowWallMs: number): void {
    if (this.#state.segments === null) return
    this.#state.producers.expire(nowWallMs, this.config.producerIdExpirationMs)
  }

  /** Like `prepareTruncation`, for `enforceRetention`. */
  prepareRetention(highWatermark: Offset, nowWallMs: number): Promise<void> | null {
    const state = this.#state
    if (state.segments === null) return null
    return prefetch(state, () => countDeletableSegments(state, highWatermark, nowWallMs))
  }

  /** Like `prepareTruncation`, for `startCompaction`. */
  prepareCompaction(highWatermark: Offset, nowWallMs: number): Promise<void> | null {
    const state = this.#state
    return state.segments === null ? null : prepareCompaction(state, highWatermark, nowWallMs)
  }

  /**
   * Starts a compaction pass (`cleanup.policy=compact`). Run it by calling `step` until that
   * returns false. Returns null if the topic is not compacted or too little of the log is dirty.
   * compaction/start-compaction.ts describes the options.
   */
  startCompaction(
    highWatermark: Offset,
    nowWallMs: number,
    canRemoveTombstones = true,
    config = this.config,
    includeCleanLog = false,
  ): CompactionPass | null {
    const state = this.#state
    const options = { config, nowWallMs, canRemoveTombstones, includeCleanLog }
    return state.segments === null ? null : startCompaction(state, highWatermark, options)
  }

  /** Applies the hold, also to a pass in progress, until the result is called. */
  holdCompaction(hold: CompactionHold): () => void {
    const holds = (this.#holds ??= [])
    holds.push(hold)
    return () => void holds.splice(holds.indexOf(hold), 1)
  }

  /** The strictest of the current holds, including that of the config. */
  get compactionHold(): CompactionHold | undefined {
    return this.#holds?.includes('all') ? 'all' : (this.config.compactionHold ?? this.#holds?.[0])
  }

  maybeRollByAge(nowWallMs: number): void {
    const { segments } = this.#state
    if (segments === null || this.#context.failed !== null) return
    if (shouldRollByAge(segments.active, this.config, nowWallMs)) this.roll()
  }

  /**
   * Seals the active segment and starts a new one at the log end offset. Does nothing if the active
   * segment is empty.
   */
  roll(): void {
    const state = this.#state
    if (state.segments === null || state.segments.active.isEmpty) return
    failDirectoryOnError(state, () => {
      const summary = state.segments.finalizeIndexes(state.segments.active)
      const target = { directory: this.directory, offset: state.logEndOffset }
      const epochsCrc = epochsChecksum(state.epochs.starts)
      writeSnapshot(this.#context.disk, target, state.producers, { summary, epochsCrc })
      const next = state.segments.create(state.logEndOffset)
      next.stableOffsetAtStart = state.producers.firstOpenOffset() ?? state.logEndOffset
      state.flusher.markDirectoryDirty()
    })
    // Flush the sealed segment in the background. A failure is recorded in the context and fails
    // the next append.
    state.flusher.flushTo(state.logEndOffset).catch(() => undefined)
  }

  /** Returns true when `flush.messages` or `flush.ms` requires a flush. */
  isFlushRequired(nowMonotonicMs: number): boolean {
    return this.#state.flusher?.isFlushRequired(this.config, nowMonotonicMs) ?? false
  }

  /**
   * Resolves when everything appended before the call is durable. Calls during a flush share the
   * next one.
   */
  flush(): Promise<void> {
    if (this.#state.segments !== null) return this.#state.flusher.flush()
    const { failed } = this.#context
    // The log has no records to flush.
    return failed === null ? Promise.resolve() : Promise.reject(failed)
  }

  /**
   * Flushes the log and writes its indexes and snapshot, so that the next startup needs no scan.
   */
  async close(): Promise<void> {
    const state = this.#state
    if (this.#context.failed === null && !this.#isClosed) {
      await this.flush()
      if (state.segments !== null) failDirectoryOnError(state, () => writeIndexesAndSnapshot(state))
    }
    this.abandon()
  }

  /** Closes the log without flushing or modifying its files. */
  abandon(): void {
    this.#isClosed = true
    const state = this.#state
    if (state.segments === null) return
    state.flusher.abandon()
    state.tailCache?.clear()
    state.segments.close()
  }
}
