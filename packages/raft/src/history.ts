import type { NodeId } from '@trimaran/common'
import {
  compareLogs,
  continues,
  type HistoryName,
  isLeftBehindBy,
  prevails,
  shareFounding,
  unnamedHistory,
} from './history-name.ts'
import type { Message } from './messages.ts'
import type { Quorum, StandingAside } from './quorum.ts'
import { becomeResigned, becomeUnattached } from './transitions.ts'

/**
 * Epochs and offsets mean something only within one history: two quorums that were founded apart both have an epoch 1.
 * So the first leader writes a name into its first entry, a node takes that name for good when the entry is committed,
 * and every message carries it. Nodes deal with each other only if both have the same name, or none yet.
 */

/** Compares the store with what the node has recorded beside it. It runs first of all after a start. */
export function checkStore(q: Quorum): void {
  const { recorded } = q.config
  if (recorded === null) return
  const isRecovered = q.history !== null && continues(q.history, recorded.history ?? q.history)
  if (isRecovered) return
  const isBehind =
    q.epoch < recorded.epoch ||
    q.log.endOffset < recorded.committedOffset ||
    (q.history === null ? q.log.endOffset === 0 : q.history !== (recorded.history ?? q.history))
  // The store has forgotten a vote or entries that it had acknowledged, so it is not the voter that made them.
  if (isBehind) q.renewDirectoryId()
  else q.knownCommittedOffset = recorded.committedOffset
  if (q.history === null && recorded.history !== null) join(q, recorded.history)
}

/** Returns whether the message is of this node's history, which the node may have joined just now. */
export function admits(q: Quorum, from: NodeId, message: Message): boolean {
  const { history: theirs = null } = message
  // Nodes of format 1 name no history, and are trusted as they always were.
  if (theirs === null) return q.aside === null
  if (theirs !== '') meet(q, from, theirs, message)
  if (q.aside === null && theirs === (q.history ?? '')) {
    q.strangers.delete(from)
    return true
  }
  // An answer gets no answer, or two strangers would never stop.
  const isRequest = message.kind !== 'history' && !message.kind.endsWith('Response')
  if (isRequest && theirs !== q.history) {
    q.send(from, { kind: 'history', epoch: q.epoch, leaderId: q.vouchedLeaderId })
  }
  return false
}

function meet(q: Quorum, from: NodeId, theirs: HistoryName, message: Message): void {
  const own = q.history
  if (q.aside !== null || theirs === own) return
  if (own === null) join(q, theirs)
  else if (continues(theirs, own)) followRecovery(q, from, own, theirs)
  else if (!continues(own, theirs)) {
    q.strangers.set(from, theirs)
    const hasLeader =
      message.kind === 'beginQuorumEpoch' || ('leaderId' in message && message.leaderId !== null)
    if (hasLeader && givesWay(q, from, own, theirs, message)) {
      standAside(q, { cause: 'otherHistory', peer: from, history: theirs })
    }
  }
}

/**
 * A node that was a voter of one history, and is in another now, has lost its disk and founded again. That tells which
 * came first better than the clocks in their names do.
 */
function givesWay(
  q: Quorum,
  from: NodeId,
  own: HistoryName,
  theirs: HistoryName,
  { knowsReceiver }: Message,
): boolean {
  const isTold = !shareFounding(own, theirs) && knowsReceiver !== q.knows(from)
  return isTold ? knowsReceiver : prevails(theirs, own)
}

/** The node knows of nothing committed. What it has written of a founding of its own gives way. */
function join(q: Quorum, history: HistoryName): void {
  const isOwn = q.log.proposedHistory === history
  q.setHistory(history)
  if (isOwn) return
  // A leader must step down before it truncates, and without a log the node is no voter.
  forgetLeader(q)
  if (q.log.endOffset > 0) q.truncate(0)
  becomeUnattached(q)
}

/** An operator has founded this node's quorum anew from a survivor. */
function followRecovery(q: Quorum, from: NodeId, own: HistoryName, theirs: HistoryName): void {
  if (isLeftBehindBy(theirs, own, q.log)) {
    standAside(q, { cause: 'aheadOfRecovery', peer: from, history: theirs })
    return
  }
  q.setHistory(theirs)
  // Until it has the new snapshot, its log names the former voters, which must not elect each other.
  if (q.log.endOffset > 0) q.renewDirectoryId()
  forgetLeader(q)
}

/** In the history that the node joins, an epoch of the same number may have another leader. */
function forgetLeader(q: Quorum): void {
  becomeUnattached(q)
  q.leaderOfEpoch = null
}

/** The node keeps its log as it is, and takes no part in any quorum until it is started again. */
export function standAside(q: Quorum, why: StandingAside): void {
  q.leaving = true
  if (q.role.kind === 'leader') becomeResigned(q)
  q.aside = why
  q.become({ kind: 'unattached', standsAtMs: Infinity, asksAtMs: Infinity, asked: 0 })
}

/** Only voters from a backup elect a leader that lacks committed entries. This log may be the last with them. */
export function keepCommitted(q: Quorum, leaderId: NodeId): void {
  const history = q.history ?? unnamedHistory
  standAside(q, { cause: 'committedEntriesLost', peer: leaderId, history })
}

/**
 * A voter that would found the quorum first hears all other voters, since any of them may have one. It does not wait for
 * ever: a majority must be enough to begin with.
 */
export function waitsToFound(q: Quorum, heard: (nodeId: NodeId) => boolean): boolean {
  return isFounding(q) && q.nowMs < q.foundsAloneAtMs && !q.peers.every(heard)
}

export const isFounding = (q: Quorum): boolean =>
  q.history === null && compareLogs(q.log, { lastEpoch: 0, endOffset: 1 }) === 0

/** A voter that refuses the link for its cluster id may have the quorum that this node was meant to join. */
export function onPeerOfOtherCluster(q: Quorum, nodeId: NodeId): void {
  if (q.peers.includes(nodeId)) q.foundsAloneAtMs = q.nowMs + q.limits.foundingPatienceMs
}

/**
 * The waits before a founding begin when names are known: a voter that could not be dialled yet may have the quorum. A
 * sole voter waits to be dialled, and takes the time that its own name needs for the time that others need for it.
 */
export function onLookingUp(q: Quorum, nodeId: NodeId): void {
  const { role, config } = q
  if (!isFounding(q)) return
  if (q.peers.includes(nodeId)) q.foundsAloneAtMs = q.nowMs + q.limits.foundingPatienceMs
  else if (q.peers.length === 0 && role.kind === 'unattached' && config.foundingDelayMs > 0)
    role.standsAtMs = Math.max(role.standsAtMs, q.nowMs + 2 * config.foundingDelayMs)
}
