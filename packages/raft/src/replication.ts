import { nextRunMs, type NodeId, type Offset, type VoterChange } from '@trimaran/common'
import { checkQuorumFactor, observerSessionMs, parkedFetchMaxMs } from './limits.ts'
import { majorityReached } from './majority.ts'
import { appendVoters, votersAfter, changeVotersIfDue, refusalOf } from './membership.ts'
import type { Message, SnapshotId } from './messages.ts'
import type { RaftConfig } from './ports.ts'
import type { Quorum } from './quorum.ts'
import { type Leader, newProgress, type ReplicaProgress } from './roles.ts'
import { becomeResigned } from './transitions.ts'

/**
 * The leader answers fetches, counts what they acknowledge, and moves the high watermark. A fetch that finds nothing new
 * is parked until there are new entries or a new high watermark, or until its time is over.
 */

type FetchRequest = Extract<Message, { kind: 'fetchRequest' }>

export const parkedFetchMs = (config: RaftConfig): number =>
  Math.min(parkedFetchMaxMs, config.fetchTimeoutMs / 4)

/**
 * A leader takes no proposals before its listener knows that it leads. A payload is committed as a whole, but a group
 * of them may be committed in part.
 */
export function propose(q: Quorum, payloads: readonly Uint8Array[]): void {
  const { role } = q
  if (role.kind !== 'leader' || !role.announced) return
  for (const payload of payloads) q.append({ epoch: q.epoch, kind: 'data', payload })
  wakeVoters(q, role)
}

export function onFetchRequest(q: Quorum, from: NodeId, request: FetchRequest): void {
  const { role } = q
  if (role.kind !== 'leader' || request.epoch !== q.epoch) {
    q.send(from, q.notLeader(request.fetchId))
    return
  }
  const replica = noteContact(q, role, from, request.replicaDirectoryId)
  replica.formatVersion = request.formatVersion
  const { fetchId, fetchOffset } = request
  // A replica has one parked fetch at most. The leader cannot tell which of two the replica awaits, so it answers both.
  if (role.parked.get(from)?.fetchId === fetchId) role.parked.delete(from)
  else answerParked(q, role, from)
  const divergence =
    divergenceAtEntryZero(q, from, request) ??
    divergenceInSameEpoch(q, request) ??
    q.log.divergenceOf(fetchOffset, request.lastFetchedEpoch)
  if (divergence !== null) {
    respond(q, from, { fetchId, fetchOffset, outcome: 'diverging', hint: divergence })
    return
  }
  if (needsSnapshot(q, request)) {
    respond(q, from, { fetchId, fetchOffset, outcome: 'snapshot', hint: q.snapshot?.id ?? null })
    return
  }
  noteProgress(q, replica, fetchOffset)
  advanceHighWatermark(q)
  if (q.role !== role) {
    // This fetch has committed the removal of this leader, so it has resigned.
    q.send(from, q.notLeader(fetchId))
    return
  }
  if (changeVotersIfDue(q, role)) wakeVoters(q, role)
  const visibleEnd = visibleEndFor(q, from, replica)
  if (fetchOffset < visibleEnd || request.highWatermark < q.highWatermark) {
    respondEntries(q, from, fetchId, fetchOffset)
  } else {
    // All parked fetches end together, so that an idle leader wakes once for them.
    const periodMs = parkedFetchMs(q.config)
    const deadlineMs = (Math.floor(q.nowMs / periodMs) + 1) * periodMs
    role.parked.set(from, { fetchId, fetchOffset, deadlineMs })
  }
}

/** Any fetch, of entries or of a snapshot, is a sign of life; unknown nodes become observers. */
export function noteContact(
  q: Quorum,
  role: Leader,
  from: NodeId,
  directoryId: string | null,
): ReplicaProgress {
  let replica = role.replicas.get(from)
  if (replica === undefined || (directoryId !== null && replica.directoryId !== directoryId)) {
    if (replica === undefined) makeRoomForObserver(q, role)
    // A replica with a new disk begins at 0: what the lost disk had acknowledged does not count.
    const endOffset = replica?.directoryId === null ? replica.endOffset : 0
    replica = newProgress(from, directoryId, q.nowMs)
    replica.endOffset = endOffset
    role.replicas.set(from, replica)
  }
  replica.hasFetched = true
  replica.lastFetchMs = q.nowMs
  return replica
}

/** A replica cannot fetch while it receives a response, so the progress of that counts as its sign of life. */
export function onPartDelivered(q: Quorum, to: NodeId): void {
  const replica = q.role.kind === 'leader' ? q.role.replicas.get(to) : undefined
  if (replica?.hasFetched) replica.lastFetchMs = q.nowMs
}

/** The high watermark may move when a voter acknowledges and when the leader's own write is durable. */
export function advanceHighWatermark(q: Quorum): void {
  const { role } = q
  if (role.kind !== 'leader') return
  const ends = q.voters.current.map(({ nodeId }) =>
    nodeId === q.nodeId ? q.durableEndOffset : (voterProgress(q, role, nodeId)?.endOffset ?? 0),
  )
  const reached = majorityReached(ends)
  // An entry of an older epoch is not safe just because a majority has it. A node that lacks it, but whose log ends in a
  // later epoch, can still be elected and replace it. Once a majority has an entry of this leader's epoch, no such node
  // can win, and all earlier entries are committed with that one (Raft §5.4.2, figure 8).
  if (reached <= role.epochStartOffset) return
  if (reached <= q.highWatermark) return
  q.setHighWatermark(reached)
  q.hasCaughtUp = true
  if (!role.announced) {
    role.announced = true
    q.out.notice({ kind: 'leading', epoch: q.epoch })
  }
  for (const nodeId of role.parked.keys()) answerParked(q, role, nodeId)
  // A leader that was removed leads until its removal is committed (KIP-853).
  if (!q.isVoter && q.voters.lastChangeOffset < q.highWatermark) becomeResigned(q)
}

/** Begins the change that an operator asks for, unless `refusalOf` objects. */
export function changeVoters(q: Quorum, change: VoterChange): void {
  const { role } = q
  if (role.kind !== 'leader' || refusalOf(q, change) !== null) return
  appendVoters(q, role, votersAfter(q, change))
  wakeVoters(q, role)
}

export function onLeaderTime(q: Quorum): void {
  const { role } = q
  if (role.kind !== 'leader') return
  for (const [nodeId, parked] of role.parked) {
    if (parked.deadlineMs > q.nowMs) break
    answerParked(q, role, nodeId)
  }
  if (q.nowMs >= role.remindsVotersAtMs) remindVoters(q, role)
  if (q.nowMs >= role.checksQuorumAtMs) checkQuorum(q, role)
}

/** An observer gets committed entries only, so it needs one response per entry instead of two, and never truncates. */
function visibleEndFor(q: Quorum, nodeId: NodeId, replica: ReplicaProgress | undefined): Offset {
  return q.voters.has(nodeId, replica?.directoryId ?? null) ? q.log.endOffset : q.highWatermark
}

/** A replica with a voter's id but another directory is not that voter. */
function voterProgress(q: Quorum, role: Leader, nodeId: NodeId): ReplicaProgress | undefined {
  const replica = role.replicas.get(nodeId)
  return replica && q.voters.has(nodeId, replica.directoryId) ? replica : undefined
}

function noteProgress(q: Quorum, replica: ReplicaProgress, fetchOffset: Offset): void {
  replica.downloadingSinceMs = null
  // A repeated or late request must not take the offset back.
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
 * A node that is not a voter may have written entry 0 from its own configuration. That entry has epoch 0 like the true
 * one, so epochs cannot tell them apart. The leader makes the node drop it and fetch the true one.
 */
function divergenceAtEntryZero(q: Quorum, from: NodeId, request: FetchRequest): SnapshotId | null {
  const { fetchOffset, lastFetchedEpoch, highWatermark, replicaDirectoryId } = request
  // A node that has joined a history has dropped its own entry then.
  if (request.history) return null
  if (fetchOffset !== 1 || lastFetchedEpoch !== 0 || highWatermark > 0) return null
  return q.voters.has(from, replicaDirectoryId) ? null : { epoch: 0, endOffset: 0 }
}

/** Voters that have come back from a backup hold an epoch a second time. The two logs share nothing of it. */
function divergenceInSameEpoch(q: Quorum, request: FetchRequest): SnapshotId | null {
  const { lastFetchedEpoch, lastFetchedIncarnationId: theirs } = request
  const own = q.log.incarnationOf(lastFetchedEpoch)
  if (own === null || theirs === null || own === theirs) return null
  const epoch = lastFetchedEpoch - 1
  return q.log.endOffsetForEpoch(epoch) ?? { epoch, endOffset: q.log.startOffset }
}

function needsSnapshot(q: Quorum, { fetchOffset, lastFetchedEpoch }: FetchRequest): boolean {
  return (
    fetchOffset < q.log.startOffset ||
    (q.snapshot !== null && q.log.endOffsetForEpoch(lastFetchedEpoch) === null)
  )
}

function wakeVoters(q: Quorum, role: Leader): void {
  for (const nodeId of q.peers) answerParked(q, role, nodeId)
}

function answerParked(q: Quorum, role: Leader, nodeId: NodeId): void {
  const parked = role.parked.get(nodeId)
  if (parked === undefined) return
  role.parked.delete(nodeId)
  respondEntries(q, nodeId, parked.fetchId, parked.fetchOffset)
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
  const replica = q.role.kind === 'leader' ? q.role.replicas.get(to) : undefined
  const end = visibleEndFor(q, to, replica)
  const entries =
    outcome === 'entries' && fetchOffset < end && fetchOffset >= q.log.startOffset
      ? q.log.read(fetchOffset, end, q.limits.fetchResponseBytesMax)
      : []
  q.send(to, {
    kind: 'fetchResponse',
    fetchId,
    epoch: q.epoch,
    leaderId: q.nodeId,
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
 * A BeginQuorumEpoch may be lost, so the leader repeats it to voters that do not fetch (KIP-595). Voters that have lost
 * their disks get it too: the settings of a quorum that has grown may not name the survivor, so they would never ask it.
 */
function remindVoters(q: Quorum, role: Leader): void {
  const silentMs = q.config.fetchTimeoutMs / 2
  role.remindsVotersAtMs = nextRunMs(q.nowMs, silentMs)
  for (const peer of [...q.peers, ...q.lostPeers]) {
    const replica = role.replicas.get(peer)
    if (replica?.hasFetched && q.nowMs - replica.lastFetchMs < silentMs) continue
    q.send(peer, { kind: 'beginQuorumEpoch', epoch: q.epoch })
  }
}

/**
 * A leader resigns if no majority fetches from it: it can commit nothing, and the followers that still hear it would
 * refuse to elect another. The same timer forgets silent observers.
 */
function checkQuorum(q: Quorum, role: Leader): void {
  const patienceMs = checkQuorumFactor * q.config.fetchTimeoutMs
  const contacts = q.voters.current.map(({ nodeId }) =>
    nodeId === q.nodeId ? q.nowMs : (voterProgress(q, role, nodeId)?.lastFetchMs ?? 0),
  )
  role.checksQuorumAtMs = majorityReached(contacts) + patienceMs
  if (role.checksQuorumAtMs <= q.nowMs) {
    becomeResigned(q)
    return
  }
  for (const replica of role.replicas.values()) {
    if (q.nowMs - replica.lastFetchMs < observerSessionMs) continue
    if (!q.voters.has(replica.nodeId, null)) role.replicas.delete(replica.nodeId)
  }
}

function makeRoomForObserver(q: Quorum, role: Leader): void {
  if (role.replicas.size < q.limits.replicasMax) return
  let oldest: ReplicaProgress | null = null
  for (const replica of role.replicas.values()) {
    if (q.voters.has(replica.nodeId, null)) continue
    if (oldest === null || replica.lastFetchMs < oldest.lastFetchMs) oldest = replica
  }
  if (oldest === null) return
  role.replicas.delete(oldest.nodeId)
  role.parked.delete(oldest.nodeId)
}
