import { UsageError } from '@trimaran/common/tool'
import { apis, type OutgoingRequestOf } from '@trimaran/protocol'
import type { ClusterClient } from '@trimaran/client'
import { adminTimeoutMs, responseTimeoutMs, type ResponseStatus } from './client.ts'

interface NewTopic {
  readonly name: string
  /**
   * If omitted, the partition count and replication factor come from the assignment or the cluster
   * defaults.
   */
  readonly partitions?: number | undefined
  readonly replicationFactor?: number | undefined
  readonly assignments?: ReturnType<typeof parseAssignment>
  readonly configs?: readonly (readonly [key: string, value: string])[]
}

const toErrorCodes = (items: readonly ResponseStatus[]): number[] =>
  items.map(each => each.errorCode)

export async function createTopics(
  client: ClusterClient,
  newTopics: readonly NewTopic[],
  { validateOnly = false } = {},
) {
  const topics = newTopics.map(topic => ({
    name: topic.name,
    numPartitions: topic.partitions ?? -1,
    replicationFactor: topic.replicationFactor ?? -1,
    assignments: topic.assignments ?? [],
    configs: topic.configs?.map(([name, value]) => ({ name, value })) ?? [],
  }))
  const request = { topics, timeoutMs: adminTimeoutMs, validateOnly }
  const response = await client.administer(
    apis.createTopics,
    request,
    each => toErrorCodes(each.topics),
    responseTimeoutMs,
  )
  return response.topics
}

export async function createPartitions(
  client: ClusterClient,
  topics: OutgoingRequestOf<typeof apis.createPartitions>['topics'],
  { validateOnly = false } = {},
) {
  const request = { topics, timeoutMs: adminTimeoutMs, validateOnly }
  const response = await client.administer(apis.createPartitions, request, each =>
    toErrorCodes(each.results),
  )
  return response.results
}

/** Parses `1:2,2:3`, which names the brokers of partition 0, of partition 1 and so on. */
export const parseAssignment = (text: string | undefined) =>
  (text?.split(',') ?? []).map((part, partitionIndex) => {
    const brokerIds = part.split(':').map(id => (id.trim() === '' ? Number.NaN : Number(id)))
    if (brokerIds.every(id => Number.isInteger(id) && id >= 0)) return { partitionIndex, brokerIds }
    throw new UsageError(
      `--replica-assignment expects a list such as 1:2:3,2:3:1 (the brokers of partition 0, of partition 1, …), not "${part}".`,
    )
  })
