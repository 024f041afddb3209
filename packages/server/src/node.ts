import {
  ClusterError,
  type ClusterEvent,
  type DiskState,
  type HostPort,
  type NodeId,
  type TopicId,
  requireBytes,
  type ResponsePart,
  runToCompletion,
  type Scheduler,
  schedulerOf,
  withLogger,
} from '@trimaran/common'
import {
  Broker,
  brokerConfig,
  BrokerMetrics,
  ControllerEndpoint,
  ImageWaiters,
} from '@trimaran/broker'
import type { ControllerChannel } from '@trimaran/broker'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { Controller } from '@trimaran/controller'
import type { BrokerLogs } from '@trimaran/log'
import { type Delta, type Image, MetadataLoader, Settings } from '@trimaran/metadata'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import { RaftDriver, type RaftListener, type PeerMonitor } from '@trimaran/raft'
import { memoryBudgets, replicationBudgets } from '@trimaran/runtime/memory-budgets'
import { Journal } from './journal/journal.ts'
import { NodeEvents } from './journal/node-events.ts'
import { NodeDisks } from './node/disks/node-disks.ts'
import { createInspection } from './node/status/node-facts.ts'
import { registerNodeGauges } from './node/status/node-gauges.ts'
import { type ClusterNodeOptions, objectStorePorts } from './node/node-options.ts'
import { nodeStatus, type NodeStatus, type StatusSources } from './node/status/node-status.ts'
import { ControllerActivation } from './node/quorum/controller-activation.ts'
import { aclWarnings } from './node/security/acl-warnings.ts'
import { AddressBook } from './node/address-book.ts'
import { AuthorizerGuard } from './node/security/authorizer-guard.ts'
import { buildControllerConfig } from './node/quorum/controller-config.ts'
import { FailStop } from './node/fail-stop.ts'
import { createNodePorts, type NodePorts } from './node/node-ports.ts'
import { QuorumMetadataLog } from './node/quorum/metadata-log.ts'
import { openLogs } from './node/disks/open-logs.ts'
import { QuorumCheckpointWriter, verifiedCheckpoint } from '@trimaran/storage/quorum-checkpoint'
import { QuorumProblemReporter } from './node/quorum/quorum-problem-reporter.ts'
import { buildRaftConfig } from './node/quorum/raft-config.ts'
import { ReplicatedEvents } from './node/quorum/replicated-events.ts'
import { PeerHealth } from './node/peer-health.ts'
import { createPeerMonitor, createReachability, localQuorumView } from './node/failure-detection.ts'
import { type PeerServices, servePeerRequest } from './node/peer-requests.ts'
import { SnapshotLoader } from './node/quorum/snapshot-loader.ts'
import { RequestGate } from './node/request-gate.ts'
import { TransferWaiter } from './node/quorum/transfer-waiter.ts'
import { openUnverifiedMarker } from './node/disks/unverified-logs-marker.ts'
import { OverrideMonitor } from './overrides/override-monitor.ts'
import type { Wait } from './readiness/unmet-conditions.ts'
import { mirrorWarnings } from '@trimaran/quorum-recovery/mirror-warnings'
import { lockdownWarnings } from '@trimaran/quorum-recovery/recovery-lockdown'
import { PeerBrokerChannel } from '@trimaran/transport/rpc/broker-channel'
import type { ClientRequest, ClientResponse } from '@trimaran/transport/rpc/client-request'
import { PeerControllerChannel } from '@trimaran/transport/rpc/controller-channel'
import { decodeEnvelope, encodeEnvelope } from '@trimaran/transport/rpc/envelope'
import type { UnreachablePeer } from '@trimaran/transport/rpc/peer-links'
import { PeerRpc } from '@trimaran/transport/rpc/peer-rpc'

export type { ClusterNodeOptions } from './node/node-options.ts'

/**
 * One node: wires the Raft quorum, controller and broker to the injected ports. It has no sockets
 * and no protocol logic, so production and the simulator use the same class.
 *
 * ```
 * links ──▶ raft ──committed──▶ loader ──▶ broker ──▶ logs
 *   │        ▲                    └──────▶ controller
 *   └──▶ rpc ┴── requests ──▶ controller (if active) · broker (replica fetch, transactions)
 * ```
 */
export class ClusterNode {
  readonly raft: RaftDriver
  readonly controller: Controller | null
  readonly broker: Broker | null
  /** Metrics of the quorum, the controller and the node's sockets; the broker has its own. */
  readonly metrics: MetricsRegistry
  readonly journal: Journal
  readonly #events: NodeEvents
  readonly #options: ClusterNodeOptions
  readonly #failStop: FailStop
  /** The dependencies injected into the components. They become no-ops when the node halts. */
  readonly #ports: NodePorts
  readonly #disks: NodeDisks
  readonly #loader: MetadataLoader
  readonly #snapshotLoader: SnapshotLoader
  readonly #rpc: PeerRpc
  readonly #channel: PeerControllerChannel
  readonly #endpoint: ControllerEndpoint
  readonly #logs: BrokerLogs | null
  readonly #metadataLog: QuorumMetadataLog
  readonly #imageWaiters: ImageWaiters
  readonly #activation: ControllerActivation
  readonly #addresses: AddressBook
  readonly #checkpoint: QuorumCheckpointWriter
  readonly #quorumProblems: QuorumProblemReporter
  readonly #peerHealth: PeerHealth
  readonly #peerMonitor: PeerMonitor
  readonly #startGate: RequestGate
  readonly #transfer = new TransferWaiter(() => this.raft.status.voters)
  #authorizerGuard: AuthorizerGuard | null = null
  #overrides: OverrideMonitor | null = null
  #stopping: Promise<void> | null = null

  constructor(options: ClusterNodeOptions) {
    const { config } = (this.#options = options)
    this.metrics = options.metrics ?? new MetricsRegistry()
    this.journal = options.journal ?? new Journal()
    const ports = { ...options, nodeId: config.nodeId, emit: this.journal.emit }
    const configs = () => ({ image: this.image, staticConfig: config.properties })
    this.journal.begin({ ...ports, configs })
    this.#failStop = new FailStop(ports, () => this.#haltComponents())
    const { clock, logEvent, emit } = this.#failStop
    this.#addresses = new AddressBook(config, options.links)
    this.#peerHealth = new PeerHealth(options.links, this.#addresses, this)
    this.#events = new NodeEvents(config.nodeId, this.journal, this.#peerHealth, { clock, emit })
    const inspection = createInspection(this, options, () => this.#disks.primary.space)
    this.#ports = createNodePorts(options, this.#failStop, this.journal, inspection)
    const { aclIndexer } = this.#ports
    const settings = new Settings(config.properties)
    const diskPorts = { ...this.#ports, metrics: this.metrics, failed: this.#diskFailed }
    const disks = (this.#disks = new NodeDisks(options, settings, diskPorts))
    const { guarded, hungDisk } = disks.primary
    this.#startGate = new RequestGate(clock)
    this.#checkpoint = new QuorumCheckpointWriter(guarded, config, clock)
    this.#quorumProblems = new QuorumProblemReporter(config, this.#ports, () => this.raft.status)
    this.raft = this.#createRaft(settings)
    const observer = new ReplicatedEvents(this.#record, logEvent)
    this.#loader = new MetadataLoader({ publishers: this.#publishers, observer, aclIndexer })
    this.#metadataLog = new QuorumMetadataLog(this.raft, this.#loader, observer, settings, clock)
    this.#snapshotLoader = new SnapshotLoader(options, this.#ports, this, this.#loader)
    this.#imageWaiters = new ImageWaiters(clock, () => this.image)
    this.controller = config.roles.controller ? this.#createController(settings) : null
    this.#activation = new ControllerActivation(config.nodeId, this.raft, this.controller)
    registerNodeGauges(this.metrics, this.raft, this.controller, () => this.image)
    this.#rpc = this.#createRpc(settings)
    this.#peerMonitor = createPeerMonitor(options, this.#ports, this, this.#rpc)
    this.#channel = this.#createChannel()
    const memory = { ...memoryBudgets(settings), ...options.budgets }
    const budgets = replicationBudgets(settings, memory)
    const broker = config.roles.broker ? brokerConfig(config.properties, config, budgets) : null
    const metrics = new BrokerMetrics()
    const parts = { disks, failed: this.#diskFailed, image: () => this.image, metrics, memory }
    const logs = (this.#logs = broker && openLogs(options, broker, { ...this.#ports, ...parts }))
    if (broker === null) guarded.makeDirectory(config.logDirectory)
    const unverifiedMarker = logs && openUnverifiedMarker(options, guarded, logs)
    disks.startWriteBehind()
    this.broker =
      broker === null || logs === null
        ? null
        : new Broker({
            nodeId: config.nodeId,
            clusterId: config.clusterId,
            machineId: options.machineId,
            isInMemory: options.isInMemory,
            syncMarker: options.syncMarker,
            config: broker,
            ports: { ...this.#ports, ...objectStorePorts(options) },
            logs,
            controller: this.#channel,
            peers: new PeerBrokerChannel(this.#rpc, id => this.#peerMonitor.roundTripMs(id)),
            lease: this.#peerMonitor.lease,
            reachability: createReachability(options, settings, this.raft, this.#peerMonitor),
            onFatal: error => this.#failStop.fail(error),
            metrics,
            diskReport: () => disks.report(),
            areReadsStalled: path => disks.areReadsStalled(path),
            hungDisk,
            unverifiedMarker,
            wantsFencing: this.#wantsFencing,
            ...(options.replicasPerTurn && { replicasPerTurn: options.replicasPerTurn }),
          })
    this.#endpoint = this.#createEndpoint(settings, metrics)
  }

  get image(): Image {
    return this.#loader.image
  }

  get aclIndexer(): NodePorts['aclIndexer'] {
    return this.#ports.aclIndexer
  }

  /** The channel to the active controller, for requests that do not come from a client. */
  get controllerChannel(): ControllerChannel {
    return this.#channel
  }

  /** True once the controller has unfenced the broker for the first time since startup. */
  get hasBeenAdmitted(): boolean {
    return this.#startGate.isOpen
  }

  /** The peers that have been unreachable for several seconds. */
  get unreachable(): readonly UnreachablePeer[] {
    return this.#peerHealth.unreachable()
  }

  /** The unmet readiness conditions. Only a node with sockets tracks them. */
  get waits(): readonly Wait[] {
    return this.#options.waits?.() ?? []
  }

  get diskState(): DiskState {
    return this.#disks.primary.space.state
  }

  isOnFullDisk(topicId: TopicId, partition: number): boolean {
    return this.#disks.isOnFullDisk(topicId, partition)
  }

  get isDiskHung(): boolean {
    return this.#disks.primary.hungDisk.stall?.isHung === true
  }

  get hadStoppedCleanly(): boolean {
    return this.#logs?.wasCleanShutdown ?? false
  }

  /** Resolves once the applied metadata satisfies the condition. Never resolves after a halt. */
  whenImage(predicate: (image: Image) => boolean): Promise<void> {
    return this.#imageWaiters.waitWithoutTimeout(predicate)
  }

  start(): void {
    const failStop = this.#failStop
    const { properties, configuredKeys } = this.#options.config
    const hadSyncedWrites = this.#options.syncMarker?.wasPresent
    this.#events.started(properties, () => this.raft.status, configuredKeys, hadSyncedWrites)
    this.#disks.start()
    this.#overrides = new OverrideMonitor(this.#options, this.#ports, this, this.#disks)
    this.#overrides.start()
    this.#authorizerGuard = new AuthorizerGuard(this.#options, this)
    this.#addresses.addConfiguredPeers()
    this.#options.links.start({
      frame: (from, frame) => failStop.guard(() => this.#onFrame(from, frame), 'peer messages'),
      gone: (...loss) => failStop.guard(() => this.#onPeerDisconnected(...loss)),
      reachable: nodeId => failStop.guard(() => this.#onPeerReachable(nodeId)),
      ofOtherCluster: nodeId => {
        this.#quorumProblems.recordClusterIdMismatch(nodeId)
        failStop.guard(() => this.raft.peerOfOtherCluster(nodeId))
      },
      quorumFrameMoved: (nodeId, direction) =>
        failStop.guard(() => this.raft.messageProgressed(nodeId, direction)),
      lookingUp: nodeId => failStop.guard(() => this.raft.dnsLookupPending(nodeId)),
      isMember: nodeId => this.#addresses.isMember(nodeId),
      // Brokers may not fall back to plaintext links. While a snapshot loads, any peer may turn out
      // to be a broker.
      isBroker: nodeId => this.raft.isLoadingSnapshot || this.#addresses.isBroker(nodeId),
    })
    failStop.guard(() => this.raft.start())
    failStop.guard(() => this.broker?.start())
    this.#quorumProblems.start()
  }

  /** Handles a client request frame (without the size prefix). */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null> {
    const response = this.serve(connection, frame)
    return response.then(parts => parts && requireBytes(parts))
  }

  /**
   * Like `handle`, for a connection that may accept file regions. Not `async`, because that would
   * retain the frame until the response.
   */
  serve(connection: ConnectionContext, frame: Uint8Array): Promise<readonly ResponsePart[] | null> {
    const isForController = connection.listenerName === this.#options.config.controllerListenerName
    const handler = isForController ? this.#endpoint : this.broker
    if (this.#failStop.isHalted || handler === null)
      return Promise.reject(new CloseConnection('the node is stopping'))
    if (this.raft.isWithdrawn)
      return Promise.reject(new CloseConnection('the node has withdrawn from the quorum'))
    const isStarting = !isForController && !this.#startGate.isOpen
    const gate = isStarting ? this.#startGate : this.#snapshotLoader.gate
    if (gate !== null) return gate.delay(connection, () => this.serve(connection, frame))
    return handler.handle(connection, frame).then(this.#unlessHalted)
  }

  /** Whatever halted the node may also have made the response wrong. */
  readonly #unlessHalted = <Response>(response: Response): Response => {
    if (this.#failStop.isHalted) throw new CloseConnection('the node is stopping')
    return response
  }

  /** Forwards a request from this node's console to another node. */
  relay(to: NodeId, request: ClientRequest, timeoutMs: number): Promise<ClientResponse> {
    return this.#rpc.request(to, 'clientRequest', request, timeoutMs)
  }

  /** Returns a peer's inter-node address, or null if it is unknown. */
  addressOf(nodeId: NodeId): HostPort | null {
    return this.#addresses.addressOf(nodeId)
  }

  /**
   * Transfers partition leadership, closes the logs cleanly and resigns as quorum leader. Requests
   * are served until the transfer is complete. Pass `handOver: false` to skip the transfer when all
   * nodes stop together.
   */
  shutdown({ handOver = true }: { readonly handOver?: boolean } = {}): Promise<void> {
    this.#stopping ??= this.#shutdown(handOver)
    return this.#stopping
  }

  /** Resolves when all disk writes have completed. A halted node may still have some in flight. */
  diskSettled(): Promise<void> {
    return this.#disks.whenWritesComplete()
  }

  /** Stops immediately, as kill -9 does: nothing runs, is sent or is written afterwards. */
  halt(): void {
    this.#failStop.halt()
  }

  status(): NodeStatus {
    return runToCompletion(nodeStatus(this))
  }

  /** For monitoring requests, which a halted node still serves although its clock has stopped. */
  get monitoringScheduler(): Scheduler {
    return schedulerOf(this.#failStop.isHalted ? this.#options.clock : this.#failStop.clock)
  }

  get logDirs(): NodeDisks['monitor'] {
    return this.#disks.monitor
  }

  statusSources(): StatusSources {
    return this.statusSourcesWith(this.broker?.replicas.warnings() ?? [])
  }

  statusSourcesWith(replicaWarnings: readonly string[]): StatusSources {
    const { config } = this.#options
    const { raft, image, broker } = this
    const { primary, monitor } = this.#disks
    return {
      config,
      raft,
      image,
      broker,
      warnings: [
        ...this.#disks.warnings,
        ...this.#quorumProblems.warnings,
        ...lockdownWarnings(image, config.properties),
        ...aclWarnings(image, this.aclIndexer),
        ...(this.#authorizerGuard?.warnings() ?? []),
        ...mirrorWarnings(image),
        ...(this.#overrides?.warnings() ?? []),
        ...replicaWarnings,
        ...(this.broker?.scrubber.warnings() ?? []),
        ...(this.#options.links.warnings?.() ?? []),
        ...(this.#options.listenerWarnings?.() ?? []),
      ],
      unreachable: this.unreachable,
      links: this.#peerHealth.statuses(),
      waits: this.waits,
      diskWaitMs: primary.waitMs(),
      nowMs: this.#options.clock.wallMs(),
      diskState: monitor?.state ?? this.diskState,
      logDirs: monitor,
    }
  }

  #haltComponents(): void {
    this.raft.stop()
    this.#disks.halt()
    this.#channel.halt()
    this.#rpc.halt()
    this.#activation.halt()
    this.#startGate.rejectAll()
    this.#snapshotLoader.gate?.rejectAll()
    this.#transfer.abort()
  }

  async #shutdown(handOver: boolean): Promise<void> {
    if (this.#failStop.isHalted) return
    this.#events.emitLifecycle('node.stopping')
    const { clock } = this.#ports
    const transfer = () => this.broker?.controlledShutdown(this.#options.onProgress)
    const extensionMs = (): number => this.broker?.shutdownExtensionMs ?? 0
    if (handOver) await this.#transfer.wait(clock, transfer(), extensionMs)
    else this.#peerMonitor.onClusterStopping()
    this.#disks.stop()
    await this.broker?.stop()
    this.#failStop.guard(() => this.#checkpoint.close())
    if (this.broker !== null)
      await this.#logs?.close({ brokerEpoch: this.broker.cleanShutdownEpoch })
    await this.#disks.close()
    if (handOver) await this.#transfer.wait(clock, this.raft.resign())
    this.controller?.stop()
    this.#endpoint.stop()
    this.#channel.stop()
    this.#rpc.stop()
    this.#events.emitLifecycle('node.stopped')
    this.halt()
  }

  readonly #wantsFencing = (): boolean =>
    this.#snapshotLoader.isProlonged || this.#authorizerGuard?.awaitsPeers() === true

  readonly #diskFailed = (error: unknown): void => {
    // The components to halt do not exist yet, so the constructor fails instead.
    if (this.#channel === undefined) throw error
    this.#logs?.invalidateIncarnationMarker()
    this.#failStop.fail(error)
  }

  #createRaft(settings: Settings): RaftDriver {
    const { config, durable, links } = this.#options
    const { store, guarded } = this.#disks.primary
    const recorded = verifiedCheckpoint(durable, guarded, config, this.#disks)
    return new RaftDriver({
      config: buildRaftConfig(config, settings, recorded, this.#ports),
      durable,
      ...withLogger(this.#ports, 'quorum'),
      network: {
        send: (to, message) => {
          if (!this.#failStop.isHalted) links.send(to, encodeEnvelope({ kind: 'quorum', message }))
        },
      },
      store: { write: (write, done) => store.write(write, () => this.#failStop.guard(done)) },
      listener: this.#raftListener(),
    })
  }

  #createRpc(settings: Settings): PeerRpc {
    const { links } = this.#options
    return new PeerRpc({
      ...withLogger(this.#ports, 'links'),
      send: (to, frame, lane) => !this.#failStop.isHalted && links.send(to, frame, lane),
      transfer: (peer, lane, direction) => links.transfer?.(peer, lane, direction) ?? null,
      socketTimeoutMs: settings.number('replica.socket.timeout.ms'),
      serve: (from, call, request) => servePeerRequest(this.#peerServices, from, call, request),
      history: () => this.raft.history,
    })
  }

  #createChannel(): PeerControllerChannel {
    const { nodeId, roles } = this.#options.config
    return new PeerControllerChannel({
      clock: this.#ports.clock,
      nodeId,
      rpc: this.#rpc,
      suspectsLeader: () => this.raft.core.state.liveLeaderId === null,
      local: roles.controller
        ? {
            request: (kind, request) =>
              servePeerRequest(this.#peerServices, nodeId, kind, request as never),
          }
        : null,
    })
  }

  #createController(settings: Settings): Controller {
    const parts = { raft: this.raft, clock: this.#ports.clock, addresses: this.#addresses }
    const config = buildControllerConfig(this.#options.config, settings, parts)
    const ports = { ...withLogger(this.#ports, 'controller'), log: this.#metadataLog }
    return new Controller({ ...ports, config })
  }

  #createEndpoint(settings: Settings, metrics: BrokerMetrics): ControllerEndpoint {
    const { nodeId, clusterId, properties: given } = this.#options.config
    return new ControllerEndpoint({
      nodeId,
      clusterId,
      config: { properties: given, requestTimeoutMs: settings.number('request.timeout.ms') },
      ...this.#ports,
      controller: this.#channel,
      peers: new PeerBrokerChannel(this.#rpc),
      metrics,
      image: () => this.image,
      quorum: () => this.raft.status,
      hasLoadedMetadata: () => this.raft.status.hasCaughtUp,
    })
  }

  readonly #record = (event: ClusterEvent): void => {
    this.controller?.onCommittedEvent(event)
    this.journal.record(event)
  }

  readonly #publish = (delta: Delta, image: Image): void => {
    this.#options.clients?.onMetadata?.(delta, image)
    this.#addresses.updateBrokers(delta, image)
    this.broker?.onMetadata(delta, image)
    this.controller?.committed(image)
    this.#endpoint.onImage(image)
    this.#imageWaiters.onImage(image)
    this.#peerMonitor.lease.onMetadata()
    if (!this.#startGate.isOpen && this.broker?.isRegisteredAndUnfenced === true) {
      this.#disks.generations?.start(this.#checkpoint.content)
      this.#startGate.open()
    }
  }

  readonly #publishers = [{ onMetadata: this.#publish }]

  #raftListener(): RaftListener {
    const { emit } = this.#ports
    const about = { nodes: [this.#options.config.nodeId] }
    return {
      committed: (entries, endOffset) => this.#metadataLog.committed(entries, endOffset),
      snapshotLoaded: snapshot => {
        const toOffset = snapshot.id.endOffset
        const isLocal = toOffset === this.#options.durable.snapshot?.id.endOffset
        this.#events.snapshotLoaded({ fromOffset: this.image.endOffset, toOffset, isLocal })
        if (!isLocal) this.broker?.replicas.onRemoteSnapshot()
        this.#metadataLog.reset()
        this.#snapshotLoader.start(snapshot)
      },
      leading: epoch => this.#activation.activate(epoch, this.image),
      resigned: () => {
        this.controller?.resign()
        this.#activation.rejectWaiting()
      },
      leaderChanged: (_epoch, leaderId) => {
        if (leaderId !== this.#options.config.nodeId) this.#activation.rejectWaiting()
        this.#channel.leaderChanged(leaderId)
        if (leaderId !== null) this.broker?.onActiveControllerChange()
      },
      votersChanged: voters => this.#addresses.updateVoters(voters),
      checkpointChanged: () => this.#checkpoint.update(this.raft.checkpoint),
      historyStatusChanged: () => this.#quorumProblems.log(),
      resigning: facts => void emit({ kind: 'controller.resigned', about, facts }),
      truncated: facts => void emit({ kind: 'quorum.truncated', about, facts }),
    }
  }

  #onFrame(from: NodeId, frame: Uint8Array): void {
    this.#peerMonitor.onPeerActivity(from)
    let envelope
    try {
      envelope = decodeEnvelope(frame)
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err
      this.#ports.logEvent('warn', 'undecodable frame dropped', { peer: from, err })
      return
    }
    if (envelope.kind === 'quorum') {
      this.#addresses.updateLeader(envelope.message)
      this.raft.receive(from, envelope.message)
    } else this.#rpc.receive(from, envelope)
  }

  #onPeerDisconnected(nodeId: NodeId, isRefused = false, wasSilent = false): void {
    this.#events.onPeerDown(nodeId, isRefused)
    this.#peerMonitor.onPeerDisconnected(nodeId, isRefused, wasSilent)
    this.#transfer.onPeerDisconnected(nodeId)
  }

  #onPeerReachable(nodeId: NodeId): void {
    this.#authorizerGuard?.checkPeer(nodeId)
    this.#events.peerReachable(nodeId)
    this.#transfer.onPeerReachable(nodeId)
    this.#peerMonitor.onPeerActivity(nodeId)
    this.controller?.peerReachable(nodeId)
    this.raft.peerReachable(nodeId)
    this.#rpc.onPeerReachable(nodeId)
    this.#peerMonitor.onPeerReachable(nodeId)
  }

  get #peerServices(): PeerServices {
    return {
      options: this.#options,
      broker: this.broker,
      activation: this.#activation,
      localView: () => localQuorumView(this.raft, this.#options.config.nodeId, this.#ports.clock),
      failStop: this.#failStop,
    }
  }
}
