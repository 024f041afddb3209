/**
 * Tracks conditions: unhealthy states with a start and an end, such as a full disk or an offline
 * partition. It pairs the journal event that starts each condition with the event that ends it.
 */
import type { NodeId, TopicPartitions, Steps } from '@trimaran/common'
import { affectedNodeOf, type HistoryEvent } from './node-outages.ts'
import { diskOf, includesDisk } from '../disk-names.ts'
import { toPartitionRanges } from '@trimaran/journal/partition-ranges'

/** `offline` is a partition without a leader, and `outOfSync` a replica outside the ISR. */
export type ConditionKind =
  | 'nodeDown'
  | 'linkDown'
  | 'diskLow'
  | 'diskFull'
  | 'diskSlow'
  | 'diskHung'
  | 'diskOffline'
  | 'noQuorum'
  | 'offline'
  | 'outOfSync'
  | 'writesRejected'
  | 'requestsStalled'
  | 'groupStalled'
  | 'hangingTransaction'
  | 'reassigning'
  | 'tierFailing'

export interface Condition {
  readonly kind: ConditionKind
  /** The affected node, or the one that reported the condition. */
  readonly node: NodeId
  readonly event: HistoryEvent
  /** The most recent event that reported this condition. */
  latest: HistoryEvent
  /** Both are null while the condition is active. An outage ends without an event. */
  endMs: number | null
  endedBy: HistoryEvent | null
}

/** The partition number used for a condition that is not specific to a partition. */
const noPartition = -1

/** Conditions that end when the reporting process does. */
const endedByRestart: ReadonlySet<ConditionKind> = new Set([
  'linkDown',
  'diskLow',
  'diskFull',
  'diskSlow',
  'diskHung',
  'diskOffline',
  'noQuorum',
  'writesRejected',
  'requestsStalled',
  'groupStalled',
  'hangingTransaction',
  'tierFailing',
])
/** Conditions that end when the reporting node is fenced, because another leader takes over. */
const endedByFencing: ReadonlySet<ConditionKind> = new Set([
  'writesRejected',
  'groupStalled',
  'hangingTransaction',
])

/** How long a slow-disk report to the controller counts as an active condition. */
const slowReportValidMs = 30_000
const reportedKinds = { low: 'diskLow', full: 'diskFull', slow: 'diskSlow' } as const

type Topics = readonly TopicPartitions[] | undefined

const conditionKey = (kind: ConditionKind, subject: NodeId | string, event: HistoryEvent): string =>
  `${kind} ${subject} ${diskOf(event).path ?? ''}`

export class Conditions {
  /** In event order. */
  readonly all: Condition[] = []
  /** Active conditions, keyed by kind and subject, then by topic, then by partition. */
  readonly #activeByKey = new Map<string, Map<string, Map<number, Condition>>>()
  readonly #affectedCounts = new Map<Condition, number>();

  *apply(events: readonly HistoryEvent[]): Steps {
    for (const event of events) {
      this.#applyNodeEvent(event)
      this.#applyLinkEvent(event)
      this.#applyPartitionEvent(event)
      this.#applyClientEvent(event)
      this.#applyTierEvent(event)
      yield
    }
  }

  get active(): Condition[] {
    return [...this.#affectedCounts.keys()]
  }

  /** Returns the partitions that these conditions still affect. */
  partitionsIn(conditions: readonly Condition[]): TopicPartitions[] {
    if (conditions.length === 0) return []
    const selected = new Set(conditions)
    const partitionsByTopic = new Map<string, number[]>()
    for (const topics of this.#activeByKey.values()) {
      for (const [name, byPartition] of topics) {
        for (const [partition, condition] of byPartition) {
          if (name === '' || !selected.has(condition)) continue
          const numbers = partitionsByTopic.get(name) ?? []
          partitionsByTopic.set(name, numbers)
          if (partition !== noPartition) numbers.push(partition)
        }
      }
    }
    return Array.from(partitionsByTopic, ([name, numbers]) => ({
      name,
      partitions: toPartitionRanges(numbers),
    }))
  }

  #applyNodeEvent(event: HistoryEvent): void {
    const node = affectedNodeOf(event)
    switch (event.kind) {
      case 'node.away': {
        const { backTime: endMs } = event.facts
        const outage: Condition = {
          kind: 'nodeDown',
          node,
          event,
          latest: event,
          endMs,
          endedBy: null,
        }
        this.all.push(outage)
        if (endMs === null) this.#affectedCounts.set(outage, 1)
        return
      }
      case 'node.started':
      case 'broker.unregistered':
        return this.#endWhere(event, each => each.node === node && endedByRestart.has(each.kind))
      case 'broker.fenced':
        return this.#endWhere(event, each => each.node === node && endedByFencing.has(each.kind))
      case 'disk.low':
        return this.#start('diskLow', node, event)
      case 'disk.full':
        return this.#start('diskFull', node, event)
      case 'disk.slow':
        return this.#start('diskSlow', node, event)
      case 'disk.hung':
        return this.#start('diskHung', node, event)
      case 'disk.failed':
        // A failed directory never reports the end of its other conditions.
        this.#endWhere(
          event,
          each =>
            each.kind.startsWith('disk') &&
            each.kind !== 'diskOffline' &&
            includesDisk([diskOf(event)], diskOf(each.event)),
        )
        return this.#start('diskOffline', node, event)
      case 'disk.offline':
        return this.#start('diskOffline', node, event)
      case 'disk.online':
        return this.#end('diskOffline', node, event)
      case 'broker.registered':
        return this.#endWhere(
          event,
          each => each.node === node && each.event.kind === 'disk.offline',
        )
      case 'disk.resumed':
        return this.#end('diskHung', node, event)
      case 'disk.reported': {
        const kind = reportedKinds[event.facts.state]
        if (kind !== 'diskSlow') return this.#start(kind, node, event)
        // The controller is not notified when a slow disk recovers.
        const endMs = event.time + slowReportValidMs
        this.all.push({ kind, node, event, latest: event, endMs, endedBy: null })
        return
      }
      case 'disk.freed':
        this.#end('diskFull', node, event)
        return this.#end('diskLow', node, event)
      case 'disk.recovered':
        return this.#end('diskSlow', node, event)
      case 'quorum.lost':
        return this.#start('noQuorum', event.node, event)
      case 'quorum.found':
        return this.#end('noQuorum', event.node, event)
      default:
    }
  }

  /** The history keeps only those `peer.*` events that no node outage explains. */
  #applyLinkEvent(event: HistoryEvent): void {
    const peer = affectedNodeOf(event)
    if (event.kind === 'peer.gone' || event.kind === 'peer.unreachable')
      this.#start('linkDown', `${event.node} ${peer}`, event)
    else if (event.kind === 'peer.back') this.#end('linkDown', `${event.node} ${peer}`, event)
    else if (event.kind === 'broker.unregistered')
      this.#endWhere(event, each => each.kind === 'linkDown' && affectedNodeOf(each.event) === peer)
  }

  #applyPartitionEvent(event: HistoryEvent): void {
    const { topics = [] } = event.about
    const endOutOfSync = (ids: readonly NodeId[]): void => {
      for (const id of ids) this.#end('outOfSync', id, event, topics)
    }
    switch (event.kind) {
      case 'partition.offline':
        return this.#start('offline', '', event, topics)
      case 'partition.leader':
        if (event.facts.to.length === 1) endOutOfSync(event.facts.to)
        return this.#end('offline', '', event, topics)
      case 'isr.shrunk':
        if (event.facts.reason === 'reassignment') return
        for (const id of event.facts.removed) this.#start('outOfSync', id, event, topics)
        return
      case 'isr.expanded':
        return endOutOfSync(event.facts.added)
      case 'reassign.started':
        return this.#start('reassigning', '', event, topics)
      case 'reassign.cancelled':
      case 'reassign.completed':
        endOutOfSync(event.facts.removed)
        return this.#end('reassigning', '', event, topics)
      case 'topic.deleted':
        for (const key of this.#activeByKey.keys())
          for (const { name } of topics) this.#endForTopic(key, event, { name })
        return
      default:
    }
  }

  #applyClientEvent(event: HistoryEvent): void {
    const { topics, group = '' } = event.about
    switch (event.kind) {
      case 'writes.refused':
        return this.#start('writesRejected', `by ${event.node}`, event, topics)
      case 'writes.resumed':
        return this.#end('writesRejected', `by ${event.node}`, event, topics)
      case 'requests.stalled':
        return this.#start(
          'requestsStalled',
          `${event.node} ${event.facts.operation}`,
          event,
          topics,
        )
      case 'requests.resumed':
        return this.#end('requestsStalled', `${event.node} ${event.facts.operation}`, event, topics)
      case 'group.stalled':
        return this.#start('groupStalled', group, event, topics)
      case 'group.resumed':
        return this.#end('groupStalled', group, event, topics)
      case 'transaction.hanging':
        return this.#start(
          'hangingTransaction',
          `${event.node} ${event.facts.producerId}`,
          event,
          topics,
        )
      case 'transaction.released':
        return this.#end(
          'hangingTransaction',
          `${event.node} ${event.facts.producerId}`,
          event,
          topics,
        )
      default:
    }
  }

  #applyTierEvent(event: HistoryEvent): void {
    if (event.kind === 'tier.failing')
      this.#start('tierFailing', `${event.node} ${event.facts.operation}`, event)
    else if (event.kind === 'tier.recovered')
      this.#end('tierFailing', `${event.node} ${event.facts.operation}`, event)
  }

  /** A partition that is already in this state keeps its earlier condition. */
  #start(
    kind: ConditionKind,
    subject: NodeId | string,
    event: HistoryEvent,
    topics?: Topics,
  ): void {
    const node = typeof subject === 'number' ? subject : event.node
    const condition: Condition = { kind, node, event, latest: event, endMs: null, endedBy: null }
    const key = conditionKey(kind, subject, event)
    const byTopic = this.#activeByKey.get(key) ?? new Map<string, Map<number, Condition>>()
    this.#activeByKey.set(key, byTopic)
    let count = 0
    for (const topic of topics ?? [{ name: '' }]) {
      const byPartition = byTopic.get(topic.name) ?? new Map<number, Condition>()
      byTopic.set(topic.name, byPartition)
      for (const partition of partitionNumbersOf(topic) ?? [noPartition]) {
        const earlier = byPartition.get(partition)
        if (earlier === undefined) count++
        // A report to the controller must not hide the node's estimate of the time until full.
        else if (event.kind !== 'disk.reported' || earlier.latest.kind !== 'disk.low')
          earlier.latest = event
        byPartition.set(partition, earlier ?? condition)
      }
    }
    if (count === 0) return
    this.all.push(condition)
    this.#affectedCounts.set(condition, count)
  }

  #end(kind: ConditionKind, subject: NodeId | string, event: HistoryEvent, topics?: Topics): void {
    const key = conditionKey(kind, subject, event)
    const all = (): TopicPartitions[] =>
      Array.from(this.#activeByKey.get(key)?.keys() ?? [], name => ({ name }))
    for (const topic of topics ?? all()) this.#endForTopic(key, event, topic)
  }

  #endForTopic(key: string, event: HistoryEvent, topic: TopicPartitions): void {
    const byPartition = this.#activeByKey.get(key)?.get(topic.name)
    if (byPartition === undefined) return
    for (const partition of [...(partitionNumbersOf(topic) ?? byPartition.keys()), noPartition])
      this.#endForPartition(byPartition, partition, event)
  }

  #endWhere(event: HistoryEvent, isEnded: (condition: Condition) => boolean): void {
    if (!this.active.some(isEnded)) return
    for (const topics of this.#activeByKey.values())
      for (const byPartition of topics.values())
        for (const [partition, condition] of byPartition)
          if (isEnded(condition)) this.#endForPartition(byPartition, partition, event)
  }

  #endForPartition(
    byPartition: Map<number, Condition>,
    partition: number,
    event: HistoryEvent,
  ): void {
    const condition = byPartition.get(partition)
    if (condition === undefined) return
    // The journal merges repeats into one event, whose `lastTime` is that of the last repeat. If
    // the condition last started after this event last ended it, it is still active.
    const { count = 1, lastTime = 0 } = condition.event
    if (count > 1 && lastTime > (event.lastTime ?? event.time) && event.node === condition.node)
      return
    byPartition.delete(partition)
    const remaining = (this.#affectedCounts.get(condition) ?? 1) - 1
    this.#affectedCounts.set(condition, remaining)
    if (remaining > 0) return
    this.#affectedCounts.delete(condition)
    condition.endMs = event.time
    condition.endedBy = event
  }
}

/** No topic has this many partitions, so a longer range comes from a corrupt file. */
const rangeLengthMax = 1_000_000

function partitionNumbersOf({ partitions }: TopicPartitions): number[] | undefined {
  if (partitions === undefined) return undefined
  const numbers: number[] = []
  for (const [first, last] of partitions) {
    const length = Math.min(last - first + 1, rangeLengthMax)
    for (let at = 0; at < length; at++) numbers.push(first + at)
  }
  return numbers
}
