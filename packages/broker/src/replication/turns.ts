import type { Clock } from '@trimaran/common'

/**
 * Does work in steps, a limited number in each turn of the event loop. Small work is done before `run` returns, large
 * work continues in the turns that follow. Each piece of work is finished before the next one begins.
 */
export class Turns {
  readonly #clock: Clock
  readonly #stepsPerTurn: number
  readonly #onTurnEnd: () => void
  readonly #waiting: Iterator<void>[] = []
  #stepsLeft: number
  #cancel: (() => void) | null = null
  #isTaking = false
  #isStopped = false

  /** `onTurnEnd` is called after the steps of each `run` and of each later turn. */
  constructor(options: {
    readonly clock: Clock
    readonly stepsPerTurn: number
    readonly onTurnEnd: () => void
  }) {
    this.#clock = options.clock
    this.#stepsPerTurn = options.stepsPerTurn
    this.#stepsLeft = options.stepsPerTurn
    this.#onTurnEnd = options.onTurnEnd
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0
  }

  run(work: Iterable<void>): void {
    if (this.#isStopped) return
    this.#waiting.push(work[Symbol.iterator]())
    this.#take()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel?.()
    this.#waiting.length = 0
  }

  /** All calls in one turn share its number of steps. */
  #take(): void {
    // A step may call `run`. It is finished before that work begins.
    if (this.#isTaking) return
    this.#isTaking = true
    try {
      while (this.#stepsLeft > 0 && this.#waiting.length > 0) {
        if ((this.#waiting[0] as Iterator<void>).next().done === true) this.#waiting.shift()
        else this.#stepsLeft--
      }
    } finally {
      this.#isTaking = false
    }
    this.#onTurnEnd()
    if (this.#stepsLeft === this.#stepsPerTurn) return
    this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () => {
      this.#cancel = null
      this.#stepsLeft = this.#stepsPerTurn
      if (this.#waiting.length > 0) this.#take()
    })
  }
}
