import { backoffMs } from '@trimaran/common'

/** The bounds of the exponential backoff between any two failovers of the replica. */
const shortMinMs = 2_000
const shortMaxMs = 60_000
/** If the same read keeps failing after this many failovers, probably no replica can serve it. */
const futileFailoverCount = 6
/** The bounds of the backoff for one file, after `futileFailoverCount` failovers for it. */
const longMinMs = 3_600_000
const longMaxMs = 24 * longMinMs
/**
 * A file's failovers are forgotten if its error does not recur for this long. That exceeds the
 * other replicas' backoffs, so one of them must have been able to serve the read.
 */
const forgetAfterMs = 3 * shortMaxMs

/** The failovers that read errors in one file have caused. */
interface Cause {
  failoverCount: number
  lastSeenMs: number
  nextFailoverMs: number
}

/**
 * Limits the failovers of one unreadable replica, so that leadership settles if they do not help.
 */
export class FailoverBackoff {
  readonly #causes = new Map<string, Cause>()
  #failoverCount = 0
  #nextFailoverMs = -Infinity

  /** Returns true, and counts a failover, if one is due. `key` identifies the unreadable file. */
  tryFailover(key: string, nowMs: number): boolean {
    for (const [each, { lastSeenMs }] of this.#causes)
      if (nowMs - lastSeenMs > forgetAfterMs) this.#causes.delete(each)
    const cause = {
      failoverCount: 0,
      nextFailoverMs: nowMs,
      ...this.#causes.get(key),
      lastSeenMs: nowMs,
    }
    this.#causes.set(key, cause)
    if (nowMs < Math.max(this.#nextFailoverMs, cause.nextFailoverMs)) return false
    this.#nextFailoverMs = nowMs + backoffMs(shortMinMs, this.#failoverCount++, shortMaxMs)
    const excess = ++cause.failoverCount - futileFailoverCount
    if (excess >= 0) cause.nextFailoverMs = nowMs + backoffMs(longMinMs, excess, longMaxMs)
    return true
  }
}
