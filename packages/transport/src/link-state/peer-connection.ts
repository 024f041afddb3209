import type { Clock, NodeId } from '@trimaran/common'
import type { LinkStatus, PeerReceiver } from '../rpc/peer-links.ts'
import type { Keepalive } from './keepalive.ts'
import { peerDownTimeoutMs, redialBackoff } from './link-timing.ts'

interface MonitoredLink {
  readonly keepalive: Keepalive
}

interface ConnectionPorts<L> {
  readonly clock: Clock
  /** Null until the links are started. */
  readonly receiver: () => PeerReceiver | null
  /** Starts a dial, unless one is in progress. It ends in `add` or `onDialFailed`. */
  readonly dial: () => void
  /** Closes a link, which leads to `remove`. */
  readonly close: (link: L) => void
}

/**
 * The links to one peer: decides when to redial, and when to report the peer as down. It has no
 * sockets, so the gRPC links and the simulator share it.
 */
export class PeerConnection<L extends MonitoredLink> {
  readonly #nodeId: NodeId
  readonly #ports: ConnectionPorts<L>
  readonly #links: L[] = []
  /** Set from the loss of the last link until a redial shows whether the peer is down. */
  #loss: { readonly wasSilent: boolean; readonly cancelTimer: () => void } | null = null
  #redial: { readonly isIdle: boolean; readonly cancel: () => void } | null = null
  /** The peer was reported after a silence, so a later refusal is new information. */
  #awaitsRefusal = false
  #cancelComparison: () => void = () => {}
  #backoffMs: number = redialBackoff.minMs
  #activeUntilMs = 0
  /** Null while there is a link, and while none is wanted. */
  #outageSinceMs: number | null = null
  #lastRoundTripMs: number | null = null
  #connectionCount = 0

  constructor(nodeId: NodeId, ports: ConnectionPorts<L>) {
    this.#nodeId = nodeId
    this.#ports = ports
  }

  /** The first link is in use. A second exists if both sides dialed at the same time. */
  get links(): readonly L[] {
    return this.#links
  }

  /** Without a link, this is the last measurement. */
  get roundTripMs(): number | null {
    return this.#links[0]?.keepalive.roundTripMs ?? this.#lastRoundTripMs
  }

  get isRedialScheduled(): boolean {
    return this.#redial !== null
  }

  /** Null if the peer is neither connected nor being dialed. */
  get status(): LinkStatus | null {
    const reconnectionCount = Math.max(this.#connectionCount - 1, 0)
    const common = { nodeId: this.#nodeId, roundTripMs: this.roundTripMs, reconnectionCount }
    const [link] = this.#links
    if (link?.keepalive.isUnresponsive === true)
      return { ...common, state: 'unresponsive', outageMs: link.keepalive.silentMs }
    if (link !== undefined) return { ...common, state: 'connected', outageMs: 0 }
    if (this.#outageSinceMs === null) return null
    const outageMs = Math.round(this.#ports.clock.monotonicMs() - this.#outageSinceMs)
    return { ...common, state: 'disconnected', outageMs }
  }

  /** Returns the link to send on. Without one, dials the peer. */
  use(): L | undefined {
    this.#activeUntilMs = this.#ports.clock.monotonicMs() + redialBackoff.idleAfterMs
    if (this.#links.length === 0 && this.#redial?.isIdle !== false) this.dial()
    return this.#links[0]
  }

  dial(): void {
    this.#cancelRedial()
    this.#ports.dial()
  }

  onAddressChanged(): void {
    this.#backoffMs = redialBackoff.minMs
    if (this.#redial !== null) this.dial()
  }

  /**
   * The peer has begun the handshake. If that fails, the peer is reported as down at that point.
   */
  onDialResponse(): void {
    this.#loss?.cancelTimer()
  }

  /** Keeps the current outage from being reported as a failure of the peer. */
  dismissLoss(): void {
    this.#loss?.cancelTimer()
    this.#loss = null
    this.#awaitsRefusal = false
  }

  /**
   * `refused` comes from the peer's host or a firewall, and `rejected` from a node. Returns true if
   * the peer will be redialed.
   */
  onDialFailed(failure: 'refused' | 'rejected' | 'other'): boolean {
    this.#reportLoss(failure === 'refused')
    if (this.#links.length > 0) return false
    const { clock, receiver } = this.#ports
    const nowMs = clock.monotonicMs()
    const isIdle = nowMs > this.#activeUntilMs
    if (isIdle && receiver()?.isMember?.(this.#nodeId) !== true) {
      this.#outageSinceMs = null
      return false
    }
    this.#outageSinceMs ??= nowMs
    if (this.#redial !== null) return true
    const activeMs = failure === 'rejected' ? redialBackoff.rejectedMs : this.#backoffMs
    this.#backoffMs = Math.min(this.#backoffMs * 2, redialBackoff.maxMs)
    const atMs = nowMs + (isIdle ? redialBackoff.idleMs : activeMs)
    this.#redial = { isIdle, cancel: clock.wakeAt(atMs, () => this.dial()) }
    return true
  }

  /** Adds an established link, and closes the links that it `replaces`. */
  add(link: L, replaces: (other: L) => boolean): void {
    const isFirst = this.#links.length === 0
    // A peer that dials while the old link is silent has already given up on that link.
    const replaced = this.#links.filter(each => replaces(each) || each.keepalive.isUnresponsive)
    this.#links.push(link)
    this.dismissLoss()
    this.#cancelRedial()
    this.#backoffMs = redialBackoff.minMs
    this.#outageSinceMs = null
    // Simultaneous dials create a second link within the first round trips of the first.
    const isRedial = this.#links[0]?.keepalive.hasCompletedInterval === true
    if (isFirst || isRedial) this.#connectionCount++
    link.keepalive.start()
    for (const each of replaced) this.#ports.close(each)
    if (isRedial) this.#closeSilentLinks()
  }

  /** Removes a link that has closed. */
  remove(link: L): void {
    const index = this.#links.indexOf(link)
    if (index < 0) return
    const { clock } = this.#ports
    const { keepalive } = link
    keepalive.stop()
    this.#lastRoundTripMs = this.roundTripMs
    this.#links.splice(index, 1)
    if (this.#links.length === 0) {
      const nowMs = clock.monotonicMs()
      const downAtMs = nowMs + peerDownTimeoutMs(this.roundTripMs)
      this.#outageSinceMs = nowMs - keepalive.silentMs
      this.#loss = {
        wasSilent: keepalive.isOverdue,
        cancelTimer: clock.wakeAt(downAtMs, () => this.#reportLoss(false)),
      }
      this.dial()
    } else if (index === 0) this.#takeOver(this.#links[0] as L)
  }

  /** Cancels all timers. */
  stop(): void {
    this.dismissLoss()
    this.#cancelRedial()
    this.#cancelComparison()
    for (const { keepalive } of this.#links) keepalive.stop()
  }

  /**
   * A firewall can reset only the peer's end of a link, and drop what this end sends. The keepalive
   * would notice that too late to prevent a failover.
   */
  #closeSilentLinks(): void {
    const { clock, close } = this.#ports
    const probes = this.#links.map(link => ({ link, hasResponse: link.keepalive.probe() }))
    const atMs = clock.monotonicMs() + 2 * peerDownTimeoutMs(this.roundTripMs)
    this.#cancelComparison()
    this.#cancelComparison = clock.wakeAt(atMs, () => {
      const open = probes.filter(({ link }) => this.#links.includes(link))
      const silent = open.filter(({ hasResponse }) => !hasResponse())
      if (silent.length < open.length) for (const { link } of silent.toReversed()) close(link)
    })
  }

  /** Switches to the remaining link. The frames in flight on the broken one are lost. */
  #takeOver(link: L): void {
    // An outage silences both links, and must not look like contact with the peer.
    if (link.keepalive.isUnresponsive) return this.#ports.close(link)
    this.#ports.receiver()?.reachable(this.#nodeId)
  }

  #cancelRedial(): void {
    this.#redial?.cancel()
    this.#redial = null
  }

  #reportLoss(isRefused: boolean): void {
    if (this.#loss === null && !(isRefused && this.#awaitsRefusal)) return
    const wasSilent = this.#loss?.wasSilent ?? true
    this.dismissLoss()
    this.#awaitsRefusal = wasSilent && !isRefused
    this.#ports.receiver()?.gone(this.#nodeId, isRefused, wasSilent)
  }
}
