/** Runs tasks one at a time. A task that fails does not affect the next. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve()

  run(task: () => Promise<void>): Promise<void> {
    const done = this.#last.then(task)
    this.#last = Promise.allSettled([done])
    return done
  }
}
