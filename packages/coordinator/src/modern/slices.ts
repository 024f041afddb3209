import { Timer } from '@trimaran/common'
import type { Work } from '../work.ts'
import type { ModernHost } from './group-type.ts'

/** A slice takes about a millisecond, so long work gets at most half of the event loop. */
const pauseMs = 1

/** The long computations of one shard take turns, one slice at a time however many there are. */
class Slices {
  readonly #host: ModernHost
  /** Each function does one slice, and returns true if it was the last. */
  readonly #queue: (() => boolean)[] = []
  readonly #timer = new Timer(() => this.#next())

  constructor(host: ModernHost) {
    this.#host = host
  }

  add(slice: () => boolean): void {
    this.#queue.push(slice)
    if (!this.#timer.isArmed) this.#host.timers.arm(this.#timer, pauseMs)
  }

  #next(): void {
    const slice = this.#queue.shift()
    if (slice?.() === false) this.#queue.push(slice)
    if (this.#queue.length > 0) this.#host.timers.arm(this.#timer, pauseMs)
  }
}

const slicesOf = new WeakMap<ModernHost, Slices>()

/** Does the work outside of any mailbox. It is dropped, and the promise stays pending, if the shard closes. */
export function inSlices<Result>(host: ModernHost, work: Work<Result>): Promise<Result> {
  const slices = slicesOf.get(host) ?? new Slices(host)
  slicesOf.set(host, slices)
  return new Promise(resolve =>
    slices.add(() => {
      const step = work.next()
      if (step.done === true) resolve(step.value)
      return step.done === true
    }),
  )
}
