/** Looks up offsets of a topic's partitions at their leaders. */
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts'
import { ClientError, ConnectionError } from '../errors.ts'
import { requestOffsets } from '../list-offsets.ts'
import { formatKafkaError } from '../outcome.ts'

/** The `listOffsets` timestamp for the log start offset. */
export const earliest = -2
/** The `listOffsets` timestamp for the end offset. */
export const latest = -1

/** The leader could not read its disk or tiered storage. */
const isStorageFailure = (errorCode: number): boolean =>
  errorCode === errorCodes.KAFKA_STORAGE_ERROR || errorCode === errorCodes.REQUEST_TIMED_OUT

/** Looks up offsets by timestamp, which may be `earliest` or `latest`, at the partition leaders. */
export async function listOffsets(
  client: ClusterClient,
  topic: string,
  partitions: readonly number[],
  timestamp: number,
  readCommitted = false,
): Promise<Map<number, number>> {
  const found = new Map<number, number>()
  await client.retry(async () => {
    const metadata = await client.topic(topic)
    for (const [leaderId, group] of byLeader(
      metadata,
      partitions.filter(partition => !found.has(partition)),
    )) {
      const leader = await client.broker(leaderId)
      const requested = group.map(partition => ({ topic, partition }))
      const results = await requestOffsets(leader, requested, timestamp, { readCommitted })
      for (const { partition, errorCode, offset } of results) {
        if (errorCode === errorCodes.NONE) found.set(partition, offset)
        else if (isStorageFailure(errorCode))
          throw new ConnectionError(
            `the offset lookup in ${topic}-${partition} failed with ${errorInfo(errorCode).name}`,
          )
        else if (!errorInfo(errorCode).retriable)
          throw new ClientError(
            `${topic}-${partition}: ${formatKafkaError(errorCode, null, { topic })}`,
            { kind: 'refused' },
            { errorCode, topic },
          )
      }
    }
    const missing = partitions.find(partition => !found.has(partition))
    if (missing !== undefined)
      throw new ConnectionError(`no leader is available for ${topic}-${missing}`)
  })
  return found
}

/** Groups partitions by leader, omitting those without one. */
export function byLeader(
  metadata: TopicMetadata,
  partitions: readonly number[],
): Map<number, number[]> {
  const wanted = new Set(partitions)
  const groups = new Map<number, number[]>()
  for (const partition of metadata.partitions) {
    if (!wanted.has(partition.partitionIndex) || partition.leaderId < 0) continue
    const group = groups.get(partition.leaderId)
    if (group === undefined) groups.set(partition.leaderId, [partition.partitionIndex])
    else group.push(partition.partitionIndex)
  }
  return groups
}
