/**
 * Determines why leaders and voters change, for the cluster's event journal. It only observes the
 * Raft core and never affects it. The values are a stored format: `silent` means unresponsive,
 * `challenged` that another voter started an election, and `asked` that an operator requested the
 * change.
 */
import type {
  NodeId,
  Offset,
  QuorumChange,
  QuorumFacts,
  Voter,
  WonElection,
} from '@trimaran/common'
import type { Input } from './effects.ts'
import type { Quorum } from './quorum.ts'
import type { Leader, Role } from './roles.ts'
import { decodeLeaderChange } from './voters.ts'

export type Resignation = QuorumFacts['controller.resigned']

/** Observes the steps of one node, and records how it lost its last leader. */
export class LeaderObserver {
  /** Null until the node has won an election. */
  election: WonElection | null = null
  #leader: { readonly id: NodeId; lastContactMs: number } | null = null
  /** Null while the node is in contact with its leader. */
  #loss: { readonly reason: WonElection['reason']; readonly atMs: number } | null = null

  /**
   * `before` is the node's role before the step. Returns why the node has stopped leading, if it
   * has in this step.
   */
  observeStep(q: Quorum, input: Input, before: Role): Resignation | null {
    const { role, nowMs } = q
    if (role.kind === 'leader') {
      if (before.kind !== 'leader') this.#recordElectionWon(q, before)
      return null
    }
    if (before.kind === 'leader') {
      const resignation = resignationFacts(q, before)
      const hasLostMajority = resignation.reason === 'noMajority'
      this.#leader = { id: q.nodeId, lastContactMs: nowMs }
      this.#loss = { reason: hasLostMajority ? 'noMajority' : 'challenged', atMs: nowMs }
      return before.isEpochCommitted ? resignation : null
    }
    const sender = input.kind === 'message' ? input.from : null
    if (role.kind === 'follower' && role.leaderId === sender) {
      if (this.#leader?.id === sender) this.#leader.lastContactMs = nowMs
      else this.#leader = { id: sender, lastContactMs: nowMs }
      this.#loss = null
    } else this.#recordLoss(q, input, before)
    return null
  }

  #recordLoss(q: Quorum, input: Input, before: Role): void {
    const leader = this.#leader
    if (leader === null) return
    if (input.kind === 'peerDisconnected' && input.nodeId === leader.id) {
      this.#loss ??= { reason: 'linkBroken', atMs: q.nowMs }
    } else if (input.kind === 'peerUnresponsive' && input.nodeId === leader.id) {
      this.#loss ??= { reason: 'silent', atMs: leader.lastContactMs }
    }
    if (this.#loss !== null || before.kind !== 'follower' || q.role === before) return
    if (input.kind === 'message' && input.from === leader.id) {
      this.#loss = { reason: 'resigned', atMs: q.nowMs }
    } else if (q.nowMs - leader.lastContactMs >= q.config.fetchTimeoutMs / 2) {
      // A leader responds to a fetch within a quarter of the timeout, so it is unresponsive and
      // another voter timed out first.
      this.#loss = { reason: 'silent', atMs: leader.lastContactMs }
    } else this.#loss = { reason: 'challenged', atMs: q.nowMs }
  }

  #recordElectionWon(q: Quorum, before: Role): void {
    const votes = before.kind === 'candidate' ? [...before.granted] : [q.nodeId]
    const previous = this.#leader?.id ?? null
    const reason = this.#loss?.reason ?? 'started'
    const isUnreachable =
      reason === 'challenged' && previous !== null && q.unreachable.has(previous)
    this.election = {
      former: previous,
      // Another voter may have seen the link break first.
      reason: isUnreachable ? 'linkBroken' : reason,
      votes: votes.sort((a, b) => a - b),
      lostAtMs: this.#loss?.atMs ?? null,
      wonAtMs: q.nowMs,
    }
  }
}

function resignationFacts(q: Quorum, leaderRole: Leader): Resignation {
  const isUnresponsive = (id: NodeId): boolean =>
    q.nowMs - (leaderRole.replicas.get(id)?.lastFetchMs ?? -Infinity) >= q.config.fetchTimeoutMs
  const reason = q.isStopping
    ? 'stopping'
    : q.role.kind !== 'resigned'
      ? 'deposed'
      : q.isVoter
        ? 'noMajority'
        : 'removed'
  const { committedOffset } = q
  return {
    epoch: leaderRole.epoch,
    reason,
    silent: q.peers.filter(isUnresponsive),
    committedOffset,
  }
}

/**
 * Returns the changes made by the control entries after the last data entry. If each data entry
 * reports the control entries before it, every committed change is reported exactly once, even
 * across leader changes.
 */
export function trailingControlChanges(q: Quorum, election: WonElection | null): QuorumChange[] {
  const { log } = q
  const changes: QuorumChange[] = []
  for (let offset = log.endOffset - 1; offset >= log.startOffset; offset--) {
    const { kind, epoch, payload } = log.entryAt(offset)
    if (kind === 'data') break
    if (kind === 'leaderChange') {
      changes.push({
        kind: 'leader',
        epoch,
        leader: decodeLeaderChange(payload).leaderId,
        isFirst: log.epochBefore(offset) === 0,
        election: epoch === q.epoch ? election : null,
      })
    } else if (offset > 0) changes.push(...votersChangeAt(q, offset))
  }
  return changes.reverse()
}

/** An entry that only fills in directory ids is not reported as a change. */
function votersChangeAt(q: Quorum, offset: Offset): QuorumChange[] {
  const idsOf = (voters: readonly Voter[]): NodeId[] => voters.map(({ nodeId }) => nodeId)
  const [before, after] = [q.voters.asOf(offset), q.voters.asOf(offset + 1)]
  const [former, voters] = [idsOf(before.voters), idsOf(after.voters)]
  const added = voters.filter(id => !former.includes(id))
  const removed = former.filter(id => !voters.includes(id))
  if (added.length + removed.length === 0) return []
  const isLost = idsOf(after.lost).some(id => removed.includes(id))
  const isReplaced = idsOf(before.lost).some(id => added.includes(id))
  const reason = isLost ? 'diskLost' : isReplaced ? 'diskReplaced' : 'asked'
  return [{ kind: 'voters', voters, added, removed, reason }]
}
