import type { TopicId } from '@trimaran/common'
import type { OffsetValidator, TopicNames } from '../group/summary.ts'
import type { Rebalance } from '../group/group-events.ts'
import type { ModernGroup, ModernGroupContext } from '../modern/group-type.ts'
import type { Partitions } from '../modern/target.ts'
import { createOffsetValidator } from './offset-validator.ts'
import {
  forEachOwned,
  hasName,
  initialAssignment,
  type MemberMetadata,
  type CurrentAssignment,
  sameNames,
} from './member.ts'
import type {
  ConsumerKind,
  ConsumerRecord,
  GroupEpoch,
  ResolvedPattern,
  TargetEpoch,
} from './records.ts'

/** A new group is at this epoch with an empty target, so its first member gets epoch 2. */
export const firstEpoch = 1

/** The latest resolution of a pattern against the topic list. */
export interface PatternResolution {
  /** The version is −1 until a result is stored. */
  topicsVersion: number
  /** Monotonic time; Infinity while the resolution is in progress. */
  endedMs: number
  durationMs: number
  /** The error to return to the pattern's subscribers, if it cannot be resolved. */
  problem: string | null
}

/** In-memory group state that is not persisted. Losing it only causes repeated work. */
export class TransientState {
  /** The topics version and group epoch at which the metadata hash was last verified. */
  lastHashCheck = { topicsVersion: -1, epoch: -1 }
  /**
   * The earliest monotonic time to start the next target assignment. Infinity while one is being
   * computed in the background.
   */
  nextTargetMs = -Infinity
  readonly patternResolutions: Map<string, PatternResolution> = new Map()
  /** Serializes the resolution of the group's patterns. */
  lastResolution: Promise<void> = Promise.resolve()
  rebalance: Rebalance | null = null
}

class Counts<Key> extends Map<Key, number> {
  add(key: Key, by: number): void {
    const count = (this.get(key) ?? 0) + by
    if (count === 0) this.delete(key)
    else this.set(key, count)
  }
}

function put<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key)
  else map.set(key, value)
}

/**
 * A consumer group's state, built by replaying its records (KIP-848). Records are stored
 * independently, because compaction may have removed any of them; a member exists if it has a
 * metadata record. The indexes let a heartbeat be handled without scanning other members.
 */
export class ConsumerGroup implements ModernGroup<ConsumerRecord> {
  readonly type = 'consumer'
  readonly protocolType = 'consumer'
  readonly groupId: string
  readonly offsetValidator: OffsetValidator = createOffsetValidator(this)
  readonly transient: TransientState = new TransientState()
  /**
   * True if a member's target record was written after the last target epoch record, which
   * completes a target assignment. `DecisionBuilder` restores this flag when it rolls back its
   * records.
   */
  hasTargetsWithoutEpochRecord = false

  #epoch: GroupEpoch | null = null
  #targetEpoch: TargetEpoch | null = null
  /** The partition metadata record that Kafka wrote before 4.1, kept only to delete it later. */
  #legacyPartitionMetadata: Uint8Array | null = null
  readonly #members = new Map<string, MemberMetadata>()
  readonly #targets = new Map<string, Partitions>()
  readonly #currentAssignments = new Map<string, CurrentAssignment>()
  readonly #resolvedPatterns = new Map<string, ResolvedPattern>()

  readonly #owners = new Map<TopicId, Map<number, string>>()
  readonly #memberIdByInstance = new Map<string, string>()
  /**
   * Counts, for each topic, the members that subscribe to it by name and the patterns that match
   * it.
   */
  readonly #subscriptionCounts = new Counts<string>()
  readonly #patterns = new Counts<string>()
  readonly #assignors = new Counts<string>()
  readonly #classicProtocols = new Counts<string>()
  readonly #stableByEpoch = new Counts<number>()
  #classicMemberCount = 0
  #internedTopicNames: readonly string[] = []

  constructor(groupId: string) {
    this.groupId = groupId
  }

  /** Increases whenever the assignor's input changes. */
  get epoch(): number {
    return this.#epoch?.epoch ?? firstEpoch
  }

  get metadataHash(): number {
    return this.#epoch?.metadataHash ?? 0
  }

  /** The group epoch that the target was computed for. */
  get targetEpoch(): number {
    return this.#targetEpoch?.epoch ?? firstEpoch
  }

  get targetTimestampMs(): number {
    return this.#targetEpoch?.timestampMs ?? 0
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

  get members(): ReadonlyMap<string, MemberMetadata> {
    return this.#members
  }

  get targets(): ReadonlyMap<string, Partitions> {
    return this.#targets
  }

  /** The topics that each resolved regex subscription matches, keyed by the pattern. */
  get resolvedPatterns(): ReadonlyMap<string, ResolvedPattern> {
    return this.#resolvedPatterns
  }

  memberIds(): Iterable<string> {
    return this.members.keys()
  }

  get size(): number {
    return this.#members.size
  }

  get classicMemberCount(): number {
    return this.#classicMemberCount
  }

  get isEmpty(): boolean {
    return this.size === 0
  }

  /** True if the group has no records left, not even an epoch. */
  get isNonexistent(): boolean {
    const entries =
      this.size + this.#targets.size + this.#currentAssignments.size + this.#resolvedPatterns.size
    return (
      entries === 0 && (this.#epoch ?? this.#targetEpoch ?? this.#legacyPartitionMetadata) === null
    )
  }

  get state(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.isEmpty) return 'Empty'
    if (this.needsTarget) return 'Assigning'
    return this.#stableByEpoch.get(this.targetEpoch) === this.size ? 'Stable' : 'Reconciling'
  }

  currentAssignmentOf(memberId: string): CurrentAssignment {
    return this.#currentAssignments.get(memberId) ?? initialAssignment
  }

  ownerOf(topicId: TopicId, partition: number): string | undefined {
    return this.#owners.get(topicId)?.get(partition)
  }

  staticMemberId(instanceId: string | null): string | undefined {
    return instanceId === null ? undefined : this.#memberIdByInstance.get(instanceId)
  }

  usesPattern(pattern: string): boolean {
    return this.#patterns.has(pattern)
  }

  /** A pattern subscribes to nothing until it is resolved. */
  subscribes({ topicNames, pattern }: MemberMetadata, name: string): boolean {
    return (
      hasName(topicNames, name) ||
      hasName(this.#resolvedPatterns.get(pattern)?.topicNames ?? [], name)
    )
  }

  /** The topics that are known to have subscribers. */
  topicNames(): Iterable<string> {
    return this.#subscriptionCounts.keys()
  }

  /** Returns null while a pattern is unresolved, because it may match any topic. */
  subscribedTopics(): TopicNames | null {
    return this.#patterns.size > this.#resolvedPatterns.size ? null : this.#subscriptionCounts
  }

  /** Returns the assignor that most members prefer. Ties go to the earlier one in `offered`. */
  preferredAssignor(offered: readonly string[]): string {
    const votes = (name: string) => this.#assignors.get(name) ?? 0
    return offered.reduce((best, name) => (votes(name) > votes(best) ? name : best))
  }

  allClassicMembersSupport(protocolName: string): boolean {
    return (this.#classicProtocols.get(protocolName) ?? 0) === this.#classicMemberCount
  }

  /** Returns the current record for this key, or a tombstone. */
  recordAt(kind: ConsumerKind, key: string): ConsumerRecord {
    return {
      kind,
      groupId: this.groupId,
      key,
      value: this.#valueAt(kind, key) ?? null,
    } as ConsumerRecord
  }

  #valueAt(kind: ConsumerKind, key: string): ConsumerRecord['value'] | undefined {
    switch (kind) {
      case 'consumerEpoch':
        return this.#epoch
      case 'consumerTargetEpoch':
        return this.#targetEpoch
      case 'consumerMember':
        return this.#members.get(key)
      case 'consumerTarget':
        return this.#targets.get(key)
      case 'consumerCurrentAssignment':
        return this.#currentAssignments.get(key)
      case 'consumerPattern':
        return this.#resolvedPatterns.get(key)
      case 'consumerLegacy':
        return this.#legacyPartitionMetadata
      default:
        return kind satisfies never
    }
  }

  tombstones(): ConsumerRecord[] {
    const { groupId } = this
    const tombstonesFor = (kind: ConsumerKind, keys: Iterable<string>) =>
      Array.from(keys, (key): ConsumerRecord => ({ kind, groupId, key, value: null }))
    return [
      ...tombstonesFor('consumerCurrentAssignment', this.#currentAssignments.keys()),
      ...tombstonesFor('consumerTarget', this.#targets.keys()),
      ...tombstonesFor('consumerTargetEpoch', this.#targetEpoch === null ? [] : ['']),
      ...tombstonesFor('consumerMember', this.#members.keys()),
      ...tombstonesFor('consumerPattern', this.#resolvedPatterns.keys()),
      ...tombstonesFor('consumerLegacy', this.#legacyPartitionMetadata === null ? [] : ['']),
      ...tombstonesFor('consumerEpoch', ['']),
    ]
  }

  replay({ kind, key, value }: ConsumerRecord): void {
    switch (kind) {
      case 'consumerEpoch':
        this.#epoch = value
        break
      case 'consumerTargetEpoch':
        this.#targetEpoch = value
        this.hasTargetsWithoutEpochRecord = false
        break
      case 'consumerMember':
        this.#indexMember(key, -1)
        put(this.#members, key, value && this.#internTopicNames(value))
        this.#indexMember(key, 1)
        break
      case 'consumerTarget':
        put(this.#targets, key, value)
        this.hasTargetsWithoutEpochRecord ||= value !== null
        break
      case 'consumerCurrentAssignment':
        this.#indexAssignment(key, -1)
        put(this.#currentAssignments, key, value)
        this.#indexAssignment(key, 1)
        break
      case 'consumerPattern':
        for (const name of this.#resolvedPatterns.get(key)?.topicNames ?? [])
          this.#subscriptionCounts.add(name, -1)
        put(this.#resolvedPatterns, key, value)
        for (const name of value?.topicNames ?? []) this.#subscriptionCounts.add(name, 1)
        break
      case 'consumerLegacy':
        this.#legacyPartitionMetadata = value
        break
      default:
        kind satisfies never
    }
  }

  /**
   * Most members have the same subscription. Sharing one array saves memory and speeds up the
   * assignor's comparisons.
   */
  #internTopicNames(memberMetadata: MemberMetadata): MemberMetadata {
    if (!sameNames(memberMetadata.topicNames, this.#internedTopicNames))
      this.#internedTopicNames = memberMetadata.topicNames
    return { ...memberMetadata, topicNames: this.#internedTopicNames }
  }

  #indexMember(memberId: string, by: 1 | -1): void {
    const memberMetadata = this.#members.get(memberId)
    if (memberMetadata === undefined) return
    const { instanceId, topicNames, pattern, assignor, classic } = memberMetadata
    // During a load, a static member's replacement may be replayed before the old member's
    // tombstone (KAFKA-20747).
    if (instanceId !== null && (by === 1 || this.staticMemberId(instanceId) === memberId))
      put(this.#memberIdByInstance, instanceId, by === 1 ? memberId : null)
    for (const name of topicNames) this.#subscriptionCounts.add(name, by)
    if (pattern !== '') this.#patterns.add(pattern, by)
    if (assignor !== null) this.#assignors.add(assignor, by)
    if (classic === null) return
    this.#classicMemberCount += by
    for (const name of new Set(classic.protocols.map(protocol => protocol.name)))
      this.#classicProtocols.add(name, by)
  }

  #indexAssignment(memberId: string, by: 1 | -1): void {
    const current = this.#currentAssignments.get(memberId)
    if (current === undefined) return
    if (current.state === 'stable') this.#stableByEpoch.add(current.epoch, by)
    const index = (topicId: TopicId, partition: number) => {
      const owners = this.#owners.get(topicId)
      if (by === 1) {
        if (owners === undefined) this.#owners.set(topicId, new Map([[partition, memberId]]))
        else owners.set(partition, memberId)
      } else if (owners?.get(partition) === memberId) {
        // During a load, the next owner may be replayed first if compaction removed the revocation
        // record.
        owners.delete(partition)
        if (owners.size === 0) this.#owners.delete(topicId)
      }
    }
    forEachOwned(current.assigned, index)
    forEachOwned(current.revoking, index)
  }
}

/** Returns undefined if the group does not exist or is of another type. */
export function findConsumerGroup(
  context: ModernGroupContext,
  groupId: string,
): ConsumerGroup | undefined {
  const summary = context.summaryOf(groupId)
  return summary instanceof ConsumerGroup ? summary : undefined
}
