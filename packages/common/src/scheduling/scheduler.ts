/**
 * Runs long work in time slices, so that it does not stall a node's event loop. Everything that is
 * not a job, such as Raft, heartbeats, replication and small requests, runs between the slices. See
 * docs/internals/scheduler.md.
 */
import { AssertionError } from '../errors/assert.ts'
import { LinkedList, type ListNode } from '../collections/linked-list.ts'
import type { Clock } from '../ports/ports.ts'

/** `Steps` that may also yield a promise, which suspends them until it settles. */
export type Task<Result = void> = Generator<void | Promise<unknown>, Result>

export interface SlicedJob {
  /** Names the work in stall reports. It is a metric label, so it must not contain user text. */
  readonly name: string
  /** The client that requested the work. */
  readonly client?: { readonly clientId?: string | null; readonly remoteAddress: string }
  /** Jobs with the same owner divide one share. It defaults to the client, or else the job. */
  readonly owner?: object
  /** The cluster's own work, such as a metadata change, does not queue behind clients' jobs. */
  readonly isUrgent?: boolean
  /** Also ends a slice after this many steps. Set it to 1 if a step takes a whole slice. */
  readonly sliceStepsMax?: number
  /** The first slice has at least this many steps, however long they take. */
  readonly untimedSteps?: number | undefined
  /** Makes `start` queue the first slice too. */
  readonly isQueued?: boolean
  /** The minimum time between two slices. */
  readonly pauseMs?: number
  /** Like `isCancelled`, but the task is dropped like a cancelled timer: nothing settles. */
  readonly isAbandoned?: () => boolean
  /** Checked before each queued slice. A cancelled task runs only its `finally` blocks. */
  readonly isCancelled?: () => boolean
  /** Checked when a slice's time is over. True extends it to the longest slice. */
  prefersLongSlices?(): boolean
  onSliceStart?(nowMs: number): void
  /** A task is preempted if it could have continued. A promise then delays its next slice. */
  onSliceEnd?(nowMs: number, steps: number, isPreempted: boolean): Promise<void> | undefined
}

/** Receives each uninterrupted run of a job that is long enough to be part of a stall. */
export type RunObserver = (job: SlicedJob, startMs: number, durationMs: number) => void

export interface Scheduler {
  /**
   * Runs the first slice now. If that completes the task, there is no promise or timer. A promise
   * rejects with `JobCancelled` if the job is cancelled.
   */
  run<Result>(job: SlicedJob, task: Task<Result>): Result | Promise<Result>
  /** Like `run`, but the first slice is queued too. */
  enqueue<Result>(job: SlicedJob, task: Task<Result>): Promise<Result>
  /** Like `run`, without a result. A later error is thrown from a timer, and so halts a node. */
  start(job: SlicedJob, task: Task<unknown>): void
  /** Reports work that ran outside the scheduler to the observers. */
  report(job: SlicedJob, startMs: number, durationMs: number): void
  /** Returns a function that removes the observer. */
  observe(observer: RunObserver): () => void
}

export class JobCancelled extends Error {}

export const isTask = (value: unknown): value is Task<unknown> =>
  typeof (value as Partial<Task> | null)?.next === 'function'

/** Awaits a promise within a task. */
export function* awaited<Result>(value: Result | Promise<Result>): Task<Result> {
  return value instanceof Promise ? ((yield value) as Result) : value
}

/** Halts a node, because its clock passes the exception of a timer to its fail-stop handler. */
export function throwFromTimer(clock: Clock, error: unknown): void {
  clock.wakeAt(clock.monotonicMs(), () => {
    throw error
  })
}

/** A replicated write takes about ten event loop iterations, each of which may wait for a slice. */
export const sliceMsMin = 0.3
/**
 * On a busy event loop, a slice lasts half as long as the work since the previous one, up to this
 * limit. Jobs therefore get a third of the time instead of starving.
 */
const sliceMsMax = 8
/** An urgent slice is this many times longer, because partitions may be offline until it ends. */
const urgentWeight = 6
/** A task with fewer steps completes at once, even in cold code or with a garbage collection. */
const untimedSteps = 16
/** Shorter runs are not reported to the observers. */
export const reportedRunMsMin = 2

interface Entry {
  readonly job: SlicedJob
  readonly task: Task<unknown>
  readonly resolve: (result: unknown) => void
  readonly reject: (error: unknown) => void
  /** The outcome of the promise that suspended the task. */
  settled: PromiseSettledResult<unknown> | null
}

type Step<Result> = IteratorResult<void | Promise<unknown>, Result>

interface Share {
  readonly owner: object
  readonly entries: Entry[]
}

/** Rotates among owners, and among the jobs of each owner. */
class FairQueue {
  readonly #shares = new LinkedList<Share>()
  readonly #nodes = new WeakMap<object, ListNode<Share>>()

  get isEmpty(): boolean {
    return this.#shares.size === 0
  }

  push(entry: Entry): void {
    const owner = entry.job.owner ?? entry.job.client ?? entry.job
    const node = this.#nodes.get(owner)
    if (node !== undefined) node.value.entries.push(entry)
    else this.#nodes.set(owner, this.#shares.push({ owner, entries: [entry] }))
  }

  shift(): Entry | undefined {
    const share = this.#shares.first
    if (share === undefined) return undefined
    const node = this.#nodes.get(share.owner) as ListNode<Share>
    if (share.entries.length > 1) this.#shares.moveToEnd(node)
    else {
      this.#shares.remove(node)
      this.#nodes.delete(share.owner)
    }
    return share.entries.shift()
  }
}

const isSliceOver = (job: SlicedJob, elapsedMs: number, sliceMs: number): boolean =>
  elapsedMs >= sliceMs && (elapsedMs >= sliceMsMax || job.prefersLongSlices?.() !== true)

function throwUnlessCancelled(error: unknown): void {
  if (!(error instanceof JobCancelled)) throw error
}

class SlicingScheduler implements Scheduler {
  readonly #clock: Clock
  readonly #urgent = new FairQueue()
  readonly #bulk = new FairQueue()
  readonly #observers = new Set<RunObserver>()
  /** When the next turn was requested; null if none is. */
  #turnRequestedMs: number | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  run<Result>(job: SlicedJob, task: Task<Result>): Result | Promise<Result> {
    const step = this.#runSlice(job, task, null, sliceMsMin, job.untimedSteps ?? untimedSteps)
    return step.done === true ? step.value : this.#promise(job, task, step.value)
  }

  enqueue<Result>(job: SlicedJob, task: Task<Result>): Promise<Result> {
    return this.#promise(job, task, undefined)
  }

  start(job: SlicedJob, task: Task<unknown>): void {
    const entry = { job, task, resolve: () => {}, reject: throwUnlessCancelled, settled: null }
    if (job.isQueued === true) return this.#queue(entry, null)
    const step = this.#runSlice(job, task, null, sliceMsMin, job.untimedSteps ?? untimedSteps)
    if (step.done === true) return
    this.#continueAfter(entry, step.value)
  }

  report(job: SlicedJob, startMs: number, durationMs: number): void {
    if (durationMs < reportedRunMsMin) return
    for (const observer of this.#observers) observer(job, startMs, durationMs)
  }

  observe(observer: RunObserver): () => void {
    this.#observers.add(observer)
    return () => this.#observers.delete(observer)
  }

  #promise<Result>(
    job: SlicedJob,
    task: Task<Result>,
    wait: void | Promise<unknown>,
  ): Promise<Result> {
    return new Promise<unknown>((resolve, reject) => {
      this.#continueAfter({ job, task, resolve, reject, settled: null }, wait)
    }) as Promise<Result>
  }

  #continueAfter(entry: Entry, wait: void | Promise<unknown>): void {
    if (wait === undefined) {
      const { pauseMs = 0 } = entry.job
      if (pauseMs === 0) this.#queue(entry, null)
      else this.#clock.wakeAt(this.#clock.monotonicMs() + pauseMs, () => this.#queue(entry, null))
      return
    }
    wait.then(
      value => this.#queue(entry, { status: 'fulfilled', value }),
      (reason: unknown) => this.#queue(entry, { status: 'rejected', reason }),
    )
  }

  #queue(entry: Entry, settled: Entry['settled']): void {
    entry.settled = settled
    const queue = entry.job.isUrgent === true ? this.#urgent : this.#bulk
    queue.push(entry)
    this.#requestTurn()
  }

  #requestTurn(): void {
    if (this.#turnRequestedMs !== null || (this.#urgent.isEmpty && this.#bulk.isEmpty)) return
    this.#turnRequestedMs = this.#clock.monotonicMs()
    this.#clock.wakeAt(this.#turnRequestedMs, () => this.#runTurn())
  }

  /** Gives each queue one slice in this event loop iteration. */
  #runTurn(): void {
    const waitedMs = this.#clock.monotonicMs() - (this.#turnRequestedMs as number)
    const sliceMs = Math.min(Math.max(waitedMs / 2, sliceMsMin), sliceMsMax)
    try {
      this.#serve(this.#urgent, Math.min(sliceMs * urgentWeight, sliceMsMax))
      this.#serve(this.#bulk, sliceMs)
    } finally {
      this.#turnRequestedMs = null
      this.#requestTurn()
    }
  }

  /** A job that completes or is suspended leaves the rest of its slice to the next one. */
  #serve(queue: FairQueue, sliceMs: number): void {
    const endMs = this.#clock.monotonicMs() + sliceMs
    for (let leftMs = sliceMs; leftMs > 0; leftMs = endMs - this.#clock.monotonicMs()) {
      const entry = queue.shift()
      if (entry === undefined || this.#resume(entry, leftMs)) return
    }
  }

  /** Returns true if the job used up the slice. */
  #resume(entry: Entry, sliceMs: number): boolean {
    const { job, task, settled } = entry
    if (job.isAbandoned?.() === true) return false
    let step: Step<unknown>
    try {
      if (job.isCancelled?.() === true) {
        task.return(undefined)
        if (settled?.status === 'rejected' && settled.reason instanceof AssertionError)
          throw settled.reason
        throw new JobCancelled(`${job.name} was cancelled`)
      }
      step = this.#runSlice(job, task, settled, sliceMs, 1)
    } catch (error) {
      entry.reject(error)
      return false
    }
    if (step.done === true) entry.resolve(step.value)
    else this.#continueAfter(entry, step.value)
    return step.done !== true && step.value === undefined
  }

  #runSlice<Result>(
    job: SlicedJob,
    task: Task<Result>,
    settled: Entry['settled'],
    sliceMs: number,
    stepsMin: number,
  ): Step<Result> {
    const clock = this.#clock
    const stepsMax = Math.min(job.sliceStepsMax ?? Infinity, clock.sliceSteps?.() ?? Infinity)
    const startMs = clock.monotonicMs()
    job.onSliceStart?.(startMs)
    let count = 1
    let step =
      settled?.status === 'rejected' ? task.throw(settled.reason) : task.next(settled?.value)
    for (; step.done !== true && step.value === undefined; count++) {
      if (count >= stepsMax) break
      if (count >= stepsMin && isSliceOver(job, clock.monotonicMs() - startMs, sliceMs)) break
      step = task.next()
    }
    const endMs = clock.monotonicMs()
    this.report(job, startMs, endMs - startMs)
    const delay = job.onSliceEnd?.(endMs, count, step.done !== true && step.value === undefined)
    return delay === undefined ? step : { value: delay }
  }
}

const schedulers = new WeakMap<Clock, Scheduler>()

/** A node's components share its clock, and so its scheduler, which stops when the node halts. */
export function schedulerOf(clock: Clock): Scheduler {
  let scheduler = schedulers.get(clock)
  if (scheduler === undefined) schedulers.set(clock, (scheduler = new SlicingScheduler(clock)))
  return scheduler
}

/** Returns a view of the clock's scheduler that abandons its jobs when their component stops. */
export const schedulerUntil = (clock: Clock, isAbandoned: () => boolean): Scheduler => ({
  run: (job, task) => schedulerOf(clock).run({ ...job, isAbandoned }, task),
  enqueue: (job, task) => schedulerOf(clock).enqueue({ ...job, isAbandoned }, task),
  start: (job, task) => schedulerOf(clock).start({ ...job, isAbandoned }, task),
  report: (...run) => schedulerOf(clock).report(...run),
  observe: observer => schedulerOf(clock).observe(observer),
})

/** A wrapper of the node's clock needs this, or it would get a second scheduler. */
export function withScheduler(scheduler: Scheduler, clock: Clock): Clock {
  schedulers.set(clock, scheduler)
  return clock
}

/** Drops the jobs of a simulated clock whose timers were dropped. */
export const discardScheduler = (clock: Clock): void => void schedulers.delete(clock)
