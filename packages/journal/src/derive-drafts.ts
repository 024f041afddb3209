/**
 * Events under construction. Metadata records of one controller decision that differ only by
 * partition are merged into one event.
 */
import type {
  About,
  Asked,
  ClusterEvent,
  EventId,
  NodeId,
  Offset,
  ReplicatedFacts,
} from '@trimaran/common'
import { type ChangeOrigin, type Motive, replicatedEventId, type Stamp } from '@trimaran/metadata'
import { rangesOf } from './partition-ranges.ts'

type Kind = keyof ReplicatedFacts
type Growing<T> = { -readonly [K in keyof T]: T[K] }

/**
 * A client-chosen name can be 1 kB, and a list of throttled replicas several megabytes. Any topic
 * name fits.
 */
const textLengthMax = 255

export const cut = <T extends string | null>(text: T): T | string =>
  text === null || text.length <= textLengthMax ? text : `${text.slice(0, textLengthMax)}…`

/**
 * What caused a draft: another draft of the same change, or the cause that the controller recorded
 * in the metadata entry.
 */
export type Origin = Draft | Motive

export class Draft<K extends Kind = Kind> {
  readonly kind: K
  readonly facts: Growing<ReplicatedFacts[K]>
  readonly origin: Origin
  /** The index among the drafts of its change. */
  readonly number: number
  /** The partitions of each topic. An empty list means the whole topic. */
  readonly topics = new Map<string, number[]>()
  nodes: readonly NodeId[] = []
  group: string | null = null
  pauseMs: number | null = null

  constructor(kind: K, facts: ReplicatedFacts[K], origin: Origin, number: number) {
    this.kind = kind
    this.facts = facts
    this.origin = origin
    this.number = number
  }

  concern(topic: string, partition?: number): void {
    let partitions = this.topics.get(topic)
    if (partitions === undefined) this.topics.set(topic, (partitions = []))
    if (partition !== undefined) partitions.push(partition)
  }

  /**
   * Adds `nodes` to the nodes that the event is about, and returns the union of `nodes` and `list`.
   */
  withNodes(list: readonly NodeId[], nodes: readonly NodeId[]): readonly NodeId[] {
    this.nodes = union(this.nodes, nodes)
    return union(list, nodes)
  }

  get about(): About {
    const topics = [...this.topics].map(([name, partitions]) =>
      partitions.length === 0 ? { name } : { name, partitions: rangesOf(partitions) },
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

export class Drafts {
  readonly asker: ChangeOrigin | null
  /** The facts that identify the requesting client. */
  readonly asked: Asked
  readonly #drafts = new Map<string, Draft>()
  /**
   * Caches the last draft of each kind. Thousands of consecutive records share a draft, and hashing
   * their keys would delay a failover.
   */
  readonly #last = new Map<Kind, { origin: Origin; key: string; draft: Draft }>()

  constructor(asker: ChangeOrigin | null) {
    this.asker = asker
    this.asked = asker === null ? {} : { client: { id: asker.clientId, host: asker.host } }
  }

  /** Returns the draft with this kind, origin and key. `facts` initializes a new one. */
  of<K extends Kind>(
    kind: K,
    origin: Origin,
    key: string,
    facts: () => NoInfer<ReplicatedFacts[K]>,
  ): Draft<K> {
    const last = this.#last.get(kind)
    if (last?.origin === origin && last.key === key) return last.draft as Draft<K>
    const from = origin instanceof Draft ? origin.number : `${origin.reason} ${origin.cause}`
    const whole = `${kind} ${from} ${key}`
    let draft = this.#drafts.get(whole) as Draft<K> | undefined
    if (draft === undefined) {
      draft = new Draft(kind, facts(), origin, this.#drafts.size)
      this.#drafts.set(whole, draft)
    }
    this.#last.set(kind, { origin, key, draft })
    return draft
  }

  /** Appends the drafts to the events of the entry at `offset`, causes before their effects. */
  end({ time, node }: Stamp, offset: Offset, events: ClusterEvent[]): void {
    const drafts = [...this.#drafts.values()]
    const settings = drafts.filter(({ kind }) => kind === 'config.changed')
    const ids = new Map<Draft, EventId>()
    const idOf = (draft: Draft): EventId => {
      const known = ids.get(draft)
      if (known !== undefined) return known
      const origin = originOf(draft, settings)
      const cause = origin instanceof Draft ? idOf(origin) : (origin.cause ?? null)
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
        certainty: origin instanceof Draft ? 'known' : (origin.certainty ?? 'known'),
        by: 'client' in draft.facts ? (this.asker?.principal ?? null) : null,
        facts: draft.facts,
        cost: draft.pauseMs === null ? {} : { pauseMs: draft.pauseMs },
      } as ClusterEvent)
      return id
    }
    for (const draft of drafts) idOf(draft)
  }
}

/**
 * Config events are drafted last, so an election enabled by a config change can only be linked to
 * it here.
 */
function originOf({ origin, topics }: Draft, settings: readonly Draft[]): Origin {
  if (origin instanceof Draft || origin.reason !== 'configChanged') return origin
  const [topic = ''] = topics.keys()
  return settings.find(each => each.topics.has(topic)) ?? settings[0] ?? origin
}
