import {
  type Clock,
  ClusterError,
  type DiskCapacity,
  type LogEvent,
  inlineThreads,
  type Offset,
  type Random,
  type ServingDisk,
  schedulerOf,
  Semaphore,
  type Steps,
  type Threads,
  type TopicId,
  unlimitedCapacity,
} from '@trimaran/common'
import { GroupCommit } from '../group-commit.ts'
import type { ReportProgress } from '@trimaran/common'
import type { CompactionHold, LogConfig } from '../config.ts'
import { FilePool } from '../segment/file-pool.ts'
import { newLogsPerIteration, PendingFiles } from '../segment/pending-files.ts'
import type { ZeroCopyPort } from '../segment/region-finder.ts'
import { LoadedIndexes } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'
import { StrayDirectories } from '../quarantine/stray-directories.ts'
import { TailBuffer } from '../tail-buffer.ts'
import { DirectoryNames } from './directory-names.ts'
import { parentOf } from './file-names.ts'

/** Maximum open segment files per data directory: half of the common limit of 1,024 descriptors. */
const openFileCountMax = 512
/**
 * How much of a log's tail is assumed to be in the page cache: about a second of writes at full
 * speed.
 */
const pageCacheBytes = 64 * 1024 * 1024
/**
 * Memory budget for the indexes of sealed segments. Active segments have a separate budget of the
 * same size. The offset index of a full 1 GiB segment takes 2 MiB, with an entry every 4 KiB.
 */
const indexBytesMax = 64 * 1024 * 1024
/** Memory budget for the tail buffer, which only lagging readers exhaust. */
const tailBytesMax = 64 * 1024 * 1024
/** The default of `log.cleaner.dedupe.buffer.size`: 5.3 million keys of 25 B. */
const compactionKeyBytesMax = 128 * 1024 * 1024
/**
 * Directory fsyncs may use only a quarter of the file system thread pool, because each can block
 * for a second.
 */
const concurrentDirectorySyncsMax = 4

/**
 * Limits the concurrent checksum verifications for zero-copy fetches. A single thread runs them,
 * and each one that is queued there occupies a read slot of the disk.
 */
const concurrentVerificationsMax = 4

const spaceCheckIntervalMs = 1000

export interface LogDirectoryOptions {
  readonly disk: ServingDisk
  readonly directory: string
  readonly clock: Clock
  /** Source of the hash secret for each compaction pass. */
  readonly random: Random
  /** Returns the size limit of the compaction key table. Called for each pass. */
  readonly compactionKeyBytesMax?: () => number
  /**
   * Worker threads for decompression, hashing and encoding during compaction. If omitted, that work
   * runs on the event loop.
   */
  readonly threads?: Threads
  /** If omitted, fetches never return file regions. */
  readonly zeroCopy?: ZeroCopyPort | undefined
  readonly logEvent: LogEvent
  readonly configFor: (topicName: string) => LogConfig
  /** Returns a topic's name according to the node's other log directories. */
  readonly knownTopicName?: (topicId: TopicId) => string | undefined
  /** Reports the free space of the volume. If omitted, space is unlimited. */
  readonly diskCapacity?: DiskCapacity
  readonly openFileCountMax?: number
  /**
   * How many logs may create their files per event loop iteration. The simulator has few logs, so
   * it sets this low.
   */
  readonly newLogsPerIteration?: number
  /** See LogContext. The simulator sets these low to exercise cold reads and index unloading. */
  readonly pageCacheBytes?: number
  readonly indexBytesMax?: number
  readonly tailBytesMax?: number
  readonly onProgress?: ReportProgress | undefined
  /** Receives the duration of each fsync of a segment. */
  readonly flushed?: (elapsedMs: number) => void
}

export interface LogIdentity {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
}

export interface LogDescriptor extends LogIdentity {
  readonly config: LogConfig
}

/**
 * The part of a PartitionLog that its segments, flusher and other components can access. The values
 * change, so components must not cache them.
 */
export interface PartitionLogView extends LogDescriptor {
  readonly isClosed: boolean
  readonly recoveryPoint: Offset
  readonly firstDirtyOffset: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly writtenEndOffset: Offset
  readonly pendingWrite: Promise<void> | null
  readonly compactionHold: CompactionHold | undefined
  roll(): void
}

/** Callbacks from a log to the `LogDirectory` that contains it. */
interface DirectoryEvents {
  /**
   * The log is about to create its first file, and needs its directory with `partition.metadata`.
   */
  createLogDirectory(path: string, log: LogIdentity): void
  corruptionDetected(log: LogIdentity, error: ClusterError): void
  appended(log: PartitionLogView): void
  /** Recovery is about to truncate bytes that may have been acknowledged. */
  beforeTornTailTruncation(): void
  /**
   * The log may have been truncated below its checkpointed offsets, which must be corrected before
   * the next append.
   */
  logTruncated(log: PartitionLogView): void
  /**
   * The log start offset moved into the middle of a segment. Only a checkpoint preserves that
   * across a restart, so one must be scheduled.
   */
  startOffsetAdvanced(): void
  flushed(elapsedMs: number): void
}

/** Connects a directory to the other directories of its broker. */
interface DirectoryObserver {
  failed(): void
  /**
   * Called before a log's first append. Its records must not be acknowledged until the returned
   * promise resolves, which means that the choice of this directory is durable.
   */
  beforeFirstAppend(log: LogIdentity): Promise<void> | null
}

/** State shared by all logs of a data directory: ports, resource budgets and failure status. */
export class LogContext {
  readonly disk: ServingDisk
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly random: Random
  readonly threads: Threads
  readonly zeroCopy: ZeroCopyPort | undefined
  readonly compactionKeyBytesMax: () => number
  readonly events: DirectoryEvents
  readonly onProgress: ReportProgress
  readonly diskCapacity: DiskCapacity
  /**
   * This many bytes at the end of a log are assumed to be in the page cache. Older bytes may need a
   * device read.
   */
  readonly pageCacheBytes: number
  readonly files: FilePool
  readonly pendingFiles: PendingFiles
  readonly tailCacheBudget: TailBuffer
  /** The loaded indexes of sealed segments. Unloading an index writes its pending entries. */
  readonly indexes: LoadedIndexes<Segment>
  /**
   * The indexes of active segments. An append cannot wait for them to be reloaded, so a log is
   * rolled when its indexes are evicted.
   */
  readonly activeIndexes: LoadedIndexes<Segments>
  /** Limits concurrent directory fsyncs, each of which holds two descriptors and a pool thread. */
  readonly directorySyncs = new Semaphore(concurrentDirectorySyncsMax)
  /** Background fsyncs of header journals run one at a time, so that they delay no flush. */
  readonly journalSyncs = new Semaphore(1)
  /**
   * Fsyncs the data directory off the event loop, making new partition directories durable.
   * Concurrent callers share one fsync.
   */
  readonly dataDirectorySync = new GroupCommit(() => this.disk.syncDirectoryAsync(this.directory))
  /** Limits the concurrent checksum verifications for zero-copy fetches. */
  readonly verifications = new Semaphore(concurrentVerificationsMax)
  /** The number of running and queued readaheads. */
  readaheadCount = 0
  /** The `…-stray` directories, which hold quarantined records. */
  readonly strayDirectories: StrayDirectories
  readonly directory: string
  readonly directoryNames: DirectoryNames
  /**
   * The segments of each log that has files, for salvage (rebuilding a corrupt log from its valid
   * batches).
   */
  readonly segmentsByLog = new WeakMap<PartitionLogView, Segments>()
  observer: DirectoryObserver | null = null
  readonly #timers = new Set<() => void>()
  /** Removals that are waiting for `file.delete.delay.ms`. */
  readonly #removals = new Set<() => void>()
  #trashCount = 0
  #isStopped = false
  #failed: ClusterError | null = null

  constructor(options: LogDirectoryOptions, events: DirectoryEvents) {
    this.disk = options.disk
    this.clock = options.clock
    this.logEvent = options.logEvent
    this.random = options.random
    this.threads = options.threads ?? inlineThreads
    this.compactionKeyBytesMax = options.compactionKeyBytesMax ?? (() => compactionKeyBytesMax)
    this.zeroCopy = options.zeroCopy
    this.events = events
    this.onProgress = options.onProgress ?? (() => {})
    this.diskCapacity = options.diskCapacity ?? unlimitedCapacity
    this.pageCacheBytes = options.pageCacheBytes ?? pageCacheBytes
    this.tailCacheBudget = new TailBuffer(options.tailBytesMax ?? tailBytesMax, (delayMs, work) =>
      this.schedule(delayMs, work),
    )
    const bytesMax = options.indexBytesMax ?? indexBytesMax
    this.indexes = new LoadedIndexes(bytesMax, segment => this.#unload(segment))
    this.activeIndexes = new LoadedIndexes(bytesMax, segments =>
      this.schedule(0, () => this.#roll(segments)),
    )
    this.files = new FilePool(options.disk, options.openFileCountMax ?? openFileCountMax)
    this.pendingFiles = new PendingFiles(
      options.clock,
      options.newLogsPerIteration ?? newLogsPerIteration,
    )
    this.strayDirectories = new StrayDirectories(this, options.directory)
    this.directory = options.directory
    this.directoryNames = new DirectoryNames(options.disk, options.directory)
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** The first failed write or fsync. Once it is set, all logs of the directory reject appends. */
  get failed(): ClusterError | null {
    return this.#failed
  }

  /**
   * Marks the directory as failed. This is permanent, because the on-disk state is unknown after a
   * failed write.
   */
  fail(error: unknown, path: string): ClusterError {
    if (this.#failed !== null) return this.#failed
    const isOperational = error instanceof ClusterError
    if (!isOperational) throw error
    this.#failed = error
    this.logEvent('error', 'log directory failed', { path, code: error.code, err: error })
    this.observer?.failed()
    return error
  }

  /** Runs the steps until the directory fails or is closed. A disk error in a step fails it. */
  *whileWritable(steps: Steps, path = this.directory): Steps {
    try {
      while (this.#failed === null && !this.#isStopped && steps.next().done !== true) yield
    } catch (error) {
      this.fail(error, path)
    }
  }

  startJob(name: string, steps: Steps, path?: string): void {
    const job = { name, isUrgent: true, owner: this }
    schedulerOf(this.clock).start(job, this.whileWritable(steps, path))
  }

  #unload(segment: Segment): void {
    try {
      segment.unload()
    } catch (error) {
      this.fail(error, segment.file.path)
    }
  }

  #roll({ log, directory }: Segments): void {
    try {
      if (!log.isClosed && this.#failed === null) log.roll()
    } catch (error) {
      this.fail(error, directory)
    }
  }

  /**
   * Removes renamed files off the event loop, because unlinking a large file takes about 100 ms.
   */
  removeLater(paths: readonly string[], delayMs: number): void {
    if (paths.length > 0) this.afterDeleteDelay(delayMs, () => this.#remove(paths))
  }

  /** Calls `remove` after the delay, or sooner if disk space is low. */
  afterDeleteDelay(delayMs: number, remove: () => void): void {
    this.#removals.add(remove)
    this.schedule(this.diskCapacity.isLow ? 0 : delayMs, () => {
      if (this.#removals.delete(remove)) remove()
    })
  }

  /** Frees disk space by running the scheduled removals immediately. */
  reclaimSpace(): void {
    for (const remove of this.#removals) {
      this.#removals.delete(remove)
      remove()
    }
    if (this.diskCapacity.state !== 'hasRoom') this.strayDirectories.expire({ isSpaceLow: true })
  }

  /** Resolves when there is free space for a copy of this size, or `isWanted` returns false. */
  async waitForFreeSpace(sizeBytes: number, path: string, isWanted: () => boolean): Promise<void> {
    const mustWait = (): boolean =>
      isWanted() && this.diskCapacity.availableBytesFor('repair') < sizeBytes
    if (mustWait())
      this.logEvent('error', 'not enough disk space to salvage a log', { path, sizeBytes })
    while (mustWait())
      await new Promise<void>(resolve => this.schedule(spaceCheckIntervalMs, resolve))
  }

  /** Calls `work` after the delay, unless `stop` or the returned function is called first. */
  schedule(delayMs: number, work: () => void): () => void {
    const cancel = this.clock.wakeAt(this.clock.monotonicMs() + delayMs, () => {
      this.#timers.delete(cancel)
      work()
    })
    this.#timers.add(cancel)
    return () => {
      this.#timers.delete(cancel)
      cancel()
    }
  }

  /**
   * Moves the files into a directory that is then removed off the event loop. Some files may
   * already have been deleted with their log.
   */
  #remove(paths: readonly string[]): void {
    try {
      const present = paths.filter(path => this.disk.exists(path))
      const first = present[0]
      if (first === undefined) return
      const trash = this.#trashName(parentOf(first))
      this.disk.makeDirectory(trash)
      for (const path of present) {
        this.disk.rename(path, `${trash}/${path.slice(path.lastIndexOf('/') + 1)}`)
      }
      this.removeDirectory(trash)
    } catch (error) {
      this.fail(error, paths[0] ?? '')
    }
  }

  #trashName(directory: string): string {
    let name: string
    do name = `${directory}.segments${this.#trashCount++}-delete`
    while (this.disk.exists(name))
    return name
  }

  /** If the removal fails, it is retried at the next startup. */
  removeDirectory(path: string): void {
    this.disk.removeDirectory(path).catch((error: unknown) => {
      this.logEvent('warn', 'directory not removed', { path, err: error })
    })
  }

  /** Cancels all timers. Files renamed for deletion are removed at the next startup. */
  stop(): void {
    this.#isStopped = true
    this.pendingFiles.stop()
    for (const cancel of this.#timers) cancel()
    this.#timers.clear()
  }
}
