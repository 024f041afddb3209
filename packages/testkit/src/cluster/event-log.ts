import type { ClusterEvent, EventId, EventKind, NodeId, Offset } from '@trimaran/common'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import { isAboutPartition } from '@trimaran/journal/partition-ranges'
import { isEmittedKind } from '../diagnostics.lazy.ts'
import { badConfig } from '../support/arguments.ts'

/**
 * Selects cluster events, such as elections and ISR changes, which nodes record in their journals.
 * An event must match every field that is set.
 */
export interface EventFilter<Kind extends EventKind = EventKind> {
  readonly kind?: Kind
  /** A node that the event concerns. */
  readonly node?: NodeId
  readonly topic?: string
  /** A partition of `topic`. */
  readonly partition?: number
  readonly group?: string
  /** Only events that came after this one. */
  readonly after?: { readonly id: EventId }
}

/** About 5 MB. A long-running cluster keeps the newest events. */
const eventsMax = 10_000

/** Rejects a filter that no event could match. A bare kind is shorthand for `{ kind }`. */
export function parseEventFilter(method: string, given: EventKind | EventFilter): EventFilter {
  const filter = typeof given === 'string' ? { kind: given } : given
  if (filter.kind !== undefined && !isEmittedKind(filter.kind))
    throw badConfig(method, [
      `kind must be an event kind listed in docs/reference/events.md, got '${filter.kind}'`,
    ])
  if (filter.partition !== undefined && filter.topic === undefined)
    throw badConfig(method, ['partition must be given together with topic'])
  return filter
}

/** The events of all nodes, deduplicated, in the order in which they were first reported. */
export class EventLog {
  readonly #events = new Map<EventId, ClusterEvent>()
  #clearedOffset: Offset = 0

  readonly add = (event: ClusterEvent): void => {
    if ((metadataOffsetOf(event.id) ?? Infinity) < this.#clearedOffset) return
    this.#events.set(event.id, event)
    if (this.#events.size > eventsMax) this.#events.delete(this.#events.keys().next().value ?? '')
  }

  /**
   * Discards all events, and ignores later reports of metadata events below this offset from
   * lagging nodes.
   */
  clear(endOffset: Offset): void {
    this.#events.clear()
    this.#clearedOffset = endOffset
  }

  find({ kind, node, topic, partition, group, after }: EventFilter = {}): ClusterEvent[] {
    const all = [...this.#events.values()]
    return all
      .slice(all.findIndex(({ id }) => id === after?.id) + 1)
      .filter(
        event =>
          (kind === undefined || event.kind === kind) &&
          (node === undefined || event.about.nodes?.includes(node) === true) &&
          (topic === undefined || isAboutPartition(event.about, topic, partition)) &&
          (group === undefined || event.about.group === group),
      )
  }
}
