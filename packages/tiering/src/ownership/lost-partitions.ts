/** Adds the partitions that were created after the metadata that `quorum recover` started from. */
import type { TopicId } from '@trimaran/common'
import {
  encodeRecords,
  recoveryEpochMargin,
  isCordoned,
  type RemoteLog,
  targetReplicationFactor,
} from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { requireAccepted, brokerIdentity } from './tier-updates.ts'

/**
 * Extends a topic so that it has a partition for each of the logs. Otherwise an operator would add
 * them again as empty ones, and `trimaran tier take-over` would then delete their records.
 */
export async function addLostPartitions(
  context: TierContext,
  tierId: string,
  topicId: TopicId,
  logs: readonly RemoteLog[],
): Promise<void> {
  const image = context.image()
  const topic = image.topicsById.get(topicId)
  const partitionCount = Math.max(...logs.map(({ partition }) => partition + 1))
  const [firstPartition] = topic?.partitions ?? []
  if (
    topic === undefined ||
    firstPartition === undefined ||
    partitionCount <= topic.partitions.length
  )
    return
  const brokerCount = [...image.brokers.keys()].filter(id => !isCordoned(image, id)).length
  const extended = {
    topicId,
    name: topic.name,
    partitionCount,
    replicationFactor: Math.max(1, Math.min(targetReplicationFactor(firstPartition), brokerCount)),
    leaderEpoch:
      Math.max(...logs.map(({ epochs }) => epochs.at(-1)?.epoch ?? 0)) + recoveryEpochMargin,
    configs: [],
  }
  const request = {
    ...brokerIdentity(context),
    tierId,
    records: encodeRecords([]),
    topics: [extended],
  }
  requireAccepted(
    await context.controller.request('restoreMetadata', request),
    `add partitions to topic ${topic.name}`,
  )
  context.logEvent('warn', 'added partitions that end at their last upload', {
    topic: topic.name,
    partitionCount,
    hint: 'check the partition count, and look for their later records with `trimaran strays list`',
  })
}
