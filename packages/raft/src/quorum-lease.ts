import { type Clock, ClusterError, type LogEvent, type NodeId, type Offset } from '@trimaran/common'
import type { RaftDriver } from './driver.ts'
import { suspicionTimeoutMinMs } from './failure-detector.ts'

/** What a voter reports of the quorum. One that has lost its leader reports −1. */
interface QuorumView {
  readonly leaderId: NodeId
  readonly leaderEpoch: number
  readonly voters: readonly { readonly nodeId: NodeId; readonly logEndOffset: Offset }[]
}
type Voters = readonly { readonly nodeId: NodeId }[]

const retryIntervalMs = 250
/**
 * The lease duration. It is shorter than the minimum time in which the controller can suspect and
 * fence a node after receiving a request from it.
 */
const leaseMs = suspicionTimeoutMinMs - retryIntervalMs
const renewAfterMs = leaseMs / 2
/** Responses to older rounds are ignored. */
const roundsMax = 40
/** An unresponsive voter gets at most a quarter of the requests that `PeerRpc` allows per peer. */
const pendingPerVoterMax = 1024

export interface QuorumLeaseOptions {
  readonly nodeId: NodeId
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly node: { readonly raft: RaftDriver; readonly image: { readonly endOffset: Offset } }
  /** The longest session timeout that any of these voters would apply as the controller. */
  readonly sessionTimeoutMs: (voters: Voters) => number
  /** The quorum counts as lost after a session timeout without a controller, plus this long. */
  readonly reconnectMs: (voters: Voters) => number
  readonly isFastFencingEnabled: (voters: Voters) => boolean
  readonly localView: () => QuorumView
  readonly requestView: (voter: NodeId) => Promise<QuorumView>
}

/** One request to every voter for its view of the quorum, and the responses so far. */
interface Round {
  readonly sentMs: number
  readonly voters: readonly NodeId[]
  readonly views: Map<NodeId, QuorumView>
}

/**
 * A leader lease that confirms that a broker's metadata is current, as Raft's ReadIndex does: a
 * majority of the voters must report the same controller, and this node must have applied that
 * controller's entire log. The lease starts when the requests of a round were sent, because
 * responses can wait in a socket during a process pause. Rounds run only on demand.
 */
export class QuorumLease {
  readonly #options: QuorumLeaseOptions
  readonly #listeners = new Set<() => void>()
  readonly #pendingByVoter = new Map<NodeId, number>()
  readonly #disconnectedAtMs = new Map<NodeId, number>()
  #rounds: Round[] = []
  #confirmedMs = -Infinity
  #requestedMs = -Infinity
  #retriesWithoutController = 0
  #controllerReachedMs = -Infinity
  /**
   * The lease is waived without a quorum, because no other leader can be elected. Kafka's partition
   * leaders also keep serving in that case.
   */
  #isWaived = false
  #cancelRetry: (() => void) | null = null

  constructor(options: QuorumLeaseOptions) {
    this.#options = options
  }

  get isRequired(): boolean {
    const voters = this.#voters
    const isOnlyVoter = voters.length === 1 && voters[0]?.nodeId === this.#options.nodeId
    return !isOnlyVoter && this.#options.isFastFencingEnabled(voters)
  }

  isValid(sinceMs = -Infinity): boolean {
    if (!this.isRequired) return true
    const nowMs = this.#options.clock.monotonicMs()
    this.#requestedMs = Math.max(this.#requestedMs, sinceMs, nowMs - renewAfterMs)
    this.#renewIfRequested()
    return this.#isConfirmedSince(Math.max(sinceMs, nowMs - leaseMs))
  }

  whenValid(timeoutMs: number, sinceMs = -Infinity): Promise<boolean> {
    if (this.isValid(sinceMs)) return Promise.resolve(true)
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    return new Promise(resolve => {
      const settle = (isValid: boolean): void => {
        cancelTimeout()
        this.#listeners.delete(check)
        resolve(isValid)
      }
      const check = (): void => {
        if (this.#isConfirmedSince(Math.max(sinceMs, nowMs - leaseMs))) settle(true)
      }
      const cancelTimeout = clock.wakeAt(nowMs + timeoutMs, () => settle(false))
      this.#listeners.add(check)
    })
  }

  onMetadata(): void {
    this.#confirm()
  }

  peerDisconnected(nodeId: NodeId): void {
    this.#disconnectedAtMs.set(nodeId, this.#options.clock.monotonicMs())
  }

  peerActive(nodeId: NodeId): void {
    this.#disconnectedAtMs.delete(nodeId)
  }

  /** Reads the Raft state directly, because `raft.status` is too expensive for each request. */
  get #voters(): Voters {
    return this.#options.node.raft.core.state.voters.current
  }

  #isConfirmedSince(sinceMs: number): boolean {
    return this.#confirmedMs >= sinceMs || this.#isWaived
  }

  /**
   * A refused connection is no proof of a lost quorum, because a firewall refuses connections too,
   * while the other nodes replace this leader. So the whole session timeout must pass.
   */
  #isQuorumLost(): boolean {
    const { clock, sessionTimeoutMs, reconnectMs } = this.#options
    const voters = this.#voters
    const timeoutMs = sessionTimeoutMs(voters) + reconnectMs(voters)
    // Counting retries instead of time keeps a pause of this process from looking like an outage.
    if (this.#retriesWithoutController * retryIntervalMs >= timeoutMs) return true
    // Rounds run only on demand, so the outage may have begun long before the first one.
    const sinceMs = clock.monotonicMs() - timeoutMs
    const disconnected = voters.filter(
      ({ nodeId }) => (this.#disconnectedAtMs.get(nodeId) ?? Infinity) <= sinceMs,
    )
    return this.#controllerReachedMs <= sinceMs && disconnected.length >= voters.length / 2
  }

  #renewIfRequested(): void {
    if (this.#cancelRetry === null && this.#confirmedMs < this.#requestedMs) this.#startRound()
  }

  #startRound(): void {
    const { clock, nodeId, localView } = this.#options
    const round: Round = {
      sentMs: clock.monotonicMs(),
      voters: this.#voters.map(voter => voter.nodeId),
      views: new Map([[nodeId, localView()]]),
    }
    this.#rounds = [...this.#rounds.slice(-roundsMax), round]
    this.#cancelRetry = clock.wakeAt(round.sentMs + retryIntervalMs, () => this.#retry())
    for (const voter of round.voters) if (voter !== nodeId) void this.#query(voter, round)
  }

  #retry(): void {
    this.#cancelRetry = null
    if (!this.isRequired) return
    this.#retriesWithoutController++
    if (!this.#isWaived && this.#isQuorumLost()) {
      this.#isWaived = true
      this.#options.logEvent('warn', 'serving without a leader lease', {
        hint: 'no controller is reachable; if this node is partitioned, its clients can get outdated offsets',
      })
    }
    this.#startRound()
    if (this.#isWaived) this.#notify()
  }

  async #query(voter: NodeId, round: Round): Promise<void> {
    const pending = this.#pendingByVoter.get(voter) ?? 0
    if (pending >= pendingPerVoterMax) return
    this.#pendingByVoter.set(voter, pending + 1)
    try {
      const view = await this.#options.requestView(voter)
      round.views.set(voter, view)
      if (view.leaderId >= 0) this.#onControllerReached()
    } catch (error) {
      // The next round retries.
      if (!(error instanceof ClusterError)) throw error
    }
    this.#pendingByVoter.set(voter, (this.#pendingByVoter.get(voter) ?? 1) - 1)
    this.#confirm()
  }

  #confirm(): void {
    const { endOffset } = this.#options.node.image
    const round = this.#rounds.findLast(each => readIndexOf(each) <= endOffset)
    if (round === undefined) return
    this.#rounds = this.#rounds.slice(this.#rounds.indexOf(round) + 1)
    this.#confirmedMs = round.sentMs
    this.#onControllerReached()
    this.#cancelRetry?.()
    this.#cancelRetry = null
    this.#renewIfRequested()
    this.#notify()
  }

  #onControllerReached(): void {
    if (this.#isWaived) this.#options.logEvent('info', 'leader lease is required again')
    this.#isWaived = false
    this.#controllerReachedMs = this.#options.clock.monotonicMs()
    this.#retriesWithoutController = 0
  }

  #notify(): void {
    for (const listener of this.#listeners) listener()
  }
}

/** Returns the log end of the controller that a majority follows, or Infinity if there is none. */
function readIndexOf({ voters, views }: Round): Offset {
  for (const [nodeId, leader] of views) {
    if (leader.leaderId !== nodeId) continue
    const supporters = voters.filter(voter => {
      const view = views.get(voter)
      return view?.leaderId === nodeId && view.leaderEpoch === leader.leaderEpoch
    })
    if (supporters.length <= voters.length / 2) continue
    return leader.voters.find(voter => voter.nodeId === nodeId)?.logEndOffset ?? Infinity
  }
  return Infinity
}
