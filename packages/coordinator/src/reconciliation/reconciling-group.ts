import type { TopicId } from '@trimaran/common'
import type { Rebalance } from '../group/group-events.ts'
import type { OffsetValidator, TopicNames } from '../group/summary.ts'
import type { ModernGroup, ModernGroupContext, ModernRecord } from '../modern/group-type.ts'
import type { Partitions } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import { type CurrentAssignment, forEachOwned, initialAssignment } from './current-assignment.ts'
import { createOffsetValidator } from './offset-validator.ts'

/** A new group is at this epoch with an empty target, so its first member gets epoch 2. */
export const firstEpoch = 1

export interface GroupEpoch {
  readonly epoch: number
  /** The hash of the topics from which the last target was computed. */
  readonly metadataHash: number
}

export interface TargetEpoch {
  readonly epoch: number
  /** When the target was computed, or 0 if the next one need not wait. */
  readonly timestampMs: number
}

export interface BaseMember {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  /** Set for a member of a consumer group that uses the classic protocol. */
  readonly classic?: { readonly sessionTimeoutMs: number } | null
}

/**
 * A task that stays with its member in another role. The new role is assigned in the response that
 * revokes the old one, because otherwise the client would close the task and drop its in-memory
 * state.
 */
export interface RoleChange<Key> {
  readonly from: Key
  /** The assignment epoch of the old role. */
  readonly since: number
  /** True if the member keeps the old role until the new one is free. */
  readonly keepsRoleWhileWaiting: boolean
}

type Kind = ModernRecord['kind']

export interface KeyedRecord<K extends Kind = Kind, Value = unknown> {
  readonly kind: K
  readonly groupId: string
  /** A member ID or a pattern. Empty for group-level records. */
  readonly key: string
  readonly value: Value | null
}

type TypeName = 'consumer' | 'streams'

interface RecordKinds {
  readonly epoch: Kind
  readonly targetEpoch: Kind
  readonly member: Kind
  readonly target: Kind
  readonly currentAssignment: Kind
  /** The type's additional kinds. */
  readonly others: readonly Kind[]
}

export const recordKindsOf = (type: TypeName, others: readonly Kind[]): RecordKinds => ({
  epoch: `${type}Epoch`,
  targetEpoch: `${type}TargetEpoch`,
  member: `${type}Member`,
  target: `${type}Target`,
  currentAssignment: `${type}CurrentAssignment`,
  others,
})

/** In-memory group state that is not persisted. Losing it only causes repeated work. */
export class TransientState {
  /** The topics version and group epoch at which the metadata hash was last verified. */
  lastHashCheck = { topicsVersion: -1, epoch: -1 }
  /**
   * The earliest monotonic time to start the next target assignment. Infinity while one is being
   * computed in the background.
   */
  nextTargetMs = -Infinity
  rebalance: Rebalance | null = null
}

export class Counts<Key> extends Map<Key, number> {
  add(key: Key, by: number): void {
    const count = (this.get(key) ?? 0) + by
    if (count === 0) this.delete(key)
    else this.set(key, count)
  }
}

const noRecords: ReadonlyMap<string, unknown> = new Map()

/**
 * The state that consumer groups and streams groups share, built by replaying their records.
 * Records are stored independently, because compaction may have removed any of them; a member
 * exists if it has a metadata record. The indexes let a heartbeat be handled without scanning other
 * members. `Key` is the key of `Partitions`.
 */
export abstract class ReconcilingGroup<
  Key extends string = string,
  Member extends BaseMember = BaseMember,
> implements ModernGroup<KeyedRecord> {
  abstract readonly type: TypeName
  abstract readonly protocolType: string
  abstract readonly transient: TransientState
  readonly groupId: string
  readonly kinds: RecordKinds
  readonly offsetValidator: OffsetValidator = createOffsetValidator(this)
  /**
   * True if a member's target record was written after the last target epoch record, which
   * completes a target assignment. A builder restores this flag when it rolls back its records.
   */
  hasTargetsWithoutEpochRecord = false

  /** The live records by kind and key. No inner map is empty. */
  readonly #records = new Map<Kind, Map<string, unknown>>()
  readonly #memberIdByInstance = new Map<string, string>()
  readonly #stableByEpoch = new Counts<number>()

  constructor(groupId: string, kinds: RecordKinds) {
    this.groupId = groupId
    this.kinds = kinds
  }

  /** True if no other member's ownership prevents assigning the partition to this member. */
  abstract isFreeFor(memberId: string, key: Key, partition: number): boolean
  /** False if the member must not get its target's partitions of this key. */
  abstract isSubscribed(memberId: string, key: Key, topics: TopicsView): boolean
  /** The key under which a member owns the partitions of this topic for committing offsets. */
  abstract keyOfTopic(name: string, topicId: TopicId | undefined): Key | undefined
  /** The topics on which the target assignment depends. */
  abstract topicNames(): Iterable<string>
  abstract subscribedTopics(): TopicNames | null
  /** Adds a member to the type's own indexes, or removes it. */
  protected abstract indexMember(member: Member, by: 1 | -1): void
  protected abstract indexOwner(memberId: string, key: Key, partition: number, by: 1 | -1): void

  /** Returns undefined unless the member has this partition under another key. */
  roleChangeOf(_memberId: string, _key: Key, _partition: number): RoleChange<Key> | undefined {
    return undefined
  }

  protected recordsOf<Value>(kind: Kind): ReadonlyMap<string, Value> {
    return (this.#records.get(kind) ?? noRecords) as ReadonlyMap<string, Value>
  }

  get epochRecord(): GroupEpoch | undefined {
    return this.recordsOf<GroupEpoch>(this.kinds.epoch).get('')
  }

  /** Increases whenever the assignor's input changes. */
  get epoch(): number {
    return this.epochRecord?.epoch ?? firstEpoch
  }

  get metadataHash(): number {
    return this.epochRecord?.metadataHash ?? 0
  }

  /** The group epoch that the target was computed for. */
  get targetEpoch(): number {
    return this.recordsOf<TargetEpoch>(this.kinds.targetEpoch).get('')?.epoch ?? firstEpoch
  }

  get targetTimestampMs(): number {
    return this.recordsOf<TargetEpoch>(this.kinds.targetEpoch).get('')?.timestampMs ?? 0
  }

  get needsTarget(): boolean {
    return this.targetEpoch < this.epoch
  }

  /**
   * True if a large target assignment may be only partly written, so that members' targets are from
   * two epochs.
   */
  get isTargetPartlyWritten(): boolean {
    return this.hasTargetsWithoutEpochRecord && this.needsTarget
  }

  get members(): ReadonlyMap<string, Member> {
    return this.recordsOf(this.kinds.member)
  }

  get targets(): ReadonlyMap<string, Partitions<Key>> {
    return this.recordsOf(this.kinds.target)
  }

  memberIds(): Iterable<string> {
    return this.members.keys()
  }

  get size(): number {
    return this.members.size
  }

  get isEmpty(): boolean {
    return this.size === 0
  }

  /** True if the group has no records left, not even an epoch. */
  get isNonexistent(): boolean {
    return this.#records.size === 0
  }

  get state(): string {
    if (this.isEmpty) return 'Empty'
    if (this.needsTarget) return 'Assigning'
    return this.#stableByEpoch.get(this.targetEpoch) === this.size ? 'Stable' : 'Reconciling'
  }

  currentAssignmentOf(memberId: string): CurrentAssignment<Key> {
    const all = this.recordsOf<CurrentAssignment<Key>>(this.kinds.currentAssignment)
    return all.get(memberId) ?? initialAssignment
  }

  staticMemberId(instanceId: string | null): string | undefined {
    return instanceId === null ? undefined : this.#memberIdByInstance.get(instanceId)
  }

  /** Returns the current record for this key, or a tombstone. */
  recordAt(kind: Kind, key: string): KeyedRecord {
    return { kind, groupId: this.groupId, key, value: this.recordsOf(kind).get(key) ?? null }
  }

  /** True if the record should have been deleted with its member. */
  isOrphan({ kind, key }: KeyedRecord): boolean {
    const { target, currentAssignment } = this.kinds
    return (kind === target || kind === currentAssignment) && !this.members.has(key)
  }

  tombstones(): KeyedRecord[] {
    const { groupId } = this
    const { currentAssignment, target, targetEpoch, member, others, epoch } = this.kinds
    const tombstones = [currentAssignment, target, targetEpoch, member, ...others].flatMap(kind =>
      Array.from(this.recordsOf(kind).keys(), key => ({ kind, groupId, key, value: null })),
    )
    return [...tombstones, { kind: epoch, groupId, key: '', value: null }]
  }

  replay({ kind, key, value }: KeyedRecord): void {
    this.#index(kind, key, -1)
    const records = this.#records.get(kind) ?? new Map<string, unknown>()
    if (value === null) records.delete(key)
    else records.set(key, value)
    if (records.size === 0) this.#records.delete(kind)
    else this.#records.set(kind, records)
    this.#index(kind, key, 1)
    if (kind === this.kinds.targetEpoch) this.hasTargetsWithoutEpochRecord = false
    else if (kind === this.kinds.target) this.hasTargetsWithoutEpochRecord ||= value !== null
  }

  #index(kind: Kind, memberId: string, by: 1 | -1): void {
    if (!this.recordsOf(kind).has(memberId)) return
    if (kind === this.kinds.currentAssignment) this.#indexAssignment(memberId, by)
    const member = kind === this.kinds.member ? this.members.get(memberId) : undefined
    if (member === undefined) return
    const { instanceId } = member
    if (instanceId !== null && by === 1) this.#memberIdByInstance.set(instanceId, memberId)
    // During a load, a static member's replacement may be replayed before the old member's
    // tombstone (KAFKA-20747).
    else if (instanceId !== null && this.staticMemberId(instanceId) === memberId)
      this.#memberIdByInstance.delete(instanceId)
    this.indexMember(member, by)
  }

  #indexAssignment(memberId: string, by: 1 | -1): void {
    const current = this.currentAssignmentOf(memberId)
    if (current.state === 'stable') this.#stableByEpoch.add(current.epoch, by)
    const index = (key: Key, partition: number) => this.indexOwner(memberId, key, partition, by)
    forEachOwned(current.assigned, index)
    forEachOwned(current.revoking, index)
  }
}

/**
 * A group's first decision is built on a temporary instance. Returns the stored one, or undefined
 * if the ID has no group of this type.
 */
export function storedInstanceOf<Group extends ReconcilingGroup>(
  context: ModernGroupContext,
  { groupId, type }: Group,
): Group | undefined {
  const summary = context.summaryOf(groupId)
  return summary?.type === type ? (summary as Group) : undefined
}
