import { backoffMs } from '@trimaran/common'

/** The bounds of the exponential backoff between any two failovers of the replica. */
const replicaBackoffMinMs = 2_000
const replicaBackoffMaxMs = 60_000
/** If the same read keeps failing after this many failovers, probably no replica can serve it. */
const futileFailoverCount = 6
/** The bounds of the backoff for one file, after `futileFailoverCount` failovers for it. */
const fileBackoffMinMs = 3_600_000
const fileBackoffMaxMs = 24 * fileBackoffMinMs
/**
 * A file's failovers are forgotten if its error does not recur for this long. That exceeds the
 * other replicas' backoffs, so one of them must have been able to serve the read.
 */
const forgetAfterMs = 3 * replicaBackoffMaxMs

/** The failovers that read errors in one file have caused. */
interface FileFailovers {
  failoverCount: number
  lastSeenMs: number
  nextFailoverMs: number
}

/**
 * Limits the failovers of one unreadable replica, so that leadership stops moving between replicas
 * if none of them can read the records.
 */
export class FailoverBackoff {
  readonly #byFile = new Map<string, FileFailovers>()
  #failoverCount = 0
  #nextFailoverMs = -Infinity

  /**
   * Returns true, and counts a failover, if the backoff has elapsed. `key` identifies the
   * unreadable file.
   */
  tryFailover(key: string, nowMs: number): boolean {
    for (const [each, { lastSeenMs }] of this.#byFile)
      if (nowMs - lastSeenMs > forgetAfterMs) this.#byFile.delete(each)
    const file = {
      failoverCount: 0,
      nextFailoverMs: nowMs,
      ...this.#byFile.get(key),
      lastSeenMs: nowMs,
    }
    this.#byFile.set(key, file)
    if (nowMs < Math.max(this.#nextFailoverMs, file.nextFailoverMs)) return false
    this.#nextFailoverMs =
      nowMs + backoffMs(replicaBackoffMinMs, this.#failoverCount++, replicaBackoffMaxMs)
    const excess = ++file.failoverCount - futileFailoverCount
    if (excess >= 0)
      file.nextFailoverMs = nowMs + backoffMs(fileBackoffMinMs, excess, fileBackoffMaxMs)
    return true
  }
}
