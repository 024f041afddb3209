import { Heap, type HeapItem, type Prng } from '@trimaran/common'

/** An owner of events: a node, or everything that never dies (the world itself, the clients). */
export class Owner {
  readonly id: number
  /**
   * Incremented each time the process exits. Events scheduled by earlier incarnations are dropped.
   */
  incarnation = 0
  /**
   * The owner is paused until this time, as by SIGSTOP: it receives no messages and no timers fire.
   */
  pausedUntilUs = 0

  constructor(id: number) {
    this.id = id
  }
}

interface Event extends HeapItem {
  atUs: number
  /** When the event was originally due, before any pause of its owner. */
  readonly dueUs: number
  /** A seeded random tiebreaker for simultaneous events. */
  readonly tie: number
  readonly sequence: number
  readonly owner: Owner
  readonly incarnation: number
  readonly run: () => void
}

/** The range of tiebreakers, which exceeds the number of events that ever share an instant. */
const ties = 256

/** Adds a value to an FNV-1a hash. */
const mix = (hash: number, value: number): number =>
  Math.imul(hash ^ (value & 0xffff) ^ (value >>> 16), 16777619) >>> 0

/**
 * Drains the microtask queue synchronously, using Node's entry point for native callers. It must
 * not be called from a microtask, so the simulation runs in a timer callback (see
 * `Simulation.run`).
 */
const drainMicrotasks = (process as unknown as { _tickCallback: () => void })._tickCallback

/**
 * Virtual time: a heap of events with microsecond resolution. Time advances only from one event to
 * the next. Each event belongs to one incarnation of an owner, and all microtasks that it triggers
 * run before the next event.
 */
export class World {
  nowUs = 0
  events = 0
  /** A hash of everything that happened. Two runs of a seed must have the same one. */
  hash = 2166136261
  /** The owner of the current event. */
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

  /** Schedules an event and returns a function that cancels it. */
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
      heapIndex: -1,
    }
    this.#heap.put(event)
    return () => this.#heap.remove(event)
  }

  after(delayUs: number, owner: Owner, run: () => void): () => void {
    return this.at(this.nowUs + delayUs, owner, run)
  }

  /**
   * Mixes a value into the hash, to distinguish runs whose events have the same times and owners.
   */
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
    drainMicrotasks()
  }
}

/** Events delayed by a pause run first, in their original order. */
function isBefore(a: Event, b: Event): boolean {
  if (a.atUs !== b.atUs) return a.atUs < b.atUs
  if (a.dueUs !== b.dueUs) return a.dueUs < b.dueUs
  return a.tie === b.tie ? a.sequence < b.sequence : a.tie < b.tie
}
