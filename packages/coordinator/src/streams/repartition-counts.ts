/**
 * Derives the partition counts of repartition topics. The result depends on the order in which the
 * subtopologies are visited. This is Kafka's order, because the topics may have been created there.
 */
import { javaHashCode } from '../partition-for.ts'
import type { Subtopology } from './topology.ts'

/** The iteration order of a Java `HashMap` with the subtopology IDs as its keys. */
export function inKafkaOrder(subtopologies: readonly Subtopology[]): Subtopology[] {
  let bucketCount = 16
  while (subtopologies.length > 0.75 * bucketCount) bucketCount *= 2
  const bucketOf = ({ subtopologyId }: Subtopology) => {
    const hash = javaHashCode(subtopologyId)
    return (hash ^ (hash >>> 16)) & (bucketCount - 1)
  }
  return subtopologies
    .map(subtopology => ({ subtopology, bucket: bucketOf(subtopology) }))
    .sort((a, b) => a.bucket - b.bucket)
    .map(({ subtopology }) => subtopology)
}

/**
 * A topic without a fixed count gets the highest count known among the inputs of its first writer.
 * Returns an error message if a count cannot be derived, which does not depend on `sourceCount`.
 */
export function repartitionCounts(
  ordered: readonly Subtopology[],
  sourceCount: (name: string) => number,
): Map<string, number> | string {
  const counts = new Map<string, number>()
  const readers = new Map<string, number[]>()
  // For each subtopology: the highest count among its inputs, or 0.
  const inputCounts = ordered.map(({ sourceTopics }) =>
    sourceTopics.reduce((max, name) => Math.max(max, sourceCount(name)), 0),
  )
  const isDue = Uint8Array.from(inputCounts, count => Number(count > 0))
  const decide = (name: string, count: number) => {
    counts.set(name, count)
    for (const index of readers.get(name) ?? []) {
      if (inputCounts[index] === 0) isDue[index] = 1
      inputCounts[index] = Math.max(inputCounts[index] ?? 0, count)
    }
  }
  for (const [index, { repartitionSourceTopics }] of ordered.entries())
    for (const { name } of repartitionSourceTopics)
      readers
        .set(name, readers.get(name) ?? [])
        .get(name)
        ?.push(index)
  for (const { name, partitions } of ordered.flatMap(each => each.repartitionSourceTopics))
    if (partitions > 0 && !counts.has(name)) decide(name, partitions)
  // Equivalent to repeated passes over all subtopologies, but skips those with nothing to decide.
  for (let index = isDue.indexOf(1); index >= 0; index = nextDue(isDue, index)) {
    isDue[index] = 0
    for (const name of ordered[index]?.repartitionSinkTopics ?? [])
      if (!counts.has(name)) decide(name, inputCounts[index] ?? 0)
  }
  const prefix = 'Failed to compute number of partitions for all repartition topics'
  if (ordered.some(each => each.repartitionSinkTopics.some(name => !counts.has(name))))
    return `${prefix}. There may be loops in the topology that cannot be resolved.`
  return [...readers.keys()].every(name => counts.has(name))
    ? counts
    : `${prefix}, because a repartition source topic is never used as a sink topic.`
}

function nextDue(isDue: Uint8Array, index: number): number {
  const next = isDue.indexOf(1, index)
  return next >= 0 ? next : isDue.indexOf(1)
}
