import { type BrokerId, filterInSteps, type Steps, type TopicId } from '@trimaran/common'
import { type Image, type PartitionImage, partitionOf } from '@trimaran/metadata'

export interface Replica {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: number
}

export const toPartitionName = ({ topic, partition }: Omit<Replica, 'topicId'>): string =>
  `${topic}-${partition}`

/**
 * Returns the broker's replicas whose partitions satisfy the condition. It scans all partitions.
 */
export function* replicasWhere(
  image: Image,
  brokerId: BrokerId,
  predicate: (partition: PartitionImage, topicId: TopicId) => boolean,
): Steps<Replica[]> {
  const found: Replica[] = []
  for (const { id: topicId, name: topic, partitions } of image.topicsById.values()) {
    for (const each of partitions) {
      if (each.replicas.includes(brokerId) && predicate(each, topicId))
        found.push({ topicId, topic, partition: each.partition })
      yield
    }
  }
  return found
}

export const filterReplicas = (
  image: Image,
  replicas: readonly Replica[],
  predicate: (partition: PartitionImage, topicId: TopicId) => boolean,
): Steps<Replica[]> =>
  filterInSteps(replicas, ({ topicId, partition }) => {
    const current = partitionOf(image, topicId, partition)
    return current !== undefined && predicate(current, topicId)
  })
