import { type BrokerId, ClusterError } from '@trimaran/common'

/**
 * Maximum in-flight calls of one kind per broker. A node allows 4,096 in-flight requests per peer.
 * Each of the two transaction RPCs may use a quarter, so that neither starves the other, or
 * heartbeats and fetches.
 */
export const inFlightCallsMax = 1024

/** Limits the in-flight calls of one kind to each broker. */
export class PeerCalls {
  readonly #inFlightCounts = new Map<BrokerId, number>()

  /** Resolves with null if the limit is reached or the call fails. */
  async send<Response>(
    brokerId: BrokerId,
    call: () => Promise<Response>,
  ): Promise<Response | null> {
    if (this.#inFlightCount(brokerId) >= inFlightCallsMax) return null
    this.#inFlightCounts.set(brokerId, this.#inFlightCount(brokerId) + 1)
    try {
      return await call()
    } catch (error) {
      if (error instanceof ClusterError) return null
      throw error
    } finally {
      this.#inFlightCounts.set(brokerId, this.#inFlightCount(brokerId) - 1)
    }
  }

  #inFlightCount(brokerId: BrokerId): number {
    return this.#inFlightCounts.get(brokerId) ?? 0
  }
}
