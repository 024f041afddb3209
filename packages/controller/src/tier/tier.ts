/**
 * Validates brokers' changes to the tiered storage metadata, and rejects those from stale leaders.
 * The "tier" is the cluster's key prefix in the object store, and its state. A "remote log" is one
 * partition's committed state there. See docs/internals/tiered-storage.md.
 */
import {
  type BrokerId,
  type LeaderEpoch,
  noLeader,
  partitionKey,
  randomUuid,
  type TopicId,
} from '@trimaran/common'
import {
  type CallOutcome,
  type ControllerRequests,
  emptyRemoteLog,
  type Image,
  isTieredTopic,
  type MetadataRecord,
  newTier,
  packedTierFormatVersion,
  partitionOf,
  remoteEpochsMax,
  type RemoteLog,
  type Tier,
  type TierCall,
  tierFormatVersion,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import {
  checkBrokerEpoch,
  type Cluster,
  type Command,
  type Decision,
  failure,
  isFailure,
  success,
} from '../cluster.ts'
import { commonFormatVersion } from '../configs/format-version.ts'
import { beginRestore, restoreMetadata } from './tier-restore.ts'

type Request<K extends TierCall> = ControllerRequests[K]['request']
/** The records to write, or the reason for a rejection. */
type Result = MetadataRecord[] | CallOutcome

export const checkTierFormat = (cluster: Cluster): CallOutcome =>
  commonFormatVersion(cluster) >= tierFormatVersion
    ? success
    : failure('UNSUPPORTED_VERSION', `Tiered storage is unavailable ${untilAllAreUpgraded}.`)

/**
 * After `quorum recover`, the bucket may hold a tier that the recovered metadata does not know. The
 * new tier then starts in the state `adopting`, in which brokers search the bucket for that data.
 */
export const initialTierState = ({ config }: Cluster): Tier['state'] =>
  config.isRecovered?.() === true ? 'adopting' : 'active'

/**
 * Returns the records that create the tier. The metadata format is upgraded only at this point, so
 * that a cluster without tiered storage can still be downgraded.
 */
export function newTierRecords(cluster: Cluster): MetadataRecord[] {
  const { image, random } = cluster
  const tier = { ...newTier(randomUuid(random)), state: initialTierState(cluster) }
  const record: MetadataRecord = { kind: 'tier', tier }
  if (image.formatVersion >= tierFormatVersion) return [record]
  const version = Math.min(commonFormatVersion(cluster), packedTierFormatVersion)
  return [{ kind: 'formatVersion', version }, record]
}

function createTier(cluster: Cluster): Result {
  if (cluster.image.tier !== null) return []
  const format = checkTierFormat(cluster)
  return isFailure(format) ? format : newTierRecords(cluster)
}

const remoteLogOf = (image: Image, topicId: TopicId, partition: number): RemoteLog =>
  image.remoteLogs.get(partitionKey(topicId, partition)) ?? emptyRemoteLog(topicId, partition)

const staleTierError = (tier: Tier | null): CallOutcome =>
  failure(
    'INVALID_UPDATE_VERSION',
    tier === null
      ? 'Tiered storage is not initialized in this cluster.'
      : `The request does not match the cluster's current tiered storage state: tier ID ${tier.id} (its prefix in the bucket), state ${tier.state}, lease counter ${tier.lease.counter}.`,
  )

function checkLeader(
  image: Image,
  { topicId, partition }: RemoteLog,
  { brokerId, leaderEpoch }: { readonly brokerId: BrokerId; readonly leaderEpoch: LeaderEpoch },
): CallOutcome {
  const topic = image.topicsById.get(topicId)
  if (topic === undefined) return failure('UNKNOWN_TOPIC_ID', `Topic ${topicId} does not exist.`)
  const name = `${topic.name}-${partition}`
  const current = topic.partitions[partition]
  if (current === undefined)
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `Partition ${name} does not exist.`)
  if (current.leaderEpoch !== leaderEpoch) {
    const message = `${name} has leader epoch ${current.leaderEpoch}, the request has ${leaderEpoch}.`
    return failure('FENCED_LEADER_EPOCH', message)
  }
  if (current.leader !== brokerId)
    return failure('NOT_LEADER_OR_FOLLOWER', `Broker ${brokerId} is not the leader of ${name}.`)
  if (!isTieredTopic(image, topic.name))
    return failure('INVALID_REQUEST', `Tiered storage is disabled for topic ${topic.name}.`)
  return image.tier?.state === 'active' ? success : staleTierError(image.tier)
}

const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0

/**
 * Checks that all values are in range. After a recovery or restore they are read from the bucket,
 * and a value that cannot be encoded would stop the node.
 */
function checkValues(log: RemoteLog): CallOutcome {
  const isValid =
    [log.sequence, log.startOffset, log.endOffset, log.sizeBytes, log.segmentCount].every(
      isCount,
    ) &&
    Number.isSafeInteger(log.retentionTimestampMs) &&
    isCount(log.compactedEndOffset) &&
    log.abortedProducerIds.every(isCount) &&
    log.epochs.length <= remoteEpochsMax &&
    log.epochs.every(({ epoch, startOffset }) => epoch === (epoch | 0) && isCount(startOffset))
  const name = partitionKey(log.topicId, log.partition)
  return isValid
    ? success
    : failure('INVALID_REQUEST', `The remote log of ${name} has a value that is out of range.`)
}

/**
 * Returns the record that replaces a remote log. It keeps the higher start offset, which may have
 * advanced since the manifest was written.
 */
const remoteLogRecord = (before: RemoteLog, log: RemoteLog): MetadataRecord => ({
  kind: 'remoteLog',
  log: { ...log, startOffset: Math.max(before.startOffset, log.startOffset) },
})

function commitRemoteLog(image: Image, request: Request<'commitRemoteLog'>): Result {
  const { log, tierId } = request
  const rejection = [checkLeader(image, log, request), checkValues(log)].find(isFailure)
  if (rejection !== undefined) return rejection
  if (image.tier?.id !== tierId) return staleTierError(image.tier)
  const before = remoteLogOf(image, log.topicId, log.partition)
  if (log.sequence === before.sequence && log.manifestKey === before.manifestKey) return []
  if (log.sequence !== before.sequence + 1) {
    const message = `The next sequence number is ${before.sequence + 1}, the request has ${log.sequence}.`
    return failure('INVALID_UPDATE_VERSION', message)
  }
  if (log.endOffset < before.endOffset) {
    const message = `The tiered end offset cannot decrease from ${before.endOffset} to ${log.endOffset}.`
    return failure('INVALID_REQUEST', message)
  }
  // Uploaded records stay compacted, so this offset never decreases.
  const compactedEndOffset = Math.max(before.compactedEndOffset, log.compactedEndOffset)
  return [remoteLogRecord(before, { ...log, compactedEndOffset })]
}

function advanceRemoteStart(image: Image, request: Request<'advanceRemoteStart'>): Result {
  const before = remoteLogOf(image, request.topicId, request.partition)
  const log = { ...before, startOffset: request.startOffset }
  const rejection = [checkLeader(image, log, request), checkValues(log)].find(isFailure)
  return rejection ?? (log.startOffset > before.startOffset ? [{ kind: 'remoteLog', log }] : [])
}

const fingerprint = ({ id, state, inherited, lease }: Tier): string =>
  JSON.stringify([
    id,
    state,
    inherited.map(each => [each.id, each.isTakenOver]),
    lease.counter,
    lease.token,
    lease.nextToken,
  ])

function updateTier({ tier: before }: Image, request: Request<'updateTier'>): Result {
  const { expectedId, expectedCounter, tier } = request
  if (tier.id === expectedId && tier.lease.counter <= expectedCounter)
    return failure(
      'INVALID_REQUEST',
      'An update of the tiered storage state must increase its lease counter.',
    )
  if (before !== null && fingerprint(before) === fingerprint(tier)) return []
  if (before?.id !== expectedId || before.lease.counter !== expectedCounter)
    return staleTierError(before)
  // An inherited ID is one that this cluster took data from. Another cluster may still be writing
  // under it.
  if ([...before.inherited, ...tier.inherited].some(({ id }) => id === tier.id))
    return failure(
      'INVALID_REQUEST',
      `Tier ID ${tier.id} (a prefix in the bucket) cannot be used again, because this cluster inherited data from it.`,
    )
  return [{ kind: 'tier', tier }]
}

/** Stores the remote logs that a broker found in the bucket, in a restore or after a recovery. */
function adoptRemoteLogs(image: Image, { tierId, logs }: Request<'adoptRemoteLogs'>): Result {
  if (image.tier?.id !== tierId || image.tier.state === 'active') return staleTierError(image.tier)
  const rejection = logs.map(checkValues).find(isFailure)
  if (rejection !== undefined) return rejection
  const newest = new Map<string, MetadataRecord[]>()
  for (const log of logs.toSorted((a, b) => a.sequence - b.sequence)) {
    const { topicId, partition } = log
    const before = remoteLogOf(image, topicId, partition)
    const leader = partitionOf(image, topicId, partition)?.leader
    if (leader === undefined || log.sequence <= before.sequence) continue
    const records = [remoteLogRecord(before, log)]
    // A partition whose tiered config was lost may already be serving. Repeating the leader bumps
    // the epoch, which makes it reconcile its log with the tier.
    if (image.tier.state === 'adopting' && leader !== noLeader)
      records.push({ kind: 'partitionChange', topicId, partition, leader })
    newest.set(partitionKey(topicId, partition), records)
  }
  return [...newest.values()].flat()
}

type TierCommand = Extract<Command, { kind: TierCall }>

function dispatch(cluster: Cluster, { kind, request }: TierCommand): Result {
  const { image } = cluster
  switch (kind) {
    case 'createTier':
      return createTier(cluster)
    case 'commitRemoteLog':
      return commitRemoteLog(image, request)
    case 'advanceRemoteStart':
      return advanceRemoteStart(image, request)
    case 'updateTier':
      return updateTier(image, request)
    case 'adoptRemoteLogs':
      return adoptRemoteLogs(image, request)
    case 'beginRestore':
      return beginRestore(cluster, request)
    case 'restoreMetadata':
      return restoreMetadata(cluster, request)
    case 'forgetTieredTopic':
      if (!image.deletedTieredTopics.has(request.topicId)) return []
      return [{ kind: 'deletedTieredTopic', topicId: request.topicId, name: null }]
  }
}

export function decideTier(cluster: Cluster, command: TierCommand): Decision<CallOutcome> {
  const epoch = checkBrokerEpoch(
    cluster.image,
    command.request.brokerId,
    command.request.brokerEpoch,
  )
  const result = isFailure(epoch) ? epoch : dispatch(cluster, command)
  return Array.isArray(result)
    ? { records: result, response: success }
    : { records: [], response: result }
}
