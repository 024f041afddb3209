import {
  type BrokerEpoch,
  noEpoch,
  type Offset,
  type ServingDisk,
  type TopicId,
} from '@trimaran/common'
import type { LogCheckpoints } from '../recovery/recovery.ts'
import { type ProcessMarker, parseCleanShutdown } from './checkpoints.ts'
import type { LogIdentity } from './context.ts'
import type { DirectoryCheckpoints } from './directory-checkpoints.ts'
import { cleanShutdownFileName, inventoryFileName } from './file-names.ts'
import {
  firstRecordEndOffset,
  toInventoryKey,
  type RecordedDataLoss,
  type InventoryEntry,
  type InventoryLogId,
  parseInventory,
} from './inventory-file.ts'
import { isMarkerOfEarlierRelease, readIncarnationMarker } from './incarnation-marker.ts'

const toPartitionKey = ({ topicName, partition }: Omit<InventoryLogId, 'topicId'>): string =>
  `${topicName} ${partition}`

/**
 * The state of the logs as recorded by the previous process. Startup calls `markFound` for each log
 * that it finds, and any logs left over are missing.
 *
 * The inventory is the file that lists each log's end offset. It is complete if its broker epoch
 * matches that of the clean shutdown marker, or of the incarnation marker, which shows that the
 * page cache outlived the process. Otherwise the machine crashed, an older release ran, or files
 * were restored from a backup, and the checkpoints are consulted too.
 */
export class PreviousRun {
  readonly wasCleanShutdown: boolean
  /** The logs listed with end offset 0. Null if unlisted logs may also have been written to. */
  readonly possiblyWrittenLogs: readonly InventoryEntry[] | null
  /**
   * The broker epoch of the previous process if none of its writes can have been lost, otherwise
   * −1.
   */
  readonly brokerEpoch: BrokerEpoch
  readonly isInventoryComplete: boolean
  /** True if the previous process was a release without an inventory or start markers. */
  readonly wasEarlierRelease: boolean
  /**
   * Logs whose directory was replaced during this startup, and which must therefore leave the ISR.
   */
  readonly replacedLogs: InventoryLogId[] = []
  readonly #updatedJournals: boolean
  readonly #checkpoints: DirectoryCheckpoints
  readonly #inventoryEntries: Map<string, InventoryEntry>
  readonly #idsByName = new Map<string, TopicId | null>()
  readonly #losses = new Map<string, RecordedDataLoss>()
  readonly #pendingFirstWrites = new Set<string>()
  readonly #foundNames = new Set<string>()

  /**
   * Durably removes the clean shutdown marker, so that any later crash counts as an unclean
   * shutdown.
   */
  constructor(disk: ServingDisk, directory: string, checkpoints: DirectoryCheckpoints) {
    const marker = consumeCleanShutdownMarker(disk, directory)
    const processMarker = marker ?? readIncarnationMarker(disk, directory)
    const path = `${directory}/${inventoryFileName}`
    // An older release does not update the inventory written by a newer one.
    const isInventoryMaintained = processMarker?.hasInventory !== false
    const { header, logs, tracksFirstWrites, updatesJournals } = parseInventory(
      isInventoryMaintained && disk.exists(path) ? disk.readFile(path) : new Uint8Array(),
    )
    this.wasEarlierRelease =
      processMarker === null ? isMarkerOfEarlierRelease(disk, directory) : !isInventoryMaintained
    this.#updatedJournals = updatesJournals && !this.wasEarlierRelease
    this.wasCleanShutdown = marker !== null
    this.isInventoryComplete =
      header !== null &&
      header.brokerEpoch === processMarker?.brokerEpoch &&
      (header.isClosed || marker === null)
    const isTrusted = processMarker !== null && (this.isInventoryComplete || !isInventoryMaintained)
    this.brokerEpoch = isTrusted ? processMarker.brokerEpoch : noEpoch
    // A closed inventory without a marker may mean that an old release has run since: every release
    // removes the clean shutdown marker, but the oldest do not update the inventory.
    const mayBeStale =
      processMarker === null
        ? header?.isClosed === true || this.wasEarlierRelease
        : !this.isInventoryComplete
    this.possiblyWrittenLogs =
      tracksFirstWrites && !mayBeStale
        ? [...logs.values()].filter(log => log.endOffset === 0)
        : null
    this.#checkpoints = checkpoints
    this.#inventoryEntries = logs
    for (const [key, log] of logs) {
      this.#idsByName.set(toPartitionKey(log), log.topicId)
      if (log.loss !== undefined) this.#losses.set(key, log.loss)
      if (log.isFirstWritePending === true) this.#pendingFirstWrites.add(key)
    }
  }

  /** Returns the logs that have not been passed to `markFound` yet. */
  inventoryEntries(): Iterable<InventoryEntry> {
    return this.#inventoryEntries.values()
  }

  /** Returns the names that have checkpoints, but are not in the inventory. */
  orphanedNames(): Omit<InventoryLogId, 'topicId'>[] {
    return [...this.#checkpoints.partitions()].filter(log => this.topicIdOf(log) === null)
  }

  isCheckpointed(log: Omit<InventoryLogId, 'topicId'>): boolean {
    const { highWatermark, recoveryPoint } = this.#checkpoints.offsetsOf(log)
    return highWatermark > 0 || recoveryPoint > 0
  }

  forget(log: InventoryLogId): void {
    this.#remove(log)
    this.#losses.delete(toInventoryKey(log))
    this.#checkpoints.removeDurably(log.topicName, log.partition)
  }

  /** Replaces everything recorded under the name of `log`. */
  replace(log: InventoryEntry): void {
    this.forget(log)
    this.#inventoryEntries.set(toInventoryKey(log), log)
  }

  /**
   * Marks a log whose directory was replaced, and resets its high watermark, because the directory
   * may hold records that were never committed.
   */
  markReplaced(log: InventoryLogId): void {
    this.#checkpoints.writeHighWatermark({ ...log, offset: 0 })
    this.replacedLogs.push(log)
  }

  /**
   * Returns the data loss that was detected when the previous process started, unless it was
   * accepted since.
   */
  lossOf(log: InventoryLogId): RecordedDataLoss | undefined {
    return this.#losses.get(toInventoryKey(log))
  }

  /** True if the log's first record was announced, but is not known to have been written. */
  isFirstWritePending(log: InventoryLogId): boolean {
    const { highWatermark, recoveryPoint } = this.#checkpoints.offsetsOf(log)
    // Higher checkpoints next to such an entry belong to an earlier log of the same name.
    const isCheckpointed = Math.max(highWatermark, recoveryPoint) === firstRecordEndOffset
    return this.#pendingFirstWrites.has(toInventoryKey(log)) && !isCheckpointed
  }

  /** Returns the recorded topic id for this partition name, or null if it is unknown. */
  topicIdOf(log: Omit<InventoryLogId, 'topicId'>): TopicId | null {
    return this.#idsByName.get(toPartitionKey(log)) ?? null
  }

  /** Returns the recorded offsets of a log whose directory exists, and marks the log as found. */
  markFound(log: LogIdentity): LogCheckpoints {
    const listed = this.#remove(log) ?? this.#remove({ ...log, topicId: null })
    this.#foundNames.add(toPartitionKey(log))
    const offsets = this.#checkpoints.offsetsOf(log)
    const isExact = this.wasCleanShutdown && this.isInventoryComplete
    return {
      ...offsets,
      logStartOffset: isExact && listed ? listed.startOffset : offsets.logStartOffset,
      previousEndOffset: Math.max(listed?.endOffset ?? 0, this.#checkpointedEnd(log)),
      isInInventory: this.isInventoryComplete && listed !== undefined && listed.loss === undefined,
      hasCurrentJournals:
        this.#updatedJournals &&
        !this.replacedLogs.some(each => toPartitionKey(each) === toPartitionKey(log)),
      isClean: this.wasCleanShutdown,
      areAllWritesPresent: this.wasCleanShutdown || this.brokerEpoch !== noEpoch,
    }
  }

  /** Returns the logs that had records but were not found. */
  *missingLogs(): Generator<InventoryEntry> {
    for (const log of this.#inventoryEntries.values()) {
      const isNameFree = !this.#foundNames.has(toPartitionKey(log))
      const endOffset = Math.max(log.endOffset, isNameFree ? this.#checkpointedEnd(log) : 0)
      if (endOffset > 0) yield { ...log, endOffset }
    }
    for (const log of this.isInventoryComplete ? [] : this.#checkpoints.partitions()) {
      if (this.#foundNames.has(toPartitionKey(log)) || this.#idsByName.has(toPartitionKey(log)))
        continue
      // A deleted topic's recovery point stays checkpointed for up to a minute, during which a new
      // topic may reuse the name.
      const { highWatermark } = this.#checkpoints.offsetsOf(log)
      const endOffset = this.wasCleanShutdown ? this.#checkpointedEnd(log) : highWatermark
      if (endOffset > 0) yield { ...log, topicId: null, startOffset: 0, endOffset }
    }
  }

  #checkpointedEnd(log: Omit<InventoryLogId, 'topicId'>): Offset {
    if (this.isInventoryComplete) return 0
    const { highWatermark, recoveryPoint } = this.#checkpoints.offsetsOf(log)
    return Math.max(highWatermark, recoveryPoint)
  }

  #remove({ topicId, topicName, partition }: InventoryLogId): InventoryEntry | undefined {
    const key = toInventoryKey({ topicId, topicName, partition })
    const listed = this.#inventoryEntries.get(key)
    this.#inventoryEntries.delete(key)
    return listed
  }
}

function consumeCleanShutdownMarker(disk: ServingDisk, directory: string): ProcessMarker | null {
  const path = `${directory}/${cleanShutdownFileName}`
  if (!disk.exists(path)) return null
  const processMarker = parseCleanShutdown(disk.readFile(path))
  disk.removeFile(path)
  disk.queueDirectorySync(directory)
  return processMarker
}
