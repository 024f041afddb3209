import type { BrokerEpoch, BrokerId, LeaderEpoch, Offset, TopicId } from '@trimaran/common'
import type {
  AddPartitionsRequest,
  LogCheckpoint,
  LogTruncation,
  SharePartitionKey,
  ShareStateOperation,
  ShareStateResult,
  StateBatch,
} from '@trimaran/coordinator'
import type { MarkerResult, TransactionMarker } from '@trimaran/protocol'
import type { CopyCheckChannel, ReplicaFetchChannel } from '@trimaran/replication'

/**
 * RPCs between transaction coordinators and partition leaders. Both are safe to retry. They reject
 * with a ClusterError if the link breaks or they time out after a few seconds, in which case the
 * outcome is unknown.
 */
export interface TransactionChannel {
  addOrVerify(coordinator: BrokerId, request: AddOrVerifyRequest): Promise<AddOrVerifyResponse>
  writeMarkers(leader: BrokerId, request: WriteMarkersRequest): Promise<WriteMarkersResponse>
}

export interface MetadataChannel {
  /**
   * Resolves when the broker has applied the metadata, or after `awaitMetadataMaxMs`. May reject
   * with a ClusterError.
   */
  awaitMetadata(broker: BrokerId, request: AwaitMetadataRequest): Promise<unknown>
}
export interface AwaitMetadataRequest {
  /** The metadata end offset to wait for. */
  readonly metadataOffset: Offset
}
/**
 * The timeout of `awaitMetadata`. It exceeds the default `broker.session.timeout.ms`, so that an
 * unresponsive broker is fenced before the call is repeated.
 */
export const awaitMetadataMaxMs = 10_000

/** All broker-to-broker RPCs. */
export interface BrokerChannel
  extends
    ReplicaFetchChannel,
    CopyCheckChannel,
    TransactionChannel,
    MetadataChannel,
    SharePeerChannel {}

/** A leader sends this before it appends a transaction's first batch to a partition (KIP-890). */
export type AddOrVerifyRequest = Required<Omit<AddPartitionsRequest, 'connection'>>
export interface AddOrVerifyResponse {
  /** One Kafka error code per requested partition, in order. */
  readonly errorCodes: readonly number[]
}

export interface WriteMarkersRequest {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  /** Increases with every call from the sending broker. */
  readonly sequence: number
  readonly writes: readonly MarkerWrite[]
}
export interface MarkerWrite {
  /** Stays the same across a broker's retries of one marker for one partition. */
  readonly id: number
  readonly topicId: TopicId
  readonly partition: number
  /**
   * The marker is rejected in any other leader epoch, because a later leader may already have
   * written it.
   */
  readonly leaderEpoch: LeaderEpoch
  readonly marker: TransactionMarker
}
export interface WriteMarkersResponse {
  /** One result per write, in order. A marker that is not committed yet gets REQUEST_TIMED_OUT. */
  readonly results: readonly MarkerResult[]
}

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

/** Broker-to-broker RPCs for share groups. They reject in the same way as `TransactionChannel`. */
export interface SharePeerChannel {
  shareState(coordinator: BrokerId, request: ShareStateRequest): Promise<ShareStateResponse>
  endOffsets(leader: BrokerId, request: EndOffsetsRequest): Promise<EndOffsetsResponse>
}
export interface ShareStateRequest {
  readonly operations: readonly ShareStateOperation[]
}
export interface ShareStateResponse {
  /** One result per operation, in order. */
  readonly results: readonly ShareStateResult[]
}
export interface EndOffsetsRequest {
  readonly partitions: readonly {
    readonly topicId: TopicId
    readonly partition: number
    /** The leader compares its log with this checkpoint to detect a truncation. */
    readonly checkpoint: LogCheckpoint | null
  }[]
}
export interface EndOffsetsResponse {
  /** One high watermark per partition, in order, or −1 if the broker is not its leader. */
  readonly offsets: readonly Offset[]
  /** One entry per partition, in order. Empty if the broker runs release 0.3.0. */
  readonly logs: readonly LogComparison[]
}
/**
 * The result of comparing a leader's log with a checkpoint (an earlier high watermark and the
 * leader epochs up to it). `truncation` is set if the log has lost records since.
 */
export interface LogComparison {
  /** The current checkpoint of the log; null if the broker does not lead it. */
  readonly checkpoint: LogCheckpoint | null
  readonly truncation: LogTruncation | null
}
