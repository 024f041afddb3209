import {
  assert,
  type BrokerEpoch,
  ByPartition,
  ClusterError,
  type ServingDisk,
  noEpoch,
  type Offset,
  partitionKey,
  type TopicId,
  type VolumeSize,
} from '@trimaran/common'
import { PartitionLog } from '../partition-log.ts'
import type { LogCheckpoints } from '../recovery/recovery.ts'
import type { Stray } from '../set-aside/stray-folders.ts'
import type { StrayReason } from '../set-aside/stray-note.ts'
import {
  bytesOf,
  type CheckpointEntry,
  formatCleanShutdown,
  parseCleanShutdown,
  textOf,
} from './checkpoints.ts'
import { LogContext, type LogDirectoryOptions, type LogIdentity, type NewLog } from './context.ts'
import { DirectoryCheckpoints } from './directory-checkpoints.ts'
import { forgetLifeIfPossible, readLife, writeLife } from './life-marker.ts'
import * as names from './file-names.ts'

export type DamageListener = (topicId: TopicId, partition: number, error: ClusterError) => void

/** A log that could not be opened, because its stored bytes are damaged. `setAside` makes room for a new copy. */
export interface DamagedLog extends LogIdentity {
  readonly directory: string
  readonly error: ClusterError
}

/**
 * Delay of the checkpoint after a log start has moved. It is short, because records that a client has deleted must not
 * return after a crash. Deletions within it share one write.
 */
const startCheckpointDelayMs = 1000
/** Logs closed at a time: enough to keep the device busy, few enough for the file pool. */
const closesAtOnce = 16

/** One data directory of a broker: its partition logs, checkpoints and the marker of a clean stop. */
export class LogDirectory {
  readonly directory: string
  /** This is true if the last process left the marker of a clean stop. */
  readonly wasCleanShutdown: boolean
  /**
   * The broker epoch of the last process that wrote here, if nothing of what it wrote can be lost: it stopped cleanly
   * (KIP-966), or was killed while its machine ran on. −1 if something may be lost.
   */
  get previousBrokerEpoch(): BrokerEpoch {
    return this.#previousBrokerEpoch
  }
  #previousBrokerEpoch: BrokerEpoch
  readonly #disk: ServingDisk
  readonly #context: LogContext
  readonly #checkpoints: DirectoryCheckpoints
  readonly #logs = new ByPartition<PartitionLog>()
  readonly #damaged = new Map<string, DamagedLog>()
  #isStartCheckpointDue = false
  #onDamage: DamageListener = () => {}

  private constructor(options: LogDirectoryOptions) {
    const { disk, directory } = options
    this.#disk = disk
    this.directory = directory
    this.#checkpoints = new DirectoryCheckpoints(disk, directory, options.logEvent)
    this.#context = new LogContext(options, {
      directoryNeeded: (path, log) => this.#makeDirectory(path, log),
      damaged: ({ topicId, partition }, error) => {
        if (this.log(topicId, partition) !== undefined) this.#onDamage(topicId, partition, error)
      },
      recoveryPointFell: log => this.#checkpoints.lowerRecoveryPoint(log, this.#logs.values()),
      startMoved: () => this.#startMoved(),
      flushed: options.flushed ?? (() => {}),
    })
    makeDurable(disk, directory)
    const brokerEpoch = takeMarker(disk, directory)
    this.wasCleanShutdown = brokerEpoch !== null
    this.#previousBrokerEpoch = brokerEpoch ?? readLife(disk, directory) ?? noEpoch
  }

  /** Returns the volume that holds this directory; null if the disk cannot tell its size. */
  async volume(): Promise<VolumeSize | null> {
    return this.#disk.volume()
  }

  /**
   * Opens every log in the directory, and recovers them after an unclean stop. The marker of a clean stop is removed
   * first, so that a crash from here on counts as an unclean stop.
   * @throws ClusterError DISK_FAILED or DISK_FULL. A log that is damaged does not keep the others from opening.
   */
  static open(options: LogDirectoryOptions): LogDirectory {
    const directory = new LogDirectory(options)
    for (const name of options.disk.list(options.directory)) directory.#openEntry(name, options)
    if (!directory.wasCleanShutdown && directory.#hasLosses()) {
      directory.#previousBrokerEpoch = noEpoch
      // The next process finds nothing to cut, and must know of the loss if this one dies before it is registered.
      directory.distrustPageCache()
    }
    // A process that was killed during a truncation may have left checkpoints beyond the log's end.
    for (const log of directory.logs())
      directory.#checkpoints.lowerRecoveryPoint(log, directory.logs())
    return directory
  }

  /** What recovery had to cut may have been acknowledged, even if the page cache survived. */
  #hasLosses(): boolean {
    if (this.#damaged.size > 0) return true
    for (const { recovery } of this.#logs.values()) {
      if (recovery !== null && recovery.truncatedBytes > 0) return true
    }
    return false
  }

  get failed(): ClusterError | null {
    return this.#context.failed
  }

  /** Call it when the broker is registered: everything written from here on belongs to this broker epoch. */
  beginLife(brokerEpoch: BrokerEpoch): void {
    this.#guarded(this.directory, () => writeLife(this.#disk, this.directory, brokerEpoch))
  }

  /** Call it after a failed write, because the page cache may then differ from the device. */
  distrustPageCache(): void {
    forgetLifeIfPossible(this.#disk, this.directory)
  }

  log(topicId: TopicId, partition: number): PartitionLog | undefined {
    return this.#logs.get(topicId, partition)
  }

  logs(): Iterable<PartitionLog> {
    return this.#logs.values()
  }

  damaged(): Iterable<DamagedLog> {
    return this.#damaged.values()
  }

  /** Returns the folders `…-stray` that have records. */
  strayFolders(): Iterable<Stray> {
    return this.#context.strays.all()
  }

  /** `listener` is called each time a read of an open log meets damage. It must not change logs before it returns. */
  onDamage(listener: DamageListener): void {
    this.#onDamage = listener
  }

  /** @throws ClusterError CORRUPT if this partition's log is here and damaged */
  create(log: NewLog): PartitionLog {
    const { topicId, topicName, partition } = log
    const isThere = this.#logs.get(topicId, partition) !== undefined
    assert(!isThere, `${topicName}-${partition} exists`)
    const damaged = this.#damaged.get(partitionKey(topicId, partition))
    if (damaged !== undefined) throw damaged.error
    if (this.#context.failed !== null) throw this.#context.failed
    this.#checkpoints.forget(topicName, partition)
    return this.#add(log, null)
  }

  #add(log: NewLog, checkpoints: LogCheckpoints | null): PartitionLog {
    const added = new PartitionLog(this.#context, log, checkpoints)
    this.#logs.set(log.topicId, log.partition, added)
    return added
  }

  #makeDirectory(path: string, log: LogIdentity): void {
    // The directory is left from an earlier topic of this name that was never deleted here.
    if (this.#disk.exists(path)) this.#retire(path, log, 'replaced')
    if (this.#checkpoints.forgetDurably(log.topicName, log.partition)) this.#disk.inOrder(path)
    this.#disk.makeDirectory(path)
    const metadata = this.#disk.open(`${path}/${names.metadataFileName}`, { create: true })
    metadata.append([bytesOf(names.formatPartitionMetadata(log.topicId))])
    metadata.close()
  }

  /** Frees the name at once. The files are removed after `file.delete.delay.ms`, off the event loop. */
  delete(topicId: TopicId, partition: number): void {
    const log = this.log(topicId, partition)
    if (log === undefined) return
    const retired = this.#removeLog(log, 'delete')
    if (retired === null) return
    this.#context.later(log.config.fileDeleteDelayMs, () => this.#context.removeDirectory(retired))
  }

  /** Renames a log aside, open or not, so that `create` can begin a fresh one to be fetched from the leader. */
  setAside(topicId: TopicId, partition: number, reason: StrayReason = 'damaged'): void {
    const open = this.log(topicId, partition)
    if (open !== undefined) {
      this.#removeLog(open, reason)
      return
    }
    const key = partitionKey(topicId, partition)
    const damaged = this.#damaged.get(key)
    if (damaged === undefined) return
    this.#guarded(damaged.directory, () => this.#retire(damaged.directory, damaged, reason))
    this.#damaged.delete(key)
    this.#checkpoints.forget(damaged.topicName, damaged.partition)
  }

  /** Returns the last checkpointed high watermark, 0 if there is none. Opening a log moves it into the log's bounds. */
  highWatermark(topicName: string, partition: number): Offset {
    return this.#checkpoints.highWatermark(topicName, partition)
  }

  /** Partitions that `entries` does not name keep their checkpoints. */
  checkpointHighWatermarks(entries: Iterable<CheckpointEntry>): void {
    this.#guarded(this.directory, () => this.#checkpoints.writeHighWatermarks(entries))
  }

  /** Writes the checkpoints of recovery points, log start offsets and compaction, if any of them has changed. */
  checkpointRecoveryPoints(): void {
    this.#guarded(this.directory, () => this.#checkpoints.writeOffsets(this.#logs.values()))
  }

  #startMoved(): void {
    if (this.#isStartCheckpointDue) return
    this.#isStartCheckpointDue = true
    this.#context.later(startCheckpointDelayMs, () => {
      this.#isStartCheckpointDue = false
      if (this.failed !== null) return
      try {
        this.#checkpoints.writeLogStarts(this.#logs.values())
      } catch (error) {
        this.#context.fail(error, this.directory)
      }
    })
  }

  /**
   * Makes everything durable, then the checkpoints, then the marker. A directory that failed gets no marker: the next
   * start will recover it.
   */
  async close({ brokerEpoch }: { readonly brokerEpoch: BrokerEpoch }): Promise<void> {
    const logs = [...this.#logs.values()]
    try {
      while (logs.length > 0)
        await Promise.all(logs.splice(0, closesAtOnce).map(log => log.close()))
      if (this.failed === null) {
        this.checkpointRecoveryPoints()
        // The marker says that everything is durable, so the disk must have finished before.
        await this.#disk.settled()
        this.#disk.replaceFile(
          this.#path(names.cleanShutdownFileName),
          formatCleanShutdown(brokerEpoch),
        )
      }
    } catch (error) {
      this.#context.fail(error, this.directory)
    } finally {
      for (const log of this.#logs.values()) log.abandon()
      this.#context.stop()
    }
  }

  #openEntry(name: string, options: LogDirectoryOptions): void {
    const path = this.#path(name)
    if (names.isRetiredForDeletion(name)) return this.#context.removeDirectory(path)
    const parsed = names.parsePartitionDirectoryName(name)
    if (parsed === null) return this.#context.strays.open(name)
    const topicId = this.#topicIdIn(path)
    if (topicId === null) return this.#retireUnidentified(path, parsed)
    const log = { ...parsed, topicId, config: options.configFor(parsed.topicName) }
    if (this.log(topicId, parsed.partition) !== undefined) {
      this.#retire(path, log, 'replaced')
      return
    }
    try {
      const checkpoints = { ...this.#checkpoints.offsetsOf(log), isClean: this.wasCleanShutdown }
      this.#checkpoints.clampHighWatermark(this.#add(log, checkpoints))
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'CORRUPT') throw error
      const damaged = { ...parsed, topicId, directory: path, error }
      this.#damaged.set(partitionKey(topicId, parsed.partition), damaged)
      this.#context.logEvent('error', 'log damaged', { directory: path, err: error })
    }
  }

  #topicIdIn(path: string): TopicId | null {
    const metadata = `${path}/${names.metadataFileName}`
    if (!this.#disk.exists(metadata)) return null
    return names.parsePartitionMetadata(textOf(this.#disk.readFile(metadata)))
  }

  /** A directory without a topic id is kept for an operator if it has records. Otherwise a crash left it half made. */
  #retireUnidentified(path: string, parsed: { topicName: string; partition: number }): void {
    if (isFile(this.#disk, path)) return
    const hasRecords = this.#disk.list(path).some(name => {
      if (!name.endsWith('.log')) return false
      const file = this.#disk.open(`${path}/${name}`)
      const { sizeBytes } = file
      file.close()
      return sizeBytes > 0
    })
    const reason = hasRecords ? 'unidentified' : 'delete'
    const retired = this.#retire(path, { ...parsed, topicId: 'unknown' }, reason)
    if (!hasRecords) this.#context.removeDirectory(retired)
  }

  /** Returns the new path of the log's directory, null if the log was never on the disk. */
  #removeLog(log: PartitionLog, reason: 'delete' | StrayReason): string | null {
    this.#logs.delete(log.topicId, log.partition)
    log.abandon()
    this.#checkpoints.forget(log.topicName, log.partition)
    if (!log.isOnDisk) return null
    return this.#guarded(log.directory, () => this.#retire(log.directory, log, reason))
  }

  #retire(path: string, log: LogIdentity, reason: 'delete' | StrayReason): string {
    const suffix = reason === 'delete' ? reason : 'stray'
    let retired: string
    let attempt = 0
    do {
      const unique = attempt === 0 ? log.topicId : `${log.topicId}.${attempt}`
      retired = this.#path(names.retiredDirectoryName({ ...log, unique, suffix }))
      attempt++
    } while (this.#disk.exists(retired))
    if (reason === 'delete') this.#disk.rename(path, retired)
    else this.#context.strays.moveAside({ from: path, to: retired }, log, reason)
    return retired
  }

  #path(name: string): string {
    return `${this.directory}/${name}`
  }

  #guarded<T>(path: string, work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw this.#context.fail(error, path)
    }
  }
}

/** Creates the data directory and its missing parents, durably, so that a power loss cannot take it as a whole. */
function makeDurable(disk: ServingDisk, directory: string): void {
  const isThere = disk.exists(directory)
  const parent = names.parentOf(directory)
  if (!isThere && parent !== '.' && parent !== '/') makeDurable(disk, parent)
  disk.makeDirectory(directory)
  if (!isThere) disk.queueDirectorySync(parent)
}

/** Removes the marker durably. Returns its broker epoch, −1 if it names none; null if there is no marker. */
function takeMarker(disk: ServingDisk, directory: string): BrokerEpoch | null {
  const path = `${directory}/${names.cleanShutdownFileName}`
  if (!disk.exists(path)) return null
  const brokerEpoch = parseCleanShutdown(disk.readFile(path))
  disk.removeFile(path)
  disk.queueDirectorySync(directory)
  return brokerEpoch
}

/** The Disk port has no call that tells this, but it fails to open anything else than a file. */
function isFile(disk: ServingDisk, path: string): boolean {
  try {
    disk.open(path).close()
    return true
  } catch (error) {
    if (error instanceof ClusterError) return false
    throw error
  }
}
