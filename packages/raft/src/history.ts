import type { NodeId } from '@trimaran/common'
import {
  compareLogs,
  descendsFrom,
  type HistoryName,
  hasEntriesDroppedByRecovery,
  takesPrecedence,
  haveSameBootstrap,
  legacyHistoryId,
} from './history-id.ts'
import type { CommittedPosition, Message } from './messages.ts'
import type { Quorum, Withdrawal } from './quorum.ts'
import { becomeResigned, becomeUnattached } from './transitions.ts'

/**
 * A quorum history is one bootstrap of the quorum and everything committed since. A node that finds
 * its history in conflict with the leader's withdraws: it stops taking part in the quorum until it
 * is restarted.
 *
 * Epochs and offsets are meaningful only within one history: two independently bootstrapped quorums
 * both have an epoch 1. The first leader therefore writes a history ID into its first entry, each
 * node adopts the ID permanently when that entry is committed, and every message carries it. Two
 * nodes communicate only if they have the same ID, or neither has one yet.
 */

/**
 * Compares the store with the checkpoint recorded outside it, to detect lost data. Runs first at
 * startup.
 */
export function checkStore(q: Quorum): void {
  const { externalCheckpoint } = q.config
  if (externalCheckpoint === null) return
  const isRecovered =
    q.history !== null && descendsFrom(q.history, externalCheckpoint.history ?? q.history)
  if (isRecovered) return
  const isBehind =
    q.epoch < externalCheckpoint.epoch ||
    q.log.endOffset < externalCheckpoint.committedOffset ||
    (q.history === null
      ? q.log.endOffset === 0
      : q.history !== (externalCheckpoint.history ?? q.history))
  // The store has lost a vote or acknowledged entries, so the node must not keep its voter
  // identity.
  if (isBehind) q.renewDirectoryId()
  else q.knownCommittedOffset = externalCheckpoint.committedOffset
  if (q.history === null && externalCheckpoint.history !== null) join(q, externalCheckpoint.history)
}

/**
 * Returns whether the message belongs to this node's history. A node without a history joins the
 * sender's.
 */
export function acceptMessage(q: Quorum, from: NodeId, message: Message): boolean {
  const { history: theirs = null } = message
  // Nodes with metadata format 1 send no history ID, and are trusted for compatibility.
  if (theirs === null) return q.withdrawal === null
  if (theirs !== '') onPeerHistory(q, from, theirs, message)
  if (q.withdrawal === null && theirs === (q.history ?? '')) {
    q.foreignPeers.delete(from)
    // Voters that were restored from before the addition of others can elect a second leader. They
    // must withdraw before they respond, because their epoch could depose the real one.
    const { committed } = message
    if (committed && q.isVoter && !q.voters.has(from, null) && hasForked(q, committed))
      withdraw(q, { cause: 'outdatedVoters', peer: from, history: theirs })
    return q.withdrawal === null
  }
  // Reply only to requests. Otherwise two nodes of different histories would reply to each other
  // forever.
  const isRequest = message.kind !== 'history' && !message.kind.endsWith('Response')
  if (isRequest && theirs !== q.history) {
    q.send(from, { kind: 'history', epoch: q.epoch, leaderId: q.liveLeaderId })
  }
  return false
}

/** True if neither node's committed entries can be a prefix of the other's. */
function hasForked({ log, committedPosition: ours }: Quorum, theirs: CommittedPosition): boolean {
  const { endOffset, epoch, incarnationId } = theirs
  if (epoch > ours.epoch) return endOffset <= ours.endOffset
  if (endOffset < log.startOffset) return false
  if (epoch !== log.epochBefore(Math.min(endOffset, ours.endOffset))) return true
  return incarnationId !== null && (log.incarnationOf(epoch) ?? incarnationId) !== incarnationId
}

function onPeerHistory(q: Quorum, from: NodeId, peerHistory: HistoryName, message: Message): void {
  const localHistory = q.history
  if (q.withdrawal !== null || peerHistory === localHistory) return
  if (localHistory === null) join(q, peerHistory)
  else if (descendsFrom(peerHistory, localHistory))
    followRecovery(q, from, localHistory, peerHistory)
  else if (!descendsFrom(localHistory, peerHistory)) {
    q.foreignPeers.set(from, peerHistory)
    const hasLeader =
      message.kind === 'beginQuorumEpoch' || ('leaderId' in message && message.leaderId !== null)
    if (hasLeader && mustYield(q, from, localHistory, peerHistory, message)) {
      withdraw(q, { cause: 'otherHistory', peer: from, history: peerHistory })
    }
  }
}

/**
 * Returns whether this node must yield to the peer's history. A node that was a voter in one
 * history and is now in another has lost its disk and bootstrapped again. That shows which history
 * came first more reliably than the timestamps in their IDs.
 */
function mustYield(
  q: Quorum,
  from: NodeId,
  localHistory: HistoryName,
  peerHistory: HistoryName,
  { isReceiverKnownVoter }: Message,
): boolean {
  const isConclusive =
    !haveSameBootstrap(localHistory, peerHistory) && isReceiverKnownVoter !== q.hasKnownVoter(from)
  return isConclusive ? isReceiverKnownVoter : takesPrecedence(peerHistory, localHistory)
}

/**
 * Joins a history. The node has no committed entries, so it discards any bootstrap entries of its
 * own.
 */
function join(q: Quorum, history: HistoryName): void {
  const isProposedLocally = q.log.proposedHistory === history
  q.setHistory(history)
  if (isProposedLocally) return
  // A leader must step down before it truncates, and a node without a log is not a voter.
  forgetLeader(q)
  if (q.log.endOffset > 0) q.truncate(0)
  becomeUnattached(q)
}

/** Follows a quorum recovery that an operator performed on a surviving node. */
function followRecovery(
  q: Quorum,
  from: NodeId,
  localHistory: HistoryName,
  peerHistory: HistoryName,
): void {
  if (hasEntriesDroppedByRecovery(peerHistory, localHistory, q.log)) {
    withdraw(q, { cause: 'aheadOfRecovery', peer: from, history: peerHistory })
    return
  }
  q.setHistory(peerHistory)
  // Until the node has the new snapshot, its log lists the old voters, which must not elect a
  // leader among themselves.
  if (q.log.endOffset > 0) q.renewDirectoryId()
  forgetLeader(q)
}

/** In the history that the node joins, the same epoch number may have a different leader. */
function forgetLeader(q: Quorum): void {
  becomeUnattached(q)
  q.leaderOfEpoch = null
}

/** Withdraws the node from the quorum until it is restarted, leaving its log untouched. */
function withdraw(q: Quorum, withdrawal: Withdrawal): void {
  q.isStopping = true
  if (q.role.kind === 'leader') becomeResigned(q)
  q.withdrawal = withdrawal
  q.become({
    kind: 'unattached',
    electionAtMs: Infinity,
    leaderQueryAtMs: Infinity,
    leaderQueryCount: 0,
  })
}

/**
 * Withdraws the node because the leader is missing committed entries, which happens only if voters
 * were restored from a backup. This log may be the last copy of those entries.
 */
export function withdrawToKeepCommitted(q: Quorum, leaderId: NodeId): void {
  const history = q.history ?? legacyHistoryId
  const isUnlisted = q.isVoter && !q.voters.has(leaderId, null)
  withdraw(q, {
    cause: isUnlisted ? 'outdatedVoters' : 'committedEntriesLost',
    peer: leaderId,
    history,
  })
}

/**
 * Before bootstrapping, a voter waits for responses from all other voters, since any of them may
 * belong to an existing quorum. After a timeout, a majority is enough.
 */
export function mustDelayBootstrap(q: Quorum, hasResponded: (nodeId: NodeId) => boolean): boolean {
  return isBootstrapping(q) && q.nowMs < q.bootstrapDeadlineMs && !q.peers.every(hasResponded)
}

export const isBootstrapping = (q: Quorum): boolean =>
  q.history === null && compareLogs(q.log, { lastEpoch: 0, endOffset: 1 }) === 0

/**
 * A voter with a different cluster id may belong to the quorum that this node was meant to join, so
 * delay the bootstrap.
 */
export function onPeerOfOtherCluster(q: Quorum, nodeId: NodeId): void {
  if (q.peers.includes(nodeId)) q.bootstrapDeadlineMs = q.nowMs + q.limits.bootstrapWaitMs
}

/**
 * Restarts the bootstrap delay while DNS is unresolved, because a voter that cannot be dialed yet
 * may belong to an existing quorum. A sole voter waits for others to dial it, and assumes that they
 * need as long to resolve its name as it does.
 */
export function onDnsLookupPending(q: Quorum, nodeId: NodeId): void {
  const { role, config } = q
  if (!isBootstrapping(q)) return
  if (q.peers.includes(nodeId)) q.bootstrapDeadlineMs = q.nowMs + q.limits.bootstrapWaitMs
  else if (q.peers.length === 0 && role.kind === 'unattached' && config.bootstrapDelayMs > 0)
    role.electionAtMs = Math.max(role.electionAtMs, q.nowMs + 2 * config.bootstrapDelayMs)
}
