/**
 * How a type of group plugs into the group shard. A *modern* group (consumer, share) has no live object: it is the fold
 * of its records, and functions that decide on that fold. A type is listed in `group-types.ts`.
 */
import type { LeaderEpoch, LogEvent, Random, Tell, TimerQueue, TopicId } from '@trimaran/common'
import type { GroupConfig } from '../config.ts'
import type { CommitRules, GroupFace, GroupTypeName } from '../group/face.ts'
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

/** The fold of one group's records of one type. */
export interface ModernGroup<Rec extends ModernRecord = ModernRecord> extends GroupFace {
  readonly type: ModernTypeName
  /** Null if the type has no committed offsets. Such a group never expires, and never becomes a classic one. */
  readonly commitRules: CommitRules | null
  /** True if no record of the group stands, so that the fold is dropped. */
  readonly isVacant: boolean
  /** Takes any record at any time, because compaction may have removed any earlier one. */
  replay(record: Rec): void
  /** The tombstones of all records that stand, in an order that may end anywhere. */
  tombstones(): Rec[]
}

export interface GroupType<
  Rec extends ModernRecord = ModernRecord,
  Group extends ModernGroup<Rec> = ModernGroup<Rec>,
> extends RecordCodec<Rec> {
  readonly name: ModernTypeName
  /** The int16 with which the keys of its records begin. `decode` gets no others. */
  readonly keyTypes: readonly number[]
  /** The kind of a member's target. A decision too large for one batch is cut between two of these, and only there. */
  readonly targetKind: Rec['kind']
  newGroup(groupId: string): Group
  /** Arms the deadlines of a group that a load has found. */
  onLoaded(host: ModernHost, group: Group): Decision<void>
  /** Runs for every group of the type. A group that must notice a deletion during a move also looks in `onLoaded`. */
  onTopicDeleted?(host: ModernHost, group: Group, topic: DeletedTopic): Decision<void>
  /** Without this, an empty group is deleted by its tombstones alone. */
  readonly deletion?: {
    /** Deletes what an empty group has outside the shard. It runs outside the mailbox, and never rejects. */
    prepare(host: ModernHost, groupId: string): Promise<number>
    /** True if nothing is left outside the shard. */
    isPrepared(group: Group): boolean
  }
  /** Without this, JoinGroup gets INCONSISTENT_GROUP_PROTOCOL and the other three UNKNOWN_MEMBER_ID. */
  readonly classicMembers?: ClassicMembers<Group>
}

export interface DeletedTopic {
  readonly id: TopicId
  readonly name: string
}

/** The classic protocol, for a group that has members. JoinGroup turns an empty group into a classic one instead. */
export interface ClassicMembers<Group> {
  join(host: ModernHost, group: Group, request: JoinGroupRequest): Decision<JoinGroupResponse>
  sync(host: ModernHost, group: Group, request: SyncGroupRequest): Decision<SyncGroupResponse>
  heartbeat(
    host: ModernHost,
    group: Group,
    request: HeartbeatRequest,
  ): Decision<{ readonly errorCode: number }>
  leave(host: ModernHost, group: Group, request: LeaveGroupRequest): Decision<LeaveGroupResponse>
}

/** What one operation has decided. If the log refuses its records, the request gets that error and nothing changes. */
export interface Decision<Answer> {
  /** The answer leaves when all records of the group are committed, those of earlier decisions too. */
  readonly answer: Answer
  /** One batch, replayed as soon as the log accepts it. See `ModernHost.apply` for a change of type. */
  readonly records?: readonly GroupRecord[]
  /** These take effect with the records. A refused decision only puts off those of them that are armed. */
  readonly deadlines?: readonly Deadline[]
  /** Runs once the records are committed, however late, and before the answer: events, logs, work outside the shard. */
  readonly effects?: () => void
  /** The records make the group a classic one, which rebalances for this cause. */
  readonly classicRebalance?: RebalanceCause
}

/** A deadline of a group, by a name such as `session ${memberId}`. All of them end with the group's fold. */
export type Deadline =
  | {
      readonly name: string
      readonly afterMs: number
      /** Decides in the mailbox, unless the deadline has moved meanwhile; and again a second after a refusal. */
      readonly expired: () => Decision<void>
    }
  | { readonly name: string; readonly afterMs: null }

/** What the decisions of modern groups need of the shard that they live in. */
export interface ModernHost {
  readonly config: GroupConfig
  readonly random: Random
  readonly logEvent: LogEvent
  readonly tell: Tell
  /** The partition of `__consumer_offsets`. */
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  /** For pauses of work outside the mailbox, such as between slices. These timers end with the shard. */
  readonly timers: TimerQueue
  /** False once the shard has closed, so that work outside of it can end. */
  readonly isActive: boolean
  wallMs(): number
  monotonicMs(): number
  topics(): TopicsView
  /** The group of any type that has this id. Offsets alone make an empty classic group. */
  faceOf(groupId: string): GroupFace | null
  /** The group with this id if it is a classic one. The caller must neither change nor keep it. */
  classicOf(groupId: string): ClassicGroup | undefined
  isArmed(groupId: string, deadlineName: string): boolean
  /** The monotonic time of a deadline, or Infinity if there is none. */
  deadlineMs(groupId: string, deadlineName: string): number
  /** Decides in the group's mailbox. `refused` makes the answer for an error code. The promise never rejects. */
  run<Answer>(
    groupId: string,
    refused: (errorCode: number) => Answer,
    decide: () => Decision<Answer>,
  ): Promise<Answer>
  /**
   * Writes a first part of the running decision, which then goes on from the new fold. The part must make sense if the
   * log ends with it. Returns NONE, or the error for the client.
   *
   * Records of a modern type end a classic group of that id: its tombstone is added, and its parked requests get
   * REBALANCE_IN_PROGRESS. The fold's tombstones with a classic record behind them make a classic group.
   */
  apply(groupId: string, records: readonly GroupRecord[]): number
}

/** The decision of a deadline or a hook that finds nothing to do. */
export const noDecision: Decision<void> = Object.freeze({ answer: undefined })
