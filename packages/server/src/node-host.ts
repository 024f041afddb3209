import type { Socket } from 'node:net'
import { availableParallelism } from 'node:os'
import { currentMachineId } from '@trimaran/runtime/platform/boot-id'
import { AssertionError, unexpectedErrorFields, namedLogger } from '@trimaran/common'
import type { Clock, Disk, HostPort, LogEvent, Random, ResponsePart } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import type { ObjectStore } from '@trimaran/common/object-store'
import { emptyImage, type Endpoint, Settings } from '@trimaran/metadata'
import type { DurableState, QuorumStore } from '@trimaran/raft'
import { connectionRules } from '@trimaran/config/connection-rules'
import type { DirectoryIdentity } from '@trimaran/config/data-directory'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { NamedAddress, VoterAddress } from '@trimaran/config/listeners'
import { threadCountMax } from '@trimaran/config/thread-count'
import { InProcessRequests } from './in-process-requests.lazy.ts'
import { GrpcLinks } from '@trimaran/transport/grpc-links'
import { knownBrokersOf, rejectsRemoteAnonymous } from './exposure/strangers.ts'
import { InternalErrors } from './process/internal-errors.ts'
import type { Journal } from './journal/journal.ts'
import { metadataForLinks } from './node/security/stored-metadata.ts'
import { KafkaListener } from '@trimaran/listener/kafka-listener'
import { watchDynamicTlsConfig, openTlsListeners } from '@trimaran/listener/open-tls-listeners'
import {
  validatorWithProviders,
  configTargetWithProviders,
} from '@trimaran/listener/tls-config-providers'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import { startRateUpdates, registerProcessGauges, startListenerMetrics } from './metrics/metrics.ts'
import { configuredCredentials } from './node/security/configured-credentials.ts'
import { offerInitialSecurity } from './node/security/initial-security.ts'
import { ClusterNode, type ClusterNodeOptions } from './node.ts'
import type { Ballast } from '@trimaran/storage/ballast'
import { openFileLimit, openSegmentFileLimit } from '@trimaran/runtime/open-file-limit'
import { Readiness } from './readiness/readiness.ts'
import type { NodeRegistry } from './registry/node-registry.ts'
import type { NodeProxy } from './rest-proxy/node-proxy.ts'
import { openCopyGuard, type CopyGuardHandle } from './copy-detection/open-copy-guard.ts'
import type { PeerLinks } from '@trimaran/transport/rpc/peer-links'
import { ThreadPool } from '@trimaran/runtime/threads/thread-pool'
import { monitorStalls, type StallMonitor } from './stalls/monitor-stalls.ts'
import { createAcceptQueued } from './host/queued-connections.ts'
import { WarningSources } from './health/warning-sources.ts'
import { ZeroCopyFetch } from './host/zero-copy-fetch.ts'
import {
  openConfiguredObjectStore,
  openExposure,
  openLinks,
  openSasl,
  openStore,
} from './host/open-host-parts.ts'
import { SyncMarkerFile } from './directories/sync-marker.ts'

/**
 * The open storage of a node. `close` makes everything durable; `abandon` leaves it as a killed
 * process would.
 */
export interface NodeStorage {
  readonly identity: DirectoryIdentity
  readonly disk: Disk
  /** A file that reserves disk space, and is shrunk when the volume is full. */
  readonly ballast?: Ballast
  readonly logDirectory: string
  readonly secondaryLogDirs?: ClusterNodeOptions['secondaryLogDirs']
  /** True if the data ends with the process. */
  readonly isInMemory?: true
  /** Absent for an in-memory node. */
  readonly metadataDirectory?: string
  /** The Raft state (vote, log and snapshot) that `store` held when it was opened. */
  readonly durable: DurableState
  readonly store: QuorumStore
  readonly journal: Journal
  close(): Promise<void>
  abandon(): Promise<void>
}

/**
 * Fault injection wrappers around a node's clock, inter-node links and request handler. They are
 * not used in production.
 */
export interface FaultWrappers {
  readonly clock: Clock
  links(links: PeerLinks): PeerLinks
  handle(connection: ConnectionContext, frame: Uint8Array, node: HandlesRequests): PendingResponse
}

/** The response frame, or null if the request expects no response; see Broker.handle. */
export type PendingResponse = Promise<readonly ResponsePart[] | null>

export interface HandlesRequests {
  handle(connection: ConnectionContext, frame: Uint8Array): PendingResponse
}

export interface NodeHostOptions {
  readonly config: ServerConfig
  readonly clusterId: string
  readonly clock: Clock
  readonly random: Random
  readonly logEvent: LogEvent
  readonly logLevels?: ClusterNodeOptions['logLevels']
  /** Pass it, with its `logEvent`, to track components outside the host too, such as a console. */
  readonly internalErrors?: InternalErrors
  readonly openStorage: () => Promise<NodeStorage>
  /** Called when the node has halted itself. Its sockets and storage stay open until `kill`. */
  readonly onFatal: (error: unknown) => void
  readonly isClusterStopping?: ClusterNodeOptions['isClusterStopping']
  readonly onProgress?: ClusterNodeOptions['onProgress']
  /** No other node or application shares the process. */
  readonly ownsProcess?: boolean
  /**
   * The client ports stay closed until `listener.openDeferredPorts`. Log recovery blocks the event
   * loop, so a client that connected before its end would wait instead of trying another broker.
   */
  readonly defersClientPorts?: boolean
  readonly faults?: FaultWrappers
  /** Replaces the store that `config.objectStore` describes. */
  readonly objectStore?: ObjectStore | undefined
  readonly wrapObjectStore?: ((store: ObjectStore) => ObjectStore) | undefined
  /** How long a new sole voter waits before it bootstraps a quorum, in case it has one already. */
  readonly bootstrapDelayMs?: number
  /**
   * After a clean shutdown, the broker reclaims preferred leadership as soon as it is in sync. Test
   * kit nodes do not.
   */
  readonly reclaimsLeadership?: boolean
}

/**
 * A node together with its sockets. It opens the sockets and the storage concurrently, then builds
 * the `ClusterNode` on them.
 */
export class NodeHost {
  /** Set by the owner of the node's HTTP server, if that serves the console. */
  consolePort: number | null = null
  /** Further listeners, such as HTTPS, whose warnings belong in the health report. */
  readonly warningSources: WarningSources
  readonly #options: NodeHostOptions
  readonly #links: GrpcLinks
  /** Keeps a node that runs on restored data from connecting to the original cluster. */
  readonly #copyGuard: CopyGuardHandle | null
  readonly #listener: KafkaListener
  readonly #storage: NodeStorage
  readonly #bound: readonly NamedAddress[]
  readonly #started: PromiseWithResolvers<ClusterNode>
  readonly #metrics = new MetricsRegistry()
  readonly #threads: ThreadPool
  readonly #zeroCopy: ZeroCopyFetch
  readonly #stopMetrics: () => void
  #node: ClusterNode | null = null
  #stalls: StallMonitor | null = null
  #readiness: Readiness | null = null
  #inProcessRequests: InProcessRequests | null = null
  #registry: NodeRegistry | null = null
  #proxy: NodeProxy | null = null
  #objectStore: ObjectStore | undefined
  #sourceStore: ObjectStore | undefined

  static async open(given: NodeHostOptions): Promise<NodeHost> {
    const { config, internalErrors = new InternalErrors(given.clock, given.logEvent) } = given
    const { logEvent } = internalErrors
    const options = { ...given, internalErrors, logEvent }
    const host = await NodeHost.#open(options)
    try {
      const store = await openConfiguredObjectStore(options)
      host.#objectStore = store && (options.wrapObjectStore?.(store) ?? store)
      const source = config.objectStore?.source
      if (source) host.#sourceStore = await openStore(source, options)
      const context = { config, host, metrics: host.#metrics }
      if (config.registryListener !== null) {
        const { openRegistry } = await import('./registry/node-registry.ts')
        host.#registry = await openRegistry({
          ...context,
          logEvent: namedLogger(logEvent, 'registry'),
        })
      }
      if (config.proxyListener !== null) {
        const { openProxy } = await import('./rest-proxy/node-proxy.ts')
        host.#proxy = await openProxy({ ...context, logEvent: namedLogger(logEvent, 'network') })
      }
      return host
    } catch (error) {
      await host.kill()
      throw error
    }
  }

  static async #open(options: NodeHostOptions): Promise<NodeHost> {
    const { config, clock, logEvent } = options
    const started = Promise.withResolvers<ClusterNode>()
    let node: ClusterNode | null = null
    void started.promise.then(built => {
      node = built
    })
    const tls = await openTlsListeners(config, namedLogger(logEvent, 'network'), clock)
    const { authenticator, sockets } = await openExposure(options)
    const sasl = await openSasl(options)
    // Requests that arrive before the node is built wait for it, in order.
    const handle: HandlesRequests['handle'] = (connection, frame) =>
      node?.serve(connection, frame) ??
      started.promise.then(built => built.serve(connection, frame))
    const requests = { handle }
    const { faults } = options
    const listenerName = config.sharedListenerName
    const grpc = (socket: Socket): void =>
      void opening[0].then(
        links => links.inject(socket),
        () => socket.destroy(),
      )
    const knownBrokers = () => knownBrokersOf(node)
    const zeroCopy = new ZeroCopyFetch(new Settings(config.properties), logEvent)
    const listener: KafkaListener = new KafkaListener({
      ...(listenerName !== null && { nodes: { listenerName, grpc } }),
      listeners: sockets.filter(({ role }) => role === 'broker'),
      defersPorts: options.defersClientPorts,
      securityProtocols: config.securityProtocols,
      tls,
      sasl,
      limits: config.limits,
      sendRegions: zeroCopy.sendRegions,
      acceptQueued: options.ownsProcess ? createAcceptQueued(logEvent) : undefined,
      isLoadingMetadata: () => node?.raft.isLoadingSnapshot === true,
      connectionRules: connectionRules(config, () => node?.image ?? emptyImage, logEvent),
      rejectsRemoteAnonymous: name => rejectsRemoteAnonymous(config, knownBrokers(), name),
      logEvent: namedLogger(logEvent, 'network'),
      clock: faults?.clock ?? clock,
      handle: faults ? (connection, frame) => faults.handle(connection, frame, requests) : handle,
      failed: error => reportRequestFailure(error, options),
    })
    const openingStorage = options.openStorage()
    const openingCopyGuard = openingStorage.then(storage => openCopyGuard(options, storage))
    const opening = [
      openLinks(options, listener, { authenticator, sockets, knownBrokers }, openingCopyGuard),
      listener.listen(),
      openingStorage,
      openingCopyGuard,
    ] as const
    try {
      const [links, bound, storage, copyGuard] = await Promise.all(opening)
      return new NodeHost(options, {
        links,
        listener,
        storage,
        bound,
        started,
        copyGuard,
        zeroCopy,
      })
    } catch (error) {
      // Close whatever was opened: a port conflict must not leave the data directory locked.
      const [links, , storage] = await Promise.allSettled(opening)
      // Destroy the listener only now. If it were closed while still opening, its `listen` promise
      // would never settle.
      listener.destroy()
      if (links.status === 'fulfilled') links.value.close()
      if (storage.status === 'fulfilled') await storage.value.abandon()
      throw error
    }
  }

  private constructor(
    options: NodeHostOptions,
    opened: {
      readonly links: GrpcLinks
      readonly copyGuard: CopyGuardHandle | null
      readonly listener: KafkaListener
      readonly storage: NodeStorage
      readonly zeroCopy: ZeroCopyFetch
      readonly bound: readonly NamedAddress[]
      readonly started: PromiseWithResolvers<ClusterNode>
    },
  ) {
    this.#options = options
    this.#links = opened.links
    this.#copyGuard = opened.copyGuard
    this.#listener = opened.listener
    this.#storage = opened.storage
    this.#bound = opened.bound
    this.#started = opened.started
    const image = () => this.#node?.image ?? emptyImage
    this.#threads = new ThreadPool({
      clock: options.clock,
      logEvent: options.logEvent,
      threadCountMax: threadCountMax(options.config, image, availableParallelism()),
    })
    this.warningSources = new WarningSources(options, this.#metrics)
    this.warningSources.add(opened.listener.tls)
    this.warningSources.add(opened.listener.sasl)
    this.warningSources.addCertificates(opened.links.authenticator)
    this.#zeroCopy = opened.zeroCopy
    // The files of an in-memory node have no descriptors.
    if (opened.storage.metadataDirectory === undefined) this.#zeroCopy.disable()
    this.#zeroCopy.registerMetrics(this.#metrics)
    registerProcessGauges(this.#metrics)
    this.#metrics.itemSeriesMax = new Settings(options.config.properties).number(
      'metrics.series.max',
    )
    const stopSampling = startListenerMetrics(this.#metrics, opened.listener)
    // Without an HTTP listener no client can read the rates.
    const stopRateUpdates =
      options.config.httpListener === null && !options.config.exporterListeners?.length
        ? () => {}
        : startRateUpdates(options.clock, () => {
            const broker = this.#node?.broker?.metrics.registry
            return broker === undefined ? [this.#metrics] : [this.#metrics, broker]
          })
    this.#stopMetrics = () => {
      stopSampling()
      stopRateUpdates()
    }
  }

  get node(): ClusterNode | null {
    return this.#node
  }

  /** Null unless `config.registryListener` is set. It opens and closes with the host. */
  get registry(): NodeRegistry | null {
    return this.#registry
  }

  /** Null unless `config.proxyListener` is set. It opens and closes with the host. */
  get proxy(): NodeProxy | null {
    return this.#proxy
  }

  /** Handles Kafka requests from consoles, schema registries and REST proxies. */
  get inProcessRequests(): InProcessRequests {
    const image = () => this.#node?.image ?? emptyImage
    return (this.#inProcessRequests ??= new InProcessRequests(
      this.#options.config,
      this.#listener,
      image,
    ))
  }

  get logEvent(): LogEvent {
    return this.#options.logEvent
  }

  get listener(): KafkaListener {
    return this.#listener
  }

  /** The advertised client endpoints, with the ports that were actually bound. */
  get endpoints(): readonly Endpoint[] {
    return this.#options.config.advertised.flatMap(({ name, host, port }) => {
      const bound = this.#bound.find(listener => listener.name === name)
      if (bound === undefined) return []
      const securityProtocol = this.#options.config.securityProtocols.get(name) ?? 'PLAINTEXT'
      return [{ listener: name, host, port: port || bound.port, securityProtocol }]
    })
  }

  get nodeAddress(): HostPort {
    const { host, port } = this.#options.config.nodeAdvertised
    return { host, port: port === 0 ? this.#links.port : port }
  }

  get boundPorts(): { readonly clients: readonly number[]; readonly nodes: number } {
    return { clients: this.#bound.map(({ port }) => port), nodes: this.#links.port }
  }

  /**
   * Gives the inter-node links the current peer addresses. It has no effect before the node has
   * started.
   */
  suggestPeers(peers: readonly VoterAddress[]): void {
    if (this.#node !== null) this.#links.suggestAddresses(peers)
  }

  /** Returns true if there is a link to the node. Otherwise it starts connecting. */
  ensureLink(nodeId: number): boolean {
    return this.#links.ensureLink(nodeId)
  }

  #machineOptions() {
    const { isInMemory, logDirectory } = this.#storage
    // Outside Linux, the machine ID takes a subprocess, which would slow down test clusters.
    if (isInMemory) return { isInMemory }
    const isCopied = this.#copyGuard?.isCopied === true
    const syncMarker = new SyncMarkerFile(logDirectory, isCopied, this.#options.logEvent)
    return { machineId: currentMachineId(), syncMarker }
  }

  #tieringOptions() {
    const { config, logEvent } = this.#options
    return {
      objectStore: this.#objectStore,
      sourceObjectStore: this.#sourceStore,
      configuredCredentials: configuredCredentials(config.properties, logEvent),
      mayBeClone: this.#copyGuard?.isCopied || this.#copyGuard?.isMoved,
    }
  }

  /** Returns the options through which the node reports its activity. */
  #startMonitoring() {
    const { config, clock, logEvent, ownsProcess, onProgress } = this.#options
    const metrics = this.#metrics
    const ports = { nodeId: config.nodeId, clock, logEvent, emit: this.#storage.journal.emit }
    if (ownsProcess) this.#stalls = monitorStalls({ ...ports, metrics })
    return { metrics, onProgress, onLongRun: this.#stalls?.onRun }
  }

  start(voters: readonly VoterAddress[]): ClusterNode {
    const { config, clusterId, clock, random, logEvent, onFatal, faults } = this.#options
    const { identity, disk, ballast, durable, store, logDirectory, journal } = this.#storage
    const { host, port } = this.nodeAddress
    const { tls } = this.#listener
    const node = new ClusterNode({
      config: {
        nodeId: config.nodeId,
        clusterId,
        directoryId: identity.directoryId,
        roles: config.roles,
        voters,
        bootstrapServers: config.bootstrapServers,
        bootstrapDelayMs: this.#options.bootstrapDelayMs ?? 0,
        isMetadataCopied: this.#copyGuard?.isCopied === true,
        endpoints: this.endpoints,
        controllerListenerName: config.interNodePortListenerName ?? '',
        nodeHost: host,
        nodePort: port,
        logDirectory,
        ...settingsOf(config),
      },
      clock: faults?.clock ?? clock,
      random,
      threads: this.#threads,
      coreCount: availableParallelism(),
      ...this.#machineOptions(),
      ...this.#tieringOptions(),
      ...(this.#zeroCopy.isEnabled && { zeroCopy: this.#zeroCopy }),
      disk,
      ...(ballast && { ballast }),
      secondaryLogDirs: this.#storage.secondaryLogDirs,
      durable,
      store,
      links: faults?.links(this.#links) ?? this.#links,
      logEvent,
      logLevels: this.#options.logLevels,
      journal,
      onFatal,
      isClusterStopping: this.#options.isClusterStopping,
      handleClientRequest: request => this.inProcessRequests.execute(request, null),
      ...this.#startMonitoring(),
      clients: this.#listener,
      consolePort: () => this.consolePort,
      schemaRegistry: () => this.#registry,
      waits: () => this.#readiness?.waits ?? [],
      listenerWarnings: () => this.warningSources.warnings(),
      checkStores: tls === null ? undefined : validatorWithProviders(tls, config.properties),
      openFileCountMax: openSegmentFileLimit(openFileLimit(), this.#options.ownsProcess),
    })
    this.#node = node
    this.#readiness = this.#watchReadiness(node)
    this.#copyGuard?.guard.setConfiguredVoters([...voters, ...config.testPeerAddresses])
    this.#links.authenticator?.useMetadata(
      metadataForLinks(durable, node),
      () => node.raft.isLoadingSnapshot,
    )
    node.start()
    this.#options.internalErrors?.attach(config.nodeId, journal.emit, this.#metrics)
    this.#copyGuard?.start(clock, () => tierLeaseToken(node))
    void offerInitialSecurity(node, config.initialSecurity, logEvent, config.properties)
    this.#watchTlsConfigs(node)
    this.#started.resolve(node)
    return node
  }

  #watchTlsConfigs(node: ClusterNode): void {
    const { config, logEvent } = this.#options
    const { tls } = this.#listener
    const services = [this.#registry, this.#proxy].map(each => each?.stores ?? null)
    for (const stores of [tls, this.#links.authenticator, ...services])
      if (stores !== null)
        void watchDynamicTlsConfig(
          configTargetWithProviders(stores, config.properties, logEvent),
          node,
          config.nodeId,
        )
  }

  /**
   * Shuts down gracefully: transfers leadership, closes the logs, sends pending responses, then
   * closes the links and the storage.
   */
  async shutdown(options: { readonly handOver?: boolean } = {}): Promise<void> {
    this.#readiness?.stop()
    this.#stalls?.stop()
    await Promise.all([this.#copyGuard?.guard.advanceGeneration(), this.#node?.shutdown(options)])
    this.#options.onProgress?.('closing connections and stores')
    await this.#objectStore?.close()
    await this.#sourceStore?.close()
    await this.#proxy?.close()
    await this.#registry?.close()
    this.#threads.close()
    this.#zeroCopy.disable()
    // Pending responses get a short grace period. Clients that do not read them cannot delay
    // shutdown.
    this.#listener.destroyAfter(responseGraceMs)
    await this.#listener.close()
    this.#links.close()
    this.#stopMetrics()
    await this.#copyGuard?.close()
    await this.#storage.close()
  }

  /**
   * Stops the node in-process as `kill -9` would: peers are not notified, and unsynced data may be
   * lost.
   */
  async kill(): Promise<void> {
    this.#readiness?.stop()
    this.#stalls?.stop()
    this.#node?.halt()
    this.#threads.close()
    this.#zeroCopy.disable()
    this.#links.close()
    this.#listener.destroy()
    this.#stopMetrics()
    await Promise.all([
      this.#proxy?.close(),
      this.#registry?.close(),
      this.#objectStore?.close(),
      this.#sourceStore?.close(),
    ])
    // No write of this node may still be in flight at the next start.
    await this.#node?.diskSettled()
    await this.#copyGuard?.close()
    await this.#storage.abandon()
  }

  #watchReadiness(node: ClusterNode): Readiness {
    const { config, clock, faults, logEvent, reclaimsLeadership = false } = this.#options
    const isBalanced = new Settings(config.properties).boolean('auto.leader.rebalance.enable')
    return new Readiness({
      nodeId: config.nodeId,
      node,
      clock: faults?.clock ?? clock,
      logEvent,
      ensureLink: nodeId => this.ensureLink(nodeId),
      // Reclaim leadership only after a clean shutdown. A node that crashed may crash again, and
      // each leader crash stalls its clients.
      reclaimsLeadership: reclaimsLeadership && isBalanced && node.hadStoppedCleanly,
    })
  }
}

const settingsOf = ({ properties, configuredKeys, initialSecurity }: ServerConfig) => ({
  properties,
  configuredKeys,
  initialSecurity,
})

const responseGraceMs = 250

const tierLeaseToken = (node: ClusterNode): string | null | undefined =>
  node.hasBeenAdmitted ? (node.image.tier?.lease.token ?? null) : undefined

function reportRequestFailure(error: unknown, { onFatal, logEvent }: NodeHostOptions): void {
  if (error instanceof AssertionError) onFatal(error)
  else logEvent('error', 'request failed', unexpectedErrorFields('client connections', error))
}
