/**
 * The controller's part of `trimaran restore`, which rebuilds a cluster's metadata from tiered
 * storage. The requests are idempotent, because every broker sends the same ones. A tier is the
 * key prefix under which one cluster writes to the bucket.
 *
 * `restoreMetadata` is also used in an "adoption", when a cluster catches up with its own bucket
 * after `quorum recover`. It then only adds partitions that the recovered metadata lacks.
 */
import { ClusterError, runToCompletion } from '@trimaran/common'
import {
  type CallOutcome,
  configKey,
  type ControllerRequests,
  decodeRecords,
  type Image,
  isRestorable,
  isAdoptionLevel,
  type MetadataRecord,
  newTier,
  quotaEntityKey,
} from '@trimaran/metadata'
import { storeAcls } from '../security/acls.ts'
import {
  type Cluster,
  failure,
  findDuplicates,
  isFailure,
  recordsPerOperationMax,
  tooManyRecords,
} from '../cluster.ts'
import {
  formatUpgradeBlocker,
  requiredFormatVersion,
  withFormatUpgrade,
} from '../configs/format-version.ts'
import { removeTopic } from '../topics/deletion.ts'
import { AssignmentCounts } from '../topics/assignment-counts.ts'
import { placePartitions } from '../topics/placement.ts'
import { newPartitionRecord } from '../topics/topic-assignments.ts'
import { topicNameError } from '../topics/topic-names.ts'

type RestoreRequest = ControllerRequests['restoreMetadata']['request']
type Result = MetadataRecord[] | CallOutcome

const clusterNotNewError = (reason: string): CallOutcome =>
  failure(
    'POLICY_VIOLATION',
    `A restore needs a new cluster, but ${reason}. Start a cluster with empty data directories, and keep clients away from it until it is restored.`,
  )

export function beginRestore(
  cluster: Cluster,
  request: ControllerRequests['beginRestore']['request'],
): Result {
  const { tierId, inheritedIds, nextProducerId } = request
  const { image } = cluster
  const { tier } = image
  if (tier?.id === tierId) return []
  if (nextProducerId <= 0 || inheritedIds.includes(tierId))
    return failure(
      'INVALID_REQUEST',
      'A restore needs a new tier ID (prefix in the bucket) and a positive producer ID.',
    )
  if (tier === null)
    return failure(
      'POLICY_VIOLATION',
      'Tiered storage is not initialized yet. Wait until all nodes have started.',
    )
  if (tier.state === 'restoring')
    return failure('POLICY_VIOLATION', 'Another restore is in progress.')
  if (tier.state !== 'active' || tier.inherited.length > 0)
    return clusterNotNewError('this one has already been restored or recovered')
  if (inheritedIds.includes(tier.id))
    return clusterNotNewError('the only backup that was found is its own')
  // The restored partitions have state for the same producer IDs, so they could discard these
  // producers' new records as duplicates.
  if (image.nextProducerId > 0) return clusterNotNewError('producers have used this one')
  const empty = new Set(request.emptyTopicIds)
  const records: MetadataRecord[] = []
  for (const topic of image.topicsById.values()) {
    if (!empty.has(topic.id)) return clusterNotNewError(`this one has the topic ${topic.name}`)
    records.push(...removeTopic(cluster, topic))
  }
  const inherited = inheritedIds.map(id => ({ id, isTakenOver: false }))
  records.push(
    { kind: 'producerIds', brokerId: request.brokerId, nextProducerId },
    { kind: 'tier', tier: { ...newTier(tierId), state: 'restoring', inherited } },
  )
  return records.length > recordsPerOperationMax ? tooManyRecords : records
}

export function restoreMetadata(cluster: Cluster, request: RestoreRequest): Result {
  const { tier } = cluster.image
  if (tier?.id !== request.tierId || tier.state === 'active')
    return failure(
      'INVALID_UPDATE_VERSION',
      `No restore or recovery of tiered data is in progress for tier ID ${request.tierId} (a prefix in the bucket).`,
    )
  if (findDuplicates(request.topics.flatMap(({ name, topicId }) => [name, `/${topicId}`])).size > 0)
    return failure('INVALID_REQUEST', 'Duplicate topic.')
  const isRestore = tier.state === 'restoring'
  // Clients can delete topics during an adoption, and those must stay deleted.
  const topics = request.topics.filter(
    ({ topicId }) => isRestore || cluster.image.topicsById.has(topicId),
  )
  const records: MetadataRecord[] = []
  const counts = new AssignmentCounts(cluster.index.assignments)
  for (const result of [
    isRestore || request.records.length > 0 ? missingRecords(cluster, request.records) : [],
    ...topics.map(topic => topicRecords(cluster, topic, counts)),
  ]) {
    if (!Array.isArray(result)) return result
    records.push(...result)
  }
  return records.length > recordsPerOperationMax ? tooManyRecords : records
}

/** Returns a key for the records that cannot be applied twice. */
function uniqueKeyOf(record: MetadataRecord): string[] {
  if (record.kind === 'acl') return [record.id]
  return record.kind === 'initialized' || record.kind.startsWith('remove')
    ? [JSON.stringify(record)]
    : []
}

function missingRecords(cluster: Cluster, bytes: Uint8Array): Result {
  let records: readonly MetadataRecord[]
  try {
    records = decodeRecords(bytes)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    return failure('INVALID_REQUEST', `The records to restore are invalid: ${error.message}`)
  }
  const isAdoptionState = (record: MetadataRecord): boolean =>
    record.kind === 'featureLevel' && isAdoptionLevel(record.name)
  if (cluster.image.tier?.state === 'adopting' && records.every(isAdoptionState))
    return [...records]
  if (records.length > 0 && cluster.image.tier?.state !== 'restoring')
    return failure('INVALID_REQUEST', 'Records can be restored only during a restore.')
  const other = records.find(record => !isRestorable(record))
  if (other !== undefined)
    return failure('INVALID_REQUEST', `A record of kind ${other.kind} cannot be restored.`)
  if (findDuplicates(records.flatMap(uniqueKeyOf)).size > 0)
    return failure('INVALID_REQUEST', 'Duplicate record.')
  // Topics are restored last. A broker that repeats the earlier steps must not undo what an
  // operator has changed since, such as a revocation.
  if (cluster.image.topicsById.size > 0) return []
  const missing = records.filter(record => !isPresent(cluster.image, record))
  const required = requiredFormatVersion(cluster.image, missing)
  const blocker =
    required > cluster.image.formatVersion ? formatUpgradeBlocker(cluster, required) : null
  if (blocker !== null)
    return failure('UNSUPPORTED_VERSION', `The backup cannot be restored ${blocker}.`)
  // The ACLs keep their original IDs, because the ACLs that `quorum recover` adds to lock down a
  // cluster are recognized by ID.
  const acls = missing.filter(record => record.kind === 'acl')
  const created = runToCompletion(storeAcls(cluster, acls))
  const rejection = [created.response, ...created.response.results].find(isFailure)
  const others = missing.filter(({ kind }) => kind !== 'acl')
  return rejection ?? withFormatUpgrade(cluster.image, [...created.records, ...others])
}

/** True if the metadata already has the record's effect. */
function isPresent(image: Image, record: MetadataRecord): boolean {
  if (record.kind === 'acl') return image.acls.has(record.id)
  if (record.kind === 'initialized') return image.initialized.includes(record.subject)
  if (record.kind === 'removeAcl') return !image.acls.has(record.id)
  if (record.kind === 'removeDelegationToken') return !image.delegationTokens.has(record.tokenId)
  if (record.kind === 'scramCredential' || record.kind === 'removeScramCredential') {
    const storedKey = image.scramCredentials.get(record.user)?.get(record.mechanism)?.storedKey
    if (record.kind === 'removeScramCredential') return storedKey === undefined
    return storedKey?.join() === record.storedKey.join()
  }
  if (record.kind === 'scramDecoyKey') return image.scramDecoyKey !== null
  if (record.kind === 'delegationToken') return image.delegationTokens.has(record.tokenId)
  if (record.kind === 'featureLevel') return image.featureLevels.get(record.name) === record.level
  if (record.kind === 'clientQuota')
    return (
      image.clientQuotas.get(quotaEntityKey(record.entity))?.values.get(record.key) === record.value
    )
  return (
    record.kind === 'config' &&
    image.configs.get(configKey(record.resourceType, record.resourceName))?.get(record.key) ===
      record.value
  )
}

/** Creates the topic with its original ID, or adds the partitions that it still lacks. */
function topicRecords(
  { image, random }: Cluster,
  topic: RestoreRequest['topics'][number],
  counts: AssignmentCounts,
): Result {
  const { topicId, name, replicationFactor, leaderEpoch } = topic
  const existingTopic = image.topicsById.get(topicId)
  const existing = existingTopic?.partitions.map(({ replicas }) => replicas) ?? []
  const partitionCount = topic.partitionCount - existing.length
  if (
    existingTopic?.id !== image.topicsByName.get(name)?.id ||
    topicNameError(name) !== null ||
    replicationFactor < 1
  )
    return failure(
      'INVALID_REQUEST',
      `Topic ${name} is invalid, or conflicts with an existing topic.`,
    )
  if (partitionCount <= 0) return []
  if (partitionCount > recordsPerOperationMax) return tooManyRecords
  const request = { partitionCount, replicationFactor, existing }
  const placed = placePartitions(image, random, request, counts)
  if (!placed.ok) return failure('INVALID_REPLICATION_FACTOR', placed.error)
  for (const replicas of placed.assignments) counts.add(replicas)
  const partitions = placed.assignments.map((replicas, index) => ({
    ...newPartitionRecord(image, topicId, existing.length + index, replicas),
    leaderEpoch,
  }))
  if (existingTopic !== undefined) return partitions
  const configs = topic.configs.map(({ name: key, value }): MetadataRecord => ({
    kind: 'config',
    resourceType: 'topic',
    resourceName: name,
    key,
    value,
  }))
  const origin = topic.hasDefaultFactor === true && ({ hasDefaultFactor: true } as const)
  return [{ kind: 'topic', topicId, name, ...origin }, ...partitions, ...configs]
}
