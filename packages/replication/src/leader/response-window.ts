import type { FetchPipelineRequest } from '../channels.ts'
import { pipelineDepthMax, responseBytesMax } from '../fetch-limits.ts'

/**
 * Each class of partitions has its own window, so that a backlog in one cannot starve another.
 *
 * - 'current': the last response reached the log end, so only new records are left.
 * - 'backlog': records were left over, and producers may be waiting for them.
 * - 'catchUp': the replica is below the high watermark, so no producer waits for it.
 */
export const fetchClasses = ['current', 'backlog', 'catchUp'] as const
export type FetchClass = (typeof fetchClasses)[number]
export type BytesByClass = Record<FetchClass, number>

/** With several responses per window, the link stays busy while one is being acknowledged. */
const responsesPerWindow = 4
/** A catch-up gets at least this many bytes for each byte of the in-sync partitions. */
const catchUpRatioMin = 0.1

/**
 * Limits the record bytes in flight to one follower. Responses arrive in order, so whatever exceeds
 * the link's send window would only queue ahead of the next small write.
 */
export class ResponseWindow {
  /** How many fetches may wait at the leader. */
  depth = 1
  /** The link's send window as of the last fetch, at most the leader's memory budget. */
  linkBytes = 0
  #budgetBytes = 0
  #catchUpCreditBytes = 0
  readonly #inFlight: { readonly sessionEpoch: number; readonly bytes: BytesByClass }[] = []
  readonly #inFlightBytes: BytesByClass = { current: 0, backlog: 0, catchUp: 0 }

  /** True if a catch-up has had less than its minimum share of the recent responses. */
  get isCatchUpDue(): boolean {
    return this.#catchUpCreditBytes > 0
  }

  onFetch(pipeline: FetchPipelineRequest, linkBytes: number, budgetBytes: number): void {
    this.depth = Math.min(Math.max(pipeline.depth, 1), pipelineDepthMax)
    // Even without a budget, one batch at a time must be sent.
    this.linkBytes = Math.max(Math.min(linkBytes, budgetBytes), 1)
    this.#budgetBytes = Math.min(pipeline.freeBytes, budgetBytes)
    // At depth 1, a follower limits itself to two responses.
    const receivedCount = this.depth > 1 ? pipeline.responseCount : Infinity
    for (let oldest = this.#inFlight[0]; oldest; oldest = this.#inFlight[0]) {
      if (oldest.sessionEpoch >= receivedCount) break
      this.#inFlight.shift()
      for (const name of fetchClasses) this.#inFlightBytes[name] -= oldest.bytes[name]
    }
  }

  onResponse(sessionEpoch: number, bytes: BytesByClass): void {
    this.#inFlight.push({ sessionEpoch, bytes })
    for (const name of fetchClasses) this.#inFlightBytes[name] += bytes[name]
    const earnedBytes = (bytes.current + bytes.backlog) * catchUpRatioMin
    const creditBytes = this.#catchUpCreditBytes + earnedBytes - bytes.catchUp
    this.#catchUpCreditBytes = Math.min(Math.max(creditBytes, -this.linkBytes), this.linkBytes)
  }

  /**
   * Returns the bytes that the class may add to the next response, or 0 if its window is full. A
   * partition that is not pipelined gets one response per round trip, which must fill the window.
   */
  shareBytes(name: FetchClass, isStopAndWait = false): number {
    const { current, backlog, catchUp } = this.#inFlightBytes
    if (current + backlog + catchUp > this.#budgetBytes) return 0
    if (this.#inFlightBytes[name] > this.linkBytes) return 0
    const responseCount = isStopAndWait ? 1 : Math.min(this.depth, responsesPerWindow)
    return Math.min(Math.ceil(this.linkBytes / responseCount), responseBytesMax)
  }
}
