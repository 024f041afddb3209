import { realTimers } from '@trimaran/runtime/real-timers'

/**
 * While connections keep arriving, one waiting fetch is released per this many event loop
 * iterations.
 */
const acceptsPerFetch = 16

/**
 * Delays the first fetch of each new connection while more connections are being accepted. libuv
 * accepts one connection per event loop iteration, and a catch-up fetch makes an iteration last
 * milliseconds. Without this, a client that connects after many consumers would not be accepted
 * until all of them had their records.
 */
export class FirstFetchDelayer {
  readonly #waiting = new Map<object, () => void>()
  #isTicking = false
  #hasAccepted = false
  #iterationCount = 0

  get mustWait(): boolean {
    return this.#isTicking
  }

  onConnectionAccepted(): void {
    this.#hasAccepted = true
    if (this.#isTicking) return
    this.#isTicking = true
    realTimers.setImmediate(this.#tick)
  }

  /** Calls `resume` once, when the client may fetch. Call this only if `mustWait` is true. */
  wait(client: object, resume: () => void): void {
    this.#waiting.set(client, resume)
  }

  remove(client: object): void {
    this.#waiting.delete(client)
  }

  readonly #tick = (): void => {
    const isBusy = this.#hasAccepted
    this.#hasAccepted = false
    const [first] = this.#waiting
    if (first !== undefined && (!isBusy || ++this.#iterationCount >= acceptsPerFetch)) {
      this.#iterationCount = 0
      this.#waiting.delete(first[0])
      first[1]()
    }
    this.#isTicking = isBusy || this.#waiting.size > 0
    if (this.#isTicking) realTimers.setImmediate(this.#tick)
  }
}
