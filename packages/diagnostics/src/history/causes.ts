/**
 * Infers causes that no single node can know. For example, a leader sees that a follower lags, but
 * only the follower knows that its disk is slow. Each rule looks for a condition (an unhealthy
 * state with a start and an end, such as a slow disk) that was active when the event occurred. The
 * journal package's `local-causes.ts` covers single-node causes.
 */
import type { About, EventId, NodeId, TopicPartitions } from '@trimaran/common'
import { affectedNodeOf, type HistoryEvent } from './node-outages.ts'
import type { Condition, ConditionKind } from './conditions.ts'
import { diskOf } from '../disk-names.ts'

export interface CausalLink {
  readonly cause: EventId
  readonly certainty: HistoryEvent['certainty']
}

/**
 * A condition can be detected this long after its first effects, and its effects can outlast it by
 * as much.
 */
const slackMs = 2000
/** A leader can shrink the ISR this long before it reports the follower as unreachable. */
const linkReportDelayMs = 4000
/**
 * The rules examine at most this many earlier conditions or events, which bounds the work per
 * event.
 */
const lookBackMax = 200

/** Maps an event kind to the injected faults (from a chaos run or the lab) that can cause it. */
const faultsWithEffect = new Map([
  ['node.away', /^(kill|stop|pause|cut|unplug|mute|deafen|cut-power)$/],
  ['disk.slow', /^slow-disk$/],
  ['disk.full', /^fill-disk$/],
])
/** The kinds of events that end a condition. Their cause is the event that started it. */
const endKinds = /\.(freed|recovered|resumed|released|found|online)$/

/**
 * A cache, because one fencing can list a thousand topics and is compared with an event for each.
 */
const topicsByName = new WeakMap<About, ReadonlyMap<string, TopicPartitions['partitions']>>()

/** Returns true if two events have a partition in common. */
export function sharesPartition(a: About, b: About): boolean {
  const others = topicsByName.get(b) ?? new Map(b.topics?.map(each => [each.name, each.partitions]))
  topicsByName.set(b, others)
  return (a.topics ?? []).some(({ name, partitions }) => {
    const otherRanges = others.get(name)
    if (partitions === undefined || otherRanges === undefined) return others.has(name)
    return partitions.some(([first, last]) =>
      otherRanges.some(([from, to]) => from <= last && first <= to),
    )
  })
}

/** Returns the newest item that is not later than `untilMs` and passes the test. */
function findNewest<Item>(
  items: readonly Item[],
  timeOf: (item: Item) => number,
  untilMs: number,
  test: (item: Item) => boolean,
): Item | undefined {
  let end = 0
  for (let high = items.length; end < high;) {
    const middle = (end + high) >> 1
    if (timeOf(items[middle] as Item) <= untilMs) end = middle + 1
    else high = middle
  }
  return items.slice(Math.max(0, end - lookBackMax), end).findLast(test)
}

export class CauseInference {
  readonly #conditionsByKind: ReadonlyMap<ConditionKind, readonly Condition[]>
  readonly #events: ReadonlyMap<string, readonly HistoryEvent[]>
  readonly #startEventByEnd = new Map<EventId, EventId>()
  readonly #faultEndsMs = new Map<EventId | null, number>()

  constructor(events: readonly HistoryEvent[], conditions: readonly Condition[]) {
    const sortedConditions = conditions.toSorted((a, b) => a.event.time - b.event.time)
    this.#conditionsByKind = Map.groupBy(sortedConditions, ({ kind }) => kind)
    this.#events = Map.groupBy(
      events.toSorted((a, b) => a.time - b.time),
      ({ kind }) => kind,
    )
    for (const { cause, time } of this.#events.get('fault.ended') ?? [])
      this.#faultEndsMs.set(cause, time)
    for (const { event, endedBy } of conditions)
      if (endedBy !== null && endKinds.test(endedBy.kind))
        this.#startEventByEnd.set(endedBy.id, event.id)
  }

  /** Infers the cause of an event that has none. */
  inferCause(event: HistoryEvent): CausalLink | null {
    const startEventId = this.#startEventByEnd.get(event.id)
    if (startEventId !== undefined) return { cause: startEventId, certainty: 'known' }
    const fault = this.#injectedFault(event)
    if (fault !== undefined) return { cause: fault.id, certainty: 'known' }
    const cause = this.#nodeCause(event) ?? this.#partitionCause(event) ?? this.#clientCause(event)
    if (cause === undefined || cause.id === event.id) return null
    return {
      cause: cause.id,
      certainty: hasExplicitCause(event) || this.#lacksMajority(event) ? 'known' : 'probable',
    }
  }

  /** Returns the injected fault that was active on the event's node and can have this effect. */
  #injectedFault(event: HistoryEvent): HistoryEvent | undefined {
    const kind = event.kind === 'disk.reported' ? `disk.${event.facts.state}` : event.kind
    const actions = faultsWithEffect.get(kind)
    if (actions === undefined) return undefined
    const wasActiveFault = (fault: HistoryEvent): boolean =>
      fault.kind === 'fault.injected' &&
      affectedNodeOf(fault) === affectedNodeOf(event) &&
      actions.test(fault.facts.action) &&
      (this.#faultEndsMs.get(fault.id) ?? Infinity) + slackMs >= event.time
    // An unresponsive node's outage starts at its last heartbeat, which precedes the fault.
    const untilMs = event.time + (kind === 'node.away' ? 2 * slackMs : 0)
    const faults = (this.#events.get('fault.injected') ?? []).filter(
      each => each.time <= untilMs && wasActiveFault(each),
    )
    const distance = ({ time }: HistoryEvent): number => Math.abs(time - event.time)
    return faults.toSorted((a, b) => distance(a) - distance(b))[0]
  }

  #lacksMajority(event: HistoryEvent): boolean {
    if (event.kind !== 'quorum.lost') return false
    const { voters } = event.facts
    return (
      voters.filter(id => this.#nodeConditionEvent('nodeDown', id, event) !== undefined).length *
        2 >=
      voters.length
    )
  }

  #nodeCause(event: HistoryEvent): HistoryEvent | undefined {
    const node = affectedNodeOf(event)
    switch (event.kind) {
      case 'disk.low':
      case 'disk.full':
        return this.#nodeConditionEvent('diskLow', node, event)
      case 'disk.slow':
      case 'disk.hung':
        return this.#nodeConditionEvent('diskSlow', node, event)
      case 'disk.offline': {
        const first = this.#nodeConditionEvent('diskOffline', node, event)
        return first?.kind === 'disk.failed'
          ? first
          : this.#nodeConditionEvent('diskHung', node, event)
      }
      case 'disk.reported':
        return this.#nodeConditionEvent(
          event.facts.state === 'slow' ? 'diskSlow' : 'diskLow',
          node,
          event,
        )
      case 'node.away':
        if (['died', 'killed', 'disconnected'].includes(event.facts.how))
          return this.#nodeConditionEvent('diskFull', node, event)
        return event.facts.how === 'silent'
          ? this.#nodeConditionEvent('diskSlow', node, event)
          : undefined
      case 'quorum.lost':
      case 'controller.resigned':
        if (event.kind === 'controller.resigned' && event.facts.reason === 'stopping')
          return this.#nodeConditionEvent('nodeDown', event.node, event)
        return this.#activeConditionEvent('nodeDown', event, each => each.node !== event.node)
      default:
        return undefined
    }
  }

  #partitionCause(event: HistoryEvent): HistoryEvent | undefined {
    switch (event.kind) {
      case 'replica.failing': {
        const node = affectedNodeOf(event)
        const { reason, unreachableFrom } = event.facts
        if (unreachableFrom !== undefined)
          return (
            this.#linkFaultTo(node, event, unreachableFrom) ??
            this.#nodeConditionEvent('nodeDown', node, event)
          )
        if (reason === 'diskFull') return this.#nodeConditionEvent('diskFull', node, event)
        if (reason === 'damaged' || reason === 'lostLog')
          return this.#lastEventOfKind('replica.damaged', event, each => each.node === node)
        return (
          this.#nodeConditionEvent('nodeDown', node, event) ??
          this.#nodeConditionEvent('diskFull', node, event) ??
          this.#nodeConditionEvent('diskSlow', node, event) ??
          this.#linkFaultTo(node, event)
        )
      }
      case 'replica.salvaged':
        return this.#lastEventOfKind('replica.damaged', event, each => each.node === event.node)
      case 'replica.caughtUp':
        return this.#lastEventOfKind(
          'replica.failing',
          event,
          each => affectedNodeOf(each) === affectedNodeOf(event),
        )
      default:
        return undefined
    }
  }

  #linkFaultTo(node: NodeId, event: HistoryEvent, from?: NodeId): HistoryEvent | undefined {
    const isLink = (each: Condition): boolean =>
      affectedNodeOf(each.event) === node && each.node === (from ?? each.node)
    const later = { ...event, time: event.time + linkReportDelayMs }
    return (
      this.#activeConditionEvent('linkDown', event, isLink) ??
      this.#activeConditionEvent('linkDown', later, isLink)
    )
  }

  #clientCause(event: HistoryEvent): HistoryEvent | undefined {
    const affectsSamePartition = (each: Condition): boolean =>
      sharesPartition(event.about, each.event.about)
    switch (event.kind) {
      case 'writes.refused': {
        const { fullNode } = event.facts
        return fullNode === null
          ? this.#activeConditionEvent('outOfSync', event, affectsSamePartition)
          : this.#nodeConditionEvent('diskFull', fullNode, event)
      }
      case 'group.stalled':
        return (
          this.#activeConditionEvent('hangingTransaction', event, affectsSamePartition) ??
          this.#activeConditionEvent('offline', event, affectsSamePartition) ??
          this.#activeConditionEvent('noQuorum', event, () => true)
        )
      default:
        return undefined
    }
  }

  #activeConditionEvent(
    kind: ConditionKind,
    { time }: HistoryEvent,
    test: (condition: Condition) => boolean,
  ): HistoryEvent | undefined {
    const wasActive = (each: Condition): boolean => (each.endMs ?? Infinity) + slackMs >= time
    const sortedConditions = this.#conditionsByKind.get(kind) ?? []
    const newestUntil = (untilMs: number): Condition | undefined =>
      findNewest(
        sortedConditions,
        each => each.event.time,
        untilMs,
        each => wasActive(each) && test(each),
      )
    return (newestUntil(time) ?? newestUntil(time + slackMs))?.event
  }

  #nodeConditionEvent(
    kind: ConditionKind,
    node: NodeId,
    event: HistoryEvent,
  ): HistoryEvent | undefined {
    const { path } = diskOf(event)
    return this.#activeConditionEvent(
      kind,
      event,
      each => each.node === node && (path === null || diskOf(each.event).path === path),
    )
  }

  /** Returns the last event of a kind about the same partitions. */
  #lastEventOfKind(
    kind: HistoryEvent['kind'],
    { time, about }: HistoryEvent,
    test: (event: HistoryEvent) => boolean = () => true,
  ): HistoryEvent | undefined {
    const matches = (each: HistoryEvent): boolean =>
      test(each) && sharesPartition(about, each.about)
    return findNewest(this.#events.get(kind) ?? [], each => each.time, time + slackMs, matches)
  }
}

/**
 * True if the event states its own reason. The link to its cause is then certain, even though the
 * causing event had to be looked up.
 */
function hasExplicitCause(event: HistoryEvent): boolean {
  switch (event.kind) {
    case 'disk.low':
    case 'disk.full':
    case 'disk.slow':
    case 'disk.offline':
    case 'disk.hung':
    case 'replica.salvaged':
    case 'disk.reported':
    case 'replica.caughtUp':
    case 'writes.refused':
      return true
    case 'replica.failing':
      return (
        event.facts.unreachableFrom !== undefined ||
        event.facts.reason === 'diskFull' ||
        event.facts.reason === 'damaged'
      )
    default:
      return false
  }
}
