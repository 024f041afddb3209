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
    const second = this.#forgetOld(nowMs)
    this.#bySecond.set(second, Math.max(value, this.#bySecond.get(second) ?? 0))
  }

  /** Returns 0 if nothing was recorded in the window. */
  at(nowMs: number): number {
    this.#forgetOld(nowMs)
    return Math.max(0, ...this.#bySecond.values())
  }

  /** Returns the current second. */
  #forgetOld(nowMs: number): number {
    const present = Math.floor(nowMs / msPerSecond)
    for (const second of this.#bySecond.keys()) {
      if (second >= present - this.#windowSeconds) break
      this.#bySecond.delete(second)
    }
    return present
  }
}
