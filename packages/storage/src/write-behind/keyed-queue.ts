import { LinkedList, type ListNode } from '@trimaran/common'

interface Task {
  readonly done: Promise<void>
}

/** The tasks of one key. */
export interface Lane {
  readonly key: string
  /** Null if all tasks are done. */
  last: Task | null
  retainCount: number
}

/**
 * A task under a single key, for work that is too frequent to afford promises. It has one only if
 * something other than the next such task waits for it. Only the queue changes its fields.
 */
export abstract class CallbackTask implements Task {
  readonly lane: Lane
  node: ListNode<Task> | null = null
  successor: CallbackTask | null = null
  waiter: PromiseWithResolvers<void> | null = null

  constructor(lane: Lane) {
    this.lane = lane
  }

  /** Valid until the task has finished. */
  get done(): Promise<void> {
    return (this.waiter ??= Promise.withResolvers()).promise
  }

  /** The work must call `finish` or `fail` of the queue, but not synchronously. */
  abstract start(): void
}

/**
 * Runs work in order per key: a task waits for all earlier tasks that share one of its keys, and
 * for nothing else. After a failure no more work starts, and the promises of unfinished work never
 * settle, because the stored state is unknown and no caller may assume that its work is done.
 */
export class KeyedQueue {
  readonly #lanes = new Map<string, Lane>()
  /** Unfinished work since the last `waitForAll`, whose barrier covers all earlier work. */
  readonly #tasksSinceBarrier = new LinkedList<Task>()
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

  /** Returns the lane of a key, which stays valid until `release`. */
  retain(key: string): Lane {
    let lane = this.#lanes.get(key)
    if (lane === undefined) this.#lanes.set(key, (lane = { key, last: null, retainCount: 0 }))
    lane.retainCount++
    return lane
  }

  release(lane: Lane): void {
    if (--lane.retainCount === 0) this.#lanes.delete(lane.key)
  }

  run(keys: readonly string[], work: () => Promise<void>): Promise<void> {
    return this.#add(keys, this.#lastOf(keys), work)
  }

  enqueue(task: CallbackTask): void {
    const { lane } = task
    const previous = lane.last
    lane.retainCount++
    lane.last = task
    task.node = this.#tasksSinceBarrier.push(task)
    if (previous === null) this.#start(task)
    else if (previous instanceof CallbackTask) previous.successor = task
    else this.#startAfter(previous, task)
  }

  finish(task: CallbackTask): void {
    const { node, successor } = task
    // A finished task in the old generation would otherwise keep all its successors alive.
    task.successor = null
    if (node !== null) this.#tasksSinceBarrier.remove(node)
    this.#leave(task.lane, task)
    task.waiter?.resolve()
    if (successor !== null) this.#start(successor)
  }

  fail(error: unknown): void {
    this.#hasFailed = true
    for (const wake of this.#waiters) wake()
    this.#failed(error)
  }

  /** Makes later work under a key wait for all earlier work under every key. */
  waitForAll(key: string): void {
    const dependencies = this.#unfinished()
    this.#tasksSinceBarrier.clear()
    if (dependencies.length > 0) void this.#add([key], dependencies, async () => {})
  }

  /** Makes later work under `key` wait for the earlier work under `other`. */
  waitFor(key: string, other: string): void {
    if (this.#lanes.get(other)?.last)
      void this.#add([key], this.#lastOf([key, other]), async () => {})
  }

  /** Resolves when the earlier work of a key is done. Undefined if there is none. */
  lastDone(key: string): Promise<void> | undefined {
    return this.#lanes.get(key)?.last?.done
  }

  /**
   * Resolves when all work is done, or when the earlier work of one key is done. Also resolves
   * after a failure.
   */
  async settled(key?: string): Promise<void> {
    if (key !== undefined) return this.#untilDoneOrFailed(this.lastDone(key))
    while (this.#tasksSinceBarrier.size > 0 && !this.#hasFailed)
      await this.#untilDoneOrFailed(Promise.all(this.#unfinished()))
  }

  #unfinished(): Promise<void>[] {
    return this.#tasksSinceBarrier.toArray().map(task => task.done)
  }

  #lastOf(keys: readonly string[]): Promise<void>[] {
    return keys.map(key => this.lastDone(key)).filter(done => done !== undefined)
  }

  #start(task: CallbackTask): void {
    if (!this.#hasFailed) task.start()
  }

  #startAfter(previous: Task, task: CallbackTask): void {
    void previous.done.then(() => this.#start(task))
  }

  #leave(lane: Lane, task: Task): void {
    if (lane.last === task) lane.last = null
    this.release(lane)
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
    const lanes = keys.map(key => this.retain(key))
    const task: Task = {
      done: this.#runAfter(dependencies, work, () => {
        this.#tasksSinceBarrier.remove(node)
        for (const lane of lanes) this.#leave(lane, task)
      }),
    }
    for (const lane of lanes) lane.last = task
    const node = this.#tasksSinceBarrier.push(task)
    return task.done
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
        this.fail(error)
      }
    }
    // A new promise each time, because a shared one would keep every failed node of the process in
    // memory.
    await new Promise(() => {})
  }
}
