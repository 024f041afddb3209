import type { BrokerId, Offset, TopicId } from '@trimaran/common'
import type { BrokerServices } from './api/handler.ts'

interface Wanted {
  readonly topicId: TopicId
  readonly partition: number
  readonly fetchOffset: Offset
}

/**
 * Finds a replica in the consumer's rack that has the record it wants (KIP-392); null if this
 * broker is in that rack itself, or if no replica there has the record.
 */
export function nearReplica(
  { image, replicas, nodeId }: Pick<BrokerServices, 'image' | 'replicas' | 'nodeId'>,
  { topicId, partition, fetchOffset }: Wanted,
  rack: string,
): BrokerId | null {
  const { brokers } = image()
  if (brokers.get(nodeId)?.rack === rack) return null
  const near = replicas.reads.followersWith(topicId, partition, fetchOffset).find(id => {
    const broker = brokers.get(id)
    return broker?.rack === rack && !broker.fenced
  })
  return near ?? null
}
