/** The quorum as one picture, put together from what each node believes. */
import type { NodeFacts } from '@trimaran/admin/nodes'
import type { Quorum } from '@trimaran/admin/quorum'
import type { NodeId } from '@trimaran/common'
import type { Sight } from '../sight.ts'

export interface Voter {
  readonly nodeId: NodeId
  /** Raft's role, as the node tells it or the leader sees it. It is null if nobody hears the node. */
  readonly role: string | null
  readonly logEndOffset: number | null
  /** The time since its last fetch from the leader. */
  readonly fetchedAgoMs: number | null
  /** True if it leads, or has fetched from the leader within the last seconds. */
  readonly isWithLeader: boolean
  /** The nodes that it has not reached for some seconds. */
  readonly unreachable: readonly NodeId[]
}

export interface QuorumPicture {
  readonly epoch: number
  readonly leaderId: NodeId | null
  readonly highWatermark: number
  readonly voters: readonly Voter[]
}

/** A voter fetches at least twice a second, and a leader gives up after two seconds without a majority. */
const fetchGapMs = 3000

/** Returns null without DESCRIBE on the cluster, and for a Kafka with ZooKeeper. */
export function quorumOf(sight: Sight): QuorumPicture | null {
  const facts = new Map<NodeId, NodeFacts>()
  for (const { nodeId } of sight.brokers) {
    const node = sight.node(nodeId)
    if (node?.facts && !node.isSilent) facts.set(nodeId, node.facts)
  }
  return pictureOf(facts, sight.quorum, sight.sampledMs)
}

export function pictureOf(
  facts: ReadonlyMap<NodeId, NodeFacts>,
  described: Quorum | null,
  nowMs: number,
): QuorumPicture | null {
  // A leader that is cut off believes for a while that it leads, so the highest epoch decides.
  const [newest] = [...facts.values()]
    .map(each => each.quorum)
    .sort(
      (a, b) =>
        b.epoch - a.epoch ||
        Number(b.role === 'leader') - Number(a.role === 'leader') ||
        b.leaderId - a.leaderId,
    )
  const view = described === null ? newest : viewOf(described, nowMs)
  if (view === undefined) return null
  const leaderId = view.leaderId < 0 ? null : view.leaderId
  const isLeaderHeard = described !== null || view.role === 'leader'
  const voterOf = ({ nodeId }: { readonly nodeId: NodeId }): Voter => {
    const own = facts.get(nodeId)
    const fetch = view.followers.find(each => each.nodeId === nodeId)
    const leads = nodeId === leaderId
    const fetches = isLeaderHeard
      ? (fetch?.fetchedAgoMs ?? Infinity) < fetchGapMs
      : own?.quorum.leaderId === leaderId
    return {
      nodeId,
      role: own?.quorum.role ?? (leads ? 'leader' : fetches ? 'follower' : null),
      logEndOffset: own?.quorum.logEndOffset ?? fetch?.logEndOffset ?? null,
      fetchedAgoMs: leads ? null : (fetch?.fetchedAgoMs ?? null),
      isWithLeader: leads || fetches,
      unreachable: own?.unreachable.map(each => each.nodeId) ?? [],
    }
  }
  const voters = view.voters.map(voterOf).sort((a, b) => a.nodeId - b.nodeId)
  return { epoch: view.epoch, leaderId, highWatermark: view.highWatermark, voters }
}

/** Returns the nodes that the quorum hears, whether or not they answer the console: its leader, and all that fetch. */
export function heardOf(
  facts: readonly NodeFacts[],
  described: Quorum | null,
  nowMs: number,
): ReadonlySet<NodeId> {
  const own = facts
    .map(each => each.quorum)
    .filter(({ role }) => role === 'leader' || role === 'follower')
  const all = described && { ...described, voters: [...described.voters, ...described.observers] }
  return new Set(
    (all === null ? own : [viewOf(all, nowMs)]).flatMap(({ leaderId, followers }) => [
      leaderId,
      ...followers.filter(each => each.fetchedAgoMs < fetchGapMs).map(each => each.nodeId),
    ]),
  )
}

const viewOf = ({ leaderId, leaderEpoch, highWatermark, voters }: Quorum, nowMs: number) => {
  // The leader's own entry has the time of its clock.
  const leaderMs = Math.max(...voters.map(each => each.lastFetchTimestampMs))
  const ownMs = voters.find(each => each.id === leaderId)?.lastFetchTimestampMs ?? -1
  return {
    role: 'leader',
    epoch: leaderEpoch,
    leaderId,
    highWatermark,
    voters: voters.map(({ id }) => ({ nodeId: id })),
    followers: voters
      .filter(
        each => each.logEndOffset >= 0 && (each.id === leaderId || each.lastFetchTimestampMs >= 0),
      )
      .map(({ id, logEndOffset, lastFetchTimestampMs }) => ({
        nodeId: id,
        logEndOffset,
        fetchedAgoMs: Math.max(0, (ownMs < 0 ? nowMs : leaderMs) - lastFetchTimestampMs),
      })),
  }
}
