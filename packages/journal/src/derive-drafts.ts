/**
 * Builds journal events from metadata records. A draft is an event under construction: the records
 * of one controller decision that differ only by partition are merged into one draft. An event's
 * `facts` are its kind-specific fields, and `about` lists the nodes, topics or group that it
 * concerns.
 */
import type {
  About,
  ClientOrigin,
  ClusterEvent,
  EventId,
  NodeId,
  Offset,
  ReplicatedFacts,
} from '@trimaran/common'
import {
  type ChangeOrigin,
  type RecordCause,
  replicatedEventId,
  type AuditHeader,
} from '@trimaran/metadata'
import { toPartitionRanges } from './partition-ranges.ts'

type Kind = keyof ReplicatedFacts
type Mutable<T> = { -readonly [K in keyof T]: T[K] }

/**
 * The longest text in an event. Any topic name fits, but a client-chosen name can be 1 kB, and a
 * list of throttled replicas several megabytes.
 */
const textLengthMax = 255

export const truncateText = <T extends string | null>(text: T): T | string =>
  text === null || text.length <= textLengthMax ? text : `${text.slice(0, textLengthMax)}…`

/**
 * What caused a draft: another draft of the same change, or the cause that the controller recorded
 * in the metadata entry.
 */
export type DraftCause = EventDraft | RecordCause

export class EventDraft<K extends Kind = Kind> {
  readonly kind: K
  readonly facts: Mutable<ReplicatedFacts[K]>
  readonly origin: DraftCause
  /** The index among the drafts of its change. */
  readonly number: number
  /** The partitions of each topic. An empty list means the whole topic. */
  readonly topics = new Map<string, number[]>()
  nodes: readonly NodeId[] = []
  group: string | null = null
  pauseMs: number | null = null

  constructor(kind: K, facts: ReplicatedFacts[K], origin: DraftCause, number: number) {
    this.kind = kind
    this.facts = facts
    this.origin = origin
    this.number = number
  }

  addPartition(topic: string, partition?: number): void {
    let partitions = this.topics.get(topic)
    if (partitions === undefined) this.topics.set(topic, (partitions = []))
    if (partition !== undefined) partitions.push(partition)
  }

  /**
   * Adds `nodes` to the nodes that the event is about, and returns the union of `nodes` and `list`.
   */
  addNodes(list: readonly NodeId[], nodes: readonly NodeId[]): readonly NodeId[] {
    this.nodes = union(this.nodes, nodes)
    return union(list, nodes)
  }

  get about(): About {
    const topics = [...this.topics].map(([name, partitions]) =>
      partitions.length === 0 ? { name } : { name, partitions: toPartitionRanges(partitions) },
    )
    return {
      ...(this.nodes.length > 0 && { nodes: this.nodes }),
      ...(topics.length > 0 && { topics }),
      ...(this.group !== null && { group: this.group }),
    }
  }
}

const union = (list: readonly NodeId[], nodes: readonly NodeId[]): readonly NodeId[] =>
  nodes.every(id => list.includes(id))
    ? list
    : [...new Set([...list, ...nodes])].sort((a, b) => a - b)

export class EventDrafts {
  readonly requester: ChangeOrigin | null
  /** The facts that identify the requesting client. */
  readonly clientFacts: ClientOrigin
  readonly #drafts = new Map<string, EventDraft>()
  /**
   * Caches the last draft of each kind. Thousands of consecutive records share a draft, and hashing
   * their keys would delay a failover.
   */
  readonly #last = new Map<Kind, { origin: DraftCause; key: string; draft: EventDraft }>()

  constructor(requester: ChangeOrigin | null) {
    this.requester = requester
    this.clientFacts =
      requester === null ? {} : { client: { id: requester.clientId, host: requester.host } }
  }

  /** Returns the draft with this kind, origin and key. `facts` initializes a new one. */
  getOrCreate<K extends Kind>(
    kind: K,
    origin: DraftCause,
    key: string,
    facts: () => NoInfer<ReplicatedFacts[K]>,
  ): EventDraft<K> {
    const last = this.#last.get(kind)
    if (last?.origin === origin && last.key === key) return last.draft as EventDraft<K>
    const from = origin instanceof EventDraft ? origin.number : `${origin.reason} ${origin.cause}`
    const fullKey = `${kind} ${from} ${key}`
    let draft = this.#drafts.get(fullKey) as EventDraft<K> | undefined
    if (draft === undefined) {
      draft = new EventDraft(kind, facts(), origin, this.#drafts.size)
      this.#drafts.set(fullKey, draft)
    }
    this.#last.set(kind, { origin, key, draft })
    return draft
  }

  /** Appends the drafts to the events of the entry at `offset`, causes before their effects. */
  appendEvents({ time, node }: AuditHeader, offset: Offset, events: ClusterEvent[]): void {
    const drafts = [...this.#drafts.values()]
    const configChanges = drafts.filter(({ kind }) => kind === 'config.changed')
    const ids = new Map<EventDraft, EventId>()
    const appendOnce = (draft: EventDraft): EventId => {
      const existingId = ids.get(draft)
      if (existingId !== undefined) return existingId
      const origin = resolveCause(draft, configChanges)
      const cause = origin instanceof EventDraft ? appendOnce(origin) : (origin.cause ?? null)
      const id = replicatedEventId(offset, events.length)
      ids.set(draft, id)
      events.push({
        v: 1,
        id,
        time,
        node,
        kind: draft.kind,
        about: draft.about,
        cause,
        certainty: origin instanceof EventDraft ? 'known' : (origin.certainty ?? 'known'),
        by: 'client' in draft.facts ? (this.requester?.principal ?? null) : null,
        facts: draft.facts,
        cost: draft.pauseMs === null ? {} : { pauseMs: draft.pauseMs },
      } as ClusterEvent)
      return id
    }
    for (const draft of drafts) appendOnce(draft)
  }
}

/**
 * Config events are drafted last, so an election enabled by a config change can only be linked to
 * it here.
 */
function resolveCause(
  { origin, topics }: EventDraft,
  configChanges: readonly EventDraft[],
): DraftCause {
  if (origin instanceof EventDraft || origin.reason !== 'configChanged') return origin
  const [topic = ''] = topics.keys()
  return configChanges.find(each => each.topics.has(topic)) ?? configChanges[0] ?? origin
}
