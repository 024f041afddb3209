import { concatBytes } from '@trimaran/common'
import { type Direction, LaneFraming } from '@trimaran/server/testing'
import type { World } from './world.ts'

/** The production limits, scaled down like the timeouts. A part takes about 10 ms to transfer. */
const limits = {
  smallBytesMax: 512,
  partBytesMin: 1024,
  idleBytes: 4 * 1024,
  windowBytesMax: 64 * 1024,
  queueingMs: 20,
}
/** A follower's maximum fetch wait, plus the margin after which the response counts as lost. */
const fetchWaitsUs = 2_500_000

interface NarrowEvents {
  /** The last byte of the message leaves after `waitUs`. */
  write(message: Uint8Array, waitUs: number): void
  quorumFrameMoved(direction: Direction): void
  slowRecordsArrived(): void
}

/**
 * One end of a rate-limited link. Frames pass through the production lanes and flow control, then
 * an unbounded buffer.
 */
export class NarrowEnd {
  readonly framing: LaneFraming
  readonly #world: World
  readonly #events: NarrowEvents
  #freeUs = 0
  #recordsSinceUs: number | null = null

  constructor(world: World, bytesPerMs: number, events: NarrowEvents) {
    this.#world = world
    this.#events = events
    const write = (pieces: readonly Uint8Array[]): void => {
      const message = concatBytes(pieces)
      const takesUs = Math.ceil((message.length * 1000) / bytesPerMs)
      this.#freeUs = Math.max(this.#freeUs, world.nowUs) + takesUs
      events.write(message, this.#freeUs - world.nowUs)
    }
    const quorumFrameMoved = (direction: Direction): void => events.quorumFrameMoved(direction)
    const clock = { monotonicMs: () => world.nowMs }
    this.framing = new LaneFraming({ clock, write, quorumFrameMoved }, limits)
  }

  /** Returns the frame that the message completes, or null. */
  receive(message: Uint8Array): Uint8Array | null {
    const frame = this.framing.receive(message)
    const { nowUs } = this.#world
    if (this.framing.transfer('records', 'incoming')?.isUnfinished === true) {
      this.#recordsSinceUs ??= nowUs
      return frame
    }
    if (nowUs - (this.#recordsSinceUs ?? nowUs) > fetchWaitsUs) this.#events.slowRecordsArrived()
    this.#recordsSinceUs = null
    return frame
  }
}
