import type { TopicNames } from '../group/summary.ts'
import type { Rebalance } from '../group/group-events.ts'
import type { ModernGroup, ModernGroupContext } from '../modern/group-type.ts'
import type { Partitions } from '../modern/target.ts'
import type {
  CurrentAssignment,
  GroupEpoch,
  ShareMember,
  ShareRecord,
  TargetEpoch,
  TopicStates,
} from './records.ts'

/** The epoch of a new group, whose target assignment is empty. */
const firstEpoch = 1
const noTopics: TopicStates = new Map()

/** In-memory group state that is not persisted. Losing it only causes repeated work. */
export interface TransientState {
  /**
   * The topics version at which the metadata hash and share state were last verified; −1 to force a
   * check.
   */
  verifiedTopicsVersion: number
  /** The monotonic time at which the share coordinators last confirmed that they have the state. */
  stateConfirmedMs: number
  /**
   * The earliest monotonic time to start the next target assignment. Infinity while one is being
   * computed in the background.
   */
  nextTargetMs: number
  /** The initialization in progress. */
  initialization: Promise<void> | null
  /** The earliest monotonic time to retry a failed initialization. */
  initializationRetryAtMs: number
  rebalance: Rebalance | null
}

/**
 * A share group's state, built by replaying its records. Each record kind has its own map, because
 * compaction may leave any subset.
 */
export class ShareGroup implements ModernGroup<ShareRecord> {
  readonly type = 'share'
  readonly protocolType = 'share'
  readonly offsetValidator = null
  readonly groupId: string
  readonly members = new Map<string, ShareMember>()
  readonly targets = new Map<string, Partitions>()
  readonly currentAssignments = new Map<string, CurrentAssignment>()
  readonly transient: TransientState = {
    verifiedTopicsVersion: -1,
    stateConfirmedMs: -Infinity,
    nextTargetMs: -Infinity,
    initialization: null,
    initializationRetryAtMs: -Infinity,
    rebalance: null,
  }
  readonly #subscriberCounts = new Map<string, number>()
  #epoch: GroupEpoch | null = null
  #targetEpoch: TargetEpoch | null = null
  #topics: TopicStates | null = null

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get epoch(): number {
    return Math.max(this.#epoch?.epoch ?? firstEpoch, this.assignmentEpoch)
  }

  get metadataHash(): number {
    return this.#epoch?.metadataHash ?? 0
  }

  get assignmentEpoch(): number {
    return this.#targetEpoch?.assignmentEpoch ?? firstEpoch
  }

  get assignmentTimestampMs(): number {
    return this.#targetEpoch?.assignmentTimestamp ?? 0
  }

  get topics(): TopicStates {
    return this.#topics ?? noTopics
  }

  get size(): number {
    return this.members.size
  }

  get isEmpty(): boolean {
    return this.members.size === 0
  }

  get state(): 'Empty' | 'Stable' {
    return this.isEmpty ? 'Empty' : 'Stable'
  }

  /** True if the group has no records left, not even an epoch. */
  get isNonexistent(): boolean {
    const memberRecordCount = this.members.size + this.targets.size + this.currentAssignments.size
    return memberRecordCount === 0 && (this.#epoch ?? this.#targetEpoch ?? this.#topics) === null
  }

  memberIds(): Iterable<string> {
    return this.members.keys()
  }

  subscribedTopics(): TopicNames {
    return this.#subscriberCounts
  }

  /**
   * Returns the topics that the group would subscribe to if this member's subscription were
   * `names`.
   */
  subscribedTopicsWith(memberId: string, names: readonly string[]): Set<string> {
    const all = new Set(this.#subscriberCounts.keys())
    for (const name of this.members.get(memberId)?.subscribedTopicNames ?? []) {
      if (this.#subscriberCounts.get(name) === 1) all.delete(name)
    }
    for (const name of names) all.add(name)
    return all
  }

  /** Returns the record that bumps the group epoch. */
  epochBumpRecord(metadataHash: number = this.metadataHash): ShareRecord {
    return {
      kind: 'shareEpoch',
      groupId: this.groupId,
      value: { epoch: this.epoch + 1, metadataHash },
    }
  }

  replay(record: ShareRecord): void {
    switch (record.kind) {
      case 'shareMember':
        this.#countSubscriptions(this.members.get(record.memberId), -1)
        this.#countSubscriptions(record.value, 1)
        put(this.members, record.memberId, record.value)
        if (this.isEmpty) this.transient.stateConfirmedMs = -Infinity
        this.transient.verifiedTopicsVersion = -1
        break
      case 'shareEpoch':
        this.#epoch = record.value
        break
      case 'shareTargetEpoch':
        this.#targetEpoch = record.value
        break
      case 'shareTarget':
        put(this.targets, record.memberId, record.value)
        break
      case 'shareCurrent':
        put(this.currentAssignments, record.memberId, record.value)
        break
      case 'shareTopics':
        this.#topics = record.value
        this.transient.verifiedTopicsVersion = -1
        break
      default:
        record satisfies never
    }
  }

  memberTombstones(memberId: string): ShareRecord[] {
    const tombstone = { groupId: this.groupId, memberId, value: null }
    const records: ShareRecord[] = []
    if (this.currentAssignments.has(memberId)) records.push({ kind: 'shareCurrent', ...tombstone })
    if (this.targets.has(memberId)) records.push({ kind: 'shareTarget', ...tombstone })
    if (this.members.has(memberId)) records.push({ kind: 'shareMember', ...tombstone })
    return records
  }

  tombstones(): ShareRecord[] {
    const memberIds = new Set([
      ...this.members.keys(),
      ...this.targets.keys(),
      ...this.currentAssignments.keys(),
    ])
    const records = [...memberIds].flatMap(memberId => this.memberTombstones(memberId))
    const tombstone = { groupId: this.groupId, value: null }
    if (this.#targetEpoch !== null) records.push({ kind: 'shareTargetEpoch', ...tombstone })
    if (this.#topics !== null) records.push({ kind: 'shareTopics', ...tombstone })
    if (this.#epoch !== null) records.push({ kind: 'shareEpoch', ...tombstone })
    return records
  }

  #countSubscriptions(member: ShareMember | null | undefined, change: number): void {
    for (const name of member?.subscribedTopicNames ?? []) {
      const count = (this.#subscriberCounts.get(name) ?? 0) + change
      put(this.#subscriberCounts, name, count === 0 ? null : count)
    }
  }
}

function put<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key)
  else map.set(key, value)
}

/** Returns undefined if the group does not exist or is of another type. */
export function findShareGroup(
  context: ModernGroupContext,
  groupId: string,
): ShareGroup | undefined {
  const summary = context.summaryOf(groupId)
  return summary instanceof ShareGroup ? summary : undefined
}

/** The error message for a failed `findShareGroup` lookup. */
export const notFoundMessage = (context: ModernGroupContext, groupId: string): string =>
  context.summaryOf(groupId) === null
    ? `Group ${groupId} not found.`
    : `Group ${groupId} is not a share group.`
