/** The share coordinator's requests and responses. */
import type { LeaderEpoch, Offset, TopicId } from '@trimaran/common'

/** A share partition is a topic partition as consumed by one share group. */
export interface SharePartitionKey {
  readonly groupId: string
  readonly topicId: TopicId
  readonly partition: number
}

/** The states of a record, with Kafka's numbers. `acquired` is never stored. */
export const deliveryStates = { available: 0, acquired: 1, acknowledged: 2, archived: 4 } as const

/**
 * The states of a record that waits to be written to the dead-letter queue. Kafka has only state 3,
 * which an import can bring. It omits the cause, so this broker stores one of the other two.
 */
export const archivingStates = { unknownCause: 3, rejected: 35, deliveryLimit: 67 } as const

export const isArchivingState = (state: number): boolean =>
  state === archivingStates.rejected ||
  state === archivingStates.deliveryLimit ||
  state === archivingStates.unknownCause

/** An inclusive range of offsets with the same delivery state and count. */
export interface StateBatch {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  readonly deliveryState: number
  readonly deliveryCount: number
}

/**
 * Identifies the committed prefix of the topic partition's log to which a share partition's state
 * refers. A new leader compares it with its own log to detect truncation.
 */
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

/**
 * All operations have the same fields, so that one inter-broker message can carry any mix of them.
 */
export interface ShareStateOperation extends SharePartitionKey {
  /**
   * The group coordinator sends `initialize` (keeps existing state), `reset` (replaces it),
   * `delete` and `summarize`. The partition leader sends `read` and `write`. All are safe to retry.
   */
  readonly kind: 'initialize' | 'reset' | 'delete' | 'summarize' | 'read' | 'write'
  /**
   * The sender's leader epoch. A group coordinator sends the epoch of the group's
   * `__consumer_offsets` partition, and a partition leader that of the topic partition.
   */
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
  /** The group epoch at which the state was created or last reset. */
  readonly stateEpoch: number
  /** The epoch of the last leader that has read the state; −1 if none has. */
  readonly leaderEpoch: LeaderEpoch
  /**
   * All records below this offset are complete. −1 until a leader has applied
   * `share.auto.offset.reset`.
   */
  readonly startOffset: Offset
  /** The number of acknowledged and archived offsets from `startOffset` on. */
  readonly deliveryCompleteCount: number
  /**
   * Returned only by `read`. Sorted from `startOffset`, non-overlapping, and possibly with gaps.
   */
  readonly batches: readonly StateBatch[]
  /** Returned by `read` and `summarize`. */
  readonly checkpoint?: LogCheckpoint | null
}

/**
 * A group's position in a share partition. The start offset is −1 until a leader has delivered from
 * it.
 */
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

/** The key whose hash selects a share partition's `__share_group_state` partition, as in Kafka. */
export const sharePartitionName = ({ groupId, topicId, partition }: SharePartitionKey): string =>
  `${groupId}:${topicId}:${partition}`

/** Returns the first offset that the state does not cover. */
export const stateEndOf = (startOffset: Offset, batches: readonly StateBatch[]): Offset =>
  Math.max(startOffset, (batches.at(-1)?.lastOffset ?? -1) + 1)
