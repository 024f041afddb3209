const msPerSecond = 1000

/** The maximum over a sliding window of seconds. It stores one number per second. */
export class RecentMax {
  readonly #windowSeconds: number
  /** Oldest second first, because a Map keeps insertion order. */
  readonly #bySecond = new Map<number, number>()

  constructor(windowSeconds: number) {
    this.#windowSeconds = windowSeconds
  }

  record(value: number, nowMs: number): void {
    const second = this.#evictExpired(nowMs)
    this.#bySecond.set(second, Math.max(value, this.#bySecond.get(second) ?? 0))
  }

  /** Returns 0 if nothing was recorded in the window. */
  maxAt(nowMs: number): number {
    this.#evictExpired(nowMs)
    return Math.max(0, ...this.#bySecond.values())
  }

  /** Returns the current second. */
  #evictExpired(nowMs: number): number {
    const currentSecond = Math.floor(nowMs / msPerSecond)
    for (const second of this.#bySecond.keys()) {
      if (second >= currentSecond - this.#windowSeconds) break
      this.#bySecond.delete(second)
    }
    return currentSecond
  }
}
