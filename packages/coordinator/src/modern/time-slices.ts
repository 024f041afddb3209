import { Timer } from '@trimaran/common'
import type { Work } from '@trimaran/common/work'
import type { ModernGroupContext } from './group-type.ts'

/**
 * The pause between time slices. A slice takes about a millisecond, so long computations get at
 * most half of the event loop's time.
 */
const pauseMs = 1

/** Runs a shard's long computations round-robin, one time slice at a time. */
class Slices {
  readonly #context: ModernGroupContext
  /** Each function does one slice, and returns true if it was the last. */
  readonly #queue: (() => boolean)[] = []
  readonly #timer = new Timer(() => this.#next())

  constructor(context: ModernGroupContext) {
    this.#context = context
  }

  add(slice: () => boolean): void {
    this.#queue.push(slice)
    if (!this.#timer.isArmed) this.#context.timers.arm(this.#timer, pauseMs)
  }

  #next(): void {
    const slice = this.#queue.shift()
    if (slice?.() === false) this.#queue.push(slice)
    if (this.#queue.length > 0) this.#context.timers.arm(this.#timer, pauseMs)
  }
}

const slicesByContext = new WeakMap<ModernGroupContext, Slices>()

/**
 * Runs the work in time slices, without blocking any group's requests. If the shard closes, the
 * work is dropped and the promise never settles.
 */
export function runInTimeSlices<Result>(
  context: ModernGroupContext,
  work: Work<Result>,
): Promise<Result> {
  const slices = slicesByContext.get(context) ?? new Slices(context)
  slicesByContext.set(context, slices)
  return new Promise(resolve =>
    slices.add(() => {
      const step = work.next()
      if (step.done === true) resolve(step.value)
      return step.done === true
    }),
  )
}
