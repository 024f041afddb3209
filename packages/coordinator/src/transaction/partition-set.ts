import type { TransactionPartition } from './requests.ts'

/**
 * Partitions by topic. Sets are immutable, so the committed state and the next state can share
 * structure.
 */
export type PartitionSet = ReadonlyMap<string, ReadonlySet<number>>

export const noPartitions: PartitionSet = new Map()

export const hasPartition = (
  set: PartitionSet,
  { topic, partition }: TransactionPartition,
): boolean => set.get(topic)?.has(partition) === true

export function withPartitions(
  set: PartitionSet,
  added: Iterable<TransactionPartition>,
): PartitionSet {
  const changed = new Map<string, Set<number>>()
  for (const { topic, partition } of added) {
    changed.set(topic, (changed.get(topic) ?? new Set(set.get(topic))).add(partition))
  }
  return new Map([...set, ...changed])
}

export const listPartitions = (set: PartitionSet): TransactionPartition[] =>
  [...set].flatMap(([topic, partitions]) =>
    Array.from(partitions, partition => ({ topic, partition })),
  )

/**
 * Estimates the encoded size: per topic, its name, up to 6 bytes for lengths and tags, and 4 bytes
 * per partition.
 */
export function estimateStoredBytes(set: PartitionSet): number {
  let bytes = 0
  for (const [topic, partitions] of set) bytes += topic.length + 6 + 4 * partitions.size
  return bytes
}
