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
    if (this.#free > 0) this.#free--
    else await new Promise<void>(go => this.#arrived.push(go))
    try {
      return await work()
    } finally {
      if (this.#leaving.length === 0 && this.#arrived.length > 0) {
        this.#leaving = this.#arrived.reverse()
        this.#arrived = []
      }
      const next = this.#leaving.pop()
      if (next === undefined) this.#free++
      else next()
    }
  }
}
