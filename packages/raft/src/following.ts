import { backoffMs, type NodeId, type Offset } from '@trimaran/common'
import { keepCommitted } from './history.ts'
import { askLeaderMs, lostRoundBackoffMs } from './limits.ts'
import type { Message, MessageBody, SnapshotId } from './messages.ts'
import type { Quorum } from './quorum.ts'
import { parkedFetchMs } from './replication.ts'
import type { Follower } from './roles.ts'
import { becomeProspective, becomeUnattached } from './transitions.ts'

/**
 * The follower's side, which observers share. A follower sends one fetch at a time, and the next one when the entries
 * of the last response are durable.
 */

type FetchResponse = Extract<Message, { kind: 'fetchResponse' }>

export function onFetchResponse(q: Quorum, from: NodeId, response: FetchResponse): void {
  const { role } = q
  if (role.kind !== 'follower' || from !== role.leaderId || response.epoch !== q.epoch) return
  // On a slow link each parked fetch may be repeated before its response comes. The leader is not silent then.
  if (response.fetchId === role.fetchId - 1 && response.outcome === 'entries')
    role.timesOutAtMs = Math.max(role.timesOutAtMs, q.nowMs + role.patienceMs)
  // A late or repeated response describes the log as it was then, and could cut entries that were fetched since.
  if (response.fetchId !== role.fetchId) return
  if (response.outcome === 'notLeader') {
    // The leader itself says that it does not lead: it has resigned or restarted, and never leads this epoch again.
    if (q.mayStand) becomeProspective(q)
    else becomeUnattached(q)
    return
  }
  noteLeaderAlive(q, role)
  switch (response.outcome) {
    case 'entries':
      appendEntries(q, role, response)
      break
    case 'diverging':
      truncateDiverging(q, role, response.hint)
      break
    case 'snapshot':
      beginDownload(q, role, response.hint)
      break
  }
}

/** The leader has answered, so it is alive and the next request is due. */
export function noteLeaderAlive(q: Quorum, role: Follower): void {
  q.losses = 0
  q.hasHeardLeader = true
  role.hasFetched = true
  role.timesOutAtMs = q.nowMs + role.patienceMs
  role.fetchesAtMs = q.nowMs
}

/** A response that needs long on a slow link is not asked for again, and its leader is not silent. */
export function onPartReceived(q: Quorum, from: NodeId): void {
  const { role } = q
  if (role.kind !== 'follower' || from !== role.leaderId) return
  role.timesOutAtMs = Math.max(role.timesOutAtMs, q.nowMs + role.patienceMs)
  role.fetchesAtMs = Math.max(role.fetchesAtMs, q.nowMs + role.patienceMs - parkedFetchMs(q.config))
}

/** Sends the request that is due, at the end of each step. */
export function fetchIfDue(q: Quorum): void {
  const { role } = q
  if (role.kind === 'unattached') {
    if (q.nowMs >= role.asksAtMs) askWhoLeads(q)
    return
  }
  if (role.kind !== 'follower' || q.nowMs < role.fetchesAtMs) return
  role.fetchId = q.nextFetchId()
  role.fetchesAtMs = q.nowMs + fetchRetryMs(q)
  if (role.download === null) {
    q.sendWhenDurable(role.leaderId, fetchRequest(q, role.fetchId, q.highWatermark))
    return
  }
  q.send(role.leaderId, {
    kind: 'fetchSnapshotRequest',
    fetchId: role.fetchId,
    epoch: q.epoch,
    snapshotId: role.download.id,
    position: role.download.position,
  })
}

/**
 * When to repeat a fetch that got no response. A response may take the parking time and the way back, and a lost one
 * must not cost the whole fetch timeout.
 */
const fetchRetryMs = (q: Quorum): number =>
  Math.min(2 * parkedFetchMs(q.config), q.config.fetchTimeoutMs / 2)

function appendEntries(q: Quorum, role: Follower, response: FetchResponse): void {
  const { baseOffset, entries } = response
  if (baseOffset !== q.log.endOffset || !epochsFit(q, entries)) {
    retryLater(q, role)
    return
  }
  for (const entry of entries) q.append(entry)
  const highWatermark = Math.min(response.highWatermark, q.log.endOffset)
  // A new leader may still have a lower high watermark than this node.
  if (highWatermark > q.highWatermark) q.setHighWatermark(highWatermark)
  // A leader knows what is committed once that includes an entry of its own epoch.
  q.hasCaughtUp ||=
    q.highWatermark >= response.highWatermark && q.log.epochBefore(q.highWatermark) === q.epoch
}

function epochsFit(q: Quorum, entries: FetchResponse['entries']): boolean {
  let epoch = q.log.lastEpoch
  for (const entry of entries) {
    if (entry.epoch < epoch || entry.epoch > q.epoch) return false
    epoch = entry.epoch
  }
  return true
}

/**
 * Cuts off entries that the leader does not have. `hint` is the leader's latest epoch up to this log's last one, with its
 * end. If this log has the epochs 1 1 2 2 and the leader's 1 1 1 3, the hint is "epoch 1 ends at 3". Here that epoch ends
 * at 2, so the follower truncates to 2 and fetches again. It may take several such rounds until the logs agree (KIP-595).
 */
function truncateDiverging(q: Quorum, role: Follower, hint: SnapshotId | null): void {
  const target = hint === null ? q.log.endOffset : q.log.sharedEnd(hint)
  const isInSnapshot = hint !== null && q.log.endOffsetForEpoch(hint.epoch) === null
  if (isInSnapshot) keepCommitted(q, role.leaderId)
  else if (target >= q.log.endOffset) retryLater(q, role)
  else if (target < q.committedOffset) keepCommitted(q, role.leaderId)
  else q.truncate(target)
}

function beginDownload(q: Quorum, role: Follower, id: SnapshotId | null): void {
  if (id === null) retryLater(q, role)
  // The snapshot ends among this log's committed entries, with an epoch that none of them has.
  else if (id.endOffset <= q.committedOffset && id.epoch > q.log.lastEpoch)
    keepCommitted(q, role.leaderId)
  else if (id.endOffset > q.highWatermark) role.download = { id, chunks: [], position: 0 }
  else retryLater(q, role)
}

/**
 * After a response that makes no sense the follower waits, so that it does not repeat the request at the speed of the
 * network.
 */
function retryLater(q: Quorum, role: Follower): void {
  role.fetchesAtMs = q.nowMs + q.random.between(lostRoundBackoffMs.min, lostRoundBackoffMs.max)
}

/** An observer that knows no leader asks the nodes that it knows, one after the other and less and less often. */
function askWhoLeads(q: Quorum): void {
  const { role } = q
  if (role.kind !== 'unattached') return
  const { bootstrapNodeIds, bootstrapVoters } = q.config
  const known = new Set([
    ...q.peers,
    ...bootstrapNodeIds,
    ...bootstrapVoters.map(voter => voter.nodeId),
  ])
  known.delete(q.nodeId)
  if (known.size === 0) for (const nodeId of q.linked) known.add(nodeId)
  const to = [...known][role.asked % Math.max(1, known.size)]
  const once = q.random.between(askLeaderMs.min, askLeaderMs.max)
  const rounds = Math.floor(role.asked / Math.max(1, known.size))
  role.asksAtMs = q.nowMs + backoffMs(once, rounds, q.config.electionBackoffMaxMs)
  role.asked++
  // A leader answers a fetch at once if its high watermark is −1.
  if (to !== undefined) q.sendWhenDurable(to, fetchRequest(q, q.nextFetchId(), -1))
}

function fetchRequest(q: Quorum, fetchId: number, highWatermark: Offset): MessageBody {
  return {
    kind: 'fetchRequest',
    fetchId,
    epoch: q.epoch,
    replicaDirectoryId: q.directoryId,
    fetchOffset: q.log.endOffset,
    lastFetchedEpoch: q.log.lastEpoch,
    lastFetchedIncarnationId: q.log.incarnationOf(q.log.lastEpoch),
    formatVersion: q.config.formatVersion,
    highWatermark,
  }
}
