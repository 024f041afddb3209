import { configLimits } from '../cluster/config-limits.ts'

/**
 * A rate limiter. Tokens accrue at `perSecond`, up to `burst`. A caller may overdraw and then waits
 * until the debt is repaid, so a request never has to be split.
 */
export class TokenBucket {
  #perSecond: number
  #burst: number
  #tokens: number
  #refilledAtMs: number
  #takenAtMs: number

  constructor(perSecond: number, burst: number, nowMs: number) {
    this.#perSecond = perSecond
    this.#burst = burst
    this.#tokens = burst
    this.#refilledAtMs = nowMs
    this.#takenAtMs = nowMs
  }

  get perSecond(): number {
    return this.#perSecond
  }

  /**
   * Changes the rate. A negative balance is kept, so that a rate change does not end throttling.
   */
  setRate(perSecond: number, burst: number, nowMs: number): void {
    this.#refill(nowMs)
    this.#perSecond = perSecond
    this.#burst = burst
  }

  /** A negative amount returns tokens. Debt is capped at `debtMax`. */
  take(amount: number, nowMs: number, debtMax = Infinity): void {
    this.#refill(nowMs)
    this.#tokens = Math.max(this.#tokens - amount, -debtMax)
    this.#takenAtMs = nowMs
  }

  /**
   * The whole milliseconds until the bucket has this many tokens. At a rate of 0 that may be
   * Infinity.
   */
  waitMs(nowMs: number, tokens = 0): number {
    this.#refill(nowMs)
    const deficit = tokens - this.#tokens
    return deficit <= 0 ? 0 : Math.ceil((deficit * 1000) / this.#perSecond)
  }

  /** A full bucket is equivalent to a new one, so it can be dropped. */
  isFull(nowMs: number): boolean {
    return this.waitMs(nowMs, this.#burst) === 0
  }

  idleMs(nowMs: number): number {
    return nowMs - this.#takenAtMs
  }

  #refill(nowMs: number): void {
    const accrued = (Math.max(0, nowMs - this.#refilledAtMs) * this.#perSecond) / 1000
    this.#tokens = Math.min(this.#burst, this.#tokens + accrued)
    this.#refilledAtMs = Math.max(this.#refilledAtMs, nowMs)
  }
}

/**
 * The maximum number of buckets in a `TokenBuckets`, whose keys are chosen by clients. At about 300
 * bytes each, this many take 3 MB.
 */
export const bucketsMax = 10_000
/**
 * The minimum interval between scans for evictable buckets. A scan takes a fraction of a
 * millisecond, which is too much to repeat for each new key.
 */
const sweepIntervalMs = 1_000
/** Below `bucketsMax`, a full bucket is kept for this long, because metrics report its usage. */
export const bucketExpiryMs = 5 * 60_000

/**
 * Token buckets by key, with bounded memory. A bucket that has refilled completely is equivalent to
 * a new one, so a new key evicts it if it has expired or if there are `bucketsMax` buckets. If none
 * can be evicted, a new key shares the overflow bucket of its `overflowKey`. There is one overflow
 * bucket per `overflowKey`, so clients must not be able to choose that key.
 */
export class TokenBuckets<B extends TokenBucket = TokenBucket> {
  readonly #buckets = new Map<string, B>()
  readonly #overflowBuckets = new Map<string, B>()
  #lastSweepMs = -Infinity

  get size(): number {
    return this.#buckets.size + this.#overflowBuckets.size
  }

  values(): B[] {
    return [...this.#buckets.values(), ...this.#overflowBuckets.values()]
  }

  get(key: string, overflowKey: string, nowMs: number, create: (isShared: boolean) => B): B {
    const existing = this.#buckets.get(key)
    if (existing !== undefined) return existing
    if (nowMs - this.#lastSweepMs >= sweepIntervalMs) this.#sweep(nowMs)
    const isShared = this.#buckets.size >= bucketsMax
    const bucket =
      (isShared ? this.#overflowBuckets.get(overflowKey) : undefined) ?? create(isShared)
    if (isShared) this.#overflowBuckets.set(overflowKey, bucket)
    else this.#buckets.set(key, bucket)
    return bucket
  }

  #sweep(nowMs: number): void {
    this.#lastSweepMs = nowMs
    const idleMsMin = this.#buckets.size >= bucketsMax ? 0 : bucketExpiryMs
    for (const buckets of [this.#buckets, this.#overflowBuckets])
      for (const [key, bucket] of buckets)
        if (bucket.idleMs(nowMs) >= idleMsMin && bucket.isFull(nowMs)) buckets.delete(key)
  }
}

/**
 * Returns the minimum time span over which Kafka measures a quota: all sample windows but one. An
 * idle client can therefore burst this many seconds' worth of its quota.
 */
export const spanSeconds = (windowCount: number, windowSeconds: number): number =>
  (Math.max(windowCount, configLimits.quotaWindowsMin) - 1) * windowSeconds
