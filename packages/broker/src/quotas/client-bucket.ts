import { TokenBucket } from '@trimaran/common'

/** The time constant of the exponentially decaying averages. */
const averageMs = 10_000

/** The token bucket of the clients that share a quota, with moving averages for metrics. */
export class ClientBucket extends TokenBucket {
  /** The quota's `bucketKey`, or null for the shared overflow bucket. */
  readonly key: string | null
  usedMs = -Infinity
  #amount = 0
  #throttleMs = 0
  #requestCount = 0

  constructor(key: string | null, perSecond: number, burst: number, nowMs: number) {
    super(perSecond, burst, nowMs)
    this.key = key
  }

  recordUsage(amount: number, throttleMs: number, nowMs: number): void {
    const kept = this.#kept(nowMs)
    this.#amount = this.#amount * kept + amount
    this.#throttleMs = this.#throttleMs * kept + throttleMs
    this.#requestCount = this.#requestCount * kept + 1
    this.usedMs = nowMs
  }

  amountPerSecond(nowMs: number): number {
    return (this.#amount * this.#kept(nowMs) * 1000) / averageMs
  }

  /** The average throttle time per request. */
  get throttleMs(): number {
    return this.#requestCount === 0 ? 0 : this.#throttleMs / this.#requestCount
  }

  #kept(nowMs: number): number {
    return Math.exp((this.usedMs - nowMs) / averageMs)
  }
}
