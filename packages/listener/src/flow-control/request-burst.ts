import { sliceMsMin } from '@trimaran/common'

/** A heartbeat or commit behind a few other requests is not bulk work. */
const unrestrictedCount = 4

/**
 * Measures a run of requests that a client has sent together. Each starts as soon as the previous
 * one completes, so hundreds of small ones would occupy the event loop like a large one.
 */
export class RequestBurst {
  #count = 0
  #startMs = 0

  /** Counts a request that has waited for earlier ones. Returns true once per time slice. */
  isSliceOver(nowMs: number): boolean {
    if (this.#count++ === 0) this.#startMs = nowMs
    if (this.#count < unrestrictedCount || nowMs - this.#startMs < sliceMsMin) return false
    this.end()
    return true
  }

  end(): void {
    this.#count = 0
  }
}
