import {
  type BrokerId,
  type TopicId,
  randomUuid,
  zeroUuid,
  type Steps,
  mapInSteps,
} from '@trimaran/common'
import {
  type CallOutcome,
  type ControllerRequests,
  recoveryEpochMargin,
  type Image,
  type MetadataRecord,
  type TopicImage,
  mayCompactByDefault,
  haveAllBrokersReported,
  type InternalTopicKeys,
  internalTopicKeys,
  minIsrKey,
  minIsrOriginRecord,
  schemasTopicKeys,
} from '@trimaran/metadata'
import { targetReplicas } from '../reassignments/replica-assignment.ts'
import {
  type Cluster,
  type Decision,
  failure,
  isDisabledByAnyNode,
  isFailure,
  recordsPerOperationMax,
  findDuplicates,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { collisionKey } from '../cluster-index.ts'
import { checkMirrorDeletion } from '../mirror.lazy.ts'
import { checkTopicConfigs } from '../configs/configs.ts'
import { removalRecordCount, removeTopic } from './deletion.ts'
import type { ChargeMutationQuota } from './mutation-quotas.ts'
import { AssignmentCounts } from './assignment-counts.ts'
import { placePartitions, type PlacementRequest } from './placement.ts'
import { explicitNumber, factorForNewTopic } from './replication-factors.ts'
import { newTopicMinIsr } from '../configs/stored-settings.ts'
import { checkAssignment, newPartitionRecord } from './topic-assignments.ts'
import { topicNameError } from './topic-names.ts'

type CreateTopics = ControllerRequests['createTopics']
type NewTopic = CreateTopics['request']['topics'][number]
type CreatePartitions = ControllerRequests['createPartitions']
type DeleteTopics = ControllerRequests['deleteTopics']

type Topics<Call extends { response: { topics: unknown } }> = Pick<Call['response'], 'topics'>

const noQuota: ChargeMutationQuota = () => success
const metadataTopic = '__cluster_metadata'
const restoreInProgress = failure('POLICY_VIOLATION', 'Wait until the cluster has been restored.')

type AssignmentPlan =
  | { readonly outcome: CallOutcome; readonly assignments?: undefined }
  | { readonly outcome: CallOutcome; readonly assignments: readonly (readonly BrokerId[])[] }

function checkName(
  cluster: Cluster,
  name: string,
  created: ReadonlyMap<string, string>,
): CallOutcome {
  if (name === metadataTopic) {
    return failure('INVALID_REQUEST', `Creation of internal topic ${name} is prohibited.`)
  }
  const error = topicNameError(name)
  if (error !== null) return failure('INVALID_TOPIC_EXCEPTION', error)
  if (cluster.image.topicsByName.has(name)) {
    return failure('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
  }
  if (cluster.image.tier?.state === 'restoring') return restoreInProgress
  const [other] = cluster.index.collidingTopics(name)
  const collision = other ?? created.get(collisionKey(name))
  if (collision === undefined) return success
  const message = `Topic '${name}' collides with existing topic: ${collision}`
  return failure('INVALID_TOPIC_EXCEPTION', message)
}

function planManual(cluster: Cluster, topic: NewTopic): AssignmentPlan {
  if (topic.replicationFactor !== -1 || topic.partitionCount !== -1) {
    const fieldName = topic.replicationFactor === -1 ? 'numPartitions' : 'replication factor'
    const message = `A manual partition assignment was specified, but ${fieldName} was not set to -1.`
    return { outcome: failure('INVALID_REQUEST', message) }
  }
  const sorted = topic.assignments.toSorted((a, b) => a.partition - b.partition)
  const replicationFactor = sorted[0]?.brokerIds.length ?? 0
  for (const [position, { partition, brokerIds }] of sorted.entries()) {
    if (partition !== position) {
      const message =
        sorted[position - 1]?.partition === partition
          ? `Found multiple manual partition assignments for partition ${partition}`
          : 'partitions should be a consecutive 0-based integer sequence'
      return { outcome: failure('INVALID_REPLICA_ASSIGNMENT', message) }
    }
    const outcome = checkAssignment(cluster.image, partition, brokerIds, replicationFactor)
    if (isFailure(outcome)) return { outcome }
  }
  return { outcome: success, assignments: sorted.map(assignment => assignment.brokerIds) }
}

const leavesFactorOpen = ({ isInternal, replicationFactor, assignments }: NewTopic): boolean =>
  isInternal === true || (replicationFactor === -1 && assignments.length === 0)

function planPlacement(
  cluster: Cluster,
  topic: NewTopic,
  recordsLeft: number,
  counts: AssignmentCounts,
  internal: InternalTopicKeys | undefined,
): AssignmentPlan {
  const partitionCount =
    topic.partitionCount === -1
      ? (explicitNumber(cluster, 'num.partitions') ?? 1)
      : topic.partitionCount
  const replicationFactor = leavesFactorOpen(topic)
    ? factorForNewTopic(cluster, internal)
    : topic.replicationFactor
  if (partitionCount <= 0) {
    const message = 'Number of partitions was set to an invalid non-positive value.'
    return { outcome: failure('INVALID_PARTITIONS', message) }
  }
  if (replicationFactor <= 0) {
    const message = 'Replication factor was set to an invalid non-positive value.'
    return { outcome: failure('INVALID_REPLICATION_FACTOR', message) }
  }
  // Check the limit before allocating the assignments.
  if (partitionCount > recordsLeft) return { outcome: tooManyRecords }
  return planOnBrokers(cluster, { partitionCount, replicationFactor, existing: [] }, counts)
}

function planOnBrokers(
  { image, random }: Cluster,
  request: PlacementRequest,
  counts: AssignmentCounts,
): AssignmentPlan {
  const placed = placePartitions(image, random, request, counts)
  if (placed.ok) return { outcome: success, assignments: placed.assignments }
  const message = `Unable to replicate the partition ${request.replicationFactor} time(s): ${placed.error}`
  return { outcome: failure('INVALID_REPLICATION_FACTOR', message) }
}

function newTopicId(cluster: Cluster): TopicId {
  for (;;) {
    const id = randomUuid(cluster.random)
    if (!cluster.image.topicsById.has(id)) return id
  }
}

/** Returns the records of a new topic, which say whether its replication factor was defaulted. */
function newTopicRecords(
  cluster: Cluster,
  topic: NewTopic,
  assignments: readonly (readonly BrokerId[])[],
  internal: InternalTopicKeys | undefined,
): MetadataRecord[] {
  const { image } = cluster
  const { name } = topic
  const topicId = newTopicId(cluster)
  // The replay of the topic's own cleanup.policy clears the flag again.
  const history = mayCompactByDefault(image) ? {} : ({ isNeverCompacted: true } as const)
  const isDefaulted =
    leavesFactorOpen(topic) && explicitNumber(cluster, 'default.replication.factor') === undefined
  // A broker of release 0.7.0 creates an internal topic with the same request as an operator.
  const isFromOperator =
    internal !== undefined && topic.isInternal !== true && haveAllBrokersReported(image)
  const choice = isFromOperator && !leavesFactorOpen(topic) && ({ hasChosenFactor: true } as const)
  const records: MetadataRecord[] = [
    { kind: 'topic', topicId, name, ...history, ...(isDefaulted && { hasDefaultFactor: true }) },
    ...assignments.map((replicas, partition) => ({
      ...newPartitionRecord(image, topicId, partition, replicas),
      ...choice,
    })),
  ]
  // If a key is repeated, write only its last value, which is the one that was validated against
  // the other keys.
  const configs = new Map(topic.configs.map(each => [each.name, each.value]))
  if (topic.isInternal === true) configs.delete(minIsrKey)
  for (const [key, value] of configs)
    records.push({ kind: 'config', resourceType: 'topic', resourceName: name, key, value })
  if (internal !== undefined && topic.isInternal === true)
    records.push(...newTopicMinIsr(cluster, name, internal, assignments[0]?.length ?? 1))
  else if (isFromOperator && configs.has(minIsrKey))
    records.push(minIsrOriginRecord(name, 'dynamic', configs.get(minIsrKey) ?? null))
  return records
}

function createTopic(
  cluster: Cluster,
  topic: NewTopic,
  recordsLeft: number,
  created: ReadonlyMap<string, string>,
  counts: AssignmentCounts,
): {
  readonly records: readonly MetadataRecord[]
  readonly outcome: CallOutcome
  readonly planned?: AssignmentPlan
} {
  const name = checkName(cluster, topic.name, created)
  if (isFailure(name)) return { records: [], outcome: name }
  const configs = checkTopicConfigs(cluster, topic.name, topic.configs)
  if (isFailure(configs)) return { records: [], outcome: configs }
  const internal =
    internalTopicKeys(cluster.image).get(topic.name) ??
    (topic.isInternal === true ? schemasTopicKeys : undefined)
  const planned =
    topic.assignments.length > 0
      ? planManual(cluster, topic)
      : planPlacement(cluster, topic, recordsLeft, counts, internal)
  if (planned.assignments === undefined) return { records: [], outcome: planned.outcome }
  const records = newTopicRecords(cluster, topic, planned.assignments, internal)
  if (records.length > recordsLeft) return { records: [], outcome: tooManyRecords }
  return { records, outcome: success, planned }
}

/** Creates all topics of a request in one entry. Topics succeed or fail independently. */
export function* createTopics(
  cluster: Cluster,
  { topics, validateOnly }: CreateTopics['request'],
  chargeQuota = noQuota,
): Steps<Decision<Topics<CreateTopics>>> {
  const records: MetadataRecord[] = []
  const responses: CreateTopics['response']['topics'][number][] = []
  const duplicates = findDuplicates(topics.map(topic => topic.name))
  const responded = new Set<string>()
  const created = new Map<string, string>()
  const counts = new AssignmentCounts(cluster.index.assignments)
  for (const topic of topics) {
    yield
    const failed = {
      name: topic.name,
      topicId: zeroUuid,
      partitionCount: -1,
      replicationFactor: -1,
    }
    if (duplicates.has(topic.name)) {
      if (responded.has(topic.name)) continue
      responded.add(topic.name)
      responses.push({ ...failure('INVALID_REQUEST', 'Duplicate topic name.'), ...failed })
      continue
    }
    const recordsLeft = recordsPerOperationMax - records.length
    const decided = createTopic(cluster, topic, recordsLeft, created, counts)
    const [first] = decided.records
    const partitionCount = decided.planned?.assignments?.length ?? -1
    const outcome = first === undefined ? decided.outcome : chargeQuota(partitionCount)
    if (first?.kind !== 'topic' || isFailure(outcome)) {
      responses.push({ ...outcome, ...failed })
      continue
    }
    created.set(collisionKey(topic.name), topic.name)
    records.push(...decided.records)
    for (const replicas of decided.planned?.assignments ?? []) counts.add(replicas)
    responses.push({
      ...success,
      name: topic.name,
      topicId: validateOnly ? zeroUuid : first.topicId,
      partitionCount,
      replicationFactor: decided.planned?.assignments?.[0]?.length ?? -1,
    })
  }
  return { records: validateOnly ? [] : records, response: { topics: responses } }
}

type NewPartitionsRequest = CreatePartitions['request']['topics'][number]

function planNewPartitions(
  cluster: Cluster,
  topic: TopicImage,
  request: NewPartitionsRequest,
  counts: AssignmentCounts,
): AssignmentPlan {
  const current = topic.partitions.length
  const additional = request.count - current
  if (additional <= 0) {
    const message =
      additional === 0
        ? `Topic already has ${current} partition(s).`
        : `The topic ${topic.name} currently has ${current} partition(s); ${request.count} would not be an increase.`
    return { outcome: failure('INVALID_PARTITIONS', message) }
  }
  const existing = topic.partitions.map(targetReplicas)
  const replicationFactor = existing[0]?.length ?? 1
  const { assignments } = request
  if (assignments !== null) {
    if (assignments.length !== additional) {
      const message =
        `Attempted to add ${additional} additional partition(s), but only ${assignments.length} ` +
        'assignment(s) were specified.'
      return { outcome: failure('INVALID_REPLICA_ASSIGNMENT', message) }
    }
    for (const [position, brokerIds] of assignments.entries()) {
      const outcome = checkAssignment(
        cluster.image,
        current + position,
        brokerIds,
        replicationFactor,
      )
      if (isFailure(outcome)) return { outcome }
    }
    return { outcome: success, assignments }
  }
  if (additional > recordsPerOperationMax) return { outcome: tooManyRecords }
  return planOnBrokers(cluster, { partitionCount: additional, replicationFactor, existing }, counts)
}

/**
 * The first leader epoch of an added partition. While the cluster catches up with its bucket after
 * `quorum recover` (`adopting`), the partition may turn out to have existed before, with uploaded
 * records. It must start above their epochs, as the recovered partitions do.
 */
const firstLeaderEpoch = ({ tier }: Image, { partitions }: TopicImage): number =>
  tier?.state === 'adopting'
    ? partitions.reduce((highest, each) => Math.max(highest, each.leaderEpoch), recoveryEpochMargin)
    : 0

export function* createPartitions(
  cluster: Cluster,
  { topics, validateOnly }: CreatePartitions['request'],
  chargeQuota = noQuota,
): Steps<Decision<Topics<CreatePartitions>>> {
  const records: MetadataRecord[] = []
  const outcomes = new Map<string, CallOutcome>()
  const counts = new AssignmentCounts(cluster.index.assignments)
  const duplicates = findDuplicates(topics.map(topic => topic.name))
  for (const request of topics) {
    yield
    const { name } = request
    const topic = cluster.image.topicsByName.get(name)
    if (duplicates.has(name)) {
      outcomes.set(name, failure('INVALID_REQUEST', 'Duplicate topic name.'))
    } else if (topic === undefined) {
      const message = `This server does not host the topic '${name}'.`
      outcomes.set(name, failure('UNKNOWN_TOPIC_OR_PARTITION', message))
    } else {
      const { outcome, assignments = [] } = planNewPartitions(cluster, topic, request, counts)
      const exceedsRecordLimit = records.length + assignments.length > recordsPerOperationMax
      const planned = exceedsRecordLimit ? tooManyRecords : outcome
      const quotaOutcome = isFailure(planned) ? planned : chargeQuota(assignments.length)
      outcomes.set(name, quotaOutcome)
      if (isFailure(quotaOutcome)) continue
      const leaderEpoch = firstLeaderEpoch(cluster.image, topic)
      for (const [position, replicas] of assignments.entries()) {
        counts.add(replicas)
        const partitionIndex = topic.partitions.length + position
        records.push({
          ...newPartitionRecord(cluster.image, topic.id, partitionIndex, replicas),
          leaderEpoch,
        })
      }
    }
  }
  const responses = [...outcomes].map(([name, outcome]) => ({ ...outcome, name }))
  return { records: validateOnly ? [] : records, response: { topics: responses } }
}

function findTopic(
  { image }: Cluster,
  { name, topicId }: DeleteTopics['request']['topics'][number],
): TopicImage | CallOutcome {
  if ((name === null) === (topicId === null)) {
    return failure('INVALID_REQUEST', 'Specify either the name or the id of a topic, but not both.')
  }
  if (name !== null) {
    const missing = failure(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `This server does not host the topic '${name}'.`,
    )
    return image.topicsByName.get(name) ?? missing
  }
  const missing = failure('UNKNOWN_TOPIC_ID', 'This server does not host this topic ID.')
  return image.topicsById.get(topicId ?? '') ?? missing
}

export function* deleteTopics(
  cluster: Cluster,
  { topics }: DeleteTopics['request'],
  chargeQuota = noQuota,
): Steps<Decision<Topics<DeleteTopics>>> {
  const records: MetadataRecord[] = []
  const disabled = failure('TOPIC_DELETION_DISABLED', 'Topic deletion is disabled.')
  const isEnabled =
    cluster.config.deleteTopicEnable && !isDisabledByAnyNode(cluster, 'delete.topic.enable')
  const found = yield* mapInSteps(topics, request => ({
    request,
    topic: findTopic(cluster, request),
  }))
  const duplicates = findDuplicates(found.flatMap(({ topic }) => ('id' in topic ? [topic.id] : [])))
  const responses = yield* mapInSteps(found, ({ request, topic }) => {
    const name = request.name ?? ('id' in topic ? topic.name : null)
    const topicId = request.topicId ?? ('id' in topic ? topic.id : zeroUuid)
    const respond = (outcome: CallOutcome) => ({ ...outcome, name, topicId })
    if (!isEnabled) return respond(disabled)
    if (cluster.image.tier?.state === 'restoring') return respond(restoreInProgress)
    if (!('id' in topic)) return respond(topic)
    if (duplicates.has(topic.id)) return respond(failure('INVALID_REQUEST', 'Duplicate topic.'))
    const mirrorOutcome = topic.mirror ? checkMirrorDeletion(topic.name, topic.mirror) : success
    if (isFailure(mirrorOutcome)) return respond(mirrorOutcome)
    if (records.length + removalRecordCount(topic) > recordsPerOperationMax) {
      return respond(tooManyRecords)
    }
    const quotaOutcome = chargeQuota(topic.partitions.length)
    if (!isFailure(quotaOutcome)) records.push(...removeTopic(cluster, topic))
    return respond(quotaOutcome)
  })
  return { records, response: { topics: responses } }
}
