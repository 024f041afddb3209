import { assert, type NodeId, type Offset } from '@trimaran/common'
import { checkQuorumFactor, successorBackoffMs } from './limits.ts'
import type { Quorum } from './quorum.ts'
import { newProgress } from './roles.ts'
import { encodeLeaderChange } from './voters.ts'

/** Role transitions, with the actions taken on entering each role. */

export function becomeUnattached(q: Quorum, electionInMs: number = q.electionTimeoutMs()): void {
  const mayRun = q.mayStartElection && !q.isStopping
  q.become({
    kind: 'unattached',
    electionAtMs: mayRun ? q.nowMs + electionInMs : Infinity,
    leaderQueryAtMs: q.mayStartElection ? Infinity : q.nowMs,
    leaderQueryCount: 0,
  })
}

/**
 * The follower fetches at the end of this step, since a leader sends entries only in response to a
 * fetch.
 */
export function becomeFollower(q: Quorum, leaderId: NodeId): void {
  assert(leaderId !== q.nodeId, 'a node must not follow itself')
  assert(q.leaderOfEpoch === null || q.leaderOfEpoch === leaderId, 'two leaders in the same epoch')
  if (q.leaderOfEpoch === null) q.peerFetch.reset(q.nowMs)
  q.leaderOfEpoch = leaderId
  const { fetchTimeoutMs, suspicionTimeoutMs = 0 } = q.config
  const jitterMs = q.random.between(0, Math.floor(fetchTimeoutMs / 8))
  const timeoutMs = fetchTimeoutMs + suspicionTimeoutMs + jitterMs
  // The connection to the leader is down, but other voters may still reach it. Retry the pre-vote
  // soon, with backoff.
  const linkIsBroken = q.unreachable.has(leaderId)
  const timesOutInMs = linkIsBroken ? q.backoffMs() : timeoutMs
  if (linkIsBroken) q.lostElectionCount++
  q.become({
    kind: 'follower',
    leaderId,
    hasFetched: false,
    timeoutMs,
    timesOutAtMs: q.nowMs + timesOutInMs,
    nextFetchAtMs: q.nowMs,
    fetchId: 0,
    download: null,
  })
}

/**
 * Pre-vote (KIP-996): nothing is persisted and the epoch is not incremented until a majority grants
 * the pre-vote.
 */
export function becomeProspective(q: Quorum): void {
  // A node that is loading a snapshot could not act as leader until it has finished.
  if (!q.mayStartElection || q.isStopping || q.snapshotLoad !== null) {
    becomeUnattached(q)
    return
  }
  if (q.nowMs < q.restoreDeadlineMs && !q.hasContactedLeader)
    return becomeUnattached(q, q.restoreDeadlineMs - q.nowMs)
  q.become({
    kind: 'prospective',
    leaderId: q.leaderId,
    granted: new Set([q.nodeId]),
    rejected: new Set(),
    startedAtMs: q.nowMs,
    deferral: 'none',
    roundEndsAtMs: q.nowMs + q.electionTimeoutMs(),
  })
  for (const peer of q.peers) requestVote(q, peer)
  if (q.majority === 1 && q.isVoter) becomeCandidate(q)
}

/** The candidate's vote for itself counts once it is durable, like any other vote. */
export function becomeCandidate(q: Quorum): void {
  q.setEpoch(q.epoch + 1)
  q.voteFor(q.nodeId)
  q.become({
    kind: 'candidate',
    granted: new Set(),
    rejected: new Set(),
    roundEndsAtMs: q.nowMs + q.electionTimeoutMs(),
  })
  for (const peer of q.peers) requestVote(q, peer)
}

export function requestVote(q: Quorum, peer: NodeId): void {
  const preVote = q.role.kind === 'prospective'
  const message = {
    kind: 'voteRequest',
    epoch: q.epoch,
    preVote,
    candidateDirectoryId: q.directoryId,
    lastEpoch: q.log.lastEpoch,
    endOffset: q.log.endOffset,
  } as const
  if (preVote) q.send(peer, message)
  else q.sendWhenDurable(peer, message)
}

export function becomeLeader(q: Quorum): void {
  q.markLed()
  q.lostElectionCount = 0
  const epochStartOffset = q.log.endOffset
  const others = q.voters.current.filter(voter => voter.nodeId !== q.nodeId)
  const replicas = new Map(
    others.map(({ nodeId, directoryId }) => [nodeId, newProgress(nodeId, directoryId, q.nowMs)]),
  )
  q.become({
    kind: 'leader',
    epoch: q.epoch,
    epochStartOffset,
    isEpochCommitted: false,
    replicas,
    delayedFetches: new Map(),
    checkQuorumAtMs: q.nowMs + checkQuorumFactor * q.config.fetchTimeoutMs,
    beginEpochResendAtMs: q.nowMs + q.config.fetchTimeoutMs / 2,
  })
  // Entries of older epochs commit only together with one of this epoch, so the leader appends one
  // immediately.
  const { nodeId: leaderId, incarnationId, bootstrapHistoryId } = q.config
  // The history ID identifies one bootstrap of the quorum, so only the first leader chooses it.
  const history = q.history ?? q.log.proposedHistory ?? bootstrapHistoryId
  const payload = encodeLeaderChange({ leaderId, history, incarnationId })
  q.append({ epoch: q.epoch, kind: 'leaderChange', payload })
  for (const peer of q.peers) q.send(peer, { kind: 'beginQuorumEpoch', epoch: q.epoch })
}

/**
 * The voters with the longest logs are named first as successors, because they are the most likely
 * to win.
 */
export function becomeResigned(q: Quorum): void {
  const { role } = q
  assert(role.kind === 'leader', 'cannot resign: this node is not the leader')
  const endOffsetOf = (nodeId: NodeId): Offset => role.replicas.get(nodeId)?.endOffset ?? 0
  const preferredSuccessors = [...q.peers].sort((a, b) => endOffsetOf(b) - endOffsetOf(a))
  for (const peer of q.peers) {
    q.send(peer, { kind: 'endQuorumEpoch', epoch: q.epoch, preferredSuccessors })
  }
  q.become({
    kind: 'resigned',
    electionAtMs: q.isStopping ? Infinity : q.nowMs + q.electionTimeoutMs(),
  })
}

/**
 * The leader has resigned, so its first preferred successor becomes a candidate immediately,
 * without a pre-vote. The others wait according to their rank.
 */
export function scheduleSuccessorElection(q: Quorum, preferredSuccessors: readonly NodeId[]): void {
  const successorIndex = preferredSuccessors.indexOf(q.nodeId)
  if (successorIndex === 0 && q.isVoter && !q.isStopping && q.snapshotLoad === null) {
    becomeCandidate(q)
    return
  }
  const rank = successorIndex < 0 ? preferredSuccessors.length : successorIndex
  becomeUnattached(q, rank * successorBackoffMs + q.random.between(0, successorBackoffMs))
}
