import { apis } from '@trimaran/protocol'
import type { KafkaConnection } from './network/connection.ts'
import type { AssignedPartition } from './partition-name.ts'

export interface ListedOffset extends AssignedPartition {
  readonly errorCode: number
  /** −1 if no record is at or after the timestamp. */
  readonly offset: number
}

export interface ListOffsetsOptions {
  /** With `latest`, returns the last stable offset instead of the high watermark. */
  readonly readCommitted?: boolean
  /** How long the broker may take for the lookup. */
  readonly timeoutMs?: number
  /** How long the client waits. The default is the request timeout of the connection. */
  readonly responseTimeoutMs?: number
}

/**
 * Sends one ListOffsets request to one leader, for callers that must not wait for a failover.
 * `listOffsets` also finds the leaders and retries.
 */
export async function requestOffsets(
  leader: KafkaConnection,
  partitions: readonly (AssignedPartition & { readonly currentLeaderEpoch?: number })[],
  timestamp: number,
  { readCommitted = false, timeoutMs = 10_000, responseTimeoutMs }: ListOffsetsOptions = {},
): Promise<ListedOffset[]> {
  const topics = [...Map.groupBy(partitions, each => each.topic)].map(([name, group]) => ({
    name,
    partitions: group.map(({ partition, currentLeaderEpoch = -1 }) => ({
      partitionIndex: partition,
      currentLeaderEpoch,
      timestamp,
    })),
  }))
  const request = { replicaId: -1, isolationLevel: readCommitted ? 1 : 0, topics, timeoutMs }
  const response = await leader.request(apis.listOffsets, request, responseTimeoutMs)
  return response.topics.flatMap(topic =>
    topic.partitions.map(({ partitionIndex: partition, errorCode, offset }) => ({
      topic: topic.name,
      partition,
      errorCode,
      offset,
    })),
  )
}
