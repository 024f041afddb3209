import type { BrokerId, Offset, TopicId } from '@trimaran/common'
import type { BrokerServices } from './api/context.ts'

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
