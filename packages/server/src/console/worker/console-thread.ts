/** Starts the console's worker on demand, forwards requests to it, and terminates it when idle. */
import { on } from 'node:events'
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import { anonymousPrincipal, must, siblingModuleUrl } from '@trimaran/common'
import { errorResponse, type HttpRequest, type HttpResponse } from '@trimaran/console/http-messages'
import { HttpAdapter } from '@trimaran/console/http-adapter'
import { type SessionStore, newSessionStore } from '@trimaran/console/environment'
import { schemasTopicOf } from '@trimaran/config/registry-listener'
import type { ConsoleNode } from '../lazy-console.ts'
import { anyBroker, formatAddress, serveConnection } from '../../in-process/connections.ts'
import type {
  BodyChunk,
  FromWorker,
  ResponseHead,
  RegistryMessage,
  ToWorker,
  WorkerData,
} from './messages.ts'

const defaultIdleMs = 15 * 60_000
const watchdogIntervalMs = 5000
/**
 * A worker that misses this many pings is stuck. Counting pings instead of time keeps a pause of
 * the process from looking like a hang.
 */
const missedPingsMax = 6
/**
 * Backoff after a failure. A worker takes 100 ms to start, and a request that crashes it must not
 * cost the node that much every time.
 */
const restartBackoffMs = 2000
const heapMbMax = 256

function createWorkerData(
  { config, consoleConfig, host, key, startedBy }: ConsoleNode,
  sessions: SessionStore,
): WorkerData {
  const {
    anonymousAccess,
    account,
    mechanisms,
    isReadOnly,
    isAlwaysOn,
    schemaRegistryUrl,
    schemaDir,
  } = consoleConfig
  const endpoint = host.endpoints.find(({ listener }) => listener === consoleConfig.listenerName)
  const [broker] = host.node?.image.brokers.values() ?? []
  const commandLineAddress = endpoint ?? broker?.endpoints[0] ?? { host: 'localhost', port: 9092 }
  return {
    settings: {
      nodeId: config.nodeId,
      bootstrapServers: formatAddress(commandLineAddress),
      startedBy,
      isReadOnly,
      isAlwaysOn,
      schemaRegistryUrl,
      schemaDir,
      schemasTopic: schemasTopicOf(config.properties),
    },
    policy: {
      anonymousAccess,
      hasAnonymousWrite: consoleConfig.hasAnonymousWrite,
      principal: anonymousPrincipal,
      key,
      account,
      hasSasl: mechanisms.length > 0,
    },
    sessions,
    mechanisms,
    bootstrapServers: formatAddress(endpoint ?? anyBroker),
    hasRegistry: host.registry !== null,
  }
}

async function* readChunks(
  port: MessagePort,
  messages: AsyncIterator<unknown[]>,
): AsyncGenerator<string> {
  for (;;) {
    port.postMessage(null)
    const { done, value } = await messages.next()
    if (done === true) throw new Error('the console worker closed the response early')
    const chunk = value[0] as BodyChunk
    if (chunk === null) return
    yield chunk
  }
}

/** The main thread's handle on the web console's worker thread. */
export class ConsoleThread {
  readonly httpAdapter: HttpAdapter
  readonly #node: ConsoleNode
  #sessions: SessionStore
  #worker: Worker | null = null
  #requests = 0
  #missedPings = 0
  #usedMs = performance.now()
  #restartAtMs = 0

  constructor(node: ConsoleNode, openedMs: number) {
    this.httpAdapter = new HttpAdapter(
      (request, signal) => this.#forward(request, signal),
      node.consoleConfig,
    )
    this.#node = node
    this.#sessions = newSessionStore(openedMs)
  }

  /** Starts the worker if needed. Returns null during the restart backoff and after `close`. */
  ensureStarted(): Worker | null {
    if (this.#worker !== null || performance.now() < this.#restartAtMs) return this.#worker
    const { logEvent, idleMs = defaultIdleMs, consoleConfig } = this.#node
    const worker = new Worker(new URL(siblingModuleUrl(import.meta, 'console-worker')), {
      name: 'console',
      execArgv: [],
      workerData: createWorkerData(this.#node, this.#sessions),
      resourceLimits: { maxOldGenerationSizeMb: heapMbMax, maxYoungGenerationSizeMb: 16 },
    })
    const watch = setInterval(
      () => this.#watch(worker, idleMs),
      Math.min(watchdogIntervalMs, idleMs),
    ).unref()
    worker.on('message', (message: FromWorker) => this.#onMessage(message))
    worker.on('error', err => this.#fail(worker, { err }))
    worker.once('exit', () => {
      clearInterval(watch)
      this.#fail(worker, { reason: 'worker thread exited' })
      if (consoleConfig.isAlwaysOn)
        setTimeout(() => this.ensureStarted(), 30 * restartBackoffMs).unref()
    })
    worker.unref()
    logEvent('info', 'console started')
    this.#missedPings = 0
    return (this.#worker = worker)
  }

  async close(): Promise<void> {
    this.#restartAtMs = Infinity
    await this.#terminate()
  }

  async #terminate(): Promise<void> {
    const worker = this.#worker
    this.#worker = null
    await worker?.terminate()
  }

  #fail(worker: Worker, fields: Record<string, unknown>): void {
    if (worker !== this.#worker) return
    this.#node.logEvent('error', 'console failed, restarting on the next request', fields)
    this.#restartAtMs = performance.now() + restartBackoffMs
    void this.#terminate()
  }

  #watch(worker: Worker, idleMs: number): void {
    if (worker !== this.#worker) return
    const isIdle = this.#requests === 0 && performance.now() - this.#usedMs >= idleMs
    if (isIdle && !this.#node.consoleConfig.isAlwaysOn) {
      this.#node.logEvent('info', 'console stopped because it is idle')
      void this.#terminate()
    } else if (
      ++this.#missedPings * Math.min(watchdogIntervalMs, idleMs) >
      missedPingsMax * watchdogIntervalMs
    )
      this.#fail(worker, { reason: 'worker thread is unresponsive' })
    else worker.postMessage({ kind: 'ping' } satisfies ToWorker)
  }

  #onMessage(message: FromWorker): void {
    const { config, consoleConfig, host, logEvent } = this.#node
    this.#missedPings = 0
    try {
      if (message.kind === 'dial')
        serveConnection({ config, host, listenerName: consoleConfig.listenerName }, message)
      else if (message.kind === 'registry') this.#forwardToRegistry(message)
      else if (message.kind === 'sessions') this.#sessions = message.sessions
      else if (message.kind === 'internalError')
        logEvent('error', 'console request failed', { path: message.path, stack: message.stack })
    } catch (err) {
      logEvent('error', 'console request failed', { err })
    }
  }

  #forwardToRegistry({ identity, request, port }: RegistryMessage): void {
    const registry = must(this.#node.host.registry, 'the schema registry is disabled')
    void registry.request(identity, request).then(response => port.postMessage(response))
  }

  async #forward(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    const failed = errorResponse(
      503,
      'The console of this node failed and is restarting. The node itself is not affected.',
    )
    const worker = signal.aborted ? null : this.ensureStarted()
    if (worker === null) return failed
    const { port1: port, port2 } = new MessageChannel()
    this.#requests += 1
    signal.addEventListener('abort', () => {
      this.#requests -= 1
      this.#usedMs = performance.now()
      port.close()
    })
    const messages = on(port, 'message', { close: ['close'] })
    worker.postMessage({ kind: 'request', request, port: port2 } satisfies ToWorker, [port2])
    const { done, value } = await messages.next()
    if (done === true) return failed
    const head = value[0] as ResponseHead
    return { ...head, body: head.body ?? readChunks(port, messages) }
  }
}
