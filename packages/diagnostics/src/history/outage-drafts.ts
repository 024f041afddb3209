/** Groups the events that show a node to be down or back into periods, one for each outage. */
import type { ClusterEvent, EventId, NodeId } from '@trimaran/common'
import { PeriodIndex } from './time-index.ts'

export interface OutageDraft {
  readonly node: NodeId
  startMs: number
  endMs: number | null
  /** When the node's next process started, if that is among the recoveries. */
  restartMs: number | null
  /** The events that show the node to be down. */
  readonly evidence: ClusterEvent[]
  /** The node's own reports of lost peers or quorum, which show that it was up but isolated. */
  readonly isolationEvidence: ClusterEvent[]
  readonly recoveries: ClusterEvent[]
}

/** Timeouts and clock skew can spread the evidence of one outage over this interval. */
export const slackMs = 3000
/**
 * A broker whose link broke after this long without contact was unresponsive, not killed.
 * Heartbeats are sent every two seconds, and a link times out after four or more.
 */
const unresponsiveMs = 3500

export const affectedNodeOf = ({ about, node }: Pick<ClusterEvent, 'about' | 'node'>): NodeId =>
  about.nodes?.[0] ?? node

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

const recoveryKinds = new Set([
  'node.started',
  'peer.back',
  'broker.registered',
  'broker.unfenced',
  'broker.unregistered',
])

const newDraft = (node: NodeId, startMs: number): OutageDraft => ({
  node,
  startMs,
  endMs: null,
  restartMs: null,
  evidence: [],
  isolationEvidence: [],
  recoveries: [],
})

/** `isolationEvents` are the `peer.*` events that belong to an outage of their reporter. */
export function collectDrafts(
  events: readonly ClusterEvent[],
  nowMs: number,
  isolationEvents: ReadonlySet<ClusterEvent> = new Set(),
): OutageDraft[] {
  const drafts: OutageDraft[] = []
  const latest = new Map<NodeId, OutageDraft>()
  const sessionEnds = findSessionEnds(events)
  const draftByEvidence = new Map<EventId | null, OutageDraft>()
  const add = (draft: OutageDraft): OutageDraft => {
    latest.set(draft.node, draft)
    drafts.push(draft)
    return draft
  }
  const recover = (node: NodeId, event: ClusterEvent): void => {
    const draft = latest.get(node)
    if (draft !== undefined && isRecoveryFrom(draft, event)) recordRecovery(draft, event)
    else if (isUnnoticedRestart(event)) {
      // The node restarted before any peer noticed that it was down.
      const { time } = event
      add({ ...newDraft(node, time), endMs: time, evidence: [event], recoveries: [event] })
    }
  }
  for (const event of events) {
    const node = downNodeOf(event)
    if (node === null) {
      if (event.kind === 'node.started')
        for (const each of latest.values()) endIfObserverRestarted(each, event)
      if (recoveryKinds.has(event.kind)) recover(affectedNodeOf(event), event)
      if (isolationEvents.has(event)) recover(event.node, event)
      continue
    }
    const isIsolation = isolationEvents.has(event)
    let draft = latest.get(isIsolation ? event.node : node)
    if (draft !== undefined) endIfOnlyElection(draft, event.time)
    if (isIsolation) {
      if (draft === undefined || !covers(draft, event.time, Infinity))
        draft = add(newDraft(event.node, event.time))
      draft.isolationEvidence.push(event)
      continue
    }
    const startMs = event.time - (event.kind === 'node.paused' ? (event.cost.pauseMs ?? 0) : 0)
    // An election needs a majority, so it can follow the return of the leader whose loss caused it.
    const causing = event.kind === 'quorum.leader' ? draftByEvidence.get(event.cause) : undefined
    if (causing?.node === node) draft = causing
    else if (draft === undefined || !belongsTo(draft, event, startMs, sessionEnds.has(event.id)))
      draft = add(newDraft(node, startMs))
    draft.evidence.push(event)
    draftByEvidence.set(event.id, draft)
    // A node's own pause event is preferred, because peers only know their last contact.
    draft.startMs = event.kind === 'node.paused' ? startMs : Math.min(draft.startMs, startMs)
    if (event.kind === 'node.paused') draft.endMs = event.time
  }
  for (const draft of latest.values()) endIfOnlyElection(draft, nowMs)
  addQuorumLosses(drafts, events)
  return drafts.filter(draft => !isBeforeFirstStart(draft))
}

/** Returns the fencings and their causes, except a loss that a quorum election also observed. */
function findSessionEnds(events: readonly ClusterEvent[]): Set<EventId | null> {
  const ids = new Set<EventId | null>()
  for (const { kind, id, cause } of events) if (kind === 'broker.fenced') ids.add(id).add(cause)
  for (const { kind, cause } of events) if (kind === 'quorum.leader') ids.delete(cause)
  return ids
}

/** A node that had not started yet when the cluster was bootstrapped was never down. */
const isBeforeFirstStart = ({ evidence, isolationEvidence, recoveries }: OutageDraft): boolean =>
  !isolationEvidence.some(isPeerEvent) &&
  evidence.every(({ kind }) => kind === 'peer.unreachable') &&
  recoveries.some(each => each.kind === 'broker.registered' && each.facts.previous === 'none')

/**
 * Returns true if the time is within the outage, or at most `earlyMs` before it. A process that
 * starts afterwards has no part in the outage.
 */
const covers = (draft: OutageDraft, timeMs: number, earlyMs = 0): boolean =>
  draft.startMs <= timeMs + earlyMs &&
  timeMs <= (draft.endMs ?? Infinity) + slackMs &&
  timeMs < (draft.restartMs ?? Infinity)

/** Returns the outages of the node for which `covers` holds. */
export const outagesAt = (
  outages: PeriodIndex<OutageDraft>,
  node: NodeId,
  timeMs: number,
  earlyMs = 0,
): OutageDraft[] =>
  outages
    .overlapping(node, timeMs - slackMs, timeMs + earlyMs)
    .filter(each => covers(each, timeMs, earlyMs))

/** A node reports an unresponsive peer after this long, which is later than a lost quorum. */
export const peerReportDelayMs = 5000

export const isQuorumLossEvent = (event: ClusterEvent): boolean =>
  event.kind === 'quorum.lost' ||
  (event.kind === 'controller.resigned' && event.facts.reason === 'noMajority')

function addQuorumLosses(drafts: readonly OutageDraft[], events: readonly ClusterEvent[]): void {
  const outages = new PeriodIndex(drafts)
  for (const event of events.filter(isQuorumLossEvent)) {
    const includesEvent = (draft: OutageDraft): boolean =>
      covers(draft, event.time, draft.isolationEvidence.some(isPeerEvent) ? peerReportDelayMs : 0)
    outagesAt(outages, event.node, event.time, peerReportDelayMs)
      .findLast(includesEvent)
      ?.isolationEvidence.push(event)
  }
}

/** A node that stays down loses its links and its session within this time. */
export const confirmedWithinMs = 30_000

/**
 * Ends an outage whose only evidence is an election. If an unresponsive quorum leader is replaced,
 * but recovers before anything else times out, no event marks its return.
 */
function endIfOnlyElection(draft: OutageDraft, nowMs: number): void {
  const lastMs = draft.evidence.at(-1)?.time ?? nowMs
  const isOnlyElection =
    draft.isolationEvidence.length === 0 &&
    draft.evidence.every(each => isLinkEvent(each) && !isPeerEvent(each))
  if (isOnlyElection && nowMs - lastMs > confirmedWithinMs) draft.endMs ??= lastMs
}

/** True if the observation is further evidence of this outage, and does not start a new one. */
function belongsTo(
  { endMs, evidence, recoveries }: OutageDraft,
  observation: ClusterEvent,
  startMs: number,
  isSessionEnd: boolean,
): boolean {
  if (endMs === null || startMs < endMs) return true
  if (observation.kind === 'broker.fenced' && observation.facts.reason === 'restarted') return true
  // A session belongs to a registration, so until the next one it is that of the old process.
  // The journal can expire a registration before its start event, so recovery has a time limit.
  const mayBeRecovering = startMs - endMs < recoveryWindowMs
  if (isSessionEnd && mayBeRecovering && isAwaitingRegistration(recoveries)) return true
  // Peers may react to a pause just after it has ended.
  const isSelfReported =
    observation.node === affectedNodeOf(observation) || observation.kind === 'broker.stopping'
  return !isSelfReported && startMs < endMs + slackMs && evidence.at(-1)?.kind === 'node.paused'
}

const isAwaitingRegistration = (recoveries: readonly ClusterEvent[]): boolean =>
  recoveries.some(showsRestart) && !recoveries.some(({ kind }) => kind.startsWith('broker.'))

export const showsRestart = (event: ClusterEvent): boolean =>
  event.kind === 'node.started' ||
  event.kind === 'broker.registered' ||
  (event.kind === 'peer.back' && event.facts.isSameProcess === false)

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
  const isFromRestartedNode = (each: ClusterEvent): boolean =>
    isPeerEvent(each) && each.node === start.node
  if (
    draft.evidence.every(isFromRestartedNode) &&
    draft.isolationEvidence.every(isFromRestartedNode)
  )
    draft.endMs ??= start.time
}

function recordRecovery(draft: OutageDraft, event: ClusterEvent): void {
  draft.recoveries.push(event)
  if (event.kind === 'node.started') draft.restartMs ??= event.time
  if (draft.endMs !== null) return
  // A link can be restored while the node is still fenced or shutting down.
  if (event.kind !== 'peer.back' || draft.evidence.every(isLinkEvent)) draft.endMs = event.time
}

export const isPeerEvent = ({ kind }: ClusterEvent): boolean => kind.startsWith('peer.')
const isLinkEvent = (event: ClusterEvent): boolean =>
  isPeerEvent(event) || event.kind === 'node.lost' || event.kind === 'quorum.leader'

export function failureModeOf(
  observation: ClusterEvent,
): 'shutDown' | 'killed' | 'silent' | 'disconnected' | null {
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
