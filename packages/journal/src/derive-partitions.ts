/** Derives reassignment, leader and ISR events from a partition change record. */
import { type NodeId, noLeader, type PartitionReason, type ReplicatedFacts } from '@trimaran/common'
import {
  type Image,
  isBrokerActive,
  type Motive,
  type PartitionChangeRecord,
  type PartitionImage,
} from '@trimaran/metadata'
import type { Draft, Drafts, Origin } from './derive-drafts.ts'

interface Changed {
  readonly drafts: Drafts
  readonly topic: string
  readonly before: PartitionImage
  readonly record: PartitionChangeRecord
}

interface Why {
  readonly origin: Origin
  readonly reason: PartitionReason
}

const without = (ids: readonly NodeId[], others: readonly NodeId[]): readonly NodeId[] =>
  ids.filter(id => !others.includes(id))

/** `time` is the timestamp of the record's entry. */
export function derivePartitionChange(
  drafts: Drafts,
  record: PartitionChangeRecord,
  image: Image,
  motive: Motive,
  time: number,
): void {
  const topic = image.topicsById.get(record.topicId)
  const before = topic?.partitions[record.partition]
  if (topic === undefined || before === undefined) return
  const changed = { drafts, topic: topic.name, before, record }
  const stamped: Why = { origin: motive, reason: motive.reason ?? 'unknown' }
  const asked = motive.reason === 'reassignment' ? deriveReassignmentRequest(changed) : null
  const why = asked === null ? stamped : { ...stamped, origin: asked }
  // A replica that catches up may complete a reassignment, which in turn moves leadership and
  // removes the old replicas.
  const isrAfter = record.isr ?? before.isr
  if (why.reason === 'caughtUp') deriveIsr(changed, 'isr.expanded', isrAfter, why)
  const ended = asked?.kind === 'reassign.cancelled' ? null : deriveReassignmentEnd(changed, why)
  const isByMove = ended !== null && (asked !== null || why.reason === 'caughtUp')
  const then: Why = isByMove ? { origin: ended, reason: 'reassignment' } : why
  const elected = deriveLeader(changed, image, then)
  if (elected !== null && motive.lostAt !== undefined && before.leader !== noLeader) {
    elected.pauseMs = Math.max(0, time - motive.lostAt)
  }
  deriveLoss(changed, elected ?? then.origin)
  if (why.reason !== 'caughtUp') deriveIsr(changed, 'isr.expanded', isrAfter, then)
  deriveIsr(changed, 'isr.shrunk', isrAfter, then)
}

function deriveReassignmentRequest({ drafts, topic, before, record }: Changed): Draft {
  const { replicas = before.replicas, addingReplicas = before.addingReplicas } = record
  const { removingReplicas = before.removingReplicas } = record
  const original = without(before.replicas, before.addingReplicas)
  const isCancelled =
    isMoving(before) &&
    !isMoving({ addingReplicas, removingReplicas }) &&
    replicas.length === original.length &&
    without(replicas, original).length === 0
  const gone = without(before.replicas, replicas)
  if (isCancelled) {
    const draft = drafts.of('reassign.cancelled', {}, '', () => ({ ...drafts.asked, removed: [] }))
    draft.facts.removed = draft.withNodes(draft.facts.removed, gone)
    draft.concern(topic, before.partition)
    return draft
  }
  const draft = drafts.of('reassign.started', {}, '', () => ({
    ...drafts.asked,
    adding: [],
    removing: [],
  }))
  draft.facts.adding = draft.withNodes(draft.facts.adding, addingReplicas)
  draft.facts.removing = draft.withNodes(draft.facts.removing, [...removingReplicas, ...gone])
  draft.concern(topic, before.partition)
  return draft
}

const isMoving = (replicas: Pick<PartitionImage, 'addingReplicas' | 'removingReplicas'>): boolean =>
  replicas.addingReplicas.length + replicas.removingReplicas.length > 0

function deriveReassignmentEnd({ drafts, topic, before, record }: Changed, why: Why): Draft | null {
  if (!isMoving(before) && why.reason !== 'reassignment') return null
  const { addingReplicas = before.addingReplicas, replicas = before.replicas } = record
  const { removingReplicas = before.removingReplicas } = record
  if (isMoving({ addingReplicas, removingReplicas })) return null
  const draft = drafts.of('reassign.completed', why.origin, '', () => ({ removed: [] }))
  draft.facts.removed = draft.withNodes(draft.facts.removed, without(before.replicas, replicas))
  draft.concern(topic, before.partition)
  return draft
}

/**
 * Returns the draft of an election. A record that repeats the current leader only bumps the epoch.
 */
function deriveLeader(changed: Changed, image: Image, { origin, reason }: Why): Draft | null {
  const { drafts, topic, before, record } = changed
  const { leader = before.leader } = record
  if (leader === before.leader) return null
  if (leader === noLeader) {
    deriveOffline(changed, image, { origin, reason })
    return null
  }
  const rule = electionRule(before, leader, record)
  const state = before.leader === noLeader ? 'offline' : 'online'
  const draft = drafts.of('partition.leader', origin, `${rule} ${state}`, () => ({
    from: [],
    to: [],
    reason,
    rule,
    partitionStates: [state, 'online'],
  }))
  if (state === 'online') draft.facts.from = draft.withNodes(draft.facts.from, [before.leader])
  draft.facts.to = draft.withNodes(draft.facts.to, [leader])
  draft.concern(topic, before.partition)
  return draft
}

function electionRule(
  { isr, elr, lastKnownElr, recovering, leader: previous }: PartitionImage,
  leader: NodeId,
  record: PartitionChangeRecord,
): ReplicatedFacts['partition.leader']['rule'] {
  const isComplete = lastKnownElr?.includes(leader) !== true
  if (record.recovering === true) return 'outOfSync'
  if (isComplete && (record.isr ?? isr).length > 1) return 'isr'
  if (isComplete && isr.includes(leader)) return 'isr'
  if (elr?.includes(leader) === true) return 'elr'
  // After a lost disk the partition is already `recovering`, and only an unclean election gives it
  // a leader.
  if (recovering) return 'outOfSync'
  // A recovery election may also choose a replica that was out of sync.
  return isComplete && previous !== noLeader ? 'isr' : 'compared'
}

function deriveOffline({ drafts, topic, before, record }: Changed, image: Image, why: Why): void {
  const { isr = before.isr, elr = before.elr ?? [], replicas = before.replicas } = record
  const { lastKnownElr = before.lastKnownElr ?? [] } = record
  const whole = [...without(isr, lastKnownElr), ...elr]
  const isSomeUp = replicas.some(
    id => id !== before.leader && isBrokerActive(image.brokers.get(id)),
  )
  const rule =
    whole.length === 0 ? 'copiesInDoubt' : isSomeUp ? 'eligibleReplicasDown' : 'allReplicasDown'
  const draft = drafts.of('partition.offline', why.origin, rule, () => ({
    from: [],
    waitsFor: [],
    reason: why.reason,
    rule,
    partitionStates: ['online', 'offline'],
  }))
  draft.facts.from = draft.withNodes(draft.facts.from, [before.leader])
  const awaited = whole.length === 0 ? lastKnownElr : whole
  draft.facts.waitsFor = draft.withNodes(draft.facts.waitsFor, awaited)
  draft.concern(topic, before.partition)
}

function deriveLoss({ drafts, topic, before, record }: Changed, origin: Origin): void {
  if (record.recovering !== true) return
  const reason = (record.leader ?? before.leader) === noLeader ? 'diskLost' : 'uncleanElection'
  drafts.of('records.lost', origin, reason, () => ({ reason })).concern(topic, before.partition)
}

function deriveIsr(
  { drafts, topic, before }: Changed,
  kind: 'isr.shrunk' | 'isr.expanded',
  isr: readonly NodeId[],
  { origin, reason }: Why,
): void {
  const nodes = kind === 'isr.shrunk' ? without(before.isr, isr) : without(isr, before.isr)
  if (nodes.length === 0) return
  const inSync = isr.length
  let draft: Draft<'isr.shrunk'> | Draft<'isr.expanded'>
  // Readers track each replica, so all partitions in an event must lose or gain the same nodes.
  const same = nodes.toSorted((a, b) => a - b).join()
  if (kind === 'isr.shrunk') {
    draft = drafts.of(kind, origin, same, () => ({ removed: [], reason, inSync }))
    draft.facts.removed = draft.withNodes(draft.facts.removed, nodes)
  } else {
    draft = drafts.of(kind, origin, same, () => ({ added: [], reason, inSync }))
    draft.facts.added = draft.withNodes(draft.facts.added, nodes)
  }
  draft.facts.inSync = Math.min(draft.facts.inSync, inSync)
  draft.concern(topic, before.partition)
}
