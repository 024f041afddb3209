import { type BrokerId, ClusterError } from '@trimaran/common'

/**
 * A node has room for 4,096 open requests to a peer. Each of the two calls of transactions may take a quarter, so that
 * neither crowds out the other, nor heartbeats and fetches.
 */
export const openCallsMax = 1024

/** Limits the open calls of one kind to each broker. */
export class PeerCalls {
  readonly #openCounts = new Map<BrokerId, number>()

  /** Resolves with null if there is no room for the call, or no answer to it. */
  async make<Response>(to: BrokerId, call: () => Promise<Response>): Promise<Response | null> {
    if (this.#openCount(to) >= openCallsMax) return null
    this.#openCounts.set(to, this.#openCount(to) + 1)
    try {
      return await call()
    } catch (error) {
      if (error instanceof ClusterError) return null
      throw error
    } finally {
      this.#openCounts.set(to, this.#openCount(to) - 1)
    }
  }

  #openCount(to: BrokerId): number {
    return this.#openCounts.get(to) ?? 0
  }
}
