/** Runs a limited number of tasks at a time. The others wait, in the order in which they came. */
export class Slots {
  #free: number
  /** New tasks join one stack and leave from the other, because `shift` moves the whole of a long array. */
  #arrived: (() => void)[] = []
  #leaving: (() => void)[] = []

  constructor(count: number) {
    this.#free = count
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    const wait = this.take()
    if (wait !== null) await wait
    try {
      return await work()
    } finally {
      this.giveBack()
    }
  }

  /** Returns null if the caller has a slot at once, and otherwise a promise of one. */
  take(): Promise<void> | null {
    if (this.#free === 0) return new Promise(go => this.#arrived.push(go))
    this.#free--
    return null
  }

  giveBack(): void {
    if (this.#leaving.length === 0 && this.#arrived.length > 0) {
      this.#leaving = this.#arrived.reverse()
      this.#arrived = []
    }
    const next = this.#leaving.pop()
    if (next === undefined) this.#free++
    else next()
  }
}
