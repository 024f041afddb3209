import type { TopicMetadata } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'

/** Returns the specified partition after checking that it exists, or all partitions in order. */
export function selectPartitionIds(
  topic: TopicMetadata,
  requestedPartition: number | undefined,
): number[] {
  const { length } = topic.partitions
  if (requestedPartition === undefined) return Array.from({ length }, (_, index) => index)
  if (requestedPartition < length) return [requestedPartition]
  throw new UsageError(
    `${topic.name} has partitions 0 to ${length - 1}, not ${requestedPartition}.`,
  )
}
