import { type BrokerId, noEpoch, type Offset, type TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { FetchPartition } from '@trimaran/replication'
import type { BrokerServices } from '../dispatch/context.ts'
import { partitionOf } from '../metadata/topics.ts'

interface FetchTarget {
  readonly topicId: TopicId
  readonly partition: number
  readonly fetchOffset: Offset
}

/**
 * Returns the preferred read replica: one in the consumer's rack that has the fetch offset
 * (KIP-392). Returns null if this broker is in that rack, or if no replica there has the offset.
 */
export function selectReadReplica(
  { image, replicas, nodeId }: Pick<BrokerServices, 'image' | 'replicas' | 'nodeId'>,
  { topicId, partition, fetchOffset }: FetchTarget,
  rack: string,
): BrokerId | null {
  const { brokers } = image()
  if (brokers.get(nodeId)?.rack === rack) return null
  const inRack = replicas.reads.followersWithOffset(topicId, partition, fetchOffset).find(id => {
    const broker = brokers.get(id)
    return broker?.rack === rack && !broker.fenced
  })
  return inRack ?? null
}

/** The errors of a replica that is outdated, corrupt, offline or no longer assigned. */
const replicaErrors: ReadonlySet<number> = new Set([
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.KAFKA_STORAGE_ERROR,
])

/**
 * Returns the leader as the preferred read replica if this broker cannot serve a rack-aware
 * consumer, or null if the error should be returned. An error would only make franz-go refresh its
 * metadata, and it stays on the follower for 30 minutes unless the leader has changed. A consumer
 * with another leader epoch does need that refresh.
 */
export function selectLeaderAfterError(
  { image, nodeId }: Pick<BrokerServices, 'image' | 'nodeId'>,
  { topicId, partition, currentLeaderEpoch }: FetchPartition,
  errorCode: number,
): BrokerId | null {
  if (!replicaErrors.has(errorCode)) return null
  const current = partitionOf(image().topicsById.get(topicId), partition)
  if (current === undefined || current.leader < 0 || current.leader === nodeId) return null
  const isEpochCurrent =
    currentLeaderEpoch === noEpoch || currentLeaderEpoch === current.leaderEpoch
  return isEpochCurrent ? current.leader : null
}
