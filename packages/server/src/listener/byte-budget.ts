/**
 * Limits the bytes of requests that a node holds: frames being received and frames being handled. Above the limit
 * connections stop reading until bytes are released, and the one that has waited longest goes on first. If all held
 * bytes belong to unfinished frames, none would ever be released. Then the connection that has waited longest may
 * finish its frame above the limit, as the only one.
 */
export class ByteBudget {
  readonly #limitBytes: number
  readonly #waiting = new Map<object, () => void>()
  #heldBytes = 0
  #handling = 0
  #privileged: object | null = null

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  mayRead(client: object): boolean {
    return this.#heldBytes < this.#limitBytes || this.#privileged === client
  }

  isPrivileged(client: object): boolean {
    return this.#privileged === client
  }

  hold(count: number): void {
    this.#heldBytes += count
  }

  release(count: number): void {
    this.#heldBytes -= count
    this.#admit()
  }

  /** `client` has received a whole frame. Its bytes are released when it has been handled. */
  handling(client: object): void {
    this.#handling++
    if (this.#privileged === client) this.#privileged = null
  }

  handled(): void {
    this.#handling--
    this.#admit()
  }

  /** `resume` is called once, when `client` may read again. */
  wait(client: object, resume: () => void): void {
    this.#waiting.set(client, resume)
    this.#admit()
  }

  leave(client: object): void {
    this.#waiting.delete(client)
    if (this.#privileged === client) this.#privileged = null
    this.#admit()
  }

  #admit(): void {
    while (this.#waiting.size > 0) {
      const [client, resume] = this.#waiting.entries().next().value as [object, () => void]
      if (this.#heldBytes >= this.#limitBytes) {
        if (this.#handling > 0 || this.#privileged !== null) return
        this.#privileged = client
      }
      this.#waiting.delete(client)
      resume()
    }
  }
}

/**
 * Limits the bytes of responses that clients have not read yet. Above the limit, requests whose responses may be large
 * wait until clients have read some. Each waiter is called once.
 */
export class UnreadBudget {
  readonly #limitBytes: number
  readonly #waiting = new Map<object, () => void>()
  #heldBytes = 0

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  get hasRoom(): boolean {
    return this.#heldBytes < this.#limitBytes
  }

  hold(count: number): void {
    this.#heldBytes += count
  }

  release(count: number): void {
    this.#heldBytes -= count
    while (this.hasRoom && this.#waiting.size > 0) {
      const [client, resume] = this.#waiting.entries().next().value as [object, () => void]
      this.#waiting.delete(client)
      resume()
    }
  }

  wait(client: object, resume: () => void): void {
    this.#waiting.set(client, resume)
  }

  leave(client: object): void {
    this.#waiting.delete(client)
  }
}
