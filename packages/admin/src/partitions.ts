/** Helpers for lists of partitions, and the requests that describe them and elect their leaders. */
import { apis, type IncomingResponseOf } from '@trimaran/protocol'
import {
  partitionName,
  type ClusterClient,
  type AssignedPartition,
  type TopicMetadata,
} from '@trimaran/client'
import { adminTimeoutMs, type ResponseStatus } from './client.ts'

export interface PartitionOutcome extends AssignedPartition, ResponseStatus {}

export const comparePartitions = (a: AssignedPartition, b: AssignedPartition): number =>
  (a.topic < b.topic ? -1 : Number(a.topic > b.topic)) || a.partition - b.partition

/** Parses `topic-partition`. */
export function parsePartitionName(name: string): AssignedPartition {
  const index = name.lastIndexOf('-')
  return { topic: name.slice(0, index), partition: Number(name.slice(index + 1)) }
}

/** Groups partitions by topic, as the protocol lists them. */
export const groupByTopic = <T extends AssignedPartition, R>(
  partitions: readonly T[],
  entryOf: (partition: T) => R,
): { name: string; partitions: R[] }[] =>
  [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, group]) => ({
    name,
    partitions: group.map(entryOf),
  }))

/** Lists the partitions of the topics, sorted by index within each topic. */
export const partitionsOfTopics = (topics: readonly TopicMetadata[]): AssignedPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions
      .map(each => ({ topic: name ?? '', partition: each.partitionIndex }))
      .toSorted(comparePartitions),
  )

/**
 * Returns the leader of every partition in the topics of `requested`, keyed by `topic-partition`.
 * The id is −1 for a partition without a leader.
 */
export async function fetchLeaders(
  client: ClusterClient,
  requested: readonly AssignedPartition[],
): Promise<ReadonlyMap<string, number>> {
  const { topics } = await client.metadata([...new Set(requested.map(({ topic }) => topic))])
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(each => [partitionName(name ?? '', each.partitionIndex), each.leaderId]),
    ),
  )
}

/**
 * Elects leaders for the given partitions, or for all partitions that need an election if
 * `requested` is null.
 */
export async function electLeaders(
  client: ClusterClient,
  isUnclean: boolean,
  requested: readonly AssignedPartition[] | null,
): Promise<ResponseStatus & { readonly outcomes: PartitionOutcome[] }> {
  const topics = requested === null ? null : groupByTopic(requested, ({ partition }) => partition)
  const topicPartitions =
    topics?.map(({ name, partitions }) => ({ topic: name, partitions })) ?? null
  const request = { electionType: isUnclean ? 1 : 0, topicPartitions, timeoutMs: adminTimeoutMs }
  const response = await client.administer(apis.electLeaders, request, ({ errorCode }) => [
    errorCode,
  ])
  const outcomes = response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(each => ({ ...each, topic, partition: each.partitionId })),
  )
  return { errorCode: response.errorCode, outcomes }
}

type Page = IncomingResponseOf<typeof apis.describeTopicPartitions>
type DescribedPartition = Page['topics'][number]['partitions'][number]
/** Kafka's default limit on partitions per response. */
const partitionsPerPage = 2000

/** Looks up partitions with their eligible leader replicas (KIP-966), by `topic-partition`. */
export async function describePartitions(
  broker: Pick<ClusterClient, 'request'>,
  names: readonly string[],
  timeoutMs?: number,
): Promise<ReadonlyMap<string, DescribedPartition>> {
  const found = new Map<string, DescribedPartition>()
  let cursor: Page['nextCursor'] = null
  do {
    // Topics before the cursor have already been returned.
    const from = cursor?.topicName ?? ''
    const topics = names.filter(name => name >= from).map(name => ({ name }))
    const request = { topics, responsePartitionLimit: partitionsPerPage, cursor }
    const page: Page = await broker.request(apis.describeTopicPartitions, request, timeoutMs)
    for (const { name, partitions } of page.topics)
      for (const each of partitions) found.set(partitionName(name ?? '', each.partitionIndex), each)
    cursor = page.nextCursor
  } while (cursor !== null)
  return found
}
