import { type Clock, type HostPort, type NodeId, totalLength } from '@trimaran/common'
import { unresponsiveAfterMs } from '@trimaran/transport/link-state/link-timing'
import type {
  Direction,
  Lane,
  LinkQuality,
  LinkStatus,
  PeerAddress,
  PeerLinks,
  PeerReceiver,
  Transfer,
} from '@trimaran/transport/rpc/peer-links'
import type { PauseGate } from './pause-gate.ts'

/**
 * How many bytes are buffered for a paused node, like kernel socket buffers. Further frames are
 * dropped.
 */
const bufferedBytesMax = 64 * 1024 * 1024

/** A blocked direction of the link between two nodes. */
export interface Cut {
  readonly from: NodeId
  readonly to: NodeId
}

const toLinkKey = (from: NodeId, to: NodeId): string => `${from}→${to}`

/**
 * Simulates network partitions between nodes. Frames sent across a partition are accepted and
 * dropped. Connections do not break, and a node gets no connection events from the other side until
 * the partition heals.
 */
export class LinkFaults {
  readonly #clock: Clock
  readonly #blockedLinks = new Map<string, Cut & { readonly sinceMs: number }>()
  readonly #pausedSinceMs = new Map<NodeId, number>()
  readonly #nodeLinks = new Map<NodeId, FaultyLinks>()
  /** Frames sent and not received yet. */
  readonly #inFlight = new Map<string, number>()
  /** The killed nodes whose broken connections are hidden, each with its timer's cancellation. */
  readonly #undetected = new Map<NodeId, { readonly sinceMs: number; cancel(): void }>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Kafka detects a crash only through its timeouts, and ignores the broken connections. */
  hideCrash(nodeId: NodeId, forMs: number): void {
    const sinceMs = this.#clock.monotonicMs()
    const cancel = this.#clock.wakeAt(sinceMs + forMs, () => this.revealCrash(nodeId))
    this.#undetected.set(nodeId, { sinceMs, cancel })
  }

  revealCrash(nodeId: NodeId): void {
    this.#undetected.get(nodeId)?.cancel()
    if (!this.#undetected.delete(nodeId)) return
    for (const nodeLinks of this.#nodeLinks.values()) nodeLinks.deliverPending(nodeId)
  }

  isUndetected(nodeId: NodeId): boolean {
    return this.#undetected.has(nodeId)
  }

  wrap(nodeId: NodeId, links: PeerLinks, gate: PauseGate): PeerLinks {
    const nodeLinks = new FaultyLinks(nodeId, links, gate, this)
    this.#nodeLinks.set(nodeId, nodeLinks)
    return nodeLinks
  }

  get blockedLinks(): readonly Cut[] {
    return [...this.#blockedLinks.values()].map(({ from, to }) => ({ from, to }))
  }

  get framesInFlight(): number {
    let count = 0
    for (const frames of this.#inFlight.values()) count += frames
    return count
  }

  isBlocked(from: NodeId, to: NodeId): boolean {
    return this.#blockedLinks.has(toLinkKey(from, to))
  }

  block(from: NodeId, to: NodeId): void {
    if (from === to || this.isBlocked(from, to)) return
    this.#blockedLinks.set(toLinkKey(from, to), { from, to, sinceMs: this.#clock.monotonicMs() })
  }

  /**
   * How long a fault has kept the node from contact with its peer, or null without such a fault.
   * TCP needs both directions, so a one-way partition counts for both nodes.
   */
  outageMs(nodeId: NodeId, peer: NodeId): number | null {
    const sinceMs = Math.min(
      this.#blockedLinks.get(toLinkKey(nodeId, peer))?.sinceMs ?? Infinity,
      this.#blockedLinks.get(toLinkKey(peer, nodeId))?.sinceMs ?? Infinity,
      this.#pausedSinceMs.get(peer) ?? Infinity,
      this.#undetected.get(peer)?.sinceMs ?? Infinity,
    )
    return sinceMs === Infinity ? null : Math.round(this.#clock.monotonicMs() - sinceMs)
  }

  heal(): void {
    const healedCuts = this.blockedLinks
    this.#blockedLinks.clear()
    const pairs = new Map<string, Cut>()
    for (const { from, to } of healedCuts) {
      pairs.set(toLinkKey(from, to), { from, to })
      pairs.set(toLinkKey(to, from), { from: to, to: from })
    }
    for (const { from, to } of pairs.values()) this.#nodeLinks.get(to)?.onLinkHealed(from)
  }

  onPaused(nodeId: NodeId): void {
    this.#pausedSinceMs.set(nodeId, this.#clock.monotonicMs())
  }

  /** Notifies the nodes that connected to this node during its pause that it is now reachable. */
  onResumed(nodeId: NodeId): void {
    this.#pausedSinceMs.delete(nodeId)
    for (const nodeLinks of this.#nodeLinks.values()) nodeLinks.deliverPending(nodeId)
  }

  /** Frames in flight from or to a killed node are lost. */
  onKilled(nodeId: NodeId): void {
    this.#nodeLinks.delete(nodeId)
    this.#pausedSinceMs.delete(nodeId)
    for (const peer of this.#nodeLinks.keys()) this.clearInFlight(nodeId, peer)
  }

  isPaused(nodeId: NodeId): boolean {
    return this.#nodeLinks.get(nodeId)?.isPaused === true
  }

  onFrameSent(from: NodeId, to: NodeId): void {
    const key = toLinkKey(from, to)
    this.#inFlight.set(key, (this.#inFlight.get(key) ?? 0) + 1)
  }

  onFrameReceived(from: NodeId, to: NodeId): void {
    const key = toLinkKey(from, to)
    const left = (this.#inFlight.get(key) ?? 0) - 1
    if (left > 0) this.#inFlight.set(key, left)
    else this.#inFlight.delete(key)
  }

  clearInFlight(first: NodeId, second: NodeId): void {
    this.#inFlight.delete(toLinkKey(first, second))
    this.#inFlight.delete(toLinkKey(second, first))
  }
}

/** Wraps one node's links with fault injection. Used only by in-process clusters. */
class FaultyLinks implements PeerLinks {
  readonly #nodeId: NodeId
  readonly #links: PeerLinks
  readonly #gate: PauseGate
  readonly #faults: LinkFaults
  readonly #connectedPeers = new Set<NodeId>()
  /** Peer connection changes that a fault still hides from this node. */
  readonly #pendingEvents = new Map<NodeId, 'gone' | 'reachable'>()
  #receiver: PeerReceiver | null = null
  #bufferedBytes = 0

  constructor(nodeId: NodeId, links: PeerLinks, gate: PauseGate, faults: LinkFaults) {
    this.#nodeId = nodeId
    this.#links = links
    this.#gate = gate
    this.#faults = faults
  }

  get isPaused(): boolean {
    return this.#gate.isPaused
  }

  learn(peer: PeerAddress): void {
    this.#links.learn(peer)
  }

  seek(servers: readonly HostPort[]): void {
    this.#links.seek?.(servers)
  }

  addressOf(nodeId: NodeId): HostPort | null {
    return this.#links.addressOf?.(nodeId) ?? null
  }

  transfer(peer: NodeId, lane: Lane, direction: Direction): Transfer | null {
    return this.#links.transfer?.(peer, lane, direction) ?? null
  }

  qualityOf(peer: NodeId): LinkQuality | null {
    return this.#links.qualityOf?.(peer) ?? null
  }

  /** The real links keep exchanging keepalives during a fault, so their states are replaced. */
  statuses(): readonly LinkStatus[] {
    return (this.#links.statuses?.() ?? []).map(status => {
      const outageMs = this.#faults.outageMs(this.#nodeId, status.nodeId)
      const isKnownDown = status.state === 'disconnected' && !this.#pendingEvents.has(status.nodeId)
      if (outageMs === null || isKnownDown) return status
      return outageMs < unresponsiveAfterMs
        ? { ...status, state: 'connected', outageMs: 0 }
        : { ...status, state: 'unresponsive', outageMs }
    })
  }

  send(to: NodeId, frame: readonly Uint8Array[], lane?: Lane): boolean {
    // Work that was in progress at the time of the pause may still complete. Hold what it sends.
    if (this.#gate.isPaused)
      return this.#buffer(totalLength(frame), () => this.send(to, frame, lane))
    if (this.#faults.isBlocked(this.#nodeId, to) || this.#faults.isUndetected(to)) return true
    const isSent = this.#links.send(to, frame, lane)
    if (isSent) this.#faults.onFrameSent(this.#nodeId, to)
    return isSent
  }

  start(receiver: PeerReceiver): void {
    this.#receiver = receiver
    this.#links.start({
      frame: (from, frame) => this.#onFrame(from, frame),
      gone: nodeId => {
        this.#faults.clearInFlight(this.#nodeId, nodeId)
        this.#connectedPeers.delete(nodeId)
        this.#pendingEvents.set(nodeId, 'gone')
        this.deliverPending(nodeId)
      },
      reachable: nodeId => {
        this.#faults.clearInFlight(this.#nodeId, nodeId)
        this.#connectedPeers.add(nodeId)
        this.#pendingEvents.set(nodeId, 'reachable')
        this.deliverPending(nodeId)
      },
    })
  }

  /**
   * Called when the link from the peer heals. A `reachable` event signals that earlier unanswered
   * requests were lost.
   */
  onLinkHealed(peer: NodeId): void {
    if (!this.#pendingEvents.has(peer) && this.#connectedPeers.has(peer))
      this.#pendingEvents.set(peer, 'reachable')
    this.deliverPending(peer)
  }

  /**
   * Delivers a pending connection event if the node could observe it. Detecting a broken stream
   * needs only the inbound direction. A new connection needs a handshake, and therefore both
   * directions.
   */
  deliverPending(peer: NodeId): void {
    const event = this.#pendingEvents.get(peer)
    if (event === undefined || this.#faults.isBlocked(peer, this.#nodeId)) return
    if (this.#faults.isUndetected(peer)) return
    const isUnreachable = this.#faults.isBlocked(this.#nodeId, peer) || this.#faults.isPaused(peer)
    if (event === 'reachable' && isUnreachable) return
    this.#pendingEvents.delete(peer)
    // Partitions and pauses do not break connections, so a broken link means that the peer has
    // exited.
    this.#gate.run(() => this.#receiver?.[event](peer, true))
  }

  #onFrame(from: NodeId, frame: Uint8Array): void {
    this.#faults.onFrameReceived(from, this.#nodeId)
    if (this.#faults.isBlocked(from, this.#nodeId)) return
    if (this.#gate.isPaused) this.#buffer(frame.length, () => this.#receiver?.frame(from, frame))
    else this.#gate.run(() => this.#receiver?.frame(from, frame))
  }

  #buffer(sizeBytes: number, action: () => void): boolean {
    if (this.#bufferedBytes + sizeBytes > bufferedBytesMax) return false
    this.#bufferedBytes += sizeBytes
    this.#gate.run(() => {
      this.#bufferedBytes -= sizeBytes
      action()
    })
    return true
  }
}
