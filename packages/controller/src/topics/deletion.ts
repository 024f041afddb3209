import type { BrokerId, TopicId } from '@trimaran/common'
import {
  type ControllerRequests,
  deletionKey,
  isBrokerActive,
  type MetadataRecord,
  type CallOutcome,
  type ReplicaDeletionImage,
  type ReplicaDeletionRecord,
  type TopicImage,
} from '@trimaran/metadata'
import { checkBrokerEpoch, type Cluster, type Decision, isFailure, success } from '../cluster.ts'

/**
 * Clients stop seeing a topic as soon as it is removed. Each broker's deletion is tracked until the
 * broker acknowledges it (`started` to `successful`), and the entries are dropped once all are
 * successful. A deletion on an offline broker is `ineligible`, and starts when the broker returns.
 */

const deletionRecord = (
  deletion: Omit<ReplicaDeletionImage, 'state'>,
  state: ReplicaDeletionRecord['state'],
): ReplicaDeletionRecord => ({
  kind: 'replicaDeletion',
  topicId: deletion.topicId,
  topicName: deletion.topicName,
  brokerId: deletion.brokerId,
  partitions: deletion.partitions,
  state,
})

/** `removeTopic` writes at most one record for the topic and three for each broker. */
export const removalRecordCount = (topic: TopicImage): number =>
  1 + new Set(topic.partitions.flatMap(partition => partition.replicas)).size * 3

/** Removes the topic and starts the deletion of its replicas on each broker. */
export function removeTopic(cluster: Cluster, topic: TopicImage): MetadataRecord[] {
  const partitionsByBroker = new Map<BrokerId, number[]>()
  for (const { partition, replicas } of topic.partitions) {
    for (const brokerId of replicas) {
      const partitions = partitionsByBroker.get(brokerId)
      if (partitions === undefined) partitionsByBroker.set(brokerId, [partition])
      else partitions.push(partition)
    }
  }
  const records: MetadataRecord[] = [{ kind: 'removeTopic', topicId: topic.id }]
  for (const [brokerId, partitions] of partitionsByBroker) {
    const deletion = { topicId: topic.id, topicName: topic.name, brokerId, partitions }
    const broker = cluster.image.brokers.get(brokerId)
    const isOffline = broker !== undefined && !isBrokerActive(broker)
    records.push(deletionRecord(deletion, isOffline ? 'ineligible' : 'started'))
    // The disk of an unregistered broker does not belong to the cluster any more.
    if (broker === undefined) records.push(deletionRecord(deletion, 'successful'))
  }
  if ([...partitionsByBroker.keys()].some(id => cluster.image.brokers.has(id))) return records
  for (const [brokerId, partitions] of partitionsByBroker) {
    const deletion = { topicId: topic.id, topicName: topic.name, brokerId, partitions }
    records.push(deletionRecord(deletion, 'nonExistent'))
  }
  return records
}

function deletionOf(
  { image }: Cluster,
  topicId: TopicId,
  brokerId: BrokerId,
): ReplicaDeletionImage | undefined {
  return image.deletions.get(deletionKey(topicId, brokerId))
}

/**
 * Marks one broker's deletion as successful. The last one drops all of the topic's deletion
 * entries.
 */
function completeDeletion(cluster: Cluster, deletion: ReplicaDeletionImage): MetadataRecord[] {
  const { topicId } = deletion
  const records: MetadataRecord[] = []
  if (deletion.state === 'ineligible') records.push(deletionRecord(deletion, 'started'))
  if (deletion.state !== 'successful') records.push(deletionRecord(deletion, 'successful'))
  const all: ReplicaDeletionImage[] = []
  for (const brokerId of cluster.index.deletionsOfTopic(topicId)) {
    const other = deletionOf(cluster, topicId, brokerId)
    if (other === undefined) continue
    if (brokerId !== deletion.brokerId && other.state !== 'successful') return records
    all.push(other)
  }
  return [...records, ...all.map(each => deletionRecord(each, 'nonExistent'))]
}

/** Handles a broker's deletion acknowledgement. Duplicates and unknown topics are ignored. */
export function replicasDeleted(
  cluster: Cluster,
  request: ControllerRequests['replicasDeleted']['request'],
): Decision<CallOutcome> {
  const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch)
  if (isFailure(epoch)) return { records: [], response: epoch }
  const records = [...new Set(request.topicIds)].flatMap(topicId => {
    const deletion = deletionOf(cluster, topicId, request.brokerId)
    // An ineligible deletion restarts when its broker returns, and is acknowledged again then.
    return deletion?.state === 'started' ? completeDeletion(cluster, deletion) : []
  })
  return { records, response: success }
}

function deletionsOn(cluster: Cluster, brokerId: BrokerId): ReplicaDeletionImage[] {
  const deletions: ReplicaDeletionImage[] = []
  for (const topicId of cluster.index.deletionsOfBroker(brokerId)) {
    const deletion = deletionOf(cluster, topicId, brokerId)
    if (deletion !== undefined) deletions.push(deletion)
  }
  return deletions
}

export const suspendDeletions = (cluster: Cluster, brokerId: BrokerId): MetadataRecord[] =>
  deletionsOn(cluster, brokerId)
    .filter(deletion => deletion.state === 'started')
    .map(deletion => deletionRecord(deletion, 'ineligible'))

export const resumeDeletions = (cluster: Cluster, brokerId: BrokerId): MetadataRecord[] =>
  deletionsOn(cluster, brokerId)
    .filter(deletion => deletion.state === 'ineligible')
    .map(deletion => deletionRecord(deletion, 'started'))

/**
 * Completes the deletions of a broker that is being unregistered, since its disk leaves the
 * cluster.
 */
export const abandonDeletions = (cluster: Cluster, brokerId: BrokerId): MetadataRecord[] =>
  deletionsOn(cluster, brokerId).flatMap(deletion =>
    deletion.state === 'successful' ? [] : completeDeletion(cluster, deletion),
  )
