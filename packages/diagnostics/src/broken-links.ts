/** Finds and describes the links that are down although both of their nodes are running. */
import type { NodeId } from '@trimaran/common'
import { activeConditions, type ClusterState } from './cluster-state.ts'
import { capitalizeFirst, displayName, formatNodeList, formatPeer, pluralize } from './format.ts'
import type { HealthSnapshot, NodeSnapshot } from './health-snapshot.ts'

export interface BrokenLink {
  readonly from: NodeId
  readonly to: NodeId
  /** The inter-node address of `to`; empty if it was not reported. */
  readonly address: string
  readonly reason: string
}

/** Returns every node's reports of unreachable peers, whether or not those are running. */
export const reportedLinks = ({ snapshot }: ClusterState): BrokenLink[] =>
  (snapshot?.nodes ?? []).flatMap(({ id: from, unreachable = [] }) =>
    unreachable.flatMap(({ nodeId: to, address = '', reason }) =>
      to === null ? [] : [{ from, to, address, reason }],
    ),
  )

/** Links are opened on demand, so the absence of a report counts only for a link that is in use. */
function isReachedByPeer({ nodes, quorum, topics }: HealthSnapshot, target: NodeId): boolean {
  const voters = quorum?.voters ?? []
  const peers = new Set(
    nodes
      .filter(({ id, isResponsive }) => id !== target && isResponsive === true)
      .filter(({ unreachable }) => unreachable?.every(({ nodeId }) => nodeId !== target))
      .map(({ id }) => id),
  )
  const isPeer = (id: NodeId): boolean => peers.has(id)
  if (peers.size === 0) return false
  // Voters connect to each other, and every node connects to the voter that is the controller.
  const hasQuorumLink = voters.includes(target)
    ? voters.length === 1 || voters.some(isPeer)
    : voters.length > 0 && voters.every(isPeer)
  return (
    hasQuorumLink ||
    topics.some(({ partitions }) =>
      partitions.some(({ leader, replicas }) =>
        leader === target ? replicas.some(isPeer) : isPeer(leader) && replicas.includes(target),
      ),
    )
  )
}

/** Allows for reconnecting, and for reports that were collected before the node resumed. */
const resumeGraceMs = 5000

const recentlyResumedNodes = ({ history, nowMs }: ClusterState): NodeId[] =>
  history.conditions.all
    .filter(({ event }) => event.kind === 'node.away' && event.facts.how === 'paused')
    .filter(({ endMs }) => endMs !== null && Math.abs(nowMs - endMs) < resumeGraceMs)
    .map(({ node }) => node)

export function findBrokenLinks(cluster: ClusterState): BrokenLink[] {
  const { snapshot, history, downNodes, lacksQuorum } = cluster
  if (snapshot === null) return []
  const withOutage = new Set(activeConditions(history, 'nodeDown').map(({ node }) => node))
  // The console queries its peers over the links, so it gets no response across a broken one.
  // Being unfenced is not enough, because a dead broker can stay so until its session expires.
  const isRunning = ({ id, isResponsive }: NodeSnapshot): boolean =>
    isResponsive === true ||
    (!(lacksQuorum || downNodes.includes(id) || withOutage.has(id)) &&
      isReachedByPeer(snapshot, id))
  const running = new Set(snapshot.nodes.filter(isRunning).map(({ id }) => id))
  const links = reportedLinks(cluster).filter(({ to }) => running.has(to))
  const resumed = links.length === 0 ? [] : recentlyResumedNodes(cluster)
  return links.filter(({ from, to }) => !resumed.includes(from) && !resumed.includes(to))
}

/** Returns the broken links of a node. A link that both ends report is listed once. */
export function findBrokenLinksOf(cluster: ClusterState, node: NodeId): BrokenLink[] {
  const links = findBrokenLinks(cluster)
  const inbound = links.filter(({ to }) => to === node)
  const outbound = links.filter(
    ({ from, to }) => from === node && !inbound.some(each => each.from === to),
  )
  return [...inbound, ...outbound]
}

/** A peer reports an outage after 5 s, and may notice it later than the controller. */
const reportDelayMs = 10_000

/**
 * Returns the link to a node that has been down since `sinceMs`, if only one voter has lost it and
 * another peer still uses its own. The controller's console cannot query a broker that has lost
 * only the controller, so it has no other sign that the broker is running.
 */
export function findPartialLinkFaults(
  cluster: ClusterState,
  node: NodeId,
  sinceMs: number,
): BrokenLink[] {
  const { snapshot, nowMs } = cluster
  if (snapshot === null || nowMs - sinceMs < reportDelayMs) return []
  const links = reportedLinks(cluster).filter(({ to }) => to === node)
  const voters = snapshot.quorum?.voters ?? []
  const isFromOneVoter = links.length === 1 && links.every(({ from }) => voters.includes(from))
  return isFromOneVoter && isReachedByPeer(snapshot, node) ? links : []
}

/** `links` lead to the same node. */
export function cannotReachText(links: readonly BrokenLink[]): string {
  const { to, address } = links.find(each => each.address !== '') ?? (links[0] as BrokenLink)
  const subject = capitalizeFirst(formatNodeList(links.map(({ from }) => from)))
  return `${subject} cannot reach ${formatPeer(to, address)}`
}

/** The node that the most peers cannot reach comes first, because it probably has the fault. */
export const groupByTarget = (links: readonly BrokenLink[]): BrokenLink[][] =>
  [...Map.groupBy(links, ({ to }) => to).values()].sort((a, b) => b.length - a.length)

const targetsMax = 3
const reasonLengthMax = 500

export const reasonText = (links: readonly BrokenLink[]): string =>
  displayName(links[0]?.reason ?? '', reasonLengthMax)

export function brokenLinksText(links: readonly BrokenLink[]): string {
  const groups = groupByTarget(links)
  const texts = groups
    .slice(0, targetsMax)
    .map(each => `${cannotReachText(each)}: ${reasonText(each)}.`)
  const omitted = groups.length - targetsMax
  if (omitted > 0) texts.push(`"trimaran cluster status" lists ${pluralize(omitted, 'more node')}.`)
  return texts.join(' ')
}
