import { Heap, type HeapItem, type Prng } from '@trimaran/common'

/** An owner of events: a node, or everything that never dies (the world itself, the clients). */
export class Owner {
  readonly id: number
  /** The incarnation grows with every death. Events that were planned in an earlier one do not happen. */
  incarnation = 0
  /** Until then the owner is paused, as under SIGSTOP: nothing reaches it, and no timer wakes it. */
  pausedUntilUs = 0

  constructor(id: number) {
    this.id = id
  }
}

interface Event extends HeapItem {
  atUs: number
  /** When the event was due before a pause of its owner held it up. */
  readonly dueUs: number
  /** This random number orders events of the same instant, in the same way for the same seed. */
  readonly tie: number
  readonly sequence: number
  readonly owner: Owner
  readonly incarnation: number
  readonly run: () => void
}

/** The number of different ties. More would be of no use, since so many events never share an instant. */
const ties = 256

/** Adds a value to an FNV-1a hash. */
export const mix = (hash: number, value: number): number =>
  Math.imul(hash ^ (value & 0xffff) ^ (value >>> 16), 16777619) >>> 0

/**
 * Runs every promise job there is, now. Node's own entry for native code that called into JavaScript; it must not be
 * called from within a promise job, so the loop runs in a timer's callback (see `Simulation.run`).
 */
const runPromiseJobs = (process as unknown as { _tickCallback: () => void })._tickCallback

/**
 * Virtual time: one heap of events in whole microseconds; time moves only when an event is taken. An event belongs to an
 * owner in one of its incarnations. All promises that an event settles run to their end before the next event.
 */
export class World {
  nowUs = 0
  events = 0
  /** A hash of everything that happened. Two runs of a seed must have the same one. */
  hash = 2166136261
  /** The owner of the event that runs. */
  current: Owner
  readonly outside = new Owner(0)
  readonly #random: Prng
  readonly #heap = new Heap<Event>(isBefore)
  #sequence = 0

  constructor(random: Prng) {
    this.#random = random
    this.current = this.outside
  }

  get nowMs(): number {
    return this.nowUs / 1000
  }

  /** Plans an event. The result cancels it. */
  at(atUs: number, owner: Owner, run: () => void): () => void {
    const dueUs = Math.max(atUs, this.nowUs)
    const event: Event = {
      atUs: dueUs,
      dueUs,
      tie: this.#random.between(0, ties - 1),
      sequence: this.#sequence++,
      owner,
      incarnation: owner.incarnation,
      run,
      place: -1,
    }
    this.#heap.put(event)
    return () => this.#heap.remove(event)
  }

  after(delayUs: number, owner: Owner, run: () => void): () => void {
    return this.at(this.nowUs + delayUs, owner, run)
  }

  /** Adds a value to the hash, to tell runs apart whose events have the same times and owners. */
  note(value: number): void {
    this.hash = mix(this.hash, value)
  }

  /** Runs the next event. Returns false if there is none up to `untilUs`. */
  step(untilUs: number): boolean {
    for (;;) {
      const event = this.#heap.first
      if (event === undefined || event.atUs > untilUs) {
        this.nowUs = Math.max(this.nowUs, untilUs)
        return false
      }
      this.#heap.remove(event)
      if (event.incarnation !== event.owner.incarnation) continue
      if (event.owner.pausedUntilUs > event.atUs) {
        event.atUs = event.owner.pausedUntilUs
        this.#heap.put(event)
        continue
      }
      this.#happen(event)
      return true
    }
  }

  #happen(event: Event): void {
    this.nowUs = event.atUs
    this.current = event.owner
    this.events++
    this.hash = mix(mix(this.hash, event.atUs), event.owner.id)
    event.run()
    runPromiseJobs()
  }
}

/** Events that a pause has held up come first, in the order in which they were due. */
function isBefore(a: Event, b: Event): boolean {
  if (a.atUs !== b.atUs) return a.atUs < b.atUs
  if (a.dueUs !== b.dueUs) return a.dueUs < b.dueUs
  return a.tie === b.tie ? a.sequence < b.sequence : a.tie < b.tie
}
