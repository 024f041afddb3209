/** The main thread's handle on the registry's worker thread. */
import type { Worker } from 'node:worker_threads'
import type { LogEvent } from '@trimaran/common'
import { SupervisedWorker, workerFailureFields } from '@trimaran/runtime/threads/supervised-worker'
import { internalError } from '../http-service/responder.ts'
import type { DialMessage } from '../in-process/dial.ts'
import type { Call, Notification, Result } from './messages.ts'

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
  readonly #worker: SupervisedWorker<Notification, Result>
  readonly #onInvalidate: () => void

  constructor({ startWorker, onConnect, onInvalidate, logEvent }: ThreadOptions) {
    this.#onInvalidate = onInvalidate
    this.#worker = new SupervisedWorker<Notification, Result>({
      restartBackoffMs,
      start() {
        const worker = startWorker()
        logEvent('info', 'schema registry started')
        return worker
      },
      failedResult: () => internalError,
      onMessage(message) {
        if (message.kind === 'dial') onConnect(message)
        else if (message.kind === 'log') logEvent(...message.event)
        else onInvalidate()
      },
      onFailure(failure) {
        logEvent(
          'error',
          'schema registry failed, restarting on the next request',
          workerFailureFields('the schema registry', failure),
        )
        onInvalidate()
      },
    })
  }

  get isRunning(): boolean {
    return this.#worker.isRunning
  }

  /** Resolves to error 50001 if the worker fails, during the restart backoff, and after `close`. */
  call<C extends Call>(call: C): Promise<Result<C['kind']>> {
    return this.#worker.call(call) as Promise<Result<C['kind']>>
  }

  close(): Promise<void> {
    this.#onInvalidate()
    return this.#worker.close()
  }
}
