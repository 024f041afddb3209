import type { Offset } from '@trimaran/common'
import type { RecordProducer, StoredState } from '../shard/stored-state.ts'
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
  readonly #openTransactions = new Map<number, GroupRecord[]>()
  readonly #groups = new Map<string, MutableGroup>()

  get size(): number {
    return this.#groups.size
  }

  groupIds(): Iterable<string> {
    return this.#groups.keys()
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  get(groupId: string): StoredGroup {
    return this.#groups.get(groupId) ?? nothing
  }

  isUnstable(groupId: string, topic: string, partition: number): boolean {
    return [...this.#openTransactions.values()]
      .flat()
      .some(
        record =>
          record.kind === 'offset' &&
          record.groupId === groupId &&
          record.topic === topic &&
          record.partition === partition,
      )
  }

  replayMarker(producerId: number, isCommit: boolean): void {
    if (isCommit)
      for (const record of this.#openTransactions.get(producerId) ?? []) this.replay(record)
    this.#openTransactions.delete(producerId)
  }

  replay(record: GroupRecord, _offset?: Offset, producer?: RecordProducer): void {
    if (producer !== undefined) {
      const held = this.#openTransactions.get(producer.producerId) ?? []
      held.push(record)
      this.#openTransactions.set(producer.producerId, held)
      return
    }
    if (record.value === null && !this.#groups.has(record.groupId)) return
    let group = this.#groups.get(record.groupId)
    if (group === undefined) {
      group = { metadata: null, offsets: new Map() }
      this.#groups.set(record.groupId, group)
    }
    switch (record.kind) {
      case 'group':
        group.metadata = record.value
        break
      case 'offset':
        replayOffset(group, record.topic, record.partition, record.value)
        break
      default:
        record satisfies never
    }
    if (group.metadata === null && group.offsets.size === 0) this.#groups.delete(record.groupId)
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
