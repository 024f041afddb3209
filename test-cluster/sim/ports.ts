import type { Clock } from '@trimaran/common'
import { simStartWallMs } from '@trimaran/common/testing/sim-clock'
import type { Owner, World } from './world.ts'

/** The time that one look at the clock takes. All looks together stay far below the world's microsecond. */
const lookMs = 1e-7

/** Virtual time for one process. Timers end with it and wait while it is paused. The wall clock may be wrong. */
export class SimClock implements Clock {
  readonly #world: World
  readonly #owner: Owner
  wallSkewMs: number
  /** The time that a turn of the event loop takes. With 0, everything that is due happens at the same instant. */
  readonly #turnUs: number
  #lastMs = 0

  constructor(world: World, owner: Owner, { wallSkewMs = 0, turnUs = 0 } = {}) {
    this.#world = world
    this.#owner = owner
    this.wallSkewMs = wallSkewMs
    this.#turnUs = turnUs
  }

  /** If turns take time, so does each look at the clock. Work put off to the next turn is then not due in this one. */
  monotonicMs(): number {
    const nowMs = this.#world.nowUs / 1000
    if (this.#turnUs === 0) return nowMs
    this.#lastMs = Math.max(nowMs, this.#lastMs + lookMs)
    return this.#lastMs
  }

  wallMs(): number {
    return simStartWallMs + this.wallSkewMs + Math.floor(this.#world.nowUs / 1000)
  }

  wakeAt(deadlineMs: number, wake: () => void): () => void {
    let atUs = Math.ceil(deadlineMs * 1000)
    // Rounding must not let a timer fire before its time.
    if (atUs / 1000 < deadlineMs) atUs++
    if (this.#turnUs > 0) atUs = Math.max(atUs, this.#world.nowUs + this.#turnUs)
    return this.#world.at(atUs, this.#owner, wake)
  }
}
