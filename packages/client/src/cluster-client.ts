import { setTimeout as sleep } from 'node:timers/promises'
import type { HostPort } from '@trimaran/common'
import {
  apis,
  errorCodes,
  errorInfo,
  trimaranSoftwareName,
  type Api,
  type Decoded,
  type Encodable,
  type IncomingResponseOf,
  type Struct,
} from '@trimaran/protocol'
import { awaitListing, busyTimeoutMs } from './network/busy-broker.ts'
import type { Dial } from './network/channel.ts'
import { KafkaConnection, type ConnectOptions } from './network/connection.ts'
import {
  BadAddressError,
  BrokerCertificateError,
  BrokersDownError,
  ClientError,
  ConnectionError,
  isSecurityError,
  NotServingError,
  RetriableError,
  ClosedOnConnectError,
} from './errors.ts'
import { softwareOf } from './network/handshake.ts'
import { isForwardedApi, isIsolated } from './network/isolated-brokers.ts'
import { formatKafkaError } from './outcome.ts'
import type { ClientSecurity } from './security/security.ts'

/** A Metadata response: brokers, topics, partitions and leaders. */
export type Metadata = IncomingResponseOf<typeof apis.metadata>
/** One topic with its partitions, their leaders and replicas. */
export type TopicMetadata = Metadata['topics'][number]

/** Connection, timeout and retry options of a `ClusterClient`. */
export interface ClientOptions {
  readonly bootstrapServers: string
  readonly clientId?: string
  /** TLS and SASL settings from `clientSecurityOf`. The default is PLAINTEXT. */
  readonly security?: ClientSecurity | undefined
  /**
   * A custom transport that replaces TCP and TLS. It must reject with a `ConnectionError` if the
   * broker is unreachable.
   */
  readonly dial?: Dial | undefined
  /**
   * Sends metadata and admin requests to the bootstrap servers while they respond, rather than to
   * discovered brokers.
   */
  readonly prefersBootstrap?: boolean
  /** Sends a request for the controller to another broker if the first reports being isolated. */
  readonly avoidsIsolatedBrokers?: boolean
  /** Lists all topics on a separate connection, so that concurrent requests do not wait for it. */
  readonly separatesListings?: boolean
  /** How long an operation is retried, for example during a leader change. */
  readonly retryTimeoutMs?: number
  /**
   * The timeout for connecting, and for metadata and coordinator lookups. A listing of all topics
   * can take up to 30 s while its broker responds to other requests within this time.
   */
  readonly queryTimeoutMs?: number
  /** The default timeout for all other requests, such as Fetch. */
  readonly requestTimeoutMs?: number
  /** The caller applies the throttle times of Produce responses, instead of the connections. */
  readonly delegatesThrottling?: boolean
  /**
   * Called at most once, with the API name of the first request that gets no response within three
   * seconds.
   */
  readonly onSilence?: (request: string) => void
}

const retryBackoffMs = 50
const retryTimeoutMs = 30_000
/** Brokers serve metadata from memory, so one that takes longer is considered unresponsive. */
const queryTimeoutMs = 3000
const slowResponseMs = 3000
/** How long `quickestBroker` waits for a broker before also trying the next one. */
const probeStaggerMs = 100
const noBrokerReady =
  'No broker is ready yet: a majority of the controllers must be running. If the cluster has other nodes, start them as well.'

/**
 * Parses `host:port,host:port`. There is no default port. As in Kafka, a listener name before `://`
 * is ignored.
 */
export function parseBootstrap(text: string): HostPort[] {
  // Kafka ignores empty items, such as after a trailing comma.
  const parts = text.split(',').filter(part => part.trim() !== '')
  return (parts.length === 0 ? [text] : parts).map(part => {
    const match = /^\s*(?:[\w.%-]*:\/\/)?(?:\[([^\]]+)\]|([^:\s]+)):(\d+)\s*$/.exec(part)
    if (match === null) {
      throw new ClientError(
        `"${part}" is not a broker address; expected host:port, as in localhost:9092.`,
        { kind: 'badOption' },
      )
    }
    return { host: match[1] ?? match[2] ?? '', port: Number(match[3]) }
  })
}

/**
 * The purpose of a connection: `metadata` for requests to any broker, `data` for requests to a
 * leader or coordinator, `fetch` and `rebalance` for long polls, and `snapshot` for descriptions of
 * many groups, partitions or transactions. A broker handles a connection's requests in order, so
 * those that can block need separate ones.
 */
type ConnectionPurpose = 'metadata' | 'data' | 'fetch' | 'rebalance' | 'snapshot' | NodePurpose
type NodePurpose = NonNullable<Parameters<ClusterClient['nodeAt']>[1]>

/** Discovers brokers, leaders and coordinators, and rediscovers them after a failover. */
export class ClusterClient {
  readonly #options: ClientOptions
  readonly #connections = new Map<string, Promise<KafkaConnection>>()
  readonly #addresses = new Map<number, HostPort>()
  /** `host:port` of brokers that failed. They are tried last until they respond again. */
  readonly #suspects = new Set<string>()
  /** `host:port` of the broker chosen by `quickestBroker`. It is tried first until it fails. */
  #quickestAddress: string | null = null
  #isClosed = false
  #isShuttingDown = false
  #hasReportedSlowResponse = false
  /** Until a broker has responded, a closed connection may indicate a wrong security protocol. */
  #hasResponse = false

  constructor(options: ClientOptions) {
    this.#options = options
  }

  get clientId(): string {
    return this.#options.clientId ?? 'trimaran-cli'
  }

  get security(): ClientSecurity | undefined {
    return this.#options.security
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Marks the client as shutting down. Remaining requests are still retried across leader changes,
   * but fail immediately if no broker is reachable.
   */
  leave(): void {
    this.#isShuttingDown = true
  }

  async #open(purpose: ConnectionPurpose, host: string, port: number): Promise<KafkaConnection> {
    // An operation that outlives `close` must not open a connection, which would keep the process
    // alive.
    if (this.#isClosed) throw new ConnectionError('the client was closed')
    const key = `${purpose} ${host}:${port}`
    const cached = this.#connections.get(key)
    if (cached !== undefined) {
      const connection = await cached
      if (connection.isOpen) return connection
      // Another request may have reconnected in the meantime. A second connection would leak.
      if (this.#isClosed || this.#connections.get(key) !== cached)
        return this.#open(purpose, host, port)
    }
    const options = this.#connectOptions({ host, port })
    const requestTimeoutMs = Math.max(options.requestTimeoutMs ?? 0, busyTimeoutMs)
    const opening = KafkaConnection.connect(
      purpose === 'snapshot' ? { ...options, requestTimeoutMs } : options,
    )
    this.#connections.set(key, opening)
    opening.catch(() => this.#connections.delete(key))
    return opening
  }

  #connectOptions({ host, port }: HostPort): ConnectOptions {
    return {
      host,
      port,
      clientId: this.clientId,
      security: this.security,
      dial: this.#options.dial,
      delegatesThrottling: this.#options.delegatesThrottling,
      connectTimeoutMs: this.#queryTimeoutMs,
      ...(this.#options.requestTimeoutMs === undefined
        ? {}
        : { requestTimeoutMs: this.#options.requestTimeoutMs }),
    }
  }

  /** Connects to any available broker, trying discovered brokers before the bootstrap servers. */
  async anyBroker(): Promise<KafkaConnection> {
    const failures: Error[] = []
    let closedEarly: readonly [ConnectOptions, ClosedOnConnectError] | null = null
    for (const { host, port } of this.#candidates()) {
      try {
        return await this.#open('metadata', host, port)
      } catch (error) {
        if (!this.#allowsFailover(error)) throw error
        this.#markSuspect(`${host}:${port}`)
        failures.push(error)
        if (error instanceof ClosedOnConnectError)
          closedEarly = [this.#connectOptions({ host, port }), error]
      }
    }
    const securityError = failures.find(isSecurityError)
    if (securityError !== undefined) throw securityError
    if (failures.some(error => error instanceof NotServingError))
      throw new RetriableError(noBrokerReady, true)
    if (closedEarly !== null && !this.#hasResponse && this.#options.dial === undefined) {
      const mismatch = await (
        await import('./security/security-mismatch.ts')
      ).explainClosedOnConnect(...closedEarly)
      if (mismatch !== null) throw mismatch
    }
    const reasons = new Set(failures.map(error => error.message))
    const message = `No broker can be reached (${[...reasons].join('; ')}).`
    throw failures.every(error => error instanceof BadAddressError)
      ? new ClientError(message, { kind: 'unreachable' })
      : new BrokersDownError(message, { kind: 'unreachable' })
  }

  /**
   * Returns true if another broker should be tried after this error. Until one broker has accepted
   * the credentials, assume that all brokers would reject them.
   */
  #allowsFailover(error: unknown): error is Error {
    return (
      error instanceof ConnectionError ||
      error instanceof BrokerCertificateError ||
      (this.#hasResponse && isSecurityError(error))
    )
  }

  #candidates(): HostPort[] {
    const bootstrap = parseBootstrap(this.#options.bootstrapServers)
    const suspects = [...this.#suspects]
    const rank = ({ host, port }: HostPort): number =>
      `${host}:${port}` === this.#quickestAddress ? -2 : suspects.indexOf(`${host}:${port}`)
    const discovered = [...this.#addresses.values()]
    const all = this.#options.prefersBootstrap
      ? [...bootstrap, ...discovered]
      : [...discovered, ...bootstrap]
    return all.toSorted((a, b) => rank(a) - rank(b))
  }

  /**
   * Like `anyBroker`, but does not wait for an unresponsive broker: it tries one more every 100 ms.
   * The first to respond receives subsequent requests.
   */
  async quickestBroker(): Promise<KafkaConnection> {
    const probe = async ({ host, port }: HostPort): Promise<KafkaConnection> => {
      const broker = await this.#open('metadata', host, port)
      const software = softwareOf(trimaranSoftwareName)
      await broker.requestUpTo(apis.apiVersions, 3, software, this.#queryTimeoutMs)
      return broker
    }
    const probes: Promise<KafkaConnection>[] = []
    const first = (): Promise<KafkaConnection | null> => Promise.any(probes).catch(() => null)
    let broker: KafkaConnection | null = null
    for (const address of this.#candidates()) {
      probes.push(probe(address))
      broker = await Promise.race([first(), sleep(probeStaggerMs, null, { ref: false })])
      if (broker !== null) break
    }
    broker ??= await first()
    if (broker === null) return this.retry(() => this.anyBroker())
    this.#quickestAddress = `${broker.host}:${broker.port}`
    return broker
  }

  /**
   * Opens a dedicated connection to one node, even a fenced one, so that queries about the node do
   * not queue behind other requests. Each `purpose` has its own connection.
   */
  nodeAt(
    { host, port }: HostPort,
    purpose: 'node' | 'listing' | 'poll' | 'sample' = 'node',
  ): Promise<KafkaConnection> {
    return this.#open(purpose, host, port)
  }

  /**
   * Adds broker addresses to the client's metadata, so that it keeps working if its bootstrap
   * servers go down.
   */
  learn(brokers: readonly (HostPort & { readonly nodeId: number })[]): void {
    for (const { nodeId, host, port } of brokers) this.#addresses.set(nodeId, { host, port })
  }

  /**
   * Marks a broker as suspect, so that it is tried last. A partitioned leader can report itself as
   * the leader for a long time.
   */
  doubt(broker: number | HostPort): void {
    const address = typeof broker === 'number' ? this.#addresses.get(broker) : broker
    if (address !== undefined) this.#markSuspect(`${address.host}:${address.port}`)
  }

  /** Re-inserts the address, so that the most recent failure is tried last. */
  #markSuspect(address: string): void {
    if (address === this.#quickestAddress) this.#quickestAddress = null
    this.#suspects.delete(address)
    this.#suspects.add(address)
  }

  /**
   * Each `purpose` has its own connection. On a shared one, a fetch would delay the produce that it
   * waits for, and a JoinGroup would delay the LeaveGroup that cancels it. For `snapshot`, the
   * default request timeout is at least 30 s.
   */
  async broker(
    nodeId: number,
    purpose: 'data' | 'fetch' | 'rebalance' | 'snapshot' = 'data',
  ): Promise<KafkaConnection> {
    if (!this.#addresses.has(nodeId)) await this.metadata([])
    const address = this.#addresses.get(nodeId)
    if (address === undefined)
      throw new ConnectionError(`broker ${nodeId} is not in the cluster's list of live brokers`)
    return this.#open(purpose, address.host, address.port)
  }

  /** Sends a request to any broker, and retries on another if the connection fails. */
  async request<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
    timeoutMs?: number,
  ): Promise<Decoded<R>> {
    const isChecked = this.#options.avoidsIsolatedBrokers === true && isForwardedApi(definition)
    // If all brokers are isolated, the first gets the request, since the quorum may soon be back.
    const skipped = new Set<string>()
    return this.#send(definition, async broker => {
      const address = `${broker.host}:${broker.port}`
      if (isChecked && !skipped.has(address) && (await isIsolated(broker, timeoutMs))) {
        skipped.add(address)
        this.learn((await broker.request(apis.metadata, { topics: [] }, timeoutMs)).brokers)
        this.#markSuspect(address)
        throw new RetriableError(`The broker at ${address} cannot reach the controller.`, true)
      }
      return broker.request(definition, body, timeoutMs)
    })
  }

  async #send<T>({ name }: Api, send: (broker: KafkaConnection) => Promise<T>): Promise<T> {
    if (this.#options.onSilence === undefined) return this.#sendToAnyBroker(send)
    const timer = setTimeout(() => this.#reportSlowResponse(name), slowResponseMs).unref()
    try {
      return await this.#sendToAnyBroker(send)
    } finally {
      clearTimeout(timer)
    }
  }

  #reportSlowResponse(request: string): void {
    if (!this.#hasReportedSlowResponse) this.#options.onSilence?.(request)
    this.#hasReportedSlowResponse = true
  }

  /**
   * Sends a request that the controller handles. ZooKeeper-mode brokers return NOT_CONTROLLER
   * instead of forwarding it; it is then resent to the controller named in Metadata.
   */
  async administer<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    body: Encodable<Q>,
    errorCodesOf: (response: Decoded<R>) => readonly number[],
    timeoutMs?: number,
  ): Promise<Decoded<R>> {
    const isNotController = (response: Decoded<R>): boolean =>
      errorCodesOf(response).includes(errorCodes.NOT_CONTROLLER)
    const response = await this.request(definition, body, timeoutMs)
    if (!isNotController(response)) return response
    return this.retry(async () => {
      const { controllerId } = await this.metadata([])
      const controller = await this.broker(controllerId)
      const result = await controller.request(definition, body, timeoutMs)
      if (isNotController(result))
        throw new RetriableError(formatKafkaError(errorCodes.NOT_CONTROLLER), true)
      return result
    })
  }

  async #sendToAnyBroker<T>(send: (broker: KafkaConnection) => Promise<T>): Promise<T> {
    return this.retry(async () => {
      const broker = await this.anyBroker()
      const address = `${broker.host}:${broker.port}`
      try {
        const response = await send(broker)
        this.#suspects.delete(address)
        this.#hasResponse = true
        return response
      } catch (error) {
        if (error instanceof ConnectionError) this.#markSuspect(address)
        if (!broker.isOpen) await this.#throwIfSaslRequired(broker)
        throw error
      }
    })
  }

  async #throwIfSaslRequired(broker: KafkaConnection): Promise<void> {
    if (this.#hasResponse || this.#isClosed || this.security?.sasl !== undefined) return
    const { explainClosedOnFirstRequest } = await import('./security/security-mismatch.ts')
    const mismatch = await explainClosedOnFirstRequest(this.#connectOptions(broker))
    if (mismatch !== null) throw mismatch
  }

  get #queryTimeoutMs(): number {
    return this.#options.queryTimeoutMs ?? queryTimeoutMs
  }

  /** Fetches the metadata of the topics, or of all topics if `topics` is null. */
  async metadata(
    topics: readonly string[] | null,
    allowAutoTopicCreation = false,
  ): Promise<Metadata> {
    const request = { topics: topics?.map(name => ({ name })) ?? null, allowAutoTopicCreation }
    const timeoutMs = this.#queryTimeoutMs
    const send = async (broker: KafkaConnection): Promise<Metadata> => {
      if (topics !== null) return broker.request(apis.metadata, request, timeoutMs)
      const node = this.#options.separatesListings ? await this.nodeAt(broker, 'listing') : broker
      const listing = node.request(apis.metadata, request, timeoutMs + busyTimeoutMs)
      return awaitListing(node, apis.metadata, listing, timeoutMs)
    }
    const response = await this.retry(async () => {
      const isControllerEndpoint = (await this.anyBroker()).versionOf(apis.metadata) === null
      const result = isControllerEndpoint
        ? await this.#describeControllers(topics)
        : await this.#send(apis.metadata, send)
      // A broker that has just started lists no live brokers, not even itself.
      if (result.brokers.length === 0) throw new RetriableError(noBrokerReady, true)
      return result
    })
    this.#addresses.clear()
    for (const broker of response.brokers)
      this.#addresses.set(broker.nodeId, { host: broker.host, port: broker.port })
    return response
  }

  /**
   * Kafka controllers do not serve Metadata. DescribeCluster returns their addresses, but no
   * topics.
   */
  async #describeControllers(topics: readonly string[] | null): Promise<Metadata> {
    if (topics?.length !== 0)
      throw new ClientError('Controllers do not describe topics.', { kind: 'notABroker' })
    const response = await this.request(
      apis.describeCluster,
      { includeClusterAuthorizedOperations: false, endpointType: 2, includeFencedBrokers: false },
      this.#queryTimeoutMs,
    )
    return {
      ...response,
      brokers: response.brokers.map(({ brokerId, ...endpoint }) => ({
        ...endpoint,
        nodeId: brokerId,
      })),
      topics: [],
    }
  }

  async topic(name: string, allowAutoTopicCreation = false): Promise<TopicMetadata> {
    return this.retry(async () => {
      const response = await this.metadata([name], allowAutoTopicCreation)
      const topic = response.topics[0]
      const errorCode = topic?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
      if (topic === undefined || errorCode !== errorCodes.NONE) {
        const missing = errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
        if (missing && !allowAutoTopicCreation)
          throw new ClientError(`There is no topic "${name}".`, { kind: 'noTopic', topic: name })
        const isInvalid = errorCode === errorCodes.INVALID_TOPIC_EXCEPTION
        const message = isInvalid ? `${JSON.stringify(name)} is not a valid topic name.` : null
        throw new RetriableError(
          formatKafkaError(errorCode, message, { topic: name }),
          errorInfo(errorCode).retriable,
          { errorCode, topic: name },
        )
      }
      return topic
    })
  }

  async coordinator(groupId: string): Promise<KafkaConnection> {
    return this.retry(async () => this.broker(await this.findCoordinator('group', groupId)))
  }

  /**
   * Returns the coordinator's broker id for a group or transactional id. Call it within `retry`.
   */
  async findCoordinator(kind: 'group' | 'transaction', key: string): Promise<number> {
    const response = await this.request(
      apis.findCoordinator,
      { key, keyType: kind === 'group' ? 0 : 1, coordinatorKeys: [key] },
      this.#queryTimeoutMs,
    )
    const found = response.coordinators[0] ?? response
    if (found.errorCode !== errorCodes.NONE) {
      throw new RetriableError(
        formatKafkaError(found.errorCode, found.errorMessage, {
          group: key,
          transactionalId: key,
        }),
        errorInfo(found.errorCode).retriable,
        { errorCode: found.errorCode },
      )
    }
    this.#addresses.set(found.nodeId, { host: found.host, port: found.port })
    return found.nodeId
  }

  /** Retries on connection failures and retriable errors until `retryTimeoutMs` expires. */
  async retry<T>(attempt: () => Promise<T>): Promise<T> {
    const deadlineMs = performance.now() + (this.#options.retryTimeoutMs ?? retryTimeoutMs)
    for (;;) {
      try {
        return await attempt()
      } catch (error) {
        const mayRetry =
          error instanceof ConnectionError ||
          (error instanceof RetriableError && error.retriable) ||
          this.#isOutage(error)
        if (!mayRetry || performance.now() > deadlineMs) throw error
        if (this.#isClosed) throw new ConnectionError('the client was closed')
        await sleep(retryBackoffMs)
      }
    }
  }

  /**
   * Returns true if all brokers of a known cluster are unreachable. The cluster may be restarting,
   * so this is retried. If no broker was ever discovered, the address is probably wrong instead.
   */
  #isOutage(error: unknown): boolean {
    return (
      error instanceof ClientError &&
      error.problem.kind === 'unreachable' &&
      this.#addresses.size > 0 &&
      !this.#isShuttingDown
    )
  }

  async close(): Promise<void> {
    this.#isClosed = true
    // A connection that is still opening must not delay closing the others.
    await Promise.allSettled(
      [...this.#connections.values()].map(async opening => (await opening).close()),
    )
    this.#connections.clear()
  }
}

/** Runs `work` with a client that is closed afterwards. */
export async function withClient<T>(
  options: { readonly bootstrapServer: string } & Pick<
    ClientOptions,
    'security' | 'retryTimeoutMs' | 'onSilence' | 'avoidsIsolatedBrokers'
  >,
  work: (client: ClusterClient) => Promise<T>,
): Promise<T> {
  const { bootstrapServer, security, retryTimeoutMs: timeoutMs, onSilence } = options
  const client = new ClusterClient({
    bootstrapServers: bootstrapServer,
    security,
    avoidsIsolatedBrokers: options.avoidsIsolatedBrokers === true,
    ...(onSilence === undefined ? {} : { onSilence }),
    ...(timeoutMs === undefined ? {} : { retryTimeoutMs: timeoutMs }),
  })
  try {
    return await work(client)
  } finally {
    await client.close()
  }
}
