import type { TopicId } from '../cluster/ids.ts'

/** A map keyed by topic id and partition. Lookups do not build or hash a composite key. */
export class TopicPartitionMap<Value> {
  readonly #byTopic = new Map<TopicId, Map<number, Value>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(topicId: TopicId, partition: number): Value | undefined {
    return this.#byTopic.get(topicId)?.get(partition)
  }

  set(topicId: TopicId, partition: number, value: Value): void {
    let partitions = this.#byTopic.get(topicId)
    if (partitions === undefined) {
      partitions = new Map()
      this.#byTopic.set(topicId, partitions)
    }
    if (!partitions.has(partition)) this.#size++
    partitions.set(partition, value)
  }

  delete(topicId: TopicId, partition: number): boolean {
    const partitions = this.#byTopic.get(topicId)
    if (partitions?.delete(partition) !== true) return false
    this.#size--
    if (partitions.size === 0) this.#byTopic.delete(topicId)
    return true
  }

  valuesOfTopic(topicId: TopicId): Iterable<Value> {
    return this.#byTopic.get(topicId)?.values() ?? []
  }

  *values(): Generator<Value> {
    for (const partitions of this.#byTopic.values()) yield* partitions.values()
  }

  clear(): void {
    this.#byTopic.clear()
    this.#size = 0
  }
}
