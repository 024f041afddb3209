import { AssertionError, ClusterError } from '@trimaran/common'
import type { Clock, HostPort, LogEvent } from '@trimaran/common'
import type { NodeId, Offset, Voter } from '@trimaran/common'
import {
  Broker,
  brokerConfig,
  BrokerMetrics,
  CloseConnection,
  ControllerEndpoint,
  topicReplicaConfig,
} from '@trimaran/broker'
import type { BrokerConfig, ConnectionContext, ControllerChannel } from '@trimaran/broker'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { Controller } from '@trimaran/controller'
import type { MetadataLog } from '@trimaran/controller'
import { LogDirectory } from '@trimaran/log'
import {
  emptyImage,
  encodeRecords,
  encodeSnapshot,
  MetadataLoader,
  Settings,
} from '@trimaran/metadata'
import type { ControllerRequests, Delta, Image } from '@trimaran/metadata'
import { RaftDriver } from '@trimaran/raft'
import type { Message, RaftListener } from '@trimaran/raft'
import { GuardedDisk } from './guarded-disk.ts'
import { type LateDisk, lateDiskFor } from './late-disk/late-disk.ts'
import { registerNodeGauges } from './node-gauges.ts'
import type { ClusterNodeOptions } from './node-options.ts'
import { describeQuorum, nodeStatus } from './node-status.ts'
import type { NodeStatus } from './node-status.ts'
import { checkSender } from './rpc/check-sender.ts'
import { PeerControllerChannel } from './rpc/controller-channel.ts'
import { decodeEnvelope, encodeEnvelope } from './rpc/envelope.ts'
import type { PeerRequestKind, PeerRequests } from './rpc/envelope.ts'
import type { PeerAddress } from './rpc/peer-links.ts'
import { PeerRpc } from './rpc/peer-rpc.ts'
import { PeerReplicaChannel } from './rpc/replica-channel.ts'

export type { ClusterNodeOptions, SimulatedMistakes } from './node-options.ts'

/** Entries after which a snapshot is taken even if they are small: a start replays no more than this. */
const SNAPSHOT_ENTRY_COUNT = 50_000
/** Container runtimes kill ten seconds after they asked for a stop; half of that is left for closing the logs. */
const HAND_OVER_MAX_MS = 5_000
/** Requests that may wait until a new controller has applied its own log: those of every broker, a few times over. */
const MAX_WAITING_FOR_ACTIVATION = 10_000

type ControllerKind = keyof ControllerRequests

/**
 * One node: quorum, controller and broker, wired over the ports. It has no sockets and no rules. Production and the
 * simulator build this same class.
 *
 *   links ──▶ raft ──committed──▶ loader ──▶ broker ──▶ logs
 *     │        ▲                    └──────▶ controller
 *     └──▶ rpc ┴── requests ──▶ controller (if active) · broker (replica fetch)
 */
export class ClusterNode {
  readonly raft: RaftDriver
  readonly controller: Controller | null
  readonly broker: Broker | null
  /** Metrics of the quorum, the controller and the node's sockets; the broker has its own. */
  readonly metrics: MetricsRegistry
  readonly #options: ClusterNodeOptions
  readonly #clock: Clock
  readonly #disk: GuardedDisk
  readonly #lateDisk: LateDisk | null
  /** A halted node logs nothing. */
  readonly #logEvent: LogEvent = (level, phrase, fields) => {
    if (!this.#halted) this.#options.logEvent(level, phrase, fields)
  }
  readonly #loader: MetadataLoader
  readonly #rpc: PeerRpc
  readonly #channel: PeerControllerChannel
  readonly #endpoint: ControllerEndpoint
  readonly #logs: LogDirectory | null
  readonly #snapshotBytes: number
  #waitingForActivation: {
    readonly go: () => void
    readonly fail: (error: ClusterError) => void
  }[] = []
  readonly #gone = new Set<NodeId>()
  /** The voters as the quorum's log named them last. */
  #voters: readonly Voter[] = []
  #abandonHandOver: () => void = () => {}
  #imageWaiters: { readonly fulfils: (image: Image) => boolean; readonly resolve: () => void }[] =
    []
  #bytesSinceSnapshot = 0
  #entriesSinceSnapshot = 0
  #halted = false
  /** Functions that cancel the waits under way on the clock. */
  readonly #wakes = new Set<() => void>()
  #stopping: Promise<void> | null = null

  constructor(options: ClusterNodeOptions) {
    const { config, random } = options
    this.#options = options
    this.metrics = options.metrics ?? new MetricsRegistry()
    this.#clock = this.#guardedClock(options.clock)
    this.#lateDisk = this.#makeLateDisk()
    this.#disk = new GuardedDisk(this.#lateDisk ?? options.disk, this.#diskFailed)
    const settings = new Settings(config.properties)
    this.#snapshotBytes = settings.number('metadata.log.max.record.bytes.between.snapshots')
    this.raft = this.#makeRaft(settings)
    this.controller = config.roles.controller ? this.#makeController(settings) : null
    registerNodeGauges(this.metrics, this.raft, this.controller)
    this.#rpc = new PeerRpc({
      clock: this.#clock,
      random,
      send: (to, frame) => !this.#halted && options.links.send(to, frame),
      serve: (from, call, request) => this.#serve(from, call, request),
      logEvent: this.#logEvent,
    })
    this.#channel = new PeerControllerChannel({
      clock: this.#clock,
      nodeId: config.nodeId,
      rpc: this.#rpc,
      local: config.roles.controller
        ? { request: (kind, request) => this.#serve(config.nodeId, kind, request) }
        : null,
    })
    const own = config.roles.broker ? brokerConfig(config.properties, config) : null
    const metrics = new BrokerMetrics()
    this.#logs = own === null ? null : this.#openLogs(own, metrics)
    this.#lateDisk?.beLate()
    this.broker =
      own === null || this.#logs === null
        ? null
        : new Broker({
            nodeId: config.nodeId,
            clusterId: config.clusterId,
            config: own,
            ports: { clock: this.#clock, random, logEvent: this.#logEvent },
            logs: this.#logs,
            controller: this.#channel,
            peers: new PeerReplicaChannel(this.#rpc),
            onFatal: error => this.#fatal(error),
            metrics,
            ...(options.replicasPerTurn && { replicasPerTurn: options.replicasPerTurn }),
          })
    this.#endpoint = this.#makeEndpoint(settings, metrics)
    const addresses = {
      onMetadata: (delta: Delta, image: Image) => this.#learnBrokers(delta, image),
    }
    this.#loader = new MetadataLoader({
      publishers: this.broker === null ? [addresses] : [addresses, this.broker],
      onImage: image => {
        this.controller?.committed(image)
        this.#endpoint.onImage(image)
        this.#settleImageWaiters(image)
      },
    })
  }

  get image(): Image {
    return this.#loader.image
  }

  /** The way to the active controller, for what is not a client's request. */
  get controllerChannel(): ControllerChannel {
    return this.#channel
  }

  /** Resolves as soon as the metadata that this node has applied fulfil the condition; never after a halt. */
  whenImage(fulfils: (image: Image) => boolean): Promise<void> {
    if (fulfils(this.image)) return Promise.resolve()
    return new Promise(resolve => this.#imageWaiters.push({ fulfils, resolve }))
  }

  start(): void {
    const { config, links } = this.#options
    for (const voter of config.voters) if (voter.nodeId !== config.nodeId) links.learn(voter)
    links.seek?.(config.bootstrapServers ?? [])
    links.start({
      frame: (from, frame) => this.#guard(() => this.#frame(from, frame)),
      gone: nodeId => this.#guard(() => this.#peerGone(nodeId)),
      reachable: nodeId => this.#guard(() => this.#peerReachable(nodeId)),
    })
    this.#guard(() => this.raft.start())
    this.#guard(() => this.broker?.start())
  }

  /** Handles a client's request, without its size field. An async function would keep the frame until the response. */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null> {
    return this.#handleBy(this.broker, connection, frame)
  }

  /** Handles the request of a client that has connected to the port of the nodes. */
  handleAtController(
    connection: ConnectionContext,
    frame: Uint8Array,
  ): ReturnType<Broker['handle']> {
    return this.#handleBy(this.#endpoint, connection, frame)
  }

  #handleBy(
    part: Pick<Broker, 'handle'> | null,
    connection: ConnectionContext,
    frame: Uint8Array,
  ): ReturnType<Broker['handle']> {
    if (this.#halted || part === null)
      return Promise.reject(new CloseConnection('the node is stopping'))
    return part.handle(connection, frame).then(answer => {
      // The response may be wrong for the same reason for which the node has halted.
      if (this.#halted) throw new CloseConnection('the node is stopping')
      return answer
    })
  }

  /**
   * Hands over its leaderships, closes its logs cleanly and leaves the quorum. It takes requests until the hand-over is
   * done. Without `handOver` it only closes: if all nodes stop at once, none can take over.
   */
  shutdown({ handOver = true }: { readonly handOver?: boolean } = {}): Promise<void> {
    this.#stopping ??= this.#shutdown(handOver)
    return this.#stopping
  }

  /** Resolves when the disk has done all changes. The last ones of a halted node may still be under way. */
  diskSettled(): Promise<void> {
    return this.#disk.settled()
  }

  /** Drops everything, as kill -9 does: nothing runs, is sent or is written afterwards. */
  halt(): void {
    if (this.#halted) return
    this.#halted = true
    this.raft.stop()
    this.#disk.halt()
    this.#channel.halt()
    this.#rpc.halt()
    this.#waitingForActivation = []
    for (const cancel of this.#wakes) cancel()
    this.#abandonHandOver()
  }

  status(): NodeStatus {
    const { config } = this.#options
    const { raft, image, broker } = this
    return nodeStatus({ config, raft, image, broker, diskWaitMs: this.#lateDisk?.waitMs ?? 0 })
  }

  async #shutdown(handOver: boolean): Promise<void> {
    if (this.#halted) return
    if (handOver) await this.#handOver(this.broker?.controlledShutdown())
    await this.broker?.stop()
    if (this.broker !== null) await this.#logs?.close({ brokerEpoch: this.broker.cleanStopEpoch })
    await this.diskSettled()
    if (handOver) await this.#handOver(this.raft.resign())
    this.controller?.stop()
    this.#endpoint.stop()
    this.#channel.stop()
    this.#rpc.stop()
    this.halt()
  }

  /** Waits until a hand-over is done, but not for ever: if the other nodes stop as well, none is left to take over. */
  #handOver(done: Promise<void> | undefined): Promise<void> {
    if (done === undefined || this.#isMajorityGone()) return Promise.resolve()
    return new Promise((resolve, reject) => {
      const deadlineMs = this.#clock.monotonicMs() + HAND_OVER_MAX_MS
      const cancel = this.#clock.wakeAt(deadlineMs, resolve)
      this.#abandonHandOver = resolve
      done.finally(cancel).then(resolve, reject)
    })
  }

  /** True if so many voters are gone that no majority can form. */
  #isMajorityGone(): boolean {
    const { voters } = this.raft.status
    if (voters.length === 0) return false
    const goneCount = voters.filter(({ nodeId }) => this.#gone.has(nodeId)).length
    return voters.length - goneCount <= voters.length / 2
  }

  readonly #diskFailed = (error: unknown): void => {
    this.#logs?.distrustPageCache()
    this.#fatal(error)
  }

  // Construction.

  #makeLateDisk(): LateDisk | null {
    const ports = { clock: this.#clock, logEvent: this.#logEvent, metrics: this.metrics }
    const { disk, config } = this.#options
    return lateDiskFor(disk, { ...ports, root: config.logDirectory, failed: this.#diskFailed })
  }

  #makeRaft(settings: Settings): RaftDriver {
    const { config, durable, random, store, links, simulated = {} } = this.#options
    const isVoter = config.voters.some(({ nodeId }) => nodeId === config.nodeId)
    return new RaftDriver({
      config: {
        nodeId: config.nodeId,
        directoryId: config.directoryId,
        electionTimeoutMs: settings.number('controller.quorum.election.timeout.ms'),
        fetchTimeoutMs: settings.number('controller.quorum.fetch.timeout.ms'),
        electionBackoffMaxMs: settings.number('controller.quorum.election.backoff.max.ms'),
        bootstrapVoters: config.roles.controller && isVoter ? config.voters : [],
        bootstrapNodeIds: config.voters.map(({ nodeId }) => nodeId),
      },
      durable,
      clock: this.#clock,
      random,
      network: {
        send: (to, message) => {
          if (!this.#halted) links.send(to, encodeEnvelope({ kind: 'quorum', message }))
        },
      },
      store: { write: (write, done) => store.write(write, () => this.#guard(done)) },
      listener: this.#raftListener(),
      logEvent: this.#logEvent,
      ...(simulated.quorum && { bugs: simulated.quorum }),
    })
  }

  #makeController(settings: Settings): Controller {
    const { config, random, simulated = {} } = this.#options
    return new Controller({
      clock: this.#clock,
      random,
      log: this.#metadataLog(),
      config: {
        clusterId: config.clusterId,
        sessionTimeoutMs: settings.number('broker.session.timeout.ms'),
        defaultPartitionCount: settings.number('num.partitions'),
        defaultReplicationFactor: settings.number('default.replication.factor'),
        uncleanLeaderElectionEnable: settings.boolean('unclean.leader.election.enable'),
        staticBrokerConfig: config.properties,
        autoLeaderRebalanceEnable: settings.boolean('auto.leader.rebalance.enable'),
        leaderImbalanceCheckIntervalMs:
          settings.number('leader.imbalance.check.interval.seconds') * 1000,
        deleteTopicEnable: settings.boolean('delete.topic.enable'),
        describeQuorum: () =>
          describeQuorum(this.raft.status, this.#clock, nodeId => this.#addressOf(nodeId)),
        changeVoters: change => this.raft.changeVoters(change),
      },
      logEvent: this.#logEvent,
      ...(simulated.controller && { bugs: simulated.controller }),
    })
  }

  #makeEndpoint(settings: Settings, metrics: BrokerMetrics): ControllerEndpoint {
    const { nodeId, clusterId, properties: given } = this.#options.config
    return new ControllerEndpoint({
      nodeId,
      clusterId,
      config: { properties: given, requestTimeoutMs: settings.number('request.timeout.ms') },
      clock: this.#clock,
      logEvent: this.#logEvent,
      controller: this.#channel,
      metrics,
      image: () => this.image,
      quorum: () => this.raft.status,
    })
  }

  #openLogs(own: BrokerConfig, metrics: BrokerMetrics): LogDirectory {
    const { config, warmLogBytes, openFileCountMax, birthsPerTurn } = this.#options
    // The configurations of topics come with the metadata. Until then every log has the broker's own values.
    const { log } = topicReplicaConfig(emptyImage, own, config.nodeId, '')
    return LogDirectory.open({
      disk: this.#disk,
      directory: config.logDirectory,
      clock: this.#clock,
      configFor: () => log,
      logEvent: this.#logEvent,
      flushed: elapsedMs => metrics.flushTime.record(elapsedMs),
      ...(warmLogBytes !== undefined && { warmBytes: warmLogBytes }),
      ...(birthsPerTurn !== undefined && { birthsPerTurn }),
      ...(openFileCountMax !== undefined && { openFileCountMax }),
    })
  }

  #metadataLog(): MetadataLog {
    const endOffset = (): Offset => this.raft.status.logEndOffset
    return {
      append: records => {
        const proposal = this.raft.propose([encodeRecords(records)])
        return proposal && { offset: proposal.baseOffset, endOffset: proposal.endOffset }
      },
      get nextOffset() {
        return endOffset()
      },
    }
  }

  #raftListener(): RaftListener {
    return {
      committed: (entries, endOffset) => {
        this.#loader.committed(entries, endOffset)
        for (const { payload } of entries) this.#bytesSinceSnapshot += payload.length
        this.#entriesSinceSnapshot += entries.length
        this.#saveSnapshotIfDue()
      },
      snapshotLoaded: ({ state, id }) => {
        this.#loader.snapshotLoaded(state, id.endOffset)
        this.#bytesSinceSnapshot = 0
        this.#entriesSinceSnapshot = 0
      },
      leading: epoch => {
        this.controller?.activate(epoch, this.#loader.image)
        for (const { go } of this.#waitingForActivation.splice(0)) go()
      },
      resigned: () => {
        this.controller?.resign()
        this.#failWaiting()
      },
      leaderChanged: (_epoch, leaderId) => {
        if (leaderId !== this.#options.config.nodeId) this.#failWaiting()
        this.#channel.leaderChanged(leaderId)
        if (leaderId !== null) this.broker?.controllerMoved()
      },
      votersChanged: voters => this.#learnVoters(voters),
    }
  }

  #saveSnapshotIfDue(): void {
    if (
      this.#bytesSinceSnapshot < this.#snapshotBytes &&
      this.#entriesSinceSnapshot < SNAPSHOT_ENTRY_COUNT
    ) {
      return
    }
    this.#bytesSinceSnapshot = 0
    this.#entriesSinceSnapshot = 0
    const { image } = this.#loader
    this.raft.saveSnapshot(encodeSnapshot(image), image.endOffset)
  }

  #settleImageWaiters(image: Image): void {
    const fulfilled = this.#imageWaiters.filter(({ fulfils }) => fulfils(image))
    if (fulfilled.length === 0) return
    this.#imageWaiters = this.#imageWaiters.filter(waiter => !fulfilled.includes(waiter))
    for (const { resolve } of fulfilled) resolve()
  }

  // Peers.

  #learnBrokers(delta: Delta, image: Image): void {
    for (const brokerId of delta.changedBrokers) {
      const broker = image.brokers.get(brokerId)
      // The configuration says where a voter is. An address that is read back from the log may be from before a move.
      const isVoter = this.#options.config.voters.some(({ nodeId }) => nodeId === brokerId)
      if (broker === undefined || isVoter) continue
      this.#options.links.learn({ nodeId: brokerId, host: broker.nodeHost, port: broker.nodePort })
    }
  }

  /** Learns the addresses of new voters from the log, unless the configuration or a broker's registration has them. */
  #learnVoters(voters: readonly Voter[]): void {
    const isSame = (a: Voter, b: Voter): boolean =>
      a.nodeId === b.nodeId && a.host === b.host && a.port === b.port
    for (const voter of voters) {
      if (!this.#voters.some(known => isSame(known, voter))) this.#learnOther(voter)
    }
    this.#voters = voters
  }

  #learnOther(peer: PeerAddress): void {
    const { config, links } = this.#options
    const isConfigured = config.voters.some(({ nodeId }) => nodeId === peer.nodeId)
    if (isConfigured || peer.nodeId === config.nodeId || this.image.brokers.has(peer.nodeId)) return
    links.learn(peer)
  }

  #addressOf(nodeId: NodeId): HostPort | null {
    const broker = this.image.brokers.get(nodeId)
    if (broker !== undefined) return { host: broker.nodeHost, port: broker.nodePort }
    return this.#options.links.addressOf?.(nodeId) ?? null
  }

  #quorumMessage(from: NodeId, message: Message): void {
    // A node that knows the cluster by a few addresses only learns here where the leader is.
    if (message.kind === 'fetchResponse' && message.leaderId !== null) {
      const { leaderId, leaderAddress } = message
      if (leaderAddress !== null) this.#learnOther({ nodeId: leaderId, ...leaderAddress })
    }
    this.raft.receive(from, message)
  }

  #frame(from: NodeId, frame: Uint8Array): void {
    let envelope
    try {
      envelope = decodeEnvelope(frame)
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err
      this.#logEvent('warn', 'undecodable frame dropped', { peer: from, err })
      return
    }
    if (envelope.kind === 'quorum') this.#quorumMessage(from, envelope.message)
    else this.#rpc.receive(from, envelope)
  }

  /** Fails requests to the peer, then tells the quorum, and then the controller, which fences the broker. */
  #peerGone(nodeId: NodeId): void {
    this.#gone.add(nodeId)
    this.#rpc.gone(nodeId)
    this.raft.peerGone(nodeId)
    this.controller?.peerGone(nodeId)
    if (this.#isMajorityGone()) this.#abandonHandOver()
  }

  #peerReachable(nodeId: NodeId): void {
    this.#gone.delete(nodeId)
    this.controller?.peerReachable(nodeId)
    this.raft.peerReachable(nodeId)
    this.#rpc.reachable(nodeId)
  }

  async #serve<K extends PeerRequestKind>(
    from: NodeId,
    call: K,
    request: PeerRequests[K]['request'],
  ): Promise<PeerRequests[K]['response']> {
    try {
      checkSender(from, request)
      if (call !== 'replicaFetch') {
        await this.#whenActive()
        return await this.#controllerRequest(call, request as never)
      }
      if (this.broker === null) {
        throw new ClusterError('RPC_INVALID', `node ${this.#options.config.nodeId} is no broker`)
      }
      return await this.broker.replicaFetch(request as PeerRequests['replicaFetch']['request'])
    } catch (error) {
      if (!(error instanceof ClusterError)) this.#fatal(error)
      throw error
    }
  }

  #controllerRequest<K extends ControllerKind>(
    kind: K,
    request: ControllerRequests[K]['request'],
  ): Promise<ControllerRequests[K]['response']> {
    return (
      this.controller?.request(kind, request) ??
      Promise.reject(notController(this.#options.config.nodeId))
    )
  }

  /** The quorum's leader becomes the active controller when it has applied its own log; earlier requests wait for that. */
  #whenActive(): Promise<void> | undefined {
    if (this.controller?.isActive === true) return undefined
    const { nodeId } = this.#options.config
    const leads = this.controller !== null && this.raft.status.leaderId === nodeId
    if (!leads || this.#waitingForActivation.length >= MAX_WAITING_FOR_ACTIVATION) {
      return Promise.reject(notController(nodeId))
    }
    return new Promise((go, fail) => this.#waitingForActivation.push({ go, fail }))
  }

  #failWaiting(): void {
    const error = notController(this.#options.config.nodeId)
    for (const { fail } of this.#waitingForActivation.splice(0)) fail(error)
  }

  // Fail-stop (docs/decisions.md, 14).

  /** Everything that enters the node passes here. Nothing runs after a halt, and a broken invariant halts the node. */
  #guard(action: () => void): void {
    if (this.#halted) return
    try {
      action()
    } catch (error) {
      this.#fatal(error)
    }
  }

  /** A clock whose waits end with the node. A timer of a killed node would keep the process alive and memory in use. */
  #guardedClock(clock: Clock): Clock {
    return {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      wakeAt: (deadlineMs, wake) => {
        if (this.#halted) return () => {}
        const cancelWake = clock.wakeAt(deadlineMs, () => {
          this.#wakes.delete(cancel)
          this.#guard(wake)
        })
        const cancel = (): void => {
          this.#wakes.delete(cancel)
          cancelWake()
        }
        this.#wakes.add(cancel)
        return cancel
      },
    }
  }

  #fatal(error: unknown): void {
    if (this.#halted) return
    this.halt()
    const phrase = error instanceof AssertionError ? 'invariant broken, node halts' : 'node halts'
    this.#options.logEvent('fatal', phrase, { err: error })
    this.#options.onFatal?.(error)
  }
}

const notController = (nodeId: NodeId): ClusterError =>
  new ClusterError('NOT_CONTROLLER', `node ${nodeId} is not the active controller`)
