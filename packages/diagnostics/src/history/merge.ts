/** Merges the events of several nodes into one ordered list. */
import type { ClusterEvent, EventId } from '@trimaran/common'
import { lastTimeOf, metadataOffsetOf } from '@trimaran/journal/file-format'

interface Linked {
  readonly id: EventId
  readonly cause: EventId | null
}

/**
 * Returns an event's position in its sequence. Events derived from the metadata log form one
 * sequence, ordered by offset and index. The local events of each process form another.
 */
function sequencePositionOf(
  id: EventId,
): readonly [sequence: string, major: number, minor: number] {
  const dot = id.lastIndexOf('.')
  const offset = metadataOffsetOf(id)
  return [offset === null ? id.slice(0, dot) : 'm', offset ?? 0, Number(id.slice(dot + 1))]
}

/** A node of 0.7.0 derives the same event without `acksOne`, and its copy must not hide a loss. */
function replaces(event: ClusterEvent, other: ClusterEvent): boolean {
  if (lastTimeOf(event) !== lastTimeOf(other)) return lastTimeOf(event) > lastTimeOf(other)
  return hasAcksOneOutcome(event) || !hasAcksOneOutcome(other)
}

const hasAcksOneOutcome = ({ kind, facts }: ClusterEvent): boolean =>
  (kind === 'partition.leader' || kind === 'partition.offline') && facts.acksOne !== undefined

/**
 * Keeps the newest version of each event. Clocks can be skewed or jump, so sequence order and
 * causal order take precedence over timestamps.
 */
export function mergeJournals(events: Iterable<ClusterEvent>): ClusterEvent[] {
  const newest = new Map<EventId, ClusterEvent>()
  for (const event of events) {
    const other = newest.get(event.id)
    if (other === undefined || replaces(event, other)) newest.set(event.id, event)
  }
  const byTime = Array.from(newest.values(), event => ({
    event,
    position: sequencePositionOf(event.id),
  })).sort((a, b) => a.event.time - b.event.time || (a.event.id < b.event.id ? -1 : 1))
  // Timestamps decide how the sequences interleave, but within one sequence the event IDs decide
  // the order. So each slot in `byTime` is filled with the next event of that slot's sequence.
  const sequences = Map.groupBy(byTime, ({ position }) => position[0])
  for (const members of sequences.values())
    members.sort((a, b) => b.position[1] - a.position[1] || b.position[2] - a.position[2])
  return causesFirst(
    byTime.flatMap(({ position }) => sequences.get(position[0])?.pop()?.event ?? []),
  )
}

/** Moves each cause before its effects. Breaks cycles, which only a corrupt file can contain. */
export function causesFirst<Event extends Linked>(events: readonly Event[]): Event[] {
  const unvisited = new Map(events.map(event => [event.id, event]))
  const ordered: Event[] = []
  for (const { id } of events) {
    const chain: Event[] = []
    for (let next = unvisited.get(id); next !== undefined; next = unvisited.get(next.cause ?? '')) {
      unvisited.delete(next.id)
      chain.push(next)
    }
    const first = chain.at(-1)
    if (first !== undefined && chain.some(each => each.id === first.cause))
      chain[chain.length - 1] = { ...first, cause: null }
    for (const each of chain.reverse()) ordered.push(each)
  }
  return ordered
}
