import { type BrokerId, abbreviateName } from '@trimaran/common'
import {
  type ControllerRequests,
  type MetadataRecord,
  type CallOutcome,
  type PartitionChangeRecord,
  targetReplicationFactor,
} from '@trimaran/metadata'
import {
  type Cluster,
  type Decision,
  failure,
  isFailure,
  type NamedPartition,
  recordsPerOperationMax,
  findDuplicates,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { electsIncompleteReplica } from '../partitions/incomplete-replicas.ts'
import {
  changePartition,
  isReplicaActive,
  type PartitionChangeOptions,
  defaultChangeOptions,
} from '../partitions/partition-changes.ts'
import { isReassigning, originalReplicas, intermediateAssignment } from './replica-assignment.ts'
import { reachableFactors } from '../topics/replication-factors.ts'
import { checkReplicas } from '../topics/topic-assignments.ts'

type Alter = ControllerRequests['alterPartitionReassignments']
type PartitionRequest = Alter['request']['partitions'][number]

interface PartitionDecision {
  readonly record: PartitionChangeRecord | null
  readonly outcome: CallOutcome
}

const reject = (outcome: CallOutcome): PartitionDecision => ({ record: null, outcome })

function startReassignment(
  cluster: Cluster,
  { topicId, topicName, partition }: NamedPartition,
  replicas: readonly BrokerId[],
  mayChangeFactor: boolean,
): PartitionDecision {
  const valid = checkReplicas(cluster.image, partition.partition, replicas, null)
  if (isFailure(valid)) return reject(valid)
  const factor = targetReplicationFactor(partition)
  if (!mayChangeFactor && replicas.length !== factor) {
    const message = `The replication factor is changed from ${factor} to ${replicas.length}`
    return reject(failure('INVALID_REPLICATION_FACTOR', message))
  }
  const changeOptions = {
    ...defaultChangeOptions(cluster, topicName),
    assignment: intermediateAssignment(partition, replicas),
  }
  return { record: changePartition(topicId, partition, changeOptions), outcome: success }
}

/**
 * Cancels a reassignment. If the ISR has only adding replicas, leadership goes to an original
 * replica in the ELR. Without one, reverting requires an unclean election.
 */
function cancelReassignment(
  cluster: Cluster,
  { topicId, topicName, partition }: NamedPartition,
): PartitionDecision {
  if (!isReassigning(partition)) {
    const message = 'No partition reassignment is in progress.'
    return reject(failure('NO_REASSIGNMENT_IN_PROGRESS', message))
  }
  const replicas = originalReplicas(partition)
  const isr = partition.isr.filter(id => replicas.includes(id))
  const changeOptions: PartitionChangeOptions = {
    ...defaultChangeOptions(cluster, topicName),
    assignment: { replicas, addingReplicas: [], removingReplicas: [] },
    isr,
  }
  if (isr.length > 0) {
    return { record: changePartition(topicId, partition, changeOptions), outcome: success }
  }
  const isActive = isReplicaActive(topicId, partition, changeOptions)
  const eligible = replicas.filter(id => partition.elr?.includes(id) === true)
  const successor = eligible.find(isActive) ?? eligible[0]
  if (successor !== undefined) {
    const record = changePartition(topicId, partition, { ...changeOptions, isr: [successor] })
    return { record, outcome: success }
  }
  const name = `${topicName}:${partition.partition}`
  if (!changeOptions.unclean || !replicas.some(isActive)) {
    const reason = changeOptions.unclean
      ? 'none of its original replicas is alive.'
      : 'it would require an unclean leader election.'
    const message = `Unable to revert partition assignment for ${name} because ${reason}`
    return reject(failure('INVALID_REPLICA_ASSIGNMENT', message))
  }
  return { record: changePartition(topicId, partition, changeOptions), outcome: success }
}

function decide(
  cluster: Cluster,
  item: PartitionRequest,
  mayChangeFactor: boolean,
): PartitionDecision {
  const topic = cluster.image.topicsByName.get(item.topic)
  const partition = topic?.partitions[item.partition]
  if (topic === undefined || partition === undefined) {
    const message =
      topic === undefined
        ? `Unable to find a topic named ${abbreviateName(item.topic)}.`
        : `Unable to find partition ${item.topic}:${item.partition}.`
    return reject(failure('UNKNOWN_TOPIC_OR_PARTITION', message))
  }
  const named = { topicId: topic.id, topicName: topic.name, partition }
  if (item.replicas !== null)
    return startReassignment(cluster, named, item.replicas, mayChangeFactor)
  const cancellation = cancelReassignment(cluster, named)
  if (!electsIncompleteReplica(cluster, cancellation.record)) return cancellation
  const message =
    `Unable to revert partition assignment for ${item.topic}:${item.partition} because its ` +
    'original replicas lack records that were acknowledged with acks=1. Try again when one has ' +
    'caught up.'
  return reject(failure('INVALID_REPLICA_ASSIGNMENT', message))
}

/**
 * Records that the operator has lowered the replication factor, if the controller would otherwise
 * raise it again. Draining a cordoned broker, or replacing one that is down, is no such choice. Nor
 * is a move that was planned before the controller started to add replicas.
 */
function withChosenFactor(
  { image }: Cluster,
  record: PartitionChangeRecord,
  { topic, partition, replicas }: PartitionRequest,
  reachableFactor: (topicName: string) => number,
): PartitionChangeRecord {
  const before = image.topicsByName.get(topic)?.partitions[partition]
  if (before === undefined) return record
  const original = originalReplicas(before)
  const target = replicas ?? original
  const factor = target.length
  const isMove = factor >= original.length && target.join() !== original.join()
  const isChosen =
    !isMove && factor < targetReplicationFactor(before) && factor < reachableFactor(topic)
  return isChosen ? { ...record, hasChosenFactor: true } : record
}

const toPartitionKey = ({ topic, partition }: PartitionRequest): string => `${topic}/${partition}`

/**
 * Handles AlterPartitionReassignments (KIP-455). Partitions succeed or fail independently. A
 * reassignment completes as soon as all target replicas are in sync (see `changePartition`), which
 * may be immediately. One that removes the leader also needs a complete successor. Its entire state
 * is in the partition's metadata, so it continues under a new controller: the new replicas keep
 * fetching, and the leader requests their addition to the ISR.
 */
export function alterPartitionReassignments(
  cluster: Cluster,
  { allowReplicationFactorChange, partitions }: Alter['request'],
): Decision<Alter['response']> {
  const records: MetadataRecord[] = []
  const duplicates = findDuplicates(partitions.map(toPartitionKey))
  const reachableFactor = reachableFactors(cluster)
  const responses = partitions.map(item => {
    const { topic, partition } = item
    const respond = (outcome: CallOutcome) => ({ ...outcome, topic, partition })
    if (duplicates.has(toPartitionKey(item))) {
      return respond(failure('INVALID_REQUEST', `${topic}-${partition} is listed more than once.`))
    }
    if (records.length === recordsPerOperationMax) return respond(tooManyRecords)
    const { record, outcome } = decide(cluster, item, allowReplicationFactorChange)
    if (record !== null) records.push(withChosenFactor(cluster, record, item, reachableFactor))
    return respond(outcome)
  })
  return { records, response: { ...success, partitions: responses } }
}
