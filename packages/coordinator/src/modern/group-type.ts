/**
 * The interface between the group shard and the "modern" group types, which is Kafka's term for
 * consumer groups (KIP-848), share groups (KIP-932) and streams groups (KIP-1071). A modern group
 * consists of the state replayed from its records and functions that compute decisions from that
 * state. The types are registered in `group-types.ts`.
 *
 * A shard holds the groups of one `__consumer_offsets` partition. Each group has a queue that runs
 * its operations one at a time.
 */
import type { LeaderEpoch, LogEvent, Random, EmitEvent, TopicId, Scheduler } from '@trimaran/common'
import type { GroupConfig } from '../config.ts'
import type { OffsetValidator, GroupSummary, GroupTypeName } from '../group/summary.ts'
import type { ClassicGroup } from '../group/group.ts'
import type { RebalanceCause } from '../group/group-events.ts'
import type { GroupRecord } from '../group/records.ts'
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from '../requests.ts'
import type { RecordCodec } from '../shard/stored-state.ts'
import type { TopicsView } from './topics.ts'

export type ModernTypeName = Exclude<GroupTypeName, 'classic'>

/** The kind of a record begins with the name of its type. A null value is a tombstone. */
export interface ModernRecord {
  readonly kind: `${ModernTypeName}${string}`
  readonly groupId: string
  readonly value: unknown
}

/** The state built by replaying one group's records of one type. */
export interface ModernGroup<Rec extends ModernRecord = ModernRecord> extends GroupSummary {
  readonly type: ModernTypeName
  /**
   * Null if the type has no committed offsets. Such a group never expires, and never becomes a
   * classic one.
   */
  readonly offsetValidator: OffsetValidator | null
  /** True if all of the group's records are deleted, so that it can be dropped. */
  readonly isNonexistent: boolean
  /** Must accept any record in any state, because compaction may have removed any earlier one. */
  replay(record: Rec): void
  /** Returns tombstones for all live records, ordered so that any prefix leaves a valid group. */
  tombstones(): ModernRecord[]
}

export interface GroupType<
  Rec extends ModernRecord = ModernRecord,
  Group extends ModernGroup<Rec> = ModernGroup<Rec>,
> extends RecordCodec<Rec> {
  readonly name: ModernTypeName
  /**
   * The record kind of a member's target assignment. A decision too large for one batch may be
   * split only between two of these.
   */
  readonly targetKind: Rec['kind']
  newGroup(groupId: string): Group
  /** Starts the timers of a group after a load. */
  onLoaded(context: ModernGroupContext, group: Group): Decision<void>
  /**
   * Called for every group of this type. To catch deletions during a coordinator failover, also
   * check in `onLoaded`.
   */
  onTopicDeleted?(context: ModernGroupContext, group: Group, topic: DeletedTopic): Decision<void>
  /** Cleanup to run before an empty group's tombstones are written. */
  readonly deletion?: {
    /**
     * Deletes the group's state outside the shard. Runs outside the group's operation queue, and
     * never rejects.
     */
    prepare(context: ModernGroupContext, groupId: string): Promise<number>
    /** True if nothing is left outside the shard. */
    isPrepared(group: Group): boolean
  }
  /**
   * Handlers for classic protocol members. If omitted, JoinGroup gets INCONSISTENT_GROUP_PROTOCOL,
   * and SyncGroup, Heartbeat and LeaveGroup get UNKNOWN_MEMBER_ID.
   */
  readonly classicMembers?: ClassicMembers<Group>
}

export interface DeletedTopic {
  readonly id: TopicId
  readonly name: string
}

/**
 * Handles classic protocol requests for a non-empty group. For an empty one, JoinGroup converts it
 * to a classic group instead.
 */
export interface ClassicMembers<Group> {
  join(
    context: ModernGroupContext,
    group: Group,
    request: JoinGroupRequest,
  ): Decision<JoinGroupResponse>
  sync(
    context: ModernGroupContext,
    group: Group,
    request: SyncGroupRequest,
  ): Decision<SyncGroupResponse>
  heartbeat(
    context: ModernGroupContext,
    group: Group,
    request: HeartbeatRequest,
  ): Decision<{ readonly errorCode: number }>
  leave(
    context: ModernGroupContext,
    group: Group,
    request: LeaveGroupRequest,
  ): Decision<LeaveGroupResponse>
}

/**
 * The result of one operation. If the log rejects its records, the request fails with that error
 * and nothing changes.
 */
export interface Decision<Response> {
  /**
   * The response. It is sent once all of the group's records are committed, including those of
   * earlier decisions.
   */
  readonly response: Response
  /**
   * One batch, replayed as soon as the log accepts it. See `ModernGroupContext.apply` for a
   * change of type.
   */
  readonly records?: readonly GroupRecord[]
  /**
   * Applied together with the records. If the log rejects the records, deadlines that are already
   * armed are restarted, and no others are set.
   */
  readonly deadlines?: readonly Deadline[]
  /**
   * Runs after the records are committed, however late, and before the response. Use it for events,
   * logging and work outside the shard.
   */
  readonly effects?: () => void
  /** Set if the records downgrade the group to a classic one that must then rebalance. */
  readonly classicRebalance?: RebalanceCause
}

/**
 * A named group timer, such as `session ${memberId}`. A null `afterMs` cancels it. All are
 * cancelled when the group is deleted.
 */
export type Deadline =
  | {
      readonly name: string
      readonly afterMs: number
      /**
       * Runs in the operation queue unless the deadline was renewed meanwhile. Retried after a
       * second if the log rejects its records.
       */
      readonly expired: () => Decision<void>
    }
  | { readonly name: string; readonly afterMs: null }

/** The shard services that modern groups use. */
export interface ModernGroupContext {
  readonly config: GroupConfig
  readonly random: Random
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  /** The partition of `__consumer_offsets`. */
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  /** Runs work outside the group's operation queue, until the shard closes. */
  readonly scheduler: Scheduler
  /** False once the shard has closed, so that background work can stop. */
  readonly isActive: boolean
  wallMs(): number
  monotonicMs(): number
  topics(): TopicsView
  /**
   * Returns the group of any type with this ID. An ID that has only offsets is an empty classic
   * group.
   */
  summaryOf(groupId: string): GroupSummary | null
  /** Returns the classic group with this ID. The caller must not modify or retain it. */
  findClassicGroup(groupId: string): ClassicGroup | undefined
  isArmed(groupId: string, deadlineName: string): boolean
  /** The monotonic time of a deadline, or Infinity if there is none. */
  deadlineMs(groupId: string, deadlineName: string): number
  /**
   * Runs `decide` in the group's operation queue. `errorResponse` builds the response for an error
   * code. The promise never rejects.
   */
  run<Response>(
    groupId: string,
    errorResponse: (errorCode: number) => Response,
    decide: () => Decision<Response>,
  ): Promise<Response>
  /**
   * Writes and replays the first part of the current decision, which then continues from the new
   * state. That part must be valid on its own. Returns NONE, or the error for the client.
   *
   * Writing records of a modern type replaces a classic group with the same ID: its tombstone is
   * added, and its waiting requests fail with REBALANCE_IN_PROGRESS. Likewise, writing a classic
   * group record adds the modern group's tombstones and downgrades it.
   */
  apply(groupId: string, records: readonly GroupRecord[]): number
}

/** The result of a timer or hook that has nothing to do. */
export const noDecision: Decision<void> = Object.freeze({ response: undefined })
