import { unreachable } from '@trimaran/common'
import type { NodeId, Random, VoterChange, VoterChangeError } from '@trimaran/common'
import type { Effects, Input } from './effects.ts'
import {
  countVotes,
  onElectionTimer,
  onEndQuorumEpoch,
  onPeerDisconnected,
  onPeerLost,
  onPeerReachable,
  onVoteRequest,
  onVoteResponse,
  resendTo,
} from './election.ts'
import { fetchIfDue, onFetchResponse, onPartReceived } from './follower.ts'
import {
  acceptMessage,
  checkStore,
  isBootstrapping,
  withdrawToKeepCommitted,
  onDnsLookupPending,
  onPeerOfOtherCluster,
} from './history.ts'
import { startupElectionDelayMs, defaultLimits, type Limits } from './limits.ts'
import { validateVoterChange } from './membership.ts'
import type { Message } from './messages.ts'
import {
  fetchFromPeerIfDue,
  handlePeerFetch,
  peerFetchDeadlineMs,
  postponePeerFetch,
} from './peer-fetch.ts'
import type { DurableState, RaftConfig } from './ports.ts'
import { Quorum } from './quorum.ts'
import {
  advanceHighWatermark,
  changeVoters,
  forgetObserver,
  onFetchRequest,
  onLeaderTimer,
  onPartDelivered,
  propose,
} from './replication.ts'
import { onFetchSnapshotRequest, onFetchSnapshotResponse, saveSnapshot } from './snapshot.ts'
import { becomeFollower, becomeResigned, becomeUnattached } from './transitions.ts'
import { encodeVoters } from './voters.ts'

/**
 * The Raft state machine as a pure core: `step` takes one input and returns its effects, with no
 * access to a clock, disk or network. This file only dispatches. The rules are in `election.ts`,
 * `replication.ts`, `follower.ts`, `peer-fetch.ts`, `membership.ts`, `history.ts` and
 * `snapshot.ts`.
 *
 * The terminology is that of KRaft, Kafka's variant of Raft. An epoch is Raft's term, and the high
 * watermark is the offset after the last committed entry. Voters elect the leader and count toward
 * a majority, while observers only replicate the log. The leader never pushes entries: followers
 * fetch them, and a fetch offset acknowledges all entries below it.
 *
 * Two concepts are not in KRaft. A quorum history is one bootstrap of the quorum and everything
 * committed since. A node that finds its history in conflict with the leader's withdraws: it stops
 * taking part in the quorum until it is restarted.
 */
export class Raft {
  readonly #q: Quorum

  constructor(options: {
    readonly config: RaftConfig
    readonly durable: DurableState
    readonly random: Random
    readonly limits?: Limits
  }) {
    const { limits = defaultLimits } = options
    this.#q = new Quorum({ ...options, limits })
  }

  /**
   * True if this node accepts proposals: it is the leader, and an entry of its epoch is committed.
   */
  get isActiveLeader(): boolean {
    const { role } = this.#q
    return role.kind === 'leader' && role.isEpochCommitted
  }

  /** Returns why this voter change cannot start now, or null if it can. */
  validateVoterChange(change: VoterChange, nowMs: number): VoterChangeError | null {
    this.#q.nowMs = nowMs
    return validateVoterChange(this.#q, change)
  }

  /** Callers may read the state, but only `step` may change it. */
  get state(): Quorum {
    return this.#q
  }

  step(input: Input, nowMs: number): Effects {
    const q = this.#q
    q.nowMs = nowMs
    this.#dispatch(input)
    // Timers are checked after the input, so that a message that waited while the process was
    // paused still counts.
    onElectionTimer(q)
    onLeaderTimer(q)
    fetchIfDue(q)
    fetchFromPeerIfDue(q)
    return q.takeEffects()
  }

  /** The monotonic time by which `step` must next be called; Infinity if no timer is running. */
  get deadlineMs(): number {
    const { role } = this.#q
    switch (role.kind) {
      case 'unattached':
        return Math.min(role.electionAtMs, role.leaderQueryAtMs)
      case 'follower':
        return Math.min(role.timesOutAtMs, role.nextFetchAtMs, peerFetchDeadlineMs(this.#q))
      case 'prospective':
      case 'candidate':
        return role.roundEndsAtMs
      case 'leader': {
        const soonest = Math.min(role.checkQuorumAtMs, role.beginEpochResendAtMs)
        // The first delayed fetch has the earliest deadline.
        for (const delayedFetch of role.delayedFetches.values())
          return Math.min(soonest, delayedFetch.deadlineMs)
        return soonest
      }
      case 'resigned':
        return role.electionAtMs
    }
  }

  describe(): string {
    const q = this.#q
    const leader = q.leaderId === null ? '-' : String(q.leaderId)
    const vote = q.votedFor === null ? '-' : String(q.votedFor)
    return (
      `${q.role.kind === 'leader' ? '*' : ' '}${q.nodeId} ${q.role.kind} epoch=${q.epoch} leader=${leader} vote=${vote} ` +
      `log=[${q.log.startOffset},${q.log.endOffset}) durable=${q.durableEndOffset} hw=${q.highWatermark}`
    )
  }

  #dispatch(input: Input): void {
    const q = this.#q
    switch (input.kind) {
      case 'start':
        start(q)
        break
      case 'message':
        onMessage(q, input.from, input.message)
        break
      case 'propose':
        propose(q, input.payloads)
        break
      case 'changeVoters':
        changeVoters(q, input.change)
        break
      case 'forgetObserver':
        forgetObserver(q, input.nodeId)
        break
      case 'persisted':
        q.markPersisted(input.writeId)
        countVotes(q)
        advanceHighWatermark(q)
        break
      case 'peerDisconnected':
        onPeerDisconnected(q, input.nodeId)
        break
      case 'peerUnresponsive':
        onPeerLost(q, input.nodeId)
        break
      case 'peerReachable':
        onPeerReachable(q, input.nodeId)
        break
      case 'peerOfOtherCluster':
        onPeerOfOtherCluster(q, input.nodeId)
        break
      case 'dnsLookupPending':
        onDnsLookupPending(q, input.nodeId)
        break
      case 'partReceived':
        onPartReceived(q, input.nodeId)
        postponePeerFetch(q, input.nodeId)
        break
      case 'partDelivered':
        onPartDelivered(q, input.nodeId)
        break
      case 'saveSnapshot':
        saveSnapshot(q, input.state, input.endOffset)
        break
      case 'beginSnapshotLoad':
        q.snapshotLoad = { backlogBytes: 0 }
        break
      case 'endSnapshotLoad':
        endSnapshotLoad(q)
        break
      case 'resign':
        q.isStopping = true
        if (q.role.kind === 'leader') becomeResigned(q)
        else if (q.role.kind !== 'follower' && q.withdrawal === null) becomeUnattached(q)
        break
      case 'deadline':
        break
      default:
        unreachable(input)
    }
  }
}

function start(q: Quorum): void {
  const { bootstrapVoters, nodeId, bootstrapDelayMs } = q.config
  checkStore(q)
  if (q.snapshot !== null) q.outbox.notice({ kind: 'snapshotLoaded', snapshot: q.snapshot })
  // The configured voters of a new cluster all write the same entry 0, so that their logs name
  // voters before any election.
  const isNew = q.log.endOffset === 0 && q.history === null && !q.hasRenewedDirectoryId
  if (isNew && bootstrapVoters.some(voter => voter.nodeId === nodeId)) {
    const voters = bootstrapVoters.map(voter => ({ directoryId: null, ...voter }))
    q.append({ epoch: 0, kind: 'voters', payload: encodeVoters({ voters, lost: [] }) })
  }
  q.bootstrapDeadlineMs = q.nowMs + q.limits.bootstrapWaitMs
  q.restoreDeadlineMs = q.nowMs + (q.config.restoreDelayMs ?? 0)
  const delayMs = isBootstrapping(q) && q.peers.length === 0 ? bootstrapDelayMs : 0
  // A sole voter has no leader to discover and cannot split a vote.
  const isSoleVoter = q.isVoter && q.peers.length === 0 && q.lostPeers.length === 0
  const waitMsMax = isSoleVoter ? startupElectionDelayMs.min : startupElectionDelayMs.max
  // Even a previous leader starts unattached. It may have sent entries that it lost in the crash,
  // and continuing to lead would write different entries with the same epoch and offsets.
  becomeUnattached(q, q.random.between(startupElectionDelayMs.min, waitMsMax) + delayMs)
}

/**
 * Elections are postponed while a snapshot loads, so start a pending one soon instead of waiting
 * for another election timeout.
 */
function endSnapshotLoad(q: Quorum): void {
  q.snapshotLoad = null
  const { role } = q
  if (role.kind !== 'unattached' || role.electionAtMs === Infinity) return
  const soonMs = q.nowMs + q.random.between(startupElectionDelayMs.min, startupElectionDelayMs.max)
  role.electionAtMs = Math.min(role.electionAtMs, soonMs)
}

function onMessage(q: Quorum, from: NodeId, message: Message): void {
  q.unreachable.delete(from)
  if (!acceptMessage(q, from, message)) return
  if (handlePeerFetch(q, from, message)) return
  adoptEpoch(q, from, message)
  if (q.withdrawal !== null) return
  switch (message.kind) {
    case 'history':
      resendTo(q, from)
      break
    case 'voteRequest':
      onVoteRequest(q, from, message)
      break
    case 'voteResponse':
      onVoteResponse(q, from, message)
      break
    case 'beginQuorumEpoch':
      // `adoptEpoch` has handled a current leader. A stale leader gets the newer epoch from this
      // response.
      if (message.epoch < q.epoch) q.send(from, q.notLeaderResponse(0))
      break
    case 'endQuorumEpoch':
      if (message.epoch < q.epoch) q.send(from, q.notLeaderResponse(0))
      else onEndQuorumEpoch(q, from, message)
      break
    case 'fetchRequest':
      onFetchRequest(q, from, message)
      break
    case 'fetchResponse':
      onFetchResponse(q, from, message)
      break
    case 'fetchSnapshotRequest':
      onFetchSnapshotRequest(q, from, message)
      break
    case 'fetchSnapshotResponse':
      onFetchSnapshotResponse(q, from, message)
      break
    default:
      unreachable(message)
  }
}

/**
 * Runs before any message is handled. A newer epoch ends this node's current role, and a node
 * without a leader follows the one that the message names.
 */
function adoptEpoch(q: Quorum, from: NodeId, message: Message): void {
  const leaderId = leaderNamedBy(from, message)
  const otherLeaderId = leaderId === q.nodeId ? null : leaderId
  if (message.epoch > q.epoch) {
    q.setEpoch(message.epoch)
    if (otherLeaderId === null) becomeUnattached(q)
    else becomeFollower(q, otherLeaderId)
  } else if (message.epoch === q.epoch && otherLeaderId !== null && hasNoLeader(q)) {
    // An epoch can have a second leader only if voters were restored from backups that predate the
    // first.
    if ((q.leaderOfEpoch ?? otherLeaderId) === otherLeaderId) becomeFollower(q, otherLeaderId)
    else withdrawToKeepCommitted(q, otherLeaderId)
  }
}

function leaderNamedBy(from: NodeId, message: Message): NodeId | null {
  switch (message.kind) {
    case 'beginQuorumEpoch':
      return from
    case 'history':
    case 'voteResponse':
    case 'fetchResponse':
    case 'fetchSnapshotResponse':
      return message.leaderId
    case 'voteRequest':
    case 'endQuorumEpoch':
    case 'fetchRequest':
    case 'fetchSnapshotRequest':
      return null
  }
}

function hasNoLeader({ role }: Quorum): boolean {
  return role.kind === 'unattached' || role.kind === 'prospective' || role.kind === 'candidate'
}
