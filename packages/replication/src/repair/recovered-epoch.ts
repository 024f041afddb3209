import { ClusterError, noEpoch, type TopicId } from '@trimaran/common'
import type { BrokerLogs } from '@trimaran/log'
import type { PartitionImage } from '@trimaran/metadata'

/**
 * Closes a recovered log as corrupt if its last batch has a leader epoch that never existed. Only
 * the metadata can reveal that. As leader the replica could not append, and as follower it would
 * discard its log and report the records as lost.
 */
export function checkRecoveredEpoch(
  logs: Pick<BrokerLogs, 'log' | 'closeCorruptLog'>,
  topicId: TopicId,
  { partition, leaderEpoch }: PartitionImage,
): void {
  const log = logs.log(topicId, partition)
  const epoch = log?.fileState?.epochs.unconfirmedEpoch ?? noEpoch
  if (log === undefined || epoch <= leaderEpoch) return
  const problem = `the last batch has leader epoch ${epoch}, but the partition is in epoch ${leaderEpoch}`
  const error = new ClusterError('CORRUPT', `${log.directory}: ${problem}`)
  logs.closeCorruptLog(topicId, partition, error)
}
