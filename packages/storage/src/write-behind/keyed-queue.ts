import { LinkedList } from '@trimaran/common'

/**
 * Runs work in order per key: a task waits for all earlier tasks that share one of its keys, and
 * for nothing else. After a failure no more work starts, and the promises of unfinished work never
 * settle, because the stored state is unknown and no caller may assume that its work is done.
 */
export class KeyedQueue {
  readonly #lastTaskByKey = new Map<string, Promise<void>>()
  /** Unfinished work since the last `waitForAll`, whose barrier covers all earlier work. */
  readonly #tasksSinceBarrier = new LinkedList<Promise<void>>()
  readonly #failed: (error: unknown) => void
  /**
   * Callers of `settled`, woken on failure. Racing against a shared failure promise would leak
   * memory with each call.
   */
  readonly #waiters = new Set<() => void>()
  #hasFailed = false

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed
  }

  isLast(key: string, done: Promise<void>): boolean {
    return this.#lastTaskByKey.get(key) === done
  }

  run(keys: readonly string[], work: () => Promise<void>): Promise<void> {
    const dependencies: Promise<void>[] = []
    for (const key of keys) {
      const last = this.#lastTaskByKey.get(key)
      if (last !== undefined) dependencies.push(last)
    }
    return this.#add(keys, dependencies, work)
  }

  /** Makes later work under a key wait for all earlier work under every key. */
  waitForAll(key: string): void {
    const dependencies = this.#tasksSinceBarrier.toArray()
    this.#tasksSinceBarrier.clear()
    if (dependencies.length > 0) void this.#add([key], dependencies, async () => {})
  }

  /** Makes later work under `key` wait for the earlier work under `other`. */
  waitFor(key: string, other: string): void {
    const dependencies = [key, other].flatMap(each => this.#lastTaskByKey.get(each) ?? [])
    if (this.#lastTaskByKey.has(other)) void this.#add([key], dependencies, async () => {})
  }

  /**
   * Resolves when all work is done, or when the earlier work of one key is done. Also resolves
   * after a failure.
   */
  async settled(key?: string): Promise<void> {
    if (key !== undefined) return this.#untilDoneOrFailed(this.#lastTaskByKey.get(key))
    while (this.#lastTaskByKey.size > 0 && !this.#hasFailed)
      await this.#untilDoneOrFailed(Promise.all(this.#lastTaskByKey.values()))
  }

  async #untilDoneOrFailed(done: Promise<unknown> | undefined): Promise<void> {
    if (done === undefined || this.#hasFailed) return
    const { promise: failure, resolve: wake } = Promise.withResolvers<void>()
    this.#waiters.add(wake)
    await Promise.race([done, failure])
    this.#waiters.delete(wake)
  }

  #add(
    keys: readonly string[],
    dependencies: readonly Promise<void>[],
    work: () => Promise<void>,
  ): Promise<void> {
    const ended: Promise<void> = this.#runAfter(dependencies, work, () => {
      this.#tasksSinceBarrier.remove(node)
      for (const key of keys)
        if (this.#lastTaskByKey.get(key) === ended) this.#lastTaskByKey.delete(key)
    })
    for (const key of keys) this.#lastTaskByKey.set(key, ended)
    const node = this.#tasksSinceBarrier.push(ended)
    return ended
  }

  async #runAfter(
    dependencies: readonly Promise<void>[],
    work: () => Promise<void>,
    forget: () => void,
  ): Promise<void> {
    if (dependencies.length > 0)
      await (dependencies.length === 1 ? dependencies[0] : Promise.all(dependencies))
    if (!this.#hasFailed) {
      try {
        await work()
        return forget()
      } catch (error) {
        this.#hasFailed = true
        for (const wake of this.#waiters) wake()
        this.#failed(error)
      }
    }
    // A new promise each time, because a shared one would keep every failed node of the process in
    // memory.
    await new Promise(() => {})
  }
}
