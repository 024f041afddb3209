/**
 * Remembers recent journal events, so that the controller can name one as the cause of a later
 * event.
 */
import {
  type ClusterEvent,
  type EventId,
  must,
  type NodeId,
  type ReplicatedFacts,
} from '@trimaran/common'
import type { Image } from '@trimaran/metadata'

type Kind = keyof ReplicatedFacts
export type RecentEvent<K extends Kind> = Pick<
  Extract<ClusterEvent, { kind: K }>,
  'kind' | 'id' | 'time' | 'facts'
>
type RecordedEvent = Pick<ClusterEvent, 'kind' | 'id' | 'time' | 'facts' | 'about'>

/**
 * At about 200 bytes per entry, this is 2 MB. An evicted event can no longer be referenced as a
 * cause.
 */
const entriesMax = 10_000

/** The event kinds that later events may reference as their cause. */
const nodeEventKinds: ReadonlySet<string> = new Set<Kind>([
  'broker.registered',
  'broker.unfenced',
  'broker.stopping',
  'broker.fenced',
  'replica.failing',
  'replica.caughtUp',
  'disk.reported',
  'disk.offline',
  'disk.online',
  'controller.active',
])
const topicEventKinds: ReadonlySet<string> = new Set<Kind>([
  'reassign.started',
  'topic.deleted',
  'partition.offline',
])

const parseEventId = (id: EventId): number[] => id.slice(1).split('.').map(Number)

function isAfter(a: EventId, b: EventId): boolean {
  const [offsetA = 0, indexA = 0] = parseEventId(a)
  const [offsetB = 0, indexB = 0] = parseEventId(b)
  return offsetA === offsetB ? indexA > indexB : offsetA > offsetB
}

/** The newest event of each kind for each node and topic. */
export class RecentEvents {
  readonly #events = new Map<string, RecentEvent<Kind>>()
  /** The keys of the `topic.deleted` events. */
  readonly #deletionKeys = new Set<string>()
  readonly #older: RecentEvents | undefined

  /** Lookups that miss fall back to `older`. */
  constructor(older?: RecentEvents) {
    this.#older = older
  }

  add({ kind, id, time, facts, about }: RecordedEvent): void {
    const subjects = nodeEventKinds.has(kind)
      ? about.nodes
      : topicEventKinds.has(kind)
        ? about.topics?.map(({ name }) => name)
        : []
    const event = { kind, id, time, facts } as RecentEvent<Kind>
    for (const subject of subjects ?? []) {
      const key = `${kind}/${subject}`
      this.#events.delete(key)
      this.#events.set(key, event)
      if (kind === 'topic.deleted') this.#deletionKeys.add(key)
    }
    for (const key of this.#events.keys()) {
      if (this.#events.size <= entriesMax) break
      this.#delete(key)
    }
  }

  /** A topic's deletion is a cause only while replicas remain to be deleted. */
  forgetCompletedDeletions({ deletions, endOffset }: Image): void {
    if (deletions.size > 0) return
    for (const key of this.#deletionKeys) {
      const [offset = 0] = parseEventId(must(this.#events.get(key), 'a deletion has no event').id)
      if (offset < endOffset) this.#delete(key)
    }
  }

  #delete(key: string): void {
    this.#events.delete(key)
    this.#deletionKeys.delete(key)
  }

  last<K extends Kind>(kind: K, subject: NodeId | string): RecentEvent<K> | undefined {
    const subjectEvent = this.#events.get(`${kind}/${subject}`) as RecentEvent<K> | undefined
    return subjectEvent ?? this.#older?.last(kind, subject)
  }

  /** Returns the latest event of `kind`, unless an event of a kind in `endedBy` came after it. */
  lastInEffect<K extends Kind>(
    kind: K,
    node: NodeId,
    endedBy: readonly Kind[],
  ): RecentEvent<K> | undefined {
    const event = this.last(kind, node)
    if (event === undefined) return undefined
    const isEnded = endedBy.some(other => isAfter(this.last(other, node)?.id ?? event.id, event.id))
    return isEnded ? undefined : event
  }
}
