import { must } from '@trimaran/common'
import type { RecordProducer } from '../shard/stored-state.ts'
import type { CommittedOffset } from './records.ts'

export interface OffsetKey {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
}

export interface PendingOffset extends OffsetKey {
  readonly producerId: number
  readonly value: CommittedOffset
  /** True if a later record for the same key has taken effect, so this one never will. */
  isSuperseded: boolean
}

/**
 * Maps topic → partition → offsets, one per producer, in log order. No inner collection is empty.
 */
export type GroupPendingOffsets = ReadonlyMap<string, ReadonlyMap<number, readonly PendingOffset[]>>

interface OpenTransaction {
  producerEpoch: number
  readonly offsets: Set<PendingOffset>
}

const none: GroupPendingOffsets = new Map()

/**
 * Offsets of transactions that have no marker yet. An offset is ordered by the position of its own
 * record, not of its marker, because compaction keeps the last record for each key (KAFKA-5247).
 */
export class PendingOffsets {
  readonly #byGroup = new Map<string, Map<string, Map<number, PendingOffset[]>>>()
  readonly #byProducer = new Map<number, OpenTransaction>()
  #size = 0

  get size(): number {
    return this.#size
  }

  forGroup(groupId: string): GroupPendingOffsets {
    return this.#byGroup.get(groupId) ?? none
  }

  /** Returns undefined if the producer has no transaction open. */
  epochOf(producerId: number): number | undefined {
    return this.#byProducer.get(producerId)?.producerEpoch
  }

  add(key: OffsetKey, value: CommittedOffset, { producerId, producerEpoch }: RecordProducer): void {
    const replaced = this.#pendingFor(key)?.find(each => each.producerId === producerId)
    if (replaced !== undefined) this.#remove(replaced)
    const { groupId, topic, partition } = key
    const pending = { groupId, topic, partition, producerId, value, isSuperseded: false }
    const topics = getOrCreate(this.#byGroup, groupId, () => new Map())
    const partitions = getOrCreate(topics, topic, () => new Map())
    getOrCreate(partitions, partition, () => []).push(pending)
    const transaction = getOrCreate(this.#byProducer, producerId, () => ({
      producerEpoch,
      offsets: new Set<PendingOffset>(),
    }))
    transaction.producerEpoch = producerEpoch
    transaction.offsets.add(pending)
    this.#size++
  }

  /** Marks the key's pending offsets as superseded by a non-transactional commit. */
  supersede(key: OffsetKey): void {
    for (const pending of this.#pendingFor(key) ?? []) pending.isSuperseded = true
  }

  /** Applies a tombstone, which also removes the key's pending offsets. */
  delete(key: OffsetKey): void {
    for (const pending of this.#pendingFor(key)?.slice() ?? []) this.#remove(pending)
  }

  /** Removes and returns the offsets of the producer's transaction. */
  end(producerId: number, isCommit: boolean): readonly PendingOffset[] {
    const ended = [...(this.#byProducer.get(producerId)?.offsets ?? [])]
    this.#byProducer.delete(producerId)
    for (const pending of ended) {
      if (isCommit) this.#supersedeEarlier(pending)
      this.#remove(pending)
    }
    return ended
  }

  #supersedeEarlier(committed: PendingOffset): void {
    for (const pending of this.#pendingFor(committed) ?? []) {
      if (pending === committed) return
      pending.isSuperseded = true
    }
  }

  #pendingFor({ groupId, topic, partition }: OffsetKey): readonly PendingOffset[] | undefined {
    return this.#byGroup.get(groupId)?.get(topic)?.get(partition)
  }

  #remove(pending: PendingOffset): void {
    const { groupId, topic, partition, producerId } = pending
    const topics = must(this.#byGroup.get(groupId), 'no pending offsets for the group')
    const partitions = must(topics.get(topic), 'no pending offsets for the topic')
    const list = must(partitions.get(partition), 'no pending offsets for the partition')
    list.splice(list.indexOf(pending), 1)
    if (list.length === 0) partitions.delete(partition)
    if (partitions.size === 0) topics.delete(topic)
    if (topics.size === 0) this.#byGroup.delete(groupId)
    this.#byProducer.get(producerId)?.offsets.delete(pending)
    this.#size--
  }
}

function getOrCreate<K, V>(map: Map<K, V>, key: K, create: () => NoInfer<V>): V {
  const value = map.get(key) ?? create()
  map.set(key, value)
  return value
}
