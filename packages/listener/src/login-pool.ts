export interface LoginPoolUser {
  /** The pool has taken the room back, so the connection must drop what it holds. */
  evicted(): void
}

/**
 * The bytes of all connections that have not logged in, apart from the budget of the others. A real client holds some
 * hundred bytes for a moment. So nothing waits for room: the connection that has held bytes for longest gives them up.
 */
export class LoginPool {
  readonly #limitBytes: number
  readonly #held = new Map<LoginPoolUser, number>()
  #heldBytes = 0

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  hold(user: LoginPoolUser, count: number): void {
    this.#held.set(user, (this.#held.get(user) ?? 0) + count)
    this.#heldBytes += count
    for (const oldest of this.#held.keys()) {
      if (this.#heldBytes <= this.#limitBytes) return
      this.release(oldest)
      oldest.evicted()
    }
  }

  release(user: LoginPoolUser): void {
    this.#heldBytes -= this.#held.get(user) ?? 0
    this.#held.delete(user)
  }
}
