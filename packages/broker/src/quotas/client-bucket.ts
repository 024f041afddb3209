import { TokenBucket } from '@trimaran/common'

/** The averages of a bucket forget with this time constant. */
const averageMs = 10_000

/** The bucket of the clients that share a quota, with the averages that metrics show of them. */
export class ClientBucket extends TokenBucket {
  /** The `bucketKey` of its quota, or null if it takes those that found no room. */
  readonly key: string | null
  usedMs = -Infinity
  #amount = 0
  #throttleMs = 0
  #requestCount = 0

  constructor(key: string | null, perSecond: number, burst: number, nowMs: number) {
    super(perSecond, burst, nowMs)
    this.key = key
  }

  note(amount: number, throttleMs: number, nowMs: number): void {
    const kept = this.#kept(nowMs)
    this.#amount = this.#amount * kept + amount
    this.#throttleMs = this.#throttleMs * kept + throttleMs
    this.#requestCount = this.#requestCount * kept + 1
    this.usedMs = nowMs
  }

  amountPerSecond(nowMs: number): number {
    return (this.#amount * this.#kept(nowMs) * 1000) / averageMs
  }

  /** The average of a request. */
  get throttleMs(): number {
    return this.#requestCount === 0 ? 0 : this.#throttleMs / this.#requestCount
  }

  #kept(nowMs: number): number {
    return Math.exp((this.usedMs - nowMs) / averageMs)
  }
}
