/** Binds the ports of the schema registry or the REST proxy, and passes requests to its handler. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type LogEvent, unexpectedErrorFields } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import { serviceAddresses } from '@trimaran/config/http-services'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { RegistryResponse } from '@trimaran/registry/exchange'
import { resolveBindHosts } from '@trimaran/runtime/addresses'
import type { AllowedHosts } from '@trimaran/security/origin-checks'
import { inheritedTlsSettings } from '../http-service.lazy.ts'
import { ConnectionTable } from '../http/connection-table.ts'
import { readAllowedHosts } from '../http/http-access.ts'
import type { Https } from '../http/https.ts'
import { listen } from '../http/listen.ts'
import { allowHalfOpen } from '../http/responses.ts'
import type { NodeHost } from '../node-host.ts'
import type { ServicePolicy } from './policy.ts'
import { type HttpResponse, internalError, type Responder } from './responder.ts'

/**
 * The connection limit, above which the least recently used connection is closed. Clients keep
 * their connections between requests, so most are idle.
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

export interface ServiceOptions {
  readonly config: ServerConfig
  readonly host: NodeHost
  readonly logEvent: LogEvent
  readonly metrics: MetricsRegistry
}

export interface ServiceContext<Policy = ServicePolicy> extends ServiceOptions {
  readonly policy: Policy
  readonly sites: AllowedHosts
  readonly https: Https | null
  readonly connections: ConnectionTable
  readonly closed: AbortSignal
}

export interface ServiceHandler {
  handle(request: IncomingMessage, response: ServerResponse): Promise<HttpResponse>
  close(): Promise<void>
}

interface ServiceParts<Policy, Handler> {
  readonly policy: Policy
  readonly responder: Responder
  /** Called on first use, so that an idle service costs a node only its listener. */
  readonly loadHandler: (context: ServiceContext<Policy>) => Promise<Handler>
}

/** Returns null for an http:// listener. Throws BAD_CONFIG. */
export async function openServiceTls(
  config: ServerConfig,
  policy: ServicePolicy,
  logEvent: LogEvent,
): Promise<Https | null> {
  const { service, listener, mechanisms, authListenerName, tlsProperties } = policy
  if (!listener.hasTls) return null
  const { openHttps } = await import('../http/https.ts')
  const tlsConfig = { ...config, properties: tlsProperties }
  const protocol = mechanisms === null ? 'SSL' : 'SASL_SSL'
  const https = await openHttps(tlsConfig, logEvent, service.listenerName, protocol)
  const inherit = (dynamic: ReadonlyMap<string, string>) =>
    inheritedTlsSettings(dynamic, authListenerName, config.properties, service)
  return { ...https, applyDynamicConfig: dynamic => https.applyDynamicConfig(inherit(dynamic)) }
}

export class ServiceServer<Policy extends ServicePolicy, Handler extends ServiceHandler> {
  /** The bound port of the first address. */
  port = 0
  /** Null until the first use. */
  handler: Handler | null = null
  readonly context: ServiceContext<Policy>
  readonly #parts: ServiceParts<Policy, Handler>
  readonly #servers: Server[] = []
  readonly #closing = new AbortController()
  #loading: Promise<Handler> | null = null

  /** Throws BAD_CONFIG or CANNOT_LISTEN. */
  static async open<Policy extends ServicePolicy, Handler extends ServiceHandler>(
    options: ServiceOptions,
    parts: ServiceParts<Policy, Handler>,
  ): Promise<ServiceServer<Policy, Handler>> {
    const { config, host, logEvent } = options
    const sites = readAllowedHosts(config, ...serviceAddresses(parts.policy.listener))
    const https = await openServiceTls(config, parts.policy, logEvent)
    if (https !== null) host.warningSources.add(https)
    const server = new ServiceServer({ ...options, sites, https }, parts)
    await server.#listen().catch(async (error: unknown) => {
      await server.close()
      throw error
    })
    return server
  }

  private constructor(
    context: ServiceOptions & Pick<ServiceContext, 'sites' | 'https'>,
    parts: ServiceParts<Policy, Handler>,
  ) {
    const connections = new ConnectionTable(connectionsMax)
    this.context = { ...context, policy: parts.policy, connections, closed: this.#closing.signal }
    this.#parts = parts
  }

  /** Receives the broker's dynamic configs; null without TLS. */
  get stores(): Pick<Https, 'applyDynamicConfig'> | null {
    return this.context.https
  }

  /** A failed load is tried again, because the process may only have run out of files. */
  async load(): Promise<Handler> {
    this.#loading ??= this.#parts.loadHandler(this.context)
    try {
      return (this.handler = await this.#loading)
    } catch (error) {
      this.#loading = null
      throw error
    }
  }

  async close(): Promise<void> {
    this.#closing.abort()
    for (const server of this.#servers) server.close()
    this.context.connections.close()
    this.context.https?.close()
    await this.handler?.close()
  }

  /** Logs an unexpected error, and returns the response for it. */
  onError(error: unknown): RegistryResponse {
    const { policy, logEvent } = this.context
    const { title } = policy.service
    logEvent('error', `${title} request failed`, unexpectedErrorFields(`the ${title}`, error))
    return internalError
  }

  async #listen(): Promise<void> {
    const { policy, logEvent } = this.context
    const { title, keyPrefix } = policy.service
    for (const address of serviceAddresses(policy.listener)) {
      const server = this.#createServer()
      this.#servers.push(server)
      const [host = ''] = await resolveBindHosts(address)
      await listen(server, `${keyPrefix}.listener`, host, address)
      server.on('error', err => logEvent('warn', `${title} accept failed`, { err }))
      this.port ||= (server.address() as AddressInfo).port
    }
  }

  #createServer(): Server {
    const { https, connections } = this.context
    // An import of node:http would also load WebSocket support.
    const server = process.getBuiltinModule('node:http').createServer(serverOptions)
    allowHalfOpen(server)
    https?.attach(server, connections)
    return server
      .setTimeout(socketTimeoutMs)
      .on('connection', socket => connections.add(socket))
      .on('request', (request, response) => void this.#serve(request, response))
      .on('checkExpectation', (request, response) => void this.#serve(request, response))
      .on('clientError', (error, socket) => this.#parts.responder.rejectMalformed(error, socket))
  }

  /** Never rejects, because an unhandled rejection would terminate the node. */
  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { responder } = this.#parts
    try {
      const handler = this.handler ?? (await this.load())
      responder.send(response, await handler.handle(request, response))
    } catch (error) {
      const failure = this.onError(error)
      if (response.headersSent) response.destroy()
      else responder.send(response, failure)
    }
  }
}
