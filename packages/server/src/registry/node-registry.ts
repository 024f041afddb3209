/** Binds the schema registry's port. Everything else is loaded when it is first needed. */
import type { SchemaRegistryPort } from '@trimaran/broker'
import { bean } from '@trimaran/common/metrics'
import { tiersWithUnloadedSchemas } from '@trimaran/metadata'
import type {
  SchemaQuery,
  SchemaVerdicts,
  VerdictSource,
} from '@trimaran/protocol/schema-references'
import type { RegistryRequest, RegistryResponse } from '@trimaran/registry/exchange'
import { registryPolicy } from '../http-service.lazy.ts'
import { Responder } from '../http-service/responder.ts'
import {
  type ServiceContext,
  type ServiceOptions,
  ServiceServer,
} from '../http-service/service-server.ts'
import type { Https } from '../http/https.ts'
import type { RegistryIdentity } from '../in-process/registry-transport.ts'
import type { HttpHandler } from './http-handler.ts'
import type { RegistryPolicy } from './policy.ts'
import { memoryWarning, schemasTopicWarnings } from './topic-health.ts'

const style = {
  contentType: 'application/vnd.schemaregistry.v1+json',
  requests: bean(
    'trimaran',
    'SchemaRegistry',
    'Requests',
    'Requests to the schema registry, by HTTP status',
  ),
}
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

export type RegistryContext = ServiceContext<RegistryPolicy>

/** Throws BAD_CONFIG or CANNOT_LISTEN. */
export async function openRegistry(options: ServiceOptions): Promise<NodeRegistry> {
  const { config, logEvent, metrics } = options
  const policy = registryPolicy(config)
  const server = await ServiceServer.open(options, {
    policy,
    responder: new Responder(metrics, style, config.memory.workerBytes.registry),
    loadHandler: async context => new (await import('./http-handler.ts')).HttpHandler(context),
  })
  const { topic, listener, authListenerName } = policy
  const { port } = server
  logEvent('info', 'schema registry listening', { ...listener, port, topic, authListenerName })
  return new RegistryServer(server)
}

class RegistryServer implements NodeRegistry {
  readonly port: number
  readonly stores: NodeRegistry['stores']
  readonly #server: ServiceServer<RegistryPolicy, HttpHandler>
  readonly #context: RegistryContext
  readonly #monitor = setInterval(() => void this.#check(), monitorIntervalMs).unref()
  #exceedsMemory = false

  constructor(server: ServiceServer<RegistryPolicy, HttpHandler>) {
    this.#server = server
    this.#context = server.context
    this.port = server.port
    this.stores = server.stores
    server.context.host.warningSources.add(this)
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
    if (!hasSchemas && this.#server.handler?.service.thread.isRunning !== true) return
    try {
      const { service } = await this.#server.load()
      if (!service.isReady) return
      const status = await service.thread.call({ kind: 'status' })
      if ('exceedsMemory' in status) this.#exceedsMemory = status.exceedsMemory
    } catch (error) {
      this.#server.onError(error)
    }
  }

  request(identity: RegistryIdentity, request: RegistryRequest): Promise<RegistryResponse> {
    return this.#server
      .load()
      .then(({ service }) => service.request(identity, request))
      .catch((error: unknown) => this.#server.onError(error))
  }

  get invalidationCount(): number {
    return this.#server.handler?.service.invalidationCount ?? 0
  }

  async checkSchemas(
    queries: readonly SchemaQuery[],
    source: VerdictSource,
  ): Promise<SchemaVerdicts> {
    const result = await this.#server
      .load()
      .then(({ service }) => service.thread.call({ kind: 'checkSchemas', queries, source }))
      .catch((error: unknown) => this.#server.onError(error))
    return 'verdicts' in result ? result.verdicts : queries.map(() => null)
  }

  async clear(): Promise<void> {
    await (await this.#server.load()).service.clear()
  }

  close(): Promise<void> {
    clearInterval(this.#monitor)
    return this.#server.close()
  }
}
