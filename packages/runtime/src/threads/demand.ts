/** Jobs are timed over windows of this length. */
const windowMs = 500
/**
 * Dispatching a job to a thread and receiving its result costs the event loop about this much, so
 * offloading a shorter job gains nothing.
 */
const dispatchCostMs = 0.02
/**
 * Jobs must take this share of a window to justify a thread, which needs 20 MB and up to 250 ms to
 * start.
 */
const offloadUtilizationMin = 0.2
/** Above this utilization of a thread, jobs start to queue. */
const threadUtilizationMax = 0.7
/** One thread stays in use for this long after demand drops, because load comes in bursts. */
const keepAliveMs = 10_000

/** Estimates from recent job durations how many worker threads a node needs. It uses no timer. */
export class ThreadDemand {
  #windowStartMs = -Infinity
  #busyMs = 0
  /** The number of threads that the previous window needed. */
  #neededCount = 0
  #offloadUntilMs = -Infinity

  threadCount(nowMs: number): number {
    this.#moveWindow(nowMs)
    return nowMs < this.#offloadUntilMs ? Math.max(this.#neededCount, 1) : 0
  }

  /** Records a finished job, whether it ran on the event loop or in a thread. */
  recordJob(elapsedMs: number, nowMs: number): void {
    this.#moveWindow(nowMs)
    this.#busyMs += Math.max(elapsedMs - dispatchCostMs, 0)
    if (this.#busyMs >= offloadUtilizationMin * windowMs) this.requestThread(nowMs)
  }

  /** Requests at least one worker thread for the next `keepAliveMs`. */
  requestThread(nowMs: number): void {
    this.#offloadUntilMs = nowMs + keepAliveMs
  }

  #moveWindow(nowMs: number): void {
    const elapsedMs = nowMs - this.#windowStartMs
    if (elapsedMs < windowMs) return
    this.#neededCount = Math.ceil(this.#busyMs / elapsedMs / threadUtilizationMax)
    this.#windowStartMs = nowMs
    this.#busyMs = 0
  }
}
