export interface PreAuthPoolUser {
  /** The pool has reclaimed this connection's memory, so the connection must drop its buffers. */
  onEvicted(): void
}

/**
 * The memory budget of unauthenticated connections, separate from the request budget. A legitimate
 * client holds a few hundred bytes briefly, so nothing waits when the pool is full: the connection
 * that has held memory longest is evicted.
 */
export class PreAuthMemoryPool {
  readonly #limitBytes: number
  readonly #held = new Map<PreAuthPoolUser, number>()
  #heldBytes = 0

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  acquire(user: PreAuthPoolUser, count: number): void {
    this.#held.set(user, (this.#held.get(user) ?? 0) + count)
    this.#heldBytes += count
    for (const oldest of this.#held.keys()) {
      if (this.#heldBytes <= this.#limitBytes) return
      this.release(oldest)
      oldest.onEvicted()
    }
  }

  release(user: PreAuthPoolUser): void {
    this.#heldBytes -= this.#held.get(user) ?? 0
    this.#held.delete(user)
  }
}
