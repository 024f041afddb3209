import { partitionKey } from '@trimaran/common'
import type { Partition } from './partition.ts'
import type { IncompleteReplica, LogDirDescription } from './types.ts'

/** Lists the replicas for DescribeLogDirs. Missing records are reported as offset lag. */
export function logDirReplicas(
  hosted: Iterable<Partition>,
  incomplete: readonly IncompleteReplica[],
): LogDirDescription['replicas'] {
  const byKey = new Map<string, LogDirDescription['replicas'][number]>()
  const add = (replica: Partition | IncompleteReplica, offsetLag: number): void => {
    const { topicId, topicName, partition, sizeBytes } = replica
    const described = { topicId, topicName, partition, sizeBytes, offsetLag }
    byKey.set(partitionKey(topicId, partition), described)
  }
  for (const replica of hosted) add(replica, replica.lag)
  for (const replica of incomplete) add(replica, replica.missingCount)
  return [...byKey.values()]
}
