import { type Clock, waitAtMost } from '@trimaran/common'
import type { LogDirs, PartitionLog } from '@trimaran/log'

/**
 * A read that takes longer than this counts as stalled. Even a busy hard disk needs only a fraction
 * of it. A consumer's stalled read is repeated after it completes, and then hits the page cache.
 */
const readStallMs = 2_000
const hungCheckMs = 1_000

interface Stall {
  readCount: number
  readonly waiters: Map<object, () => void>
}

/** Keeps work that spans several log directories from waiting for one that does not respond. */
export class StalledDirs {
  readonly #clock: Clock
  readonly #logDirs: LogDirs
  readonly #stalls = new Map<string, Stall>()

  constructor(clock: Clock, logDirs: LogDirs) {
    this.#clock = clock
    this.#logDirs = logDirs
  }

  /**
   * True if a read in the log's directory is stalled. Callers then start no more reads there, which
   * bounds the memory of the pending ones.
   */
  hasStalledRead({ logDirectory }: PartitionLog): boolean {
    return this.#stalls.has(logDirectory)
  }

  /** Resolves to true when `read` completes, or to false once it has stalled. */
  async awaitRead({ logDirectory }: PartitionLog, read: Promise<void>): Promise<boolean> {
    const completed = read.then(() => true)
    if (await waitAtMost(this.#clock, readStallMs, completed)) return true
    const stall = this.#stalls.get(logDirectory) ?? { readCount: 0, waiters: new Map() }
    this.#stalls.set(logDirectory, stall)
    stall.readCount++
    void read.then(() => {
      if (--stall.readCount > 0) return
      this.#stalls.delete(logDirectory)
      for (const wake of stall.waiters.values()) wake()
    })
    return false
  }

  /** Calls `wake` when the stalled reads have completed. Each `waiter` is woken once. */
  onResume({ logDirectory }: PartitionLog, waiter: object, wake: () => void): void {
    this.#stalls.get(logDirectory)?.waiters.set(waiter, wake)
  }

  isHung({ topicId, partition }: PartitionLog): boolean {
    return this.#logDirs.dirOf(topicId, partition)?.isHung() === true
  }

  /** Resolves to the result of background work, or to null once the log's directory is hung. */
  async untilHung<T>(log: PartitionLog, work: Promise<T>): Promise<T | null> {
    const completed = work.then(value => ({ value }))
    do {
      const result = await waitAtMost(this.#clock, hungCheckMs, completed)
      if (result !== undefined) return result.value
    } while (!this.isHung(log))
    return null
  }
}
