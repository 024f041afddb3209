/** A FIFO semaphore that limits the number of concurrent tasks. */
export class Semaphore {
  readonly #limit: () => number
  #heldCount = 0
  /** A queue built from two stacks, because `shift` is O(n) on a long array. */
  #newWaiters: (() => void)[] = []
  #oldestWaiters: (() => void)[] = []

  /** A limit that changes takes effect at the next `acquire` or `release`. */
  constructor(limit: number | (() => number)) {
    this.#limit = typeof limit === 'number' ? () => limit : limit
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    const wait = this.acquire()
    if (wait !== null) await wait
    try {
      return await work()
    } finally {
      this.release()
    }
  }

  /** Acquires a permit. Returns null if one was free, and otherwise a promise to wait on. */
  acquire(): Promise<void> | null {
    if (!this.#admitWaiters()) return new Promise(resolve => this.#newWaiters.push(resolve))
    this.#heldCount++
    return null
  }

  release(): void {
    this.#heldCount--
    this.#admitWaiters()
  }

  /** Returns true if a permit is left. */
  #admitWaiters(): boolean {
    for (const limit = this.#limit(); this.#heldCount < limit; this.#heldCount++) {
      if (this.#oldestWaiters.length === 0 && this.#newWaiters.length > 0) {
        this.#oldestWaiters = this.#newWaiters.reverse()
        this.#newWaiters = []
      }
      const next = this.#oldestWaiters.pop()
      if (next === undefined) return true
      next()
    }
    return false
  }
}
