/**
 * No node can know that a peer was killed, paused or partitioned: it only sees a broken link or
 * missed heartbeats. This module merges those observations, and the affected node's own events,
 * into one synthetic `node.away` event per node outage.
 */
import type { ClusterEvent, EventId, EventOf, NodeId, StallFacts } from '@trimaran/common'
import { isShortStall } from '@trimaran/journal/stalls'
import { sortedUnique } from '../format.ts'
import { attributeFaults } from './fault-attribution.ts'
import { findLinkFaultEvents } from './link-faults.ts'
import {
  affectedNodeOf,
  collectDrafts,
  failureModeOf,
  isPeerEvent,
  type OutageDraft,
  showsRestart,
  slackMs,
} from './outage-drafts.ts'

export { affectedNodeOf } from './outage-drafts.ts'

export interface NodeOutageFacts {
  /**
   * The failure mode. `died` is an exit on a fatal error, and `cutOff` a network partition.
   * `silent` (unresponsive) is how a paused, partitioned or powered-off node looks to its peers.
   * `disconnected` is how a dead process and a rejecting firewall look, until the node returns.
   */
  readonly how: 'shutDown' | 'died' | 'killed' | 'paused' | 'cutOff' | 'silent' | 'disconnected'
  /** Set if the process that returned is the one that was lost. */
  readonly isSameProcess?: true
  /** Set if a network partition separated the node from only this peer. */
  readonly lostPeer?: NodeId
  /** The nodes that observed the outage. */
  readonly seenBy: readonly NodeId[]
  /** The fatal error, if the node exited with one. */
  readonly error: string | null
  /** Set if that error is a bug in Trimaran. */
  readonly isInternalError?: true
  /** What the node measured during a pause. */
  readonly stall?: StallFacts
  /** When the node returned, or null if it is still down. */
  readonly backTime: number | null
}

/**
 * A synthetic event, created when journals are read and never stored. It reuses the id of the first
 * event that it replaces, if any.
 */
export interface NodeOutage extends Omit<EventOf<'node.paused'>, 'kind' | 'facts'> {
  readonly kind: 'node.away'
  readonly facts: NodeOutageFacts
}

export type HistoryEvent = (ClusterEvent | NodeOutage) & {
  /** Set on a `log.truncated` event whose leader changes kept every acknowledged record. */
  readonly isUnacknowledged?: true
  /** Set on a `broker.unfenced` event: the time since the observed start of its outage. */
  readonly downtimeMs?: number
  /** Set on a change that was committed only after the next quorum election, this much later. */
  readonly commitDelayMs?: number
  /** Set if a filter removed partitions from the event. Its facts still cover all of them. */
  readonly isNarrowed?: true
}

export interface NodeOutages {
  readonly outages: readonly NodeOutage[]
  /** Maps an event to the outage that replaces it. */
  readonly replacedBy: ReadonlyMap<EventId, EventId>
  /**
   * Maps an event to the outage that caused it or that it ends. Used if the event has no cause.
   */
  readonly outageByEvent: ReadonlyMap<EventId, EventId>
  /** The `downtimeMs` of `broker.unfenced` events. */
  readonly downtimesMs: ReadonlyMap<EventId, number>
}

/**
 * `paused` lists the nodes whose processes are known to be suspended by a signal, and `running`
 * those that have just returned their journals.
 */
export function detectNodeOutages(
  events: readonly ClusterEvent[],
  { paused, running }: Record<'paused' | 'running', readonly NodeId[]>,
  nowMs: number,
): NodeOutages {
  const withoutPeerLosses = events.filter(each => !isPeerEvent(each) || each.kind === 'peer.back')
  const confirmed = collectDrafts(withoutPeerLosses, nowMs)
  const suspected = findLinkFaultEvents(events, confirmed)
  const { reporter, link } = attributeFaults(events, confirmed, suspected, running)
  const nodeEvents = events.filter(each => !link.has(each))
  const drafts = collectDrafts(nodeEvents, nowMs, reporter)
  const replacedBy = new Map<EventId, EventId>()
  const outageByEvent = new Map<EventId, EventId>()
  const downtimesMs = new Map<EventId, number>()
  const stalls = events
    .filter(each => each.kind === 'node.stalled')
    .filter(each => !isShortStall(each))
  const outages = drafts.map(draft => {
    const stall = findStall(draft, stalls)
    const outage = toOutageEvent(draft, paused, stall?.facts)
    if (stall !== undefined && outage.facts.how === 'paused') replacedBy.set(stall.id, outage.id)
    for (const { id } of [...draft.evidence.filter(isMergedIntoOutage), ...draft.isolationEvidence])
      replacedBy.set(id, outage.id)
    for (const { id } of [...draft.evidence, ...draft.recoveries]) outageByEvent.set(id, outage.id)
    for (const { id, kind } of draft.recoveries)
      if (kind === 'peer.back') replacedBy.set(id, outage.id)
    const unfencing = findUnfencing(draft)
    if (unfencing !== undefined)
      downtimesMs.set(unfencing.id, Math.max(0, unfencing.time - outage.time))
    return outage
  })
  return { outages, replacedBy, outageByEvent, downtimesMs }
}

/** Returns the longest stall that covers the middle of one of the outage's pauses. */
function findStall(
  { node, evidence }: OutageDraft,
  stalls: readonly EventOf<'node.stalled'>[],
): EventOf<'node.stalled'> | undefined {
  return evidence
    .filter(({ kind }) => kind === 'node.paused')
    .map(({ time, cost, count = 1 }) => time - (cost.pauseMs ?? 0) / count / 2)
    .flatMap(middleMs =>
      stalls.filter(
        each =>
          each.node === node &&
          each.time >= middleMs &&
          each.time - each.facts.durationMs <= middleMs,
      ),
    )
    .sort((a, b) => b.facts.durationMs - a.facts.durationMs)[0]
}

/** Fencings and elections have effects of their own, so they remain separate events. */
const isMergedIntoOutage = ({ kind }: ClusterEvent): boolean =>
  kind.startsWith('node.') || kind.startsWith('peer.') || kind === 'broker.stopping'

/** Peers keep dialing a decommissioned node for a while, which is no evidence of an outage. */
export function withoutRemovedPeers(events: readonly ClusterEvent[]): ClusterEvent[] {
  const unregistered = new Set<NodeId>()
  let voters: readonly NodeId[] = []
  return events.filter(event => {
    const node = affectedNodeOf(event)
    if (event.kind === 'quorum.voters') ({ voters } = event.facts)
    if (event.kind === 'broker.unregistered') unregistered.add(node)
    if (event.kind === 'broker.registered') unregistered.delete(node)
    return !isPeerEvent(event) || !unregistered.has(node) || voters.includes(node)
  })
}

const observersOf = ({ node, evidence }: OutageDraft): NodeId[] =>
  sortedUnique(evidence.map(each => each.node).filter(id => id !== node))

/** Only the node's own reports can show that it kept its other links. */
function onlyLostPeerOf(draft: OutageDraft): NodeId | undefined {
  const lost = draft.isolationEvidence.filter(isPeerEvent).map(affectedNodeOf)
  return new Set([...lost, ...observersOf(draft)]).size === 1 ? lost[0] : undefined
}

function toOutageEvent(
  draft: OutageDraft,
  paused: readonly NodeId[],
  stall: StallFacts | undefined,
): NodeOutage {
  const { node, evidence, isolationEvidence, endMs } = draft
  const mergedEvents = evidence.filter(isMergedIntoOutage)
  const ids = new Set(evidence.map(({ id }) => id))
  const eventWithCause = mergedEvents.find(({ cause }) => cause !== null && !ids.has(cause))
  const fatalExit = evidence.find(each => each.kind === 'node.died')
  const how = classifyFailure(draft)
  // `node.paused` misses up to a second of the pause. A node with clients measures stalls better.
  const stallStartMs = how === 'paused' && stall && endMs !== null ? endMs - stall.durationMs : null
  const startMs = Math.min(draft.startMs, stallStartMs ?? Infinity)
  const lostPeer = how === 'cutOff' ? onlyLostPeerOf(draft) : undefined
  return {
    v: 1,
    id: mergedEvents[0]?.id ?? `${(evidence[0] ?? isolationEvidence[0])?.id}a`,
    time: startMs,
    node: evidence[0]?.node ?? node,
    kind: 'node.away',
    about: { nodes: [node] },
    cause: eventWithCause?.cause ?? null,
    certainty: eventWithCause?.certainty ?? 'known',
    by: null,
    facts: {
      how: how === 'silent' && endMs === null && paused.includes(node) ? 'paused' : how,
      seenBy: observersOf(draft),
      error: fatalExit === undefined ? null : (fatalExit.facts.error ?? fatalExit.facts.code),
      ...(fatalExit?.facts.internalError && { isInternalError: true }),
      ...(isSameProcessBack(draft) && { isSameProcess: true }),
      ...(lostPeer !== undefined && { lostPeer }),
      ...(stall !== undefined && { stall }),
      backTime: endMs,
    },
    cost: endMs === null ? {} : { pauseMs: Math.max(0, endMs - startMs) },
  }
}

/**
 * Returns the unfencing that ends the outage, unless nothing recorded when the outage began. A link
 * failure that ended without a fencing is not the start of a restart that follows it.
 */
function findUnfencing({ evidence, recoveries, endMs }: OutageDraft): ClusterEvent | undefined {
  const [first] = evidence
  const fencing = evidence.find(({ kind }) => kind === 'broker.fenced')
  if (first === undefined || fencing === undefined || endMs === null) return undefined
  // Only a new registration is evidence of `killed`.
  if (failureModeOf(first) === 'killed') return undefined
  const isContinuous =
    fencing.time <= endMs ||
    recoveries.some(each => showsRestart(each) && each.time <= endMs + slackMs)
  return isContinuous ? recoveries.find(({ kind }) => kind === 'broker.unfenced') : undefined
}

/**
 * Peers compare incarnation ids when they reconnect. So does the controller: a
 * new incarnation must register, and that registration is the cause of its unfencing.
 */
function isSameProcessBack({ endMs, recoveries }: OutageDraft): boolean {
  if (endMs === null) return false
  // A later restart can be among the recoveries, but did not end this outage.
  const ending = recoveries.filter(({ time }) => time <= endMs + slackMs)
  return (
    !ending.some(showsRestart) &&
    ending.some(each =>
      each.kind === 'peer.back'
        ? each.facts.isSameProcess
        : each.kind === 'broker.unfenced' && each.cause === null,
    )
  )
}

function classifyFailure(draft: OutageDraft): NodeOutageFacts['how'] {
  const { evidence, isolationEvidence, recoveries } = draft
  const has = (kind: string): boolean => evidence.some(each => each.kind === kind)
  const previous = recoveries.find(each => each.kind === 'node.started')?.facts.previous
  if (has('node.died') || previous === 'died') return 'died'
  if (has('node.paused')) return 'paused'
  // The first evidence wins, because a hung node is often stopped or killed afterwards.
  const firstEvent = evidence.find(each => failureModeOf(each) !== null)
  const first = (firstEvent && failureModeOf(firstEvent)) ?? 'silent'
  // A stopping node loses its links and the quorum too.
  const stopMs = first === 'shutDown' ? (firstEvent?.time ?? 0) - slackMs : Infinity
  if (isolationEvidence.some(({ time }) => time < stopMs)) return 'cutOff'
  if (first !== 'disconnected') return first
  if (isSameProcessBack(draft)) return 'cutOff'
  // An operator often restarts a node that a firewall has disconnected. A `clean` registration does
  // not show that, because a killed process also leaves its logs intact.
  return recoveries.some(showsRestart) && previous !== 'stopped' ? 'killed' : first
}
