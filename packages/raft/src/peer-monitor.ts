import { type Clock, ClusterError, type LogEvent, type NodeId } from '@trimaran/common'
import { FailureDetector } from './failure-detector.ts'
import { QuorumLease, type QuorumLeaseOptions } from './quorum-lease.ts'

interface Detection {
  readonly isFast: boolean
  readonly sessionTimeoutMs: number
}

interface Links {
  /** Undefined if the transport does not track its links. */
  statuses():
    | readonly { nodeId: NodeId; outageMs: number; roundTripMs: number | null }[]
    | undefined
  suspicionTimeoutMs(roundTripMs: number | null): number
  dialTimeoutMs(roundTripMs: number | null): number
  /** True if a frame from the peer is still arriving, which can take seconds on a slow link. */
  isReceiving(nodeId: NodeId, sinceMs: number): boolean
  probe(nodeId: NodeId): Promise<unknown>
  failRequests(nodeId: NodeId): void
}

interface Options extends Pick<QuorumLeaseOptions, 'nodeId' | 'localView' | 'requestView'> {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly links: Links
  readonly node: QuorumLeaseOptions['node'] & {
    readonly image: { readonly brokers: { values(): Iterable<{ id: NodeId; fenced: boolean }> } }
    readonly broker: { readonly usesFastFailureDetection: boolean } | null
    readonly controller: {
      peerDisconnected(nodeId: NodeId): void
      peersUnresponsive(suspects: FailureDetector['suspects']): void
    } | null
  }
  readonly detection: Detection
  readonly detectionOf: (peer: NodeId) => Detection
  readonly triggersElections: boolean
  readonly fencesBrokers: boolean
  readonly fencesDisconnected: (isRefused: boolean) => boolean
  readonly isClusterStopping: () => boolean
}

/**
 * Drives the failure detector. The quorum leader monitors the voters and brokers, and every other
 * node monitors the leader. Suspected peers are reported to Raft and to the controller, unless
 * their respective timeouts are configured explicitly.
 */
export class PeerMonitor {
  readonly lease: QuorumLease
  readonly #detector = new FailureDetector(nodeId =>
    this.#options.links.suspicionTimeoutMs(this.roundTripMs(nodeId)),
  )
  readonly #options: Options
  /** The last known failure detection settings of each peer, kept while it is disconnected. */
  readonly #peerDetection = new Map<NodeId, Detection>()
  #watched: ReadonlySet<NodeId> = new Set()
  #checkedMs = -Infinity
  #isStoppingWithCluster = false

  constructor(options: Options) {
    this.#options = options
    const { node, links } = options
    const { isFast, sessionTimeoutMs } = options.detection
    this.lease = new QuorumLease({
      ...options,
      sessionTimeoutMs: voters =>
        Math.max(
          sessionTimeoutMs,
          ...voters.map(({ nodeId }) => this.#peerDetection.get(nodeId)?.sessionTimeoutMs ?? 0),
        ),
      reconnectMs: voters =>
        Math.max(0, ...voters.map(({ nodeId }) => links.dialTimeoutMs(this.roundTripMs(nodeId)))),
      // Any voter can become the controller. The active one reports fast fencing in heartbeat
      // responses too, and one that has not connected yet may be configured like this node.
      isFastFencingEnabled: voters =>
        isFast ||
        node.broker?.usesFastFailureDetection === true ||
        voters.some(({ nodeId }) => this.#peerDetection.get(nodeId)?.isFast === true),
    })
  }

  onPeerReachable(nodeId: NodeId): void {
    this.#peerDetection.set(nodeId, this.#options.detectionOf(nodeId))
  }

  onPeerActivity(nodeId: NodeId): void {
    const nowMs = this.#options.clock.monotonicMs()
    this.lease.peerActive(nodeId)
    if (!this.#options.triggersElections && !this.#options.fencesBrokers) return
    if (this.#detector.recordContact(nodeId, nowMs)) this.#notifyController()
    else if (this.#detector.deadlineMs === Infinity) this.#check()
  }

  /** Fails pending requests to the peer, then notifies Raft, and finally the controller. */
  onPeerDisconnected(nodeId: NodeId, isRefused: boolean, wasSilent: boolean): void {
    const { node, links, triggersElections, fencesDisconnected } = this.#options
    // A keepalive timeout only replaces the link. It must not preempt the configured timeouts.
    const suggestsCrash = isRefused || !wasSilent
    const fences = suggestsCrash && fencesDisconnected(isRefused)
    this.lease.peerDisconnected(nodeId)
    this.#detector.markDisconnected(nodeId, suggestsCrash)
    links.failRequests(nodeId)
    if (suggestsCrash || triggersElections) node.raft.peerDisconnected(nodeId)
    if (fences && this.#allowsFastFencing) node.controller?.peerDisconnected(nodeId)
  }

  /**
   * Returns the peers that have been out of contact for their suspicion timeout. Unlike the failure
   * detector, this covers every link, and applies whatever the settings.
   */
  unreachablePeers(): readonly NodeId[] {
    const { links, node } = this.#options
    const statuses = links.statuses()
    if (statuses === undefined) return []
    // Followers dial their leaders, so a leader must dial a broker to notice that it cannot.
    for (const { id, fenced } of node.image.brokers.values())
      if (!fenced && id !== this.#options.nodeId && !statuses.some(({ nodeId }) => nodeId === id))
        this.#probe(id)
    return statuses
      .filter(({ outageMs, roundTripMs }) => outageMs >= links.suspicionTimeoutMs(roundTripMs))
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
    return !this.#isStoppingWithCluster && !this.#options.isClusterStopping()
  }

  roundTripMs(nodeId: NodeId): number | null {
    const statuses = this.#options.links.statuses() ?? []
    return statuses.find(status => status.nodeId === nodeId)?.roundTripMs ?? null
  }

  #check(): void {
    const { clock, logEvent, links } = this.#options
    const detector = this.#detector
    const nowMs = clock.monotonicMs()
    const suspectCount = detector.suspects.size
    for (const nodeId of this.#watched)
      if (links.isReceiving(nodeId, this.#checkedMs)) detector.recordContact(nodeId, nowMs)
    this.#checkedMs = nowMs
    this.#watched = this.#expectedPeers() ?? this.#watched
    const { probe, suspected } = detector.check(this.#watched, nowMs)
    if (detector.deadlineMs < Infinity) clock.wakeAt(detector.deadlineMs, () => this.#check())
    for (const nodeId of probe) this.#probe(nodeId)
    for (const nodeId of suspected) {
      const timeoutMs = detector.suspects.get(nodeId)?.timeoutMs
      logEvent('info', 'peer is unresponsive', { peer: nodeId, patienceMs: timeoutMs })
      if (this.#options.triggersElections) this.#options.node.raft.peerUnresponsive(nodeId)
    }
    if (suspected.length > 0 || detector.suspects.size !== suspectCount) this.#notifyController()
  }

  /**
   * Returns null during an election. Monitoring continues then, so that the winner knows which
   * peers are unresponsive.
   */
  #expectedPeers(): ReadonlySet<NodeId> | null {
    const { role, leaderId, voters } = this.#options.node.raft.status
    if (role === 'follower' && leaderId !== null) return new Set([leaderId])
    if (role !== 'leader') return null
    const peers = new Set(voters.map(({ nodeId }) => nodeId))
    // A fenced broker stays monitored, so that the detector keeps the history of its link.
    for (const { id, fenced } of this.#options.node.image.brokers.values())
      if (!fenced || this.#watched.has(id)) peers.add(id)
    peers.delete(this.#options.nodeId)
    return peers
  }

  /** Checks that a peer is alive, which even an error response shows. */
  #probe(nodeId: NodeId): void {
    this.#options.links.probe(nodeId).catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error
    })
  }

  #notifyController(): void {
    const { controller } = this.#options.node
    if (!this.#options.fencesBrokers || controller === null) return
    controller.peersUnresponsive(new Map(this.#allowsFastFencing ? this.#detector.suspects : []))
  }
}
