import { realTimers } from '../real-timers.ts'
import { siblingModuleUrl, unexpectedErrorFields } from '@trimaran/common'
import type { Clock, Job, OffloadedResult, LogEvent, JobPayload, Threads } from '@trimaran/common'
import { ThreadDemand } from './demand.ts'
import { JobThread, type Task } from './job-thread.ts'
import { type JobResult, payloadSizeOf } from './messages.ts'

export interface ThreadPoolOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly logEvent: LogEvent
  /**
   * Returns the maximum number of worker threads. It is called repeatedly, because the config is
   * dynamic. If it returns 0, every job runs on the event loop.
   */
  readonly threadCountMax: () => number
  /** Lets tests supply their own jobs and a shorter idle timeout. */
  readonly entry?: URL
  readonly idleMs?: number
}

const defaultIdleMs = 30_000
/** Backoff after a thread fails: the next one may fail too, and each start costs CPU time. */
const restartBackoffMs = 10_000
/**
 * The maximum messages (batches of jobs) in flight per thread. With two, the next is already queued
 * when the thread finishes the first.
 */
const messagesPerThread = 2
/**
 * A message is full at this size, which is about 2 ms of work. Results are returned together, so a
 * larger message would delay its first job.
 */
const messageBytes = 256 * 1024

/**
 * Offloads CPU-intensive jobs, such as batch validation and compaction, to worker threads.
 *
 * Jobs run on the event loop until demand justifies a thread, and while that thread starts. After
 * that, the jobs of one event loop iteration are dispatched together. Jobs that a thread cannot
 * finish are rerun on the event loop, so callers never see a thread failure.
 *
 * The queue needs no limit, because each caller holds and accounts for its job's input.
 */
export class ThreadPool implements Threads {
  readonly #options: ThreadPoolOptions
  readonly #demand = new ThreadDemand()
  /**
   * Oldest first. Older threads get work first, so that the newer ones time out when load drops.
   */
  readonly #threads: JobThread[] = []
  #queuedTasks: Task[] = []
  /** Jobs that fell back to the event loop. One runs per iteration. */
  #fallbackTasks: Task[] = []
  #isDispatchScheduled = false
  #restartAtMs = -Infinity
  #isClosed = false

  constructor(options: ThreadPoolOptions) {
    this.#options = options
  }

  get threadCount(): number {
    return this.#threads.length
  }

  run<Input, Output>(
    job: Job<Input, Output>,
    input: JobPayload<Input>,
  ): JobPayload<Output> | Promise<OffloadedResult<Output>> {
    const startMs = this.#nowMs
    if (this.#threadsInUse(this.#demand.threadCount(startMs))[0]?.isReady !== true) {
      // `runBriefly` returns null if the job is too long to run on the event loop.
      const result = job.runBriefly === undefined ? job.run(input) : job.runBriefly(input)
      const nowMs = this.#nowMs
      this.#demand.recordJob(nowMs - startMs, nowMs)
      if (result !== null) return result
      this.#demand.requestThread(nowMs)
    }
    const result = new Promise<OffloadedResult<unknown>>((resolve, reject) => {
      this.#queuedTasks.push({ job, input, resolve, reject })
    })
    this.#scheduleDispatch()
    return result as Promise<OffloadedResult<Output>>
  }

  /** Terminates the threads without waiting for them. Unfinished jobs never settle. */
  close(): void {
    this.#isClosed = true
    for (const thread of this.#threads.slice()) thread.terminate()
    this.#queuedTasks = []
    this.#fallbackTasks = []
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs()
  }

  /** Returns the threads that should receive jobs, and starts another if there are too few. */
  #threadsInUse(desiredCount: number): readonly JobThread[] {
    if (desiredCount === 0) return []
    const count = Math.min(desiredCount, this.#options.threadCountMax())
    if (this.#threads.length < count && !this.#isClosed && this.#nowMs >= this.#restartAtMs)
      this.#start()
    return this.#threads.slice(0, count)
  }

  #start(): void {
    const { entry = new URL(siblingModuleUrl(import.meta, 'jobs')), idleMs = defaultIdleMs } =
      this.#options
    try {
      const thread: JobThread = new JobThread(entry, idleMs, {
        onCapacityAvailable: () => this.#scheduleDispatch(),
        onJobFinished: (task, outcome) => this.#onJobFinished(task, outcome),
        onJobError: err =>
          this.#options.logEvent(
            'warn',
            'job failed, repeating it on the event loop',
            unexpectedErrorFields('a job thread', err),
          ),
        onExit: (unfinished, error) => {
          this.#threads.splice(this.#threads.indexOf(thread), 1)
          this.#fallbackTasks = this.#fallbackTasks.concat(unfinished)
          if (error !== null) this.#onThreadFailed(error)
          this.#scheduleDispatch()
        },
      })
      this.#threads.push(thread)
      this.#options.logEvent('debug', 'thread started', { threadCount: this.threadCount })
    } catch (error) {
      this.#onThreadFailed(error)
    }
  }

  #onThreadFailed(err: unknown): void {
    this.#restartAtMs = this.#nowMs + restartBackoffMs
    this.#options.logEvent(
      'warn',
      'worker thread failed, running its jobs on the event loop',
      unexpectedErrorFields('a job thread', err),
    )
  }

  #onJobFinished(task: Task, { data, bytes }: JobPayload<JobResult>): void {
    if (data === null) this.#fallbackTasks.push(task)
    else {
      this.#demand.recordJob(data.elapsedMs, this.#nowMs)
      task.resolve({ data: data.output, bytes, elapsedMs: data.elapsedMs })
    }
  }

  #scheduleDispatch(): void {
    if (this.#isDispatchScheduled || this.#queuedTasks.length + this.#fallbackTasks.length === 0)
      return
    this.#isDispatchScheduled = true
    realTimers.setImmediate(() => {
      this.#isDispatchScheduled = false
      if (this.#isClosed) return
      if (this.#queuedTasks.length > 0) this.#dispatch()
      const task = this.#fallbackTasks.shift()
      if (task !== undefined) this.#runOnLoop(task)
      if (this.#fallbackTasks.length > 0) this.#scheduleDispatch()
    })
  }

  #dispatch(): void {
    const threads = this.#threadsInUse(Math.max(this.#demand.threadCount(this.#nowMs), 1))
    if (threads.length === 0)
      this.#fallbackTasks = this.#fallbackTasks.concat(this.#queuedTasks.splice(0))
    const started = threads.filter(thread => thread.isReady)
    const jobCountMax = Math.ceil(this.#queuedTasks.length / started.length)
    for (let pendingCount = 0; pendingCount < messagesPerThread; pendingCount++) {
      for (const thread of started) {
        if (thread.messageCount === pendingCount && this.#queuedTasks.length > 0)
          thread.send(this.#takeMessage(jobCountMax))
      }
    }
  }

  #takeMessage(jobCountMax: number): Task[] {
    let count = 0
    let sizeBytes = 0
    for (const { input } of this.#queuedTasks) {
      sizeBytes += payloadSizeOf(input)
      if (++count === jobCountMax || sizeBytes >= messageBytes) break
    }
    return this.#queuedTasks.splice(0, count)
  }

  #runOnLoop({ job, input, resolve, reject }: Task): void {
    const startMs = this.#nowMs
    try {
      const result = job.run(input)
      resolve({ ...result, elapsedMs: this.#nowMs - startMs })
    } catch (error) {
      reject(error)
    }
  }
}
