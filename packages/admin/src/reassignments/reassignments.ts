import { apis } from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { adminTimeoutMs, responseTimeoutMs, retryUnlessSuccess } from '../client.ts'
import { groupByTopic, type PartitionOutcome } from '../partitions.ts'

export interface ActiveReassignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  readonly adding: readonly number[]
  readonly removing: readonly number[]
}

/** Returns the replicas that a partition had before its reassignment. */
export const originalReplicas = ({ replicas, adding }: ActiveReassignment): number[] =>
  replicas.filter(id => !adding.includes(id))

/** Returns the replicas that a partition will have after its reassignment. */
export const targetReplicas = ({ replicas, removing }: ActiveReassignment): number[] =>
  replicas.filter(id => !removing.includes(id))

/**
 * Lists the reassignments in progress, keyed by `topic-partition`. If `requested` is null, all
 * topics are included.
 */
export async function listReassignments(
  client: ClusterClient,
  requested: readonly AssignedPartition[] | null,
  check = retryUnlessSuccess,
): Promise<ReadonlyMap<string, ActiveReassignment>> {
  const groups = requested === null ? null : groupByTopic(requested, ({ partition }) => partition)
  const topics = groups?.map(({ name, partitions }) => ({ name, partitionIndexes: partitions }))
  const request = { timeoutMs: adminTimeoutMs, topics: topics ?? null }
  const listed = await client.retry(async () => {
    const response = await client.request(apis.listPartitionReassignments, request)
    check(response)
    return response
  })
  const reassignments = listed.topics.flatMap(({ name, partitions: each }) =>
    each.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
      topic: name,
      partition: partitionIndex,
      replicas,
      adding: addingReplicas,
      removing: removingReplicas,
    })),
  )
  return new Map(reassignments.map(each => [toPartitionName(each), each]))
}

/** Starts reassignments, and cancels those of partitions whose `replicas` are null. */
export async function alterReassignments(
  client: ClusterClient,
  partitions: readonly (AssignedPartition & { readonly replicas: readonly number[] | null })[],
  options: { readonly disallowReplicationFactorChange?: boolean } = {},
): Promise<readonly PartitionOutcome[]> {
  const topics = groupByTopic(partitions, ({ partition, replicas }) => ({
    partitionIndex: partition,
    replicas,
  }))
  const allowReplicationFactorChange = options.disallowReplicationFactorChange !== true
  const request = { timeoutMs: adminTimeoutMs, allowReplicationFactorChange, topics }
  // The request can be repeated, since it does not depend on the current state.
  return client.retry(async () => {
    const response = await client.request(
      apis.alterPartitionReassignments,
      request,
      responseTimeoutMs,
    )
    retryUnlessSuccess(response)
    return response.responses.flatMap(topic =>
      topic.partitions.map(each => ({
        ...each,
        topic: topic.name,
        partition: each.partitionIndex,
      })),
    )
  })
}
