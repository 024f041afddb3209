import {
  type Clock,
  ClusterError,
  type DiskRoom,
  type LogEvent,
  noThreads,
  type Offset,
  type Random,
  type ServingDisk,
  SharedSync,
  Slots,
  type Threads,
  type TopicId,
  unlimitedRoom,
} from '@trimaran/common'
import type { LogConfig } from '../config.ts'
import { FilePool } from '../segment/file-pool.ts'
import { newLogsPerTurn, PendingFiles } from '../segment/pending-files.ts'
import { LoadedIndexes } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'
import { StrayFolders } from '../set-aside/stray-folders.ts'
import { TailBudget } from '../tail-cache.ts'
import { DirectoryNames } from './directory-names.ts'
import { parentOf } from './file-names.ts'

/** Open segment files of one directory: half of the 1,024 descriptors that small systems grant a process. */
const openFileCountMax = 512
/** The newest bytes of a log that are taken to be in the page cache: a second of one log at full speed. */
const warmBytes = 64 * 1024 * 1024
/**
 * Indexes of sealed segments in memory, and as much again for those of active ones. The offset index of a full 1 GiB
 * segment takes 2 MiB, with an entry every 4 KiB.
 */
const indexBytesMax = 64 * 1024 * 1024
/** Recently appended batches in memory: 64 logs with tails of 1 MiB, or fewer if some are read from further back. */
const tailBytesMax = 64 * 1024 * 1024
/** The default of `log.cleaner.dedupe.buffer.size`: 5.3 million keys of 25 B. */
const compactionKeyBytesMax = 128 * 1024 * 1024
/** Syncs of names get a quarter of a node's file system threads, because each may wait a second for the device. */
const nameSyncsAtOnce = 4

const roomCheckMs = 1000

export interface LogDirectoryOptions {
  readonly disk: ServingDisk
  readonly directory: string
  readonly clock: Clock
  /** Each pass of compaction draws the secret of its hash from it. */
  readonly random: Random
  /** Returns the bound of the table in which a pass of compaction notes keys. Each pass asks anew. */
  readonly compactionKeyBytesMax?: () => number
  /** Compaction unpacks, hashes and encodes in them. Without them it does so on the event loop. */
  readonly threads?: Threads
  readonly logEvent: LogEvent
  readonly configFor: (topicName: string) => LogConfig
  readonly room?: DiskRoom
  readonly openFileCountMax?: number
  /** Logs that may get their files in one turn of the event loop. A simulation has few logs and sets it low. */
  readonly newLogsPerTurn?: number
  /** See LogContext. A simulation sets these low in order to meet cold reads and unloaded indexes. */
  readonly warmBytes?: number
  readonly indexBytesMax?: number
  readonly tailBytesMax?: number
  /** Receives the duration of each fsync of a segment. */
  readonly flushed?: (elapsedMs: number) => void
}

export interface LogIdentity {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
}

export interface NewLog extends LogIdentity {
  readonly config: LogConfig
}

/** What the parts of a log see of their PartitionLog. The values change, so the parts keep no copies. */
export interface LogOwner extends NewLog {
  readonly isClosed: boolean
  readonly recoveryPoint: Offset
  readonly firstDirtyOffset: Offset
  readonly logEndOffset: Offset
  readonly writtenEndOffset: Offset
  roll(): void
}

interface DirectoryEvents {
  /** The log is about to create its first file, and needs its directory with the partition's identity in it. */
  directoryNeeded(path: string, log: LogIdentity): void
  damaged(log: LogIdentity, error: ClusterError): void
  grew(log: LogOwner): void
  /** Recovery is about to cut bytes that may have been acknowledged. */
  tailTorn(): void
  /** A truncation may have cut below the checkpointed offsets. They are corrected before the next append. */
  recoveryPointFell(log: LogOwner): void
  /** The log start has moved into a segment. Only a checkpoint keeps that across a restart, so one is scheduled. */
  startMoved(): void
  flushed(elapsedMs: number): void
}

/** What all logs of one data directory share: its ports, its budgets and its health. */
export class LogContext {
  readonly disk: ServingDisk
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly random: Random
  readonly threads: Threads
  readonly compactionKeyBytesMax: () => number
  readonly events: DirectoryEvents
  readonly room: DiskRoom
  /** This many last bytes of a log are taken to be in the page cache. Older ones may be on the device only. */
  readonly warmBytes: number
  readonly files: FilePool
  readonly pendingFiles: PendingFiles
  readonly tails: TailBudget
  /** The indexes of sealed segments. Unloading one writes what its files do not hold yet. */
  readonly indexes: LoadedIndexes<Segment>
  /** An append cannot wait for the indexes of the active segment, so a log that has to give them up is rolled. */
  readonly activeIndexes: LoadedIndexes<Segments>
  /** Limits the concurrent syncs of new names, each of which holds two descriptors and a thread of the pool. */
  readonly nameSyncs = new Slots(nameSyncsAtOnce)
  /** Makes the names of the logs' directories durable, off the event loop. Concurrent callers share one sync. */
  readonly namesOfLogs = new SharedSync(() => this.disk.syncDirectoryAsync(this.directory))
  readonly strays: StrayFolders
  readonly directory: string
  readonly names: DirectoryNames
  /** The segments of each log that has any, for its salvage. */
  readonly segmentsOf = new WeakMap<LogOwner, Segments>()
  readonly #waiting = new Set<() => void>()
  /** Removals that wait for `file.delete.delay.ms`. */
  readonly #removals = new Set<() => void>()
  #trashCount = 0
  #isStopped = false
  #failed: ClusterError | null = null

  constructor(options: LogDirectoryOptions, events: DirectoryEvents) {
    this.disk = options.disk
    this.clock = options.clock
    this.logEvent = options.logEvent
    this.random = options.random
    this.threads = options.threads ?? noThreads
    this.compactionKeyBytesMax = options.compactionKeyBytesMax ?? (() => compactionKeyBytesMax)
    this.events = events
    this.room = options.room ?? unlimitedRoom
    this.warmBytes = options.warmBytes ?? warmBytes
    this.tails = new TailBudget(options.tailBytesMax ?? tailBytesMax, (delayMs, work) =>
      this.later(delayMs, work),
    )
    const bytesMax = options.indexBytesMax ?? indexBytesMax
    this.indexes = new LoadedIndexes(bytesMax, segment => this.#unload(segment))
    this.activeIndexes = new LoadedIndexes(bytesMax, segments =>
      this.later(0, () => this.#roll(segments)),
    )
    this.files = new FilePool(options.disk, options.openFileCountMax ?? openFileCountMax)
    this.pendingFiles = new PendingFiles(options.clock, options.newLogsPerTurn ?? newLogsPerTurn)
    this.strays = new StrayFolders(this, options.directory)
    this.directory = options.directory
    this.names = new DirectoryNames(options.disk, options.directory)
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** The first failed write or fsync sets this. No log of the directory takes an append after that. */
  get failed(): ClusterError | null {
    return this.#failed
  }

  /** After a failed write nothing is known about what the disk holds, so the first failure is kept for good. */
  fail(error: unknown, path: string): ClusterError {
    if (this.#failed !== null) return this.#failed
    const isOperational = error instanceof ClusterError
    if (!isOperational) throw error
    this.#failed = error
    this.logEvent('error', 'log directory failed', { path, code: error.code, err: error })
    return error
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

  /** Removes renamed files off the event loop: unlinking a large file takes a tenth of a second. */
  removeLater(paths: readonly string[], delayMs: number): void {
    if (paths.length > 0) this.afterDeleteDelay(delayMs, () => this.#remove(paths))
  }

  /** Calls `remove` after the delay, or sooner if room is short. */
  afterDeleteDelay(delayMs: number, remove: () => void): void {
    this.#removals.add(remove)
    this.later(this.room.isLow ? 0 : delayMs, () => {
      if (this.#removals.delete(remove)) remove()
    })
  }

  /** Removes now what would be removed later anyway. */
  makeRoom(): void {
    for (const remove of this.#removals) {
      this.#removals.delete(remove)
      remove()
    }
    if (this.room.state !== 'hasRoom') this.strays.expire({ isRoomShort: true })
  }

  /** Resolves when there is room for a copy of this size, or it is not wanted any more. */
  async untilRoomFor(sizeBytes: number, path: string, isWanted: () => boolean): Promise<void> {
    const mustWait = (): boolean => isWanted() && this.room.spareBytes('repair') < sizeBytes
    if (mustWait()) this.logEvent('error', 'no room to salvage a log', { path, sizeBytes })
    while (mustWait()) await new Promise<void>(resolve => this.later(roomCheckMs, resolve))
  }

  /** Calls `work` after the delay, unless `stop` is called before. */
  later(delayMs: number, work: () => void): void {
    const cancel = this.clock.wakeAt(this.clock.monotonicMs() + delayMs, () => {
      this.#waiting.delete(cancel)
      work()
    })
    this.#waiting.add(cancel)
  }

  /** Moves the files into a directory that the disk removes off the event loop. Some may be gone with their log. */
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

  /** What cannot be removed now is removed at the next start. */
  removeDirectory(path: string): void {
    this.disk.removeDirectory(path).catch((error: unknown) => {
      this.logEvent('warn', 'directory not removed', { path, err: error })
    })
  }

  /** Cancels everything that waits. Renamed files are found and removed at the next start. */
  stop(): void {
    this.#isStopped = true
    this.pendingFiles.stop()
    for (const cancel of this.#waiting) cancel()
    this.#waiting.clear()
  }
}
