/** What the share coordinator is asked, and what it answers. */
import type { LeaderEpoch, Offset, TopicId } from '@trimaran/common'

/** A share partition is one partition of a topic as one share group sees it. */
export interface SharePartitionKey {
  readonly groupId: string
  readonly topicId: TopicId
  readonly partition: number
}

/** The states of a record, with Kafka's numbers. `acquired` is never stored. */
export const deliveryStates = { available: 0, acquired: 1, acknowledged: 2, archived: 4 } as const

/** A run of offsets, both ends included, that have one state and one count. */
export interface StateBatch {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  readonly deliveryState: number
  readonly deliveryCount: number
}

/** Identifies the committed prefix of the log to which a share partition's state refers. */
export interface LogCheckpoint {
  readonly endOffset: Offset
  /** The last leader epochs of that prefix, in ascending order. Empty if they are unknown. */
  readonly epochs: readonly { readonly epoch: LeaderEpoch; readonly startOffset: Offset }[]
}

/** The leader's log differs from the stored `checkpoint`, from `offset` on. */
export interface LogTruncation {
  readonly offset: Offset
  readonly checkpoint: LogCheckpoint
}

/** All operations have the same fields, so that one message between brokers carries any mix of them. */
export interface ShareStateOperation extends SharePartitionKey {
  /**
   * The group's coordinator sends `initialize`, which leaves existing state alone, `reset`, which replaces it, `delete`
   * and `summarize`. The partition's leader sends `read` and `write`. Each may be repeated.
   */
  readonly kind: 'initialize' | 'reset' | 'delete' | 'summarize' | 'read' | 'write'
  /** The leader epoch of the sender: that of the group's partition of `__consumer_offsets`, or of the topic's partition. */
  readonly leaderEpoch: LeaderEpoch
  readonly stateEpoch: number
  readonly startOffset: Offset
  readonly batches: readonly StateBatch[]
  /** Stored by `write` and `reset`. */
  readonly checkpoint?: LogCheckpoint | null
  /** `read` applies it to the stored state, and `summarize` only to its result. */
  readonly truncation?: LogTruncation | null
}

export interface ShareStateResult {
  readonly errorCode: number
  /** The group epoch at which the state was made, or reset by an administrator. */
  readonly stateEpoch: number
  /** The epoch of the last leader that has read the state; −1 if none has. */
  readonly leaderEpoch: LeaderEpoch
  /** Every record below is done with. It is −1 until a leader has applied `share.auto.offset.reset`. */
  readonly startOffset: Offset
  /** The number of acknowledged and archived offsets from `startOffset` on. */
  readonly deliveryCompleteCount: number
  /** Only `read` has batches. They ascend from `startOffset` on, do not overlap, and may have gaps. */
  readonly batches: readonly StateBatch[]
  /** Returned by `read` and `summarize`, unless the coordinator runs release 0.3.0. */
  readonly checkpoint?: LogCheckpoint | null
}

/** Says how far a group is in a share partition. The start offset is −1 until a leader has delivered from it. */
export interface ShareProgress {
  readonly startOffset: Offset
  readonly stateBatches: readonly StateBatch[]
  readonly checkpoint?: LogCheckpoint | null
}

export const shareStateError = (errorCode: number): ShareStateResult => ({
  errorCode,
  stateEpoch: -1,
  leaderEpoch: -1,
  startOffset: -1,
  deliveryCompleteCount: 0,
  batches: [],
})

/** The text whose hash places a share partition in `__share_group_state`, as in Kafka. */
export const sharePartitionName = ({ groupId, topicId, partition }: SharePartitionKey): string =>
  `${groupId}:${topicId}:${partition}`

/** Returns the first offset about which the state says nothing. */
export const stateEndOf = (startOffset: Offset, batches: readonly StateBatch[]): Offset =>
  Math.max(startOffset, (batches.at(-1)?.lastOffset ?? -1) + 1)
