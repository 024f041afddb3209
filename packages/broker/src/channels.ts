import type {
  BrokerEpoch,
  BrokerId,
  DiskState,
  LeaderEpoch,
  Offset,
  PartitionEpoch,
  TopicId,
} from '@trimaran/common'
import type {
  AddPartitionsRequest,
  LogCheckpoint,
  LogTruncation,
  SharePartitionKey,
  ShareStateOperation,
  ShareStateResult,
  StateBatch,
} from '@trimaran/coordinator'
import type { ControllerRequests } from '@trimaran/metadata'
import type { MarkerResult, TransactionMarker } from '@trimaran/protocol'

/** Sends requests to the active controller, and finds it again after it has moved. */
export interface ControllerChannel {
  /**
   * Resolves with the controller's answer. Rejects with ClusterError NOT_CONTROLLER, RPC_UNAVAILABLE or RPC_TIMEOUT when
   * there was none within `timeoutMs`; the outcome is then unknown.
   */
  request<K extends keyof ControllerRequests>(
    kind: K,
    request: ControllerRequests[K]['request'],
    timeoutMs?: number,
  ): Promise<ControllerRequests[K]['response']>
}

/** Followers fetch from a leader broker: many partitions in one request, long-polled. */
export interface ReplicaFetchChannel {
  /** Rejects with ClusterError RPC_UNAVAILABLE as soon as the link breaks, RPC_TIMEOUT if the response is lost or stands still. */
  fetch(leader: BrokerId, request: ReplicaFetchRequest): Promise<ReplicaFetchResponse>
  /** Returns true while a large response of this leader is on its way. */
  isResponseArriving?(leader: BrokerId): boolean
}

/** Incremental (after KIP-227): a request names only the partitions that changed since the last one of the session. */
export interface ReplicaFetchRequest {
  readonly replicaId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  /** The follower chooses this id. A new one starts an empty session. */
  readonly sessionId: number
  /** The epoch 0 starts the session, and 1, 2, … follow. The leader answers any other with `sessionUnknown`. */
  readonly sessionEpoch: number
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly partitions: readonly ReplicaFetchPartition[]
  readonly forgotten: readonly { readonly topicId: TopicId; readonly partition: number }[]
  /** The state of the follower's disk. Earlier releases do not send it, which reads as `hasRoom`. */
  readonly diskState: DiskState
}
export interface ReplicaFetchPartition {
  readonly topicId: TopicId
  readonly partition: number
  readonly currentLeaderEpoch: LeaderEpoch
  /** The partition epoch that the follower knows. A claim from before it left the ISR does not bring it back. */
  readonly partitionEpoch: PartitionEpoch
  /** The follower's log end offset: everything below is replicated to it. */
  readonly fetchOffset: Offset
  readonly lastFetchedEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  /** The log starts there because segment files are missing, and not because of retention. */
  readonly lacksPrefix: boolean
  readonly maxBytes: number
}
export interface ReplicaFetchResponse {
  readonly sessionUnknown: boolean
  /** A partition is listed only with records, an error, a divergence, or a new high watermark or log start. */
  readonly partitions: readonly ReplicaFetchResult[]
}
export interface ReplicaFetchResult {
  readonly topicId: TopicId
  readonly partition: number
  /** A Kafka error code: 0, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, OFFSET_OUT_OF_RANGE, … */
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly highWatermark: Offset
  readonly logStartOffset: Offset
  /**
   * Set with a divergence or OFFSET_OUT_OF_RANGE if the leader lacks the offsets from here to
   * `logStartOffset` because their files were deleted. Other results have this offset as
   * `logStartOffset`, so that followers of any release keep those records. They also set this field
   * if the follower has some of them.
   */
  readonly missingFromOffset: Offset | null
  /** The leader's largest epoch up to the follower's last one, and its end, where the follower truncates. */
  readonly diverging: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null
  /** The leader was elected uncleanly after the follower's last record, so it may lack committed ones. */
  readonly wasElectedUncleanly: boolean
  /** The records are whole batches, as they are on disk. */
  readonly records: Uint8Array
}

/**
 * The calls between transaction coordinators and the leaders of partitions. Both may be repeated. They reject with a
 * ClusterError if the link breaks or no answer comes within seconds; the outcome is then unknown.
 */
export interface TransactionChannel {
  addOrVerify(coordinator: BrokerId, request: AddOrVerifyRequest): Promise<AddOrVerifyResponse>
  writeMarkers(leader: BrokerId, request: WriteMarkersRequest): Promise<WriteMarkersResponse>
}

export interface MetadataChannel {
  /** Resolves when the broker has applied the metadata, or after `awaitMetadataMaxMs`. May reject with a ClusterError. */
  awaitMetadata(broker: BrokerId, request: AwaitMetadataRequest): Promise<unknown>
}
export interface AwaitMetadataRequest {
  /** The end of the metadata that the broker is to have. */
  readonly metadataOffset: Offset
}
/** This is above the default of `broker.session.timeout.ms`, so a broker that stays behind is fenced before it is asked again. */
export const awaitMetadataMaxMs = 10_000

/** Everything that one broker asks of another. */
export interface BrokerChannel
  extends ReplicaFetchChannel, TransactionChannel, MetadataChannel, SharePeerChannel {}

/** A leader asks this before it appends a transaction's first batch to a partition (KIP-890). */
export type AddOrVerifyRequest = Required<Omit<AddPartitionsRequest, 'connection'>>
export interface AddOrVerifyResponse {
  /** There is one Kafka error code per partition of the request, in the same order. */
  readonly errorCodes: readonly number[]
}

export interface WriteMarkersRequest {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  /** The number rises with every call of the sending broker. */
  readonly sequence: number
  readonly writes: readonly MarkerWrite[]
}
export interface MarkerWrite {
  /** All attempts of one broker to bring one marker to one partition have the same id. */
  readonly id: number
  readonly topicId: TopicId
  readonly partition: number
  /** The marker is refused in any other leader epoch, because a later leader may have taken it already. */
  readonly leaderEpoch: LeaderEpoch
  readonly marker: TransactionMarker
}
export interface WriteMarkersResponse {
  /** There is one result per write, in the same order. A marker that is not committed yet has REQUEST_TIMED_OUT. */
  readonly results: readonly MarkerResult[]
}

/**
 * The stored state of share partitions, for their leaders. The channel finds the share coordinator, and tries again for
 * some seconds while that loads or moves. The calls of one share partition take effect in their order. No promise
 * rejects; the error codes are
 * - FENCED_LEADER_EPOCH: a later leader has read the state;
 * - FENCED_STATE_EPOCH: the state was reset or made anew since this leader read it;
 * - INVALID_REQUEST: the group has no state for the partition, not yet or no longer;
 * - UNKNOWN_TOPIC_OR_PARTITION: the topic is deleted;
 * - COORDINATOR_NOT_AVAILABLE: no answer came, and a write may still take effect.
 */
export interface ShareStateChannel {
  /** Resolves when the leader epoch is stored, so that earlier leaders can write no more. */
  read(request: ReadShareStateRequest): Promise<ShareStateResult>
  /**
   * Resolves when the change is committed. State only moves forward: the start offset and the delivery counts never
   * fall, and an acknowledged or archived record stays so.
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
  /** The state epoch that `read` has returned. */
  readonly stateEpoch: number
  /** The value −1 leaves the start offset as it is. */
  readonly startOffset: Offset
  /** What has changed, in any order. Batches may overlap. */
  readonly batches: readonly StateBatch[]
}

/** The calls between brokers for share groups. They reject like those of transactions. */
export interface SharePeerChannel {
  shareState(coordinator: BrokerId, request: ShareStateRequest): Promise<ShareStateResponse>
  endOffsets(leader: BrokerId, request: EndOffsetsRequest): Promise<EndOffsetsResponse>
}
export interface ShareStateRequest {
  readonly operations: readonly ShareStateOperation[]
}
export interface ShareStateResponse {
  /** There is one result per operation, in the same order. */
  readonly results: readonly ShareStateResult[]
}
export interface EndOffsetsRequest {
  readonly partitions: readonly {
    readonly topicId: TopicId
    readonly partition: number
    /** The leader compares its log with this. */
    readonly checkpoint: LogCheckpoint | null
  }[]
}
export interface EndOffsetsResponse {
  /** There is one high watermark per partition, in the same order; −1 if the broker does not lead it. */
  readonly offsets: readonly Offset[]
  /** In the same order. Empty if the broker runs release 0.3.0. */
  readonly logs: readonly ComparedLog[]
}
export interface ComparedLog {
  /** The current checkpoint of the log; null if the broker does not lead it. */
  readonly checkpoint: LogCheckpoint | null
  readonly truncation: LogTruncation | null
}
