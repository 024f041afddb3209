/** Counters over a sliding window, and a table of a fixed size that keeps the busiest of them. */

/** The window is the current interval and the two before it, so it covers 10 to 15 s. */
export const intervalMs = 5000
export const intervalCount = 3

export const counters = {
  produceBytes: 0,
  produceRecords: 1,
  produceRequests: 2,
  fetchBytes: 3,
  fetchRequests: 4,
  /** These count a request only for its first topic, so they can be added up over topics. */
  uniqueProduceRequests: 5,
  uniqueFetchRequests: 6,
  /** Decides which meter is evicted. It must be the last counter, because `reset` keeps it. */
  weight: 7,
} as const
type Counter = (typeof counters)[keyof typeof counters]
const counterCount = counters.weight + 1

/** A request weighs as much as this many bytes, so that a client that only polls is kept too. */
const requestWeight = 1000

/** Time is given as the number of the current interval, which never decreases. */
export class Meter {
  /** A ring with the counters of each interval. */
  readonly #counts: number[] = Array.from({ length: intervalCount * counterCount }, () => 0)
  #interval = 0
  #offset = 0
  /**
   * The counts that are not in the ring yet. With thousands of partitions, the ring would cost each
   * batch two more cache misses.
   */
  #produceBytes = 0
  #produceRecords = 0
  #produceRequests = 0
  #fetchBytes = 0
  #fetchRequests = 0

  addProduce(interval: number, requestCount: number, bytes: number, recordCount: number): void {
    if (interval > this.#interval) this.#advance(interval)
    this.#produceBytes += bytes
    this.#produceRecords += recordCount
    this.#produceRequests += requestCount
  }

  addFetch(interval: number, requestCount: number, bytes: number): void {
    if (interval > this.#interval) this.#advance(interval)
    this.#fetchBytes += bytes
    this.#fetchRequests += requestCount
  }

  addOne(interval: number, counter: Counter): void {
    if (interval > this.#interval) this.#advance(interval)
    this.#add(counter, 1)
  }

  /** Returns a counter's total over the window. */
  total(interval: number, counter: Counter): number {
    this.#advance(interval)
    let total = 0
    for (let index: number = counter; index < this.#counts.length; index += counterCount)
      total += this.#counts[index] as number
    return total
  }

  /** Clears every counter except the weight. */
  reset(): void {
    this.#flush()
    for (let offset = 0; offset < this.#counts.length; offset += counterCount)
      this.#counts.fill(0, offset, offset + counters.weight)
  }

  #add(counter: Counter, amount: number): void {
    const index = this.#offset + counter
    this.#counts[index] = (this.#counts[index] as number) + amount
  }

  #flush(): void {
    const requestCount = this.#produceRequests + this.#fetchRequests
    this.#add(counters.weight, this.#produceBytes + this.#fetchBytes + requestCount * requestWeight)
    this.#add(counters.produceBytes, this.#produceBytes)
    this.#add(counters.produceRecords, this.#produceRecords)
    this.#add(counters.produceRequests, this.#produceRequests)
    this.#add(counters.fetchBytes, this.#fetchBytes)
    this.#add(counters.fetchRequests, this.#fetchRequests)
    this.#produceBytes = this.#produceRecords = this.#produceRequests = 0
    this.#fetchBytes = this.#fetchRequests = 0
  }

  #advance(interval: number): void {
    this.#flush()
    if (interval <= this.#interval) return
    const firstCleared = Math.max(this.#interval + 1, interval - intervalCount + 1)
    for (let each = firstCleared; each <= interval; each++) {
      this.#offset = (each % intervalCount) * counterCount
      this.#counts.fill(0, this.#offset, this.#offset + counterCount)
    }
    this.#interval = interval
  }
}

/** Comparing a few meters instead of all keeps the cost of an eviction constant. */
const evictionCandidateCount = 8

/**
 * When the table is full, a new key takes over a light meter and inherits its weight, as in the
 * Space-Saving algorithm. Without that weight, a heavy client with small requests would always be
 * the lightest entry, and be evicted before it could catch up. The other counters start at 0, so a
 * reported rate is never too high.
 */
export class MeterTable<M extends Meter> {
  readonly meters: M[] = []
  readonly #sizeMax: number
  readonly #create: () => M
  #position = 0
  #evictedInterval = -Infinity
  #searchInterval = 0
  /** The number of meters that `claimIdle` has examined in that interval. */
  #searchedCount = 0

  constructor(sizeMax: number, create: () => M) {
    this.#sizeMax = sizeMax
    this.#create = create
  }

  /** True if counts that belong to the window may have been discarded. */
  hasEvicted(interval: number): boolean {
    return interval - this.#evictedInterval < intervalCount
  }

  /** Like `claim`, but returns null instead of evicting a meter that is in use. */
  claimIdle(interval: number): M | null {
    const { meters } = this
    if (meters.length < this.#sizeMax) return this.claim(interval)
    if (interval > this.#searchInterval) {
      this.#searchInterval = interval
      this.#searchedCount = 0
    }
    // Meters become idle only when an interval ends, so one pass in each interval finds them all.
    const endCount = Math.min(this.#searchedCount + evictionCandidateCount, meters.length)
    while (this.#searchedCount < endCount) {
      const candidate = meters[this.#searchedCount++] as M
      if (candidate.total(interval, counters.weight) === 0) return candidate
    }
    this.#evictedInterval = interval
    return null
  }

  /** Returns a meter for a new key. The caller must remove it from its previous key. */
  claim(interval: number): M {
    const { meters } = this
    let lightest: M | undefined
    let lowestWeight = Infinity
    for (let left = Math.min(evictionCandidateCount, meters.length); left > 0; left--) {
      this.#position = (this.#position + 1) % meters.length
      const candidate = meters[this.#position] as M
      const weight = candidate.total(interval, counters.weight)
      // Reusing idle meters keeps the table small while short-lived clients come and go.
      if (weight === 0) return candidate
      if (weight >= lowestWeight) continue
      lightest = candidate
      lowestWeight = weight
    }
    if (lightest === undefined || meters.length < this.#sizeMax)
      return meters[meters.push(this.#create()) - 1] as M
    this.#evictedInterval = interval
    lightest.reset()
    return lightest
  }
}
