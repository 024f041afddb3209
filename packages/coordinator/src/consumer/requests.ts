/** The requests of the consumer protocol (KIP-848), in the terms of their newest versions. */
import type { TopicId } from '@trimaran/common'
import type { TopicPartitions } from './member.ts'

/** A field that is null or −1 is as it was in the member's last heartbeat. */
export interface ConsumerHeartbeatRequest {
  readonly groupId: string
  readonly memberId: string
  /** Epoch 0 joins, −1 leaves, and with −2 a static member leaves for a moment. */
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** The name and the version of the client's library, if it has told them. */
  readonly clientSoftware?: string
  readonly rebalanceTimeoutMs: number
  readonly subscribedTopicNames: readonly string[] | null
  /** The empty string clears the pattern. */
  readonly subscribedTopicRegex: string | null
  readonly serverAssignor: string | null
  /** What the client holds. */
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
  /** With null the member keeps what it has. */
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
    /** What the member owns, including what it has yet to give up. */
    readonly assignment: DescribedAssignment
    readonly targetAssignment: DescribedAssignment
    /** The type is 0 for a member of the classic protocol, and 1 for one of the consumer protocol. */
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
