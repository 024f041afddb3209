/** Starts the console's worker on demand, forwards requests to it, and terminates it when idle. */
import { on } from 'node:events'
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import {
  anonymousPrincipal,
  must,
  siblingModuleUrl,
  transferList,
  unexpectedErrorFields,
} from '@trimaran/common'
import { errorResponse, type HttpRequest, type HttpResponse } from '@trimaran/console/http-messages'
import { HttpAdapter } from '@trimaran/console/http-adapter'
import { type SessionStore, newSessionStore } from '@trimaran/console/environment'
import { schemasTopicOf } from '@trimaran/config/registry-listener'
import { parseAuthorizerSettings } from '@trimaran/metadata'
import { SupervisedWorker, workerFailureFields } from '@trimaran/runtime/threads/supervised-worker'
import type { ConsoleNode } from '../lazy-console.ts'
import { anyBroker, formatAddress, serveConnection } from '../../in-process/connections.ts'
import type { RegistryMessage } from '../../in-process/registry-transport.ts'
import { workerResourceLimits } from '../../in-process/worker-memory.ts'
import { startWithFullYoungGeneration } from './initial-heap.ts'
import type { BodyChunk, Notification, ResponseHead, ToWorker, WorkerData } from './messages.ts'

const defaultIdleMs = 15 * 60_000
const idleCheckIntervalMs = 5000
/**
 * Backoff after a failure. A worker takes 100 ms to start, and a request that crashes it must not
 * cost the node that much every time.
 */
const restartBackoffMs = 2000
const heapMbMax = 256

/** A test cluster opens its console without `http.listener`, and so has no share for it. */
const budgetOf = ({ memory }: ConsoleNode['config']): number =>
  memory.limitBytes === Infinity ? Infinity : memory.workerBytes.console

const superUsersOf = ({ properties }: ConsoleNode['config']): string[] => [
  ...(parseAuthorizerSettings(properties)?.superUsers ?? []),
]

function createWorkerData(
  { config, consoleConfig, host, key, startedBy, commandConfig }: ConsoleNode,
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
  const securityProtocol = (endpoint ?? broker?.endpoints[0])?.securityProtocol ?? 'PLAINTEXT'
  return {
    settings: {
      nodeId: config.nodeId,
      bootstrapServers: formatAddress(commandLineAddress),
      commandConfig: securityProtocol === 'PLAINTEXT' ? null : 'client.properties',
      ...(commandConfig !== undefined && {
        adminCommandConfig: { path: commandConfig, principals: superUsersOf(config) },
      }),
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
    budgetBytes: budgetOf(config),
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
  readonly #worker: SupervisedWorker<Notification, null>
  readonly #stopWatching: (() => void) | undefined
  #sessions: SessionStore
  #requests = 0
  #usedMs = performance.now()

  constructor(node: ConsoleNode, openedMs: number) {
    this.httpAdapter = new HttpAdapter(
      (request, signal) => this.#forward(request, signal),
      node.consoleConfig,
      err =>
        node.logEvent('error', 'console request failed', unexpectedErrorFields('the console', err)),
    )
    this.#node = node
    this.#sessions = newSessionStore(openedMs)
    this.#worker = new SupervisedWorker<Notification, null>({
      restartBackoffMs,
      start: () => this.#start(),
      failedResult: () => null,
      onMessage: message => this.#onMessage(message),
      onFailure: failure => {
        node.logEvent(
          'error',
          'console failed, restarting on the next request',
          workerFailureFields('the console', failure),
        )
        if (node.consoleConfig.isAlwaysOn)
          setTimeout(() => this.ensureStarted(), 30 * restartBackoffMs).unref()
      },
    })
    // The worker gets this message before any later request, so no such request sees the session.
    this.#stopWatching = node.host.listener.sasl?.credentials.onPasswordRevoked(passwordId => {
      if (!this.#worker.isRunning) return
      this.ensureStarted()?.postMessage({ kind: 'passwordRevoked', passwordId } satisfies ToWorker)
    })
  }

  /** Starts the worker if needed. Returns null during the restart backoff and after `close`. */
  ensureStarted(): Worker | null {
    return this.#worker.ensureStarted()
  }

  close(): Promise<void> {
    this.#stopWatching?.()
    return this.#worker.close()
  }

  #start(): Worker {
    const { logEvent, idleMs = defaultIdleMs, consoleConfig, host } = this.#node
    // Passwords may have been revoked while no worker was running.
    const { sessions } = this.#sessions
    for (const [id, login] of sessions)
      if (host.listener.sasl?.credentials.isCurrent(login) === false) sessions.delete(id)
    const url = new URL(siblingModuleUrl(import.meta, 'console-worker'))
    const options = {
      name: 'console',
      execArgv: [],
      workerData: createWorkerData(this.#node, this.#sessions),
      resourceLimits: workerResourceLimits(budgetOf(this.#node.config), heapMbMax),
    }
    const worker = startWithFullYoungGeneration(() => new Worker(url, options))
    if (!consoleConfig.isAlwaysOn) {
      const intervalMs = Math.min(idleCheckIntervalMs, idleMs)
      const idleCheck = setInterval(() => this.#stopIfIdle(idleMs), intervalMs).unref()
      worker.once('exit', () => clearInterval(idleCheck))
    }
    logEvent('info', 'console started')
    return worker
  }

  #stopIfIdle(idleMs: number): void {
    const isIdle = this.#requests === 0 && performance.now() - this.#usedMs >= idleMs
    if (!isIdle || !this.#worker.isRunning) return
    this.#node.logEvent('info', 'console stopped because it is idle')
    void this.#worker.stop()
  }

  #onMessage(message: Notification): void {
    const { config, consoleConfig, host, logEvent } = this.#node
    try {
      if (message.kind === 'dial')
        serveConnection({ config, host, listenerName: consoleConfig.listenerName }, message)
      else if (message.kind === 'registry') this.#forwardToRegistry(message)
      else if (message.kind === 'sessions') this.#sessions = message.sessions
      else if (message.kind === 'internalError')
        logEvent('error', 'console request failed', message.fields)
    } catch (err) {
      logEvent('error', 'console request failed', unexpectedErrorFields('the console', err))
    }
  }

  #forwardToRegistry({ identity, request, port }: RegistryMessage): void {
    const registry = must(this.#node.host.registry, 'the schema registry is disabled')
    registry
      .request(identity, request)
      .then(response => port.postMessage(response))
      .catch((err: unknown) => {
        this.#node.logEvent(
          'error',
          'console request failed',
          unexpectedErrorFields('the console', err),
        )
        port.close()
      })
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
    worker.postMessage(
      { kind: 'request', request, port: port2 } satisfies ToWorker,
      transferList(port2),
    )
    const { done, value } = await messages.next()
    if (done === true) return failed
    const head = value[0] as ResponseHead
    return { ...head, body: head.body ?? readChunks(port, messages) }
  }
}
