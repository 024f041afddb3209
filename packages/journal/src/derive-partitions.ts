/**
 * Derives the journal's reassignment, leader and ISR events from a partition change record. Each
 * event is first collected in a draft, which merges the partitions of one controller decision.
 */
import { type NodeId, noLeader, type PartitionReason, type ReplicatedFacts } from '@trimaran/common'
import {
  type Image,
  isBrokerActive,
  type RecordCause,
  type PartitionChangeRecord,
  type PartitionImage,
} from '@trimaran/metadata'
import type { EventDraft, EventDrafts, DraftCause } from './derive-drafts.ts'

interface PartitionChange {
  readonly drafts: EventDrafts
  readonly topic: string
  readonly before: PartitionImage
  readonly record: PartitionChangeRecord
}

interface ChangeCause {
  readonly origin: DraftCause
  readonly reason: PartitionReason
}

const without = (ids: readonly NodeId[], others: readonly NodeId[]): readonly NodeId[] =>
  ids.filter(id => !others.includes(id))

/** `time` is the timestamp of the record's entry. */
export function derivePartitionChange(
  drafts: EventDrafts,
  record: PartitionChangeRecord,
  image: Image,
  recordedCause: RecordCause,
  time: number,
): void {
  const topic = image.topicsById.get(record.topicId)
  const before = topic?.partitions[record.partition]
  if (topic === undefined || before === undefined) return
  const changed = { drafts, topic: topic.name, before, record }
  const initialCause: ChangeCause = {
    origin: recordedCause,
    reason: recordedCause.reason ?? 'unknown',
  }
  const reassignmentRequest =
    recordedCause.reason === 'reassignment' ? deriveReassignmentRequest(changed) : null
  const cause =
    reassignmentRequest === null ? initialCause : { ...initialCause, origin: reassignmentRequest }
  // A replica that catches up may complete a reassignment, which in turn moves leadership and
  // removes the old replicas.
  const isrAfter = record.isr ?? before.isr
  if (cause.reason === 'caughtUp') deriveIsr(changed, 'isr.expanded', isrAfter, cause)
  const completion =
    reassignmentRequest?.kind === 'reassign.cancelled'
      ? null
      : deriveReassignmentEnd(changed, cause)
  const isByReassignment =
    completion !== null && (reassignmentRequest !== null || cause.reason === 'caughtUp')
  const finalCause: ChangeCause = isByReassignment
    ? { origin: completion, reason: 'reassignment' }
    : cause
  const elected = deriveLeader(changed, image, finalCause)
  if (elected !== null && recordedCause.lostAt !== undefined && before.leader !== noLeader) {
    elected.pauseMs = Math.max(0, time - recordedCause.lostAt)
  }
  deriveLoss(changed, elected ?? finalCause.origin)
  if (cause.reason !== 'caughtUp') deriveIsr(changed, 'isr.expanded', isrAfter, finalCause)
  deriveIsr(changed, 'isr.shrunk', isrAfter, finalCause)
}

function deriveReassignmentRequest({ drafts, topic, before, record }: PartitionChange): EventDraft {
  const { replicas = before.replicas, addingReplicas = before.addingReplicas } = record
  const { removingReplicas = before.removingReplicas } = record
  const original = without(before.replicas, before.addingReplicas)
  const isCancelled =
    isReassigning(before) &&
    !isReassigning({ addingReplicas, removingReplicas }) &&
    replicas.length === original.length &&
    without(replicas, original).length === 0
  const droppedReplicas = without(before.replicas, replicas)
  if (isCancelled) {
    const draft = drafts.getOrCreate('reassign.cancelled', {}, '', () => ({
      ...drafts.clientFacts,
      removed: [],
    }))
    draft.facts.removed = draft.addNodes(draft.facts.removed, droppedReplicas)
    draft.addPartition(topic, before.partition)
    return draft
  }
  const draft = drafts.getOrCreate('reassign.started', {}, '', () => ({
    ...drafts.clientFacts,
    adding: [],
    removing: [],
  }))
  draft.facts.adding = draft.addNodes(draft.facts.adding, addingReplicas)
  draft.facts.removing = draft.addNodes(draft.facts.removing, [
    ...removingReplicas,
    ...droppedReplicas,
  ])
  draft.addPartition(topic, before.partition)
  return draft
}

const isReassigning = (
  replicas: Pick<PartitionImage, 'addingReplicas' | 'removingReplicas'>,
): boolean => replicas.addingReplicas.length + replicas.removingReplicas.length > 0

function deriveReassignmentEnd(
  { drafts, topic, before, record }: PartitionChange,
  cause: ChangeCause,
): EventDraft | null {
  if (!isReassigning(before) && cause.reason !== 'reassignment') return null
  const { addingReplicas = before.addingReplicas, replicas = before.replicas } = record
  const { removingReplicas = before.removingReplicas } = record
  if (isReassigning({ addingReplicas, removingReplicas })) return null
  const draft = drafts.getOrCreate('reassign.completed', cause.origin, '', () => ({ removed: [] }))
  draft.facts.removed = draft.addNodes(draft.facts.removed, without(before.replicas, replicas))
  draft.addPartition(topic, before.partition)
  return draft
}

/**
 * Returns the draft of an election. A record that repeats the current leader only bumps the epoch.
 */
function deriveLeader(
  changed: PartitionChange,
  image: Image,
  { origin, reason }: ChangeCause,
): EventDraft | null {
  const { drafts, topic, before, record } = changed
  const { leader = before.leader } = record
  if (leader === before.leader) return null
  if (leader === noLeader) {
    deriveOffline(changed, image, { origin, reason })
    return null
  }
  const rule = electionRule(before, leader, record)
  const state = before.leader === noLeader ? 'offline' : 'online'
  const acksOne = acksOneOutcome(changed, leader, image, rule, reason)
  const key = `${rule} ${state} ${acksOne === 'incomplete'}`
  const draft = drafts.getOrCreate('partition.leader', origin, key, () => ({
    from: [],
    to: [],
    reason,
    rule,
    partitionStates: [state, 'online'],
    ...(acksOne && { acksOne }),
  }))
  // Nodes of 0.7.0 must derive the same event IDs, so the other outcomes share one event, which
  // records the worst of them.
  if (acksOne === 'unprotected') draft.facts.acksOne = acksOne
  else if (acksOne === undefined && draft.facts.acksOne === 'kept') delete draft.facts.acksOne
  if (state === 'online') draft.facts.from = draft.addNodes(draft.facts.from, [before.leader])
  draft.facts.to = draft.addNodes(draft.facts.to, [leader])
  draft.addPartition(topic, before.partition)
  return draft
}

type LeaderFacts = ReplicatedFacts['partition.leader']

/** A broker of 0.7.0 reports no settings, and skips followers without recording them. */
const isPreviousRelease = (image: Image, id: NodeId): boolean =>
  image.brokers.has(id) && image.brokers.get(id)?.settings === undefined

const skipsFollowers = (image: Image, id: NodeId): boolean =>
  image.brokers
    .get(id)
    ?.settings?.some(
      ({ key, value }) => key === 'acks.one.wait.for.followers' && value === 'false',
    ) === true

/** All replicas count, because a leader may have inherited records that only it has. */
const recordsIncompleteReplicas = (image: Image, { replicas }: PartitionImage): boolean =>
  !replicas.some(id => isPreviousRelease(image, id) || skipsFollowers(image, id))

function acksOneOutcome(
  { before, record }: PartitionChange,
  leader: NodeId,
  image: Image,
  rule: LeaderFacts['rule'],
  reason: PartitionReason,
): LeaderFacts['acksOne'] {
  // The record that withdraws a replica's entry can also elect it.
  const { incompleteReplicas = before.incompleteReplicas } = record
  if (incompleteReplicas?.includes(leader) === true) return 'incomplete'
  if (rule !== 'isr' && rule !== 'elr') return undefined
  if (recordsIncompleteReplicas(image, before)) return 'kept'
  // A leader of 0.7.0 names its incomplete followers in a planned change, but not when it fails.
  const isFailover = reason === 'fenced' || reason === 'restarted'
  const isUnprotected =
    before.replicas.some(id => skipsFollowers(image, id)) ||
    (isFailover && isPreviousRelease(image, before.leader))
  return isUnprotected ? 'unprotected' : undefined
}

function electionRule(
  { isr, elr, lastKnownElr, recovering, leader: previous }: PartitionImage,
  leader: NodeId,
  record: PartitionChangeRecord,
): LeaderFacts['rule'] {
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

function deriveOffline(
  { drafts, topic, before, record }: PartitionChange,
  image: Image,
  cause: ChangeCause,
): void {
  const { isr = before.isr, elr = before.elr ?? [], replicas = before.replicas } = record
  const { lastKnownElr = before.lastKnownElr ?? [] } = record
  const completeReplicas = [...without(isr, lastKnownElr), ...elr]
  const isAnyReplicaUp = replicas.some(
    id => id !== before.leader && isBrokerActive(image.brokers.get(id)),
  )
  const rule =
    completeReplicas.length === 0
      ? 'copiesInDoubt'
      : isAnyReplicaUp
        ? 'eligibleReplicasDown'
        : 'allReplicasDown'
  const draft = drafts.getOrCreate('partition.offline', cause.origin, rule, () => ({
    from: [],
    waitsFor: [],
    reason: cause.reason,
    rule,
    partitionStates: ['online', 'offline'],
    acksOne: 'kept',
  }))
  if (!recordsIncompleteReplicas(image, before)) delete draft.facts.acksOne
  const { incompleteReplicas = before.incompleteReplicas ?? [] } = record
  if (incompleteReplicas.length > 0)
    draft.facts.incomplete = [
      ...new Set([...(draft.facts.incomplete ?? []), ...incompleteReplicas]),
    ]
  draft.facts.from = draft.addNodes(draft.facts.from, [before.leader])
  const awaited = completeReplicas.length === 0 ? lastKnownElr : completeReplicas
  draft.facts.waitsFor = draft.addNodes(draft.facts.waitsFor, awaited)
  draft.addPartition(topic, before.partition)
}

function deriveLoss({ drafts, topic, before, record }: PartitionChange, origin: DraftCause): void {
  if (record.recovering !== true) return
  const reason = (record.leader ?? before.leader) === noLeader ? 'diskLost' : 'uncleanElection'
  drafts
    .getOrCreate('records.lost', origin, reason, () => ({ reason }))
    .addPartition(topic, before.partition)
}

function deriveIsr(
  { drafts, topic, before }: PartitionChange,
  kind: 'isr.shrunk' | 'isr.expanded',
  isr: readonly NodeId[],
  { origin, reason }: ChangeCause,
): void {
  const nodes = kind === 'isr.shrunk' ? without(before.isr, isr) : without(isr, before.isr)
  if (nodes.length === 0) return
  const inSync = isr.length
  let draft: EventDraft<'isr.shrunk'> | EventDraft<'isr.expanded'>
  // Readers track each replica, so all partitions in an event must lose or gain the same nodes.
  const nodesKey = nodes.toSorted((a, b) => a - b).join()
  if (kind === 'isr.shrunk') {
    draft = drafts.getOrCreate(kind, origin, nodesKey, () => ({ removed: [], reason, inSync }))
    draft.facts.removed = draft.addNodes(draft.facts.removed, nodes)
  } else {
    draft = drafts.getOrCreate(kind, origin, nodesKey, () => ({ added: [], reason, inSync }))
    draft.facts.added = draft.addNodes(draft.facts.added, nodes)
  }
  draft.facts.inSync = Math.min(draft.facts.inSync, inSync)
  draft.addPartition(topic, before.partition)
}
