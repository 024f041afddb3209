/**
 * Groups journal events into incidents. An incident is a root cause together with the tree of its
 * effects, and a step is one event in that tree.
 */
import type { ClusterEvent, EventId, NodeId, TopicPartitions } from '@trimaran/common'
import { isShortStall } from '@trimaran/journal/stalls'
import { isAboutPartition, toPartitionRanges } from '@trimaran/journal/partition-ranges'
import { describeEvent, type Severity, type EventDescription } from './describe-event.ts'
import { toEventHistory, type EventHistory, type HistoryEvent } from './history/event-history.ts'
import { formatDuration, partitionCount, sortedUnique } from './format.ts'

export interface IncidentStep extends EventDescription {
  readonly event: HistoryEvent
  /** The root cause has depth 0. */
  readonly depth: number
  /** True if the link to its cause is inferred. */
  readonly isProbable: boolean
  /** True if the condition that the event started is still active. */
  readonly isOngoing: boolean
  /** The number of omitted effects with the same kind and cause that follow this one. */
  readonly omitted: number
}

export interface Incident {
  /** The id of the root cause. */
  readonly id: EventId
  /** The event ID of the first step with severity `bad`, or else of the first step. */
  readonly mainId: EventId
  readonly title: string
  /** The highest severity among its steps. */
  readonly severity: Severity
  readonly startMs: number
  readonly lastMs: number
  readonly isOngoing: boolean
  /** The nodes that reported its events. The name is part of the HTTP API. */
  readonly tellers: readonly NodeId[]
  readonly eventCount: number
  /** The tree in depth-first order: each step is followed by its effects. */
  readonly steps: readonly IncidentStep[]
}

/** The topic, node or group to filter by. */
export type Subject =
  | { readonly topic: string; readonly partition?: number | undefined }
  | { readonly node: NodeId }
  | { readonly group: string }

export interface IncidentFilter {
  /** Selects the events about this subject, together with their causes. */
  readonly about?: Subject | undefined
  /** Selects the incidents that were active at or after this time. */
  readonly sinceMs?: number | undefined
  /** Selects the incident that contains this event. */
  readonly event?: EventId | undefined
}

export function isAbout({ about }: HistoryEvent, subject: Subject): boolean {
  if ('topic' in subject) return isAboutPartition(about, subject.topic, subject.partition)
  return 'node' in subject
    ? about.nodes?.includes(subject.node) === true
    : about.group === subject.group
}

export const severities: readonly Severity[] = ['good', 'plain', 'warn', 'bad']

/** Limits on the effects of one kind per event, and on the steps per tree. */
const sameKindMax = 4
const stepsMax = 200

/** Returns the incidents, sorted by start time. */
export function buildIncidents(
  events: EventHistory | Iterable<ClusterEvent>,
  { about, sinceMs = -Infinity, event: selectedEventId }: IncidentFilter = {},
): Incident[] {
  const history = toEventHistory(events)
  const selected = (about === undefined ? history.events : withCauses(history, about)).filter(
    event => !isShortStall(event) || event.id === selectedEventId,
  )
  const rootByEvent = new Map<EventId, EventId>()
  for (const { id, cause } of selected) rootByEvent.set(id, rootByEvent.get(cause ?? '') ?? id)
  const ongoing = new Set(history.conditions.active.map(({ event }) => event.id))
  const retainedIds = new Set(history.chainOf(selectedEventId ?? '').map(({ id }) => id))
  const restartNotes = describeEndsByRestart(history)
  return [...Map.groupBy(selected, ({ id }) => rootByEvent.get(id) ?? id)]
    .filter(([id, members]) =>
      selectedEventId === undefined
        ? members.some(each => (each.lastTime ?? each.time) >= sinceMs || ongoing.has(each.id))
        : retainedIds.has(id),
    )
    .map(([, members]) => buildIncident(members, ongoing, retainedIds, restartNotes))
    .sort((a, b) => a.startMs - b.startMs)
}

/**
 * A process that exits cannot report the end of its conditions, so the step that started one says
 * how it ended.
 */
const describeEndsByRestart = ({ conditions }: EventHistory): Map<EventId, string> =>
  new Map(
    conditions.all.flatMap(({ event, endedBy }) =>
      endedBy?.kind === 'node.started'
        ? [
            [
              event.id,
              `until a restart ${formatDuration(endedBy.time - event.time)} later`,
            ] as const,
          ]
        : [],
    ),
  )

function withCauses(history: EventHistory, subject: Subject): HistoryEvent[] {
  const retainedIds = new Set<EventId | null>()
  for (const event of history.events.toReversed()) {
    if (retainedIds.has(event.id) || isAbout(event, subject))
      retainedIds.add(event.id).add(event.cause)
  }
  return history.events
    .filter(({ id }) => retainedIds.has(id))
    .map(event => narrowToSubject(event, subject))
}

/** When filtering by topic, removes the other topics' partitions from an event. */
function narrowToSubject(event: HistoryEvent, subject: Subject): HistoryEvent {
  if (!('topic' in subject) || !isAbout(event, subject) || !/^(partition|isr)\./.test(event.kind))
    return event
  const { topic, partition } = subject
  const topics: readonly TopicPartitions[] =
    partition === undefined
      ? (event.about.topics ?? []).filter(({ name }) => name === topic)
      : [{ name: topic, partitions: [[partition, partition]] }]
  const isNarrowed = partitionCount(topics) < partitionCount(event.about.topics)
  return { ...event, about: { ...event.about, topics }, ...(isNarrowed && { isNarrowed }) }
}

function buildIncident(
  members: readonly HistoryEvent[],
  ongoing: ReadonlySet<EventId>,
  retainedIds: ReadonlySet<EventId>,
  restartNotes: ReadonlyMap<EventId, string>,
): Incident {
  const root = members[0] as HistoryEvent
  const effects = Map.groupBy(members.slice(1), ({ cause }) => cause)
  const steps: IncidentStep[] = []
  const stack = [{ events: [root], depth: 0, omitted: 0 }]
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { events, depth, omitted } = next
    if (steps.length >= stepsMax && !events.some(({ id }) => retainedIds.has(id))) continue
    const isOngoing = events.some(({ id }) => ongoing.has(id))
    const step = buildStep(mergeEvents(events), depth, isOngoing)
    const note = isOngoing ? undefined : restartNotes.get(step.event.id)
    steps.push({
      ...step,
      detail:
        [step.detail, completionText(events), commitDelayText(step.event), note]
          .flatMap(text => text ?? [])
          .join(', ') || null,
      omitted,
    })
    const rows = groupIntoRows(
      events.flatMap(({ id }) => effects.get(id) ?? []),
      retainedIds,
    )
    for (const row of rows.reverse()) stack.push({ ...row, depth: depth + 1 })
  }
  const main = (steps.find(({ severity }) => severity === 'bad') ?? steps[0]) as IncidentStep
  const worst = Math.max(...steps.map(({ severity }) => severities.indexOf(severity)))
  return {
    id: root.id,
    mainId: main.event.id,
    title: main.sentence,
    severity: severities[worst] ?? 'plain',
    startMs: root.time,
    lastMs: members.reduce((last, each) => Math.max(last, each.lastTime ?? each.time), root.time),
    isOngoing: members.some(({ id }) => ongoing.has(id)),
    tellers: sortedUnique(
      members.flatMap(each => (each.kind === 'node.away' ? each.facts.seenBy : each.node)),
    ),
    eventCount: members.length,
    steps,
  }
}

const commitDelayText = ({ commitDelayMs }: HistoryEvent): string | null =>
  commitDelayMs === undefined ? null : `committed ${formatDuration(commitDelayMs)} later`

/** A row has the time of its first event, but a node may rejoin its other ISRs much later. */
function completionText(events: readonly HistoryEvent[]): string | null {
  const { kind, time: startMs } = events[0] as HistoryEvent
  if (kind !== 'isr.expanded') return null
  const spanMs = events.reduce((longest, { time }) => Math.max(longest, time - startMs), 0)
  return spanMs < 1000 ? null : `completed ${formatDuration(spanMs)} later`
}

export const buildStep = (
  event: HistoryEvent,
  depth: number,
  isOngoing: boolean,
): IncidentStep => ({
  ...describeEvent(event),
  event,
  depth,
  isProbable: depth > 0 && event.certainty === 'probable',
  isOngoing,
  omitted: 0,
})

/**
 * Returns the key that groups effects into one row. Each leader or node reports these separately.
 */
function toRowKey(event: HistoryEvent): string {
  switch (event.kind) {
    case 'writes.refused':
      return JSON.stringify([event.kind, event.facts])
    case 'writes.resumed':
      return event.facts.reason === 'leaderMoved' ? event.id : event.kind
    case 'isr.expanded':
      return `${event.kind} ${event.facts.added.join()}`
    case 'isr.shrunk':
      return `${event.kind} ${event.facts.removed.join()} ${event.facts.inSync}`
    case 'replica.failing':
      return `${event.kind} ${event.about.nodes?.join()} ${event.facts.reason} ${event.facts.unreachableFrom}`
    case 'quorum.lost':
      return event.kind
    default:
      return event.id
  }
}

/** Effects that are further apart get separate rows. */
const rowSpanMs = 60_000

function groupIntoRows(effects: readonly HistoryEvent[], retainedIds: ReadonlySet<EventId>) {
  const rows: { events: HistoryEvent[]; omitted: number }[] = []
  const byKey = new Map<string, HistoryEvent[]>()
  const byKind = new Map<string, typeof rows>()
  for (const event of effects) {
    const key = toRowKey(event)
    const rowEvents = byKey.get(key)
    if (rowEvents !== undefined && event.time - (rowEvents[0]?.time ?? 0) < rowSpanMs) {
      if (retainedIds.has(event.id)) rowEvents.unshift(event)
      else rowEvents.push(event)
      continue
    }
    const row = { events: [event], omitted: 0 }
    const sameKind = byKind.get(event.kind) ?? []
    const last = sameKind.at(-1)
    if (last !== undefined && sameKind.length >= sameKindMax && !retainedIds.has(event.id)) {
      last.omitted++
      continue
    }
    byKey.set(key, row.events)
    byKind.set(event.kind, [...sameKind, row])
    rows.push(row)
  }
  return rows
}

/** Returns the first event, with the partitions and rejected requests of all events merged in. */
export function mergeEvents(events: readonly HistoryEvent[]): HistoryEvent {
  const first = events[0] as HistoryEvent
  if (events.length === 1 || first.about.topics === undefined) return first
  const topics = unionOf(events.flatMap(({ about }) => about.topics ?? []))
  const refusedRequests = events.reduce((sum, { cost }) => sum + (cost.refusedRequests ?? 0), 0)
  return {
    ...first,
    ...(events.some(({ isNarrowed }) => isNarrowed) && { isNarrowed: true }),
    about: { ...first.about, topics },
    cost: { ...first.cost, ...(refusedRequests > 0 && { refusedRequests }) },
  }
}

const unionOf = (topics: readonly TopicPartitions[]): TopicPartitions[] =>
  Array.from(
    Map.groupBy(topics, ({ name }) => name),
    ([name, parts]) => ({
      name,
      partitions: toPartitionRanges(
        parts
          .flatMap(({ partitions = [] }) => partitions)
          .flatMap(([first, last]) =>
            Array.from({ length: last - first + 1 }, (_, at) => first + at),
          ),
      ),
    }),
  )
