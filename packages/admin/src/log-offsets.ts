import {
  listOffsets,
  partitionName,
  type AssignedPartition,
  type ClusterClient,
} from '@trimaran/client'
import { nameOf } from '@trimaran/client/partition-name'
import { byTopic } from './partitions.ts'

/** Each topic takes two requests. So many topics are asked for together, which a broker answers without delay. */
const topicsAtOnce = 32

/** Looks up the offsets for a time, by `topic-partition`; −1 where no record is that young. It waits for leaders. */
export async function logOffsets(
  client: ClusterClient,
  wanted: readonly AssignedPartition[],
  timestamp: number,
): Promise<ReadonlyMap<string, number>> {
  const found = new Map<string, number>()
  const topics = byTopic(wanted, ({ partition }) => partition)
  for (let at = 0; at < topics.length; at += topicsAtOnce) {
    await Promise.all(
      topics.slice(at, at + topicsAtOnce).map(async ({ name, partitions }) => {
        const offsets = await listOffsets(client, name, [...new Set(partitions)], timestamp)
        for (const [partition, offset] of offsets) found.set(partitionName(name, partition), offset)
      }),
    )
  }
  return found
}

/** Works like `logOffsets`, but leaves out the partitions that have no leader now. */
export async function logOffsetsOfLed(
  client: ClusterClient,
  wanted: readonly AssignedPartition[],
  timestamp: number,
): Promise<ReadonlyMap<string, number>> {
  const { topics } = await client.metadata([...new Set(wanted.map(({ topic }) => topic))])
  const led = new Set(
    topics.flatMap(({ name, partitions }) =>
      partitions
        .filter(({ leaderId }) => leaderId >= 0)
        .map(({ partitionIndex }) => partitionName(name ?? '', partitionIndex)),
    ),
  )
  return logOffsets(
    client,
    wanted.filter(each => led.has(nameOf(each))),
    timestamp,
  )
}
