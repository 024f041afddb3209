/**
 * Does work in order, lane by lane: work waits for all earlier work in each of its lanes, and for nothing else. After a
 * failure no work begins any more, and the promises of unfinished work never settle. What is stored is unknown then, so
 * no caller may believe that its work is done.
 */
export class Lanes {
  readonly #last = new Map<string, Promise<void>>()
  readonly #failed: (error: unknown) => void
  /** A failure wakes these callers of `settled`. A race against a promise of it would leak with each call. */
  readonly #waiters = new Set<() => void>()
  #hasFailed = false

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed
  }

  isLast(lane: string, done: Promise<void>): boolean {
    return this.#last.get(lane) === done
  }

  run(lanes: readonly string[], work: () => Promise<void>): Promise<void> {
    const before: Promise<void>[] = []
    for (const lane of lanes) {
      const last = this.#last.get(lane)
      if (last !== undefined) before.push(last)
    }
    return this.#add(lanes, before, work)
  }

  /** Makes later work in a lane wait for all earlier work in every lane. */
  waitForAll(lane: string): void {
    if (this.#last.size > 0) void this.#add([lane], [...this.#last.values()], async () => {})
  }

  /** Resolves when all lanes are empty, or when the earlier work of one lane is done. Also resolves after a failure. */
  async settled(lane?: string): Promise<void> {
    if (lane !== undefined) return this.#untilDoneOrFailed(this.#last.get(lane))
    while (this.#last.size > 0 && !this.#hasFailed)
      await this.#untilDoneOrFailed(Promise.all(this.#last.values()))
  }

  async #untilDoneOrFailed(done: Promise<unknown> | undefined): Promise<void> {
    if (done === undefined || this.#hasFailed) return
    const { promise: failure, resolve: wake } = Promise.withResolvers<void>()
    this.#waiters.add(wake)
    await Promise.race([done, failure])
    this.#waiters.delete(wake)
  }

  #add(
    lanes: readonly string[],
    before: readonly Promise<void>[],
    work: () => Promise<void>,
  ): Promise<void> {
    const begun = before.length === 0 ? this.#begin(work) : this.#after(before, work)
    const done: Promise<void> = begun.then(() => {
      for (const lane of lanes) if (this.#last.get(lane) === done) this.#last.delete(lane)
    })
    for (const lane of lanes) this.#last.set(lane, done)
    return done
  }

  async #after(before: readonly Promise<void>[], work: () => Promise<void>): Promise<void> {
    await (before.length === 1 ? before[0] : Promise.all(before))
    await this.#begin(work)
  }

  async #begin(work: () => Promise<void>): Promise<void> {
    if (!this.#hasFailed) {
      try {
        await work()
        return
      } catch (error) {
        this.#hasFailed = true
        for (const wake of this.#waiters) wake()
        this.#failed(error)
      }
    }
    // One promise for all lanes would keep every failed node of the process in memory.
    await new Promise(() => {})
  }
}
