/** Events that explain the ISR changes requested by leaders. */
import { type BrokerId, type EventId, partitionKey } from '@trimaran/common'
import type { ControllerRequests, Image, MetadataRecord, Motive } from '@trimaran/metadata'
import { slowDiskQuietMs } from './broker-events.ts'
import { aboutNode, type EventCollector } from './event-collector.ts'

type Request = ControllerRequests['alterPartition']['request']
type Reason = NonNullable<Request['partitions'][number]['trouble']>['reason'] | 'unknown'

/**
 * Requests within this window (the default `replica.lag.time.max.ms`) share one event. Each leader
 * detects a lagging follower on its own timer, and a request holds at most 500 partitions.
 */
const sameEventMs = 30_000

interface Failing {
  readonly node: BrokerId
  readonly reason: Reason
  lagMs: number | null
  lagRecords: number | null
}

const larger = (a: number | null, b: number | null): number | null =>
  a === null || b === null ? (a ?? b) : Math.max(a, b)

/** Emits the events, and returns the reason and the causing event for each record. */
export function emitIsrChanges(
  collector: EventCollector,
  image: Image,
  request: Request,
  records: readonly MetadataRecord[],
): Motive[] {
  const items = new Map(
    request.partitions.toReversed().map(item => [partitionKey(item.topicId, item.partition), item]),
  )
  const failings = new Map<string, Failing>()
  const subjects = records.map((record): Failing | Motive => {
    if (record.kind !== 'partitionChange') return {}
    const topic = image.topicsById.get(record.topicId)
    const before = topic?.partitions[record.partition]
    const item = items.get(partitionKey(record.topicId, record.partition))
    if (topic === undefined || before === undefined || item === undefined) return {}
    const requested = item.newIsr.map(({ brokerId }) => brokerId)
    const node = [request.brokerId, ...before.isr].find(id => !requested.includes(id))
    if (node === undefined) {
      const added = requested.find(id => !before.isr.includes(id))
      if (added === undefined) return { reason: 'unknown' }
      const isMoving = before.addingReplicas.includes(added)
      const move = isMoving ? collector.recent.last('reassign.started', topic.name) : undefined
      return { reason: 'caughtUp', cause: move?.id ?? causeOfCatchingUp(collector, added) }
    }
    const { reason = 'unknown', lagMs = null, lagRecords = null } = item.trouble ?? {}
    const key = `${node}/${reason}`
    const failing = failings.get(key) ?? { node, reason, lagMs, lagRecords }
    failing.lagMs = larger(failing.lagMs, lagMs)
    failing.lagRecords = larger(failing.lagRecords, lagRecords)
    failings.set(key, failing)
    return failing
  })
  const motives = new Map<Failing | Motive, Motive>()
  for (const failing of failings.values()) {
    motives.set(failing, { reason: failing.reason, cause: emitFailing(collector, failing) })
  }
  return subjects.map(subject => motives.get(subject) ?? subject)
}

const isRecent = (
  collector: EventCollector,
  event: { readonly time: number },
  ms: number,
): boolean => Math.abs(collector.time - event.time) < ms

function causeOfCatchingUp(collector: EventCollector, node: BrokerId): EventId {
  const { recent } = collector
  const unfenced = recent.lastInEffect('broker.unfenced', node, ['replica.failing'])
  if (unfenced !== undefined && unfenced.facts.awayMs !== null) return unfenced.id
  const emitted = recent.lastInEffect('replica.caughtUp', node, [
    'replica.failing',
    'broker.fenced',
  ])
  if (emitted !== undefined && isRecent(collector, emitted, sameEventMs)) return emitted.id
  return collector.emit({ kind: 'replica.caughtUp', about: aboutNode(node), facts: {} })
}

function emitFailing(collector: EventCollector, { node, ...facts }: Failing): EventId {
  const { recent } = collector
  const emitted = recent.lastInEffect('replica.failing', node, [
    'replica.caughtUp',
    'broker.unfenced',
  ])
  if (emitted?.facts.reason === facts.reason && isRecent(collector, emitted, sameEventMs))
    return emitted.id
  const disk = recent.lastInEffect('disk.reported', node, ['broker.registered', 'replica.caughtUp'])
  const isFull = facts.reason === 'diskFull' && disk?.facts.state === 'full'
  const isSlow =
    facts.reason === 'lagging' &&
    disk?.facts.state === 'slow' &&
    isRecent(collector, disk, 2 * slowDiskQuietMs)
  return collector.emit({
    kind: 'replica.failing',
    about: aboutNode(node),
    facts,
    cause: isFull || isSlow ? disk.id : null,
    certainty: isSlow ? 'probable' : 'known',
  })
}
