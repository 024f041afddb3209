const msPerSecond = 1000

/** The largest value of the last seconds. It keeps one number per second, however many values there are. */
export class RecentMax {
  readonly #windowSeconds: number
  /** The oldest second comes first, because a Map keeps the order of insertion. */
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

  /** Returns the present second. */
  #forgetOld(nowMs: number): number {
    const present = Math.floor(nowMs / msPerSecond)
    for (const second of this.#bySecond.keys()) {
      if (second >= present - this.#windowSeconds) break
      this.#bySecond.delete(second)
    }
    return present
  }
}
