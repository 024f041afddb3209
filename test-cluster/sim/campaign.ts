import type { RunOptions } from './options.ts'
import type { Outcome } from './simulation.ts'
import { SimulatorProcess } from './simulator-process.ts'

/** Runs a range of seeds in several processes at once. */
export class Campaign {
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

  async run(): Promise<void> {
    await Promise.all(this.#workers.map(worker => this.#work(worker)))
    this.stop()
  }

  stop(): void {
    this.#isOver = true
    for (const worker of this.#workers) worker[Symbol.dispose]()
  }

  async #work(worker: SimulatorProcess): Promise<void> {
    const { from, seeds, nodes, seconds, transactions } = this.#options
    while (this.#next < from + seeds && !this.#isOver) {
      const outcome = await worker.run({ seed: this.#next++, nodes, seconds, transactions })
      if (!this.#isOver) this.#onOutcome(outcome)
    }
  }
}
