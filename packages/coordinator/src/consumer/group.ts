import type { TopicId } from '@trimaran/common'
import type { TopicNames } from '../group/summary.ts'
import type { ModernGroupContext } from '../modern/group-type.ts'
import type { TopicsView } from '../modern/topics.ts'
import {
  Counts,
  type KeyedRecord,
  ReconcilingGroup,
  recordKindsOf,
  TransientState,
} from '../reconciliation/reconciling-group.ts'
import { hasName, type MemberMetadata, sameNames } from './member.ts'
import type { ConsumerRecord, ResolvedPattern } from './records.ts'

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

class TransientConsumerState extends TransientState {
  readonly patternResolutions: Map<string, PatternResolution> = new Map()
  /** Serializes the resolution of the group's patterns. */
  lastResolution: Promise<void> = Promise.resolve()
}

const kinds = recordKindsOf('consumer', ['consumerPattern', 'consumerLegacy'])

/** A consumer group's state (KIP-848). */
export class ConsumerGroup extends ReconcilingGroup<TopicId, MemberMetadata> {
  readonly type = 'consumer'
  readonly protocolType = 'consumer'
  readonly transient: TransientConsumerState = new TransientConsumerState()

  readonly #owners = new Map<TopicId, Map<number, string>>()
  /**
   * Counts, for each topic, the members that subscribe to it by name and the patterns that match
   * it.
   */
  readonly #subscriptionCounts = new Counts<string>()
  readonly #patterns = new Counts<string>()
  readonly #assignors = new Counts<string>()
  readonly #classicProtocols = new Counts<string>()
  #classicMemberCount = 0
  #internedTopicNames: readonly string[] = []

  constructor(groupId: string) {
    super(groupId, kinds)
  }

  /** The topics that each resolved regex subscription matches, keyed by the pattern. */
  get resolvedPatterns(): ReadonlyMap<string, ResolvedPattern> {
    return this.recordsOf('consumerPattern')
  }

  get classicMemberCount(): number {
    return this.#classicMemberCount
  }

  ownerOf(topicId: TopicId, partition: number): string | undefined {
    return this.#owners.get(topicId)?.get(partition)
  }

  isFreeFor(memberId: string, topicId: TopicId, partition: number): boolean {
    return (this.ownerOf(topicId, partition) ?? memberId) === memberId
  }

  keyOfTopic(_name: string, topicId: TopicId | undefined): TopicId | undefined {
    return topicId
  }

  usesPattern(pattern: string): boolean {
    return this.#patterns.has(pattern)
  }

  /** A pattern subscribes to nothing until it is resolved. */
  isSubscribed(memberId: string, topicId: TopicId, topics: TopicsView): boolean {
    const name = topics.byId(topicId)?.name
    const member = this.members.get(memberId)
    if (name === undefined || member === undefined) return false
    return (
      hasName(member.topicNames, name) ||
      hasName(this.resolvedPatterns.get(member.pattern)?.topicNames ?? [], name)
    )
  }

  /** The topics that are known to have subscribers. */
  topicNames(): Iterable<string> {
    return this.#subscriptionCounts.keys()
  }

  /** Returns null while a pattern is unresolved, because it may match any topic. */
  subscribedTopics(): TopicNames | null {
    return this.#patterns.size > this.resolvedPatterns.size ? null : this.#subscriptionCounts
  }

  /** Returns the assignor that most members prefer. Ties go to the earlier one in `offered`. */
  preferredAssignor(offered: readonly string[]): string {
    const votes = (name: string) => this.#assignors.get(name) ?? 0
    return offered.reduce((best, name) => (votes(name) > votes(best) ? name : best))
  }

  allClassicMembersSupport(protocolName: string): boolean {
    return (this.#classicProtocols.get(protocolName) ?? 0) === this.#classicMemberCount
  }

  override isOrphan(record: KeyedRecord): boolean {
    return record.kind === 'consumerPattern'
      ? !this.usesPattern(record.key)
      : super.isOrphan(record)
  }

  override replay(record: ConsumerRecord): void {
    if (record.kind === 'consumerPattern') {
      for (const name of this.resolvedPatterns.get(record.key)?.topicNames ?? [])
        this.#subscriptionCounts.add(name, -1)
      for (const name of record.value?.topicNames ?? []) this.#subscriptionCounts.add(name, 1)
    }
    super.replay(
      record.kind === 'consumerMember' && record.value !== null
        ? { ...record, value: this.#internTopicNames(record.value) }
        : record,
    )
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

  protected indexMember(
    { topicNames, pattern, assignor, classic }: MemberMetadata,
    by: 1 | -1,
  ): void {
    for (const name of topicNames) this.#subscriptionCounts.add(name, by)
    if (pattern !== '') this.#patterns.add(pattern, by)
    if (assignor !== null) this.#assignors.add(assignor, by)
    if (classic === null) return
    this.#classicMemberCount += by
    for (const name of new Set(classic.protocols.map(protocol => protocol.name)))
      this.#classicProtocols.add(name, by)
  }

  protected indexOwner(memberId: string, topicId: TopicId, partition: number, by: 1 | -1): void {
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
}

/** Returns undefined if the group does not exist or is of another type. */
export function findConsumerGroup(
  context: ModernGroupContext,
  groupId: string,
): ConsumerGroup | undefined {
  const summary = context.summaryOf(groupId)
  return summary instanceof ConsumerGroup ? summary : undefined
}
