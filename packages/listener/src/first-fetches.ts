/** While connections keep coming, a first fetch goes on after this many turns. */
const acceptsPerFetch = 16

/**
 * Lets the first fetches of new connections wait while further connections are being accepted. libuv accepts one in each
 * turn of the event loop, and a fetch of a backlog makes its turn last for milliseconds. Without this, a client that
 * connects behind a crowd of consumers is not even accepted before all of them have their records.
 */
export class FirstFetches {
  readonly #waiting = new Map<object, () => void>()
  #isTicking = false
  #hasAccepted = false
  #turnCount = 0

  get mustWait(): boolean {
    return this.#isTicking
  }

  accepted(): void {
    this.#hasAccepted = true
    if (this.#isTicking) return
    this.#isTicking = true
    setImmediate(this.#tick)
  }

  /** `resume` is called once, when it is the client's turn. Only call this if `mustWait`. */
  wait(client: object, resume: () => void): void {
    this.#waiting.set(client, resume)
  }

  leave(client: object): void {
    this.#waiting.delete(client)
  }

  readonly #tick = (): void => {
    const isBusy = this.#hasAccepted
    this.#hasAccepted = false
    const [first] = this.#waiting
    if (first !== undefined && (!isBusy || ++this.#turnCount >= acceptsPerFetch)) {
      this.#turnCount = 0
      this.#waiting.delete(first[0])
      first[1]()
    }
    this.#isTicking = isBusy || this.#waiting.size > 0
    if (this.#isTicking) setImmediate(this.#tick)
  }
}
