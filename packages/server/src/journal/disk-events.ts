import type { Clock, DiskFacts, DiskState, EventId, NodeId, EmitEvent } from '@trimaran/common'
import { FillForecast } from './fill-forecast.ts'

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
  /** Free space has fallen below a threshold. */
  #isLow = false
  readonly #forecast = new FillForecast()
  /** The forecast that the latest `disk.low` announced, until it ends. */
  #announced: { readonly atMs: number; readonly fullInMs: number } | null = null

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
    this.#announced = null
    this.#nextThreshold = 0
    const hasFreeSpace = state === 'hasRoom'
    if (hasFreeSpace) {
      emit({ ...common, kind: 'disk.freed', facts: { ...sizes, was: 'full' } })
      this.#cause = null
    } else this.#cause = emit({ ...common, kind: 'disk.full', facts: { ...sizes, state } })
  }

  /** Handles a free space check of a disk that is not full. */
  onSpaceChecked(sizes: DiskFacts): void {
    const { totalBytes, usableBytes, reserveBytes } = sizes
    if (totalBytes === null || usableBytes === null || reserveBytes === null) return
    const { nodeId, clock, emit } = this.#options
    const common = { about: { nodes: [nodeId] }, cause: this.#cause }
    const nowMs = clock.monotonicMs()
    this.#forecast.add(nowMs, Math.max(0, usableBytes - reserveBytes))
    const forecastMs = this.#forecast.fullInMs
    const wasReported = this.#isLow || this.#announced !== null
    const crossing = this.#checkThresholds(nowMs, { totalBytes, usableBytes, reserveBytes })
    if (!this.#isLow && forecastMs === null) {
      if (wasReported) emit({ ...common, kind: 'disk.freed', facts: { ...sizes, was: 'low' } })
      this.#cause = this.#announced = null
    } else if (crossing !== null || this.#isAnnouncementOutdated(nowMs, forecastMs)) {
      const facts = { ...sizes, fullInMs: forecastMs ?? crossing?.fullInMs ?? null }
      this.#cause = emit({ ...common, kind: 'disk.low', facts })
      this.#announced = forecastMs === null ? null : { atMs: nowMs, fullInMs: forecastMs }
    }
  }

  /** True if the forecast has started, ended or halved, or the announced time is far too early. */
  #isAnnouncementOutdated(nowMs: number, forecastMs: number | null): boolean {
    const announced = this.#announced
    if (announced === null || forecastMs === null) return announced !== null || forecastMs !== null
    const remainingMs = announced.atMs + announced.fullInMs - nowMs
    return forecastMs < announced.fullInMs / 2 || forecastMs > 2 * Math.max(remainingMs, 5_000)
  }

  /**
   * Returns an estimate if free space has just fallen below a threshold. That also reports a disk
   * that fills too abruptly for a forecast. A threshold is rearmed at 1.5 times its value, to avoid
   * flapping.
   */
  #checkThresholds(
    nowMs: number,
    { totalBytes, usableBytes, reserveBytes }: Record<keyof DiskFacts, number>,
  ): { readonly fullInMs: number | null } | null {
    if (reserveBytes === 0) return null
    // On a small volume, four times the reserve is more than a quarter of its size, which is too
    // early to warn. Start at twice the reserve there.
    const firstThreshold =
      lowThresholdInReserves * reserveBytes > totalBytes / 4 ? 2 : lowThresholdInReserves
    const reserves = usableBytes / reserveBytes
    if (reserves >= 1.5 * firstThreshold) {
      this.#isLow = false
      this.#lastMeasurement = { atMs: nowMs, usableBytes }
      this.#nextThreshold = firstThreshold
    } else if (reserves < Math.min(this.#nextThreshold, firstThreshold)) {
      const fullInMs = this.#fullInMs(nowMs, usableBytes, reserveBytes)
      this.#isLow = true
      this.#lastMeasurement = { atMs: nowMs, usableBytes }
      this.#nextThreshold = reserves < 2 ? 0 : 2
      return { fullInMs }
    } else if (reserves >= 3) this.#nextThreshold = Math.max(this.#nextThreshold, 2)
    return null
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
