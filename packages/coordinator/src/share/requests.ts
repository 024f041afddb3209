/** What share groups are asked, and what they answer. The fields are those of the wire. */
import type { Offset, TopicId } from '@trimaran/common'
import type { ShareMember, TopicPartitions } from './records.ts'
import type { LogCheckpoint } from '../share-state/operations.ts'

export interface ShareOutcome {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export const outcomeOf = (errorCode: number, errorMessage: string | null = null): ShareOutcome => ({
  errorCode,
  errorMessage,
})

export interface ShareHeartbeatRequest {
  readonly groupId: string
  readonly memberId: string
  /** Epoch 0 joins, and −1 leaves. */
  readonly memberEpoch: number
  /** Here and for the names, null means as before. */
  readonly rackId: string | null
  readonly subscribedTopicNames: readonly string[] | null
  readonly clientId: string
  readonly clientHost: string
}

export interface ShareHeartbeatResponse extends ShareOutcome {
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** With null the member keeps what it has. */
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

/** Administrators name topics. Their answers have the id too, which is the zero id for a name that does not exist. */
export interface NamedTopic {
  readonly topicName: string
  readonly topicId: TopicId
}

export interface DescribeShareOffsetsRequest {
  readonly groupId: string
  /** Null asks for every partition that the group has state of. */
  readonly topics:
    | readonly { readonly topicName: string; readonly partitions: readonly number[] }[]
    | null
}

export interface ShareOffset extends ShareOutcome {
  readonly partitionIndex: number
  /** The offset is −1 if the group has not begun to read the partition. */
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
