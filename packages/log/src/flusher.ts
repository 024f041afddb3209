import { ClusterError } from '@trimaran/common'
import { GroupCommit } from './group-commit.ts'
import type { Offset } from '@trimaran/common'
import type { LogConfig } from './config.ts'
import { formatEpochs } from './directory/checkpoints.ts'
import type { LogContext } from './directory/context.ts'
import { epochsFileName, metadataFileName, parentOf } from './directory/file-names.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { Segment } from './segment/segment.ts'
import type { Segments } from './segment/segments.ts'

export interface Durability {
  readonly recoveryPoint: Offset
  /** True if the log's directory and its `partition.metadata` may not be durable yet. */
  readonly isNew: boolean
}

/**
 * A busy log appends another batch within this time, which makes the sync of its header journal
 * unnecessary. A failover therefore costs no fsync for such a log.
 */
const journalSyncDelayMs = 100

interface Flush {
  /** The offset that the flush will make durable. A truncation lowers it. */
  end: Offset
  /** The records after a truncation are left to the next flush. */
  wasTruncated: boolean
}

const noInFlightFlushes: readonly Flush[] = []

/**
 * Flushes one log with group commit: a flush covers everything that was appended before it was
 * requested or written before its last fsync started, and requests made during a flush share the
 * next one. Indexes and snapshots are not synced, because they are verified on use.
 */
export class Flusher {
  /**
   * While a move to another log directory is uncommitted, a restart would use the source directory.
   * This is the recovery point of that copy, and Infinity at all other times.
   */
  sourceRecoveryPoint: Offset = Infinity
  readonly #context: LogContext
  readonly #segments: Segments
  readonly #epochs: LeaderEpochs
  #recoveryPoint: Offset
  #logEndOffset: Offset
  #isNew: boolean
  #isDirectoryDirty: boolean
  #isAbandoned = false
  #isJournalSyncScheduled = false
  #unflushedSinceMs: number | null = null
  #inFlightFlushes = noInFlightFlushes
  /** The in-flight directory fsync. Every flush waits for it, not only the one that started it. */
  #directorySyncInFlight: Promise<void> | null = null
  /** Null until the first flush. */
  #flushes: GroupCommit | null = null
  /** The flush for `flush.ms` or `flush.messages`, from when it is scheduled until it completes. */
  #scheduled: { readonly dueMs: number; readonly cancel: () => void } | 'running' | null = null

  constructor(segments: Segments, epochs: LeaderEpochs, logEndOffset: Offset, durable: Durability) {
    this.#context = segments.context
    this.#segments = segments
    this.#epochs = epochs
    this.#recoveryPoint = durable.recoveryPoint
    this.#logEndOffset = logEndOffset
    this.#isNew = durable.isNew
    this.#isDirectoryDirty = durable.isNew
  }

  /** Everything below this offset is durable. */
  get recoveryPoint(): Offset {
    return this.#recoveryPoint
  }

  onAppend(logEndOffset: Offset): void {
    this.#logEndOffset = logEndOffset
    this.#unflushedSinceMs ??= this.#context.clock.monotonicMs()
    this.#context.events.appended(this.#segments.log)
    this.#scheduleFlush()
    if (this.#segments.active.journal.dependsOnLastEntry) this.#scheduleJournalSync()
  }

  #scheduleJournalSync(): void {
    if (this.#isJournalSyncScheduled) return
    this.#isJournalSyncScheduled = true
    const context = this.#context
    context.schedule(
      journalSyncDelayMs,
      () => void context.journalSyncs.run(() => this.#syncLastEntry()),
    )
  }

  /** Keeps recovery from quarantining an intact last batch after a power loss. */
  async #syncLastEntry(): Promise<void> {
    this.#isJournalSyncScheduled = false
    const context = this.#context
    if (this.#isAbandoned || context.isStopped || context.failed !== null) return
    const { active, directory } = this.#segments
    try {
      if (active.journal.dependsOnLastEntry) await this.#syncJournal(active)
    } catch (error) {
      if (!this.#isAbandoned) context.fail(error, directory)
    }
  }

  #scheduleFlush(): void {
    const { config } = this.#segments.log
    const scheduled = this.#scheduled
    // With flush.messages=1, replication requests each flush itself and waits for it.
    if (config.flushMessages === 1 || scheduled === 'running' || this.#isAbandoned) return
    const dueMs = this.#flushDueMs(config)
    if (dueMs >= (scheduled?.dueMs ?? Number.MAX_SAFE_INTEGER)) return
    scheduled?.cancel()
    const delayMs = Math.max(0, dueMs - this.#context.clock.monotonicMs())
    const cancel = this.#context.schedule(delayMs, () => void this.#runScheduledFlush(dueMs))
    this.#scheduled = { dueMs, cancel }
  }

  async #runScheduledFlush(dueMs: number): Promise<void> {
    this.#scheduled = null
    // Another flush or a config change may have moved the deadline.
    if (this.#flushDueMs(this.#segments.log.config) > dueMs) return this.#scheduleFlush()
    this.#scheduled = 'running'
    const target = this.#logEndOffset
    try {
      await this.flush()
    } catch (error) {
      // `flushTo` has logged the error and marked the log directory as failed.
      if (error instanceof ClusterError) return
      throw error
    }
    this.#scheduled = null
    if (this.#logEndOffset !== target) this.#scheduleFlush()
  }

  #flushDueMs({ flushMessages, flushMs }: LogConfig): number {
    if (this.#logEndOffset - this.#recoveryPoint >= flushMessages) return -Infinity
    return (this.#unflushedSinceMs ?? Infinity) + flushMs
  }

  truncatedTo(logEndOffset: Offset): void {
    this.#logEndOffset = logEndOffset
    this.#recoveryPoint = Math.min(this.#recoveryPoint, logEndOffset)
    for (const flush of this.#inFlightFlushes) flush.end = Math.min(flush.end, logEndOffset)
    for (const flush of this.#inFlightFlushes) flush.wasTruncated = true
  }

  restartedAt(offset: Offset): void {
    this.#logEndOffset = offset
    this.#recoveryPoint = offset
  }

  markDirectoryDirty(): void {
    this.#isDirectoryDirty = true
  }

  isFlushRequired(config: LogConfig, nowMonotonicMs: number): boolean {
    return nowMonotonicMs >= this.#flushDueMs(config)
  }

  flush(): Promise<void> {
    this.#flushes ??= new GroupCommit(() => this.flushTo(this.#logEndOffset))
    return this.#flushes.request()
  }

  /**
   * Makes the log durable up to `target`. This lets a roll flush the sealed segments without the
   * active one.
   */
  async flushTo(target: Offset): Promise<void> {
    if (this.#context.failed !== null) throw this.#context.failed
    if (!this.#segments.isOnDisk && this.#segments.pendingWrite === null) return
    const flush = { end: target, wasTruncated: false }
    this.#inFlightFlushes = [...this.#inFlightFlushes, flush]
    try {
      // An fsync waits for the writes of its file, but the file must exist first.
      if (this.#segments.first.file.isPending) await this.#segments.pendingWrite
      if (this.#isAbandoned) return
      await this.#awaitDirectorySync()
      const startedMs = this.#context.clock.monotonicMs()
      const firstIndex = Math.max(0, this.#segments.floorIndex(this.#recoveryPoint))
      let hasSynced = false
      for (const segment of this.#segments.all.slice(firstIndex)) {
        // The journal goes first, because recovery quarantines a last batch that lacks its entry.
        if (segment.journal.needsSync && this.#needsSync(segment, target))
          await this.#syncJournal(segment)
        if (!this.#needsSync(segment, target)) continue
        await this.#sync(segment, flush)
        hasSynced = true
      }
      if (this.#isAbandoned) return
      // Without an fsync, nothing has waited for an earlier truncation or reset.
      if (this.writeEpochs() || !hasSynced)
        await this.#context.disk.settled(this.#segments.directory)
      if (this.#isAbandoned) return
      // `settled` also resolves after a failed write, and the node keeps running if a secondary log
      // directory fails, so check for a failure explicitly.
      const { failed } = this.#segments.context
      if (failed !== null) throw failed
      this.#recoveryPoint = Math.max(this.#recoveryPoint, flush.end)
      this.#unflushedSinceMs = this.#recoveryPoint < this.#logEndOffset ? startedMs : null
    } catch (error) {
      // A log that was deleted meanwhile has nothing left to make durable.
      if (this.#isAbandoned) return
      throw this.#context.fail(error, this.#segments.directory)
    } finally {
      this.#inFlightFlushes = this.#inFlightFlushes.filter(other => other !== flush)
    }
  }

  async #sync(segment: Segment, flush: Flush): Promise<void> {
    const { clock } = this.#context
    let startedMs = clock.monotonicMs()
    await segment.file.sync(() => {
      startedMs = clock.monotonicMs()
      this.#extend(flush, segment)
    })
    this.#context.events.flushed(clock.monotonicMs() - startedMs)
  }

  /**
   * Called when the fsync of a segment starts. It also covers the records that were written since
   * the flush was requested, unless they depend on another segment or a new journal entry.
   */
  #extend(flush: Flush, segment: Segment): void {
    if (this.#isAbandoned || flush.wasTruncated) return
    if (segment !== this.#segments.active || segment.journal.needsSync) return
    flush.end = Math.max(flush.end, this.#segments.log.writtenEndOffset)
  }

  #syncJournal(segment: Segment): Promise<void> {
    const { journal } = segment
    return this.#context.directorySyncs.run(async () => {
      if (!this.#isAbandoned && !segment.file.isClosed && journal.needsSync) await journal.sync()
    })
  }

  /**
   * Re-evaluated after each await, because retention or truncation may have removed the segment.
   */
  #needsSync(segment: Segment, target: Offset): boolean {
    if (this.#isAbandoned || segment.isEmpty || segment.baseOffset >= target) return false
    const segmentIndex = this.#segments.floorIndex(segment.baseOffset)
    if (this.#segments.all[segmentIndex] !== segment) return false
    return this.#segments.endOffset(segmentIndex, target) > this.#recoveryPoint
  }

  /** Writes the leader epoch checkpoint if it has changed. Returns whether it had. */
  writeEpochs(): boolean {
    if (!this.#epochs.isDirty) return false
    const path = `${this.#segments.directory}/${epochsFileName}`
    this.#context.disk.replaceFile(path, formatEpochs(this.#epochs.starts))
    this.#epochs.markClean()
    return true
  }

  /**
   * Queues the fsyncs that make the log's directory entries durable before any later change to the
   * log is written.
   */
  syncDirectories(): void {
    const { disk } = this.#context
    const { directory } = this.#segments
    if (this.#isNew) {
      const metadata = disk.open(`${directory}/${metadataFileName}`)
      metadata.queueSync()
      metadata.close()
      disk.queueDirectorySync(parentOf(directory))
      disk.inOrder(directory)
      this.#isNew = false
    }
    if (this.#isDirectoryDirty) {
      disk.queueDirectorySync(directory)
      this.#isDirectoryDirty = false
    }
  }

  async #awaitDirectorySync(): Promise<void> {
    while (this.#directorySyncInFlight !== null || this.#isNew || this.#isDirectoryDirty) {
      if (this.#isAbandoned) return
      this.#directorySyncInFlight ??= this.#syncDirectoriesAsync().finally(() => {
        this.#directorySyncInFlight = null
      })
      await this.#directorySyncInFlight
    }
  }

  /**
   * Runs off the event loop, because the first flushes of thousands of new logs would block it for
   * seconds.
   */
  async #syncDirectoriesAsync(): Promise<void> {
    const isNew = this.#isNew
    this.#isNew = false
    this.#isDirectoryDirty = false
    await Promise.all([
      this.#context.directorySyncs.run(() => this.#syncLogDirectory(isNew)),
      isNew && this.#context.dataDirectorySync.request(),
    ])
  }

  async #syncLogDirectory(isNew: boolean): Promise<void> {
    if (this.#isAbandoned) return
    const { directory } = this.#segments
    // Open both files before the first await, because the directory may be renamed in the meantime.
    const names = this.#context.disk.syncDirectoryAsync(directory)
    await Promise.all([names, isNew && this.#syncPartitionMetadata(directory)])
  }

  async #syncPartitionMetadata(directory: string): Promise<void> {
    const metadata = this.#context.disk.open(`${directory}/${metadataFileName}`)
    try {
      await metadata.sync()
    } finally {
      metadata.close()
    }
  }

  abandon(): void {
    if (this.#scheduled !== 'running') this.#scheduled?.cancel()
    this.#isAbandoned = true
  }
}
