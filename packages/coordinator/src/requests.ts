import type { LeaderEpoch, Offset, TopicId } from '@trimaran/common'
import type { TransactionGuard } from '@trimaran/protocol'

/**
 * Group coordinator requests, normalized to their newest versions. Fields that are missing from
 * older versions have defaults, and version-dependent behavior is a named flag.
 */

export interface GroupProtocol {
  readonly name: string
  /** The metadata is opaque to the coordinator, except for the topics of the `consumer` type. */
  readonly metadata: Uint8Array
}

export interface JoinGroupRequest {
  readonly groupId: string
  /** Empty if the client has no member ID yet. */
  readonly memberId: string
  /** Only a static member has an instance id (KIP-345). */
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly sessionTimeoutMs: number
  /** −1 stands for the session timeout (v0). */
  readonly rebalanceTimeoutMs: number
  readonly protocolType: string
  /** In order of preference. */
  readonly protocols: readonly GroupProtocol[]
  readonly reason: string | null
  /**
   * From v4 on (KIP-394), a client without an id gets one with MEMBER_ID_REQUIRED and joins again.
   */
  readonly requireKnownMemberId: boolean
  /**
   * From v9 on (KIP-814), a returning static leader stays leader without computing an assignment.
   */
  readonly supportsSkippingAssignment: boolean
}
export interface JoinGroupResponse {
  readonly errorCode: number
  /** −1 on error. */
  readonly generationId: number
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly leader: string
  readonly skipAssignment: boolean
  readonly memberId: string
  /** The leader gets all members, and every other member an empty list. */
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly metadata: Uint8Array
  }[]
}

export interface SyncGroupRequest {
  readonly groupId: string
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** Null, and not checked, before v5. */
  readonly protocolType: string | null
  readonly protocolName: string | null
  /** Ignored unless the sender is the group leader. */
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[]
}
export interface SyncGroupResponse {
  readonly errorCode: number
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignment: Uint8Array
}

export interface HeartbeatRequest {
  readonly groupId: string
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
}

export interface LeaveGroupRequest {
  readonly groupId: string
  readonly members: readonly {
    /** Empty if an admin client removes a static member by its instance ID. */
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly reason: string | null
  }[]
}
export interface LeaveGroupResponse {
  readonly errorCode: number
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly errorCode: number
  }[]
}

export interface CommitOffsetsRequest {
  /** When the request reached this node, on its monotonic clock. Defaults to the write's time. */
  readonly arrivedMs?: number
  readonly groupId: string
  /**
   * In a consumer group this is the member's epoch. An administrator, or a consumer that uses no
   * group management, sends −1 and an empty member id.
   */
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** Only v2 to v4 have this field. −1 stands for the broker's retention. */
  readonly retentionTimeMs: number
  /**
   * True from v9 on. Such clients support member epochs, and get GROUP_ID_NOT_FOUND where older
   * ones get ILLEGAL_GENERATION.
   */
  readonly supportsMemberEpoch: boolean
  /** The caller has checked that these topics exist. */
  readonly topics: readonly {
    readonly name: string
    /**
     * The topic's ID when the request arrived. Absent if the topic did not exist, in which case
     * `partitions` is empty.
     */
    readonly topicId?: TopicId | undefined
    readonly partitions: readonly {
      readonly partition: number
      readonly offset: Offset
      readonly leaderEpoch: LeaderEpoch
      readonly metadata: string | null
    }[]
  }[]
}
export interface TransactionalCommitRequest extends Omit<
  CommitOffsetsRequest,
  'retentionTimeMs' | 'supportsMemberEpoch'
> {
  /** From v6 on, producers handle STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND. */
  readonly supportsMemberEpoch?: boolean
  readonly producerId: number
  readonly producerEpoch: number
  /**
   * The verification guard (KIP-890). It shows that the group's `__consumer_offsets` partition was
   * added to the producer's transaction.
   */
  readonly guard: TransactionGuard
  /** A commit that has to wait is dropped if this connection closes. */
  readonly requester?: { readonly closed: boolean }
}
export interface TopicErrors {
  readonly name: string
  readonly partitions: readonly { readonly partition: number; readonly errorCode: number }[]
}

export interface FetchOffsetsRequest {
  readonly groupId: string
  /** From v9 on, consumer group members send their ID and epoch. Other clients send null and −1. */
  readonly memberId?: string | null
  readonly memberEpoch?: number
  /** Null requests all of the group's offsets. */
  readonly topics:
    | readonly { readonly name: string; readonly partitions: readonly number[] }[]
    | null
  /** Return UNSTABLE_OFFSET_COMMIT for partitions with pending transactional offsets (KIP-447). */
  readonly requireStable: boolean
}
export interface FetchOffsetsResponse {
  readonly errorCode: number
  readonly topics: readonly {
    readonly name: string
    readonly partitions: readonly {
      readonly partition: number
      /** −1 if no offset is committed. */
      readonly offset: Offset
      readonly leaderEpoch: LeaderEpoch
      readonly metadata: string
      readonly errorCode: number
    }[]
  }[]
}

export interface DescribeGroupResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly groupId: string
  readonly groupState: string
  readonly protocolType: string
  /** The protocol that was selected, once the group is stable. */
  readonly protocolData: string
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly clientId: string
    readonly clientHost: string
    readonly memberMetadata: Uint8Array
    readonly memberAssignment: Uint8Array
  }[]
}

export interface ListGroupsRequest {
  /** An empty filter matches all groups. The comparison ignores case. */
  readonly statesFilter: readonly string[]
  readonly typesFilter: readonly string[]
}
export interface ListGroupsResponse {
  readonly errorCode: number
  readonly groups: readonly {
    readonly groupId: string
    readonly protocolType: string
    readonly groupState: string
    readonly groupType: string
  }[]
}

export interface DeleteOffsetsRequest {
  readonly groupId: string
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[]
}
export interface DeleteOffsetsResponse {
  readonly errorCode: number
  readonly topics: readonly TopicErrors[]
}
