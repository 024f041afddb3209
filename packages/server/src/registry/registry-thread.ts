/** Starts the registry's worker on demand, and replaces it if it crashes or stops responding. */
import type { Worker } from 'node:worker_threads'
import type { LogEvent } from '@trimaran/common'
import type { DialMessage } from '../in-process/dial.ts'
import type { Call, FromWorker, Result, ToWorker } from './messages.ts'
import { internalError } from './responder.ts'

/**
 * A worker that misses this many pings is replaced. Counting pings instead of time keeps a pause of
 * the process from looking like a hang.
 */
const missedPingsMax = 15
const pingIntervalMs = 2000
/**
 * The delay before a failed worker is replaced. A new worker reloads all schemas, so a request that
 * crashes it must not cause a tight restart loop.
 */
const restartBackoffMs = 1000

interface ThreadOptions {
  readonly startWorker: () => Worker
  /** Called when the worker opens an in-process Kafka connection. */
  readonly onConnect: (request: DialMessage) => void
  /** Called when cached responses may be stale. */
  readonly onInvalidate: () => void
  readonly logEvent: LogEvent
}

export class RegistryThread {
  readonly #options: ThreadOptions
  readonly #pending = new Map<number, (result: Result) => void>()
  #worker: Worker | null = null
  #watchdog: NodeJS.Timeout | undefined
  #lastId = 0
  #restartAtMs = -Infinity

  constructor(options: ThreadOptions) {
    this.#options = options
  }

  /** Resolves to error 50001 if the worker fails, during the restart backoff, and after `close`. */
  async call<C extends Call>(call: C): Promise<Result<C['kind']>> {
    if (this.#worker === null && performance.now() < this.#restartAtMs) return internalError
    const id = ++this.#lastId
    this.#worker ??= this.#start()
    this.#worker.postMessage({ ...call, id })
    const result = await new Promise<Result>(resolve => void this.#pending.set(id, resolve))
    return result as Result<C['kind']>
  }

  close(): Promise<void> {
    return this.#terminate(Infinity)
  }

  #start(): Worker {
    const { startWorker, logEvent } = this.#options
    const worker = startWorker()
    const fail = (fields: Record<string, unknown>): void => {
      if (worker !== this.#worker) return
      logEvent('error', 'schema registry failed, restarting on the next request', fields)
      void this.#terminate(restartBackoffMs)
    }
    let missedPings = 0
    this.#watchdog = setInterval(() => {
      if (++missedPings > missedPingsMax) fail({ reason: 'worker thread is unresponsive' })
      else worker.postMessage({ kind: 'ping' } satisfies ToWorker)
    }, pingIntervalMs).unref()
    worker.on('message', (message: FromWorker) => {
      missedPings = 0
      try {
        if (worker === this.#worker) this.#onMessage(message)
      } catch (err) {
        fail({ err })
      }
    })
    worker.on('error', err => fail({ err }))
    worker.once('exit', () => fail({ reason: 'worker thread exited' }))
    logEvent('info', 'schema registry started')
    return worker
  }

  #onMessage(message: FromWorker): void {
    if (message.kind === 'result') {
      this.#pending.get(message.id)?.(message.result)
      this.#pending.delete(message.id)
    } else if (message.kind === 'dial') this.#options.onConnect(message)
    else if (message.kind === 'log') this.#options.logEvent(...message.event)
    else if (message.kind === 'invalidate') this.#options.onInvalidate()
  }

  async #terminate(backoffMs: number): Promise<void> {
    const worker = this.#worker
    this.#worker = null
    this.#restartAtMs = performance.now() + backoffMs
    clearInterval(this.#watchdog)
    this.#options.onInvalidate()
    for (const resolve of this.#pending.values()) resolve(internalError)
    this.#pending.clear()
    await worker?.terminate()
  }
}
