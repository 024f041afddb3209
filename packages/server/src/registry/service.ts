/** Authorizes and executes the registry requests of HTTP clients and of the console. */
import { Worker } from 'node:worker_threads'
import { must, siblingModuleUrl } from '@trimaran/common'
import { isWithinPermissionLimit, permissionText } from '@trimaran/console/permissions'
import { RateLimitedLogger } from '@trimaran/listener/rate-limited-logger'
import { aclOperations, type Authorizer, resourceTypes } from '@trimaran/protocol'
import {
  errorResponse,
  type RegistryRequest,
  type RegistryResponse,
  requiredOperation,
} from '@trimaran/registry/exchange'
import { isReady, waitUntilReady } from '../http-service/request-guard.ts'
import type { HttpResponse } from '../http-service/responder.ts'
import { formatAddress, serveConnection } from '../in-process/connections.ts'
import type { RegistryIdentity } from '../in-process/registry-transport.ts'
import { workerResourceLimits } from '../in-process/worker-memory.ts'
import type { WorkerData } from './messages.ts'
import type { RegistryContext } from './node-registry.ts'
import { RegistryThread } from './registry-thread.ts'
import { ResponseCache } from './response-cache.ts'

/**
 * The worker's heap limit. It does not depend on the memory limit, because the worker must load
 * whatever the topic has: up to 64 MB of schema text, which takes up to 128 MB as strings.
 */
const heapMbMax = 512

function createThread(context: RegistryContext, onInvalidate: () => void): RegistryThread {
  const { config, host, policy, logEvent } = context
  // Every broker has the inter-broker listener.
  const endpoint = must(
    host.endpoints.find(({ listener }) => listener === config.links.interBroker.name) ??
      host.endpoints[0],
    'a broker has no endpoint',
  )
  const budgetBytes = config.memory.workerBytes.registry
  const resourceLimits = workerResourceLimits(budgetBytes, heapMbMax)
  const workerData: WorkerData = {
    budgetBytes,
    topic: policy.topic,
    bootstrapServers: formatAddress(endpoint),
  }
  // The worker opens two kinds of Kafka connection. One without a principal verifies a user's
  // password with SASL. The other is the registry's own, and reads and writes the schemas topic.
  const authenticationContext = { config, host, listenerName: policy.authListenerName }
  const schemasTopicContext = {
    config,
    host,
    listenerName: endpoint.listener,
    registryTopic: policy.topic,
  }
  const url = new URL(siblingModuleUrl(import.meta, 'registry-worker'))
  return new RegistryThread({
    startWorker: () =>
      new Worker(url, { name: 'registry', execArgv: [], workerData, resourceLimits }),
    onConnect: request =>
      serveConnection(
        request.caller.principal === null ? authenticationContext : schemasTopicContext,
        request,
      ),
    onInvalidate,
    logEvent,
  })
}

export class RegistryService {
  readonly thread: RegistryThread
  /** How often a schema may have been removed, for caches outside this class. */
  invalidationCount = 0
  readonly #context: RegistryContext
  readonly #cache: ResponseCache
  readonly #logger: RateLimitedLogger

  constructor(context: RegistryContext) {
    this.#context = context
    this.#cache = new ResponseCache(context.config.memory.workerBytes.registry)
    this.#logger = new RateLimitedLogger(context.logEvent, () => performance.now())
    this.thread = createThread(context, () => {
      this.#cache.clear()
      this.invalidationCount++
    })
  }

  get isReady(): boolean {
    return isReady(this.#context)
  }

  async request(identity: RegistryIdentity, request: RegistryRequest): Promise<RegistryResponse> {
    const { method, url } = request
    const { status, body } =
      (await waitUntilReady(this.#context)) ??
      this.authorize(identity, method, url) ??
      this.cached(method, url) ??
      (await this.execute(request))
    return { status, body: typeof body === 'string' ? body : new TextDecoder().decode(body) }
  }

  /**
   * Checks the ACLs of the schemas topic. Returns null if allowed, and otherwise a 403 response.
   */
  authorize(identity: RegistryIdentity, method: string, url: string): RegistryResponse | null {
    const { principal, address, ceiling } = identity
    const { topic, service } = this.#context.policy
    const operation = requiredOperation(method, url)
    const permission = [operation, 'topic', topic] as const
    const decision = this.#authorizer()?.decide({
      principal,
      host: address,
      operation: aclOperations[operation],
      resourceType: resourceTypes.topic,
      resourceName: topic,
    })
    if (isWithinPermissionLimit(ceiling, permission) && (decision?.isAllowed ?? true)) return null
    const missing = permissionText(permission)
    const fields = { principal, remoteAddress: address, missing }
    this.#logger.warn('schema registry request denied', service.listenerName, fields)
    return errorResponse(40_301, `${principal} is not authorized: this requires ${missing}.`)
  }

  /** The caller must have authorized the request. */
  cached(method: string, url: string): RegistryResponse | undefined {
    return method === 'GET' ? this.#cache.get(url) : undefined
  }

  /** The caller must have authorized the request. */
  execute(request: RegistryRequest): Promise<HttpResponse> {
    const pending = this.thread.call({ kind: 'request', request })
    return request.method === 'GET' ? this.#cache.fill(request.url, pending) : pending
  }

  async clear(): Promise<void> {
    const failure =
      (await waitUntilReady(this.#context)) ?? (await this.thread.call({ kind: 'clear' }))
    this.#cache.clear()
    if (failure !== null) throw new Error(`cannot clear the schema registry: ${failure.body}`)
  }

  close(): Promise<void> {
    return this.thread.close()
  }

  #authorizer(): Authorizer | null {
    const { aclIndexer, image } = must(this.#context.host.node, 'the node has not started')
    return aclIndexer && aclIndexer.indexOf(image).authorizer
  }
}
