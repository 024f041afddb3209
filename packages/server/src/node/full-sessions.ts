import { type Clock, ClusterError, type NodeId } from '@trimaran/common'

const retryIntervalMs = 250

/** What one voter knows about the brokers that need a full session. */
interface SessionReport {
  readonly requestedBy: readonly NodeId[]
  /** If not null, the voter knows only about these nodes, and any other may need one too. */
  readonly knownNodes: readonly NodeId[] | null
}

interface FullSessionPorts {
  readonly nodeId: NodeId
  readonly clock: Clock
  readonly sessionTimeoutMs: number
  readonly voterIds: () => readonly NodeId[]
  /** False if no broker takes a lease, so that none can need a full session. */
  readonly isEnabled: () => boolean
  readonly requestReport: (voter: NodeId) => Promise<SessionReport>
  /** Called when a new controller has the reports of a majority. */
  readonly onReported: () => void
}

/**
 * Tracks the brokers that may have acknowledged acks=1 records which their successors lack. They
 * keep their leaderships until their session expires, as on Kafka.
 *
 * A broker's request reaches the controller and a majority of the voters, but not necessarily the
 * next controller. That one therefore collects the reports of a majority before it fences early.
 */
export class FullSessions {
  readonly #ports: FullSessionPorts
  readonly #requested = new Set<NodeId>()
  /** By voter. Null unless this node leads the quorum. */
  #reports: Map<NodeId, SessionReport> | null = null
  #hasMajority = false
  /** The requests in each voter's latest report. They remain valid during a refresh. */
  readonly #inherited = new Map<NodeId, readonly NodeId[]>()
  #leaderId: NodeId | null = null
  #quorumContactMs = -Infinity
  /** When this node last reached a quorum after its startup or a long outage. */
  #recoveredMs = -Infinity
  readonly #seenSinceRecovery = new Set<NodeId>()

  constructor(ports: FullSessionPorts) {
    this.#ports = ports
  }

  get isRequestedByAny(): boolean {
    return this.#requested.size > 0
  }

  isRequestedBy(brokerId: NodeId): boolean {
    return this.#requested.has(brokerId)
  }

  /** A broker that `hasContacted` this controller has sent any request of its own first. */
  isNeededBy(brokerId: NodeId, hasContacted: boolean): 'yes' | 'no' | 'unknown' {
    if (this.isRequestedBy(brokerId)) return 'yes'
    if (this.#reports === null) return 'no'
    if (hasContacted) return this.#hasMajority ? 'no' : 'unknown'
    if ([...this.#inherited.values()].some(ids => ids.includes(brokerId))) return 'yes'
    const reports = [...this.#reports.values()]
    const isKnown = reports.every(({ knownNodes }) => knownNodes?.includes(brokerId) ?? true)
    return this.#hasMajority && isKnown ? 'no' : 'unknown'
  }

  /**
   * A restarted voter has forgotten the requests, and brokers serve without one in a long quorum
   * loss. After either, a broker is unknown until it is seen again or its session has expired.
   */
  report(): SessionReport {
    const { clock, sessionTimeoutMs } = this.#ports
    const sinceMs = clock.monotonicMs() - sessionTimeoutMs
    const requestedBy = [...this.#requested]
    if (this.#quorumContactMs <= sinceMs) return { requestedBy, knownNodes: [] }
    const isRecent = this.#recoveredMs > sinceMs
    return { requestedBy, knownNodes: isRecent ? [...this.#seenSinceRecovery] : null }
  }

  onRequest(brokerId: NodeId, isNeeded: boolean): void {
    if (isNeeded) this.#requested.add(brokerId)
    else this.#requested.delete(brokerId)
  }

  onPeerActivity(peer: NodeId, nowMs: number): void {
    if (this.#leaderId === peer || this.#leaderId === this.#ports.nodeId) {
      if (nowMs - this.#quorumContactMs >= this.#ports.sessionTimeoutMs) {
        this.#recoveredMs = nowMs
        this.#seenSinceRecovery.clear()
      }
      this.#quorumContactMs = nowMs
    }
    this.#seenSinceRecovery.add(peer)
  }

  /** The reports arrive while a new leader commits its first entry, so they delay no failover. */
  onLeaderChanged(leaderId: NodeId | null): void {
    this.#leaderId = leaderId
    this.#inherited.clear()
    this.refresh()
  }

  /**
   * Suspends early fencing until a majority has responded again. A controller that has lost its own
   * connections would otherwise append changes that commit after the outage, by when their targets
   * may have acknowledged records without a lease.
   */
  refresh(): void {
    const { nodeId, isEnabled, voterIds } = this.#ports
    this.#reports = null
    this.#hasMajority = false
    if (this.#leaderId !== nodeId || !isEnabled()) return
    const reports = (this.#reports = new Map())
    for (const voter of voterIds()) void this.#collect(voter, reports)
  }

  async #collect(voter: NodeId, reports: Map<NodeId, SessionReport>): Promise<void> {
    const { clock, requestReport, voterIds, onReported } = this.#ports
    const isWaiting = (): boolean => this.#reports === reports && !this.#hasMajority
    if (!isWaiting()) return
    try {
      const report = await requestReport(voter)
      if (!isWaiting()) return
      reports.set(voter, report)
      this.#inherited.set(voter, report.requestedBy)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      clock.wakeAt(clock.monotonicMs() + retryIntervalMs, () => void this.#collect(voter, reports))
    }
    if (!isWaiting() || reports.size <= voterIds().length / 2) return
    this.#hasMajority = true
    // The node's clock routes an error to its fail-stop handler.
    clock.wakeAt(clock.monotonicMs(), onReported)
  }
}
