import type { Steps } from '@trimaran/common'

/**
 * Returns the keys that occur more than once, with one step per item. Kafka rejects these items and
 * serves the rest of the request.
 */
export function* findDuplicateKeys<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): Steps<ReadonlySet<Key>> {
  const seen = new Set<Key>()
  const duplicates = new Set<Key>()
  for (const item of items) {
    const key = keyOf(item)
    if (seen.has(key)) duplicates.add(key)
    else seen.add(key)
    yield
  }
  return duplicates
}

/** Limits the results of duplicate items, so that a small request cannot cause a huge response. */
export class DuplicateBudget {
  readonly #seen = new Set<string>()
  #remainingBytes = 64 * 1024

  /** The first occurrence of a key is always allowed. */
  allows(key: string): boolean {
    return this.#remainingBytes > 0 || !this.#seen.has(key)
  }

  /** Records a result, and charges its approximate size if it is a duplicate. */
  record(key: string, estimateBytes: () => number): void {
    if (this.#seen.has(key)) this.#remainingBytes -= estimateBytes()
    else this.#seen.add(key)
  }
}

/** Groups a request's partitions by topic, removing duplicates. */
export function* partitionsByTopic(
  topics: Iterable<readonly [name: string, partitions: readonly number[]]>,
): Steps<ReadonlyMap<string, ReadonlySet<number>>> {
  const requested = new Map<string, Set<number>>()
  for (const [name, partitions] of topics) {
    const topicItems = requested.get(name) ?? new Set()
    requested.set(name, topicItems)
    for (const partition of partitions) topicItems.add(partition)
    yield
  }
  return requested
}
