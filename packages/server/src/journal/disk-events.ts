import type { Clock, DiskFacts, DiskState, EventId, NodeId, EmitEvent } from '@trimaran/common'

/** Emits events as a disk fills up and is freed. Each event names the previous one as its cause. */
export class DiskEvents {
  readonly #options: { readonly nodeId: NodeId; readonly clock: Clock; readonly emit: EmitEvent }
  /** The latest `disk.low` or `disk.full` event; null while the disk has ample free space. */
  #cause: EventId | null = null
  /**
   * The next `disk.low` is emitted when free space falls below this multiple of the reserve
   * (`disk.reserve.bytes`): first 4, then 2, then 0 for never.
   */
  #nextThreshold = lowThresholdInReserves
  /** The earlier measurement from which the time until the disk is full is extrapolated. */
  #lastMeasurement: { readonly atMs: number; readonly usableBytes: number } | null = null
  #isLow = false

  constructor(options: {
    readonly nodeId: NodeId
    readonly clock: Clock
    readonly emit: EmitEvent
  }) {
    this.#options = options
  }

  stateChanged(state: DiskState, sizes: DiskFacts): void {
    const { nodeId, emit } = this.#options
    const common = { about: { nodes: [nodeId] }, cause: this.#cause }
    this.#isLow = false
    this.#nextThreshold = 0
    const hasFreeSpace = state === 'hasRoom'
    if (hasFreeSpace) {
      emit({ ...common, kind: 'disk.freed', facts: { ...sizes, was: 'full' } })
      this.#cause = null
    } else this.#cause = emit({ ...common, kind: 'disk.full', facts: { ...sizes, state } })
  }

  /**
   * Handles a free space check of a disk that is not full. A threshold is rearmed at 1.5 times its
   * value, to avoid flapping.
   */
  onSpaceChecked(sizes: DiskFacts): void {
    const { totalBytes, usableBytes, reserveBytes } = sizes
    if (totalBytes === null || usableBytes === null || !reserveBytes) return
    const { nodeId, clock, emit } = this.#options
    const common = { about: { nodes: [nodeId] }, cause: this.#cause }
    // On a small volume, four times the reserve is more than a quarter of its size, which is too
    // early to warn. Start at twice the reserve there.
    const firstThreshold =
      lowThresholdInReserves * reserveBytes > totalBytes / 4 ? 2 : lowThresholdInReserves
    const reserves = usableBytes / reserveBytes
    const now = { atMs: clock.monotonicMs(), usableBytes }
    if (reserves >= 1.5 * firstThreshold) {
      if (this.#isLow) emit({ ...common, kind: 'disk.freed', facts: { ...sizes, was: 'low' } })
      this.#isLow = false
      this.#cause = null
      this.#lastMeasurement = now
      this.#nextThreshold = firstThreshold
    } else if (reserves < Math.min(this.#nextThreshold, firstThreshold)) {
      const facts = { ...sizes, fullInMs: this.#fullInMs(now.atMs, usableBytes, reserveBytes) }
      this.#cause = emit({ ...common, kind: 'disk.low', facts })
      this.#isLow = true
      this.#lastMeasurement = now
      this.#nextThreshold = reserves < 2 ? 0 : 2
    } else if (reserves >= 3) this.#nextThreshold = Math.max(this.#nextThreshold, 2)
  }

  #fullInMs(nowMs: number, usableBytes: number, reserveBytes: number): number | null {
    if (this.#lastMeasurement === null || this.#lastMeasurement.usableBytes <= usableBytes)
      return null
    const msPerByte =
      (nowMs - this.#lastMeasurement.atMs) / (this.#lastMeasurement.usableBytes - usableBytes)
    return Math.max(0, Math.round((usableBytes - reserveBytes) * msPerByte))
  }
}

/** The first `disk.low` threshold, as a multiple of the reserve: 2 GiB on a large volume. */
const lowThresholdInReserves = 4
