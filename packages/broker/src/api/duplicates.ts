/**
 * Returns the items that occur more than once. Kafka rejects these and serves the rest of the
 * request.
 */
export function duplicatesOf<T>(items: Iterable<T>): ReadonlySet<T> {
  const seen = new Set<T>()
  const twice = new Set<T>()
  for (const item of items) (seen.has(item) ? twice : seen).add(item)
  return twice
}

/** Groups a request's partitions by topic, removing duplicates. */
export function partitionsByTopic(
  topics: Iterable<readonly [name: string, partitions: readonly number[]]>,
): ReadonlyMap<string, ReadonlySet<number>> {
  const requested = new Map<string, Set<number>>()
  for (const [name, partitions] of topics) {
    const ofTopic = requested.get(name) ?? new Set()
    requested.set(name, ofTopic)
    for (const partition of partitions) ofTopic.add(partition)
  }
  return requested
}
