import { type ClusterClient, listOffsets } from '@trimaran/client'
import type { Settings } from './cli-cluster.ts'

/** Broker configs that make uploads and local retention run within a second. */
export const fastTieringSettings: Settings = {
  'remote.log.manager.task.interval.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.segment.delete.delay.ms': '100',
}

/** Configs of a topic that deletes its local segments as soon as they are uploaded. */
export const tieredTopicConfigs = (segmentBytes: number): Settings => ({
  'remote.storage.enable': 'true',
  'segment.bytes': String(segmentBytes),
  'local.retention.bytes': '1',
})

const timestamps = { end: -1, start: -2, localStart: -4, lastTiered: -5 }

/** Returns one offset per partition, in partition order. */
export async function readOffsets(
  client: ClusterClient,
  topic: string,
  which: keyof typeof timestamps,
): Promise<number[]> {
  const partitions = [...(await client.topic(topic)).partitions.keys()]
  const offsets = await listOffsets(client, topic, partitions, timestamps[which])
  return partitions.map(partition => offsets.get(partition) ?? NaN)
}
