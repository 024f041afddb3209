/** Events in the making: records of one change that differ only in their partition are gathered into one event. */
import type {
  About,
  Asked,
  ClusterEvent,
  EventId,
  NodeId,
  Offset,
  ReplicatedFacts,
} from '@trimaran/common'
import { type Asker, type Motive, replicatedEventId, type Stamp } from '@trimaran/metadata'
import { rangesOf } from './partition-ranges.ts'

type Kind = keyof ReplicatedFacts
type Growing<T> = { -readonly [K in keyof T]: T[K] }

/** A client may choose a name of 1 kB, and a list of throttled replicas may have megabytes. Every topic's name fits. */
const textLengthMax = 255

export const cut = <T extends string | null>(text: T): T | string =>
  text === null || text.length <= textLengthMax ? text : `${text.slice(0, textLengthMax)}…`

/** The cause of a draft is another draft of its change, or else what the stamp names. */
export type Origin = Draft | Motive

export class Draft<K extends Kind = Kind> {
  readonly kind: K
  readonly facts: Growing<ReplicatedFacts[K]>
  readonly origin: Origin
  /** The place among the drafts of its change. */
  readonly number: number
  /** The partitions of each topic. An empty list stands for the whole topic. */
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

  /** Adds nodes to `about`, and returns a list of the facts with them. */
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
  readonly asker: Asker | null
  /** The part of the facts that names the client. */
  readonly asked: Asked
  readonly #drafts = new Map<string, Draft>()
  /** Thousands of records in a row want the same drafts, and a fail-over should not wait for their keys to be hashed. */
  readonly #last = new Map<Kind, { origin: Origin; key: string; draft: Draft }>()

  constructor(asker: Asker | null) {
    this.asker = asker
    this.asked = asker === null ? {} : { client: { id: asker.clientId, host: asker.host } }
  }

  /** Returns the draft of this kind, origin and key. If it is new, `facts` makes its first facts. */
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

  /** Appends the events to those that the entry at `offset` has already. A cause comes before its effects. */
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

/** The events of settings are made last, so an election that a setting has allowed finds its cause only now. */
function originOf({ origin, topics }: Draft, settings: readonly Draft[]): Origin {
  if (origin instanceof Draft || origin.reason !== 'configChanged') return origin
  const [topic = ''] = topics.keys()
  return settings.find(each => each.topics.has(topic)) ?? settings[0] ?? origin
}
