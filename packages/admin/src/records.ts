import { byLeader, formatKafkaError, RetriableError, type ClusterClient } from '@trimaran/client'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { adminTimeoutMs, responseTimeoutMs } from './client.ts'

export interface DeletionResult {
  readonly errorCode: number
  /** The new log start offset, if the deletion succeeded. */
  readonly lowWatermark: number
}

/** Deletes the records before an offset of each partition, and retries during leader changes. */
export async function deleteRecordsBefore(
  client: ClusterClient,
  name: string,
  offsets: ReadonlyMap<number, number>,
): Promise<ReadonlyMap<number, DeletionResult>> {
  const noLeader = { errorCode: errorCodes.LEADER_NOT_AVAILABLE, lowWatermark: -1 }
  const results = new Map<number, DeletionResult>(
    [...offsets.keys()].map(partition => [partition, noLeader]),
  )
  const pendingPartitions = (): number[] =>
    [...results]
      .filter(([, { errorCode }]) => errorInfo(errorCode).retriable)
      .map(([partition]) => partition)
  const attempt = async (): Promise<void> => {
    for (const [leaderId, group] of byLeader(await client.topic(name), pendingPartitions())) {
      const partitions = group.map(each => ({
        partitionIndex: each,
        offset: offsets.get(each) ?? 0,
      }))
      const request = { topics: [{ name, partitions }], timeoutMs: adminTimeoutMs }
      const leader = await client.broker(leaderId)
      const response = await leader.request(apis.deleteRecords, request, responseTimeoutMs)
      for (const each of response.topics[0]?.partitions ?? [])
        results.set(each.partitionIndex, each)
    }
    if (pendingPartitions().length > 0)
      throw new RetriableError(formatKafkaError(errorCodes.LEADER_NOT_AVAILABLE), true)
  }
  await client.retry(attempt).catch((error: unknown) => {
    // The error codes identify the partitions that timed out.
    if (!(error instanceof RetriableError)) throw error
  })
  return results
}
