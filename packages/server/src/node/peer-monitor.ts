import type { Broker } from '@trimaran/broker'
import { type Clock, ClusterError, type LogEvent, type NodeId } from '@trimaran/common'
import type { Controller } from '@trimaran/controller'
import { type Image, Settings } from '@trimaran/metadata'
import { type RaftDriver, FailureDetector } from '@trimaran/raft'
import { dialTimeoutMs, LinkTiming } from '@trimaran/transport/link-state/link-timing'
import { lanes } from '@trimaran/transport/rpc/peer-links'
import type { PeerRpc } from '@trimaran/transport/rpc/peer-rpc'
import type { ClusterNodeOptions } from './node-options.ts'
import { QuorumLease } from './quorum-lease.ts'

/**
 * The timeout of a liveness probe. An unresponsive link is closed sooner than this, so a response
 * never arrives after its probe has timed out.
 */
const probeTimeoutMs = 30_000

/** The failure detector replaces a Kafka timeout, unless that timeout is configured explicitly. */
const detectorReplacesTimeout = (timeoutKey: string, settings: Settings): boolean =>
  settings.boolean('silence.detection.enable') && !settings.isSet(timeoutKey)

/** Whether the controller fences brokers that the failure detector suspects (fast fencing). */
export const fencesUnresponsive = (settings: Settings): boolean =>
  detectorReplacesTimeout('broker.session.timeout.ms', settings)

/** Whether the failure detector's suspicion of the quorum leader starts an election. */
export const replacesUnresponsiveLeader = (settings: Settings): boolean =>
  detectorReplacesTimeout('controller.quorum.fetch.timeout.ms', settings)

interface LinkLoss {
  readonly isRefused: boolean
  readonly wasSilent: boolean
}

/**
 * Whether the controller fences a broker whose link broke, before its session expires. An explicit
 * session timeout must cover outages, so only a refused connection shortens it.
 */
function fencesDisconnected(settings: Settings, isRefused: boolean): boolean {
  if (settings.isSet('disconnect.detection.enable'))
    return settings.boolean('disconnect.detection.enable')
  return isRefused ? settings.boolean('silence.detection.enable') : fencesUnresponsive(settings)
}

interface Detection {
  readonly isFast: boolean
  readonly sessionTimeoutMs: number
}

interface Node {
  readonly raft: RaftDriver
  readonly controller: Controller | null
  readonly image: Image
  readonly broker: Broker | null
}

interface Ports {
  readonly clock: Clock
  readonly logEvent: LogEvent
}

/**
 * Drives the failure detector. The quorum leader monitors the voters and brokers, and every other
 * node monitors the leader. Suspected peers are reported to Raft and to the controller, unless
 * their respective timeouts are configured explicitly.
 */
export class PeerMonitor {
  readonly lease: QuorumLease
  readonly #timing: LinkTiming
  readonly #detector = new FailureDetector(nodeId =>
    this.#timing.suspicionTimeoutMs(this.roundTripMs(nodeId)),
  )
  readonly #options: Pick<ClusterNodeOptions, 'config' | 'links' | 'isClusterStopping'>
  readonly #ports: Ports
  readonly #node: Node
  readonly #rpc: PeerRpc
  readonly #settings: Settings
  /** The last known failure detection settings of each peer, kept while it is disconnected. */
  readonly #peerDetection = new Map<NodeId, Detection>()
  readonly #triggersElections: boolean
  readonly #fencesBrokers: boolean
  #watched: ReadonlySet<NodeId> = new Set()
  #checkedMs = -Infinity
  #isStoppingWithCluster = false

  constructor(options: ClusterNodeOptions, ports: Ports, node: Node, rpc: PeerRpc) {
    const settings = new Settings(options.config.properties)
    this.#triggersElections = replacesUnresponsiveLeader(settings)
    this.#fencesBrokers = fencesUnresponsive(settings)
    this.#settings = settings
    this.#timing = new LinkTiming(settings)
    this.#options = options
    this.#ports = ports
    this.#node = node
    this.#rpc = rpc
    const isFast = settings.boolean('silence.detection.enable')
    const sessionTimeoutMs = settings.number('broker.session.timeout.ms')
    this.lease = new QuorumLease({
      ...ports,
      nodeId: options.config.nodeId,
      node,
      sessionTimeoutMs: voters =>
        Math.max(
          sessionTimeoutMs,
          ...voters.map(({ nodeId }) => this.#peerDetection.get(nodeId)?.sessionTimeoutMs ?? 0),
        ),
      reconnectMs: voters =>
        Math.max(0, ...voters.map(({ nodeId }) => dialTimeoutMs(this.roundTripMs(nodeId)))),
      // Any voter can become the controller. The active one reports fast fencing in heartbeat
      // responses too, and one that has not connected yet may be configured like this node.
      isFastFencingEnabled: voters =>
        isFast ||
        node.broker?.usesFastFailureDetection === true ||
        voters.some(({ nodeId }) => this.#peerDetection.get(nodeId)?.isFast === true),
      requestView: voter => rpc.request(voter, 'describeQuorum', { isLocal: true }, probeTimeoutMs),
    })
  }

  onPeerReachable(nodeId: NodeId): void {
    const settings = this.#options.links.qualityOf?.(nodeId)?.controllerSettings ?? []
    const valueOf = (name: string): string | undefined =>
      settings.find(({ key }) => key === name)?.value
    this.#peerDetection.set(nodeId, {
      isFast: valueOf('silence.detection.enable')?.toLowerCase() === 'true',
      sessionTimeoutMs: Number(valueOf('broker.session.timeout.ms')) || 0,
    })
  }

  onPeerActivity(nodeId: NodeId): void {
    const nowMs = this.#ports.clock.monotonicMs()
    this.lease.peerActive(nodeId)
    if (!this.#triggersElections && !this.#fencesBrokers) return
    if (this.#detector.recordContact(nodeId, nowMs)) this.#notifyController()
    else if (this.#detector.deadlineMs === Infinity) this.#check()
  }

  /** Fails pending requests to the peer, then notifies Raft, and finally the controller. */
  onPeerDisconnected(nodeId: NodeId, { isRefused, wasSilent }: LinkLoss): void {
    // A keepalive timeout only replaces the link. It must not preempt the configured timeouts.
    const suggestsCrash = isRefused || !wasSilent
    const fences = suggestsCrash && fencesDisconnected(this.#settings, isRefused)
    this.lease.peerDisconnected(nodeId)
    this.#detector.markDisconnected(nodeId, suggestsCrash)
    this.#rpc.onPeerDown(nodeId)
    if (suggestsCrash || this.#triggersElections) this.#node.raft.peerDisconnected(nodeId)
    if (fences && this.#allowsFastFencing) this.#node.controller?.peerDisconnected(nodeId)
  }

  /**
   * Returns the peers that have been out of contact for their suspicion timeout. Unlike the failure
   * detector, this covers every link, and applies whatever the settings.
   */
  unreachablePeers(): readonly NodeId[] {
    const { links, config } = this.#options
    const statuses = links.statuses?.()
    if (statuses === undefined) return []
    // Followers dial their leaders, so a leader must dial a broker to notice that it cannot.
    for (const { id, fenced } of this.#node.image.brokers.values())
      if (!fenced && id !== config.nodeId && !statuses.some(({ nodeId }) => nodeId === id))
        this.#probe(id)
    return statuses
      .filter(
        ({ outageMs, roundTripMs }) => outageMs >= this.#timing.suspicionTimeoutMs(roundTripMs),
      )
      .map(({ nodeId }) => nodeId)
  }

  /** Called when this node starts to shut down together with all others. */
  onClusterStopping(): void {
    this.#isStoppingWithCluster = true
  }

  /**
   * During a cluster shutdown, fencing each node as it exits would shrink the ISRs to the last one.
   * A controller without a quorum still appends those changes, and commits them after the restart.
   * Sessions expire as usual, in case the shutdown is abandoned.
   */
  get #allowsFastFencing(): boolean {
    return !this.#isStoppingWithCluster && this.#options.isClusterStopping?.() !== true
  }

  roundTripMs(nodeId: NodeId): number | null {
    const statuses = this.#options.links.statuses?.() ?? []
    return statuses.find(status => status.nodeId === nodeId)?.roundTripMs ?? null
  }

  #check(): void {
    const { clock, logEvent } = this.#ports
    const detector = this.#detector
    const nowMs = clock.monotonicMs()
    const suspectCount = detector.suspects.size
    for (const nodeId of this.#watched)
      if (this.#isReceiving(nodeId)) detector.recordContact(nodeId, nowMs)
    this.#checkedMs = nowMs
    this.#watched = this.#expectedPeers() ?? this.#watched
    const { probe, suspected } = detector.check(this.#watched, nowMs)
    if (detector.deadlineMs < Infinity) clock.wakeAt(detector.deadlineMs, () => this.#check())
    for (const nodeId of probe) this.#probe(nodeId)
    for (const nodeId of suspected) {
      const timeoutMs = detector.suspects.get(nodeId)?.timeoutMs
      logEvent('info', 'peer is unresponsive', { peer: nodeId, patienceMs: timeoutMs })
      if (this.#triggersElections) this.#node.raft.peerUnresponsive(nodeId)
    }
    if (suspected.length > 0 || detector.suspects.size !== suspectCount) this.#notifyController()
  }

  /**
   * Returns null during an election. Monitoring continues then, so that the winner knows which
   * peers are unresponsive.
   */
  #expectedPeers(): ReadonlySet<NodeId> | null {
    const { role, leaderId, voters } = this.#node.raft.status
    if (role === 'follower' && leaderId !== null) return new Set([leaderId])
    if (role !== 'leader') return null
    const peers = new Set(voters.map(({ nodeId }) => nodeId))
    // A fenced broker stays monitored, so that the detector keeps the history of its link.
    for (const { id, fenced } of this.#node.image.brokers.values())
      if (!fenced || this.#watched.has(id)) peers.add(id)
    peers.delete(this.#options.config.nodeId)
    return peers
  }

  /** True if a frame from the peer is still arriving, which can take seconds on a slow link. */
  #isReceiving(nodeId: NodeId): boolean {
    const { links } = this.#options
    // A link multiplexes several lanes (traffic classes). `movedMs` is the time of the last
    // progress.
    return lanes.some(lane => {
      const transfer = links.transfer?.(nodeId, lane, 'incoming')
      return transfer?.isUnfinished === true && transfer.movedMs > this.#checkedMs
    })
  }

  /** Checks that a peer is alive, which even an error response shows. */
  #probe(nodeId: NodeId): void {
    this.#rpc
      .request(nodeId, 'describeQuorum', { isLocal: false }, probeTimeoutMs)
      .catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
      })
  }

  #notifyController(): void {
    const { controller } = this.#node
    if (!this.#fencesBrokers || controller === null) return
    controller.peersUnresponsive(new Map(this.#allowsFastFencing ? this.#detector.suspects : []))
  }
}
