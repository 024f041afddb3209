/**
 * Holds a flow to a rate. Tokens come in at `perSecond` and pile up to `burst`. A caller may take more than there is,
 * and then waits until the debt is paid, so that a request never has to be cut to fit.
 */
export class TokenBucket {
  #perSecond: number
  #burst: number
  #tokens: number
  #atMs: number

  constructor(perSecond: number, burst: number, nowMs: number) {
    this.#perSecond = perSecond
    this.#burst = burst
    this.#tokens = burst
    this.#atMs = nowMs
  }

  get perSecond(): number {
    return this.#perSecond
  }

  /** The debt stays, so that a change of the rate is no way around it. */
  setRate(perSecond: number, burst: number, nowMs: number): void {
    this.#refill(nowMs)
    this.#perSecond = perSecond
    this.#burst = burst
  }

  /** A negative amount gives tokens back. What goes beyond `debtMax` is forgiven. */
  take(amount: number, nowMs: number, debtMax = Infinity): void {
    this.#refill(nowMs)
    this.#tokens = Math.max(this.#tokens - amount, -debtMax)
  }

  /** The whole milliseconds until the bucket has this many tokens. At a rate of 0 that may be Infinity. */
  waitMs(nowMs: number, tokens = 0): number {
    this.#refill(nowMs)
    const lacking = tokens - this.#tokens
    return lacking <= 0 ? 0 : Math.ceil((lacking * 1000) / this.#perSecond)
  }

  /** A full bucket is as good as a new one, and can be dropped. */
  isFull(nowMs: number): boolean {
    return this.waitMs(nowMs, this.#burst) === 0
  }

  #refill(nowMs: number): void {
    const gained = (Math.max(0, nowMs - this.#atMs) * this.#perSecond) / 1000
    this.#tokens = Math.min(this.#burst, this.#tokens + gained)
    this.#atMs = Math.max(this.#atMs, nowMs)
  }
}

/** Clients invent the keys. A bucket and its key take some 300 bytes, so these are 3 MB. */
export const bucketsMax = 10_000
/** Looking through all buckets takes a fraction of a millisecond, so a flood of keys may cause it only this often. */
const sweepIntervalMs = 1_000

/**
 * Buckets by key, of which there are at most `bucketsMax`, and one for each `sharedKey`. Full buckets make room. If none
 * is full, a new key gets the bucket of its `sharedKey`, which must not be something that a client can invent.
 */
export class TokenBuckets<B extends TokenBucket = TokenBucket> {
  readonly #buckets = new Map<string, B>()
  readonly #shared = new Map<string, B>()
  #sweptMs = -Infinity

  get size(): number {
    return this.#buckets.size + this.#shared.size
  }

  values(): B[] {
    return [...this.#buckets.values(), ...this.#shared.values()]
  }

  get(key: string, sharedKey: string, nowMs: number, make: (isShared: boolean) => B): B {
    const own = this.#buckets.get(key)
    if (own !== undefined) return own
    if (this.#buckets.size >= bucketsMax && nowMs - this.#sweptMs >= sweepIntervalMs)
      this.#sweep(nowMs)
    const isShared = this.#buckets.size >= bucketsMax
    const bucket = (isShared ? this.#shared.get(sharedKey) : undefined) ?? make(isShared)
    if (isShared) this.#shared.set(sharedKey, bucket)
    else this.#buckets.set(key, bucket)
    return bucket
  }

  #sweep(nowMs: number): void {
    this.#sweptMs = nowMs
    for (const buckets of [this.#buckets, this.#shared])
      for (const [key, bucket] of buckets) if (bucket.isFull(nowMs)) buckets.delete(key)
  }
}
