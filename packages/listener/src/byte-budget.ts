/** Unfinished frames may take this share of the limit if their clients have fallen silent. */
const passOnShare = 7 / 8
/** Whole frames of up to this share may be long polls, so no unfinished frame waits for their release. */
const parkedShare = 1 / 8

/**
 * Limits the bytes of requests that a node holds: unfinished frames, and whole ones that wait or are being handled.
 * Above the limit connections stop reading until bytes are released, and the one that has waited longest goes on first.
 *
 * Unfinished frames release nothing, so they may take only half of the limit. From there on one connection at a time is
 * privileged to finish its frame, as long as whole frames do not fill the rest.
 */
export class ByteBudget {
  readonly #limitBytes: number
  readonly #waiting = new Map<object, () => void>()
  #heldBytes = 0
  #wholeBytes = 0
  #privileged: object | null = null
  #isAdmitting = false

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  get hasRoom(): boolean {
    return this.#heldBytes < this.#limitBytes && this.#unfinishedBytes < this.#limitBytes / 2
  }

  get #unfinishedBytes(): number {
    return this.#heldBytes - this.#wholeBytes
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0
  }

  mayRead(client: object): boolean {
    return this.hasRoom || this.#privileged === client
  }

  isPrivileged(client: object): boolean {
    return this.#privileged === client
  }

  /** `client` has the privilege and sends nothing. The next one gets it, unless such frames take too much already. */
  passOn(client: object): void {
    if (this.#privileged === client && this.#unfinishedBytes < this.#limitBytes * passOnShare) {
      this.leave(client)
    }
  }

  hold(count: number): void {
    this.#heldBytes += count
  }

  /** `count` of the held bytes have become a whole frame of `client`. */
  finished(client: object, count: number): void {
    this.#wholeBytes += count
    if (this.#privileged === client) this.#privileged = null
  }

  /** Releases `count` bytes, of which `wholeCount` belong to whole frames. */
  release(count: number, wholeCount: number): void {
    this.#heldBytes -= count
    this.#wholeBytes -= wholeCount
    this.#admit()
  }

  /** `resume` is called once, when `client` may read again. */
  wait(client: object, resume: () => void): void {
    this.#waiting.set(client, resume)
    this.#admit()
  }

  /** `client` neither waits nor needs the privilege any longer. */
  leave(client: object): void {
    this.#waiting.delete(client)
    if (this.#privileged === client) this.#privileged = null
    this.#admit()
  }

  /** Called now and then, so that unfinished frames get on even if long polls take more than `parkedShare`. */
  unblock(): void {
    const [first] = this.#waiting
    if (first === undefined || this.#privileged !== null) return
    if (this.#wholeBytes >= this.#limitBytes) return
    this.#privileged = first[0]
    this.#waiting.delete(first[0])
    first[1]()
  }

  /** A client that is resumed calls back into this budget, so the calls would nest as deep as there are waiters. */
  #admit(): void {
    if (this.#isAdmitting) return
    this.#isAdmitting = true
    while (this.#waiting.size > 0) {
      const [client, resume] = this.#waiting.entries().next().value as [object, () => void]
      if (!this.hasRoom) {
        const isFull = this.#heldBytes >= this.#limitBytes
        if (this.#privileged !== null) break
        if (isFull && this.#wholeBytes >= this.#limitBytes * parkedShare) break
        this.#privileged = client
      }
      this.#waiting.delete(client)
      resume()
    }
    this.#isAdmitting = false
  }
}
