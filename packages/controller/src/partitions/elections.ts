import { noLeader, type TopicId, type Steps, abbreviateName } from '@trimaran/common'
import {
  type ControllerRequests,
  includesPartition,
  isMigrating,
  type MetadataRecord,
  type CallOutcome,
  type PartitionImage,
  uncleanElectionAlternatives,
} from '@trimaran/metadata'
import {
  checkBrokerEpoch,
  type Cluster,
  type Decision,
  failure,
  isAliveIn,
  isDisabledByAnyNode,
  isFailure,
  type NamedPartition,
  recordsPerOperationMax,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { electsIncompleteReplica } from './incomplete-replicas.ts'
import {
  changePartition,
  electionsFor,
  resolvePartitions,
  electionRules,
  defaultChangeOptions,
} from './partition-changes.ts'
import { electLeader } from './partition-state-machine.ts'

type ElectLeaders = ControllerRequests['electLeaders']
type Kind = ElectLeaders['request']['kind']

/** Returns true if the leader has reported a corrupt log and no complete replica can take over. */
function isLedByCorruptReplica(
  cluster: Cluster,
  topicId: TopicId,
  partition: PartitionImage,
): boolean {
  const { leader, isr, elr = [] } = partition
  if (leader === noLeader || elr.some(isAliveIn(cluster))) return false
  const report = cluster.replicaReports.reportedLog(cluster.image, topicId, partition, leader)
  return report?.isCorrupt === true && (isr.length === 1 || report.hasNoIntactCopy)
}

function* partitionsNeedingElection(
  cluster: Cluster,
  kind: Kind,
): IterableIterator<NamedPartition> {
  const { imbalanced, leaderless } = cluster.index
  yield* resolvePartitions(cluster, kind === 'preferred' ? imbalanced : leaderless)
  if (kind === 'preferred') return
  for (const named of resolvePartitions(cluster, cluster.replicaReports.corruptLeaders())) {
    if (isLedByCorruptReplica(cluster, named.topicId, named.partition)) yield named
  }
}

function elect(
  cluster: Cluster,
  kind: Kind,
  { topicId, topicName, partition }: NamedPartition,
): { readonly record: MetadataRecord | null; readonly outcome: CallOutcome } {
  const isUnavailable = () =>
    partition.leader === noLeader || isLedByCorruptReplica(cluster, topicId, partition)
  if (kind === 'unclean' && isMigrating(cluster.image.topicsById.get(topicId)) && isUnavailable())
    return { record: null, outcome: failure('POLICY_VIOLATION', uncleanElectionAlternatives) }
  if (kind === 'unclean' && isLedByCorruptReplica(cluster, topicId, partition)) {
    // A new leader epoch with `recovering` set makes the leader continue without the corrupt
    // records.
    const record = {
      kind: 'partitionChange',
      topicId,
      partition: partition.partition,
      leader: partition.leader,
      ...(partition.isr.length > 1 && { isr: [partition.leader] }),
      recovering: true,
      elr: [],
      lastKnownElr: [],
    } as const
    return { record, outcome: success }
  }
  const [preferred = noLeader] = partition.replicas
  const isNeeded =
    kind === 'preferred' ? partition.leader !== preferred : partition.leader === noLeader
  if (!isNeeded) {
    const message = 'Leader election not needed for topic partition.'
    return { record: null, outcome: failure('ELECTION_NOT_NEEDED', message) }
  }
  // It would fail over again at once. Without a leader, its intact records are better than none.
  const isPreferredDamaged =
    partition.leader !== noLeader &&
    includesPartition(cluster.damagedReplicasOf(preferred), topicId, partition.partition)
  if (kind === 'preferred' && isPreferredDamaged) {
    const message =
      `The preferred leader ${preferred} has a corrupt or unreadable replica. It can be elected ` +
      'after its repair; run trimaran why to see what the repair needs.'
    return { record: null, outcome: failure('PREFERRED_LEADER_NOT_AVAILABLE', message) }
  }
  const isPreferredIncomplete =
    partition.isr.includes(preferred) && partition.incompleteReplicas?.includes(preferred) === true
  if (kind === 'preferred' && isPreferredIncomplete) {
    const message =
      `The preferred leader ${preferred} may lack records that were acknowledged with acks=1. ` +
      'Try again when that replica has caught up.'
    return { record: null, outcome: failure('PREFERRED_LEADER_NOT_AVAILABLE', message) }
  }
  const changeOptions = {
    ...defaultChangeOptions(cluster, topicName),
    preferred: kind === 'preferred',
  }
  const record = changePartition(topicId, partition, {
    ...changeOptions,
    unclean: kind === 'unclean',
  })
  const leader = record?.leader ?? partition.leader
  if (kind === 'preferred' && leader !== preferred) {
    const message = 'The preferred leader was not available.'
    return { record: null, outcome: failure('PREFERRED_LEADER_NOT_AVAILABLE', message) }
  }
  if (electsIncompleteReplica(cluster, record)) {
    const message = `The leader ${partition.leader} runs release 0.7.0. Try again after its upgrade.`
    return { record: null, outcome: failure('PREFERRED_LEADER_NOT_AVAILABLE', message) }
  }
  if (leader === noLeader) {
    const message = 'Eligible topic partition leaders are not available.'
    return { record: null, outcome: failure('ELIGIBLE_LEADERS_NOT_AVAILABLE', message) }
  }
  return { record, outcome: success }
}

/** Handles ElectLeaders for the given partitions, or for all that need an election. */
export function* electLeaders(
  cluster: Cluster,
  { kind, partitions }: ElectLeaders['request'],
): Steps<Decision<ElectLeaders['response']>> {
  const records: MetadataRecord[] = []
  const responses: ElectLeaders['response']['partitions'][number][] = []
  const decide = (named: NamedPartition): void => {
    const { record, outcome } = elect(cluster, kind, named)
    if (record !== null) records.push(record)
    responses.push({ ...outcome, topic: named.topicName, partition: named.partition.partition })
  }
  if (partitions === null) {
    for (const named of partitionsNeedingElection(cluster, kind)) {
      if (records.length === recordsPerOperationMax) break
      yield decide(named)
    }
    return { records, response: { ...success, partitions: responses } }
  }
  const seen = new Set<string>()
  for (const { topic, partition } of partitions) {
    yield
    const topicImage = cluster.image.topicsByName.get(topic)
    const found = topicImage?.partitions[partition]
    const key = `${topic}/${partition}`
    if (topicImage === undefined || found === undefined) {
      const message =
        topicImage === undefined
          ? `No such topic as ${abbreviateName(topic)}`
          : `No such partition as ${topic}-${partition}`
      responses.push({ ...failure('UNKNOWN_TOPIC_OR_PARTITION', message), topic, partition })
    } else if (records.length === recordsPerOperationMax) {
      responses.push({ ...tooManyRecords, topic, partition })
    } else if (!seen.has(key)) {
      seen.add(key)
      decide({ topicId: topicImage.id, topicName: topic, partition: found })
    }
  }
  return { records, response: { ...success, partitions: responses } }
}

/**
 * Maximum leader changes per automatic rebalance round, as in Kafka. Each one forces clients to
 * refresh their metadata.
 */
const rebalancedPerRoundMax = 1000

/**
 * Moves leadership back to preferred leaders that are in sync. Each round starts at a later
 * partition, because those whose election keeps failing would otherwise starve the others.
 */
export function* rebalanceLeaders(cluster: Cluster, round: number): Steps<MetadataRecord[]> {
  if (isDisabledByAnyNode(cluster, 'auto.leader.rebalance.enable')) return []
  const records: MetadataRecord[] = []
  const refs = [...cluster.index.preferredElectable]
  const start =
    refs.length > rebalancedPerRoundMax ? (round * rebalancedPerRoundMax) % refs.length : 0
  for (const named of resolvePartitions(cluster, refs.slice(start).concat(refs.slice(0, start)))) {
    yield
    if (cluster.declinedLeaderships.has(named.topicId, named.partition.partition, cluster.wallMs()))
      continue
    if (cluster.diskStallOf(named.partition.replicas[0] ?? noLeader)?.isHung === true) continue
    const { record } = elect(cluster, 'preferred', named)
    if (record !== null) records.push(record)
    if (records.length === rebalancedPerRoundMax) break
  }
  return records
}

/** Stores a broker's replica reports and runs the elections that were waiting for them. */
export function reportReplicas(
  cluster: Cluster,
  request: ControllerRequests['reportReplicas']['request'],
): Decision<ControllerRequests['reportReplicas']['response']> {
  const outcome = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch)
  if (isFailure(outcome)) return { records: [], response: { ...outcome, blockers: [] } }
  cluster.replicaReports.report(cluster.image, request)
  const leaderless = [...reportedOfflinePartitions(cluster, request)]
  const blockers = leaderless.flatMap(({ topicId, topicName, partition }) => {
    const election = electLeader(
      partition,
      electionRules(topicId, partition, defaultChangeOptions(cluster, topicName)),
    )
    if (election.kind !== 'offline') return []
    return { topicId, partition: partition.partition, ...election.blocker }
  })
  // A broker that is stopped or fenced in steps is active until the last one. Electing it would
  // undo the earlier steps, so that they never end.
  const records = electionsFor(cluster, leaderless).filter(
    each =>
      each.kind !== 'partitionChange' || !cluster.isBeingRemovedFromIsrs(each.leader ?? noLeader),
  )
  return { records, response: { ...outcome, blockers } }
}

function* reportedOfflinePartitions(
  { image }: Cluster,
  { partitions }: ControllerRequests['reportReplicas']['request'],
): IterableIterator<NamedPartition> {
  for (const { topicId, partition: partitionIndex } of partitions) {
    const topic = image.topicsById.get(topicId)
    const partition = topic?.partitions[partitionIndex]
    if (topic === undefined || partition?.leader !== noLeader) continue
    yield { topicId, topicName: topic.name, partition }
  }
}
