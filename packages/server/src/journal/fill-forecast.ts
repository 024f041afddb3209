/** Matches the slowest free space check. */
const sampleIntervalMs = 5_000
/**
 * A trend is extrapolated to at most this multiple of its duration. A burst that takes less than a
 * fifth of the free space is therefore never reported, however fast it is.
 */
const extrapolationMax = 4
/** From 90 minutes, which predicts six hours, down to 42 seconds. */
const windowsMs = Array.from({ length: 8 }, (_, halvings) => 5_400_000 / 2 ** halvings)
/** A trend must hold in each of this many parts of its window. */
const partsPerWindow = 3
const historyMs = (5_400_000 * (partsPerWindow + 1)) / partsPerWindow
/** Free space that grows by this factor has recovered. Smaller cycles never look like a trend. */
const recoveryFactor = 1 + 1 / extrapolationMax
/** Covers retention that deletes once a day. */
const recoveryMemoryMs = 48 * 3_600_000

interface Sample {
  readonly atMs: number
  readonly bytes: number
}

/**
 * Predicts when a disk will be full from the history of its free space. Retention makes that a
 * sawtooth, so the trend is that of the lowest points.
 */
export class FillForecast {
  /** Null unless the disk is steadily filling up. */
  fullInMs: number | null = null
  readonly #samples: Sample[] = []
  /** The least free space since the last recovery. */
  #lowestBytes = Infinity
  /** The free space when the current forecast started. */
  #startBytes = 0
  #recovery: (Sample & { readonly troughBytes: number }) | null = null

  /** `bytes` is the free space above the reserve. */
  add(nowMs: number, bytes: number): void {
    const samples = this.#samples
    if (nowMs - (samples.at(-1)?.atMs ?? -Infinity) < sampleIntervalMs * 0.9) return
    samples.push({ atMs: nowMs, bytes })
    while ((samples[0]?.atMs ?? nowMs) < nowMs - historyMs) samples.shift()
    this.#trackRecovery(nowMs, bytes)
    // The low points would otherwise keep a forecast alive for a part of the longest window.
    if (this.#recovery?.atMs === nowMs && bytes > this.#startBytes) this.fullInMs = null
    const wasFilling = this.fullInMs !== null
    if (!wasFilling) this.#startBytes = bytes
    if (!wasFilling && this.#isWithinCycle(bytes)) return
    // A trend must weaken by half to end, so that the forecast does not flap.
    const factor = extrapolationMax * (wasFilling ? 2 : 1)
    const estimates = windowsMs.flatMap(windowMs => {
      const inMs = bytes / this.#bytesPerMs(nowMs, windowMs)
      return inMs <= factor * windowMs ? inMs : []
    })
    this.fullInMs = estimates.length === 0 ? null : Math.round(Math.min(...estimates))
  }

  #trackRecovery(nowMs: number, bytes: number): void {
    if (this.#recovery !== null && nowMs - this.#recovery.atMs > recoveryMemoryMs)
      this.#recovery = null
    if (bytes > this.#lowestBytes * recoveryFactor) {
      const troughBytes = Math.min(this.#lowestBytes, this.#recovery?.troughBytes ?? Infinity)
      this.#recovery = { atMs: nowMs, bytes, troughBytes }
      this.#lowestBytes = bytes
    } else this.#lowestBytes = Math.min(this.#lowestBytes, bytes)
  }

  /**
   * True if the disk has recently recovered from about this level. An operator may have freed that
   * space by hand, so the last quarter never counts as part of a cycle.
   */
  #isWithinCycle(bytes: number): boolean {
    const recovery = this.#recovery
    return recovery !== null && bytes > Math.max(0.9 * recovery.troughBytes, recovery.bytes / 4)
  }

  /** Returns the slowest rate at which the minimum fell from one part to the next, or zero. */
  #bytesPerMs(nowMs: number, windowMs: number): number {
    const partMs = windowMs / partsPerWindow
    // The newest part is first. One more part precedes the window, as its baseline.
    const minima = Array<Sample | undefined>(partsPerWindow + 1)
    for (const sample of this.#samples.toReversed()) {
      const part = Math.floor((nowMs - sample.atMs) / partMs)
      if (part > partsPerWindow) break
      if (sample.bytes < (minima[part]?.bytes ?? Infinity)) minima[part] = sample
    }
    let rate = Infinity
    for (let part = 0; part < partsPerWindow; part++) {
      const [later, earlier] = [minima[part], minima[part + 1]]
      if (later === undefined || earlier === undefined) return 0
      const elapsedMs = Math.max(later.atMs - earlier.atMs, partMs)
      rate = Math.min(rate, (earlier.bytes - later.bytes) / elapsedMs)
    }
    return Math.max(rate, 0)
  }
}
