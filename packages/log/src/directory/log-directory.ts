import {
  assert,
  type BrokerEpoch,
  runToCompletion,
  TopicPartitionMap,
  ClusterError,
  type DiskCapacity,
  type LeaderEpoch,
  must,
  type ServingDisk,
  noEpoch,
  type Offset,
  partitionKey,
  Semaphore,
  type Steps,
  type TopicId,
  type VolumeSize,
} from '@trimaran/common'
import type { LogState } from '../log-state.ts'
import { PartitionLog } from '../partition-log.ts'
import { Salvage } from '../recovery.lazy.ts'
import type { Stray } from '../quarantine/stray-directories.ts'
import type { StrayReason } from '../quarantine/stray-metadata.ts'
import { type CheckpointEntry, formatCleanShutdown } from './checkpoints.ts'
import {
  LogContext,
  type LogDirectoryOptions,
  type LogIdentity,
  type PartitionLogView,
  type LogDescriptor,
} from './context.ts'
import { closeLogs } from './close-logs.ts'
import { DirectoryCheckpoints } from './directory-checkpoints.ts'
import {
  identifyLogDirectory,
  createDirectoryDurably,
  createPartitionDirectory,
  renameForRemoval,
  removePartitionDirectory,
  removeUnidentified,
} from './directory-entries.ts'
import * as names from './file-names.ts'
import { entriesWithoutCopies } from './directory-copies.ts'
import { PreviousRun } from './previous-run.ts'
import { toInventoryKey, type InventoryEntry, type InventoryLogId } from './inventory-file.ts'
import { Inventory } from './inventory.ts'
import { tryRemoveIncarnationMarker, writeIncarnationMarker } from './incarnation-marker.ts'
import {
  type CorruptLog,
  describeForSalvage,
  detectLoss,
  findLoss,
  type DataLoss,
  type LostPartitions,
  inventoryEntries,
  inventoryEntryOf,
  listLostPartitions,
  type ResumeOptions,
  skipLostOffsets,
} from './losses.ts'
import { LogLoader } from './log-loader.ts'
import { MissingPrefixes } from './missing-prefixes.ts'

export type CorruptionListener = (topicId: TopicId, partition: number, error: ClusterError) => void

/** Logs salvaged concurrently. Each holds two descriptors and a few megabytes. */
const concurrentSalvagesMax = 4

/**
 * A broker's data directory: its partition logs, their checkpoints, the clean shutdown marker, and
 * the inventory, a file that lists each log's end offset so that startup can detect data loss.
 */
export class LogDirectory {
  readonly directory: string
  /** True if the previous process left a clean shutdown marker. */
  readonly wasCleanShutdown: boolean
  /**
   * The broker epoch of the previous process if all its writes are present: it shut down cleanly
   * (KIP-966) or was killed without a machine restart, and the files match its inventory. −1 if
   * data may have been lost.
   */
  readonly previousBrokerEpoch: BrokerEpoch
  /**
   * The partitions that may have lost records, if they are the only reason why
   * `previousBrokerEpoch` is −1. Otherwise null.
   */
  readonly lostPartitions: LostPartitions | null
  /** Like `previousBrokerEpoch`, but it disregards the logs in `incompleteAtStartup`. */
  readonly completeBrokerEpoch: BrokerEpoch
  /** The logs that were corrupt at startup, or may be missing records. */
  readonly incompleteAtStartup: readonly InventoryLogId[]
  readonly missingPrefixes: MissingPrefixes
  readonly #disk: ServingDisk
  readonly #context: LogContext
  readonly #checkpoints: DirectoryCheckpoints
  readonly #inventory: Inventory
  readonly #loader: LogLoader
  readonly #logs = new TopicPartitionMap<PartitionLog>()
  readonly #corruptLogs = new Map<string, CorruptLog>()
  readonly #losses = new Map<string, DataLoss>()
  /**
   * The old partition directories of logs whose move to another data directory is not committed
   * yet, by path.
   */
  readonly #movedOutLogs = new Map<string, LogDescriptor>()
  readonly #salvages = new Map<CorruptLog, Salvage>()
  readonly #salvageSlots = new Semaphore(concurrentSalvagesMax)
  #hasTornTail = false
  #onCorruption: CorruptionListener = () => {}

  private constructor(options: LogDirectoryOptions) {
    const { disk, directory } = options
    this.#disk = disk
    this.directory = directory
    this.#checkpoints = new DirectoryCheckpoints(disk, directory, options.logEvent)
    this.#context = new LogContext(options, {
      createLogDirectory: (path, log) => this.#makeDirectory(path, log),
      corruptionDetected: ({ topicId, partition }, error) => {
        if (this.log(topicId, partition) !== undefined)
          this.#onCorruption(topicId, partition, error)
      },
      appended: log => this.#inventory.onAppend(log),
      beforeTornTailTruncation: () => {
        this.#hasTornTail = true
        // If this process dies before it registers, the next one will find nothing to truncate, but
        // must still assume data loss.
        this.invalidateIncarnationMarker()
      },
      logTruncated: log => {
        this.#inventory.lowerEndOffset(log, log.logEndOffset, { isSynced: true })
        this.#checkpoints.onTruncated(log, this.#logs.get(log.topicId, log.partition))
      },
      startOffsetAdvanced: () => this.#checkpoints.scheduleLogStarts(this.#context, this.#logs),
      flushed: options.flushed ?? (() => {}),
    })
    this.#inventory = new Inventory(this.#context, this.#path(names.inventoryFileName))
    this.missingPrefixes = new MissingPrefixes(this.#context)
    this.#loader = new LogLoader({
      context: this.#context,
      corruptLogs: this.#corruptLogs,
      add: (log, open) => this.#add(log, open),
      recordLoss: (...found) => this.#recordLoss(...found),
    })
    createDirectoryDurably(disk, directory)
    const previous = new PreviousRun(disk, directory, this.#checkpoints)
    this.wasCleanShutdown = previous.wasCleanShutdown
    const entries = entriesWithoutCopies(this.#context, previous, options.knownTopicName)
    for (const [index, name] of entries.entries()) {
      this.#context.onProgress('loading logs', index, entries.length)
      this.#openDirectoryEntry(name, previous, options)
    }
    for (const log of previous.missingLogs()) this.#recordLoss(log, null, previous)
    const changed = [...this.missingPrefixes.unreported(), ...previous.replacedLogs]
    const incomplete = [...this.#losses.values(), ...this.#corruptLogs.values(), ...changed]
    const brokerEpoch =
      this.#hasTornTail && !previous.wasCleanShutdown ? noEpoch : previous.brokerEpoch
    this.previousBrokerEpoch = incomplete.length === 0 ? brokerEpoch : noEpoch
    this.completeBrokerEpoch = brokerEpoch
    this.incompleteAtStartup = incomplete
    this.lostPartitions = listLostPartitions(brokerEpoch, incomplete)
    // Remove the incarnation marker. Otherwise the next startup would trust an older release's
    // marker and ignore the inventory.
    if (incomplete.length > 0 && !previous.isInventoryComplete) this.invalidateIncarnationMarker()
    if (previous.possiblyWrittenLogs !== null)
      this.#inventory.resumeTracking(previous.possiblyWrittenLogs)
    this.#saveStartupState(brokerEpoch)
  }

  /**
   * Opens every log in the directory, recovers them after an unclean shutdown, and checks them
   * against the previous process's inventory. A corrupt log does not prevent the others from
   * opening.
   * @throws ClusterError DISK_FAILED or DISK_FULL
   */
  static open(options: LogDirectoryOptions): LogDirectory {
    return new LogDirectory(options)
  }

  /**
   * Records known data loss in the inventory first, because clamping the checkpoints to the logs
   * erases the evidence.
   */
  #saveStartupState(brokerEpoch: BrokerEpoch): void {
    const listed = [...inventoryEntries(this)]
    if (listed.length > 0 || this.#disk.exists(this.#path(names.inventoryFileName)))
      this.#inventory.replace({ brokerEpoch, isClosed: false }, listed)
    this.#clampCheckpoints([...this.#logs.values()])
  }

  #clampCheckpoints(opened: readonly PartitionLog[]): void {
    this.#checkpoints.clampHighWatermarks(
      opened,
      log => this.lossOf(log)?.isUnsyncedTailLoss === false,
    )
    // A process that was killed during a truncation may have left checkpoints beyond the log's end.
    for (const log of opened) this.#checkpoints.lowerRecoveryPoint(log, this.#logs.values())
  }

  /**
   * Tries to open a log that a read error left closed at startup. Resolves to true if it is now
   * open, or known to be corrupt. The broker's registration has already reported it as incomplete.
   */
  async retryUnreadable(topicId: TopicId, partition: number): Promise<boolean> {
    const unreadable = this.corruptLog(topicId, partition)
    if (unreadable === undefined) return false
    return this.#loader.retry(unreadable, () =>
      this.#failOnError(unreadable.directory, () => {
        const log = must(this.log(topicId, partition), 'the reopened log is missing')
        this.#inventory.record(inventoryEntryOf(log, this.lossOf(log)))
        this.#clampCheckpoints([log])
      }),
    )
  }

  /** Returns the size of the volume that holds this directory, or null if it is unknown. */
  async volume(): Promise<VolumeSize | null> {
    return this.#disk.volume()
  }

  get context(): LogContext {
    return this.#context
  }

  get diskCapacity(): DiskCapacity {
    return this.#context.diskCapacity
  }

  /**
   * Frees disk space: removes deleted files without waiting for their delay and, if the disk is
   * full, the stray directories that may expire early.
   */
  reclaimSpace(): void {
    this.#context.reclaimSpace()
  }

  get failed(): ClusterError | null {
    return this.#context.failed
  }

  /** Call this once the broker is registered. All later writes belong to this broker epoch. */
  beginIncarnation(brokerEpoch: BrokerEpoch): void {
    this.#failOnError(this.directory, () => {
      this.missingPrefixes.markReported()
      this.#inventory.beginIncarnation(brokerEpoch)
      this.#disk.inOrder(this.#path(names.incarnationFileName))
      writeIncarnationMarker(this.#disk, this.directory, brokerEpoch)
    })
  }

  /**
   * Removes the incarnation marker, which tells the next startup that the page cache has all
   * writes. Call this after a failed write, because the page cache may then differ from the device.
   */
  invalidateIncarnationMarker(): void {
    tryRemoveIncarnationMarker(this.#disk, this.directory)
  }

  log(topicId: TopicId, partition: number): PartitionLog | undefined {
    return this.#logs.get(topicId, partition)
  }

  logs(): Iterable<PartitionLog> {
    return this.#logs.values()
  }

  corruptLogs(): Iterable<CorruptLog> {
    return this.#corruptLogs.values()
  }

  corruptLog(topicId: TopicId, partition: number): CorruptLog | undefined {
    return this.#corruptLogs.size === 0
      ? undefined
      : this.#corruptLogs.get(partitionKey(topicId, partition))
  }

  /** Returns the logs that were missing or too short at startup, until their loss is accepted. */
  losses(): Iterable<DataLoss> {
    return this.#losses.values()
  }

  lossOf(log: InventoryLogId): DataLoss | undefined {
    return findLoss(this.#losses, log)
  }

  trackFirstWrites(): void {
    this.#failOnError(this.directory, () => this.#inventory.startTracking())
  }

  /** Returns true if the log is empty and cannot have lost records, even to a power loss. */
  isKnownEmpty(log: PartitionLog): boolean {
    return this.#inventory.isKnownEmpty(log) && this.lossOf(log) === undefined
  }

  /**
   * Clears a recorded loss, because the partition has a leader again or is no longer on this
   * broker. Until then the loss persists across restarts.
   */
  acceptLoss(loss: DataLoss): void {
    this.#losses.delete(toInventoryKey(loss))
    const log = loss.topicId === null ? undefined : this.log(loss.topicId, loss.partition)
    this.#failOnError(this.directory, () => {
      if (log?.isOnDisk === true) this.#inventory.lowerEndOffset(log, log.logEndOffset)
      else this.#inventory.remove(loss)
    })
    if (
      log === undefined &&
      !this.#disk.exists(this.#path(names.partitionDirectoryName(loss.topicName, loss.partition)))
    )
      this.#checkpoints.forget(loss.topicName, loss.partition)
  }

  /** Accepts the loss of a log that is about to lead, and skips to its previous end offset. */
  resumeAfterLoss(log: PartitionLog, resumeOptions: ResumeOptions): void {
    const loss = this.lossOf(log)
    if (loss === undefined) return
    skipLostOffsets(log, loss, resumeOptions)
    this.acceptLoss(loss)
  }

  /**
   * Repairs a corrupt log by dropping its corrupt records. If the log is open, it is closed first.
   * It is listed in `corruptLogs()` until the salvage completes. Resolves to false if the log is
   * quarantined or the directory is closed in the meantime, or if the log is unreadable or
   * already being salvaged.
   * @throws ClusterError DISK_FULL or DISK_FAILED
   */
  async salvage(topicId: TopicId, partition: number, leaderEpoch: LeaderEpoch): Promise<boolean> {
    const corrupt = this.corruptLog(topicId, partition) ?? this.closeCorruptLog(topicId, partition)
    if (!corrupt?.readableState.gaps || this.#salvages.has(corrupt)) return false
    const salvage = new Salvage(this.#context, corrupt, corrupt.readableState, leaderEpoch)
    this.#salvages.set(corrupt, salvage)
    try {
      const open = await this.#salvageSlots.run(() => salvage.run())
      if (!this.#salvages.delete(corrupt)) return false
      this.#corruptLogs.delete(partitionKey(topicId, partition))
      const log = this.#add(corrupt, open)
      this.#checkpoints.lowerRecoveryPoint(log, this.#logs.values())
      this.#recordLoss({ ...corrupt, endOffset: corrupt.previousEndOffset }, log, null)
      return true
    } catch (error) {
      if (error instanceof ClusterError && error.code === 'STOPPING') return false
      throw this.#context.fail(error, corrupt.directory)
    }
  }

  /** Moves an open log to `corruptLogs()`. */
  closeCorruptLog(topicId: TopicId, partition: number, err?: ClusterError): CorruptLog | undefined {
    const log = this.log(topicId, partition)
    const segments = log && this.#context.segmentsByLog.get(log)
    if (log === undefined || segments?.isOnDisk !== true) return undefined
    const corrupt = describeForSalvage(log, segments, this.lossOf(log), err)
    this.#logs.delete(topicId, partition)
    log.abandon()
    this.missingPrefixes.forget(log)
    this.#corruptLogs.set(partitionKey(topicId, partition), corrupt)
    return corrupt
  }

  /** Returns the stray directories (`…-stray`), which hold quarantined records. */
  strayDirectories(): Iterable<Stray> {
    return this.#context.strayDirectories.all()
  }

  /**
   * `listener` is called whenever a read of an open log fails or finds corruption. It must not
   * modify logs synchronously.
   */
  onCorruption(listener: CorruptionListener): void {
    this.#onCorruption = listener
  }

  /** @throws ClusterError CORRUPT if a corrupt log exists for this partition */
  create(log: LogDescriptor): PartitionLog {
    const { topicId, topicName, partition } = log
    const exists = this.#logs.get(topicId, partition) !== undefined
    assert(!exists, `the log of ${topicName}-${partition} already exists`)
    const corrupt = this.#corruptLogs.get(partitionKey(topicId, partition))
    if (corrupt !== undefined) throw corrupt.error
    if (this.#context.failed !== null) throw this.#context.failed
    this.quarantineMovedOutLog(log)
    this.#checkpoints.forget(topicName, partition)
    return this.#add(log, null)
  }

  /** Hands a log to another data directory. Its files here stay valid until `removeMovedOutLog`. */
  releaseMovedLog(log: PartitionLog, partitionPath?: string): void {
    this.#logs.delete(log.topicId, log.partition)
    this.#inventory.stopRecording(log)
    this.missingPrefixes.forget(log)
    if (partitionPath !== undefined) this.#movedOutLogs.set(partitionPath, log)
  }

  /** Quarantines a directory that an earlier replica's uncommitted move left under this name. */
  quarantineMovedOutLog(log: LogIdentity): void {
    if (this.#movedOutLogs.size === 0) return
    const partitionPath = this.#context.directoryNames.pathOf(log)
    const earlier = this.#movedOutLogs.get(partitionPath)
    if (earlier !== undefined) this.removeMovedOutLog(earlier, partitionPath, 'replaced')
  }

  removeMovedOutLog(
    log: LogDescriptor,
    partitionPath: string,
    reason: 'delete' | StrayReason,
  ): void {
    if (this.#movedOutLogs.get(partitionPath) !== log) return
    this.#movedOutLogs.delete(partitionPath)
    this.#checkpoints.removeDurably(log.topicName, log.partition)
    this.#removeLogDirectory(log, partitionPath, reason)
  }

  /**
   * Receives a log that is moved from another directory. Its files, if it has any, are already
   * here.
   */
  receiveMovedLog(log: PartitionLog, highWatermark: Offset): void {
    const { topicId, topicName, partition } = log
    log.setContext(this.#context)
    this.#movedOutLogs.delete(log.directory)
    this.#logs.set(topicId, partition, log)
    this.#checkpoints.forget(topicName, partition)
    if (!log.isOnDisk) return
    this.missingPrefixes.load(log)
    this.#inventory.beforeFirstWrite(log, log.directory)
    this.#inventory.raiseEndOffset(log, log.writtenEndOffset)
    this.#checkpoints.writeHighWatermark({ topicName, partition, offset: highWatermark })
    runToCompletion(this.#checkpoints.writeOffsetsInSteps([log]))
  }

  #add(log: LogDescriptor, open: ((owner: PartitionLogView) => LogState) | null): PartitionLog {
    const added = new PartitionLog(this.#context, log, open)
    this.#logs.set(log.topicId, log.partition, added)
    if (open !== null) this.missingPrefixes.load(added)
    return added
  }

  #makeDirectory(path: string, log: LogIdentity): void {
    // The directory is left over from an earlier topic of the same name that was never deleted on
    // this node.
    if (this.#disk.exists(path)) renameForRemoval(this.#context, path, log, 'replaced')
    if (this.#checkpoints.removeDurably(log.topicName, log.partition)) this.#disk.inOrder(path)
    this.#inventory.beforeFirstWrite(log, path)
    this.#inventory.announceFirstWrite(log)
    createPartitionDirectory(this.#context, path, log)
  }

  /** Frees the name immediately, and removes the files after `file.delete.delay.ms`. */
  delete(topicId: TopicId, partition: number): void {
    this.#remove(topicId, partition, 'delete')
  }

  /** Resolves when no crash can bring back the logs that were removed before the call. */
  syncRemovals(): Promise<void> {
    return this.#disk.syncDirectoryAsync(this.directory).catch((error: unknown) => {
      throw this.#context.fail(error, this.directory)
    })
  }

  /**
   * Quarantines a log, open or not, in a stray directory, so that `create` can start an empty one
   * to replicate from the leader.
   */
  quarantine(topicId: TopicId, partition: number, reason: StrayReason = 'damaged'): void {
    this.#remove(topicId, partition, reason)
  }

  #remove(topicId: TopicId, partition: number, reason: 'delete' | StrayReason): void {
    const open = this.log(topicId, partition)
    if (open !== undefined) return this.#removeLog(open, reason)
    const key = partitionKey(topicId, partition)
    const corrupt = this.#corruptLogs.get(key)
    if (corrupt === undefined) return
    this.#salvages.get(corrupt)?.cancel()
    this.#salvages.delete(corrupt)
    this.#removeLogDirectory(corrupt, corrupt.directory, reason)
    this.#corruptLogs.delete(key)
    this.#checkpoints.forget(corrupt.topicName, corrupt.partition)
  }

  /**
   * Returns the checkpointed high watermark, or 0 if there is none. It is clamped to the log's
   * offset range when the log is opened.
   */
  highWatermark(topicName: string, partition: number): Offset {
    return this.#checkpoints.highWatermark(topicName, partition)
  }

  setHighWatermark(entry: CheckpointEntry): void {
    this.#checkpoints.setHighWatermark(entry)
  }

  checkpointHighWatermarksInSteps(): Steps {
    return this.#context.whileWritable(this.#checkpoints.writeHighWatermarksInSteps())
  }

  /** Writes the recovery point, log start offset and cleaner checkpoints, if they have changed. */
  checkpointRecoveryPoints(): void {
    this.#failOnError(this.directory, () =>
      runToCompletion(this.#checkpoints.writeOffsetsInSteps(this.#logs.values())),
    )
  }

  checkpointRecoveryPointsInSteps(): Steps {
    return this.#context.whileWritable(this.#checkpoints.writeOffsetsInSteps(this.#logs.values()))
  }

  /**
   * Flushes all logs, then writes the checkpoints and the clean shutdown marker. A failed directory
   * gets no marker, so the next startup runs recovery.
   */
  async close({ brokerEpoch }: { readonly brokerEpoch: BrokerEpoch }): Promise<void> {
    for (const salvage of this.#salvages.values()) salvage.cancel()
    this.#salvages.clear()
    try {
      await closeLogs(this.#context, [...this.#logs.values()])
      // The old directory of a moved log has not been flushed, so it needs recovery.
      if (this.failed === null && this.#movedOutLogs.size === 0) {
        this.checkpointRecoveryPoints()
        this.#inventory.replace({ brokerEpoch, isClosed: true }, [...inventoryEntries(this)])
        // The marker asserts that everything is durable, so all queued writes must finish first.
        await this.#disk.settled()
        this.#disk.replaceFile(
          this.#path(names.cleanShutdownFileName),
          formatCleanShutdown(brokerEpoch),
        )
      }
    } catch (error) {
      this.#context.fail(error, this.directory)
    } finally {
      this.abandon()
    }
  }

  /** Closes the logs without writing anything. */
  abandon(): void {
    for (const log of this.#logs.values()) log.abandon()
    this.#context.stop()
  }

  #openDirectoryEntry(name: string, previous: PreviousRun, options: LogDirectoryOptions): void {
    const path = this.#path(name)
    if (names.isMarkedForDeletion(name)) return this.#context.removeDirectory(path)
    const found = identifyLogDirectory(this.#context, name, previous)
    if (found === null) return this.#context.strayDirectories.open(name)
    const { topicId, topicName, partition } = found
    if (topicId === null) return removeUnidentified(this.#context, path, found)
    const log = { topicId, topicName, partition, config: options.configFor(topicName) }
    if ((this.log(topicId, partition) ?? this.corruptLog(topicId, partition)) !== undefined) {
      renameForRemoval(this.#context, path, log, 'replaced')
      return
    }
    this.#context.directoryNames.register(log, found)
    this.#loader.load(log, path, previous)
  }

  #recordLoss(
    listed: Omit<InventoryEntry, 'startOffset'>,
    log: PartitionLog | null,
    previous: PreviousRun | null,
  ): void {
    const loss = detectLoss(listed, log, previous, this.#checkpoints.offsetsOf(listed))
    if (loss !== null) this.#losses.set(toInventoryKey(loss), loss)
  }

  #removeLog(log: PartitionLog, reason: 'delete' | StrayReason): void {
    this.#logs.delete(log.topicId, log.partition)
    log.abandon()
    this.missingPrefixes.forget(log)
    this.#checkpoints.forget(log.topicName, log.partition)
    const loss = this.lossOf(log)
    if (loss !== undefined) this.acceptLoss(loss)
    this.#removeLogDirectory(log, log.isOnDisk ? log.directory : null, reason)
  }

  #removeLogDirectory(
    log: LogDescriptor,
    partitionPath: string | null,
    reason: 'delete' | StrayReason,
  ): void {
    this.#failOnError(partitionPath ?? this.directory, () => {
      this.#inventory.remove(log)
      if (partitionPath !== null)
        removePartitionDirectory(this.#context, partitionPath, log, reason)
    })
    this.#context.directoryNames.release(log)
  }

  #path(name: string): string {
    return `${this.directory}/${name}`
  }

  #failOnError<T>(path: string, work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw this.#context.fail(error, path)
    }
  }
}
