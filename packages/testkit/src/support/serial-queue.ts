/** Runs tasks one at a time. A task that fails does not affect the next. */
export class SerialQueue {
  #previousTask: Promise<unknown> = Promise.resolve()

  run(task: () => Promise<void>): Promise<void> {
    const done = this.#previousTask.then(task)
    this.#previousTask = Promise.allSettled([done])
    return done
  }
}
