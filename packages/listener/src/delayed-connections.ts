import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { delayedConnectionsMax } from './flow-control/connection-limiter.ts'

/**
 * How often to check whether the load has finished. A snapshot is loaded in slices of about this
 * duration.
 */
const pollIntervalMs = 20

/**
 * Delays new connections while a metadata snapshot loads, because the dynamic connection limits and
 * trust stores are stale until it has finished.
 */
export class DelayedConnections {
  readonly #isLoading: () => boolean
  readonly #whenStoresLoaded: () => Promise<unknown> | undefined
  readonly #delayed = new Map<Socket, () => void>()
  #isPolling = false

  constructor(isLoading: () => boolean, whenStoresLoaded: () => Promise<unknown> | undefined) {
    this.#isLoading = isLoading
    this.#whenStoresLoaded = whenStoresLoaded
  }

  /** Calls `proceed` now or after the load, or closes the socket if too many are waiting. */
  afterLoad(socket: Socket, proceed: () => void): void {
    if (!this.#isPolling && !this.#isLoading()) return proceed()
    const destroy = (): void => void socket.destroy()
    socket.on('error', destroy)
    if (this.#delayed.size >= delayedConnectionsMax) return destroy()
    // A paused socket emits `end` only if its client has sent nothing.
    socket.once('end', destroy).once('close', () => this.#delayed.delete(socket))
    this.#delayed.set(socket, () => {
      if (!socket.off('end', destroy).destroyed) proceed()
    })
    if (!this.#isPolling) void this.#releaseWhenLoaded()
  }

  close(): void {
    for (const socket of this.#delayed.keys()) socket.destroy()
  }

  async #releaseWhenLoaded(): Promise<void> {
    this.#isPolling = true
    while (this.#delayed.size > 0 && this.#isLoading()) {
      await sleep(pollIntervalMs)
      if (!this.#isLoading()) await this.#whenStoresLoaded()
    }
    this.#isPolling = false
    for (const release of this.#delayed.values()) release()
    this.#delayed.clear()
  }
}
