import type { Clock, DiskFacts, DiskState, EventId, NodeId, Tell } from '@trimaran/common'

/** Tells how a disk fills up and is freed, each event as the cause of the next. */
export class DiskEvents {
  readonly #options: { readonly nodeId: NodeId; readonly clock: Clock; readonly tell: Tell }
  /** The last event since the disk had plenty of room. */
  #cause: EventId | null = null
  /** The next `disk.low` is told below this many reserves: 4, 2, and then none. */
  #nextReserves = lowFromReserves
  #last: { readonly atMs: number; readonly usableBytes: number } | null = null
  #isLow = false

  constructor(options: { readonly nodeId: NodeId; readonly clock: Clock; readonly tell: Tell }) {
    this.#options = options
  }

  stateChanged(state: DiskState, sizes: DiskFacts): void {
    const { nodeId, tell } = this.#options
    const common = { about: { nodes: [nodeId] }, cause: this.#cause }
    this.#isLow = false
    this.#nextReserves = 0
    if (state === 'hasRoom') {
      tell({ ...common, kind: 'disk.freed', facts: { ...sizes, was: 'full' } })
      this.#cause = null
    } else this.#cause = tell({ ...common, kind: 'disk.full', facts: { ...sizes, state } })
  }

  /** Takes each look at a disk that is not full. A mark is armed again at half as much room again, so none flaps. */
  looked(sizes: DiskFacts): void {
    const { totalBytes, usableBytes, reserveBytes } = sizes
    if (totalBytes === null || usableBytes === null || !reserveBytes) return
    const { nodeId, clock, tell } = this.#options
    const common = { about: { nodes: [nodeId] }, cause: this.#cause }
    // Half of a small volume is no warning.
    const firstMark = lowFromReserves * reserveBytes > totalBytes / 4 ? 2 : lowFromReserves
    const reserves = usableBytes / reserveBytes
    const now = { atMs: clock.monotonicMs(), usableBytes }
    if (reserves >= 1.5 * firstMark) {
      if (this.#isLow) tell({ ...common, kind: 'disk.freed', facts: { ...sizes, was: 'low' } })
      this.#isLow = false
      this.#cause = null
      this.#last = now
      this.#nextReserves = firstMark
    } else if (reserves < Math.min(this.#nextReserves, firstMark)) {
      const facts = { ...sizes, fullInMs: this.#fullInMs(now.atMs, usableBytes, reserveBytes) }
      this.#cause = tell({ ...common, kind: 'disk.low', facts })
      this.#isLow = true
      this.#last = now
      this.#nextReserves = reserves < 2 ? 0 : 2
    } else if (reserves >= 3) this.#nextReserves = Math.max(this.#nextReserves, 2)
  }

  #fullInMs(nowMs: number, usableBytes: number, reserveBytes: number): number | null {
    if (this.#last === null || this.#last.usableBytes <= usableBytes) return null
    const msPerByte = (nowMs - this.#last.atMs) / (this.#last.usableBytes - usableBytes)
    return Math.max(0, Math.round((usableBytes - reserveBytes) * msPerByte))
  }
}

/** That is 2 GiB of a large volume. */
const lowFromReserves = 4
