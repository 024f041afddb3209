import type { NodeId, Uuid, Voter, VoterChange, VoterChangeError } from '@trimaran/common'
import { majorityOf } from './majority.ts'
import type { VoterSet } from './messages.ts'
import type { Quorum } from './quorum.ts'
import type { Leader, ReplicaProgress } from './roles.ts'
import { encodeVoters } from './voters.ts'

/**
 * A voter is identified by its node id and directory id (KIP-853). Voters change one at a time, so
 * that any majority of the old set overlaps any majority of the new one (Raft §4.1).
 *
 * - An operator can add a replica that has caught up, or remove a voter.
 * - The leader records each voter's directory id in the log once it is known. A voter that returns
 *   with a different one has lost its vote and entries, so it does not count toward the majority.
 *   Once it has caught up, the leader removes the old directory and, after that change is
 *   committed, adds the new one.
 */

export function validateVoterChange(q: Quorum, change: VoterChange): VoterChangeError | null {
  const { role } = q
  if (role.kind !== 'leader' || !role.isEpochCommitted) return 'notLeading'
  if (!mayChange(q, role)) return 'changePending'
  return change.kind === 'add'
    ? checkAddVoter(q, role, change.voter)
    : checkRemoveVoter(q, role, change)
}

export function votersAfter(q: Quorum, change: VoterChange): VoterSet {
  const { voters, lost } = q.voters.currentSet
  const nodeId = change.kind === 'add' ? change.voter.nodeId : change.nodeId
  const others = voters.filter(voter => voter.nodeId !== nodeId)
  return {
    voters: change.kind === 'add' ? [...others, change.voter] : others,
    lost: lost.filter(voter => voter.nodeId !== nodeId),
  }
}

/**
 * Makes the automatic voter changes. Returns true if it appended one, which must then be sent to
 * the voters.
 */
export function changeVotersIfDue(q: Quorum, role: Leader): boolean {
  if (!mayChange(q, role)) return false
  const set = fillInDirectoryIds(q, role) ?? removeLostVoter(q, role) ?? restoreLostVoter(q, role)
  if (set === null) return false
  appendVoters(q, role, set)
  return true
}

/** The new set takes effect immediately, so check right away that a majority of it is fetching. */
export function appendVoters(q: Quorum, role: Leader, set: VoterSet): void {
  q.append({ epoch: q.epoch, kind: 'voters', payload: encodeVoters(set) })
  role.checkQuorumAtMs = q.nowMs
}

/** Raft §4.1: one change at a time, and none before an entry of the leader's epoch is committed. */
function mayChange(q: Quorum, role: Leader): boolean {
  return role.isEpochCommitted && q.voters.lastChangeOffset < q.highWatermark
}

function checkAddVoter(q: Quorum, role: Leader, voter: Voter): VoterChangeError | null {
  if (q.voters.current.some(({ nodeId }) => nodeId === voter.nodeId)) return 'duplicate'
  const replica = role.replicas.get(voter.nodeId)
  if (replica === undefined || replica.directoryId !== voter.directoryId) return 'notFetching'
  if (!hasFetchedRecently(q, replica)) return 'notFetching'
  return q.nowMs - replica.lastCaughtUpMs < q.config.fetchTimeoutMs ? null : 'lagging'
}

function checkRemoveVoter(
  q: Quorum,
  role: Leader,
  { nodeId, directoryId }: { readonly nodeId: NodeId; readonly directoryId: Uuid | null },
): VoterChangeError | null {
  const { voters, lost } = q.voters.currentSet
  const voter = voters.find(each => each.nodeId === nodeId)
  // A voter with a lost disk is matched by node id alone. Removing it prevents it from rejoining
  // automatically.
  if (voter === undefined) return lost.some(each => each.nodeId === nodeId) ? null : 'notFound'
  if (voter.directoryId !== directoryId) return 'notFound'
  const others = voters.filter(each => each !== voter)
  if (others.length === 0) return 'lastVoter'
  const responsive = others.filter(each => {
    if (each.nodeId === q.nodeId) return true
    const replica = role.replicas.get(each.nodeId)
    if (replica === undefined || !q.voters.has(each.nodeId, replica.directoryId)) return false
    return hasFetchedRecently(q, replica)
  })
  return responsive.length >= majorityOf(others.length) ? null : 'noMajority'
}

/** Fills in unknown directory ids from the voters' fetch requests. */
function fillInDirectoryIds(q: Quorum, role: Leader): VoterSet | null {
  const { voters: before, lost } = q.voters.currentSet
  const voters = before.map(voter => {
    if (voter.directoryId !== null) return voter
    const directoryId =
      voter.nodeId === q.nodeId
        ? q.directoryId
        : (role.replicas.get(voter.nodeId)?.directoryId ?? null)
    return directoryId === null ? voter : { ...voter, directoryId }
  })
  return voters.some((voter, index) => voter !== before[index]) ? { voters, lost } : null
}

/**
 * Moves a voter to `lost` once it has caught up with a different directory id than the one in the
 * log.
 */
function removeLostVoter(q: Quorum, role: Leader): VoterSet | null {
  const { voters, lost } = q.voters.currentSet
  const lostVoter = voters.find(({ nodeId }) => {
    const replica = role.replicas.get(nodeId)
    return (
      replica?.directoryId != null &&
      !q.voters.has(nodeId, replica.directoryId) &&
      isCaughtUp(q, replica)
    )
  })
  if (lostVoter === undefined) return null
  return { voters: voters.filter(voter => voter !== lostVoter), lost: [...lost, lostVoter] }
}

/**
 * Adds back a lost voter that has caught up. Lost voters are listed in the log, so a new leader can
 * finish a replacement that the previous one started.
 */
function restoreLostVoter(q: Quorum, role: Leader): VoterSet | null {
  const { voters, lost } = q.voters.currentSet
  for (const { nodeId, host, port } of lost) {
    if (voters.some(voter => voter.nodeId === nodeId)) continue
    const replica = role.replicas.get(nodeId)
    if (replica === undefined || replica.directoryId === null || !isCaughtUp(q, replica)) continue
    return {
      voters: [...voters, { nodeId, directoryId: replica.directoryId, host, port }],
      lost: lost.filter(voter => voter.nodeId !== nodeId),
    }
  }
  return null
}

/**
 * A replica becomes a voter again only if it has all committed entries and fetched recently, so
 * that it does not delay commits.
 */
const isCaughtUp = (q: Quorum, replica: ReplicaProgress): boolean =>
  replica.endOffset >= q.highWatermark && hasFetchedRecently(q, replica)

const hasFetchedRecently = (q: Quorum, { hasFetched, lastFetchMs }: ReplicaProgress): boolean =>
  hasFetched && q.nowMs - lastFetchMs < q.config.fetchTimeoutMs
