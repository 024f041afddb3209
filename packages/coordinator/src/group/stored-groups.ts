import type { ModernGroup, ModernRecord } from '../modern/group-type.ts'
import { isModernRecord, typeOfRecord } from '../modern/group-types.ts'
import type { RecordProducer, StoredState } from '../shard/stored-state.ts'
import { type GroupPendingOffsets, PendingOffsets } from './pending-offsets.ts'
import type { CommittedOffset, GroupMetadata, GroupRecord } from './records.ts'

export interface StoredGroup {
  /** The record of a classic group. */
  readonly metadata: GroupMetadata | null
  /** The consumer, share or streams group with this ID, if any. These types are called "modern". */
  readonly modernGroup: ModernGroup | null
  /**
   * The replayed state of each modern group that has records under this ID, most
   * recently written last. A load may find records of several types under one ID. The next write
   * through `DecisionExecutor.apply` deletes all but one type, counting classic `metadata` as a
   * type.
   */
  readonly modernStates: readonly ModernGroup[]
  /** The time of the last record of a modern group; −1 if there is none. */
  readonly lastModernRecordMs: number
  /** Maps topic → partition → offset. No inner map is empty. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>>
}

interface MutableGroup extends StoredGroup {
  metadata: GroupMetadata | null
  modernGroup: ModernGroup | null
  modernStates: readonly ModernGroup[]
  lastModernRecordMs: number
  readonly offsets: Map<string, Map<number, CommittedOffset>>
}

const noModernStates: readonly ModernGroup[] = []
const newGroup = (): MutableGroup => ({
  metadata: null,
  modernGroup: null,
  modernStates: noModernStates,
  lastModernRecordMs: -1,
  offsets: new Map(),
})
const emptyGroup: StoredGroup = Object.freeze(newGroup())

/**
 * The stored state of one `__consumer_offsets` partition, derived only from replaying its records
 * in order. A tombstone for a missing key is a no-op, because compaction may have removed the
 * original record.
 */
export class StoredGroups implements StoredState<GroupRecord> {
  readonly #pending = new PendingOffsets()
  readonly #groups = new Map<string, MutableGroup>()

  get pendingOffsetCount(): number {
    return this.#pending.size
  }

  groupIds(): Iterable<string> {
    return this.#groups.keys()
  }

  /** Includes groups that have only pending offsets. */
  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  get(groupId: string): StoredGroup {
    return this.#groups.get(groupId) ?? emptyGroup
  }

  pendingOffsetsOf(groupId: string): GroupPendingOffsets {
    return this.#pending.forGroup(groupId)
  }

  /**
   * Returns the tombstones that must precede `records` so that the ID ends up with a single group
   * type. The type that stays is the one that `records` write, or else the group's current one.
   */
  supersededBy(groupId: string, records: readonly GroupRecord[]): GroupRecord[] {
    const { metadata, modernGroup, modernStates } = this.get(groupId)
    const last = records.findLast(record => record.value !== null && record.kind !== 'offset')
    const written = last && (isModernRecord(last) ? typeOfRecord(last).name : 'classic')
    const survivingType = written ?? modernGroup?.type ?? 'classic'
    const tombstones: GroupRecord[] = modernStates.flatMap(state =>
      state.type === survivingType || records.some(({ kind }) => kind.startsWith(state.type))
        ? []
        : state.tombstones(),
    )
    if (
      survivingType !== 'classic' &&
      metadata !== null &&
      !records.some(({ kind }) => kind === 'group')
    )
      tombstones.push({ kind: 'group', groupId, value: null })
    return tombstones
  }

  replay(record: GroupRecord, producer?: RecordProducer, timestampMs = -1): void {
    const group = this.#getOrCreateGroup(record.groupId)
    if (isModernRecord(record)) {
      replayModern(group, record)
      group.lastModernRecordMs = timestampMs
    } else if (record.kind === 'group') {
      group.metadata = record.value
      group.modernGroup = record.value === null ? (group.modernStates.at(-1) ?? null) : null
    } else if (producer !== undefined && record.value !== null) {
      this.#pending.add(record, record.value, producer)
    } else {
      if (record.value === null) this.#pending.delete(record)
      else this.#pending.supersede(record)
      replayOffset(group, record.topic, record.partition, record.value)
    }
    if (record.value === null) this.#dropIfUnused(record.groupId)
  }

  /** Returns the number of the transaction's offsets that a later record had superseded. */
  replayMarker(producerId: number, isCommit: boolean): number {
    let supersededCount = 0
    const ended = this.#pending.end(producerId, isCommit)
    for (const { groupId, topic, partition, value, isSuperseded } of ended) {
      if (!isCommit) this.#dropIfUnused(groupId)
      else if (isSuperseded) supersededCount++
      else replayOffset(this.#getOrCreateGroup(groupId), topic, partition, value)
    }
    return supersededCount
  }

  /**
   * Mirrors the abort marker that the partition appends for a producer's open transaction before a
   * batch with a newer epoch. A load reads that marker, but the shard that wrote the batch never
   * sees it.
   */
  abortOlderEpoch({ producerId, producerEpoch }: RecordProducer): void {
    const openEpoch = this.#pending.epochOf(producerId)
    if (openEpoch !== undefined && openEpoch < producerEpoch) this.replayMarker(producerId, false)
  }

  #getOrCreateGroup(groupId: string): MutableGroup {
    let group = this.#groups.get(groupId)
    if (group === undefined) {
      group = newGroup()
      this.#groups.set(groupId, group)
    }
    return group
  }

  #dropIfUnused(groupId: string): void {
    const { metadata, modernStates, offsets } = this.get(groupId)
    const hasType = metadata !== null || modernStates.length > 0
    if (!hasType && offsets.size === 0 && this.pendingOffsetsOf(groupId).size === 0)
      this.#groups.delete(groupId)
  }
}

function replayModern(group: MutableGroup, record: ModernRecord): void {
  const type = typeOfRecord(record)
  const state =
    group.modernStates.find(each => each.type === type.name) ?? type.newGroup(record.groupId)
  state.replay(record)
  if (state.isNonexistent) {
    group.modernStates = group.modernStates.filter(each => each !== state)
    if (group.modernGroup === state)
      group.modernGroup = group.metadata === null ? (group.modernStates.at(-1) ?? null) : null
  } else if (record.value !== null && group.modernGroup !== state) {
    group.modernStates = [...group.modernStates.filter(each => each !== state), state]
    group.modernGroup = state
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
