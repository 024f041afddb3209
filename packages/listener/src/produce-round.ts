import { realTimers } from '@trimaran/runtime/real-timers'

/** Reads that are closer together than this belong to the same event loop iteration. */
const sameIterationMs = 0.1

/**
 * While many producers are active, their small requests are handled together, after the event loop
 * has read all of them. The broker's code and data then stay in the processor's caches, which the
 * kernel's code for each read would otherwise displace. A single producer does not wait.
 */
export class ProduceRound {
  #waiting: (() => void)[] = []
  #isBusy = false
  #lastHandler: (() => void) | null = null
  #lastReadMs = -Infinity

  /** Returns false if the caller must handle its request now. Each connection has one `handle`. */
  join(handle: () => void, nowMs: number): boolean {
    this.#isBusy ||= handle !== this.#lastHandler && nowMs - this.#lastReadMs < sameIterationMs
    this.#lastHandler = handle
    this.#lastReadMs = nowMs
    if (!this.#isBusy) return false
    if (this.#waiting.push(handle) === 1) realTimers.setImmediate(this.#run)
    return true
  }

  /** A `handle` retains its connection, including any large frame that it has buffered. */
  onConnectionReleased(handle: () => void): void {
    if (this.#lastHandler === handle) this.#lastHandler = null
  }

  readonly #run = (): void => {
    const handlers = this.#waiting
    this.#waiting = []
    this.#isBusy = handlers.length > 1
    let count = 0
    try {
      while (count < handlers.length) handlers[count++]?.()
    } finally {
      // An application that embeds the broker may survive the exception of one connection.
      for (const handle of handlers.slice(count)) realTimers.setImmediate(handle)
    }
  }
}
