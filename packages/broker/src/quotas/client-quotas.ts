import { anonymousPrincipal, type Clock, TokenBuckets, spanSeconds } from '@trimaran/common'
import {
  type Image,
  type MutationQuotaClient,
  effectiveQuota,
  type EffectiveQuota,
  Settings,
} from '@trimaran/metadata'
import { apis, type ResponseOf, type RequestHeader } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import { computeMaxFetchBytes } from '@trimaran/replication'
import type { BrokerConfig } from '../config/config.ts'
import type { BrokerMetrics } from '../metrics/metrics.ts'
import { ClientBucket } from './client-bucket.ts'

export type QuotaKind = 'produce' | 'fetch' | 'request'

/**
 * A connection's cached quotas, valid until the quota configs, the user or the client id change.
 */
interface Client extends Readonly<Record<QuotaKind, EffectiveQuota | null>> {
  readonly quotas: Image['clientQuotas']
  readonly principal: ConnectionContext['principal']
  readonly user: string
  readonly clientId: string
  readonly hasMutationQuota: boolean
  hasFetched: boolean
  mutedUntilMs: number
}

interface Services {
  readonly clock: Clock
  image(): Image
  readonly config: Pick<BrokerConfig, 'properties' | 'requestTimeoutMs'> &
    Partial<Pick<BrokerConfig, 'schemasTopic'>>
  readonly metrics: BrokerMetrics
}

/** APIs that are exempt from quotas, because they run before the client is identified. */
const exemptApiKeys: ReadonlySet<number> = new Set(
  [apis.apiVersions, apis.saslHandshake, apis.saslAuthenticate].map(({ key }) => key),
)
/**
 * The estimated time to read a request from its socket and write the response, which the handler
 * timing does not include.
 */
const networkOverheadMs = 0.02
/** One percent of a second, in milliseconds. */
const percentMs = 10
const int32Max = 2 ** 31 - 1

/** Enforces byte rate and request time quotas on one broker, using token buckets without timers. */
export class ClientQuotas {
  readonly services: Services
  readonly spanSeconds: number
  /** Caps the throttle time of the request quota, so that heartbeats still get through. */
  readonly requestWaitMaxMs: number
  readonly buckets: Readonly<Record<QuotaKind, TokenBuckets<ClientBucket>>> = {
    produce: new TokenBuckets(),
    fetch: new TokenBuckets(),
    request: new TokenBuckets(),
  }
  readonly #clients = new WeakMap<ConnectionContext, Client>()

  constructor(services: Services) {
    this.services = services
    const settings = new Settings(services.config.properties)
    const windowSeconds = settings.number('quota.window.size.seconds')
    this.spanSeconds = spanSeconds(settings.number('quota.window.num'), windowSeconds)
    this.requestWaitMaxMs = windowSeconds * 1000
  }

  /** Returns null if no quota applies to the request. */
  forRequest(connection: ConnectionContext, header: RequestHeader): RequestQuota | null {
    const image = this.services.image()
    if (image.clientQuotas.size === 0 || exemptApiKeys.has(header.apiKey)) return null
    if (connection.isQuotaExempt === true) return null
    const client = this.#resolveClient(connection, header.clientId ?? '', image)
    const isUnlimited = (client.produce ?? client.fetch ?? client.request) === null
    return isUnlimited && !client.hasMutationQuota
      ? null
      : new RequestQuota(this, connection, client, header)
  }

  /**
   * Returns the quota's token bucket. Callers must not keep it, because a bucket that has refilled
   * completely may be evicted at any time.
   */
  bucket(kind: QuotaKind, quota: EffectiveQuota, nowMs: number): ClientBucket {
    const perSecond = kind === 'request' ? quota.value * percentMs : quota.value
    const burst = perSecond * this.spanSeconds
    const createBucket = (isShared: boolean): ClientBucket =>
      new ClientBucket(isShared ? null : quota.bucketKey, perSecond, burst, nowMs)
    const bucket = this.buckets[kind].get(quota.bucketKey, quota.entityKey, nowMs, createBucket)
    if (bucket.perSecond !== perSecond) bucket.setRate(perSecond, burst, nowMs)
    return bucket
  }

  #resolveClient(connection: ConnectionContext, clientId: string, image: Image): Client {
    const { principal } = connection
    const cached = this.#clients.get(connection)
    const quotas = image.clientQuotas
    if (cached?.quotas === quotas && cached.clientId === clientId && cached.principal === principal)
      return cached
    const names = { user: (principal ?? anonymousPrincipal).replace(/^User:/, ''), clientId }
    const client: Client = {
      quotas,
      principal,
      ...names,
      produce: effectiveQuota(image, 'producer_byte_rate', names),
      fetch: effectiveQuota(image, 'consumer_byte_rate', names),
      request: effectiveQuota(image, 'request_percentage', names),
      hasMutationQuota: effectiveQuota(image, 'controller_mutation_rate', names) !== null,
      hasFetched: false,
      mutedUntilMs: -Infinity,
    }
    this.#clients.set(connection, client)
    return client
  }
}

/**
 * Charges one request to its client's quotas (KIP-219). The response is never delayed. The
 * connection is muted from the moment a token bucket's balance becomes negative (the bucket is "in
 * debt"), and the response reports the remaining time. A client that backs off by itself therefore
 * loses no extra time, and overlapping throttles do not add up.
 */
export class RequestQuota {
  readonly #quotas: ClientQuotas
  readonly #connection: ConnectionContext
  readonly #client: Client
  readonly #header: RequestHeader

  constructor(
    quotas: ClientQuotas,
    connection: ConnectionContext,
    client: Client,
    header: RequestHeader,
  ) {
    this.#quotas = quotas
    this.#connection = connection
    this.#client = client
    this.#header = header
  }

  get #nowMs(): number {
    return this.#quotas.services.clock.monotonicMs()
  }

  /**
   * Returns the maximum record bytes for this fetch. A connection's first fetch gets 0 while the
   * bucket is in debt, so that a client cannot escape throttling by reconnecting.
   */
  fetchBytes(): number {
    const client = this.#client
    if (client.fetch === null) return Infinity
    const isFirst = !client.hasFetched
    client.hasFetched = true
    const nowMs = this.#nowMs
    if (isFirst && this.#quotas.bucket('fetch', client.fetch, nowMs).waitMs(nowMs) > 0) return 0
    return computeMaxFetchBytes(client.fetch.value, this.#quotas.spanSeconds)
  }

  /**
   * Identifies the client to the controller, which enforces the mutation quota. Request versions
   * below `strictFromVersion` cannot carry a quota error, so they are only throttled.
   */
  mutatingClient(strictFromVersion: number): MutationQuotaClient | null {
    const { user, clientId, hasMutationQuota } = this.#client
    const isStrict = this.#header.apiVersion >= strictFromVersion
    return hasMutationQuota ? { user, clientId, isStrict } : null
  }

  /** Called when the handler, started at `startMs`, has returned or reached its first `await`. */
  chargeRequest(requestBytes: number, startMs: number): void {
    if (this.#header.apiKey === apis.produce.key) this.#charge('produce', requestBytes)
    this.#charge('request', this.#nowMs - startMs + networkOverheadMs)
  }

  /** Charges the time that a worker thread or a handler's own job spent on the request. */
  chargeWorkerTime(elapsedMs: number): void {
    this.#charge('request', elapsedMs)
  }

  /** Encodes the response with its throttle time. */
  respond<T>(body: unknown, encode: (body: unknown) => T): T {
    const { apiKey } = this.#header
    if (apiKey === apis.fetch.key || apiKey === apis.shareFetch.key)
      this.#charge('fetch', sumRecordBytes(body as FetchResponse))
    const startMs = this.#nowMs
    const throttleTimeMs = Math.min(Math.ceil(this.#client.mutedUntilMs - startMs), int32Max)
    const response = encode(throttleTimeMs > 0 ? { ...(body as object), throttleTimeMs } : body)
    this.chargeEncoding(this.#nowMs - startMs)
    return response
  }

  /** The throttle time is already in the response, so only later requests are throttled. */
  chargeEncoding(elapsedMs: number): void {
    const { request } = this.#client
    const nowMs = this.#nowMs
    if (request !== null) this.#quotas.bucket('request', request, nowMs).take(elapsedMs, nowMs)
  }

  /** Mutes the connection for at least `waitMs`. A quota change unmutes it, but keeps the debt. */
  throttle(waitMs: number): void {
    if (waitMs <= 0) return
    const client = this.#client
    const { image, clock, metrics } = this.#quotas.services
    client.mutedUntilMs = Math.max(client.mutedUntilMs, this.#nowMs + waitMs)
    metrics.throttleTime(this.#header.apiKey).record(waitMs)
    this.#connection.mutedForMs = () =>
      image().clientQuotas === client.quotas ? client.mutedUntilMs - clock.monotonicMs() : 0
  }

  #charge(kind: QuotaKind, amount: number): void {
    const quota = this.#client[kind]
    if (quota === null) return
    const { spanSeconds: span, requestWaitMaxMs } = this.#quotas
    const nowMs = this.#nowMs
    const bucket = this.#quotas.bucket(kind, quota, nowMs)
    const isRequestQuota = kind === 'request'
    // The request quota's throttle time is capped, so throttling may never repay its debt. Limit
    // the debt to one measurement span, just as Kafka forgets usage outside its sample windows.
    bucket.take(amount, nowMs, isRequestQuota ? bucket.perSecond * span : Infinity)
    const waitMs = Math.min(bucket.waitMs(nowMs), isRequestQuota ? requestWaitMaxMs : int32Max)
    bucket.recordUsage(amount, waitMs, nowMs)
    this.throttle(waitMs)
  }
}

type FetchResponse = ResponseOf<typeof apis.fetch> | ResponseOf<typeof apis.shareFetch>

function sumRecordBytes({ responses }: FetchResponse): number {
  let bytes = 0
  for (const { partitions } of responses)
    for (const { records } of partitions) bytes += records?.length ?? 0
  return bytes
}
