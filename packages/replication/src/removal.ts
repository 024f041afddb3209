/**
 * Removes the logs of replicas that are no longer assigned to this broker. To quarantine a log is
 * to keep it in a `…-stray` directory, from which an operator can restore its records.
 */
import type { BrokerId, TopicId } from '@trimaran/common'
import type { BrokerLogs, LogDirs, StrayReason } from '@trimaran/log'
import { deletionKey, type Image } from '@trimaran/metadata'
import type { Partition } from './partition.ts'

interface RemovalContext {
  readonly image: Image
  readonly brokerId: BrokerId
  readonly jbod?: Pick<LogDirs, 'removalOf'> | null
}

/**
 * Decides whether to delete or quarantine a log that the metadata does not assign to this broker.
 * It may be the last copy, so it is deleted only if its topic was deleted or the other replicas are
 * known to have its records. `replica` is absent if the log has not been used since startup.
 */
export function removalAction(
  { image, brokerId, jbod }: RemovalContext,
  topicId: TopicId,
  replica?: Partition,
): 'delete' | StrayReason {
  if (image.deletions.has(deletionKey(topicId, brokerId))) return 'delete'
  const topic = image.topicsById.get(topicId)
  // The log's directory may have been offline when the replica was removed.
  if (topic === undefined) return jbod?.removalOf(topicId) ?? 'unknownTopic'
  if (replica === undefined || topic.partitions[replica.partition]?.recovering !== false)
    return 'moved'
  if (hasLastCopyOfPrefix(replica, topic.partitions[replica.partition]?.replicas ?? []))
    return 'moved'
  const { isr, addingReplicas } = replica.image
  const isRedundant =
    replica.following?.matchesLeaderLog ??
    (isr.includes(brokerId) || addingReplicas.includes(brokerId))
  return isRedundant || replica.sizeBytes === 0 ? 'delete' : 'moved'
}

/** Deletes or quarantines a log. A corrupt log, which is not open, is always quarantined. */
export function removeLog(
  logs: BrokerLogs,
  topicId: TopicId,
  partition: number,
  action: 'delete' | StrayReason,
): void {
  if (action !== 'delete') logs.quarantine(topicId, partition, action)
  else if (logs.log(topicId, partition)) logs.delete(topicId, partition)
  else logs.quarantine(topicId, partition)
}

/**
 * True if this replica may have the only copy of the partition's oldest records, because the
 * `remaining` replicas lack them after their segment files were deleted manually.
 */
export function hasLastCopyOfPrefix(replica: Partition, remaining: readonly BrokerId[]): boolean {
  // Only a leader knows the followers' log start offsets. The replica with the oldest records
  // usually leads, but not if its disk is full or hung, so a follower relies on its last
  // comparison.
  const { leading, mayHaveLastCopyOfPrefix } = replica
  if (!leading) return mayHaveLastCopyOfPrefix
  const others = leading.followerProgress.filter(each => remaining.includes(each.brokerId))
  return (
    others.some(
      each => each.hasMissingPrefix || (each.logStartOffset < 0 && mayHaveLastCopyOfPrefix),
    ) &&
    !others.some(
      each => each.logStartOffset >= 0 && each.logStartOffset <= replica.log.logStartOffset,
    )
  )
}
