/** Binds the schema registry's port. Everything else is loaded when it is first needed. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { SchemaRegistryPort } from '@trimaran/broker'
import { type LogEvent, unexpectedErrorFields } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import { registryAddresses, registryListenerName } from '@trimaran/config/registry-listener'
import type { ServerConfig } from '@trimaran/config/server-config'
import { tiersWithUnloadedSchemas } from '@trimaran/metadata'
import type { SchemaQuery, SchemaVerdicts } from '@trimaran/protocol/schema-references'
import type { RegistryRequest, RegistryResponse } from '@trimaran/registry/exchange'
import { resolveBindHosts } from '@trimaran/runtime/addresses'
import type { AllowedHosts } from '@trimaran/security/origin-checks'
import { ConnectionTable } from '../http/connection-table.ts'
import { readAllowedHosts } from '../http/http-access.ts'
import type { Https } from '../http/https.ts'
import { listen } from '../http/listen.ts'
import { allowHalfOpen } from '../http/responses.ts'
import type { NodeHost } from '../node-host.ts'
import type { HttpHandler } from './http-handler.ts'
import type { RegistryPolicy } from './policy.ts'
import { inheritedTlsSettings, registryPolicy } from '../registry.lazy.ts'
import { internalError, Responder } from './responder.ts'
import type { RegistryIdentity } from './service.ts'
import { memoryWarning, schemasTopicWarnings } from './topic-health.ts'

/**
 * The connection limit, above which the least recently used connection is closed. Serializers cache
 * schemas, so most connections are idle.
 */
const connectionsMax = 1024
const serverOptions = {
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  // Longer than the 60 s for which common load balancers reuse an idle connection.
  keepAliveTimeout: 65_000,
  connectionsCheckingInterval: 1_000,
  // Node's own rejection has no JSON body.
  requireHostHeader: false,
}
/** Closes the connection of a client that does not read its response. */
const socketTimeoutMs = 90_000
const monitorIntervalMs = 5000

export interface NodeRegistry extends SchemaRegistryPort {
  /** The bound port of the first address. */
  readonly port: number
  /** Receives the broker's dynamic configs; null without TLS. */
  readonly stores: Pick<Https, 'applyDynamicConfig'> | null
  /** Authorizes and handles a request of a user who is already authenticated. Never rejects. */
  request(identity: RegistryIdentity, request: RegistryRequest): Promise<RegistryResponse>
  /** Deletes all subjects, compatibility levels and modes. Their IDs still resolve. */
  clear(): Promise<void>
  close(): Promise<void>
}

interface RegistryOptions {
  readonly config: ServerConfig
  readonly host: NodeHost
  readonly logEvent: LogEvent
  readonly metrics: MetricsRegistry
}

export interface RegistryContext extends RegistryOptions {
  readonly policy: RegistryPolicy
  readonly sites: AllowedHosts
  readonly https: Https | null
  readonly connections: ConnectionTable
  readonly responder: Responder
  readonly closed: AbortSignal
}

/** Returns null for an http:// listener. Throws BAD_CONFIG. */
export async function openRegistryTls(
  config: ServerConfig,
  logEvent: LogEvent,
): Promise<Https | null> {
  const { listener, mechanisms, authListenerName, tlsProperties } = registryPolicy(config)
  if (!listener.hasTls) return null
  const { openHttps } = await import('../http/https.ts')
  const tlsConfig = { ...config, properties: tlsProperties }
  const protocol = mechanisms === null ? 'SSL' : 'SASL_SSL'
  const https = await openHttps(tlsConfig, logEvent, registryListenerName, protocol)
  return {
    ...https,
    applyDynamicConfig: dynamic =>
      https.applyDynamicConfig(inheritedTlsSettings(dynamic, authListenerName, config.properties)),
  }
}

/** Throws BAD_CONFIG or CANNOT_LISTEN. */
export async function openRegistry(options: RegistryOptions): Promise<NodeRegistry> {
  const { config, logEvent } = options
  const policy = registryPolicy(config)
  const sites = readAllowedHosts(config, ...registryAddresses(policy.listener))
  const https = await openRegistryTls(config, logEvent)
  if (https !== null) options.host.warningSources.add(https)
  const registry = new RegistryServer({ ...options, policy, sites, https })
  await registry.listen().catch(async (error: unknown) => {
    await registry.close()
    throw error
  })
  const { topic, listener, authListenerName } = policy
  const { port } = registry
  logEvent('info', 'schema registry listening', { ...listener, port, topic, authListenerName })
  return registry
}

class RegistryServer implements NodeRegistry {
  port = 0
  readonly stores: Https | null
  readonly #context: RegistryContext
  readonly #servers: Server[] = []
  readonly #closing = new AbortController()
  readonly #monitor = setInterval(() => void this.#check(), monitorIntervalMs).unref()
  #handler: HttpHandler | null = null
  #exceedsMemory = false

  constructor(context: Omit<RegistryContext, 'connections' | 'responder' | 'closed'>) {
    const connections = new ConnectionTable(connectionsMax)
    const responder = new Responder(context.metrics, context.config.memory.workerBytes.registry)
    this.#context = { ...context, connections, responder, closed: this.#closing.signal }
    this.stores = context.https
    context.host.warningSources.add(this)
  }

  warnings(): string[] {
    const { host, policy, config } = this.#context
    const found = host.node ? schemasTopicWarnings(host.node.image, policy.topic, config) : []
    return this.#exceedsMemory ? [...found, memoryWarning] : found
  }

  /**
   * Runs the worker even without requests, so that it records the highest ID and can detect and
   * repair a loss. Every node does so, because the topic's leader may have no registry.
   */
  async #check(): Promise<void> {
    const { host, policy } = this.#context
    const image = host.node?.image
    const hasSchemas =
      image !== undefined &&
      (image.topicsByName.has(policy.topic) || tiersWithUnloadedSchemas(image).length > 0)
    if (!hasSchemas && this.#handler?.service.thread.isRunning !== true) return
    try {
      const { service } = await this.#load()
      if (!service.isReady) return
      const status = await service.thread.call({ kind: 'status' })
      if ('exceedsMemory' in status) this.#exceedsMemory = status.exceedsMemory
    } catch (error) {
      this.#onError(error)
    }
  }

  async listen(): Promise<void> {
    const { policy, logEvent } = this.#context
    for (const address of registryAddresses(policy.listener)) {
      const server = this.#createServer()
      this.#servers.push(server)
      const [host = ''] = await resolveBindHosts(address)
      await listen(server, 'schema.registry.listener', host, address)
      server.on('error', err => logEvent('warn', 'schema registry accept failed', { err }))
      this.port ||= (server.address() as AddressInfo).port
    }
  }

  #createServer(): Server {
    const { https, connections, responder } = this.#context
    // An import of node:http would also load WebSocket support.
    const server = process.getBuiltinModule('node:http').createServer(serverOptions)
    allowHalfOpen(server)
    https?.attach(server, connections)
    return server
      .setTimeout(socketTimeoutMs)
      .on('connection', socket => connections.add(socket))
      .on('request', (request, response) => void this.#serve(request, response))
      .on('checkExpectation', (request, response) => void this.#serve(request, response))
      .on('clientError', (error, socket) => responder.rejectMalformed(error, socket))
  }

  request(identity: RegistryIdentity, request: RegistryRequest): Promise<RegistryResponse> {
    return this.#load()
      .then(({ service }) => service.request(identity, request))
      .catch((error: unknown) => this.#onError(error))
  }

  get invalidationCount(): number {
    return this.#handler?.service.invalidationCount ?? 0
  }

  async checkSchemas(queries: readonly SchemaQuery[]): Promise<SchemaVerdicts> {
    const result = await this.#load()
      .then(({ service }) => service.thread.call({ kind: 'checkSchemas', queries }))
      .catch((error: unknown) => this.#onError(error))
    return 'verdicts' in result ? result.verdicts : queries.map(() => null)
  }

  async clear(): Promise<void> {
    await (await this.#load()).service.clear()
  }

  async close(): Promise<void> {
    this.#closing.abort()
    clearInterval(this.#monitor)
    for (const server of this.#servers) server.close()
    this.#context.connections.close()
    this.#context.https?.close()
    await this.#handler?.service.close()
  }

  async #load(): Promise<HttpHandler> {
    const loaded = await import('./http-handler.ts')
    return (this.#handler ??= new loaded.HttpHandler(this.#context))
  }

  /** Never rejects, because an unhandled rejection would terminate the node. */
  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { responder } = this.#context
    try {
      const handler = this.#handler ?? (await this.#load())
      responder.send(response, await handler.handle(request, response))
    } catch (error) {
      const failure = this.#onError(error)
      if (response.headersSent) response.destroy()
      else responder.send(response, failure)
    }
  }

  #onError(err: unknown): RegistryResponse {
    this.#context.logEvent(
      'error',
      'schema registry request failed',
      unexpectedErrorFields('the schema registry', err),
    )
    return internalError
  }
}
