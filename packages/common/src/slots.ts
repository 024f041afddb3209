/** A FIFO semaphore that limits the number of concurrent tasks. */
export class Slots {
  #free: number
  /** A queue built from two stacks, because `shift` is O(n) on a long array. */
  #inbox: (() => void)[] = []
  #outbox: (() => void)[] = []

  constructor(count: number) {
    this.#free = count
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    const wait = this.take()
    if (wait !== null) await wait
    try {
      return await work()
    } finally {
      this.release()
    }
  }

  /** Acquires a slot. Returns null if one was free, and otherwise a promise to wait on. */
  take(): Promise<void> | null {
    if (this.#free === 0) return new Promise(resolve => this.#inbox.push(resolve))
    this.#free--
    return null
  }

  release(): void {
    if (this.#outbox.length === 0 && this.#inbox.length > 0) {
      this.#outbox = this.#inbox.reverse()
      this.#inbox = []
    }
    const next = this.#outbox.pop()
    if (next === undefined) this.#free++
    else next()
  }
}
