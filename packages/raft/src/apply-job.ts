import { type Clock, schedulerOf, type Steps, throwFromTimer } from '@trimaran/common'

/**
 * A failover is a series of entries of up to 500 small records, and partitions are offline until it
 * ends. Such an entry is applied without yielding.
 */
const smallEntry = { bytesMax: 64 * 1024, untimedSteps: 512 }

/** Runs the listener's steps for one set of committed entries in time slices. */
export class ApplyJob {
  readonly #clock: Clock
  readonly #onComplete: () => void
  #steps: Steps | null = null
  #isInStep = false

  constructor(clock: Clock, onComplete: () => void) {
    this.#clock = clock
    this.#onComplete = onComplete
  }

  get isIdle(): boolean {
    return this.#steps === null
  }

  start(steps: Steps, entries: readonly { readonly payload: Uint8Array }[]): void {
    this.#steps = steps
    const isSmall = entries.every(({ payload }) => payload.length <= smallEntry.bytesMax)
    const untimedSteps = isSmall ? smallEntry.untimedSteps : undefined
    const job = { name: 'metadata apply', isUrgent: true, untimedSteps }
    schedulerOf(this.#clock).start(job, this.#run(steps))
  }

  /** Runs the remaining steps now, without calling `onComplete`. It has no effect within a step. */
  finish(): void {
    while (this.#steps !== null && !this.#isInStep) this.#step(this.#steps)
  }

  stop(): void {
    this.#steps = null
  }

  *#run(steps: Steps): Steps {
    while (this.#steps === steps && !this.#isInStep) {
      this.#step(steps)
      if (this.isIdle) return this.#onComplete()
      yield
    }
  }

  #step(steps: Steps): void {
    this.#isInStep = true
    try {
      if (steps.next().done === true) this.#steps = null
    } catch (error) {
      // The job stays in this step, because no entry may follow one that was partly applied. The
      // node must therefore halt even if the caller catches the error.
      throwFromTimer(this.#clock, error)
      throw error
    }
    this.#isInStep = false
  }
}
