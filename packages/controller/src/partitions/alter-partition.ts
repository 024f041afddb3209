import type { BrokerId } from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import {
  type ControllerRequests,
  isBrokerActive,
  isInOfflineLogDir,
  type MetadataRecord,
  partitionOf,
  type PartitionImage,
} from '@trimaran/metadata'
import {
  checkBrokerEpoch,
  type Cluster,
  type Decision,
  isActiveIn,
  isAliveIn,
  isFailure,
  success,
} from '../cluster.ts'
import {
  changePartition,
  type PartitionChangeOptions,
  defaultChangeOptions,
} from './partition-changes.ts'

type AlterPartition = ControllerRequests['alterPartition']
type PartitionRequest = AlterPartition['request']['partitions'][number]
type PartitionResponse = AlterPartition['response']['partitions'][number]

/**
 * The epoch that a leader sends for a replica that has not fetched from it. It is not checked
 * (KIP-903).
 */
const unknownEpoch = -1

/**
 * Validates the request against the current metadata. Stale requests are detected by epoch, never
 * by timing. If the request has newer epochs than the metadata, this controller is the stale one.
 */
function validateIsrChange(
  cluster: Cluster,
  brokerId: BrokerId,
  item: PartitionRequest,
  partition: PartitionImage,
): keyof typeof errorCodes {
  if (item.leaderEpoch > partition.leaderEpoch || item.partitionEpoch > partition.partitionEpoch) {
    return 'NOT_CONTROLLER'
  }
  if (item.leaderEpoch < partition.leaderEpoch) return 'FENCED_LEADER_EPOCH'
  const isSelfRemoval = removesItself(brokerId, item)
  if (brokerId !== partition.leader && !(isSelfRemoval && partition.replicas.includes(brokerId))) {
    return 'INVALID_REQUEST'
  }
  if (item.partitionEpoch < partition.partitionEpoch) return 'INVALID_UPDATE_VERSION'
  const isr = item.newIsr.map(member => member.brokerId)
  const isPartOfReplicas = isr.every(
    (id, index) => partition.replicas.includes(id) && isr.indexOf(id) === index,
  )
  if (!isPartOfReplicas) return 'INVALID_REQUEST'
  if (isSelfRemoval) {
    return isr.every(id => partition.isr.includes(id)) ? 'NONE' : 'INVALID_REQUEST'
  }
  // After an unclean election the leader is the only ISR member until it has recovered. A leader
  // may clear `recovering` but not set it.
  if (item.recovering && (isr.length > 1 || !partition.recovering)) return 'INVALID_REQUEST'
  // A broker that is shutting down still fetches, so leaders would add it back to the ISR as fast
  // as the controller removes it.
  if (isr.some(id => cluster.isBeingRemovedFromIsrs(id) && !partition.isr.includes(id)))
    return 'INELIGIBLE_REPLICA'
  if (isr.some(id => isInOfflineLogDir(cluster.image, id, item.topicId, item.partition)))
    return 'INELIGIBLE_REPLICA'
  return item.newIsr.every(member => isEligible(cluster, member)) ? 'NONE' : 'INELIGIBLE_REPLICA'
}

/**
 * A replica whose log has failed or is corrupt requests an ISR that excludes itself. It may have
 * lost records, so it leaves both the ISR and the ELR, as after an unclean shutdown. If it is the
 * leader and no other replica can lead, the partition goes offline.
 */
const removesItself = (brokerId: BrokerId, { newIsr }: PartitionRequest): boolean =>
  newIsr.every(member => member.brokerId !== brokerId)

/**
 * Brokers that are fenced or shutting down cannot join the ISR (KIP-841). Neither can a broker that
 * restarted after the leader saw it catch up, because it may have lost those records (KIP-903).
 */
function isEligible({ image }: Cluster, member: PartitionRequest['newIsr'][number]): boolean {
  const broker = image.brokers.get(member.brokerId)
  if (!isBrokerActive(broker)) return false
  if (member.brokerEpoch === unknownEpoch) return true
  return member.brokerEpoch === broker?.epoch
}

function decidePartition(
  cluster: Cluster,
  brokerId: BrokerId,
  item: PartitionRequest,
): { readonly record: MetadataRecord | null; readonly response: PartitionResponse } {
  const name = { topicId: item.topicId, partition: item.partition }
  const errorResult = (error: keyof typeof errorCodes) => ({
    record: null,
    response: {
      ...name,
      errorCode: errorCodes[error],
      leader: -1,
      leaderEpoch: -1,
      isr: [],
      partitionEpoch: -1,
    },
  })
  const topic = cluster.image.topicsById.get(item.topicId)
  if (topic === undefined) return errorResult('UNKNOWN_TOPIC_ID')
  const partition = partitionOf(cluster.image, item.topicId, item.partition)
  if (partition === undefined) return errorResult('UNKNOWN_TOPIC_OR_PARTITION')
  const error = validateIsrChange(cluster, brokerId, item, partition)
  if (error !== 'NONE') return errorResult(error)
  const isAlive = isAliveIn(cluster)
  const successor = item.successor ?? null
  const withoutLeader: PartitionChangeOptions = {
    ...defaultChangeOptions(cluster, topic.name, id => id !== brokerId && isAlive(id)),
    lostReplica: brokerId,
    // A damaged leader names an incomplete successor only if that cannot catch up.
    ...(successor !== null && {
      incompleteReplicas: partition.incompleteReplicas?.filter(id => id !== successor),
    }),
  }
  const requested: PartitionChangeOptions = {
    // Ignore broker sessions: these replicas have fetched from the leader, even if they have not
    // yet sent a heartbeat to a new controller.
    ...defaultChangeOptions(cluster, topic.name, isActiveIn(cluster.image)),
    isr: item.newIsr.map(member => member.brokerId),
    recovering: item.recovering,
    incompleteReplicas: item.incomplete?.replicas,
  }
  const changeOptions = removesItself(brokerId, item) ? withoutLeader : requested
  let record = changePartition(item.topicId, partition, changeOptions)
  if (successor !== null) {
    if (brokerId !== partition.leader || !removesItself(brokerId, item))
      return errorResult('INVALID_REQUEST')
    if (record?.isr?.includes(successor) !== true || !isAlive(successor))
      return errorResult('INELIGIBLE_REPLICA')
    // If the successor's disk is hung, its next heartbeat would move leadership back.
    if (cluster.diskStallOf(successor)?.isHung === true) return errorResult('REPLICA_NOT_AVAILABLE')
    // The record still lists an incomplete successor, which tells the journal of the loss.
    const { incompleteReplicas } = partition
    record = { ...record, leader: successor, ...(incompleteReplicas && { incompleteReplicas }) }
    if (brokerId === partition.replicas[0])
      cluster.declinedLeaderships.add(item.topicId, item.partition, cluster.wallMs())
  }
  const leader = record?.leader ?? partition.leader
  // Unless the leader removed itself from the ISR, it loses leadership here only if its request
  // completed a reassignment that removes its replica.
  const hasLostLeadership = leader !== brokerId && !removesItself(brokerId, item)
  const response = {
    ...name,
    errorCode: hasLostLeadership ? errorCodes.NEW_LEADER_ELECTED : errorCodes.NONE,
    leader,
    leaderEpoch: partition.leaderEpoch + (record?.leader === undefined ? 0 : 1),
    isr: record?.isr ?? partition.isr,
    partitionEpoch: partition.partitionEpoch + (record === null ? 0 : 1),
  }
  return { record, response }
}

/**
 * Handles an ISR change from a leader, or from a replica that removes itself. Partitions succeed or
 * fail independently.
 */
export function alterPartition(
  cluster: Cluster,
  request: AlterPartition['request'],
): Decision<AlterPartition['response']> {
  const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch)
  if (isFailure(epoch)) return { records: [], response: { ...epoch, partitions: [] } }
  const records: MetadataRecord[] = []
  const partitions: PartitionResponse[] = []
  const seen = new Set<string>()
  for (const item of request.partitions) {
    const key = `${item.topicId}/${item.partition}`
    const { record, response } = decidePartition(cluster, request.brokerId, item)
    const isRepeated = seen.has(key)
    seen.add(key)
    if (record !== null && !isRepeated) records.push(record)
    partitions.push(isRepeated ? { ...response, errorCode: errorCodes.INVALID_REQUEST } : response)
  }
  return { records, response: { ...success, partitions } }
}
