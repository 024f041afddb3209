/** A FIFO semaphore that limits the number of concurrent tasks. */
export class Semaphore {
  #availablePermits: number
  /** A queue built from two stacks, because `shift` is O(n) on a long array. */
  #newWaiters: (() => void)[] = []
  #oldestWaiters: (() => void)[] = []

  constructor(count: number) {
    this.#availablePermits = count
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
    if (this.#availablePermits === 0) return new Promise(resolve => this.#newWaiters.push(resolve))
    this.#availablePermits--
    return null
  }

  release(): void {
    if (this.#oldestWaiters.length === 0 && this.#newWaiters.length > 0) {
      this.#oldestWaiters = this.#newWaiters.reverse()
      this.#newWaiters = []
    }
    const next = this.#oldestWaiters.pop()
    if (next === undefined) this.#availablePermits++
    else next()
  }
}
