import { ClusterError, partitionKey, Semaphore } from '@trimaran/common'
import type { LogDirectory } from '@trimaran/log'
import type { Services } from '../services.ts'
import type { PartitionName } from '../types.ts'

const retryIntervalMs = 5_000

interface Options extends Services<'clock' | 'timers'> {
  readonly logs: Pick<LogDirectory, 'retryUnreadable'>
  readonly onReadable: (name: PartitionName) => void
  readonly onConfirmed: (name: PartitionName) => void
}

interface Entry {
  readonly name: PartitionName
  readonly retries: Semaphore
  /** Set while a rebuild is due. Only a retry that starts after that can confirm the error. */
  confirmation: { isConfirmed: boolean } | null
}

const keyOf = ({ topicId, partition }: PartitionName): string => partitionKey(topicId, partition)

/**
 * Retries the logs that a read error prevented from opening at startup: periodically, and once more
 * before a rebuild, because the same correction may have let another replica become the leader.
 */
export class UnreadableLogs {
  readonly #options: Options
  readonly #entries = new Map<string, Entry>()

  constructor(options: Options) {
    this.#options = options
  }

  /** Starts retrying the log. Returns true if its rebuild must wait for a retry. */
  watch(name: PartitionName, { isRebuildDue }: { readonly isRebuildDue: boolean }): boolean {
    const entry = this.#entries.get(keyOf(name)) ?? this.#add(name)
    if (!isRebuildDue) entry.confirmation = null
    else if (entry.confirmation === null) {
      entry.confirmation = { isConfirmed: false }
      void this.#retry(entry)
    }
    return entry.confirmation?.isConfirmed === false
  }

  forget(name: PartitionName): void {
    this.#entries.delete(keyOf(name))
  }

  stop(): void {
    this.#entries.clear()
  }

  #isWatched = (entry: Entry): boolean => this.#entries.get(keyOf(entry.name)) === entry

  #add(name: PartitionName): Entry {
    const { clock, timers } = this.#options
    const entry = { name, retries: new Semaphore(1), confirmation: null }
    this.#entries.set(keyOf(name), entry)
    const retryLater = (): void => {
      if (!this.#isWatched(entry)) return
      const dueMs = clock.monotonicMs() + retryIntervalMs
      timers.scheduleAt(dueMs, () => void this.#retry(entry).then(retryLater))
    }
    retryLater()
    return entry
  }

  #retry(entry: Entry): Promise<void> {
    const { logs, onReadable, onConfirmed } = this.#options
    return entry.retries.run(async () => {
      const { name, confirmation } = entry
      if (!this.#isWatched(entry)) return
      let isReadable
      try {
        isReadable = await logs.retryUnreadable(name.topicId, name.partition)
      } catch (error) {
        // The log directory reports its own failure.
        if (!(error instanceof ClusterError)) throw error
        return
      }
      if (isReadable) return onReadable(name)
      if (confirmation === null || !this.#isWatched(entry)) return
      confirmation.isConfirmed = true
      onConfirmed(name)
    })
  }
}
