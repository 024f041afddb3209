/** Combines each node's view of the metadata quorum into one summary. */
import type { NodeInfo } from '@trimaran/admin/nodes'
import type { Quorum } from '@trimaran/admin/quorum'
import type { NodeId } from '@trimaran/common'
import type { AuthorizedView } from '../authorized-view.ts'

export interface Voter {
  readonly nodeId: NodeId
  /**
   * The Raft role, as reported by the node or seen by the leader. Null if neither has information.
   */
  readonly role: string | null
  readonly logEndOffset: number | null
  /** The time since its last fetch from the leader. */
  readonly fetchedAgoMs: number | null
  /** True if the voter is the leader, or has fetched from it in the last few seconds. */
  readonly isWithLeader: boolean
  /** The nodes that it has been unable to reach for several seconds. */
  readonly unreachable: readonly NodeId[]
}

export interface QuorumSummary {
  readonly epoch: number
  readonly leaderId: NodeId | null
  readonly highWatermark: number
  readonly voters: readonly Voter[]
}

/**
 * A voter that has not fetched from the leader for this long is considered out of contact. A
 * healthy voter fetches at least twice per second, and a leader steps down after three seconds
 * without a majority.
 */
const fetchTimeoutMs = 3000

/**
 * Returns the quorum summary, or null if the user lacks DESCRIBE on the cluster or the cluster is
 * ZooKeeper-based.
 */
export function getAuthorizedQuorum(userView: AuthorizedView): QuorumSummary | null {
  const facts = new Map<NodeId, NodeInfo>()
  // An outdated report would show a voter that has failed since then as fetching, or as the leader.
  const outdated = new Set(userView.busyNodes.map(({ nodeId }) => nodeId))
  for (const { nodeId } of userView.brokers) {
    const node = outdated.has(nodeId) ? null : userView.node(nodeId)
    if (node?.facts && !node.isUnresponsive) facts.set(nodeId, node.facts)
  }
  return summarizeQuorum(facts, userView.quorum, userView.sampledMs, userView.downNodes)
}

/**
 * `facts` holds each node's DescribeNode report. `described` is the DescribeQuorum response, if
 * there is one, and takes precedence over those reports.
 */
export function summarizeQuorum(
  facts: ReadonlyMap<NodeId, NodeInfo>,
  described: Quorum | null,
  nowMs: number,
  downNodes: readonly NodeId[] = [],
): QuorumSummary | null {
  // A partitioned leader still reports itself as leader for a while, so the highest epoch wins.
  const [newest] = [...facts.values()]
    .map(each => each.quorum)
    .sort(
      (a, b) =>
        b.epoch - a.epoch ||
        Number(b.role === 'leader') - Number(a.role === 'leader') ||
        b.leaderId - a.leaderId,
    )
  const view = described === null ? newest : toQuorumView(described, nowMs)
  if (view === undefined) return null
  // Without a majority no new epoch begins, so a voter keeps reporting the leader that it has lost.
  const leaderId = view.leaderId < 0 || downNodes.includes(view.leaderId) ? null : view.leaderId
  const hasLeaderReport = described !== null || view.role === 'leader'
  const describeVoter = ({ nodeId }: { readonly nodeId: NodeId }): Voter => {
    const reported = facts.get(nodeId)
    const fetch = view.followers.find(each => each.nodeId === nodeId)
    const isLeader = nodeId === leaderId
    const isFetching = hasLeaderReport
      ? (fetch?.fetchedAgoMs ?? Infinity) < fetchTimeoutMs
      : reported?.quorum.leaderId === leaderId
    return {
      nodeId,
      role: reported?.quorum.role ?? (isLeader ? 'leader' : isFetching ? 'follower' : null),
      logEndOffset: reported?.quorum.logEndOffset ?? fetch?.logEndOffset ?? null,
      fetchedAgoMs: isLeader ? null : (fetch?.fetchedAgoMs ?? null),
      isWithLeader: isLeader || isFetching,
      unreachable: reported?.unreachable.map(each => each.nodeId) ?? [],
    }
  }
  const voters = view.voters.map(describeVoter).sort((a, b) => a.nodeId - b.nodeId)
  return { epoch: view.epoch, leaderId, highWatermark: view.highWatermark, voters }
}

/**
 * Returns the nodes that the quorum considers alive (its leader and all that fetch from it),
 * whether or not they respond to the console.
 */
export function collectQuorumContacts(
  facts: readonly NodeInfo[],
  described: Quorum | null,
  nowMs: number,
): ReadonlySet<NodeId> {
  const reported = facts
    .map(each => each.quorum)
    .filter(({ role }) => role === 'leader' || role === 'follower')
  const all = described && { ...described, voters: [...described.voters, ...described.observers] }
  return new Set(
    (all === null ? reported : [toQuorumView(all, nowMs)]).flatMap(({ leaderId, followers }) => [
      leaderId,
      ...followers.filter(each => each.fetchedAgoMs < fetchTimeoutMs).map(each => each.nodeId),
    ]),
  )
}

const toQuorumView = ({ leaderId, leaderEpoch, highWatermark, voters }: Quorum, nowMs: number) => {
  // The leader's own entry carries the leader's current time, which avoids clock skew.
  const leaderMs = Math.max(...voters.map(each => each.lastFetchTimestampMs))
  const leaderFetchMs = voters.find(each => each.id === leaderId)?.lastFetchTimestampMs ?? -1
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
        fetchedAgoMs: Math.max(0, (leaderFetchMs < 0 ? nowMs : leaderMs) - lastFetchTimestampMs),
      })),
  }
}
