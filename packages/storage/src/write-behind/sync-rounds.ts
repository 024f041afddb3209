import type { Clock } from '@trimaran/common'

/**
 * The longest wait for the previous round. A round takes a few milliseconds on a busy node, and one
 * slow or hung fsync must not hold up the other files.
 */
const waitMsMax = 10
/**
 * This many files fill the thread pool. With more, most requests go to different files, so waiting
 * would combine few of them and leave the disk idle at the end of each round.
 */
const fullRoundSize = 16
/** Writing this much takes longer than the fixed cost of an fsync, which is all a round saves. */
const smallSyncBytesMax = 256 * 1024

export interface SyncRound {
  readonly start: PromiseWithResolvers<void>
  unfinishedCount: number
}

/**
 * Starts the small fsyncs of a disk together, one round at a time. An fsync costs several times as
 * much CPU time as a small request, so each should cover as many requests as possible. Concurrent
 * fsyncs also share the commits of the file system's journal and the flushes of the device's cache.
 *
 * Each fsync completes by itself. Its clients can therefore send their next requests while the rest
 * of the round is still running, and these requests form the next round.
 */
export class SyncRounds {
  readonly #clock: Clock
  /** The latest round that has started, until all its fsyncs are done. */
  #running: SyncRound | null = null
  #next: SyncRound | null = null
  #cancelStart: (() => void) | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns the round whose start the fsync must await, or null if it need not wait. */
  join(unsyncedBytes: number): SyncRound | null {
    if (unsyncedBytes > smallSyncBytesMax) return null
    const round = (this.#next ??= { start: Promise.withResolvers(), unfinishedCount: 0 })
    const size = ++round.unfinishedCount
    if (size === 1) this.#scheduleStart(this.#running === null ? 0 : waitMsMax)
    else if (size === fullRoundSize) this.#scheduleStart(0)
    return round
  }

  /** Must be called when the fsync has succeeded or failed. */
  leave(round: SyncRound): void {
    if (--round.unfinishedCount > 0 || round !== this.#running) return
    this.#running = null
    if (this.#next !== null) this.#scheduleStart(0)
  }

  /** Even without a delay, the round includes the rest of the current event loop iteration. */
  #scheduleStart(delayMs: number): void {
    this.#cancelStart?.()
    this.#cancelStart = this.#clock.wakeAt(this.#clock.monotonicMs() + delayMs, this.#start)
  }

  readonly #start = (): void => {
    this.#running = this.#next
    this.#next = this.#cancelStart = null
    this.#running?.start.resolve()
  }
}
