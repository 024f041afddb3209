/**
 * The cluster's event history: the events of all nodes, deduplicated and linked to their causes.
 */
import type { ClusterEvent, EventId, NodeId } from '@trimaran/common'
import { absencesOf, subjectOf, type StoryEvent } from './absences.ts'
import { Causes } from './causes.ts'
import { Conditions } from './conditions.ts'
import { causesFirst, merged } from './merge.ts'

export type { StoryEvent } from './absences.ts'

export interface StoryOptions {
  /** Nodes whose processes are known to be suspended by a signal. */
  readonly paused?: readonly NodeId[]
  /** When the events were read. Defaults to the time of the last event. */
  readonly nowMs?: number
  /** The exclusive end of the history. Later events are only used to interpret earlier ones. */
  readonly untilMs?: number
}

export class Story {
  /** Each cause comes before its effects. */
  readonly events: readonly StoryEvent[]
  readonly conditions: Conditions
  readonly #byId: ReadonlyMap<EventId, StoryEvent>
  readonly #standsFor: ReadonlyMap<EventId, EventId>

  constructor(
    reported: Iterable<ClusterEvent>,
    { paused = [], nowMs, untilMs = Infinity }: StoryOptions = {},
  ) {
    const ordered = merged(reported)
    const { absences, explains, ...folded } = absencesOf(
      ordered,
      paused,
      nowMs ?? ordered.at(-1)?.time ?? 0,
    )
    const standsFor = new Map([...redundantEvents(ordered), ...folded.standsFor])
    const events = withAbsences(ordered, absences, standsFor).flatMap(each => until(each, untilMs))
    const byId = new Map(ordered.map(event => [event.id, event]))
    const ids = new Set(events.map(({ id }) => id))
    this.conditions = new Conditions(events)
    const causes = new Causes(events, this.conditions.all)
    const linked = events.map((event): StoryEvent => {
      // A completed rebalance inherits the cause of the event that started it.
      const first = standsFor.get(event.cause ?? '') === event.id && byId.get(event.cause ?? '')
      const { cause: named, certainty } = first || event
      const cause = standsFor.get(named ?? '') ?? named
      if (cause !== null && cause !== event.id && ids.has(cause))
        return { ...event, cause, certainty }
      const absence = explains.get(event.id)
      if (absence !== undefined && absence !== event.id && ids.has(absence))
        return { ...event, cause: absence, certainty: 'known' }
      return { ...event, cause: cause === event.id ? null : cause, ...causes.of(event) }
    })
    this.events = causesFirst(linked)
    this.#byId = new Map(this.events.map(event => [event.id, event]))
    this.#standsFor = standsFor
  }

  /** Finds an event, or the one that replaced it. */
  find(id: EventId | null): StoryEvent | undefined {
    return id === null ? undefined : this.#byId.get(this.#standsFor.get(id) ?? id)
  }

  /** Returns the causal chain of an event, root cause first. */
  chainOf(id: EventId): StoryEvent[] {
    const chain: StoryEvent[] = []
    for (let at = this.find(id); at !== undefined; at = this.find(at.cause)) chain.push(at)
    return chain.reverse()
  }
}

export const storyOf = (events: Story | Iterable<ClusterEvent>): Story =>
  events instanceof Story ? events : new Story(events)

function withAbsences(
  events: readonly ClusterEvent[],
  absences: readonly StoryEvent[],
  standsFor: ReadonlyMap<EventId, EventId>,
): StoryEvent[] {
  const waiting = absences.toSorted((a, b) => b.time - a.time)
  const all: StoryEvent[] = []
  for (const event of events) {
    while ((waiting.at(-1)?.time ?? Infinity) <= event.time) all.push(waiting.pop() as StoryEvent)
    if (!standsFor.has(event.id)) all.push(event)
  }
  return all
}

function until(event: StoryEvent, untilMs: number): StoryEvent[] {
  if (event.time >= untilMs) return []
  if (event.kind !== 'node.away' || (event.facts.backTime ?? 0) < untilMs) return [event]
  return [{ ...event, facts: { ...event.facts, backTime: null }, cost: {} }]
}

/** A broker reports its disk to the controller within a few heartbeats. */
const reportedWithinMs = 30_000

/**
 * Maps redundant events to the ones that replace them: the start of a rebalance, the configs of a
 * new topic, and the controller's copy of a disk report.
 */
function redundantEvents(events: readonly ClusterEvent[]): Map<EventId, EventId> {
  const better = new Map<EventId, EventId>()
  const begun = new Set<EventId>()
  const own = Map.groupBy(
    events.filter(({ kind }) => kind.startsWith('disk.') || kind === 'node.started'),
    subjectOf,
  )
  for (const event of events) {
    const { id, kind, cause } = event
    if (kind === 'group.rebalancing' || kind === 'topic.created') begun.add(id)
    if (cause !== null && begun.has(cause)) {
      if (kind === 'group.rebalanced') better.set(cause, id)
      if (kind === 'config.changed') better.set(id, cause)
    }
    if (event.kind !== 'disk.reported') continue
    const past = (own.get(subjectOf(event)) ?? []).filter(({ time }) => time <= event.time + 1000)
    const reported = past.findLast(each => each.kind === `disk.${event.facts.state}`)
    if (reported === undefined) continue
    // A slow disk is reported to the controller repeatedly while it stays slow.
    const lasts =
      past.findLast(each => /^(disk\.(slow|recovered)|node\.started)$/.test(each.kind)) === reported
    if (lasts || event.time - (reported.lastTime ?? reported.time) < reportedWithinMs)
      better.set(event.id, reported.id)
  }
  return better
}
