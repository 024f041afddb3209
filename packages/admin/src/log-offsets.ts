import {
  listOffsets,
  partitionName,
  type AssignedPartition,
  type ClusterClient,
} from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { groupByTopic, fetchLeaders } from './partitions.ts'

/** Each topic takes two requests. A broker handles this many topics concurrently without delay. */
const concurrentTopicsMax = 32

/**
 * Looks up offsets by timestamp, keyed by `topic-partition`. The offset is -1 if no record is that
 * recent. Waits for leaders to be elected.
 */
export async function logOffsets(
  client: ClusterClient,
  requested: readonly AssignedPartition[],
  timestamp: number,
): Promise<ReadonlyMap<string, number>> {
  const found = new Map<string, number>()
  const topics = groupByTopic(requested, ({ partition }) => partition)
  for (let index = 0; index < topics.length; index += concurrentTopicsMax) {
    await Promise.all(
      topics.slice(index, index + concurrentTopicsMax).map(async ({ name, partitions }) => {
        const offsets = await listOffsets(client, name, [...new Set(partitions)], timestamp)
        for (const [partition, offset] of offsets) found.set(partitionName(name, partition), offset)
      }),
    )
  }
  return found
}

/** Like `logOffsets`, but skips partitions that currently have no leader. */
export async function logOffsetsSkippingOffline(
  client: ClusterClient,
  requested: readonly AssignedPartition[],
  timestamp: number,
): Promise<ReadonlyMap<string, number>> {
  const leaders = await fetchLeaders(client, requested)
  const online = requested.filter(each => (leaders.get(toPartitionName(each)) ?? -1) >= 0)
  return logOffsets(client, online, timestamp)
}
