import type { LeaderEpoch, Offset, TopicId } from '@trimaran/common'
import type { TransactionGuard } from '@trimaran/protocol'

/**
 * Requests to a group's coordinator, in the terms of their newest versions. A field that older versions lack has a
 * value here, and behaviour that depends on the version is a named flag.
 */

export interface GroupProtocol {
  readonly name: string
  /** The metadata is opaque to the coordinator, except for the topics of the `consumer` type. */
  readonly metadata: Uint8Array
}

export interface JoinGroupRequest {
  readonly groupId: string
  /** The id is empty if the client has none yet. */
  readonly memberId: string
  /** Only a static member has an instance id (KIP-345). */
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly sessionTimeoutMs: number
  /** −1 stands for the session timeout (v0). */
  readonly rebalanceTimeoutMs: number
  readonly protocolType: string
  /** The protocols are in the order of the member's preference. */
  readonly protocols: readonly GroupProtocol[]
  readonly reason: string | null
  /** From v4 on (KIP-394), a client without an id gets one with MEMBER_ID_REQUIRED and joins again. */
  readonly requireKnownMemberId: boolean
  /** From v9 on (KIP-814), a static leader that came back leads on without computing an assignment. */
  readonly supportsSkippingAssignment: boolean
}
export interface JoinGroupResponse {
  readonly errorCode: number
  /** The generation is −1 if there is an error. */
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
  /** The type is null before v5, and is then not checked. */
  readonly protocolType: string | null
  readonly protocolName: string | null
  /** Only the assignments that the leader sends count. */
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
    /** The id is empty if an administrator removes a static member by its instance id. */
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
  readonly groupId: string
  /**
   * In a consumer group this is the member's epoch. An administrator, or a consumer that uses no group management,
   * sends −1 and an empty member id.
   */
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** Only v2 to v4 have this field. −1 stands for the broker's retention. */
  readonly retentionTimeMs: number
  /** v9 and later get GROUP_ID_NOT_FOUND where older versions get ILLEGAL_GENERATION, and know member epochs. */
  readonly knowsGroupIdNotFound: boolean
  /** The caller has checked that these topics exist. */
  readonly topics: readonly {
    readonly name: string
    /** The topic that had the name when the request came. It is missing if there was none, and no partition is given. */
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
  'retentionTimeMs' | 'knowsGroupIdNotFound'
> {
  readonly producerId: number
  readonly producerEpoch: number
  /** The guard shows that the group's partition is part of the producer's transaction. */
  readonly guard: TransactionGuard
  /** A commit that has to wait is dropped if this connection closes. */
  readonly requester?: { readonly closed: boolean }
}
export interface TopicErrors {
  readonly name: string
  readonly partitions: readonly { readonly partition: number; readonly errorCode: number }[]
}
export interface CommitOffsetsResponse {
  readonly topics: readonly TopicErrors[]
}

export interface FetchOffsetsRequest {
  readonly groupId: string
  /** From v9 on, a member of a consumer group names itself and its epoch. Other clients send null and −1. */
  readonly memberId?: string | null
  readonly memberEpoch?: number
  /** Null asks for all offsets that the group has. */
  readonly topics:
    | readonly { readonly name: string; readonly partitions: readonly number[] }[]
    | null
  /** The client wants UNSTABLE_OFFSET_COMMIT where a transaction is undecided (KIP-447). */
  readonly requireStable: boolean
}
export interface FetchOffsetsResponse {
  readonly errorCode: number
  readonly topics: readonly {
    readonly name: string
    readonly partitions: readonly {
      readonly partition: number
      /** The offset is −1 if none is committed. */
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
  /** An empty filter passes all groups. The comparison ignores case. */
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
