import type { RecordProducer, StoredState } from '../shard/stored-state.ts'
import { type PendingOfGroup, PendingOffsets } from './pending-offsets.ts'
import type { CommittedOffset, GroupMetadata, GroupRecord } from './records.ts'

export interface StoredGroup {
  readonly metadata: GroupMetadata | null
  /** Maps topic → partition → offset. No inner map is empty. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>>
}

interface MutableGroup extends StoredGroup {
  metadata: GroupMetadata | null
  readonly offsets: Map<string, Map<number, CommittedOffset>>
}

const nothing: StoredGroup = Object.freeze({ metadata: null, offsets: new Map() })

/**
 * The stored state of one partition of `__consumer_offsets`: the fold of its committed records, in their order, and
 * nothing else. A tombstone for something that is not there changes nothing, since compaction may have removed the
 * record that it ends.
 */
export class StoredGroups implements StoredState<GroupRecord> {
  readonly #pending = new PendingOffsets()
  readonly #groups = new Map<string, MutableGroup>()

  get pendingCount(): number {
    return this.#pending.size
  }

  groupIds(): Iterable<string> {
    return this.#groups.keys()
  }

  /** A group that has nothing but pending offsets counts too. */
  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  get(groupId: string): StoredGroup {
    return this.#groups.get(groupId) ?? nothing
  }

  pendingOf(groupId: string): PendingOfGroup {
    return this.#pending.of(groupId)
  }

  replay(record: GroupRecord, producer?: RecordProducer): void {
    const group = this.#groupOf(record.groupId)
    if (record.kind === 'group') {
      group.metadata = record.value
    } else if (producer !== undefined && record.value !== null) {
      this.#pending.add(record, record.value, producer)
    } else {
      if (record.value === null) this.#pending.delete(record)
      else this.#pending.overtake(record)
      replayOffset(group, record.topic, record.partition, record.value)
    }
    if (record.value === null) this.#dropIfVacant(record.groupId)
  }

  /** Returns the number of committed offsets that took no effect because a later record stands. */
  replayMarker(producerId: number, isCommit: boolean): number {
    let overtaken = 0
    const ended = this.#pending.end(producerId, isCommit)
    for (const { groupId, topic, partition, value, isOvertaken } of ended) {
      if (!isCommit) this.#dropIfVacant(groupId)
      else if (isOvertaken) overtaken++
      else replayOffset(this.#groupOf(groupId), topic, partition, value)
    }
    return overtaken
  }

  /**
   * Before a batch of a newer epoch, the partition itself appends an abort marker for the producer's open transaction.
   * A load reads that marker, but the shard that wrote the batch never sees it.
   */
  abortOlderEpoch({ producerId, producerEpoch }: RecordProducer): void {
    const openEpoch = this.#pending.epochOf(producerId)
    if (openEpoch !== undefined && openEpoch < producerEpoch) this.replayMarker(producerId, false)
  }

  #groupOf(groupId: string): MutableGroup {
    let group = this.#groups.get(groupId)
    if (group === undefined) {
      group = { metadata: null, offsets: new Map() }
      this.#groups.set(groupId, group)
    }
    return group
  }

  #dropIfVacant(groupId: string): void {
    const { metadata, offsets } = this.get(groupId)
    if (metadata === null && offsets.size === 0 && this.pendingOf(groupId).size === 0)
      this.#groups.delete(groupId)
  }
}

function replayOffset(
  group: MutableGroup,
  topic: string,
  partition: number,
  value: CommittedOffset | null,
): void {
  const offsets = group.offsets.get(topic)
  if (value !== null) {
    if (offsets === undefined) group.offsets.set(topic, new Map([[partition, value]]))
    else offsets.set(partition, value)
  } else if (offsets !== undefined) {
    offsets.delete(partition)
    if (offsets.size === 0) group.offsets.delete(topic)
  }
}
