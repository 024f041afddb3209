/** Reads an authenticated request within a memory limit, and passes it to the proxy's worker. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { Worker } from 'node:worker_threads'
import { must, siblingModuleUrl, transferableCopy } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { errorResponse } from '@trimaran/registry/exchange'
import { bodyBytesMax, type Caller, type ProxyResponse } from '@trimaran/rest-proxy/exchange'
import { SupervisedWorker, workerFailureFields } from '@trimaran/runtime/threads/supervised-worker'
import { readBodyOrError, RequestGuard } from '../http-service/request-guard.ts'
import { type HttpResponse, internalError, overloaded } from '../http-service/responder.ts'
import type { ServiceContext } from '../http-service/service-server.ts'
import type { LoginResult } from '../http-service/worker-login.ts'
import { formatAddress, serveConnection } from '../in-process/connections.ts'
import { workerResourceLimits } from '../in-process/worker-memory.ts'
import type { Notification, Result, WorkerData } from './messages.ts'

/** A safeguard at twice the largest share. The limits on requests keep the worker far below it. */
const heapMbMax = 512
/** Keeps a request that crashes the worker from causing a tight restart loop. */
const restartBackoffMs = 1000
/**
 * A disconnect looks like a half-close, which some clients do right after their request. Only a
 * later one means that the client has given up.
 */
const halfCloseGraceMs = 500

const bodyLimit = {
  bytesMax: bodyBytesMax,
  tooLarge: errorResponse(
    413,
    `The request body exceeds ${bodyBytesMax} bytes. Send fewer records.`,
  ),
}
const compressed = errorResponse(415, 'Compressed bodies are not supported. Omit Content-Encoding.')
const disconnected = errorResponse(400, 'The connection is closed.')

function createWorker({ config, host, policy, logEvent }: ServiceContext) {
  // Requests count as the authenticating listener's, so each broker checks that the user exists.
  const listenerName = policy.authListenerName
  const endpoint = host.endpoints.find(({ listener }) => listener === listenerName)
  const budgetBytes = config.memory.workerBytes.proxy
  const workerData: WorkerData = {
    budgetBytes,
    bootstrapServers: formatAddress(must(endpoint, 'a client listener has no endpoint')),
    hasRegistry: host.registry !== null,
    createsTopics: new Settings(config.properties).boolean('auto.create.topics.enable'),
  }
  const resourceLimits = workerResourceLimits(budgetBytes, heapMbMax)
  const url = new URL(siblingModuleUrl(import.meta, 'proxy-worker'))
  return new SupervisedWorker<Notification, Result>({
    restartBackoffMs,
    start: () => new Worker(url, { name: 'rest-proxy', execArgv: [], workerData, resourceLimits }),
    failedResult: () => internalError,
    onMessage(message) {
      if (message.kind === 'dial') serveConnection({ config, host, listenerName }, message)
      else if (message.kind === 'log') logEvent(...message.event)
      else
        void must(host.registry, 'the schema registry is disabled')
          .request(message.identity, message.request)
          .then(response => message.port.postMessage(response))
    },
    onFailure: failure =>
      logEvent(
        'error',
        'REST proxy failed, restarting on the next request',
        workerFailureFields('the REST proxy', failure),
      ),
  })
}

/** Counts the bytes of the request bodies in progress. */
class BodyBudget {
  readonly #bytesMax: number
  readonly #byPrincipal = new Map<string, number>()
  #totalBytes = 0

  /** A body is also held as a batch, as a request and in the broker, so it gets a quarter. */
  constructor(workerBytes: number) {
    this.#bytesMax = Math.max(workerBytes / 4, 2 * bodyBytesMax)
  }

  /** One user gets half, so that its throttled requests cannot starve the other users. */
  reserve(principal: string, sizeBytes: number): boolean {
    const ownBytes = (this.#byPrincipal.get(principal) ?? 0) + sizeBytes
    if (ownBytes > this.#bytesMax / 2 || this.#totalBytes + sizeBytes > this.#bytesMax) return false
    this.#byPrincipal.set(principal, ownBytes)
    this.#totalBytes += sizeBytes
    return true
  }

  release(principal: string, sizeBytes: number): void {
    const ownBytes = (this.#byPrincipal.get(principal) ?? 0) - sizeBytes
    if (ownBytes > 0) this.#byPrincipal.set(principal, ownBytes)
    else this.#byPrincipal.delete(principal)
    this.#totalBytes -= sizeBytes
  }
}

export class ProxyHandler {
  readonly #context: ServiceContext
  readonly #worker: SupervisedWorker<Notification, Result>
  readonly #guard: RequestGuard
  readonly #budget: BodyBudget

  constructor(context: ServiceContext) {
    this.#context = context
    this.#worker = createWorker(context)
    this.#guard = new RequestGuard(context, call => this.#worker.call(call) as Promise<LoginResult>)
    this.#budget = new BodyBudget(context.config.memory.workerBytes.proxy)
  }

  handle(request: IncomingMessage, response: ServerResponse): Promise<HttpResponse> {
    return this.#guard.admit(request, response, (principal, address) => {
      this.#context.connections.touch(request.socket, response)
      return this.#forward(request, response, { principal, address })
    })
  }

  close(): Promise<void> {
    return this.#worker.close()
  }

  async #forward(
    request: IncomingMessage,
    response: ServerResponse,
    caller: Caller,
  ): Promise<HttpResponse> {
    const { method = 'GET', url = '/', headers } = request
    if (!/^(?:identity)?$/i.test(headers['content-encoding'] ?? '')) return compressed
    const declaredBytes = Number(headers['content-length'] ?? 0)
    if (declaredBytes > bodyBytesMax) return bodyLimit.tooLarge
    let [reservedBytes, receivedBytes] = [0, 0]
    const reserveUpTo = (sizeBytes: number): boolean => {
      if (sizeBytes <= reservedBytes) return true
      if (!this.#budget.reserve(caller.principal, sizeBytes - reservedBytes)) return false
      reservedBytes = sizeBytes
      return true
    }
    // Reserving the whole body first lets some large requests finish, instead of all failing late.
    if (!reserveUpTo(declaredBytes)) return overloaded
    const closed = new AbortController()
    const abort = (): void => closed.abort()
    let receivedMs = Infinity
    const onEnd = (): void => {
      if (performance.now() - receivedMs > halfCloseGraceMs) abort()
    }
    // A pipelined response has no socket yet, which keeps the number of listeners small.
    const { socket } = response
    socket?.once('end', onEnd)
    response.once('close', abort)
    try {
      const body = await this.#readBody(request, bytes => reserveUpTo((receivedBytes += bytes)))
      if (!(body instanceof Uint8Array)) return body
      if (request.socket.destroyed) return disconnected
      receivedMs = performance.now()
      const contentType = headers['content-type'] ?? ''
      const call = { kind: 'request', request: { caller, method, url, contentType, body } }
      const options = { transferred: [body], signal: closed.signal }
      return (await this.#worker.call(call, options)) as ProxyResponse
    } finally {
      socket?.off('end', onEnd)
      response.off('close', abort)
      this.#budget.release(caller.principal, reservedBytes)
    }
  }

  /** Returns an exact copy, so that the larger read buffer is not kept until the response. */
  async #readBody(request: IncomingMessage, reserve: (sizeBytes: number) => boolean) {
    const body = await readBodyOrError(request, bodyLimit, reserve)
    return Buffer.isBuffer(body) ? transferableCopy(body) : body
  }
}
