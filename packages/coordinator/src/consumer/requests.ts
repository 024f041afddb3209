/** Consumer protocol requests and responses (KIP-848), normalized to their newest versions. */
import type { TopicId } from '@trimaran/common'
import type { TopicPartitions } from './member.ts'

/** Null or −1 in a field means unchanged since the member's last heartbeat. */
export interface ConsumerHeartbeatRequest {
  readonly groupId: string
  readonly memberId: string
  /** 0 to join, −1 to leave, and −2 for a static member to leave temporarily. */
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** The client library's name and version, if it sent them. */
  readonly clientSoftware?: string
  /** The client may not have received the response to its previous heartbeat. */
  readonly mayFollowFailure?: boolean
  readonly rebalanceTimeoutMs: number
  readonly subscribedTopicNames: readonly string[] | null
  /** The empty string clears the pattern. */
  readonly subscribedTopicRegex: string | null
  readonly serverAssignor: string | null
  /** The partitions that the client owns. */
  readonly topicPartitions: TopicPartitions | null
  /** From v1 on (KIP-1082), the client chooses its member id. */
  readonly choosesMemberId: boolean
  /** A pattern matches only topics that the client may describe. */
  readonly mayDescribe: (topic: string) => boolean
}

export interface ConsumerHeartbeatResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null if the assignment is unchanged. */
  readonly assignment: { readonly topicPartitions: TopicPartitions } | null
}

export interface DescribedAssignment {
  readonly topicPartitions: readonly {
    readonly topicId: TopicId
    readonly topicName: string
    readonly partitions: readonly number[]
  }[]
}

export interface DescribeConsumerGroupResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly groupId: string
  readonly groupState: string
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly assignorName: string
  readonly members: readonly {
    readonly memberId: string
    readonly instanceId: string | null
    readonly rackId: string | null
    readonly memberEpoch: number
    readonly clientId: string
    readonly clientHost: string
    readonly subscribedTopicNames: readonly string[]
    readonly subscribedTopicRegex: string
    /** The partitions that the member owns, including those pending revocation. */
    readonly assignment: DescribedAssignment
    readonly targetAssignment: DescribedAssignment
    /** 0 for the classic protocol, 1 for the consumer protocol. */
    readonly memberType: number
  }[]
}

export const consumerHeartbeatError = (
  errorCode: number,
  errorMessage: string | null = null,
): ConsumerHeartbeatResponse => ({
  errorCode,
  errorMessage,
  memberId: null,
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  assignment: null,
})

export const consumerGroupError = (
  groupId: string,
  errorCode: number,
  errorMessage: string | null = null,
): DescribeConsumerGroupResponse => ({
  errorCode,
  errorMessage,
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
})
