import type { ClusterEvent, EventId, EventKind, NodeId, Offset } from '@trimaran/common'
import { offsetOf } from '@trimaran/journal/file-format'
import { concerns } from '@trimaran/journal/partition-ranges'
import { isKind } from '@trimaran/diagnostics/sentences'
import { check, is, isObject, may, text, whole } from './arguments.ts'

/** Selects events of the journal. An event must fit all that is given. */
export interface EventFilter<Kind extends EventKind = EventKind> {
  readonly kind?: Kind
  /** A node that the event is about. */
  readonly node?: NodeId
  readonly topic?: string
  /** A partition of `topic`. */
  readonly partition?: number
  readonly group?: string
  /** Only events that came after this one. */
  readonly after?: { readonly id: EventId }
}

/** Some 5 MB. A cluster that runs for long keeps the newest events. */
const eventsMax = 10_000

/** Returns the filter that a caller means; a kind alone stands for `{ kind }`. */
export function filterOf(verb: string, given: EventKind | EventFilter): EventFilter {
  const filter = typeof given === 'string' ? { kind: given } : given
  const rules = {
    kind: may(is('kind of event; docs/reference/events.md lists them', isKind)),
    node: may(whole('node id')),
    topic: may(text('name of a topic')),
    partition: may(
      is(
        'partition of a topic that is named too',
        value => Number.isInteger(value) && filter.topic !== undefined,
      ),
    ),
    group: may(text('group id')),
    after: may(is('event', value => isObject(value) && typeof value['id'] === 'string')),
  }
  check(verb, rules, filter, { type: 'kind', nodeId: 'node', groupId: 'group' })
  return filter
}

/** The events of all nodes, each once, in the order in which the first node has told it. */
export class EventLog {
  readonly #events = new Map<EventId, ClusterEvent>()
  #clearedOffset: Offset = 0

  readonly add = (event: ClusterEvent): void => {
    if ((offsetOf(event.id) ?? Infinity) < this.#clearedOffset) return
    this.#events.set(event.id, event)
    if (this.#events.size > eventsMax) this.#events.delete(this.#events.keys().next().value ?? '')
  }

  /** Forgets all events, also those below this offset of the metadata that a slower node has yet to tell. */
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
          (topic === undefined || concerns(event.about, topic, partition)) &&
          (group === undefined || event.about.group === group),
      )
  }
}
