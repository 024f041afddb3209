/**
 * The cluster's event history: the events of all nodes, deduplicated and linked to their causes.
 */
import {
  type ClusterEvent,
  type EventId,
  type NodeId,
  runToCompletion,
  type Steps,
  mapInSteps,
} from '@trimaran/common'
import {
  detectNodeOutages,
  affectedNodeOf,
  withoutRemovedPeers,
  type HistoryEvent,
} from './node-outages.ts'
import { CauseInference } from './causes.ts'
import { findCommitDelays, withCommitDelay } from './commit-delays.ts'
import { Conditions } from './conditions.ts'
import { diskOf } from '../disk-names.ts'
import { causesFirst, mergeJournals } from './merge.ts'
import { isUnacknowledgedTail, mayDropAcknowledgedRecords } from './acknowledged-records.ts'

export type { HistoryEvent } from './node-outages.ts'

export interface EventHistoryOptions {
  /** Nodes whose processes are known to be suspended by a signal. */
  readonly paused?: readonly NodeId[]
  /** Nodes whose processes have just returned their journals, and so are known to be running. */
  readonly running?: readonly NodeId[]
  /** When the events were read. Defaults to the time of the last event. */
  readonly nowMs?: number
  /** The exclusive end of the history. Later events are only used to interpret earlier ones. */
  readonly untilMs?: number
}

export class EventHistory {
  /** Each cause comes before its effects. */
  events: readonly HistoryEvent[] = []
  readonly conditions = new Conditions()
  /** The nodes that are known to be suspended, even if no event shows their outage yet. */
  paused: readonly NodeId[] = []
  #byId: ReadonlyMap<EventId, HistoryEvent> = new Map()
  #replacedBy: ReadonlyMap<EventId, EventId> = new Map()

  constructor(reported: Iterable<ClusterEvent>, options: EventHistoryOptions = {}) {
    runToCompletion(this.#load(reported, options))
  }

  static *inSteps(
    reported: Iterable<ClusterEvent>,
    options: EventHistoryOptions,
  ): Steps<EventHistory> {
    const history = new EventHistory([])
    yield* history.#load(reported, options)
    return history
  }

  *#load(
    reported: Iterable<ClusterEvent>,
    { paused = [], running = [], nowMs, untilMs = Infinity }: EventHistoryOptions,
  ): Steps {
    this.paused = paused
    const ordered = withoutRemovedPeers(mergeJournals(reported))
    yield
    const { outages, outageByEvent, downtimesMs, ...outageDetection } = detectNodeOutages(
      ordered,
      { paused, running },
      nowMs ?? ordered.at(-1)?.time ?? 0,
    )
    yield
    const replacedBy = new Map([...redundantEvents(ordered), ...outageDetection.replacedBy])
    const commitDelaysMs = findCommitDelays(ordered)
    const events = withNodeOutages(ordered, outages, replacedBy).flatMap(event => {
      const each = withCommitDelay(event, commitDelaysMs.get(event.id))
      const downtimeMs = downtimesMs.get(each.id)
      return clipToTime(downtimeMs === undefined ? each : { ...each, downtimeMs }, untilMs)
    })
    yield
    const byId = new Map(ordered.map(event => [event.id, event]))
    const ids = new Set(events.map(({ id }) => id))
    yield* this.conditions.apply(events)
    const causes = new CauseInference(events, this.conditions.all)
    const unsafeChanges = events.filter(mayDropAcknowledgedRecords)
    const linked = yield* mapInSteps(events, (event): HistoryEvent => {
      if (
        event.kind === 'log.truncated' &&
        ids.has(event.cause ?? '') &&
        isUnacknowledgedTail(event, byId.get(event.cause ?? ''), unsafeChanges)
      )
        return { ...event, isUnacknowledged: true }
      // A completed rebalance inherits the cause of the event that started it.
      const first = replacedBy.get(event.cause ?? '') === event.id && byId.get(event.cause ?? '')
      const { cause: recordedCause, certainty } = first || event
      const cause = replacedBy.get(recordedCause ?? '') ?? recordedCause
      if (cause !== null && cause !== event.id && ids.has(cause))
        return { ...event, cause, certainty }
      const nodeOutage = outageByEvent.get(event.id)
      if (nodeOutage !== undefined && nodeOutage !== event.id && ids.has(nodeOutage))
        return { ...event, cause: nodeOutage, certainty: 'known' }
      return { ...event, cause: cause === event.id ? null : cause, ...causes.inferCause(event) }
    })
    this.events = causesFirst(linked)
    yield
    this.#byId = new Map(this.events.map(event => [event.id, event]))
    this.#replacedBy = replacedBy
  }

  /** Finds an event, or the one that it was merged into. */
  find(id: EventId | null): HistoryEvent | undefined {
    return id === null ? undefined : this.#byId.get(this.#replacedBy.get(id) ?? id)
  }

  /** Returns the causal chain of an event, root cause first. */
  chainOf(id: EventId): HistoryEvent[] {
    const chain: HistoryEvent[] = []
    for (let event = this.find(id); event !== undefined; event = this.find(event.cause))
      chain.push(event)
    return chain.reverse()
  }
}

export const toEventHistory = (events: EventHistory | Iterable<ClusterEvent>): EventHistory =>
  events instanceof EventHistory ? events : new EventHistory(events)

function withNodeOutages(
  events: readonly ClusterEvent[],
  outages: readonly HistoryEvent[],
  replacedBy: ReadonlyMap<EventId, EventId>,
): HistoryEvent[] {
  const pending = outages.toSorted((a, b) => b.time - a.time)
  const all: HistoryEvent[] = []
  for (const event of events) {
    while ((pending.at(-1)?.time ?? Infinity) <= event.time) all.push(pending.pop() as HistoryEvent)
    if (!replacedBy.has(event.id)) all.push(event)
  }
  return all
}

function clipToTime(event: HistoryEvent, untilMs: number): HistoryEvent[] {
  if (event.time >= untilMs) return []
  if (event.kind !== 'node.away' || (event.facts.backTime ?? 0) < untilMs) return [event]
  return [{ ...event, facts: { ...event.facts, backTime: null }, cost: {} }]
}

/** A broker reports its disk to the controller within a few heartbeats. */
const reportedWithinMs = 30_000

/**
 * Maps redundant events to the ones that replace them: the start of a rebalance, the configs of a
 * new topic, the end of a deletion that every node has reported, and the controller's copy of a
 * disk report.
 */
function redundantEvents(events: readonly ClusterEvent[]): Map<EventId, EventId> {
  const replacements = new Map<EventId, EventId>()
  const startEventIds = new Set<EventId>()
  const diskEventsByNode = Map.groupBy(
    events.filter(({ kind }) => kind.startsWith('disk.') || kind === 'node.started'),
    affectedNodeOf,
  )
  for (const event of events) {
    const { id, kind, cause } = event
    if (kind === 'group.rebalancing' || kind === 'topic.created') startEventIds.add(id)
    if (cause !== null && startEventIds.has(cause)) {
      if (kind === 'group.rebalanced') replacements.set(cause, id)
      if (kind === 'config.changed') replacements.set(id, cause)
    }
    if (event.kind === 'replica.deletion' && event.facts.replicaStates?.at(-1) === 'nonExistent')
      replacements.set(id, cause ?? id)
    if (event.kind !== 'disk.reported') continue
    const { path } = diskOf(event)
    const earlier = (diskEventsByNode.get(affectedNodeOf(event)) ?? []).filter(
      each =>
        each.time <= event.time + 1000 &&
        (path === null || each.kind === 'node.started' || diskOf(each).path === path),
    )
    const reported = earlier.findLast(each => each.kind === `disk.${event.facts.state}`)
    if (reported === undefined) continue
    // A slow disk is reported to the controller repeatedly while it stays slow.
    const isStillSlow =
      earlier.findLast(each => /^(disk\.(slow|recovered)|node\.started)$/.test(each.kind)) ===
      reported
    if (isStillSlow || event.time - (reported.lastTime ?? reported.time) < reportedWithinMs)
      replacements.set(event.id, reported.id)
  }
  return replacements
}
