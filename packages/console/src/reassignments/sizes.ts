/** Fetches replica sizes and free disk space, to estimate how much a reassignment has to copy. */
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import type { RequestRound } from '@trimaran/admin/request-round'
import { toPartitionName, type AssignedPartition } from '@trimaran/client/partition-name'
import { ResponseError } from '@trimaran/admin/client'
import { currentReplicas } from '../node-sample.ts'

export interface NodeSizes {
  readonly freeBytes: number | null
  readonly bytesByPartition: ReadonlyMap<string, number>
}

/** Omits nodes that are unresponsive or that deny the user DescribeLogDirs. */
export type Sizes = ReadonlyMap<number, NodeSizes>

export async function fetchReplicaSizes(
  round: RequestRound,
  nodeIds: readonly number[],
  partitions: readonly AssignedPartition[],
): Promise<Sizes> {
  const sizes = new Map<number, NodeSizes>()
  const queryNode = async (nodeId: number): Promise<void> => {
    const directories = await round.request(nodeId, node => describeLogDirs(node, partitions))
    if (directories === null || directories.length === 0) return
    const replicas = currentReplicas(directories)
    const free = directories.flatMap(each => each.freeBytes ?? [])
    sizes.set(nodeId, {
      freeBytes: free.length === 0 ? null : free.reduce((sum, each) => sum + each),
      bytesByPartition: new Map(replicas.map(each => [toPartitionName(each), each.sizeBytes])),
    })
  }
  await Promise.all(nodeIds.map(nodeId => queryNode(nodeId).catch(ignoreResponseError)))
  return sizes
}

function ignoreResponseError(error: unknown): void {
  if (!(error instanceof ResponseError)) throw error
}

/** Returns the largest known size among these replicas. */
export function largestReplicaBytes(
  sizes: Sizes,
  assigned: AssignedPartition,
  nodeIds: readonly number[],
) {
  const known = nodeIds.flatMap(
    id => sizes.get(id)?.bytesByPartition.get(toPartitionName(assigned)) ?? [],
  )
  return known.length === 0 ? null : Math.max(...known)
}
