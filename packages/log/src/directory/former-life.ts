import {
  type BrokerEpoch,
  noEpoch,
  type Offset,
  type ServingDisk,
  type TopicId,
} from '@trimaran/common'
import type { LogCheckpoints } from '../recovery/recovery.ts'
import { type Farewell, parseCleanShutdown } from './checkpoints.ts'
import type { LogIdentity } from './context.ts'
import type { DirectoryCheckpoints } from './directory-checkpoints.ts'
import { cleanShutdownFileName, inventoryFileName } from './file-names.ts'
import {
  keyOf,
  type KnownLoss,
  type ListedLog,
  type ListedName,
  parseInventory,
} from './inventory-file.ts'
import { isLifeOfEarlierRelease, readLife } from './life-marker.ts'

const nameOf = ({ topicName, partition }: Omit<ListedName, 'topicId'>): string =>
  `${topicName} ${partition}`

/**
 * What the last process has recorded of its logs. A start takes one log after the other from it, and what is left at
 * the end is missing.
 *
 * The inventory is complete if it has the broker epoch of the marker of a clean stop, or of the life marker. Otherwise
 * the machine has stopped, an earlier release has run, or files have come from a backup, and the checkpoints count too.
 */
export class FormerLife {
  readonly wasCleanShutdown: boolean
  /** The logs that are listed without an end. Null if unlisted logs may have been written too. */
  readonly possiblyWritten: readonly ListedLog[] | null
  /** The broker epoch of the last process, if all that it wrote was there when it ended; −1 otherwise. */
  readonly brokerEpoch: BrokerEpoch
  readonly isInventoryComplete: boolean
  /** True if the last process was a release without an inventory and without start markers. */
  readonly wasEarlierRelease: boolean
  /** Logs whose folder was replaced at this start, and which must therefore leave the ISR. */
  readonly distrusted: ListedName[] = []
  readonly #checkpoints: DirectoryCheckpoints
  readonly #listed: Map<string, ListedLog>
  readonly #idsByName = new Map<string, TopicId | null>()
  readonly #losses = new Map<string, KnownLoss>()
  readonly #takenNames = new Set<string>()

  /** Removes the marker of a clean stop durably, so that a crash from here on counts as an unclean stop. */
  constructor(disk: ServingDisk, directory: string, checkpoints: DirectoryCheckpoints) {
    const marker = takeMarker(disk, directory)
    const farewell = marker ?? readLife(disk, directory)
    const path = `${directory}/${inventoryFileName}`
    // An earlier release leaves the inventory of a later one as it is.
    const isKept = farewell?.hasInventory !== false
    const { stamp, logs, tracksFirstWrites } = parseInventory(
      isKept && disk.exists(path) ? disk.readFile(path) : new Uint8Array(),
    )
    this.wasEarlierRelease = farewell === null ? isLifeOfEarlierRelease(disk, directory) : !isKept
    this.wasCleanShutdown = marker !== null
    this.isInventoryComplete =
      stamp !== null &&
      stamp.brokerEpoch === farewell?.brokerEpoch &&
      (stamp.isClosed || marker === null)
    const isTrusted = farewell !== null && (this.isInventoryComplete || !isKept)
    this.brokerEpoch = isTrusted ? farewell.brokerEpoch : noEpoch
    // Every release removes the clean shutdown marker, but the oldest leave the inventory closed.
    const mayBeStale =
      farewell === null
        ? stamp?.isClosed === true || this.wasEarlierRelease
        : !this.isInventoryComplete
    this.possiblyWritten =
      tracksFirstWrites && !mayBeStale
        ? [...logs.values()].filter(log => log.endOffset === 0)
        : null
    this.#checkpoints = checkpoints
    this.#listed = logs
    for (const [key, log] of logs) {
      this.#idsByName.set(nameOf(log), log.topicId)
      if (log.loss !== undefined) this.#losses.set(key, log.loss)
    }
  }

  /** Returns the logs that have not been taken yet. */
  listed(): Iterable<ListedLog> {
    return this.#listed.values()
  }

  /** Returns the names that have checkpoints, but are not in the inventory. */
  orphanedNames(): Omit<ListedName, 'topicId'>[] {
    return [...this.#checkpoints.partitions()].filter(log => this.topicIdOf(log) === null)
  }

  isCheckpointed(log: Omit<ListedName, 'topicId'>): boolean {
    const { highWatermark, recoveryPoint } = this.#checkpoints.offsetsOf(log)
    return highWatermark > 0 || recoveryPoint > 0
  }

  forget(log: ListedName): void {
    this.#remove(log)
    this.#losses.delete(keyOf(log))
    this.#checkpoints.forgetDurably(log.topicName, log.partition)
  }

  /** Replaces all that is recorded under the name of `log`. */
  replace(log: ListedLog): void {
    this.forget(log)
    this.#listed.set(keyOf(log), log)
  }

  /** The folder may hold records that were never committed, so its high watermark is dropped. */
  distrust(log: ListedName): void {
    this.#checkpoints.writeHighWatermarks([{ ...log, offset: 0 }])
    this.distrusted.push(log)
  }

  /** Returns the loss that the log had already when the last process started, unless that has accepted it. */
  lossOf(log: ListedName): KnownLoss | undefined {
    return this.#losses.get(keyOf(log))
  }

  /** Returns the topic id that the directory of this name had; null if that is not known. */
  topicIdOf(log: Omit<ListedName, 'topicId'>): TopicId | null {
    return this.#idsByName.get(nameOf(log)) ?? null
  }

  /** Returns what is recorded of a log whose directory is there. */
  take(log: LogIdentity): LogCheckpoints {
    const listed = this.#remove(log) ?? this.#remove({ ...log, topicId: null })
    this.#takenNames.add(nameOf(log))
    const offsets = this.#checkpoints.offsetsOf(log)
    const isExact = this.wasCleanShutdown && this.isInventoryComplete
    return {
      ...offsets,
      logStartOffset: isExact && listed ? listed.startOffset : offsets.logStartOffset,
      formerEndOffset: Math.max(listed?.endOffset ?? 0, this.#checkpointedEnd(log)),
      isListed: this.isInventoryComplete && listed !== undefined && listed.loss === undefined,
      isClean: this.wasCleanShutdown,
      isAllWritten: this.wasCleanShutdown || this.brokerEpoch !== noEpoch,
    }
  }

  /** Returns the logs that had records and were not taken. */
  *missing(): Generator<ListedLog> {
    for (const log of this.#listed.values()) {
      const isNameFree = !this.#takenNames.has(nameOf(log))
      const endOffset = Math.max(log.endOffset, isNameFree ? this.#checkpointedEnd(log) : 0)
      if (endOffset > 0) yield { ...log, endOffset }
    }
    for (const log of this.isInventoryComplete ? [] : this.#checkpoints.partitions()) {
      if (this.#takenNames.has(nameOf(log)) || this.#idsByName.has(nameOf(log))) continue
      // The recovery point of a deleted topic stays for a minute, in which a new topic may have taken the name.
      const { highWatermark } = this.#checkpoints.offsetsOf(log)
      const endOffset = this.wasCleanShutdown ? this.#checkpointedEnd(log) : highWatermark
      if (endOffset > 0) yield { ...log, topicId: null, startOffset: 0, endOffset }
    }
  }

  #checkpointedEnd(log: Omit<ListedName, 'topicId'>): Offset {
    if (this.isInventoryComplete) return 0
    const { highWatermark, recoveryPoint } = this.#checkpoints.offsetsOf(log)
    return Math.max(highWatermark, recoveryPoint)
  }

  #remove({ topicId, topicName, partition }: ListedName): ListedLog | undefined {
    const key = keyOf({ topicId, topicName, partition })
    const listed = this.#listed.get(key)
    this.#listed.delete(key)
    return listed
  }
}

function takeMarker(disk: ServingDisk, directory: string): Farewell | null {
  const path = `${directory}/${cleanShutdownFileName}`
  if (!disk.exists(path)) return null
  const farewell = parseCleanShutdown(disk.readFile(path))
  disk.removeFile(path)
  disk.queueDirectorySync(directory)
  return farewell
}
