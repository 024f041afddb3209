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
  readonly #bytesByUser = new Map<PreAuthPoolUser, number>()
  #usedBytes = 0

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  acquire(user: PreAuthPoolUser, count: number): void {
    this.#bytesByUser.set(user, (this.#bytesByUser.get(user) ?? 0) + count)
    this.#usedBytes += count
    for (const oldest of this.#bytesByUser.keys()) {
      if (this.#usedBytes <= this.#limitBytes) return
      this.release(oldest)
      oldest.onEvicted()
    }
  }

  release(user: PreAuthPoolUser): void {
    this.#usedBytes -= this.#bytesByUser.get(user) ?? 0
    this.#bytesByUser.delete(user)
  }
}
