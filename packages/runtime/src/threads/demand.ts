/** Jobs are timed over windows of this length. */
const windowMs = 500
/** Handing a job to a thread and taking its result costs the loop about this much, so a shorter job gains nothing. */
const handOverMs = 0.02
/** Jobs are worth a thread, which takes 20 MB and up to a quarter of a second to start, from this share of a window on. */
const worthShare = 0.2
/** A thread that is busy for more than this share of the time lets jobs wait. */
const fullShare = 0.7
/** One thread stays in use for so long after jobs were last worth it, because loads come in bursts. */
const lingerMs = 10_000

/** Says how many threads the jobs of a node could use, by the time that they have taken lately. It has no timer. */
export class Demand {
  #windowStartMs = -Infinity
  #busyMs = 0
  /** The threads that the last window has needed. */
  #neededCount = 0
  #worthUntilMs = -Infinity

  threadCount(nowMs: number): number {
    this.#moveWindow(nowMs)
    return nowMs < this.#worthUntilMs ? Math.max(this.#neededCount, 1) : 0
  }

  /** A job has ended, on the loop or in a thread. */
  ran(elapsedMs: number, nowMs: number): void {
    this.#moveWindow(nowMs)
    this.#busyMs += Math.max(elapsedMs - handOverMs, 0)
    if (this.#busyMs >= worthShare * windowMs) this.needsThread(nowMs)
  }

  needsThread(nowMs: number): void {
    this.#worthUntilMs = nowMs + lingerMs
  }

  #moveWindow(nowMs: number): void {
    const elapsedMs = nowMs - this.#windowStartMs
    if (elapsedMs < windowMs) return
    this.#neededCount = Math.ceil(this.#busyMs / elapsedMs / fullShare)
    this.#windowStartMs = nowMs
    this.#busyMs = 0
  }
}
