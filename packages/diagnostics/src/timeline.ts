/**
 * Lays journal events out on a timeline, for the console and the HTML report. A lane is one
 * horizontal row: there is one per node and one per kind of change.
 */
import type { ClusterEvent, EventId, NodeId } from '@trimaran/common'
import { affectedNodeOf } from './history/node-outages.ts'
import type { Condition } from './history/conditions.ts'
import { isAbout, severities, type Subject } from './incidents.ts'
import { describeEvent, type Severity } from './describe-event.ts'
import { toEventHistory, type EventHistory, type HistoryEvent } from './history/event-history.ts'
import {
  sortedUnique,
  toClause,
  formatNodeList,
  formatNumber,
  displayName,
  partitionCount,
} from './format.ts'

/** A point in time. */
export interface TimelineMarker {
  readonly eventId: EventId
  readonly time: number
  readonly label: string
  readonly severity: Severity
}

/**
 * The duration of a condition. Spans in a lane may overlap, and are sorted by ascending severity.
 */
export interface TimelineSpan extends TimelineMarker {
  /** Null while the condition is active. */
  readonly endMs: number | null
}

export interface TimelineLane {
  readonly key: string
  readonly name: string
  readonly spans: readonly TimelineSpan[]
  /** Events shown as points on the timeline. */
  readonly marks: readonly TimelineMarker[]
}

export interface TimelineOptions {
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
  readonly about?: Subject | undefined
  /** These nodes get a lane even if no event mentions them. */
  readonly nodes?: readonly NodeId[] | undefined
}

/** More items would not fit on a screen. The newest are kept. */
const itemsPerLaneMax = 300

const sharedLanes = {
  quorum: 'Quorum',
  leaders: 'Leaders',
  inSync: 'In sync',
  groups: 'Groups',
  changes: 'Changes',
}

const outageLabels = {
  shutDown: 'shut down',
  died: 'crashed',
  killed: 'down',
  disconnected: 'down',
  paused: 'paused',
  cutOff: 'isolated',
  silent: 'unresponsive',
}

type LaneItem<Item> = readonly [lane: string, item: Item]

export function buildTimelineLanes(
  events: EventHistory | Iterable<ClusterEvent>,
  options: TimelineOptions = {},
): TimelineLane[] {
  const { sinceMs = -Infinity, untilMs = Infinity, about } = options
  const history = toEventHistory(events)
  // Node and quorum events are relevant to every subject.
  const isShown = (event: HistoryEvent): boolean =>
    about === undefined ||
    isAbout(event, about) ||
    (event.about.topics === undefined && event.about.group === undefined)
  const conditions = history.conditions.all.filter(({ event }) => isShown(event))
  const spans = [...leaderEpochSpans(history), ...conditions.map(toLaneSpan)].filter(
    ([, { time, endMs }]) => time <= untilMs && (endMs ?? Infinity) >= sinceMs,
  )
  const marks = history.events
    .filter(event => event.time >= sinceMs && event.time <= untilMs && isShown(event))
    .flatMap(toLaneMarks)
  const ids = sortedUnique([
    ...(options.nodes ?? []),
    ...history.events.filter(({ kind }) => /^(node|broker)\./.test(kind)).map(affectedNodeOf),
  ])
  const itemsInLane = <Item>(placed: readonly LaneItem<Item>[], key: string): Item[] =>
    placed.flatMap(([lane, item]) => (lane === key ? [item] : [])).slice(-itemsPerLaneMax)
  return [
    ...ids.map(id => [`node-${id}`, `Node ${id}`] as const),
    ...Object.entries(sharedLanes),
  ].map(([key, name]) => ({
    key,
    name,
    spans: itemsInLane(spans, key).sort(
      (a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity),
    ),
    marks: itemsInLane(marks, key),
  }))
}

/** Returns one span per quorum leader epoch. */
function leaderEpochSpans({ events }: EventHistory): LaneItem<TimelineSpan>[] {
  const elections = events.filter(event => event.kind === 'quorum.leader')
  return elections.map(({ id, time, facts }, at) => [
    'quorum',
    {
      eventId: id,
      time,
      endMs: elections[at + 1]?.time ?? null,
      label: `node ${facts.leader} leads, epoch ${formatNumber(facts.epoch)}`,
      severity: 'good',
    },
  ])
}

function toLaneSpan({ kind, node, event, endMs }: Condition): LaneItem<TimelineSpan> {
  const count = formatNumber(partitionCount(event.about.topics))
  const nodeLane = `node-${node}`
  const [lane, label] = {
    nodeDown: [nodeLane, event.kind === 'node.away' ? outageLabels[event.facts.how] : 'down'],
    linkDown: [nodeLane, `no link to ${formatNodeList(event.about.nodes ?? [])}`],
    diskLow: [nodeLane, 'low disk space'],
    diskFull: [nodeLane, 'disk full'],
    diskSlow: [nodeLane, 'disk slow'],
    diskHung: [nodeLane, 'disk hung'],
    diskOffline: [nodeLane, 'log directory offline'],
    tierFailing: [nodeLane, 'tiered storage failing'],
    noQuorum: ['quorum', 'no leader'],
    offline: ['leaders', `${count} without a leader`],
    outOfSync: ['inSync', `${count} without node ${node}`],
    writesRejected: ['inSync', 'writes rejected'],
    requestsStalled: [nodeLane, 'requests stalled'],
    groupStalled: ['groups', `${displayName(event.about.group ?? '')} stalled`],
    hangingTransaction: ['groups', 'open transaction'],
    reassigning: ['changes', `${count} being reassigned`],
  }[kind] as [string, string]
  const { severity } = describeEvent(event)
  return [lane, { eventId: event.id, time: event.time, endMs, label, severity }]
}

const markLanes: readonly (readonly [RegExp, string | null])[] = [
  [/^(node\.started|replica\.(damaged|salvaged))$/, null],
  [/^quorum\.voters$/, 'quorum'],
  [/^(partition\.leader|records\.lost)$/, 'leaders'],
  [/^(group\.(rebalanc.*|moved)|transaction\.(aborted|slow))$/, 'groups'],
  [/^(topic|config|mirror|acl|user|quota|token|election)\.|^broker\.unregistered$/, 'changes'],
]

function toLaneMarks(event: HistoryEvent): LaneItem<TimelineMarker>[] {
  const found = markLanes.find(([kinds]) => kinds.test(event.kind))
  if (found === undefined) return []
  const { sentence, severity } = describeEvent(event)
  const label = formatShortLabel(event) ?? toClause(sentence)
  return [
    [
      found[1] ?? `node-${affectedNodeOf(event)}`,
      { eventId: event.id, time: event.time, label, severity },
    ],
  ]
}

function formatShortLabel(event: HistoryEvent): string | null {
  switch (event.kind) {
    case 'node.started':
      return 'started'
    case 'partition.leader':
      return `${formatNumber(partitionCount(event.about.topics))} ${event.facts.from.length === 0 ? 'back online' : 'moved'}`
    case 'group.rebalanced':
      return `${displayName(event.about.group ?? '')}: ${describeEvent(event).detail}`
    default:
      return null
  }
}
