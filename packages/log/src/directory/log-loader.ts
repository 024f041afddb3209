import { ClusterError, partitionKey } from '@trimaran/common'
import type { LogState } from '../log-state.ts'
import type { PartitionLog } from '../partition-log.ts'
import {
  computePreviousEndOffset,
  describeUnreadableLog,
  isLogReadable,
  openLogState,
  quarantineSuperseded,
  resolveSegmentsBelowStart,
} from '../recovery.lazy.ts'
import { CorruptLogError } from '../recovery/readable-log-state.ts'
import type { LogCheckpoints } from '../recovery/recovery.ts'
import { type FileRange, ReadError } from '../segment/read-error.ts'
import { StartMarker } from '../segment/start-marker.ts'
import type { LogContext, LogDescriptor, PartitionLogView } from './context.ts'
import type { InventoryEntry } from './inventory-file.ts'
import type { CorruptLog } from './losses.ts'
import type { PreviousRun } from './previous-run.ts'

/** The parts of a `LogDirectory` that receive the loaded logs. */
interface Target {
  readonly context: LogContext
  readonly corruptLogs: Map<string, CorruptLog>
  add(log: LogDescriptor, open: (owner: PartitionLogView) => LogState): PartitionLog
  recordLoss(
    listed: Omit<InventoryEntry, 'startOffset'>,
    log: PartitionLog,
    previous: PreviousRun,
  ): void
}

/** A partition directory, with what the previous process recorded about it. */
interface StoredLog {
  readonly log: LogDescriptor
  readonly directory: string
  readonly recorded: LogCheckpoints
  readonly previous: PreviousRun
}

const keyOf = ({ topicId, partition }: LogDescriptor): string => partitionKey(topicId, partition)
const rangeOf = (error: ClusterError): FileRange | null =>
  error instanceof ReadError ? error.range : null

/** Opens and recovers stored logs: at startup, or later if a read error prevented that. */
export class LogLoader {
  readonly #target: Target
  readonly #unreadable = new WeakMap<CorruptLog, StoredLog & { error: ClusterError }>()

  constructor(target: Target) {
    this.#target = target
  }

  /** Adds the log to the open or the corrupt logs. */
  load(log: LogDescriptor, directory: string, previous: PreviousRun): void {
    const { context, corruptLogs } = this.#target
    const stored = { log, directory, recorded: previous.markFound(log), previous }
    try {
      this.#open(stored)
    } catch (error) {
      const closed = { context, log, directory }
      const unreadable = describeUnreadableLog(closed, stored.recorded, error, corruptLogs.values())
      corruptLogs.set(keyOf(log), unreadable)
      this.#unreadable.set(unreadable, { ...stored, error: unreadable.error })
    }
  }

  /**
   * Loads an unreadable log with the evidence and checks of the startup. If it is readable, it may
   * still turn out to be corrupt. `onOpened` is called before anything else can use the log.
   */
  async retry(unreadable: CorruptLog, onOpened: () => void): Promise<boolean> {
    const { context, corruptLogs } = this.#target
    const stored = this.#unreadable.get(unreadable)
    if (stored === undefined) return false
    const { directory, recorded } = stored
    if (!(await isLogReadable(context, directory, recorded, rangeOf(stored.error)))) return false
    const key = keyOf(unreadable)
    if (context.isStopped || context.failed !== null || corruptLogs.get(key) !== unreadable)
      return false
    corruptLogs.delete(key)
    try {
      context.disk.runBlocking(() => this.#open(stored))
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err
      corruptLogs.set(key, unreadable)
      if (err.message !== stored.error.message)
        context.logEvent('error', 'log cannot be read', { directory, err })
      stored.error = err
      return false
    }
    if (!corruptLogs.has(key)) onOpened()
    return true
  }

  #open(stored: StoredLog): void {
    const { context } = this.#target
    const { log, directory, recorded, previous } = stored
    if (previous.wasEarlierRelease) new StartMarker(context.disk, directory).discard()
    const logStartOffset = resolveSegmentsBelowStart({ context, log, directory }, recorded)
    this.#recover({ ...stored, recorded: { ...recorded, logStartOffset } })
  }

  #recover(stored: StoredLog): void {
    const { context, corruptLogs } = this.#target
    const { log, directory, recorded, previous } = stored
    const endOffset = computePreviousEndOffset(context.disk, directory, recorded.previousEndOffset)
    const checkpoints = { ...recorded, previousEndOffset: endOffset }
    try {
      const opened = this.#target.add(log, owner => openLogState(context, owner, checkpoints))
      this.#target.recordLoss({ ...log, endOffset }, opened, previous)
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error
      if (quarantineSuperseded({ context, log, directory })) return this.#recover(stored)
      const { readableState } = error
      const previousEndOffset = Math.max(endOffset, readableState.logEndOffset)
      corruptLogs.set(keyOf(log), { ...log, directory, error, previousEndOffset, readableState })
      context.logEvent('error', 'log damaged', { directory, err: error })
    }
  }
}
