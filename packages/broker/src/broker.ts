import {
  noEpoch,
  randomUuid,
  type BrokerEpoch,
  type BrokerId,
  type Clock,
  type ClusterError,
  type Hashing,
  type LogEvent,
  type Offset,
  type Random,
  type EmitEvent,
  runToCompletion,
  type Threads,
  type ResponsePart,
  type LogLevels,
  namedLogger,
  withLogger,
} from '@trimaran/common'
import type { ReportProgress } from '@trimaran/common'
import type { ConfiguredCredentials } from '@trimaran/protocol/sasl/configured-credentials'
import type { ObjectStore } from '@trimaran/common/object-store'
import { type GroupCoordinator, ShareGroups } from '@trimaran/coordinator'
import type { LogDirectory, LogDirs } from '@trimaran/log'
import {
  type AclIndexer,
  emptyImage,
  type Delta,
  type Image,
  isCompactingPolicy,
  isMigrating,
  type MetadataPublisher,
  brokerSettingsOf,
  type TopicImage,
  toTopicPartitions,
  parseAuthorizerSettings,
  awaitMetadataMaxMs,
  type AwaitMetadataRequest,
} from '@trimaran/metadata'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import {
  type ControllerChannel,
  type ReplicaFetchRequest,
  type ReplicaFetchResponse,
  type LeaderLease,
  type PeerReachability,
  permanentLease,
  directoriesOf,
  jbodOf,
  ReplicaManager,
  Scrubber,
  type HostedPartition,
  type ReplicationStatus,
  type SyncMarker,
  type UnverifiedMarker,
} from '@trimaran/replication'
import type { CheckStores, BrokerServices } from './dispatch/context.ts'
import type { ReadEvents } from './diagnostics/event-query.ts'
import { handlers } from './api/table.ts'
import { TopicAutoCreator } from './admin/auto-create.ts'
import { registerBrokerGauges } from './metrics/broker-gauges.ts'
import type { BrokerChannel } from './channels.ts'
import type { BrokerConfig } from './config/config.ts'
import { ConsumerSessions } from './fetch/consumer-sessions.ts'
import { Dispatcher } from './dispatch/dispatch.ts'
import { EarlyBatches } from './produce/early-batches.ts'
import { Groups } from './groups/groups.ts'
import { ImageWaiters } from './metadata/image-waiters.ts'
import type { Inspection } from './diagnostics/inspection.ts'
import {
  BrokerLifecycle,
  type LifecycleOptions,
  type LifecycleState,
} from './lifecycle/lifecycle.ts'
import { ClientRates } from './client-rates/client-rates.ts'
import { LogDirReporter } from './jbod.lazy.ts'
import { BrokerMetrics } from './metrics/metrics.ts'
import { describeProgress } from './mirror.lazy.ts'
import type { CutoverHeartbeats } from './mirror/cutovers.ts'
import type { MirrorProgress } from './mirror/progress.ts'
import { ProducerIds } from './produce/producer-ids.ts'
import { MetadataPropagation } from './admin/propagation.ts'
import { RecentlyFencedBrokers } from './metadata/recently-fenced.ts'
import { SchemaValidator } from './schema-validation.lazy.ts'
import type { SchemaRegistryPort } from './schema-validation/schema-validator.ts'
import { ShareLeader } from './share/share-leader.ts'
import { ShareState } from './share-state/share-state.ts'
import { isServedWithStaleMetadata } from './metadata/stale-metadata.ts'
import { StallDetector } from './diagnostics/stalls.ts'
import { syncedTransactionWrites } from './config/synced-writes.ts'
import { cleanerBackoffMs, ioRates, topicReplicaConfig } from './config/topic-configs.ts'
import { Transactions } from './transactions/transactions.ts'
import { RequestStalls } from './diagnostics/request-stalls.ts'

export interface BrokerOptions {
  readonly nodeId: BrokerId
  readonly clusterId: string
  /** Brokers with the same ID lose power together. Without one, all brokers are assumed to. */
  readonly machineId?: string | null | undefined
  /** True if the logs end with the process, so that acks=all writes need no sync. */
  readonly isInMemory?: boolean | undefined
  readonly syncMarker?: SyncMarker | undefined
  readonly config: BrokerConfig
  /** The interfaces through which the broker reaches its host, which the simulator replaces. */
  readonly ports: {
    readonly clock: Clock
    readonly random: Random
    readonly hashing: Hashing
    readonly threads: Threads
    readonly checkStores?: CheckStores | undefined
    readonly schemaRegistry?: (() => SchemaRegistryPort | null) | undefined
    readonly inspection: Inspection
    readonly aclIndexer?: AclIndexer | null
    readonly objectStore?: ObjectStore | undefined
    /** A store with the data of earlier clusters. It is only read. */
    readonly sourceObjectStore?: ObjectStore | undefined
    readonly mayBeClone?: boolean | undefined
    readonly isCopied?: boolean | undefined
    readonly configuredCredentials?: ConfiguredCredentials | undefined
    readonly logEvent: LogEvent
    readonly logLevels?: LogLevels | undefined
    readonly emit: EmitEvent
    readonly readEvents: ReadEvents
  }
  readonly logs: LogDirectory | LogDirs
  readonly controller: ControllerChannel
  readonly peers: BrokerChannel
  readonly lease?: LeaderLease
  readonly reachability?: PeerReachability | undefined
  /** Called if the controller reports a different cluster id. The node must stop. */
  readonly onFatal: (error: ClusterError) => void
  readonly metrics?: BrokerMetrics
  readonly diskReport?: LifecycleOptions['diskReport']
  /** Reports a disk whose I/O has stopped completing. */
  readonly hungDisk?: LifecycleOptions['hungDisk']
  readonly unverifiedMarker?: UnverifiedMarker | null | undefined
  readonly areReadsStalled?: (logDirectory: string) => boolean
  /** True while the node cannot serve clients, so that its partitions should fail over. */
  readonly wantsFencing?: LifecycleOptions['wantsFencing']
  /** Maximum replicas to update per event loop iteration when applying metadata. */
  readonly replicasPerTurn?: number
}

export interface BrokerStatus {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  readonly state: LifecycleState
  readonly fenced: boolean
  /** The end offset of the metadata that this broker has applied. */
  readonly metadataOffset: Offset
  readonly replication: ReplicationStatus
}

/** The ports that request handlers use directly. */
function handlerPorts(ports: BrokerOptions['ports']) {
  const { hashing, threads, readEvents, checkStores, inspection, aclIndexer, logLevels } = ports
  let validator: SchemaValidator | undefined
  const schemaValidator = (): SchemaValidator => (validator ??= new SchemaValidator(ports))
  const direct = { hashing, threads, readEvents, checkStores, inspection, aclIndexer, logLevels }
  return { ...direct, schemaValidator }
}

/**
 * The data plane of one node: serves clients and peers, applies metadata and maintains the broker's
 * registration. This class only wires the components together.
 */
export class Broker implements MetadataPublisher {
  readonly metrics: BrokerMetrics
  readonly transactions: Transactions
  readonly shareState: ShareState
  readonly shares: ShareLeader
  readonly scrubber: Scrubber
  readonly requestStalls: RequestStalls
  readonly #options: BrokerOptions
  readonly #lifecycle: BrokerLifecycle
  readonly #logDirReporter: LogDirReporter | null
  readonly #replicas: ReplicaManager
  readonly #groups: Groups
  readonly #stalls: StallDetector
  readonly #dispatcher: Dispatcher<BrokerServices>
  readonly #imageWaiters: ImageWaiters
  readonly #recentlyFenced: RecentlyFencedBrokers
  readonly #cutoverHeartbeats: CutoverHeartbeats = new Map()
  #image: Image = emptyImage
  #stopped: Promise<void> | null = null

  constructor(options: BrokerOptions) {
    const { nodeId, clusterId, config, ports, controller, peers } = (this.#options = options)
    const { clock, random, threads, logEvent, emit } = ports
    const image = (): Image => this.#image
    const brokerEpoch = (): BrokerEpoch => this.brokerEpoch
    this.metrics = options.metrics ?? new BrokerMetrics()
    this.#logDirReporter = this.#createLogDirReporter()
    this.#lifecycle = this.#createLifecycle()
    this.#replicas = createReplicaManager(
      options,
      this.metrics,
      this.#lifecycle,
      () => this.shareState,
    )
    this.scrubber = this.#createScrubber()
    this.#imageWaiters = new ImageWaiters(clock, image)
    this.#recentlyFenced = new RecentlyFencedBrokers(clock)
    const shared = {
      nodeId,
      config,
      clock,
      random,
      logEvent,
      emit,
      image,
      brokerEpoch,
      metrics: this.metrics,
      replicas: this.#replicas,
      imageWaiters: this.#imageWaiters,
      leaderLease: this.leaderLease,
      producerIds: new ProducerIds({ controller, brokerId: nodeId, brokerEpoch, image }),
    }
    const propagation = new MetadataPropagation({ ...shared, controller, peers })
    const topicCreator = new TopicAutoCreator({ ...shared, controller, propagation })
    const forShares = withLogger({ ...shared, peers, topicCreator, threads }, 'shares')
    this.shareState = new ShareState(forShares)
    this.shares = new ShareLeader({ ...forShares, controller, shareState: this.shareState })
    const { persister } = this.shareState
    this.#groups = new Groups({ ...withLogger(shared, 'groups'), persister })
    const groups = this.#groups.coordinator
    this.transactions = new Transactions({ ...withLogger(shared, 'transactions'), groups, peers })
    const requestStalls = (this.requestStalls = new RequestStalls(shared))
    this.#stalls = new StallDetector({ ...shared, groups })
    const services: BrokerServices = {
      ...shared,
      clusterId,
      ...handlerPorts(ports),
      stalls: this.#stalls,
      cutoverHeartbeats: this.#cutoverHeartbeats,
      scrubber: this.scrubber,
      requestStalls,
      groups,
      shareGroups: new ShareGroups(groups, clock),
      shareState: this.shareState,
      shares: this.shares,
      transactions: this.transactions,
      verification: this.transactions.verification,
      consumerSessions: new ConsumerSessions({ clock, random, slots: config.fetchSessionSlots }),
      clientRates: new ClientRates(clock),
      controller,
      earlyBatches: new EarlyBatches(clock),
      recentlyFenced: this.#recentlyFenced,
      propagation,
      topicCreator,
    }
    this.#dispatcher = new Dispatcher(services, handlers)
    this.#registerGauges(services)
  }

  #registerGauges(services: BrokerServices): void {
    registerBrokerGauges(this.metrics.registry, {
      state: () => this.#lifecycle.state,
      replication: () => this.#replicas.statusInSteps(),
      isrChanges: () => this.#replicas.isrChangeCounts,
      strays: () => this.#replicas.strays(),
      consumerSessions: () => services.consumerSessions,
      groups: () => this.#groups.coordinator.statusInSteps(),
      transactions: () => this.transactions.statusInSteps(),
    })
  }

  #createScrubber(): Scrubber {
    const { config, ports, logs, hungDisk, areReadsStalled } = this.#options
    const isStalled = (path: string): boolean =>
      hungDisk?.stall?.isHung === true || areReadsStalled?.(path) === true
    const options = { ...ports, config: config.scrub, logs, isStalled, replicas: this.#replicas }
    return new Scrubber(options, this.metrics.registry)
  }

  #createLifecycle(): BrokerLifecycle {
    const options: LifecycleOptions = {
      ...lifecycleOptions(this.#options, this.#logDirReporter),
      damagedReplicas: () => toTopicPartitions(this.#replicas.damagedReplicas()),
      prepareShutdown: mayWait => this.#replicas.lastCopies.prepareShutdown(mayWait),
    }
    return new BrokerLifecycle(options, randomUuid(this.#options.ports.random))
  }

  #createLogDirReporter(): LogDirReporter | null {
    const { nodeId: brokerId, config, ports, logs, onFatal } = this.#options
    const logDirs = jbodOf(logs)
    if (logDirs === null) return null
    return new LogDirReporter({
      brokerId,
      logDirs,
      staticCordonedLogDirs: config.staticCordonedLogDirs,
      timeoutMs: config.logDirFailureTimeoutMs,
      clock: ports.clock,
      image: () => (this.isRegisteredAndUnfenced ? this.#image : null),
      onChange: () => this.#lifecycle.onLogDirsChange(),
      onFatal,
    })
  }

  get nodeId(): BrokerId {
    return this.#options.nodeId
  }

  get leaderLease(): LeaderLease {
    return this.#options.lease ?? permanentLease
  }

  get image(): Image {
    return this.#image
  }

  get brokerEpoch(): BrokerEpoch {
    return this.#lifecycle.brokerEpoch
  }

  /**
   * The broker epoch to write to the clean shutdown marker. A process that never registered has not
   * touched the logs, so it carries over the previous process's epoch.
   */
  get cleanShutdownEpoch(): BrokerEpoch {
    return this.brokerEpoch === noEpoch ? this.#options.logs.previousBrokerEpoch : this.brokerEpoch
  }

  /**
   * True if the local metadata shows this incarnation as registered and unfenced, which implies
   * that it includes everything committed before startup.
   */
  get isRegisteredAndUnfenced(): boolean {
    const registered = this.#image.brokers.get(this.#options.nodeId)
    return registered?.epoch === this.brokerEpoch && !registered.fenced
  }

  /**
   * True if the controller uses fast failure detection, and so may fence a broker before its
   * session times out.
   */
  get usesFastFailureDetection(): boolean {
    return this.#lifecycle.usesFastFailureDetection
  }

  get state(): LifecycleState {
    return this.#lifecycle.state
  }

  get advertised(): Dispatcher<BrokerServices>['advertised'] {
    return this.#dispatcher.advertised
  }

  get quotas(): Dispatcher<BrokerServices>['quotas'] {
    return this.#dispatcher.quotas
  }

  /** Registers the broker and starts heartbeats. Metadata may arrive before or after this call. */
  start(): void {
    this.#lifecycle.start()
    this.#stalls.start()
    this.requestStalls.start()
    this.scrubber.start()
    this.#logDirReporter?.start()
  }

  /** Called when another node has become the active controller. */
  onActiveControllerChange(): void {
    this.#lifecycle.onActiveControllerChange()
  }

  onMetadata(delta: Delta, image: Image): void {
    this.#recentlyFenced.onImage(this.#image, image)
    this.#image = image
    this.#replicas.onMetadata(delta, image)
    this.#groups.onMetadata(delta, image)
    this.shareState.onMetadata(delta)
    this.shares.onMetadata()
    this.transactions.onMetadata(image)
    for (const topic of delta.removedTopics.values()) {
      if (!image.topicsByName.has(topic.name)) this.metrics.topicDeleted(topic.name)
    }
    this.#lifecycle.onMetadata(image)
    this.#imageWaiters.onImage(image)
  }

  /**
   * `frame` is a request without its size prefix. Resolves with the size-prefixed response, or null
   * if there is none. Rejects with CloseConnection if the connection must be closed.
   */
  handle(
    connection: ConnectionContext,
    frame: Uint8Array,
  ): Promise<readonly ResponsePart[] | null> {
    if (this.#lifecycle.isMetadataStale && !isServedWithStaleMetadata(frame))
      return Promise.reject(new CloseConnection('the disk is hung and the metadata is stale'))
    return this.#dispatcher.handle(connection, frame)
  }

  /** Serves the fetch of a follower on another broker. */
  replicaFetch(request: ReplicaFetchRequest): Promise<ReplicaFetchResponse> {
    return this.#replicas.replicaFetches.fetch(request)
  }

  /** Serves a node that is waiting for a change to propagate before it responds to a client. */
  awaitMetadata({ metadataOffset }: AwaitMetadataRequest): Promise<void> {
    return this.#imageWaiters.waitUntil(
      image => image.endOffset >= metadataOffset,
      awaitMetadataMaxMs,
    )
  }

  /** Transfers leadership away while still serving. Resolves when the broker may stop. */
  controlledShutdown(onProgress?: ReportProgress): Promise<void> {
    return this.#lifecycle.controlledShutdown(onProgress)
  }

  /** How long the controlled shutdown has waited for followers to catch up, or made progress. */
  get shutdownExtensionMs(): number {
    return this.#lifecycle.shutdownExtensionMs
  }

  /** Stops serving and completes all delayed requests. The node closes the logs afterwards. */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop()
    return this.#stopped
  }

  get isFenced(): boolean {
    return this.#lifecycle.isFenced
  }

  status(): BrokerStatus {
    return {
      brokerId: this.#options.nodeId,
      brokerEpoch: this.brokerEpoch,
      state: this.#lifecycle.state,
      fenced: this.#lifecycle.isFenced,
      metadataOffset: this.#image.endOffset,
      replication: runToCompletion(this.#replicas.statusInSteps()),
    }
  }

  /** Null unless records are moving to or from the topic. */
  mirrorProgressOf(topic: TopicImage): MirrorProgress | null {
    if (!isMigrating(topic)) return null
    const { clock } = this.#options.ports
    return describeProgress(
      { clock, groups: this.groups, cutoverHeartbeats: this.#cutoverHeartbeats },
      topic,
    )
  }

  get groups(): GroupCoordinator {
    return this.#groups.coordinator
  }

  /** Direct replica access for the embedding program. Clients use `handle`. */
  get replicas(): ReplicaManager {
    return this.#replicas
  }

  /** The replicas are mutated in place, so callers must read them synchronously. */
  partitions(): Iterable<HostedPartition> {
    return this.#replicas.partitions()
  }

  async #stop(): Promise<void> {
    this.#lifecycle.stop()
    this.#stalls.stop()
    this.requestStalls.stop()
    this.scrubber.stop()
    this.#logDirReporter?.stop()
    this.#imageWaiters.stop()
    this.transactions.stop()
    this.#groups.stop()
    this.shares.stop()
    this.shareState.stop()
    await this.#replicas.shutdown()
  }
}

function createReplicaManager(
  options: BrokerOptions,
  metrics: BrokerMetrics,
  lifecycle: BrokerLifecycle,
  shareState: () => ShareState,
): ReplicaManager {
  const { nodeId, config, ports, logs, controller, peers, replicasPerTurn } = options
  const { clock, random, logEvent, emit } = ports
  return new ReplicaManager({
    brokerId: nodeId,
    machineId: options.machineId,
    syncMarker: options.syncMarker,
    clock,
    random,
    logs,
    controller,
    peers,
    config: {
      ...config.replication,
      topic: (image, name) => topicReplicaConfig(image, config, nodeId, name, options.isInMemory),
      cleanerBackoffMs: image => cleanerBackoffMs(image, config, nodeId),
      rates: image => ioRates(image, config, nodeId),
      isSyncedTransactionWrite: syncedTransactionWrites(config),
    },
    logEvent: namedLogger(logEvent, 'replication'),
    emit,
    metrics: metrics.replication,
    lease: options.lease,
    reachability: options.reachability,
    tier: {
      clusterId: options.clusterId,
      store: ports.objectStore,
      sourceStore: ports.sourceObjectStore,
      mayBeClone: ports.mayBeClone,
      isCopied: ports.isCopied,
      configuredCredentials: ports.configuredCredentials,
      properties: config.properties,
      hasAuthorizer: parseAuthorizerSettings(config.properties) !== null,
      fetchHighWatermarks: async partitions => {
        const queries = partitions.map(each => ({ ...each, checkpoint: null }))
        return (await shareState().fetchLogEnds(queries)).map(({ offset }) => offset)
      },
    },
    brokerEpoch: () => lifecycle.brokerEpoch,
    onDamagedReplicasChange: () => lifecycle.onLogDirsChange(),
    unverifiedMarker: options.unverifiedMarker,
    hungDisk: {
      isHung: () => options.hungDisk?.stall?.isHung === true,
      areReadsStalled: logDirectory => options.areReadsStalled?.(logDirectory) === true,
      isMetadataStale: () => lifecycle.isMetadataStale,
    },
    ...(replicasPerTurn && { replicasPerTurn }),
  })
}

function lifecycleOptions(
  options: BrokerOptions,
  reporter: LogDirReporter | null,
): LifecycleOptions {
  const { nodeId, clusterId, config, ports, logs, controller, onFatal } = options
  const { diskReport, hungDisk, wantsFencing } = options
  const directories = directoriesOf(logs).map(({ path }) => ({ path, isOnline: true }))
  const { staticCordonedLogDirs } = config
  const singleDirectory = {
    version: 1,
    directories,
    offlineReplicas: [],
    staticCordon: staticCordonedLogDirs,
  }
  const {
    endpoints,
    nodeHost,
    nodePort,
    rack,
    directoryId,
    heartbeatIntervalMs,
    sessionTimeoutMs,
  } = config
  return {
    clock: ports.clock,
    random: ports.random,
    controller,
    registration: {
      brokerId: nodeId,
      clusterId,
      endpoints,
      nodeHost,
      nodePort,
      rack,
      logDirs: [directoryId],
      losses: logs.lostPartitions,
      replicasOnReplacedDisks: reporter?.replicasOnReplacedDisks ?? [],
      schemasTopic: config.schemasTopic,
      settings: brokerSettingsOf(config.properties),
      hasUncompactedDefault: !isCompactingPolicy(config.properties.get('log.cleanup.policy')),
    },
    logDirState: () => reporter?.state ?? singleDirectory,
    previousBrokerEpoch: logs.previousBrokerEpoch,
    diskReport,
    hungDisk,
    wantsFencing,
    onRegistered: brokerEpoch => logs.beginIncarnation(brokerEpoch),
    heartbeatIntervalMs,
    idleHeartbeatIntervalMs: config.idleHeartbeatIntervalMs,
    sessionTimeoutMs,
    logEvent: ports.logEvent,
    onFatal,
  }
}
