import { Worker } from 'node:worker_threads'
import { siblingModuleUrl } from '@trimaran/common'
import { ClientError } from '@trimaran/client'
import type { LoadOptions } from './options.ts'
import { computeThroughput } from './report.ts'
import type { ProgressSample } from './load-stats.ts'
import type { WorkerAssignment } from './worker-loop.ts'
import type { Membership, WorkerCommand, WorkerMessage, WorkloadResult } from './workload.ts'

const progressMs = 1000
/** How long a worker has to close its sockets and leave its group before it is terminated. */
const shutdownTimeoutMs = 2000

export interface WorkerPoolResult {
  readonly outcomes: readonly WorkloadResult[]
  readonly cpuMs: number
  readonly aborted: boolean
  readonly groupFormedMs: number | null
}

interface Thread {
  readonly worker: Worker
  readonly ready: PromiseWithResolvers<void>
  readonly done: PromiseWithResolvers<void>
  readonly exited: Promise<void>
  sample: ProgressSample | null
  /** True while a progress request to this thread is outstanding. */
  isSamplePending: boolean
  isDone: boolean
}

/**
 * The worker threads of one load test. They start together, report once a second, and stop
 * together.
 */
export class WorkerPool {
  readonly #options: LoadOptions
  readonly #threads: readonly Thread[]
  readonly #outcomes: WorkloadResult[] = []
  readonly #memberships = new Map<number, Membership>()
  readonly #members: number
  readonly #stopsTogether: boolean
  #cpuMs = 0
  #startedMs = 0
  #groupFormedMs: number | null = null
  #onAllSamples: (() => void) | null = null

  constructor(
    options: LoadOptions,
    assignments: readonly WorkerAssignment[],
    group: { readonly members: number; readonly stopsTogether: boolean } = {
      members: 0,
      stopsTogether: false,
    },
  ) {
    this.#options = options
    this.#members = group.members
    this.#stopsTogether = group.stopsTogether
    this.#threads = assignments.map(assignment => this.#spawnThread(assignment))
  }

  #spawnThread(assignment: WorkerAssignment): Thread {
    const worker = new Worker(new URL(siblingModuleUrl(import.meta, 'worker')), {
      workerData: assignment,
      execArgv: [],
    })
    const thread: Thread = {
      worker,
      ready: Promise.withResolvers<void>(),
      done: Promise.withResolvers<void>(),
      exited: new Promise(resolve => worker.once('exit', () => resolve())),
      sample: null,
      isSamplePending: false,
      isDone: false,
    }
    // A failure rejects both promises, but `run` awaits only one at a time.
    thread.ready.promise.catch(() => {})
    thread.done.promise.catch(() => {})
    const fail = (error: Error): void => {
      thread.ready.reject(error)
      thread.done.reject(error)
    }
    worker.on('message', (message: WorkerMessage) => this.#onMessage(thread, message, fail))
    worker.on('error', error => fail(error instanceof Error ? error : new Error(String(error))))
    worker.on('exit', () => fail(new Error('a load generator thread exited unexpectedly')))
    return thread
  }

  #onMessage(thread: Thread, message: WorkerMessage, fail: (error: Error) => void): void {
    switch (message.type) {
      case 'ready':
        thread.ready.resolve()
        return
      case 'sample':
        this.#onSample(thread, message.sample)
        return
      case 'joined':
        this.#onJoined(message.membership)
        return
      case 'failed': {
        const { problem } = message
        fail(
          problem === null ? new Error(message.message) : new ClientError(message.message, problem),
        )
        return
      }
      case 'done':
        this.#outcomes.push(message.outcome)
        this.#cpuMs += message.cpuMs
        thread.isDone = true
        this.#onSample(thread, message.sample)
        thread.done.resolve()
        if (this.#stopsTogether) this.#notifyAll('stop')
    }
  }

  /** Reports progress once every thread has responded. */
  #onSample(thread: Thread, sample: ProgressSample): void {
    const isAwaited = thread.isSamplePending
    thread.sample = sample
    thread.isSamplePending = false
    if (isAwaited && this.#threads.every(({ isSamplePending: isPending }) => !isPending))
      this.#onAllSamples?.()
  }

  /** A group has formed when all of its members have joined the same generation. */
  #onJoined(membership: Membership): void {
    this.#memberships.set(membership.member, membership)
    if (this.#groupFormedMs !== null || this.#memberships.size < this.#members) return
    const all = [...this.#memberships.values()]
    if (all.some(each => each.generationId !== membership.generationId)) return
    this.#groupFormedMs = Math.max(...all.map(each => each.atMs)) - this.#startedMs
    this.#notifyAll('formed')
  }

  #notifyAll(command: WorkerCommand): void {
    for (const { worker } of this.#threads) worker.postMessage(command)
  }

  async run(): Promise<WorkerPoolResult> {
    const { signal } = this.#options
    const abort = (): void => this.#notifyAll('abort')
    signal?.addEventListener('abort', abort)
    let progress: NodeJS.Timeout | null = null
    try {
      if (signal?.aborted === true) abort()
      await Promise.all(this.#threads.map(({ ready }) => ready.promise))
      this.#startedMs = performance.timeOrigin + performance.now()
      this.#notifyAll('start')
      progress = this.#startProgressReports()
      await Promise.all(this.#threads.map(({ done }) => done.promise))
      return {
        outcomes: this.#outcomes,
        cpuMs: this.#cpuMs,
        aborted: signal?.aborted ?? false,
        groupFormedMs: this.#groupFormedMs,
      }
    } finally {
      signal?.removeEventListener('abort', abort)
      if (progress !== null) clearInterval(progress)
      await this.#shutDown()
    }
  }

  #startProgressReports(): NodeJS.Timeout | null {
    const { onProgress } = this.#options
    if (onProgress === undefined) return null
    const startMs = performance.now()
    let last = { atMs: startMs, ...totals([]) }
    this.#onAllSamples = () => {
      const now = {
        atMs: performance.now(),
        ...totals(this.#threads.map(({ sample }) => sample)),
      }
      const latencyCount = now.latencyCount - last.latencyCount
      onProgress({
        ...computeThroughput(
          now.records - last.records,
          now.bytes - last.bytes,
          now.atMs - last.atMs,
        ),
        elapsedMs: now.atMs - startMs,
        averageMs: latencyCount === 0 ? 0 : (now.latencySumMs - last.latencySumMs) / latencyCount,
        maxMs: now.maxLatencyMs,
      })
      last = now
    }
    return setInterval(() => {
      for (const thread of this.#threads) {
        if (thread.isDone || thread.isSamplePending) continue
        thread.isSamplePending = true
        thread.worker.postMessage('sample' satisfies WorkerCommand)
      }
    }, progressMs)
  }

  async #shutDown(): Promise<void> {
    this.#notifyAll('abort')
    const terminateTimer = setTimeout(() => {
      for (const { worker } of this.#threads) void worker.terminate()
    }, shutdownTimeoutMs)
    await Promise.all(this.#threads.map(({ exited }) => exited))
    clearTimeout(terminateTimer)
  }
}

function totals(samples: readonly (ProgressSample | null)[]): ProgressSample {
  const total = { records: 0, bytes: 0, latencySumMs: 0, latencyCount: 0, maxLatencyMs: 0 }
  for (const sample of samples) {
    if (sample === null) continue
    total.records += sample.records
    total.bytes += sample.bytes
    total.latencySumMs += sample.latencySumMs
    total.latencyCount += sample.latencyCount
    total.maxLatencyMs = Math.max(total.maxLatencyMs, sample.maxLatencyMs)
  }
  return total
}
