/** Share group requests and responses. Field names match the wire protocol. */
import type { Offset, TopicId } from '@trimaran/common'
import type { ShareMember, TopicPartitions } from './records.ts'
import type { LogCheckpoint } from '../share-state/operations.ts'

export interface ShareOutcome {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export const toShareOutcome = (
  errorCode: number,
  errorMessage: string | null = null,
): ShareOutcome => ({
  errorCode,
  errorMessage,
})

export interface ShareHeartbeatRequest {
  readonly groupId: string
  readonly memberId: string
  /** 0 to join, −1 to leave. */
  readonly memberEpoch: number
  /** Null here and in `subscribedTopicNames` means unchanged. */
  readonly rackId: string | null
  readonly subscribedTopicNames: readonly string[] | null
  readonly clientId: string
  readonly clientHost: string
}

export interface ShareHeartbeatResponse extends ShareOutcome {
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null if the assignment is unchanged. */
  readonly assignment: { readonly topicPartitions: readonly TopicPartitions[] } | null
}

export interface DescribedShareMember extends ShareMember {
  readonly memberId: string
  readonly memberEpoch: number
  readonly assignment: {
    readonly topicPartitions: readonly (TopicPartitions & { readonly topicName: string })[]
  }
}

export interface DescribedShareGroup extends ShareOutcome {
  readonly groupId: string
  readonly groupState: string
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly assignorName: string
  readonly members: readonly DescribedShareMember[]
}

/**
 * Admin requests use topic names. Responses add the ID, which is the zero UUID for an unknown
 * topic.
 */
export interface NamedTopic {
  readonly topicName: string
  readonly topicId: TopicId
}

export interface DescribeShareOffsetsRequest {
  readonly groupId: string
  /** Null requests every partition for which the group has state. */
  readonly topics:
    | readonly { readonly topicName: string; readonly partitions: readonly number[] }[]
    | null
}

export interface ShareOffset extends ShareOutcome {
  readonly partitionIndex: number
  /** −1 if the group has not started consuming the partition. */
  readonly startOffset: Offset
  readonly leaderEpoch: number
  readonly deliveryCompleteCount: number
  readonly checkpoint: LogCheckpoint | null
}

export interface DescribeShareOffsetsResponse extends ShareOutcome {
  readonly topics: readonly (NamedTopic & { readonly partitions: readonly ShareOffset[] })[]
}

export interface AlterShareOffsetsRequest {
  readonly groupId: string
  readonly topics: readonly {
    readonly topicName: string
    readonly partitions: readonly {
      readonly partitionIndex: number
      readonly startOffset: Offset
      readonly checkpoint?: LogCheckpoint | null
    }[]
  }[]
}

export interface AlterShareOffsetsResponse extends ShareOutcome {
  readonly responses: readonly (NamedTopic & {
    readonly partitions: readonly (ShareOutcome & { readonly partitionIndex: number })[]
  })[]
}

export interface DeleteShareOffsetsRequest {
  readonly groupId: string
  readonly topics: readonly { readonly topicName: string }[]
}

export interface DeleteShareOffsetsResponse extends ShareOutcome {
  readonly responses: readonly (NamedTopic & ShareOutcome)[]
}
