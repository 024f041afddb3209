/** Changes the mirror states of topics. See docs/internals/mirror.md. */
import { noLeader, type TopicId } from '@trimaran/common'
import {
  type CallOutcome,
  type ControllerRequests,
  internalTopics,
  mayResumeCopy,
  type MetadataRecord,
  mirroredEpochMax,
  mirrorFormatVersion,
  mirrorProducerIdMin,
  type MirrorState,
  parseMirrorDetails,
  type PartitionImage,
  producerIdRangeSize,
  type TopicImage,
  type TopicMirror,
} from '@trimaran/metadata'
import {
  type Cluster,
  type Decision,
  failure,
  findDuplicates,
  isFailure,
  recordsPerEntryMax,
  recordsPerOperationMax,
  resolveTopicConfig,
  success,
} from './cluster.ts'
import { formatUpgradeBlocker } from './configs/format-version.ts'

type Call = ControllerRequests['alterMirrors']
type Change = Call['request']['topics'][number]

/** A mirror is abandoned by deleting its topic. */
const nextStates: Readonly<Record<MirrorState, readonly MirrorState[]>> = {
  none: ['preparing'],
  preparing: ['preparing', 'mirroring', 'none'],
  mirroring: ['mirroring', 'promoted'],
  promoted: ['promoted', 'frozen', 'none'],
  frozen: ['frozen', 'returned', 'promoted', 'none'],
  returned: ['returned', 'none'],
  unconfirmed: ['unconfirmed', 'mirroring', 'promoted', 'returned'],
  suspended: ['promoted', 'frozen', 'returned', 'none'],
}

/** Enough for a few configs, and for three offsets of each partition. */
const detailsLengthMax = (topic: TopicImage): number => 4096 + 64 * topic.partitions.length
/** A request is one metadata entry, which is replicated and applied as a unit. */
const requestLengthMax = 1024 * 1024
/** Kafka's cluster IDs have 22 characters, but other services choose longer ones. */
const clusterIdLengthMax = 255

/** Revisions continue after the state `none`, so that a delayed request cannot match a new one. */
const visibleRevision = ({ mirror }: TopicImage): number =>
  mirror === undefined || mirror.state === 'none' ? 0 : mirror.revision

const hasSameSource = (mirror: TopicMirror, change: Change): boolean =>
  mirror.sourceClusterId === change.sourceClusterId && mirror.sourceTopicId === change.sourceTopicId

/** True for a retry whose first attempt succeeded. */
const isApplied = ({ mirror }: TopicImage, change: Change): boolean =>
  mirror?.state === change.state &&
  mirror.details === change.details &&
  hasSameSource(mirror, change) &&
  (change.expectedRevision === 0 || mirror.revision === change.expectedRevision + 1)

function checkRequest(cluster: Cluster, changes: readonly Change[]): CallOutcome {
  const blocker = formatUpgradeBlocker(cluster, mirrorFormatVersion)
  if (blocker !== null) return failure('UNSUPPORTED_VERSION', `Mirrors are unavailable ${blocker}.`)
  if (cluster.image.tier?.state === 'restoring')
    return failure('POLICY_VIOLATION', 'Mirrors are unavailable while a restore is in progress.')
  if (findDuplicates(changes.map(({ topicId }) => topicId)).size > 0)
    return failure('INVALID_REQUEST', 'A topic is listed more than once.')
  const length = changes.reduce(
    (sum, each) => sum + each.details.length + each.sourceClusterId.length,
    0,
  )
  return changes.length >= recordsPerOperationMax || length > requestLengthMax
    ? failure('POLICY_VIOLATION', 'The change is too large to be atomic. Select fewer topics.')
    : success
}

function changeProblem(cluster: Cluster, topic: TopicImage, change: Change): string | null {
  const { name, mirror } = topic
  const from = mirror?.state ?? 'none'
  if (internalTopics.has(name)) return 'is internal, and cannot be mirrored'
  if (!nextStates[from].includes(change.state))
    return `cannot change from the mirror state ${from} to ${change.state}`
  if (mirror !== undefined && from !== 'none' && !hasSameSource(mirror, change))
    return 'is a mirror of another cluster or topic'
  if (change.sourceClusterId.length > clusterIdLengthMax)
    return `has a source cluster ID of more than ${clusterIdLengthMax} characters`
  if (change.details.length > detailsLengthMax(topic))
    return `can have at most ${detailsLengthMax(topic)} characters of mirror details`
  if (change.state !== 'preparing') return null
  const config = resolveTopicConfig(cluster, name)
  if (config.remoteStorageEnable) return 'needs remote.storage.enable=false until it is promoted'
  return config.uncleanLeaderElectionEnable
    ? 'needs unclean.leader.election.enable=false until it is promoted'
    : null
}

/** An unfinished cutover needs the topic's details to restore the configs of the source. */
export function checkMirrorDeletion(name: string, mirror: TopicMirror): CallOutcome {
  if (mirror.state !== 'frozen' && parseMirrorDetails(mirror).step === undefined) return success
  const command = `trimaran mirror ${mayResumeCopy({ name, mirror }) ? 'promote' : 'back'}`
  return failure(
    'POLICY_VIOLATION',
    `The topic ${name} cannot be deleted while "${command}" is unfinished, because it stores how to lift the source's fence. Finish that command, or run "${command} --cancel", with --source-fenced if the source is unreachable. After a quorum recovery, run "trimaran mirror recover" first.`,
  )
}

/**
 * An offline partition gets a new epoch at its election, and a recovering leader would mistake one
 * for another unclean election.
 */
const canBumpEpoch = ({ leader, recovering }: PartitionImage): boolean =>
  leader !== noLeader && !recovering

const epochBump = (topicId: TopicId, { partition, leader }: PartitionImage): MetadataRecord => ({
  kind: 'partitionChange',
  topicId,
  partition,
  leader,
})

/** A new epoch makes the followers reconcile their logs with the leader's. */
const epochBumps = ({ id, partitions }: TopicImage): MetadataRecord[] =>
  partitions.filter(canBumpEpoch).map(each => epochBump(id, each))

/** All ranges end below 2⁵¹, so that every client can represent their IDs. */
const producerIdRangeCount = 2 ** 20

/** A producer that still has an ID of the source would share its sequence numbers with another. */
function leaveSourceProducerIds({ image, random }: Cluster): MetadataRecord[] {
  if (image.nextProducerId >= mirrorProducerIdMin) return []
  const range = random.between(0, producerIdRangeCount - 1)
  const nextProducerId = mirrorProducerIdMin + range * producerIdRangeSize
  return [{ kind: 'producerIds', brokerId: -1, nextProducerId }]
}

const rejected = (outcome: CallOutcome): Decision<Call['response']> => ({
  records: [],
  response: { ...outcome, revisions: [] },
})
const conflict = (message: string) => rejected(failure('INVALID_UPDATE_VERSION', message))

/**
 * Repeats the record that raises an epoch by one. A record that sets it would need a new metadata
 * format, and so prevent a rollback. Revisions stay the same, so no running command is fenced.
 */
function raiseLeaderEpochs(
  cluster: Cluster,
  { topics, validateOnly, leaderEpochs: wanted }: Call['request'],
): Decision<Call['response']> {
  const names = (wanted ?? []).map(each => `${each.topicId} ${each.partition}`)
  if (topics.length > 0 || validateOnly || findDuplicates(names).size > 0)
    return rejected(failure('INVALID_REQUEST', 'List each partition once, and nothing else.'))
  const bumps: MetadataRecord[] = []
  const leaderEpochs: number[] = []
  for (const { topicId, partition, leaderEpoch } of wanted ?? []) {
    const topic = cluster.image.topicsById.get(topicId)
    const current = topic?.mirror?.state === 'mirroring' ? topic.partitions[partition] : undefined
    if (current === undefined) return conflict(`The topic with the ID ${topicId} is not mirroring.`)
    if (leaderEpoch > mirroredEpochMax)
      return rejected(failure('INVALID_REQUEST', `The highest epoch is ${mirroredEpochMax}.`))
    const missing = canBumpEpoch(current) ? Math.max(0, leaderEpoch - current.leaderEpoch) : 0
    const length = Math.min(missing, recordsPerEntryMax - bumps.length)
    bumps.push(...Array.from({ length }, () => epochBump(topicId, current)))
    leaderEpochs.push(current.leaderEpoch + length)
  }
  // A mirror that an earlier release started has not moved the producer IDs yet.
  const records = leaderEpochs.length === 0 ? [] : [...leaveSourceProducerIds(cluster), ...bumps]
  return { records, response: { ...success, revisions: [], leaderEpochs } }
}

export function alterMirrors(
  cluster: Cluster,
  request: Call['request'],
): Decision<Call['response']> {
  const outcome = checkRequest(cluster, request.topics)
  if (isFailure(outcome)) return rejected(outcome)
  if (request.leaderEpochs) return raiseLeaderEpochs(cluster, request)
  const records: MetadataRecord[] = []
  const changedTopics: TopicImage[] = []
  const revisions: number[] = []
  for (const change of request.topics) {
    const { topicId, expectedRevision, sourceClusterId, sourceTopicId, state, details } = change
    const topic = cluster.image.topicsById.get(topicId)
    if (topic === undefined) return conflict(`There is no topic with the ID ${topicId}.`)
    const storedRevision = topic.mirror?.revision ?? 0
    if (isApplied(topic, change)) {
      revisions.push(storedRevision)
      continue
    }
    if (expectedRevision !== visibleRevision(topic))
      return conflict(`The mirror ${topic.name} has changed.`)
    const problem = changeProblem(cluster, topic, change)
    if (problem !== null)
      return rejected(failure('POLICY_VIOLATION', `The topic ${topic.name} ${problem}.`))
    const mirror = { sourceClusterId, sourceTopicId, state, revision: storedRevision + 1, details }
    records.push({ kind: 'mirror', topicId, mirror })
    revisions.push(mirror.revision)
    if (state !== topic.mirror?.state) changedTopics.push(topic)
  }
  const response = { ...success, revisions }
  if (request.validateOnly || records.length === 0) return { records: [], response }
  if (cluster.image.formatVersion < mirrorFormatVersion)
    records.unshift({ kind: 'formatVersion', version: mirrorFormatVersion })
  records.push(...leaveSourceProducerIds(cluster))
  // The states come first, so they share an entry even if the epoch bumps need several.
  return { records: [...records, ...changedTopics.flatMap(epochBumps)], response }
}
