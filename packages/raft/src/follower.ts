import { backoffMs, type NodeId, type Offset } from '@trimaran/common'
import { withdrawToKeepCommitted } from './history.ts'
import { entryOverheadBytes, leaderQueryBackoffMs, lostElectionBackoffMs } from './limits.ts'
import type { Message, MessageBody, SnapshotId } from './messages.ts'
import type { Quorum } from './quorum.ts'
import { fetchWaitMs } from './replication.ts'
import type { Follower, SnapshotDownload } from './roles.ts'
import { becomeProspective, becomeUnattached } from './transitions.ts'

/**
 * The follower's side of replication, which observers also use. A follower sends one fetch at a
 * time, and sends the next once the entries of the last response are durable. If the leader lacks
 * entries that the follower knows to be committed, the follower withdraws: it keeps its log and
 * stops taking part in the quorum.
 */

type FetchResponse = Extract<Message, { kind: 'fetchResponse' }>

export function onFetchResponse(q: Quorum, from: NodeId, response: FetchResponse): void {
  const { role } = q
  if (role.kind !== 'follower' || from !== role.leaderId || response.epoch !== q.epoch) return
  // On a slow link, a fetch that the leader has delayed (long poll) may be retried before its
  // response arrives. The late response still shows that the leader is alive.
  if (response.fetchId === role.fetchId - 1 && response.outcome === 'entries')
    role.timesOutAtMs = Math.max(role.timesOutAtMs, q.nowMs + role.timeoutMs)
  // A stale or duplicate response describes an earlier state of the log, and could truncate entries
  // fetched since.
  if (response.fetchId !== role.fetchId) return
  if (response.outcome === 'notLeader') {
    // The leader has resigned or restarted, and will never lead this epoch again.
    if (q.mayStartElection) becomeProspective(q)
    else becomeUnattached(q)
    return
  }
  recordLeaderContact(q, role)
  switch (response.outcome) {
    case 'entries':
      if (!appendFetched(q, response)) retryLater(q, role)
      break
    case 'diverging':
      truncateDiverging(q, role, response.hint)
      break
    case 'snapshot':
      startSnapshotDownload(q, role, response.hint)
      break
  }
}

/**
 * Handles any response from the leader: resets the fetch timeout and schedules the next request.
 */
export function recordLeaderContact(q: Quorum, role: Follower): void {
  q.lostElectionCount = 0
  q.hasContactedLeader = true
  q.peerFetch.reset(q.nowMs)
  role.hasFetched = true
  role.timesOutAtMs = q.nowMs + role.timeoutMs
  role.nextFetchAtMs = q.nowMs
}

/**
 * While a large response is arriving over a slow link, postpone both the retry and the fetch
 * timeout.
 */
export function onPartReceived(q: Quorum, from: NodeId): void {
  const { role } = q
  if (role.kind !== 'follower' || from !== role.leaderId) return
  role.timesOutAtMs = Math.max(role.timesOutAtMs, q.nowMs + role.timeoutMs)
  // The retry must arrive before the leader resigns, which does not wait for the suspicion timeout.
  const retryMs = role.timeoutMs - (q.config.suspicionTimeoutMs ?? 0) - fetchWaitMs(q.config)
  role.nextFetchAtMs = Math.max(role.nextFetchAtMs, q.nowMs + retryMs)
}

/** Runs at the end of each step, and sends the fetch or leader query that is due. */
export function fetchIfDue(q: Quorum): void {
  const { role } = q
  if (role.kind === 'unattached') {
    if (q.nowMs >= role.leaderQueryAtMs) queryForLeader(q)
    return
  }
  if (role.kind !== 'follower' || q.nowMs < role.nextFetchAtMs) return
  role.fetchId = q.nextFetchId()
  role.nextFetchAtMs = q.nowMs + fetchRetryMs(q)
  if (role.download === null) {
    q.sendWhenDurable(role.leaderId, fetchRequest(q, role.fetchId, q.highWatermark))
    return
  }
  q.send(role.leaderId, snapshotRequest(q, role.fetchId, role.download))
}

export function snapshotRequest(
  q: Quorum,
  fetchId: number,
  download: SnapshotDownload,
): MessageBody {
  const { id: snapshotId, position } = download
  return { kind: 'fetchSnapshotRequest', fetchId, epoch: q.epoch, snapshotId, position }
}

/**
 * Delay before retrying a fetch that got no response. It allows for the time that the leader may
 * delay the fetch and the network delay, but a lost response must not cost the entire fetch
 * timeout. A retry discards the pending response, so a raised timeout must raise this too.
 */
const fetchRetryMs = (q: Quorum): number =>
  Math.max(2 * fetchWaitMs(q.config), q.config.fetchTimeoutMs / 4)

/** Appends the entries and advances the high watermark. Returns false if it cannot use them. */
export function appendFetched(q: Quorum, response: FetchResponse): boolean {
  const { baseOffset, entries } = response
  const load = q.snapshotLoad
  const isBacklogFull = load !== null && load.backlogBytes >= q.limits.loadBacklogBytesMax
  if (isBacklogFull || baseOffset !== q.log.endOffset || !areEpochsValid(q, entries)) return false
  for (const entry of entries) q.append(entry)
  if (load !== null)
    for (const { payload } of entries) load.backlogBytes += entryOverheadBytes + payload.length
  const highWatermark = Math.min(response.highWatermark, q.log.endOffset)
  // A new leader may still have a lower high watermark than this node.
  if (highWatermark > q.highWatermark) q.setHighWatermark(highWatermark)
  // A leader's high watermark is up to date only once it covers an entry of its own epoch.
  q.hasCaughtUp ||=
    q.highWatermark >= response.highWatermark && q.log.epochBefore(q.highWatermark) === q.epoch
  return true
}

function areEpochsValid(q: Quorum, entries: FetchResponse['entries']): boolean {
  let epoch = q.log.lastEpoch
  for (const entry of entries) {
    if (entry.epoch < epoch || entry.epoch > q.epoch) return false
    epoch = entry.epoch
  }
  return true
}

/**
 * Truncates entries that the leader does not have. `hint` is the leader's largest epoch not above
 * this log's last epoch, with its end offset. For example, if this log has the epochs 1 1 2 2 and
 * the leader's has 1 1 1 3, the hint is "epoch 1 ends at 3". Here that epoch ends at 2, so the
 * follower truncates to 2 and fetches again. It may take several rounds until the logs agree
 * (KIP-595).
 */
function truncateDiverging(q: Quorum, role: Follower, hint: SnapshotId | null): void {
  const target = hint === null ? q.log.endOffset : q.log.truncationOffset(hint)
  const isInSnapshot = hint !== null && q.log.endOffsetForEpoch(hint.epoch) === null
  if (isInSnapshot) withdrawToKeepCommitted(q, role.leaderId)
  else if (target >= q.log.endOffset) retryLater(q, role)
  else if (target < q.committedOffset) withdrawToKeepCommitted(q, role.leaderId)
  else q.truncate(target)
}

function startSnapshotDownload(q: Quorum, role: Follower, id: SnapshotId | null): void {
  // Wait until the listener has finished loading the previous snapshot. If each newer snapshot
  // interrupted the load, it might never finish.
  if (id === null || q.snapshotLoad !== null) retryLater(q, role)
  // The snapshot ends within this log's committed range but with an epoch that is not in this log,
  // so the two conflict.
  else if (id.endOffset <= q.committedOffset && id.epoch > q.log.lastEpoch)
    withdrawToKeepCommitted(q, role.leaderId)
  else if (id.endOffset > q.highWatermark) role.download = { id, chunks: [], position: 0 }
  else retryLater(q, role)
}

/** Backs off after a response that cannot be used, to avoid a tight retry loop. */
function retryLater(q: Quorum, role: Follower): void {
  role.nextFetchAtMs =
    q.nowMs + q.random.between(lostElectionBackoffMs.min, lostElectionBackoffMs.max)
}

/** An observer without a leader queries the known nodes round-robin, with exponential backoff. */
function queryForLeader(q: Quorum): void {
  const { role } = q
  if (role.kind !== 'unattached') return
  const { bootstrapNodeIds, bootstrapVoters } = q.config
  const knownNodeIds = new Set([
    ...q.peers,
    ...bootstrapNodeIds,
    ...bootstrapVoters.map(voter => voter.nodeId),
  ])
  knownNodeIds.delete(q.nodeId)
  if (knownNodeIds.size === 0) for (const nodeId of q.connected) knownNodeIds.add(nodeId)
  const to = [...knownNodeIds][role.leaderQueryCount % Math.max(1, knownNodeIds.size)]
  const baseMs = q.random.between(leaderQueryBackoffMs.min, leaderQueryBackoffMs.max)
  const rounds = Math.floor(role.leaderQueryCount / Math.max(1, knownNodeIds.size))
  role.leaderQueryAtMs = q.nowMs + backoffMs(baseMs, rounds, q.config.electionBackoffMaxMs)
  role.leaderQueryCount++
  // A high watermark of −1 makes a leader respond immediately.
  if (to !== undefined) q.sendWhenDurable(to, fetchRequest(q, q.nextFetchId(), -1))
}

export function fetchRequest(q: Quorum, fetchId: number, highWatermark: Offset): MessageBody {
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
