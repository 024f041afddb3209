import { nextRunMs, type NodeId, type Offset, type VoterChange } from '@trimaran/common'
import { checkQuorumFactor, observerSessionMs, fetchWaitMaxMs } from './limits.ts'
import { reachedByMajority } from './majority.ts'
import { appendVoters, votersAfter, changeVotersIfDue, validateVoterChange } from './membership.ts'
import type { Message, SnapshotId } from './messages.ts'
import type { RaftConfig } from './ports.ts'
import type { Quorum } from './quorum.ts'
import { type Leader, newProgress, type ReplicaProgress } from './roles.ts'
import { becomeResigned } from './transitions.ts'

/**
 * The leader's side of replication: it serves fetches, tracks the offsets they acknowledge, and
 * advances the high watermark. A fetch with nothing to return is delayed, as in Kafka's purgatory,
 * until there are new entries or a new high watermark, or until its deadline.
 */

type FetchRequest = Extract<Message, { kind: 'fetchRequest' }>

export const fetchWaitMs = (config: RaftConfig): number =>
  Math.min(fetchWaitMaxMs, config.fetchTimeoutMs / 4)

/**
 * Proposals are ignored until the listener has been notified of leadership. Each payload commits
 * atomically, but a group of payloads may commit partially.
 */
export function propose(q: Quorum, payloads: readonly Uint8Array[]): void {
  const { role } = q
  if (role.kind !== 'leader' || !role.isEpochCommitted) return
  for (const payload of payloads) q.append({ epoch: q.epoch, kind: 'data', payload })
  completeVoterFetches(q, role)
}

export function onFetchRequest(q: Quorum, from: NodeId, request: FetchRequest): void {
  const { role } = q
  if (role.kind !== 'leader' || request.epoch !== q.epoch) {
    q.send(from, q.notLeaderResponse(request.fetchId))
    return
  }
  const replica = recordContact(q, role, from, request.replicaDirectoryId)
  replica.formatVersion = request.formatVersion
  const { fetchId, fetchOffset } = request
  // A replica has at most one delayed fetch. The leader cannot know which of two the replica is
  // waiting for, so it responds to both.
  if (role.delayedFetches.get(from)?.fetchId === fetchId) role.delayedFetches.delete(from)
  else completeDelayedFetch(q, role, from)
  if (respondIfMismatched(q, from, request)) return
  recordProgress(q, replica, fetchOffset)
  advanceHighWatermark(q)
  if (q.role !== role) {
    // This fetch has committed the removal of this leader, so it has resigned.
    q.send(from, q.notLeaderResponse(fetchId))
    return
  }
  if (changeVotersIfDue(q, role)) completeVoterFetches(q, role)
  const visibleEnd = visibleEndFor(q, from, replica)
  if (fetchOffset < visibleEnd || request.highWatermark < q.highWatermark) {
    respondEntries(q, from, fetchId, fetchOffset)
  } else {
    // Align the deadlines, so that an idle leader wakes only once for all delayed fetches.
    const periodMs = fetchWaitMs(q.config)
    const deadlineMs = (Math.floor(q.nowMs / periodMs) + 1) * periodMs
    role.delayedFetches.set(from, { fetchId, fetchOffset, deadlineMs })
  }
}

/** Serves a peer fetch, which acknowledges nothing. */
export function respondFromCommitted(q: Quorum, from: NodeId, request: FetchRequest): void {
  if (!respondIfMismatched(q, from, request))
    respondEntries(q, from, request.fetchId, request.fetchOffset)
}

/** Returns true, and responds, if the replica must first truncate its log or fetch the snapshot. */
function respondIfMismatched(q: Quorum, from: NodeId, request: FetchRequest): boolean {
  const { fetchId, fetchOffset } = request
  const divergence =
    divergenceAtEntryZero(q, from, request) ??
    divergenceInSameEpoch(q, request) ??
    q.log.findDivergence(fetchOffset, request.lastFetchedEpoch)
  if (divergence !== null) {
    respond(q, from, { fetchId, fetchOffset, outcome: 'diverging', hint: divergence })
    return true
  }
  if (needsSnapshot(q, request)) {
    respond(q, from, { fetchId, fetchOffset, outcome: 'snapshot', hint: q.snapshot?.id ?? null })
    return true
  }
  return false
}

/**
 * Records that a replica is alive, on any fetch of entries or a snapshot. Unknown nodes become
 * observers.
 */
export function recordContact(
  q: Quorum,
  role: Leader,
  from: NodeId,
  directoryId: string | null,
): ReplicaProgress {
  let replica = role.replicas.get(from)
  if (replica === undefined || (directoryId !== null && replica.directoryId !== directoryId)) {
    if (replica === undefined) evictObserverIfFull(q, role)
    // A replica with a new disk starts at 0, because the lost disk's acknowledgements no longer
    // count.
    const endOffset = replica?.directoryId === null ? replica.endOffset : 0
    replica = newProgress(from, directoryId, q.nowMs)
    replica.endOffset = endOffset
    role.replicas.set(from, replica)
  }
  replica.hasFetched = true
  replica.lastFetchMs = q.nowMs
  return replica
}

/**
 * A replica cannot fetch while it is receiving a response, so delivery progress counts as contact.
 */
export function onPartDelivered(q: Quorum, to: NodeId): void {
  const replica = q.role.kind === 'leader' ? q.role.replicas.get(to) : undefined
  if (replica?.hasFetched) replica.lastFetchMs = q.nowMs
}

/** Called when a voter acknowledges entries, and when the leader's own write becomes durable. */
export function advanceHighWatermark(q: Quorum): void {
  const { role } = q
  if (role.kind !== 'leader') return
  const ends = q.voters.current.map(({ nodeId }) =>
    nodeId === q.nodeId ? q.durableEndOffset : (voterProgress(q, role, nodeId)?.endOffset ?? 0),
  )
  const reached = reachedByMajority(ends)
  // An entry of an older epoch is not safe just because a majority has it. A node that lacks it,
  // but whose log ends in a later epoch, can still be elected and replace it. Once a majority has
  // an entry of this leader's epoch, no such node can win, and all earlier entries are committed
  // with that one (Raft §5.4.2, figure 8).
  if (reached <= role.epochStartOffset) return
  if (reached <= q.highWatermark) return
  q.setHighWatermark(reached)
  q.hasCaughtUp = true
  if (!role.isEpochCommitted) {
    role.isEpochCommitted = true
    q.outbox.notice({ kind: 'leading', epoch: q.epoch })
  }
  for (const nodeId of role.delayedFetches.keys()) completeDelayedFetch(q, role, nodeId)
  // A leader that was removed leads until its removal is committed (KIP-853).
  if (!q.isVoter && q.voters.lastChangeOffset < q.highWatermark) becomeResigned(q)
}

/** Starts a voter change requested by an operator, if it is allowed. */
export function changeVoters(q: Quorum, change: VoterChange): void {
  const { role } = q
  if (role.kind !== 'leader' || validateVoterChange(q, change) !== null) return
  appendVoters(q, role, votersAfter(q, change))
  completeVoterFetches(q, role)
}

export function onLeaderTimer(q: Quorum): void {
  const { role } = q
  if (role.kind !== 'leader') return
  for (const [nodeId, delayedFetch] of role.delayedFetches) {
    if (delayedFetch.deadlineMs > q.nowMs) break
    completeDelayedFetch(q, role, nodeId)
  }
  if (q.nowMs >= role.beginEpochResendAtMs) resendBeginQuorumEpoch(q, role)
  if (q.nowMs >= role.checkQuorumAtMs) checkQuorum(q, role)
}

/**
 * Returns the offset up to which a replica may fetch. An observer gets committed entries only, so
 * it needs one response per entry instead of two, and never truncates.
 */
function visibleEndFor(q: Quorum, nodeId: NodeId, replica: ReplicaProgress | undefined): Offset {
  return q.voters.has(nodeId, replica?.directoryId ?? null) ? q.log.endOffset : q.highWatermark
}

/**
 * Returns the voter's progress. A replica with the voter's node ID but a different directory ID
 * does not count as that voter.
 */
function voterProgress(q: Quorum, role: Leader, nodeId: NodeId): ReplicaProgress | undefined {
  const replica = role.replicas.get(nodeId)
  return replica && q.voters.has(nodeId, replica.directoryId) ? replica : undefined
}

function recordProgress(q: Quorum, replica: ReplicaProgress, fetchOffset: Offset): void {
  replica.downloadingSinceMs = null
  // A duplicate or delayed request must not move the offset back.
  replica.endOffset = Math.max(replica.endOffset, fetchOffset)
  const visibleEnd = visibleEndFor(q, replica.nodeId, replica)
  if (fetchOffset >= visibleEnd) replica.lastCaughtUpMs = q.nowMs
  else if (fetchOffset >= replica.leaderEndOffsetAtLastFetch) {
    replica.lastCaughtUpMs = Math.max(replica.lastCaughtUpMs, replica.lastProgressMs)
  }
  replica.leaderEndOffsetAtLastFetch = visibleEnd
  replica.lastProgressMs = q.nowMs
}

/**
 * A non-voter may have written entry 0 from its own configuration. That entry has epoch 0 like the
 * real one, so epochs cannot distinguish them. The leader makes the node truncate it and fetch the
 * real one.
 */
function divergenceAtEntryZero(q: Quorum, from: NodeId, request: FetchRequest): SnapshotId | null {
  const { fetchOffset, lastFetchedEpoch, highWatermark, replicaDirectoryId } = request
  // A node with a quorum history ID has joined a bootstrapped quorum, and dropped its own entry
  // then.
  if (request.history) return null
  if (fetchOffset !== 1 || lastFetchedEpoch !== 0 || highWatermark > 0) return null
  return q.voters.has(from, replicaDirectoryId) ? null : { epoch: 0, endOffset: 0 }
}

/**
 * Voters restored from a backup can reuse an epoch number. The two logs then share no entries of
 * that epoch.
 */
function divergenceInSameEpoch(q: Quorum, request: FetchRequest): SnapshotId | null {
  const { lastFetchedEpoch, lastFetchedIncarnationId: followerIncarnationId } = request
  const localIncarnation = q.log.incarnationOf(lastFetchedEpoch)
  if (
    localIncarnation === null ||
    followerIncarnationId === null ||
    localIncarnation === followerIncarnationId
  )
    return null
  const epoch = lastFetchedEpoch - 1
  return q.log.endOffsetForEpoch(epoch) ?? { epoch, endOffset: q.log.startOffset }
}

function needsSnapshot(q: Quorum, { fetchOffset, lastFetchedEpoch }: FetchRequest): boolean {
  return (
    fetchOffset < q.log.startOffset ||
    (q.snapshot !== null && q.log.endOffsetForEpoch(lastFetchedEpoch) === null)
  )
}

function completeVoterFetches(q: Quorum, role: Leader): void {
  for (const nodeId of q.peers) completeDelayedFetch(q, role, nodeId)
}

function completeDelayedFetch(q: Quorum, role: Leader, nodeId: NodeId): void {
  const delayedFetch = role.delayedFetches.get(nodeId)
  if (delayedFetch === undefined) return
  role.delayedFetches.delete(nodeId)
  respondEntries(q, nodeId, delayedFetch.fetchId, delayedFetch.fetchOffset)
}

function respondEntries(q: Quorum, to: NodeId, fetchId: number, fetchOffset: Offset): void {
  respond(q, to, { fetchId, fetchOffset, outcome: 'entries', hint: null })
}

function respond(
  q: Quorum,
  to: NodeId,
  response: {
    readonly fetchId: number
    readonly fetchOffset: Offset
    readonly outcome: 'entries' | 'diverging' | 'snapshot'
    readonly hint: SnapshotId | null
  },
): void {
  const { fetchId, fetchOffset, outcome, hint } = response
  const { role } = q
  const end = role.kind === 'leader' ? visibleEndFor(q, to, role.replicas.get(to)) : q.highWatermark
  const entries =
    outcome === 'entries' && fetchOffset < end && fetchOffset >= q.log.startOffset
      ? q.log.read(fetchOffset, end, q.limits.fetchResponseBytesMax)
      : []
  q.send(to, {
    kind: 'fetchResponse',
    fetchId,
    epoch: q.epoch,
    leaderId: q.leaderId,
    leaderAddress: null,
    outcome,
    highWatermark: q.highWatermark,
    logStartOffset: q.log.startOffset,
    baseOffset: fetchOffset,
    entries,
    hint,
  })
}

/**
 * BeginQuorumEpoch may be lost, so the leader resends it to voters that are not fetching (KIP-595).
 * Voters that lost their disks get it too: if the quorum has grown, their config may not list the
 * leader, so they would never contact it.
 */
function resendBeginQuorumEpoch(q: Quorum, role: Leader): void {
  const intervalMs = q.config.fetchTimeoutMs / 2
  role.beginEpochResendAtMs = nextRunMs(q.nowMs, intervalMs)
  for (const peer of [...q.peers, ...q.lostPeers]) {
    const replica = role.replicas.get(peer)
    if (replica?.hasFetched && q.nowMs - replica.lastFetchMs < intervalMs) continue
    q.send(peer, { kind: 'beginQuorumEpoch', epoch: q.epoch })
  }
}

/**
 * A leader resigns if no majority is fetching from it. It cannot commit anything, and the followers
 * still in contact with it would block a new election. The same timer expires inactive observers.
 */
function checkQuorum(q: Quorum, role: Leader): void {
  const timeoutMs = checkQuorumFactor * q.config.fetchTimeoutMs
  const contacts = q.voters.current.map(({ nodeId }) =>
    nodeId === q.nodeId ? q.nowMs : (voterProgress(q, role, nodeId)?.lastFetchMs ?? 0),
  )
  role.checkQuorumAtMs = reachedByMajority(contacts) + timeoutMs
  if (role.checkQuorumAtMs <= q.nowMs) {
    becomeResigned(q)
    return
  }
  for (const replica of role.replicas.values()) {
    if (q.nowMs - replica.lastFetchMs < observerSessionMs) continue
    if (!q.voters.has(replica.nodeId, null)) role.replicas.delete(replica.nodeId)
  }
}

function evictObserverIfFull(q: Quorum, role: Leader): void {
  if (role.replicas.size < q.limits.replicasMax) return
  let oldest: ReplicaProgress | null = null
  for (const replica of role.replicas.values()) {
    if (q.voters.has(replica.nodeId, null)) continue
    if (oldest === null || replica.lastFetchMs < oldest.lastFetchMs) oldest = replica
  }
  if (oldest !== null) forgetObserver(q, oldest.nodeId)
}

/** An observer that is still running returns with its next fetch. */
export function forgetObserver({ role, voters }: Quorum, nodeId: NodeId): void {
  if (role.kind !== 'leader' || voters.has(nodeId, null)) return
  role.replicas.delete(nodeId)
  role.delayedFetches.delete(nodeId)
}
