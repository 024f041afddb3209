import type { RunOptions } from './options.ts'
import type { Outcome } from './simulation.ts'
import { SimulatorProcess } from './simulator-process.ts'

/**
 * The rarest coverage points occur about once in 300 seeds, and any code change alters what each
 * seed does. A run that has missed one therefore continues for up to this multiple of its seeds.
 */
const extensionFactor = 3

/** Runs a range of seeds in parallel worker processes. */
export class SeedRunner {
  readonly #options: RunOptions
  readonly #onOutcome: (outcome: Outcome) => void
  readonly #workers: readonly SimulatorProcess[]
  #next: number
  #isOver = false

  constructor(options: RunOptions, onOutcome: (outcome: Outcome) => void) {
    this.#options = options
    this.#onOutcome = onOutcome
    this.#workers = Array.from({ length: options.workers }, () => new SimulatorProcess(options.bug))
    this.#next = options.from
  }

  /** Runs the range, then additional seeds while `wantsMore` returns true. */
  async run(wantsMore: () => boolean): Promise<void> {
    const { from, seeds } = this.#options
    const hasNext = (): boolean =>
      this.#next < from + seeds || (this.#next < from + seeds * extensionFactor && wantsMore())
    await Promise.all(this.#workers.map(worker => this.#work(worker, hasNext)))
    this.stop()
  }

  stop(): void {
    this.#isOver = true
    for (const worker of this.#workers) worker[Symbol.dispose]()
  }

  async #work(worker: SimulatorProcess, hasNext: () => boolean): Promise<void> {
    const { nodes, seconds, transactions, operators, groups, focus } = this.#options
    while (!this.#isOver && hasNext()) {
      const outcome = await worker.run({
        seed: this.#next++,
        nodes,
        seconds,
        transactions,
        operators,
        groups,
        focus,
      })
      if (!this.#isOver) this.#onOutcome(outcome)
    }
  }
}
