/** Routes the requests of authenticated callers, and maps failures to Confluent's error codes. */
import { unescape } from 'node:querystring'
import type { ClientOptions, ClusterClient } from '@trimaran/client'
import { ClientError, ConnectionError, RetriableError } from '@trimaran/client/errors'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import { ProducerPool, ThrottledError } from '@trimaran/client/producer-pool'
import { errorCodes } from '@trimaran/protocol'
import { errorResponse, pathSegments } from '@trimaran/registry/exchange'
import { RegistryClient, type RegistryTransport } from '@trimaran/registry/rest-client'
import { codes, ProxyError, quote } from './errors.ts'
import type { Caller, ProxyRequest, ProxyResponse } from './exchange.ts'
import { formatOf } from './formats.ts'
import * as listing from './listing.ts'
import { produce } from './produce.ts'
import { Schemas } from './schemas.ts'
import { Sessions } from './sessions.ts'

/** With 5 ms for replication, one user can send about 3,000 requests per second to a node. */
const producersPerUserMax = 16

interface ProxyOptions {
  /** The connections must act as the caller, so that the brokers apply its ACLs and quotas. */
  readonly clientOptionsFor: (caller: Caller) => ClientOptions
  /** Returns null if the node has no schema registry. */
  readonly registryFor: (caller: Caller) => RegistryTransport | null
  /** `auto.create.topics.enable`. Without it, a missing topic is reported without a delay. */
  readonly createsTopics: boolean
  /** The proxy's share of the node's memory, which limits schemas and their records. */
  readonly budgetBytes: number
}

interface Route {
  readonly get: (client: ClusterClient) => Promise<unknown>
  /** Set if the path also accepts records. */
  readonly target?: { readonly topic: string; readonly partition: number | undefined }
}

function findRoute(url: string): Route {
  const segments = pathSegments(url)
  const [resource, name = '', child, index = ''] = segments
  const topic = unescape(name)
  if (resource === 'brokers' && segments.length === 1) return { get: listing.listBrokers }
  if (resource === 'topics') {
    if (segments.length === 1) return { get: listing.listTopics }
    if (segments.length === 2) {
      const target = { topic, partition: undefined }
      return { get: client => listing.describeTopic(client, topic), target }
    }
    if (child === 'partitions' && segments.length === 3)
      return { get: client => listing.listPartitions(client, topic) }
    if (child === 'partitions' && segments.length === 4 && /^\d{1,9}$/.test(index)) {
      const target = { topic, partition: Number(index) }
      return { get: client => listing.describePartition(client, topic, Number(index)), target }
    }
  }
  throw unknownRoute(segments)
}

function unknownRoute(segments: readonly string[]): ProxyError {
  const [resource, , child, , rest = ''] = segments
  if (resource === 'v3' || resource === 'kafka')
    return new ProxyError(
      codes.notSupported,
      'The v3 API is not supported. Produce with POST /topics/NAME, and manage the cluster with the trimaran command or a Kafka admin client.',
    )
  if (resource === 'consumers' || (child === 'partitions' && /^(?:records|messages)$/.test(rest)))
    return new ProxyError(
      codes.notSupported,
      'Consuming over HTTP is not supported. Use a Kafka client, or "trimaran consume".',
    )
  return new ProxyError(
    codes.unknownRoute,
    `There is no route ${quote(`/${segments.join('/')}`)}. This proxy serves /topics, /topics/NAME, /topics/NAME/partitions, /topics/NAME/partitions/N and /brokers.`,
  )
}

function kafkaFailureCode(error: ClientError | RetriableError): number {
  const errorCode = error.details?.errorCode ?? errorCodes.NONE
  const kind = error instanceof ClientError ? error.problem.kind : null
  if (isAuthorizationErrorCode(errorCode)) return codes.denied
  if (kind === 'noTopic' || errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    return codes.noTopic
  if (errorCode === errorCodes.INVALID_TOPIC_EXCEPTION) return codes.invalid
  const isRetriable = error instanceof RetriableError ? error.retriable : kind === 'unreachable'
  return isRetriable ? codes.retriable : codes.kafka
}

/** Throws any error that is a bug. */
function failureResponse(error: unknown): ProxyResponse {
  if (error instanceof ProxyError) return errorResponse(error.code, error.message)
  if (error instanceof ThrottledError) {
    const retryAfterSeconds = Math.ceil(error.retryAfterMs / 1000)
    const message = `${error.message} Try again in ${retryAfterSeconds} s.`
    return { ...errorResponse(codes.throttled, message), retryAfterSeconds }
  }
  if (error instanceof ConnectionError) return errorResponse(codes.retriable, error.message)
  if (!(error instanceof ClientError || error instanceof RetriableError)) throw error
  return errorResponse(kafkaFailureCode(error), error.message)
}

export class RestProxy {
  readonly #options: ProxyOptions
  readonly #producers = new ProducerPool(producersPerUserMax)
  readonly #schemas: Schemas
  readonly #sessions: Sessions

  constructor(options: ProxyOptions) {
    this.#options = options
    this.#schemas = new Schemas(options.budgetBytes)
    this.#sessions = new Sessions(options.clientOptionsFor)
  }

  /** Rejects only because of a bug. Once `signal` aborts, a waiting request is not produced. */
  handle(request: ProxyRequest, signal: AbortSignal): Promise<ProxyResponse> {
    return this.#route(request, signal).catch(failureResponse)
  }

  async #route(
    { caller, method, url, contentType, body }: ProxyRequest,
    signal: AbortSignal,
  ): Promise<ProxyResponse> {
    const { get, target } = findRoute(url)
    if (method === 'GET' || method === 'HEAD') {
      const result = await this.#sessions.use(caller, 'listing', ({ client }) => get(client))
      return { status: 200, body: JSON.stringify(result) }
    }
    if (method !== 'POST' || target === undefined) {
      const allowed = target === undefined ? 'GET' : 'GET and POST'
      throw new ProxyError(codes.wrongMethod, `This route accepts only ${allowed}.`)
    }
    const bytes = Buffer.from(body.buffer, body.byteOffset, body.length)
    const request = { ...target, format: formatOf(contentType), bytes }
    const { registryFor, createsTopics } = this.#options
    const transport = registryFor(caller)
    const registry = transport && new RegistryClient(transport)
    const schemas = this.#schemas
    // A request is parsed only once it has a producer, so a waiting one holds just its body.
    return this.#producers.use(caller.principal, producer =>
      this.#sessions.use(caller, producer.slot, session =>
        produce({ producer, session, registry, schemas, createsTopics, signal }, request),
      ),
    )
  }
}
