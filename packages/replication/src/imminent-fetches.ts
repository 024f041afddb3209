import type { BrokerId } from '@trimaran/common'

/**
 * Tracks the leaders to which this broker will send a replica fetch as soon as a few small disk
 * writes complete.
 *
 * Two brokers usually follow each other, in different partitions. If this broker is about to send a
 * peer a fetch request, it holds back its fetch response to that peer until then, so that both go
 * out in one socket write and wake the peer only once.
 */
export class ImminentFetches {
  readonly #leaders = new Set<BrokerId>()
  readonly #onRemoved: (leader: BrokerId) => void

  constructor(onRemoved: (leader: BrokerId) => void) {
    this.#onRemoved = onRemoved
  }

  has(leader: BrokerId): boolean {
    return this.#leaders.has(leader)
  }

  /** Records that a fetch to this leader is about to be sent. */
  add(leader: BrokerId): void {
    this.#leaders.add(leader)
  }

  /** The fetch was sent, or will not be sent soon. */
  remove(leader: BrokerId): void {
    if (this.#leaders.delete(leader)) this.#onRemoved(leader)
  }
}
