/**
 * The entry point of the built-in schema registry. It serves REST requests from the schemas topic,
 * which it reads and writes through a Kafka client.
 */
import { setImmediate } from 'node:timers/promises'
import {
  ClientError,
  type ClientOptions,
  ClusterClient,
  ConnectionError,
  RetriableError,
} from '@trimaran/client'
import {
  type LogEvent,
  registryClientId,
  isProgrammingError,
  unexpectedErrorFields,
  waitAtMost,
} from '@trimaran/common'
import type {
  SchemaQuery,
  SchemaVerdicts,
  VerdictSource,
} from '@trimaran/protocol/schema-references'
import { systemClock } from '@trimaran/runtime/clock'
import { systemRandom } from '@trimaran/runtime/random'
import { dispatch } from './api/dispatch.ts'
import { deleteEverything } from './core/deletes.ts'
import { RegistryError } from './core/errors.ts'
import { stateMemoryBytes } from './core/memory.ts'
import { isRegisteredUnderSubject } from './core/subject-checks.ts'
import { errorResponse, type RegistryRequest, type RegistryResponse } from './exchange.ts'
import { brokerTimeoutMs, type StorePorts, TransientError } from './store/ports.ts'
import { SchemaStore } from './store/schema-store.ts'

interface RegistryOptions {
  readonly client: ClientOptions
  readonly topic: string
  readonly logEvent: LogEvent
  /** The memory for schemas. Unlimited by default. */
  readonly memoryBytes?: number
  /** Called when responses with `isCacheable` must be discarded. */
  readonly onInvalidate: () => void
}

/**
 * How often the schemas topic is read in the background. Polling ensures that recently registered
 * IDs are in memory before an outage, and bounds how long this node serves an ID that was
 * permanently deleted through another node.
 */
const pollIntervalMs = 1000

/** How long schema ID validation waits for the topic. It is below the broker's own limit. */
const validationReadMs = 800

const createRequestPort =
  (client: ClusterClient): StorePorts['request'] =>
  async (broker, api, body) => {
    if (client.isClosed)
      throw new RegistryError('storeFailed', 'The schema registry is shutting down.')
    try {
      if (broker === 'any') return await client.request(api, body)
      return await (await client.broker(broker)).request(api, body)
    } catch (error) {
      const isClusterError = [ConnectionError, RetriableError, ClientError].some(
        type => error instanceof type,
      )
      throw isClusterError ? new TransientError((error as Error).message) : error
    }
  }

/**
 * Yields to the event loop after catching up. Concurrent requests share one fetch of the topic. If
 * they all resumed in the same task, all their responses would be in memory at once, and a large
 * allocation beyond a worker's heap limit aborts the process.
 */
class YieldingStore extends SchemaStore {
  override async catchUp(): Promise<void> {
    await super.catchUp()
    await setImmediate()
  }
}

export class Registry {
  readonly #client: ClusterClient
  readonly #store: SchemaStore
  readonly #logEvent: LogEvent
  readonly #pollTimer: NodeJS.Timeout
  #isAvailable = true

  constructor({ client, topic, logEvent, memoryBytes, onInvalidate }: RegistryOptions) {
    this.#logEvent = logEvent
    this.#client = new ClusterClient({
      clientId: registryClientId,
      ...client,
      // The store retries, within each request's deadline.
      retryTimeoutMs: 0,
      requestTimeoutMs: 2 * brokerTimeoutMs,
    })
    const request = createRequestPort(this.#client)
    this.#store = new YieldingStore(
      topic,
      { clock: systemClock, random: systemRandom(), logEvent, memoryBytes, request },
      onInvalidate,
    )
    this.#pollTimer = setTimeout(() => void this.#poll(), pollIntervalMs).unref()
  }

  /** Never rejects. The caller must have authorized the request. */
  async handle(request: RegistryRequest): Promise<RegistryResponse> {
    try {
      return await dispatch(this.#store, request)
    } catch (error) {
      const { method, url } = request
      this.#logEvent('error', 'schema registry request failed', {
        method,
        url,
        ...unexpectedErrorFields('the schema registry', error),
      })
      return errorResponse(500, "Internal error. The node's log has the details.")
    }
  }

  /**
   * Decides the queries of schema ID validation. Valid IDs come from memory, even during an outage.
   * Any other may have just been registered through another node, so only the topic can reject it.
   */
  async checkSchemas(
    queries: readonly SchemaQuery[],
    source: VerdictSource,
  ): Promise<SchemaVerdicts> {
    const check = (query: SchemaQuery) => isRegisteredUnderSubject(this.#store.catalog, query)
    if (source === 'memory') return queries.map(query => check(query) || null)
    if (queries.every(check)) return queries.map(() => true)
    const reading = this.#store.catchUp().then(
      () => true,
      (error: unknown) => {
        // The background poll logs an outage.
        if (error instanceof RegistryError) return false
        throw error
      },
    )
    const isCurrent = await waitAtMost(systemClock, validationReadMs, reading)
    return queries.map(query => check(query) || (isCurrent === true ? false : null))
  }

  /** True if the topic has more schemas than fit in this node's memory limit. */
  get exceedsMemory(): boolean {
    const { state, parser } = this.#store.catalog
    return stateMemoryBytes(state) > parser.shares.stateBytes
  }

  /** Deletes all subjects and settings. Their IDs still resolve. */
  clear(): Promise<void> {
    return this.#store.write(({ state }) => deleteEverything(state))
  }

  close(): Promise<void> {
    clearTimeout(this.#pollTimer)
    return this.#client.close()
  }

  async #poll(): Promise<void> {
    const reason = await this.#store.audit().then(
      () => null,
      (error: Error) => {
        if (isProgrammingError(error))
          this.#logEvent(
            'error',
            'schema registry audit failed',
            unexpectedErrorFields('the schema registry', error),
          )
        return error.message
      },
    )
    if (this.#client.isClosed) return
    if (reason !== null && this.#isAvailable)
      this.#logEvent('warn', 'schema registry cannot read its topic', { reason })
    if (reason === null && !this.#isAvailable) this.#logEvent('info', 'schema registry recovered')
    this.#isAvailable = reason === null
    this.#pollTimer.refresh()
  }
}
