import { Worker } from 'node:worker_threads'
import type { Job, OffloadedResult, JobPayload } from '@trimaran/common'
import { statelessWorkerOptions } from './light-thread.ts'
import {
  type Message,
  type JobRequest,
  type JobResult,
  unpackPayloads,
  postPayloads,
  readyMessage,
} from './messages.ts'

/** A job that is queued or running. */
export interface Task {
  readonly job: Job<unknown, unknown>
  readonly input: JobPayload<unknown>
  readonly resolve: (result: OffloadedResult<unknown>) => void
  readonly reject: (error: unknown) => void
}

export interface ThreadEvents {
  /** Called when the thread can accept more jobs. */
  onCapacityAvailable(): void
  onJobFinished(task: Task, outcome: JobPayload<JobResult>): void
  /** A job threw a programming error. It is still reported as finished, without a result. */
  onJobError(error: Error): void
  /** The thread has exited. `error` is null unless the exit was unexpected. */
  onExit(unfinished: readonly Task[], error: unknown): void
}

/** One worker thread and its pending messages. It terminates after being idle for `idleMs`. */
export class JobThread {
  readonly #worker: Worker
  readonly #events: ThreadEvents
  readonly #pending: (readonly Task[])[] = []
  readonly #idleTimer: NodeJS.Timeout
  #isReady = false
  #hasEnded = false

  constructor(entry: URL, idleMs: number, events: ThreadEvents) {
    this.#events = events
    this.#worker = new Worker(entry, { ...statelessWorkerOptions(), name: 'jobs' })
    this.#worker.on('message', message =>
      this.#onMessage(message as Message<JobResult> | Error | typeof readyMessage),
    )
    this.#worker.on('error', error => this.terminate(error))
    this.#worker.on('exit', code =>
      this.terminate(new Error(`worker thread exited with code ${code}`)),
    )
    this.#worker.unref()
    this.#idleTimer = setTimeout(() => {
      if (this.#isReady && this.#pending.length === 0) this.terminate()
    }, idleMs).unref()
  }

  get isReady(): boolean {
    return this.#isReady
  }

  get messageCount(): number {
    return this.#pending.length
  }

  send(tasks: readonly Task[]): void {
    const requests = tasks.map(({ job, input }) => ({
      data: { name: job.name, input: input.data },
      bytes: input.bytes,
    }))
    postPayloads<JobRequest>(this.#worker, requests)
    this.#pending.push(tasks)
  }

  /** Terminates the thread without waiting for the running job. */
  terminate(error: unknown = null): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    clearTimeout(this.#idleTimer)
    void this.#worker.terminate()
    this.#events.onExit(this.#pending.splice(0).flat(), error)
  }

  #onMessage(message: Message<JobResult> | Error | typeof readyMessage): void {
    if (this.#hasEnded) return
    if (typeof message === 'object' && !('payloads' in message))
      return this.#events.onJobError(message)
    this.#idleTimer.refresh()
    if (message === readyMessage) this.#isReady = true
    else {
      const tasks = this.#pending.shift() as readonly Task[]
      for (const [index, outcome] of unpackPayloads(message).entries())
        this.#events.onJobFinished(tasks[index] as Task, outcome)
    }
    this.#events.onCapacityAvailable()
  }
}
