import { TokenBucket } from '@trimaran/common'

/** The time constant of the exponentially decaying averages. */
const averageMs = 10_000

/** The token bucket of the clients that share a quota, with moving averages for metrics. */
export class ClientBucket extends TokenBucket {
  /**
   * Identifies the clients that share this bucket. Null for the overflow bucket, which further
   * clients share once there are too many buckets.
   */
  readonly key: string | null
  lastUsedMs = -Infinity
  #amount = 0
  #throttleMs = 0
  #requestCount = 0

  constructor(key: string | null, perSecond: number, burst: number, nowMs: number) {
    super(perSecond, burst, nowMs)
    this.key = key
  }

  recordUsage(amount: number, throttleMs: number, nowMs: number): void {
    const decay = this.#decayFactor(nowMs)
    this.#amount = this.#amount * decay + amount
    this.#throttleMs = this.#throttleMs * decay + throttleMs
    this.#requestCount = this.#requestCount * decay + 1
    this.lastUsedMs = nowMs
  }

  amountPerSecond(nowMs: number): number {
    return (this.#amount * this.#decayFactor(nowMs) * 1000) / averageMs
  }

  /** The average throttle time per request. */
  get throttleMs(): number {
    return this.#requestCount === 0 ? 0 : this.#throttleMs / this.#requestCount
  }

  #decayFactor(nowMs: number): number {
    return Math.exp((this.lastUsedMs - nowMs) / averageMs)
  }
}
