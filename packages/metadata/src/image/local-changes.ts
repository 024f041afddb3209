/**
 * Finds the changes in a metadata delta that affect one broker's replicas, like Kafka's
 * LocalReplicaChanges.
 */
import type { BrokerId, Steps } from '@trimaran/common'
import type { ImageChanges, Image, LocalChanges, LocalPartition } from './image-types.ts'

/** Scans only the changes, so the cost does not grow with the image. */
export function* computeLocalChanges(
  brokerId: BrokerId,
  base: Image,
  view: Image,
  changes: ImageChanges,
): Steps<LocalChanges> {
  const leaders: LocalPartition[] = []
  const followers: LocalPartition[] = []
  const deletes: LocalChanges['deletes'][number][] = []
  for (const [topicId, partitions] of changes.partitions) {
    const before = base.topicsById.get(topicId)
    const after = view.topicsById.get(topicId)
    if (after === undefined) continue
    for (const partition of partitions) {
      yield
      const old = before?.partitions[partition]
      const image = after.partitions[partition]
      if (image === undefined) continue
      if (image.replicas.includes(brokerId)) {
        const local = { topicId, topicName: after.name, image }
        if (image.leader === brokerId) leaders.push(local)
        else followers.push(local)
      } else if (old?.replicas.includes(brokerId) === true) {
        deletes.push({ topicId, topicName: after.name, partition })
      }
    }
  }
  for (const [topicId, topic] of changes.removedTopics) {
    for (const { partition, replicas } of topic.partitions) {
      yield
      if (replicas.includes(brokerId)) deletes.push({ topicId, topicName: topic.name, partition })
    }
  }
  const deletions = []
  for (const key of changes.deletions) {
    yield
    const deletion = view.deletions.get(key)
    if (deletion?.brokerId === brokerId && deletion.state === 'started') deletions.push(deletion)
  }
  return { leaders, followers, deletes, deletions }
}
