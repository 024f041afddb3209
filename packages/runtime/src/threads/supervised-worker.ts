/** Starts a worker thread on demand, and replaces it if it crashes or stops responding. */
import type { Worker } from 'node:worker_threads'
import { transferList, unexpectedErrorFields } from '@trimaran/common'

const pingIntervalMs = 2000
/**
 * A worker that misses this many pings is replaced. Counting pings instead of time keeps a pause of
 * the process from looking like a hang.
 */
const missedPingsMax = 15

/** Sent by the supervisor. Any message from the worker counts as a response. */
export interface Ping {
  readonly kind: 'ping'
}

/** The messages from a worker that the supervisor handles itself. */
export type Reply<Result> =
  | { readonly kind: 'pong' }
  | { readonly kind: 'result'; readonly id: number; readonly result: Result }

export type WorkerFailure = { readonly err: unknown } | { readonly reason: string }

interface SupervisorOptions<Message, Result> {
  /** Creates the thread, with its resource limits. */
  readonly start: () => Worker
  /** Keeps a request that crashes the worker from causing a tight restart loop. */
  readonly restartBackoffMs: number
  /** The result of a call that no worker completes. */
  readonly failedResult: (failure: WorkerFailure) => Result
  /** Receives every message other than a `Reply`. If it throws, the worker is replaced. */
  readonly onMessage?: (message: Message) => void
  readonly onFailure?: (failure: WorkerFailure) => void
}

interface CallOptions {
  /** Bytes of the call that are transferred instead of copied. They must be marked as owned. */
  readonly transferred?: readonly Uint8Array[]
  /** Sends `{ kind: 'cancel', id }`. The worker must still reply. */
  readonly signal?: AbortSignal
}

const stopped: WorkerFailure = { reason: 'worker thread was stopped' }

const exited = { reason: 'worker thread exited' }

const hung = { reason: 'worker thread is unresponsive' }
const starved = { reason: 'worker thread is unresponsive, and may be short of CPU time' }

/** A blocked thread uses less CPU time than this during the missed pings. */
const blockedCpuMsMax = 10
/** No single task of a worker needs this much CPU time. */
const spinningCpuMsMin = 5000

/**
 * Distinguishes a bug from a thread that hardly got a CPU, which is likely under load because
 * workers have a low priority. `cpuMs` has the samples since its last message, or is null if the
 * runtime cannot take any. A thread that is blocked in native code yields none.
 */
function classifyUnresponsive(cpuMs: readonly number[] | null): WorkerFailure {
  if (cpuMs === null) return starved
  const usedMs = (cpuMs.at(-1) ?? 0) - (cpuMs[0] ?? 0)
  return usedMs < blockedCpuMsMax || usedMs >= spinningCpuMsMin ? hung : starved
}

/** Returns the log fields for a failure, which is an internal error unless it may be overload. */
export function workerFailureFields(
  place: string,
  failure: WorkerFailure,
): Readonly<Record<string, unknown>> {
  if ('err' in failure) return unexpectedErrorFields(place, failure.err)
  const isInternal = failure === exited || failure === hung
  return isInternal ? unexpectedErrorFields(place, new Error(failure.reason)) : failure
}

export class SupervisedWorker<Message extends { readonly kind: string }, Result> {
  readonly #options: SupervisorOptions<Message, Result>
  readonly #pending = new Map<number, (result: Result) => void>()
  #worker: Worker | null = null
  #watchdog: NodeJS.Timeout | undefined
  #lastFailure = stopped
  #lastId = 0
  #restartAtMs = -Infinity

  constructor(options: SupervisorOptions<Message, Result>) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#worker !== null
  }

  /** Returns null if the thread cannot start, during the restart backoff, and after `close`. */
  ensureStarted(): Worker | null {
    if (this.#worker !== null || performance.now() < this.#restartAtMs) return this.#worker
    try {
      this.#worker = this.#options.start()
      this.#supervise(this.#worker)
    } catch (err) {
      // The process has run out of memory or threads.
      this.#fail({ err })
    }
    return this.#worker
  }

  /** Sends the call with an `id`, and waits for the reply that has the same one. */
  async call(call: object, { transferred = [], signal }: CallOptions = {}): Promise<Result> {
    const worker = this.ensureStarted()
    if (worker === null) return this.#options.failedResult(this.#lastFailure)
    const id = ++this.#lastId
    worker.postMessage({ ...call, id }, transferList(...transferred))
    signal?.addEventListener('abort', () => worker.postMessage({ kind: 'cancel', id }))
    return new Promise(resolve => void this.#pending.set(id, resolve))
  }

  /** Terminates the thread until it is next needed. */
  stop(): Promise<void> {
    return this.#terminate(stopped)
  }

  close(): Promise<void> {
    this.#restartAtMs = Infinity
    return this.stop()
  }

  #supervise(worker: Worker): void {
    const fail = (failure: WorkerFailure): void => {
      if (worker === this.#worker) this.#fail(failure)
    }
    let missedPings = 0
    let cpuMs: number[] | null = null
    this.#watchdog = setInterval(() => {
      if (++missedPings > missedPingsMax) return fail(classifyUnresponsive(cpuMs))
      worker.postMessage({ kind: 'ping' } satisfies Ping)
      // Bun and Deno may lack this method.
      if (missedPings === 1) cpuMs = typeof worker.cpuUsage === 'function' ? [] : null
      else if (cpuMs !== null) {
        const samples = cpuMs
        worker.cpuUsage().then(
          ({ user, system }) => samples.push((user + system) / 1000),
          () => (cpuMs = null),
        )
      }
    }, pingIntervalMs).unref()
    worker.on('message', (message: Reply<Result>) => {
      missedPings = 0
      try {
        if (worker === this.#worker) this.#onMessage(message)
      } catch (err) {
        fail({ err })
      }
    })
    worker.on('error', err => fail({ err }))
    worker.once('exit', () => fail(exited))
    // This must follow the listeners, because adding one references the worker again.
    worker.unref()
  }

  #onMessage(message: Reply<Result>): void {
    if (message.kind === 'result') {
      this.#pending.get(message.id)?.(message.result)
      this.#pending.delete(message.id)
    } else if (message.kind !== 'pong') this.#options.onMessage?.(message)
  }

  #fail(failure: WorkerFailure): void {
    this.#restartAtMs = performance.now() + this.#options.restartBackoffMs
    void this.#terminate(failure)
    this.#options.onFailure?.(failure)
  }

  async #terminate(cause: WorkerFailure): Promise<void> {
    const worker = this.#worker
    this.#worker = null
    this.#lastFailure = cause
    clearInterval(this.#watchdog)
    for (const resolve of this.#pending.values()) resolve(this.#options.failedResult(cause))
    this.#pending.clear()
    await worker?.terminate()
  }
}
