/** Pairs the events that start an unhealthy condition with the events that end it. */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { subjectOf, type StoryEvent } from './absences.ts'
import { rangesOf } from '@trimaran/journal/partition-ranges'

export type ConditionKind =
  | 'away'
  | 'diskLow'
  | 'diskFull'
  | 'diskSlow'
  | 'diskHung'
  | 'noQuorum'
  | 'offline'
  | 'outOfSync'
  | 'refused'
  | 'stalled'
  | 'hanging'
  | 'moving'

export interface Condition {
  readonly kind: ConditionKind
  /** The affected node, or the one that reported the condition. */
  readonly node: NodeId
  readonly event: StoryEvent
  /** The most recent event that reported this condition. */
  latest: StoryEvent
  /** Both are null while the condition is active. An outage ends without an event. */
  endMs: number | null
  endedBy: StoryEvent | null
}

/** The partition number used for a condition that is not specific to a partition. */
const noPartition = -1

/** Conditions that end when the reporting process does. */
const ofProcess: ReadonlySet<ConditionKind> = new Set([
  'diskLow',
  'diskFull',
  'diskSlow',
  'diskHung',
  'noQuorum',
  'refused',
  'stalled',
  'hanging',
])
/** Conditions that end when the reporting node is fenced, because another leader takes over. */
const ofLeader: ReadonlySet<ConditionKind> = new Set(['refused', 'stalled', 'hanging'])

const slowReportHoldsMs = 30_000
const reportedKinds = { low: 'diskLow', full: 'diskFull', slow: 'diskSlow' } as const

type Topics = readonly TopicPartitions[] | undefined

export class Conditions {
  /** In event order. */
  readonly all: Condition[] = []
  /** Active conditions, keyed by kind and subject, then by topic, then by partition. */
  readonly #open = new Map<string, Map<string, Map<number, Condition>>>()
  readonly #placeCounts = new Map<Condition, number>()

  constructor(events: readonly StoryEvent[]) {
    for (const event of events) {
      this.#ofNodes(event)
      this.#ofPartitions(event)
      this.#ofClients(event)
    }
  }

  get open(): Condition[] {
    return [...this.#placeCounts.keys()]
  }

  /** Returns the partitions that these conditions still affect. */
  partitionsIn(conditions: readonly Condition[]): TopicPartitions[] {
    const wanted = new Set(conditions)
    const found = new Map<string, number[]>()
    for (const topics of this.#open.values()) {
      for (const [name, places] of topics) {
        for (const [partition, condition] of places) {
          if (name === '' || !wanted.has(condition)) continue
          const numbers = found.get(name) ?? []
          found.set(name, numbers)
          if (partition !== noPartition) numbers.push(partition)
        }
      }
    }
    return Array.from(found, ([name, numbers]) => ({ name, partitions: rangesOf(numbers) }))
  }

  #ofNodes(event: StoryEvent): void {
    const node = subjectOf(event)
    switch (event.kind) {
      case 'node.away': {
        const { backTime: endMs } = event.facts
        const away: Condition = { kind: 'away', node, event, latest: event, endMs, endedBy: null }
        this.all.push(away)
        if (endMs === null) this.#placeCounts.set(away, 1)
        return
      }
      case 'node.started':
      case 'broker.unregistered':
        return this.#endWhere(event, each => each.node === node && ofProcess.has(each.kind))
      case 'broker.fenced':
        return this.#endWhere(event, each => each.node === node && ofLeader.has(each.kind))
      case 'disk.low':
        return this.#begin('diskLow', node, event)
      case 'disk.full':
        return this.#begin('diskFull', node, event)
      case 'disk.slow':
        return this.#begin('diskSlow', node, event)
      case 'disk.hung':
        return this.#begin('diskHung', node, event)
      case 'disk.resumed':
        return this.#end('diskHung', node, event)
      case 'disk.reported': {
        const kind = reportedKinds[event.facts.state]
        if (kind !== 'diskSlow') return this.#begin(kind, node, event)
        // The controller is not notified when a slow disk recovers.
        const endMs = event.time + slowReportHoldsMs
        this.all.push({ kind, node, event, latest: event, endMs, endedBy: null })
        return
      }
      case 'disk.freed':
        this.#end('diskFull', node, event)
        return this.#end('diskLow', node, event)
      case 'disk.recovered':
        return this.#end('diskSlow', node, event)
      case 'quorum.lost':
        return this.#begin('noQuorum', event.node, event)
      case 'quorum.found':
        return this.#end('noQuorum', event.node, event)
      default:
    }
  }

  #ofPartitions(event: StoryEvent): void {
    const { topics = [] } = event.about
    const inSyncAgain = (ids: readonly NodeId[]): void => {
      for (const id of ids) this.#end('outOfSync', id, event, topics)
    }
    switch (event.kind) {
      case 'partition.offline':
        return this.#begin('offline', '', event, topics)
      case 'partition.leader':
        if (event.facts.to.length === 1) inSyncAgain(event.facts.to)
        return this.#end('offline', '', event, topics)
      case 'isr.shrunk':
        if (event.facts.reason === 'reassignment') return
        for (const id of event.facts.removed) this.#begin('outOfSync', id, event, topics)
        return
      case 'isr.expanded':
        return inSyncAgain(event.facts.added)
      case 'reassign.started':
        return this.#begin('moving', '', event, topics)
      case 'reassign.cancelled':
      case 'reassign.completed':
        inSyncAgain(event.facts.removed)
        return this.#end('moving', '', event, topics)
      case 'topic.deleted':
        for (const key of this.#open.keys())
          for (const { name } of topics) this.#leaveTopic(key, event, { name })
        return
      default:
    }
  }

  #ofClients(event: StoryEvent): void {
    const { topics, group = '' } = event.about
    switch (event.kind) {
      case 'writes.refused':
        return this.#begin('refused', `by ${event.node}`, event, topics)
      case 'writes.resumed':
        return this.#end('refused', `by ${event.node}`, event, topics)
      case 'group.stalled':
        return this.#begin('stalled', group, event, topics)
      case 'group.resumed':
        return this.#end('stalled', group, event, topics)
      case 'transaction.hanging':
        return this.#begin('hanging', `${event.node} ${event.facts.producerId}`, event, topics)
      case 'transaction.released':
        return this.#end('hanging', `${event.node} ${event.facts.producerId}`, event, topics)
      default:
    }
  }

  /** A partition that is already in this state keeps its earlier condition. */
  #begin(kind: ConditionKind, subject: NodeId | string, event: StoryEvent, topics?: Topics): void {
    const node = typeof subject === 'number' ? subject : event.node
    const condition: Condition = { kind, node, event, latest: event, endMs: null, endedBy: null }
    const key = `${kind} ${subject}`
    const byTopic = this.#open.get(key) ?? new Map<string, Map<number, Condition>>()
    this.#open.set(key, byTopic)
    let count = 0
    for (const topic of topics ?? [{ name: '' }]) {
      const places = byTopic.get(topic.name) ?? new Map<number, Condition>()
      byTopic.set(topic.name, places)
      for (const partition of numbersIn(topic) ?? [noPartition]) {
        const earlier = places.get(partition)
        if (earlier === undefined) count++
        else earlier.latest = event
        places.set(partition, earlier ?? condition)
      }
    }
    if (count === 0) return
    this.all.push(condition)
    this.#placeCounts.set(condition, count)
  }

  #end(kind: ConditionKind, subject: NodeId | string, event: StoryEvent, topics?: Topics): void {
    const key = `${kind} ${subject}`
    const all = (): TopicPartitions[] =>
      Array.from(this.#open.get(key)?.keys() ?? [], name => ({ name }))
    for (const topic of topics ?? all()) this.#leaveTopic(key, event, topic)
  }

  #leaveTopic(key: string, event: StoryEvent, topic: TopicPartitions): void {
    const places = this.#open.get(key)?.get(topic.name)
    if (places === undefined) return
    for (const partition of [...(numbersIn(topic) ?? places.keys()), noPartition])
      this.#leave(places, partition, event)
  }

  #endWhere(event: StoryEvent, isEnded: (condition: Condition) => boolean): void {
    if (!this.open.some(isEnded)) return
    for (const topics of this.#open.values())
      for (const places of topics.values())
        for (const [partition, condition] of places)
          if (isEnded(condition)) this.#leave(places, partition, event)
  }

  #leave(places: Map<number, Condition>, partition: number, event: StoryEvent): void {
    const condition = places.get(partition)
    if (condition === undefined) return
    // Repeats are folded into one event, so the latest start may be after the latest end.
    const { count = 1, lastTime = 0 } = condition.event
    if (count > 1 && lastTime > (event.lastTime ?? event.time) && event.node === condition.node)
      return
    places.delete(partition)
    const left = (this.#placeCounts.get(condition) ?? 1) - 1
    this.#placeCounts.set(condition, left)
    if (left > 0) return
    this.#placeCounts.delete(condition)
    condition.endMs = event.time
    condition.endedBy = event
  }
}

/** No topic has this many partitions, so a longer range comes from a corrupt file. */
const runLengthMax = 1_000_000

const numbersIn = ({ partitions }: TopicPartitions): number[] | undefined =>
  partitions?.flatMap(([first, last]) =>
    Array.from({ length: Math.min(last - first + 1, runLengthMax) }, (_, at) => first + at),
  )
