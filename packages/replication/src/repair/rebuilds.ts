import { backoffMs, partitionKey, unlimitedCapacity } from '@trimaran/common'
import type { CorruptLog, LogDirectory, LogDirs } from '@trimaran/log'
import { directoriesOf } from '../disks/log-dirs.ts'
import type { Services } from '../services.ts'
import type { PartitionName } from '../types.ts'
import type { RebuildConditions } from './decision-table.ts'
import type { RebuiltLog } from './rebuild-space.ts'

const rebuildIntervalMinMs = 3_600_000
/**
 * The delays of rebuilds that producers are waiting for. The second one starts at once, and the
 * third after the minimum. A disk that keeps failing then adds four strays per hour and replica.
 */
const urgentBackoffMinMs = 5_000
const urgentBackoffMaxMs = 900_000

type Context = Services<'clock' | 'rebuildSpace'>

interface History {
  readonly startedMs: number
  /** The number of consecutive rebuilds that were less than an hour apart. */
  readonly count: number
}

const keyOf = ({ topicId, partition }: PartitionName): string => partitionKey(topicId, partition)

/** Tracks the time and the disk space of rebuilds. There is at most one entry per partition. */
export class Rebuilds {
  readonly #context: Context
  readonly #logs: LogDirectory | LogDirs
  readonly #histories = new Map<string, History>()

  constructor(context: Context, logs: LogDirectory | LogDirs) {
    this.#context = context
    this.#logs = logs
  }

  /** Describes a log that could not be opened. */
  describe(log: CorruptLog): RebuiltLog {
    const { topicId, partition, readableState } = log
    const holder = directoriesOf(this.#logs).find(
      ({ logs }) => logs?.corruptLog(topicId, partition) === log,
    )
    return {
      topicId,
      partition,
      logDirectory: holder?.path ?? '',
      // The directory may have just failed, in which case nothing is rebuilt.
      diskCapacity: holder?.logs?.diskCapacity ?? unlimitedCapacity,
      sizeBytes: readableState.files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    }
  }

  onStarted(name: PartitionName, sizeBytes: number): void {
    const count = (this.#recentHistory(name)?.count ?? 0) + 1
    this.#histories.set(keyOf(name), { startedMs: this.#context.clock.monotonicMs(), count })
    this.#context.rebuildSpace.reserve(name, sizeBytes)
  }

  forget(name: PartitionName): void {
    this.#histories.delete(keyOf(name))
    this.#context.rebuildSpace.release(name)
  }

  wasRecent(name: PartitionName): boolean {
    return this.#recentHistory(name) !== null
  }

  limitsOf(log: RebuiltLog): Omit<RebuildConditions, 'isNeededForMinIsr'> {
    return {
      wasRebuiltRecently: this.wasRecent(log),
      isBackingOff: this.#isBackingOff(log),
      lacksSpace: !this.#context.rebuildSpace.isAvailableFor(log),
    }
  }

  #recentHistory(name: PartitionName): History | null {
    const history = this.#histories.get(keyOf(name))
    const nowMs = this.#context.clock.monotonicMs()
    return history && nowMs < history.startedMs + rebuildIntervalMinMs ? history : null
  }

  #isBackingOff(name: PartitionName): boolean {
    const history = this.#recentHistory(name)
    if (history === null || history.count < 2) return false
    const delayMs = backoffMs(urgentBackoffMinMs, history.count - 2, urgentBackoffMaxMs)
    return this.#context.clock.monotonicMs() < history.startedMs + delayMs
  }
}
