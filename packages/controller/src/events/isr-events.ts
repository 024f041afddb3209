/** Journal events that explain the ISR changes requested by leaders. */
import { type BrokerId, type EventId, partitionKey } from '@trimaran/common'
import type { ControllerRequests, Image, MetadataRecord, RecordCause } from '@trimaran/metadata'
import { slowDiskEventIntervalMs } from './broker-events.ts'
import { aboutNode, type EventCollector } from './event-collector.ts'

type Request = ControllerRequests['alterPartition']['request']
type Reason = NonNullable<Request['partitions'][number]['shrinkReason']>['reason'] | 'unknown'

/**
 * Requests within this window (the default `replica.lag.time.max.ms`) share one event. Each leader
 * detects a lagging follower on its own timer, and a request holds at most 500 partitions.
 */
const eventDedupWindowMs = 30_000

interface ReplicaFailure {
  readonly node: BrokerId
  readonly reason: Reason
  lagMs: number | null
  lagRecords: number | null
  readonly unreachableFrom?: BrokerId
}

const maxOrNull = (a: number | null, b: number | null): number | null =>
  a === null || b === null ? (a ?? b) : Math.max(a, b)

/** Emits the events, and returns the reason and the causing event for each record. */
export function emitIsrChanges(
  collector: EventCollector,
  image: Image,
  request: Request,
  records: readonly MetadataRecord[],
): RecordCause[] {
  const items = new Map(
    request.partitions.toReversed().map(item => [partitionKey(item.topicId, item.partition), item]),
  )
  const failures = new Map<string, ReplicaFailure>()
  const causesOrFailures = records.map((record): ReplicaFailure | RecordCause => {
    if (record.kind !== 'partitionChange') return {}
    const topic = image.topicsById.get(record.topicId)
    const before = topic?.partitions[record.partition]
    const item = items.get(partitionKey(record.topicId, record.partition))
    if (topic === undefined || before === undefined || item === undefined) return {}
    const requested = item.newIsr.map(({ brokerId }) => brokerId)
    const node = [request.brokerId, ...before.isr].find(id => !requested.includes(id))
    if (node === undefined) {
      const added = requested.find(id => !before.isr.includes(id))
      const reassignment = collector.recent.last('reassign.started', topic.name)?.id ?? null
      // A reassignment also completes when a target replica in the ISR is no longer incomplete.
      if (added === undefined)
        return record.replicas ? { reason: 'caughtUp', cause: reassignment } : { reason: 'unknown' }
      const cause = before.addingReplicas.includes(added) ? reassignment : null
      return { reason: 'caughtUp', cause: cause ?? causeOfCatchingUp(collector, added) }
    }
    const { reason = 'unknown', lagMs = null, lagRecords = null } = item.shrinkReason ?? {}
    const isUnreachable = item.shrinkReason?.isUnreachable === true
    const link = isUnreachable && { unreachableFrom: request.brokerId }
    const key = `${node}/${reason}/${isUnreachable}`
    const failure = failures.get(key) ?? { node, reason, lagMs, lagRecords, ...link }
    failure.lagMs = maxOrNull(failure.lagMs, lagMs)
    failure.lagRecords = maxOrNull(failure.lagRecords, lagRecords)
    failures.set(key, failure)
    return failure
  })
  const causes = new Map<ReplicaFailure | RecordCause, RecordCause>()
  for (const failure of failures.values()) {
    causes.set(failure, { reason: failure.reason, cause: emitReplicaFailure(collector, failure) })
  }
  return causesOrFailures.map(each => causes.get(each) ?? each)
}

const isRecent = (
  collector: EventCollector,
  event: { readonly time: number },
  ms: number,
): boolean => Math.abs(collector.time - event.time) < ms

/** Returns the event that explains why a node rejoins an ISR, and emits one if there is none. */
function causeOfCatchingUp(collector: EventCollector, node: BrokerId): EventId {
  const { recent } = collector
  const online = recent.lastInEffect('disk.online', node, ['replica.failing', 'broker.unfenced'])
  if (online !== undefined) return online.id
  const unfenced = recent.lastInEffect('broker.unfenced', node, ['replica.failing'])
  if (unfenced !== undefined && unfenced.facts.awayMs !== null) return unfenced.id
  const emitted = recent.lastInEffect('replica.caughtUp', node, [
    'replica.failing',
    'broker.fenced',
  ])
  if (emitted !== undefined && isRecent(collector, emitted, eventDedupWindowMs)) return emitted.id
  return collector.emit({ kind: 'replica.caughtUp', about: aboutNode(node), facts: {} })
}

function emitReplicaFailure(
  collector: EventCollector,
  { node, ...facts }: ReplicaFailure,
): EventId {
  const { recent } = collector
  const emitted = recent.lastInEffect('replica.failing', node, [
    'replica.caughtUp',
    'broker.unfenced',
  ])
  const isRepeated =
    emitted?.facts.reason === facts.reason &&
    emitted.facts.unreachableFrom === facts.unreachableFrom
  if (isRepeated && isRecent(collector, emitted, eventDedupWindowMs)) return emitted.id
  const disk = recent.lastInEffect('disk.reported', node, ['broker.registered', 'replica.caughtUp'])
  const isFull = facts.reason === 'diskFull' && disk?.facts.state === 'full'
  const isSlow =
    facts.reason === 'lagging' &&
    facts.unreachableFrom === undefined &&
    disk?.facts.state === 'slow' &&
    isRecent(collector, disk, 2 * slowDiskEventIntervalMs)
  return collector.emit({
    kind: 'replica.failing',
    about: aboutNode(node),
    facts,
    cause: isFull || isSlow ? disk.id : null,
    certainty: isSlow ? 'probable' : 'known',
  })
}
