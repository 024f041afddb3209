import type { BrokerId } from '@trimaran/common'

/**
 * The leaders to which this broker is about to send a fetch: as soon as a few small writes have returned.
 *
 * Two brokers usually follow each other. An answer to such a broker waits for that fetch, so that both leave in one
 * write and wake it once.
 */
export class DueFetches {
  readonly #leaders = new Set<BrokerId>()
  readonly #onSettled: (leader: BrokerId) => void

  constructor(onSettled: (leader: BrokerId) => void) {
    this.#onSettled = onSettled
  }

  has(leader: BrokerId): boolean {
    return this.#leaders.has(leader)
  }

  announce(leader: BrokerId): void {
    this.#leaders.add(leader)
  }

  /** The fetch has left, or will not leave soon. */
  settle(leader: BrokerId): void {
    if (this.#leaders.delete(leader)) this.#onSettled(leader)
  }
}
