import type { Clock } from '../ports/ports.ts'
import { schedulerOf, type SlicedJob } from './scheduler.ts'
import type { Steps } from './steps.ts'

/** A job of the scheduler that runs its tasks one at a time, in order. */
export class SerialJob {
  readonly #clock: Clock
  readonly #job: SlicedJob
  /** The first task is in progress. */
  readonly #tasks: Iterator<void>[] = []
  #isStarted = false
  #isStopped = false

  constructor(clock: Clock, job: SlicedJob) {
    this.#clock = clock
    this.#job = { ...job, isAbandoned: () => this.#isStopped }
  }

  get isIdle(): boolean {
    return this.#tasks.length === 0
  }

  /** If the job is idle and not `isQueued`, a short task completes before this returns. */
  run(task: Iterator<void>): void {
    if (this.#isStopped) return
    this.#tasks.push(task)
    if (this.#isStarted) return
    this.#isStarted = true
    schedulerOf(this.#clock).start(this.#job, this.#runTasks())
  }

  /**
   * Resolves after the earlier tasks. The caller continues in a microtask, which no time slice
   * covers, so give the job `isQueued` and a `sliceStepsMax` to limit the callers per iteration.
   */
  nextTurn(): Promise<void> {
    return new Promise(resolve => this.run({ next: () => ({ done: true, value: resolve() }) }))
  }

  /** Drops all tasks. A step may call this. */
  stop(): void {
    this.#isStopped = true
    this.#tasks.length = 0
  }

  *#runTasks(): Steps {
    try {
      for (let task = this.#tasks[0]; task !== undefined; task = this.#tasks[0]) {
        if (task.next().done === true) this.#tasks.shift()
        if (!this.isIdle) yield
      }
    } finally {
      this.#isStarted = false
    }
  }
}
