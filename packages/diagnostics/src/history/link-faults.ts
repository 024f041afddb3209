/**
 * Separates the failure of a link from the outage of a node. In a partial partition, two running
 * nodes report each other as lost, but neither is down.
 */
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { findFrom, type NodePeriod, PeriodIndex } from './time-index.ts'

/** The quorum dates an outage from its last contact, at most this long after a peer's report. */
const confirmedWithinMs = 5000
/** Allows for clock skew, and for peers that react to a pause just after it has ended. */
const slackMs = 3000

/** Groups each node's reports about a peer, from the loss of the link to its return. */
export function groupByDisconnection(events: readonly ClusterEvent[]): ClusterEvent[][] {
  const groups: ClusterEvent[][] = []
  const openByReporter = new Map<NodeId, Map<NodeId | undefined, ClusterEvent[]>>()
  for (const event of events) {
    if (event.kind === 'node.started') openByReporter.delete(event.node)
    if (!event.kind.startsWith('peer.')) continue
    const peer = event.about.nodes?.[0]
    const open = openByReporter.get(event.node) ?? new Map<NodeId | undefined, ClusterEvent[]>()
    const group = open.get(peer) ?? []
    if (group.push(event) === 1) groups.push(group)
    openByReporter.set(event.node, open.set(peer, group))
    if (event.kind === 'peer.back') open.delete(peer)
  }
  return groups
}

const showsRunningPeer = (event: ClusterEvent): boolean =>
  (event.kind === 'peer.back' && event.facts.isSameProcess === true) ||
  (event.kind === 'peer.unreachable' && event.facts.isUnfenced === true)

/** The journal does not record the session timeout, which is assumed to be at most this long. */
const sessionMaxMs = 120_000

/**
 * A dead broker can stay unfenced until its session expires. The next event that is about the
 * peer's process, or that the peer reports about a link, shows whether it was still running.
 */
function wasPeerDead(group: readonly ClusterEvent[], peerEvents: readonly ClusterEvent[]): boolean {
  const lostMs = group[0]?.time ?? 0
  const back = group.find(each => each.kind === 'peer.back')
  if (back?.facts.isSameProcess === true) return false
  const untilMs = back?.time ?? Infinity
  const later = findFrom(peerEvents, lostMs, ({ time }) => time > lostMs)
  const next = later !== undefined && later.time <= untilMs ? later : back
  if (next === undefined) return false
  if (next.kind === 'broker.fenced' && next.facts.reason === 'sessionTimeout')
    return next.time - (next.facts.silentMs ?? 0) <= lostMs + slackMs
  const isRestart =
    next.kind === 'node.started' ||
    next.kind === 'broker.registered' ||
    (next.kind === 'broker.fenced' && next.facts.reason === 'restarted') ||
    (next === back && back.facts.isSameProcess === false)
  return isRestart && next.time - lostMs <= sessionMaxMs
}

/** Returns the node whose process the event shows to be running, stopped or replaced. */
function processOf({ kind, node, about }: ClusterEvent): NodeId | null {
  if (kind.startsWith('peer.')) return node
  const isLifecycle = /^(node\.(started|stopping)|broker\.(registered|fenced|stopping))$/.test(kind)
  return isLifecycle ? (about.nodes?.[0] ?? node) : null
}

/**
 * Returns the `peer.*` events about a running peer that no outage of either node explains.
 * `outages` are those that the quorum or the affected node reported.
 */
export function findLinkFaultEvents(
  events: readonly ClusterEvent[],
  outages: readonly NodePeriod[],
): Set<ClusterEvent> {
  const index = new PeriodIndex(outages)
  const byProcess = Map.groupBy(
    events.toSorted((a, b) => a.time - b.time),
    processOf,
  )
  const isExplained = (event: ClusterEvent): boolean => {
    const { node, about, time } = event
    const lateMs = showsRunningPeer(event) ? 0 : slackMs
    return [node, ...(about.nodes ?? [])].some(
      id => index.overlapping(id, time - lateMs, time + confirmedWithinMs).length > 0,
    )
  }
  return new Set(
    groupByDisconnection(events).flatMap(group => {
      if (!group.some(showsRunningPeer)) return []
      // A link can stay down after the restart that broke it.
      const first = group.findIndex(each => each.kind !== 'peer.back' && !isExplained(each))
      const peer = group[first]?.about.nodes?.[0]
      if (peer === undefined) return []
      const unexplained = group.slice(first)
      return wasPeerDead(unexplained, byProcess.get(peer) ?? []) ? [] : unexplained
    }),
  )
}
