import type { Clock } from '@trimaran/common'

/**
 * Runs work in steps, with a limited number per event loop iteration. Small jobs finish before
 * `run` returns, and large ones continue in later iterations. Jobs run sequentially.
 */
export class StepRunner {
  readonly #clock: Clock
  readonly #stepsPerIteration: number
  readonly #onIterationEnd: () => void
  readonly #waiting: Iterator<void>[] = []
  #stepsLeft: number
  #cancel: (() => void) | null = null
  #isRunning = false
  #isStopped = false

  /** `onIterationEnd` is called after each group of steps, in `run` and in later iterations. */
  constructor(options: {
    readonly clock: Clock
    readonly stepsPerIteration: number
    readonly onIterationEnd: () => void
  }) {
    this.#clock = options.clock
    this.#stepsPerIteration = options.stepsPerIteration
    this.#stepsLeft = options.stepsPerIteration
    this.#onIterationEnd = options.onIterationEnd
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0
  }

  run(work: Iterable<void>): void {
    if (this.#isStopped) return
    this.#waiting.push(work[Symbol.iterator]())
    this.#runSteps()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel?.()
    this.#waiting.length = 0
  }

  /** All calls in one event loop iteration share the step budget. */
  #runSteps(): void {
    // A step may call `run`. The new job is only queued.
    if (this.#isRunning) return
    this.#isRunning = true
    try {
      while (this.#stepsLeft > 0 && this.#waiting.length > 0) {
        if ((this.#waiting[0] as Iterator<void>).next().done === true) this.#waiting.shift()
        else this.#stepsLeft--
      }
    } finally {
      this.#isRunning = false
    }
    this.#onIterationEnd()
    if (this.#stepsLeft === this.#stepsPerIteration) return
    this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () => {
      this.#cancel = null
      this.#stepsLeft = this.#stepsPerIteration
      if (this.#waiting.length > 0) this.#runSteps()
    })
  }
}
