/**
 * No node can know that a peer was killed, paused or partitioned: it only sees a broken link or
 * missed heartbeats. This module merges those observations, and the affected node's own events,
 * into one synthetic `node.away` event per node outage.
 */
import type { ClusterEvent, EventId, EventOf, NodeId } from '@trimaran/common'
import { ascending } from './words.ts'

export interface AbsenceFacts {
  /**
   * The failure mode. `died` is an exit on a fatal error, and `cutOff` a network partition.
   * `silent` (unresponsive) is how a paused, partitioned or powered-off node looks to its peers.
   */
  readonly how: 'shutDown' | 'died' | 'killed' | 'paused' | 'cutOff' | 'silent'
  readonly seenBy: readonly NodeId[]
  /** The fatal error, if the node exited with one. */
  readonly error: string | null
  /** The recovery time: when the node returned, or null if it is still down. */
  readonly backTime: number | null
}

/** Created by readers and never stored. It reuses the id of the first event it replaces, if any. */
export interface Absence extends Omit<EventOf<'node.paused'>, 'kind' | 'facts'> {
  readonly kind: 'node.away'
  readonly facts: AbsenceFacts
}

export type StoryEvent = ClusterEvent | Absence

export interface Absences {
  readonly absences: readonly Absence[]
  /** Maps an event to the outage that replaces it. */
  readonly standsFor: ReadonlyMap<EventId, EventId>
  /**
   * Maps an event to the outage that caused it or that it ends. Used if the event has no cause.
   */
  readonly explains: ReadonlyMap<EventId, EventId>
}

interface Draft {
  readonly node: NodeId
  startMs: number
  endMs: number | null
  /** The events that show the node to be down. */
  signs: ClusterEvent[]
  /** What the node itself reported about its peers and the quorum during the outage. */
  readonly ownView: ClusterEvent[]
  readonly returns: ClusterEvent[]
}

/** Timeouts and clock skew can spread the evidence of one outage over this interval. */
const slackMs = 3000
/** Heartbeats are sent every two seconds, and a link times out after four or more. */
const unresponsiveMs = 3500

export const subjectOf = ({ about, node }: StoryEvent): NodeId => about.nodes?.[0] ?? node

/** `paused` lists the nodes whose processes are known to be suspended by a signal. */
export function absencesOf(
  events: readonly ClusterEvent[],
  paused: readonly NodeId[],
  nowMs: number,
): Absences {
  const drafts = withoutFalseAbsences(draftsOf(events, nowMs), events)
  const standsFor = new Map<EventId, EventId>()
  const explains = new Map<EventId, EventId>()
  const absences = drafts.map(draft => {
    const absence = absenceOf(draft, paused)
    for (const { id } of [...draft.signs.filter(isOnlyASign), ...draft.ownView])
      standsFor.set(id, absence.id)
    for (const { id } of [...draft.signs, ...draft.returns]) explains.set(id, absence.id)
    for (const { id, kind } of draft.returns)
      if (kind === 'peer.back') standsFor.set(id, absence.id)
    return absence
  })
  const pauses = Map.groupBy(
    absences.filter(({ facts }) => facts.how === 'paused'),
    subjectOf,
  )
  const alarms = new Map<EventId | null, EventId>()
  for (const event of events) {
    const pause = pauses.get(subjectOf(event))?.findLast(each => isFalseAlarm(event, each))?.id
    const id = event.kind === 'disk.recovered' ? alarms.get(event.cause) : pause
    if (id === undefined) continue
    alarms.set(event.id, id)
    standsFor.set(event.id, id)
  }
  return { absences, standsFor, explains }
}

/** A node keeps reporting a slow write for ten seconds. */
const alarmWithinMs = 10_000 + slackMs

/** A write that was in flight when the process paused appears to have taken the whole pause. */
function isFalseAlarm(event: ClusterEvent, { time, facts, cost }: Absence): boolean {
  if (event.kind !== 'disk.slow' && event.kind !== 'disk.reported') return false
  const { waitMs } = event.facts
  const isNear = event.time >= time && event.time < (facts.backTime ?? 0) + alarmWithinMs
  return isNear && waitMs !== null && waitMs < (cost.pauseMs ?? 0) + slackMs
}

/** Fencings and elections have effects of their own, so they remain separate events. */
const isOnlyASign = ({ kind }: ClusterEvent): boolean =>
  kind.startsWith('node.') || kind.startsWith('peer.') || kind === 'broker.stopping'

/** Returns the node that the event shows to be down, if any. */
function absenteeOf(event: ClusterEvent): NodeId | null {
  switch (event.kind) {
    case 'node.stopping':
    case 'node.stopped':
    case 'node.died':
    case 'node.paused':
    case 'node.lost':
    case 'peer.gone':
    case 'peer.unreachable':
    case 'broker.stopping':
      return subjectOf(event)
    case 'broker.fenced':
      return event.facts.reason === 'asked' ? null : subjectOf(event)
    case 'quorum.leader':
      return ['linkBroken', 'silent', 'handedOver'].includes(event.facts.reason)
        ? event.facts.former
        : null
    default:
      return null
  }
}

const returnKinds = new Set([
  'node.started',
  'peer.back',
  'broker.registered',
  'broker.unfenced',
  'broker.unregistered',
])

function draftsOf(events: readonly ClusterEvent[], nowMs: number): Draft[] {
  const drafts: Draft[] = []
  const latest = new Map<NodeId, Draft>()
  for (const event of events) {
    const node = absenteeOf(event)
    if (node === null) {
      if (event.kind === 'node.started')
        for (const each of latest.values()) endIfUnwitnessed(each, event)
      const draft = returnKinds.has(event.kind) ? latest.get(subjectOf(event)) : undefined
      if (draft !== undefined && mayEnd(draft, event)) recordReturn(draft, event)
      else if (isUnnoticedRestart(event)) {
        // The node restarted before any peer noticed that it was down.
        const [id, { time }] = [subjectOf(event), event]
        const own = {
          node: id,
          startMs: time,
          endMs: time,
          signs: [event],
          ownView: [],
          returns: [event],
        }
        latest.set(id, own)
        drafts.push(own)
      }
      continue
    }
    const startMs = event.time - (event.kind === 'node.paused' ? (event.cost.pauseMs ?? 0) : 0)
    let draft = latest.get(node)
    if (draft !== undefined) endIfBrief(draft, event.time)
    if (draft === undefined || !belongsTo(draft, event, startMs)) {
      draft = { node, startMs, endMs: null, signs: [], ownView: [], returns: [] }
      latest.set(node, draft)
      drafts.push(draft)
    }
    draft.signs.push(event)
    // A node's own pause event has the exact start. Peers only know their last contact.
    draft.startMs = event.kind === 'node.paused' ? startMs : Math.min(draft.startMs, startMs)
    if (event.kind === 'node.paused') draft.endMs = event.time
  }
  for (const draft of latest.values()) endIfBrief(draft, nowMs)
  // A node that had not started yet when the cluster was bootstrapped was never down.
  return drafts.filter(
    ({ signs, returns }) =>
      signs.some(({ kind }) => kind !== 'peer.unreachable') ||
      !returns.some(each => each.kind === 'broker.registered' && each.facts.previous === 'none'),
  )
}

/** A node that stays down loses its links and its session within this time. */
const confirmedWithinMs = 30_000

/**
 * Ends an outage whose only evidence is an election. An unresponsive quorum leader is replaced
 * after two seconds, and if it recovers before anything else times out, no event marks its return.
 */
function endIfBrief(draft: Draft, nowMs: number): void {
  const lastMs = draft.signs.at(-1)?.time ?? nowMs
  const isOnlyElection = draft.signs.every(each => isOfLinks(each) && !isOfPeer(each))
  if (isOnlyElection && nowMs - lastMs > confirmedWithinMs) draft.endMs ??= lastMs
}

function belongsTo({ endMs, signs }: Draft, sign: ClusterEvent, startMs: number): boolean {
  if (endMs === null || startMs < endMs) return true
  if (sign.kind === 'broker.fenced' && sign.facts.reason === 'restarted') return true
  // Peers may react to a pause just after it has ended.
  const isOwn = sign.node === subjectOf(sign) || sign.kind === 'broker.stopping'
  return !isOwn && startMs < endMs + slackMs && signs.at(-1)?.kind === 'node.paused'
}

const isUnnoticedRestart = (event: ClusterEvent): boolean =>
  event.kind === 'broker.registered' && ['unclean', 'newDisk'].includes(event.facts.previous)

/** Log recovery can take this long between a node's start and its registration. */
const returnsWithinMs = 3_600_000

/** Returns true if the event is part of the node's return from this outage, not a later one. */
function mayEnd({ endMs, signs, returns }: Draft, { kind, time }: ClusterEvent): boolean {
  if (kind !== 'peer.back' && returns.some(each => each.kind === kind)) return false
  if (endMs === null) return true
  if (kind === 'peer.back' || kind === 'broker.unfenced') return time - endMs < returnsWithinMs
  const isRestart = returns.some(
    each => each.kind === 'node.started' || each.kind === 'broker.registered',
  )
  const hasRunOn =
    signs.some(each => each.kind === 'node.paused') ||
    returns.some(each => each.kind === 'broker.unfenced')
  return !hasRunOn && time - endMs < (isRestart ? returnsWithinMs : confirmedWithinMs)
}

/**
 * Ends an outage whose only observer has restarted. Only the process that lost a peer reports its
 * return, and the new process reports the peer again if it is still down.
 */
function endIfUnwitnessed(draft: Draft, start: ClusterEvent): void {
  if (draft.signs.every(each => isOfPeer(each) && each.node === start.node))
    draft.endMs ??= start.time
}

function recordReturn(draft: Draft, event: ClusterEvent): void {
  draft.returns.push(event)
  // A link can be restored while the node is still fenced or shutting down.
  if (event.kind !== 'peer.back' || draft.signs.every(isOfLinks)) draft.endMs ??= event.time
}

const isOfPeer = ({ kind }: ClusterEvent): boolean => kind.startsWith('peer.')
const isOfLinks = (event: ClusterEvent): boolean =>
  isOfPeer(event) || event.kind === 'node.lost' || event.kind === 'quorum.leader'

const witnessesOf = ({ node, signs }: Draft): NodeId[] =>
  ascending(signs.map(each => each.node).filter(id => id !== node))

/** Evidence from the quorum or the node itself outweighs that of any number of peers. */
const weightOf = (draft: Draft): number =>
  draft.signs.every(isOfPeer) ? witnessesOf(draft).length : Infinity

const isDuring = ({ startMs, endMs }: Draft, timeMs: number): boolean =>
  startMs <= timeMs && timeMs <= (endMs ?? Infinity) + slackMs

/**
 * To a partitioned node, all peers appear to be down. Those false outages are folded into the
 * node's own outage.
 */
function withoutFalseAbsences(drafts: readonly Draft[], events: readonly ClusterEvent[]): Draft[] {
  const byNode = Map.groupBy(drafts, ({ node }) => node)
  const ownAbsenceAt = ({ node, time }: ClusterEvent): Draft | undefined => {
    const draft = byNode.get(node)?.findLast(({ startMs }) => startMs <= time)
    if (draft === undefined || !isDuring(draft, time)) return undefined
    // After a restart, the node's observations no longer belong to this outage.
    return draft.returns.some(each => each.kind === 'node.started' && each.time <= time)
      ? undefined
      : draft
  }
  const weights = new Map(drafts.map(draft => [draft, weightOf(draft)]))
  const moves = drafts.flatMap(draft =>
    draft.signs.filter(isOfPeer).flatMap(sign => {
      const own = ownAbsenceAt(sign)
      const isMirror = own !== undefined && (weights.get(own) ?? 0) > (weights.get(draft) ?? 0)
      return isMirror ? [{ draft, sign, own }] : []
    }),
  )
  for (const { draft, sign, own } of moves) {
    draft.signs = draft.signs.filter(each => each !== sign)
    own.ownView.push(sign)
    if (draft.signs.length === 0) own.returns.push(...draft.returns.filter(isOfPeer))
  }
  for (const event of events) if (isOfLostQuorum(event)) ownAbsenceAt(event)?.ownView.push(event)
  return drafts.filter(({ signs }) => signs.length > 0)
}

const isOfLostQuorum = (event: ClusterEvent): boolean =>
  event.kind === 'quorum.lost' ||
  (event.kind === 'controller.resigned' && event.facts.reason === 'noMajority')

function absenceOf(draft: Draft, paused: readonly NodeId[]): Absence {
  const { node, signs, startMs, endMs } = draft
  const stands = signs.filter(isOnlyASign)
  const ids = new Set(signs.map(({ id }) => id))
  const caused = stands.find(({ cause }) => cause !== null && !ids.has(cause))
  const death = signs.find(each => each.kind === 'node.died')
  const how = howOf(draft)
  return {
    v: 1,
    id: stands[0]?.id ?? `${signs[0]?.id}a`,
    time: startMs,
    node: signs[0]?.node ?? node,
    kind: 'node.away',
    about: { nodes: [node] },
    cause: caused?.cause ?? null,
    certainty: caused?.certainty ?? 'known',
    by: null,
    facts: {
      how: how === 'silent' && endMs === null && paused.includes(node) ? 'paused' : how,
      /** The nodes that observed the outage. */
      seenBy: witnessesOf(draft),
      error: death === undefined ? null : (death.facts.error ?? death.facts.code),
      backTime: endMs,
    },
    cost: endMs === null ? {} : { pauseMs: Math.max(0, endMs - startMs) },
  }
}

function howOf({ signs, ownView, returns }: Draft): AbsenceFacts['how'] {
  const has = (kind: string): boolean => signs.some(each => each.kind === kind)
  const previous = returns.find(each => each.kind === 'node.started')?.facts.previous
  if (has('node.died') || previous === 'died') return 'died'
  if (has('node.paused')) return 'paused'
  // The first evidence wins, because a hung node is often stopped or killed afterwards.
  const first = signs.map(failureModeOf).find(each => each !== null) ?? 'silent'
  return first !== 'shutDown' && ownView.length > 0 ? 'cutOff' : first
}

function failureModeOf(sign: ClusterEvent): 'shutDown' | 'killed' | 'silent' | null {
  switch (sign.kind) {
    case 'node.stopping':
    case 'node.stopped':
    case 'broker.stopping':
      return 'shutDown'
    case 'broker.registered':
      return 'killed'
    case 'peer.gone':
      return sign.facts.isRefused ? 'killed' : null
    case 'peer.unreachable':
      return sign.facts.reason.includes('ECONNREFUSED') ? 'killed' : null
    case 'node.lost':
    case 'quorum.leader':
      if (sign.facts.reason === 'handedOver') return 'shutDown'
      return sign.facts.reason === 'silent' ? 'silent' : null
    case 'broker.fenced': {
      const { reason, silentMs } = sign.facts
      if (reason === 'controlledShutdown') return 'shutDown'
      if (reason === 'restarted') return 'killed'
      if (reason === 'silent') return 'silent'
      return reason === 'sessionTimeout' || (silentMs ?? 0) > unresponsiveMs ? 'silent' : 'killed'
    }
    default:
      return null
  }
}
