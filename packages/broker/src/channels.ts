import type { LeaderEpoch, Offset } from '@trimaran/common'
import type {
  LogCheckpoint,
  LogTruncation,
  SharePartitionKey,
  SharePeerChannel,
  ShareStateResult,
  StateBatch,
  TransactionChannel,
} from '@trimaran/coordinator'
import type { MetadataChannel } from '@trimaran/metadata'
import type { CopyCheckChannel, ReplicaFetchChannel } from '@trimaran/replication'

/** All broker-to-broker RPCs. */
export interface BrokerChannel
  extends
    ReplicaFetchChannel,
    CopyCheckChannel,
    TransactionChannel,
    MetadataChannel,
    SharePeerChannel {}

/**
 * Gives partition leaders access to persisted share partition state. The channel locates the share
 * coordinator, and retries for a few seconds while it loads or fails over. Calls for one share
 * partition take effect in order. Promises never reject. The error codes are:
 *
 * - FENCED_LEADER_EPOCH: a later leader has read the state.
 * - FENCED_STATE_EPOCH: the state was reset or recreated since this leader read it.
 * - INVALID_REQUEST: the group has no state for the partition (uninitialized or deleted).
 * - UNKNOWN_TOPIC_OR_PARTITION: the topic was deleted.
 * - COORDINATOR_NOT_AVAILABLE: there was no response, and a write may still take effect.
 */
export interface ShareStateChannel {
  /** Resolves once the leader epoch is persisted, which fences writes from earlier leaders. */
  read(request: ReadShareStateRequest): Promise<ShareStateResult>
  /**
   * Resolves once the change is committed. State is monotonic: the start offset and delivery counts
   * never decrease, and the acknowledged and archived states are final.
   */
  write(request: WriteShareStateRequest): Promise<{ readonly errorCode: number }>
}
export interface ReadShareStateRequest extends SharePartitionKey {
  readonly leaderEpoch: LeaderEpoch
  /** Rewinds the state before it is returned. */
  readonly truncation?: LogTruncation
}
export interface WriteShareStateRequest extends SharePartitionKey {
  readonly leaderEpoch: LeaderEpoch
  readonly checkpoint: LogCheckpoint
  /** The state epoch that `read` returned. */
  readonly stateEpoch: number
  /** −1 leaves the start offset unchanged. */
  readonly startOffset: Offset
  /** The changed offset ranges, in any order. They may overlap. */
  readonly batches: readonly StateBatch[]
}
