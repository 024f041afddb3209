/**
 * No node can know that a peer was killed, paused or partitioned: it only sees a broken link or
 * missed heartbeats. This module merges those observations, and the affected node's own events,
 * into one synthetic `node.away` event per node outage.
 */
import { isShortStall, type StallFacts } from '@trimaran/common'
import type { ClusterEvent, EventId, EventOf, NodeId } from '@trimaran/common'
import { sortedUnique } from './format.ts'
import { findLinkFaultEvents } from './link-faults.ts'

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
  /** Set on a `log.truncated` event that only planned leader changes can have caused. */
  readonly isAfterHandover?: true
}

export interface NodeOutages {
  readonly outages: readonly NodeOutage[]
  /** Maps an event to the outage that replaces it. */
  readonly replacedBy: ReadonlyMap<EventId, EventId>
  /**
   * Maps an event to the outage that caused it or that it ends. Used if the event has no cause.
   */
  readonly outageByEvent: ReadonlyMap<EventId, EventId>
}

interface OutageDraft {
  readonly node: NodeId
  startMs: number
  endMs: number | null
  /** The events that show the node to be down. */
  evidence: ClusterEvent[]
  /** The node's own reports of lost peers or quorum, which show that it was up but isolated. */
  readonly isolationEvidence: ClusterEvent[]
  readonly recoveries: ClusterEvent[]
}

/** Timeouts and clock skew can spread the evidence of one outage over this interval. */
const slackMs = 3000
/**
 * A broker whose link broke after this long without contact was unresponsive, not killed.
 * Heartbeats are sent every two seconds, and a link times out after four or more.
 */
const unresponsiveMs = 3500

export const affectedNodeOf = ({ about, node }: HistoryEvent): NodeId => about.nodes?.[0] ?? node

/** `paused` lists the nodes whose processes are known to be suspended by a signal. */
export function detectNodeOutages(
  events: readonly ClusterEvent[],
  paused: readonly NodeId[],
  nowMs: number,
): NodeOutages {
  const withoutPeerLosses = events.filter(each => !isPeerEvent(each) || each.kind === 'peer.back')
  const linkFaults = findLinkFaultEvents(events, collectDrafts(withoutPeerLosses, nowMs))
  const nodeEvents = events.filter(each => !linkFaults.has(each))
  const drafts = withoutFalseOutages(collectDrafts(nodeEvents, nowMs), nodeEvents)
  const replacedBy = new Map<EventId, EventId>()
  const outageByEvent = new Map<EventId, EventId>()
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
    return outage
  })
  const pauses = Map.groupBy(
    outages.filter(({ facts }) => facts.how === 'paused'),
    affectedNodeOf,
  )
  const alarms = new Map<EventId | null, EventId>()
  for (const event of events) {
    const pause = pauses.get(affectedNodeOf(event))?.findLast(each => isFalseAlarm(event, each))?.id
    const id = event.kind === 'disk.recovered' ? alarms.get(event.cause) : pause
    if (id === undefined) continue
    alarms.set(event.id, id)
    replacedBy.set(event.id, id)
  }
  return { outages, replacedBy, outageByEvent }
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

/**
 * How long after a pause a slow-disk report may be a false alarm. A node keeps reporting a slow
 * write for ten seconds.
 */
const alarmWithinMs = 10_000 + slackMs

/**
 * True for a slow-disk report that a process pause explains: a write that was in flight when the
 * process paused appears to have taken the whole pause.
 */
function isFalseAlarm(event: ClusterEvent, { time, facts, cost }: NodeOutage): boolean {
  if (event.kind !== 'disk.slow' && event.kind !== 'disk.reported') return false
  const { waitMs } = event.facts
  const isDuringPause = event.time >= time && event.time < (facts.backTime ?? 0) + alarmWithinMs
  return isDuringPause && waitMs !== null && waitMs < (cost.pauseMs ?? 0) + slackMs
}

/** Fencings and elections have effects of their own, so they remain separate events. */
const isMergedIntoOutage = ({ kind }: ClusterEvent): boolean =>
  kind.startsWith('node.') || kind.startsWith('peer.') || kind === 'broker.stopping'

/** Returns the node that the event shows to be down, if any. */
function downNodeOf(event: ClusterEvent): NodeId | null {
  switch (event.kind) {
    case 'node.stopping':
    case 'node.stopped':
    case 'node.died':
    case 'node.paused':
    case 'node.lost':
    case 'peer.gone':
    case 'peer.unreachable':
    case 'broker.stopping':
      return affectedNodeOf(event)
    case 'broker.fenced':
      return event.facts.reason === 'asked' ? null : affectedNodeOf(event)
    case 'quorum.leader':
      return ['linkBroken', 'silent', 'handedOver'].includes(event.facts.reason)
        ? event.facts.former
        : null
    default:
      return null
  }
}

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

const recoveryKinds = new Set([
  'node.started',
  'peer.back',
  'broker.registered',
  'broker.unfenced',
  'broker.unregistered',
])

function collectDrafts(events: readonly ClusterEvent[], nowMs: number): OutageDraft[] {
  const drafts: OutageDraft[] = []
  const latest = new Map<NodeId, OutageDraft>()
  for (const event of events) {
    const node = downNodeOf(event)
    if (node === null) {
      if (event.kind === 'node.started')
        for (const each of latest.values()) endIfObserverRestarted(each, event)
      const draft = recoveryKinds.has(event.kind) ? latest.get(affectedNodeOf(event)) : undefined
      if (draft !== undefined && isRecoveryFrom(draft, event)) recordRecovery(draft, event)
      else if (isUnnoticedRestart(event)) {
        // The node restarted before any peer noticed that it was down.
        const [id, { time }] = [affectedNodeOf(event), event]
        const selfReportedOutage = {
          node: id,
          startMs: time,
          endMs: time,
          evidence: [event],
          isolationEvidence: [],
          recoveries: [event],
        }
        latest.set(id, selfReportedOutage)
        drafts.push(selfReportedOutage)
      }
      continue
    }
    const startMs = event.time - (event.kind === 'node.paused' ? (event.cost.pauseMs ?? 0) : 0)
    let draft = latest.get(node)
    if (draft !== undefined) endIfOnlyElection(draft, event.time)
    if (draft === undefined || !belongsTo(draft, event, startMs)) {
      draft = { node, startMs, endMs: null, evidence: [], isolationEvidence: [], recoveries: [] }
      latest.set(node, draft)
      drafts.push(draft)
    }
    draft.evidence.push(event)
    // A node's own pause event is preferred, because peers only know their last contact.
    draft.startMs = event.kind === 'node.paused' ? startMs : Math.min(draft.startMs, startMs)
    if (event.kind === 'node.paused') draft.endMs = event.time
  }
  for (const draft of latest.values()) endIfOnlyElection(draft, nowMs)
  // A node that had not started yet when the cluster was bootstrapped was never down.
  return drafts.filter(
    ({ evidence, recoveries }) =>
      evidence.some(({ kind }) => kind !== 'peer.unreachable') ||
      !recoveries.some(each => each.kind === 'broker.registered' && each.facts.previous === 'none'),
  )
}

/** A node that stays down loses its links and its session within this time. */
const confirmedWithinMs = 30_000

/**
 * Ends an outage whose only evidence is an election. If an unresponsive quorum leader is replaced,
 * but recovers before anything else times out, no event marks its return.
 */
function endIfOnlyElection(draft: OutageDraft, nowMs: number): void {
  const lastMs = draft.evidence.at(-1)?.time ?? nowMs
  const isOnlyElection = draft.evidence.every(each => isLinkEvent(each) && !isPeerEvent(each))
  if (isOnlyElection && nowMs - lastMs > confirmedWithinMs) draft.endMs ??= lastMs
}

/** True if the observation is further evidence of this outage, and does not start a new one. */
function belongsTo(
  { endMs, evidence }: OutageDraft,
  observation: ClusterEvent,
  startMs: number,
): boolean {
  if (endMs === null || startMs < endMs) return true
  if (observation.kind === 'broker.fenced' && observation.facts.reason === 'restarted') return true
  // Peers may react to a pause just after it has ended.
  const isSelfReported =
    observation.node === affectedNodeOf(observation) || observation.kind === 'broker.stopping'
  return !isSelfReported && startMs < endMs + slackMs && evidence.at(-1)?.kind === 'node.paused'
}

const isUnnoticedRestart = (event: ClusterEvent): boolean =>
  event.kind === 'broker.registered' && ['unclean', 'newDisk'].includes(event.facts.previous)

/** Log recovery can take this long between a node's start and its registration. */
const recoveryWindowMs = 3_600_000

/** Returns true if the event is part of the node's return from this outage, not a later one. */
function isRecoveryFrom(
  { endMs, evidence, recoveries }: OutageDraft,
  { kind, time }: ClusterEvent,
): boolean {
  if (kind !== 'peer.back' && recoveries.some(each => each.kind === kind)) return false
  if (endMs === null) return true
  if (kind === 'peer.back' || kind === 'broker.unfenced') return time - endMs < recoveryWindowMs
  const isRestart = recoveries.some(
    each => each.kind === 'node.started' || each.kind === 'broker.registered',
  )
  const hasKeptRunning =
    evidence.some(each => each.kind === 'node.paused') ||
    recoveries.some(each => each.kind === 'broker.unfenced')
  return !hasKeptRunning && time - endMs < (isRestart ? recoveryWindowMs : confirmedWithinMs)
}

/**
 * Ends an outage whose only observer has restarted. Only the process that lost a peer reports its
 * return, and the new process reports the peer again if it is still down.
 */
function endIfObserverRestarted(draft: OutageDraft, start: ClusterEvent): void {
  if (draft.evidence.every(each => isPeerEvent(each) && each.node === start.node))
    draft.endMs ??= start.time
}

function recordRecovery(draft: OutageDraft, event: ClusterEvent): void {
  draft.recoveries.push(event)
  // A link can be restored while the node is still fenced or shutting down.
  if (event.kind !== 'peer.back' || draft.evidence.every(isLinkEvent)) draft.endMs ??= event.time
}

const isPeerEvent = ({ kind }: ClusterEvent): boolean => kind.startsWith('peer.')
const isLinkEvent = (event: ClusterEvent): boolean =>
  isPeerEvent(event) || event.kind === 'node.lost' || event.kind === 'quorum.leader'

const observersOf = ({ node, evidence }: OutageDraft): NodeId[] =>
  sortedUnique(evidence.map(each => each.node).filter(id => id !== node))

/**
 * Returns the weight of the evidence that the node was down at a given time. Evidence from the
 * quorum or the node itself outweighs that of any number of peers, unless it comes too late to
 * confirm what they saw.
 */
function evidenceWeightOf(draft: OutageDraft): (timeMs: number) => number {
  const index = draft.evidence.findIndex(each => !isPeerEvent(each))
  const confirmation = draft.evidence[index]
  const evidence = confirmation === undefined ? draft.evidence : draft.evidence.slice(0, index)
  const peerCount = observersOf({ ...draft, evidence }).length
  if (confirmation === undefined) return () => peerCount
  // A pause is reported when it ends.
  if (confirmation.kind === 'node.paused') return () => Infinity
  const delayMs = failureModeOf(confirmation) === 'shutDown' ? slackMs : confirmedWithinMs
  return timeMs => (timeMs + delayMs < confirmation.time ? peerCount : Infinity)
}

const isDuring = ({ startMs, endMs }: OutageDraft, timeMs: number): boolean =>
  startMs <= timeMs && timeMs <= (endMs ?? Infinity) + slackMs

/**
 * To a partitioned node, all peers appear to be down. Those false outages are folded into the
 * node's own outage.
 */
function withoutFalseOutages(
  drafts: readonly OutageDraft[],
  events: readonly ClusterEvent[],
): OutageDraft[] {
  const byNode = Map.groupBy(drafts, ({ node }) => node)
  const reporterOutageAt = ({ node, time }: ClusterEvent, earlyMs = 0): OutageDraft | undefined => {
    const draft = byNode.get(node)?.findLast(({ startMs }) => startMs <= time + earlyMs)
    if (draft === undefined || !isDuring(draft, Math.max(time, draft.startMs))) return undefined
    // After a restart, the node's observations no longer belong to this outage.
    return draft.recoveries.some(each => each.kind === 'node.started' && each.time <= time)
      ? undefined
      : draft
  }
  const isolations = new Set(
    [
      ...drafts.flatMap(({ evidence }) => evidence.filter(isPeerEvent)),
      ...events.filter(isQuorumLossEvent),
    ]
      .flatMap(each => reporterOutageAt(each) ?? [])
      .filter(each => classifyFailure(each) !== 'shutDown'),
  )
  const weights = new Map(drafts.map(draft => [draft, evidenceWeightOf(draft)]))
  const outweighs = (a: OutageDraft, b: OutageDraft, timeMs: number): boolean => {
    const [ofA = 0, ofB = 0] = [a, b].map(each => weights.get(each)?.(timeMs))
    // Later evidence breaks a tie, because operators often stop the node that has the fault.
    return ofA === ofB && timeMs < Infinity ? outweighs(a, b, Infinity) : ofA > ofB
  }
  const misattributed = drafts.flatMap(draft =>
    draft.evidence.filter(isPeerEvent).flatMap(observation => {
      // An isolated node can notice the fault before its peers do.
      const next = reporterOutageAt(observation, slackMs)
      const isEarly = next !== undefined && (isolations.has(next) || isSameProcessBack(draft))
      const reporterOutage = reporterOutageAt(observation) ?? (isEarly ? next : undefined)
      const isFalseOutage =
        reporterOutage !== undefined && outweighs(reporterOutage, draft, observation.time)
      return isFalseOutage ? [{ draft, observation, reporterOutage }] : []
    }),
  )
  for (const { draft, observation, reporterOutage } of misattributed) {
    draft.evidence = draft.evidence.filter(each => each !== observation)
    if (draft.startMs === observation.time) draft.startMs = draft.evidence[0]?.time ?? draft.startMs
    reporterOutage.isolationEvidence.push(observation)
    if (draft.evidence.length === 0)
      reporterOutage.recoveries.push(...draft.recoveries.filter(isPeerEvent))
  }
  for (const event of events)
    if (isQuorumLossEvent(event)) reporterOutageAt(event)?.isolationEvidence.push(event)
  return drafts.filter(({ evidence }) => evidence.length > 0)
}

const isQuorumLossEvent = (event: ClusterEvent): boolean =>
  event.kind === 'quorum.lost' ||
  (event.kind === 'controller.resigned' && event.facts.reason === 'noMajority')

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
  const { node, evidence, endMs } = draft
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
    id: mergedEvents[0]?.id ?? `${evidence[0]?.id}a`,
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

const showsRestart = (event: ClusterEvent): boolean =>
  event.kind === 'node.started' ||
  event.kind === 'broker.registered' ||
  (event.kind === 'peer.back' && event.facts.isSameProcess === false)

/**
 * Peers compare incarnation ids when they reconnect. So does the controller, in every release: a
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
  const first = evidence.map(failureModeOf).find(each => each !== null) ?? 'silent'
  if (first !== 'shutDown' && isolationEvidence.length > 0) return 'cutOff'
  if (first !== 'disconnected') return first
  if (isSameProcessBack(draft)) return 'cutOff'
  // An operator often restarts a node that a firewall has disconnected. A `clean` registration does
  // not show that, because a killed process also leaves its logs intact.
  return recoveries.some(showsRestart) && previous !== 'stopped' ? 'killed' : first
}

function failureModeOf(observation: ClusterEvent): NodeOutageFacts['how'] | null {
  switch (observation.kind) {
    case 'node.stopping':
    case 'node.stopped':
    case 'broker.stopping':
      return 'shutDown'
    case 'broker.registered':
      return 'killed'
    case 'peer.gone':
      return observation.facts.isRefused ? 'disconnected' : null
    case 'peer.unreachable':
      return observation.facts.reason.includes('ECONNREFUSED') ? 'disconnected' : null
    case 'node.lost':
    case 'quorum.leader':
      if (observation.facts.reason === 'handedOver') return 'shutDown'
      return observation.facts.reason === 'silent' ? 'silent' : null
    case 'broker.fenced': {
      const { reason, silentMs } = observation.facts
      if (reason === 'controlledShutdown') return 'shutDown'
      if (reason === 'restarted') return 'killed'
      if (reason === 'silent') return 'silent'
      return reason === 'sessionTimeout' || (silentMs ?? 0) > unresponsiveMs
        ? 'silent'
        : 'disconnected'
    }
    default:
      return null
  }
}
