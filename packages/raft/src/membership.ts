import type { NodeId, Uuid, Voter, VoterChange, VoterRefusal } from '@trimaran/common'
import { majorityOf } from './majority.ts'
import type { VoterSet } from './messages.ts'
import type { Quorum } from './quorum.ts'
import type { Leader, ReplicaProgress } from './roles.ts'
import { encodeVoters } from './voters.ts'

/**
 * A voter is a disk and not just a node id (KIP-853). Voters change one at a time, so that every majority of the old
 * set has a voter in common with every majority of the new one (Raft §4.1).
 *
 * - An operator adds a replica that has caught up, and removes a voter.
 * - The leader notes in the log which directory each voter has, once it knows it. A voter that comes back with another
 *   one has forgotten its vote and its entries, so it counts for nothing. As soon as it has everything again, the
 *   leader takes the lost disk out of the set and puts the new one in: two changes, the second when the first is
 *   committed.
 */

export function refusalOf(q: Quorum, change: VoterChange): VoterRefusal | null {
  const { role } = q
  if (role.kind !== 'leader' || !role.announced) return 'notLeading'
  if (!mayChange(q, role)) return 'changePending'
  return change.kind === 'add'
    ? objectionToAdding(q, role, change.voter)
    : objectionToRemoving(q, role, change)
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

/** Makes the changes that need no operator. Returns true if it has appended one, which all voters must get. */
export function changeVotersIfDue(q: Quorum, role: Leader): boolean {
  if (!mayChange(q, role)) return false
  const set = withDirectories(q, role) ?? withoutLost(q, role) ?? withReturned(q, role)
  if (set === null) return false
  appendVoters(q, role, set)
  return true
}

/** The new set counts from here on. The leader must hear a majority of it, so that is checked at once. */
export function appendVoters(q: Quorum, role: Leader, set: VoterSet): void {
  q.append({ epoch: q.epoch, kind: 'voters', payload: encodeVoters(set) })
  role.checksQuorumAtMs = q.nowMs
}

/** Raft §4.1: one change at a time, and none before an entry of the leader's epoch is committed. */
function mayChange(q: Quorum, role: Leader): boolean {
  return role.announced && q.voters.lastChangeOffset < q.highWatermark
}

function objectionToAdding(q: Quorum, role: Leader, voter: Voter): VoterRefusal | null {
  if (q.voters.current.some(({ nodeId }) => nodeId === voter.nodeId)) return 'duplicate'
  const replica = role.replicas.get(voter.nodeId)
  if (replica === undefined || replica.directoryId !== voter.directoryId) return 'notFetching'
  if (!isHeard(q, replica)) return 'notFetching'
  return q.nowMs - replica.lastCaughtUpMs < q.config.fetchTimeoutMs ? null : 'lagging'
}

function objectionToRemoving(
  q: Quorum,
  role: Leader,
  { nodeId, directoryId }: { readonly nodeId: NodeId; readonly directoryId: Uuid | null },
): VoterRefusal | null {
  const { voters, lost } = q.voters.currentSet
  const voter = voters.find(each => each.nodeId === nodeId)
  // A voter whose disk is lost is found by its node id alone. Removing it takes away its right to come back.
  if (voter === undefined) return lost.some(each => each.nodeId === nodeId) ? null : 'notFound'
  if (voter.directoryId !== directoryId) return 'notFound'
  const others = voters.filter(each => each !== voter)
  if (others.length === 0) return 'lastVoter'
  const heard = others.filter(each => {
    if (each.nodeId === q.nodeId) return true
    const replica = role.replicas.get(each.nodeId)
    if (replica === undefined || !q.voters.has(each.nodeId, replica.directoryId)) return false
    return isHeard(q, replica)
  })
  return heard.length >= majorityOf(others.length) ? null : 'noMajority'
}

/** Fills in the directories that the log does not name yet and that fetches have shown. */
function withDirectories(q: Quorum, role: Leader): VoterSet | null {
  const { voters: before, lost } = q.voters.currentSet
  const voters = before.map(voter => {
    if (voter.directoryId !== null) return voter
    const directoryId =
      voter.nodeId === q.nodeId
        ? q.directoryId
        : (role.replicas.get(voter.nodeId)?.directoryId ?? null)
    return directoryId === null ? voter : { ...voter, directoryId }
  })
  return voters.some((voter, at) => voter !== before[at]) ? { voters, lost } : null
}

/** Moves a voter to `lost` if it has caught up on another disk than the one that the log names. */
function withoutLost(q: Quorum, role: Leader): VoterSet | null {
  const { voters, lost } = q.voters.currentSet
  const gone = voters.find(({ nodeId }) => {
    const replica = role.replicas.get(nodeId)
    return (
      replica?.directoryId != null &&
      !q.voters.has(nodeId, replica.directoryId) &&
      isCaughtUp(q, replica)
    )
  })
  if (gone === undefined) return null
  return { voters: voters.filter(voter => voter !== gone), lost: [...lost, gone] }
}

/**
 * The log names the voters that have lost their disk and may come back, so a new leader can finish what the last one
 * began.
 */
function withReturned(q: Quorum, role: Leader): VoterSet | null {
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
 * A replica returns as a voter only if it has all that is committed and was heard lately, so that it does not hold up
 * the others.
 */
const isCaughtUp = (q: Quorum, replica: ReplicaProgress): boolean =>
  replica.endOffset >= q.highWatermark && isHeard(q, replica)

const isHeard = (q: Quorum, { hasFetched, lastFetchMs }: ReplicaProgress): boolean =>
  hasFetched && q.nowMs - lastFetchMs < q.config.fetchTimeoutMs
