/**
 * The privilege passes from a stalled client to the next only while partial frames use less than
 * this fraction of the limit.
 */
const stalledFramesShare = 7 / 8
/**
 * While complete frames use less than this fraction of the limit, they may all be long polls, which
 * hold their memory for a long time. A client is then allowed to finish its partial frame even
 * though the budget is full.
 */
const longPollShare = 1 / 8
/**
 * Frames are preallocated only while partial frames stay within this fraction of the limit, so
 * bytes that were announced but never sent cannot exhaust the budget.
 */
const preallocationShare = 1 / 8

/**
 * Limits the request bytes that a node holds: partial frames, and complete ones that are queued or
 * being handled. Above the limit, connections stop reading until bytes are released, and then
 * resume in FIFO order.
 *
 * A partial frame releases no memory until it is complete, so a budget filled with partial frames
 * would deadlock. They may therefore use only half of the limit. Beyond that, one connection at a
 * time is privileged to finish its frame, as long as complete frames do not fill the rest.
 */
export class RequestBudget {
  readonly #limitBytes: number
  readonly #waiting = new Map<object, () => void>()
  #usedBytes = 0
  #completeBytes = 0
  #privileged: object | null = null
  #isResuming = false

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  get hasCapacity(): boolean {
    return this.#usedBytes < this.#limitBytes && this.#partialBytes < this.#limitBytes / 2
  }

  get #partialBytes(): number {
    return this.#usedBytes - this.#completeBytes
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0
  }

  mayRead(client: object): boolean {
    return this.hasCapacity || this.#privileged === client
  }

  mayPreallocate(count: number): boolean {
    return (
      this.#partialBytes + count <= this.#limitBytes * preallocationShare &&
      this.#usedBytes + count < this.#limitBytes
    )
  }

  isPrivileged(client: object): boolean {
    return this.#privileged === client
  }

  /**
   * Passes the privilege from a stalled `client` to the next waiter, unless partial frames already
   * use too much memory.
   */
  yieldPrivilege(client: object): void {
    if (this.#privileged === client && this.#partialBytes < this.#limitBytes * stalledFramesShare) {
      this.remove(client)
    }
  }

  acquire(count: number): void {
    this.#usedBytes += count
  }

  /** Records that `count` of the held bytes now form a complete frame of `client`. */
  onFrameComplete(client: object, count: number): void {
    this.#completeBytes += count
    if (this.#privileged === client) this.#privileged = null
  }

  /** Releases `count` bytes, of which `completeCount` belong to complete frames. */
  release(count: number, completeCount: number): void {
    this.#usedBytes -= count
    this.#completeBytes -= completeCount
    this.#resumeWaiters()
  }

  /** `resume` is called once, when `client` may read again. */
  wait(client: object, resume: () => void): void {
    this.#waiting.set(client, resume)
    this.#resumeWaiters()
  }

  /** Removes `client` from the wait queue, and revokes its privilege. */
  remove(client: object): void {
    this.#waiting.delete(client)
    if (this.#privileged === client) this.#privileged = null
    this.#resumeWaiters()
  }

  /**
   * Grants the privilege to the first waiter. Called periodically, so that partial frames make
   * progress even if long polls use more than `longPollShare`.
   */
  unblock(): void {
    const [first] = this.#waiting
    if (first === undefined || this.#privileged !== null) return
    if (this.#completeBytes >= this.#limitBytes) return
    this.#privileged = first[0]
    this.#waiting.delete(first[0])
    first[1]()
  }

  /**
   * Resumes waiting clients. It guards against re-entry: a resumed client calls back into this
   * budget, so the stack would grow with each waiter.
   */
  #resumeWaiters(): void {
    if (this.#isResuming) return
    this.#isResuming = true
    while (this.#waiting.size > 0) {
      const [client, resume] = this.#waiting.entries().next().value as [object, () => void]
      if (!this.hasCapacity) {
        const isFull = this.#usedBytes >= this.#limitBytes
        if (this.#privileged !== null) break
        if (isFull && this.#completeBytes >= this.#limitBytes * longPollShare) break
        this.#privileged = client
      }
      this.#waiting.delete(client)
      resume()
    }
    this.#isResuming = false
  }
}
