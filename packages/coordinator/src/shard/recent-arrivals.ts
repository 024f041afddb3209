/** An entry is kept for at least this long after its last use. */
const generationMs = 60_000

/**
 * Remembers something about the recent requests for each key, so that a shard can recognize a
 * request that later ones have overtaken. Times are on the node's monotonic clock.
 */
export class RecentArrivals<Value> {
  #current = new Map<string, Value>()
  #previous = new Map<string, Value>()
  #generationStartMs = -Infinity
  #latestMs = -Infinity
  #previousLatestMs = -Infinity
  #forgottenMs = -Infinity

  /** If false, no recorded request arrived later, and no key has to be checked. */
  hasAnyAfter(arrivedMs: number): boolean {
    return arrivedMs < this.#latestMs
  }

  /** Returns whether the entry of a request that arrived later may have been dropped. */
  hasForgottenAfter(arrivedMs: number): boolean {
    return arrivedMs < this.#forgottenMs
  }

  get(key: string): Value | undefined {
    return this.#current.get(key) ?? this.#previous.get(key)
  }

  /** Returns the key's entries in the current generation and in the previous one. */
  generationsOf(key: string): readonly [Value | undefined, Value | undefined] {
    return [this.#current.get(key), this.#previous.get(key)]
  }

  /** Records an arrival, and returns the key's entry in the current generation to be updated. */
  currentOf(key: string, arrivedMs: number, create: () => Value): Value {
    this.#onArrival(arrivedMs)
    let value = this.#current.get(key)
    if (value === undefined) this.#current.set(key, (value = create()))
    return value
  }

  set(key: string, value: Value, arrivedMs: number): void {
    this.#onArrival(arrivedMs)
    this.#current.set(key, value)
  }

  #onArrival(arrivedMs: number): void {
    if (arrivedMs - this.#generationStartMs >= generationMs) {
      this.#forgottenMs = this.#previousLatestMs
      this.#previousLatestMs = this.#latestMs
      this.#previous = this.#current
      this.#current = new Map()
      this.#generationStartMs = arrivedMs
    }
    this.#latestMs = Math.max(this.#latestMs, arrivedMs)
  }
}
