import type {
  BrokerEpoch,
  BrokerId,
  DiskState,
  LeaderEpoch,
  Offset,
  PartitionEpoch,
  TopicId,
} from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'

/** Sends requests to the active controller, and rediscovers it after a failover. */
export interface ControllerChannel {
  /**
   * Resolves with the controller's response. Rejects with ClusterError NOT_CONTROLLER,
   * RPC_UNAVAILABLE or RPC_TIMEOUT if none arrives within `timeoutMs`, in which case the outcome is
   * unknown.
   */
  request<K extends keyof ControllerRequests>(
    kind: K,
    request: ControllerRequests[K]['request'],
    timeoutMs?: number,
  ): Promise<ControllerRequests[K]['response']>
}

/** Followers fetch from a leader broker: many partitions in one request, long-polled. */
export interface ReplicaFetchChannel {
  /**
   * Rejects with ClusterError RPC_UNAVAILABLE as soon as the link breaks, or RPC_TIMEOUT if the
   * response is lost or stalls.
   */
  fetch(leader: BrokerId, request: ReplicaFetchRequest): Promise<ReplicaFetchResponse>
  /** Returns true while a large response from this leader is being received. */
  isResponseArriving?(leader: BrokerId): boolean
  /** Returns the bytes in flight that fill the link to a follower, or null if that is unknown. */
  sendWindowBytes?(follower: BrokerId): number | null
  /** Returns the measured round-trip time of the link, or null if that is unknown. */
  roundTripMs?(peer: BrokerId): number | null
}

/**
 * Incremental, like KIP-227: lists only the partitions that changed since the session's previous
 * request.
 */
export interface ReplicaFetchRequest {
  readonly replicaId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  /** Chosen by the follower. A new id starts an empty session. */
  readonly sessionId: number
  /** Epoch 0 starts the session, followed by 1, 2, … An unexpected epoch gets `sessionUnknown`. */
  readonly sessionEpoch: number
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly partitions: readonly ReplicaFetchPartition[]
  readonly forgotten: readonly { readonly topicId: TopicId; readonly partition: number }[]
  /** The state of the follower's log directory with the most free space. */
  readonly diskState: DiskState
  /** The follower's log directories that are fuller than `diskState`, if it has several. */
  readonly fullLogDirs: readonly { readonly index: number; readonly state: DiskState }[]
  /**
   * The leader's process according to the follower's metadata. It is sent only to start a session.
   * Any other process responds with `sessionUnknown`.
   */
  readonly leaderIncarnationId: string | null
  /**
   * The follower's machine. It is sent only to start a session. Null if it is unknown, and from
   * releases before 0.8.0.
   */
  readonly machineId: string | null
  readonly pipeline: FetchPipelineRequest
}
export interface FetchPipelineRequest {
  /**
   * How many fetches may wait at the leader. It responds to them in order, and `maxWaitMs` starts
   * when a fetch becomes the oldest, so that an idle session costs the same at any depth.
   */
  readonly depth: number
  /** How many of the session's responses have arrived. */
  readonly responseCount: number
  /** The record bytes that the follower has memory for, in addition to those responses. */
  readonly freeBytes: number
  /** Pipelined partitions whose results the follower discards until a fetch lists them again. */
  readonly paused: readonly { readonly topicId: TopicId; readonly partition: number }[]
}
/** The size of a replica's batches in a range of offsets. */
export interface LogExtent {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  readonly sizeBytes: number
}
export interface ReplicaFetchPartition {
  readonly topicId: TopicId
  readonly partition: number
  readonly currentLeaderEpoch: LeaderEpoch
  /**
   * The partition epoch that the follower knows. It lets the leader recognize a fetch sent before
   * the follower left the ISR, which must not add the follower back.
   */
  readonly partitionEpoch: PartitionEpoch
  /** The follower's durable end offset: everything below is replicated to it. */
  readonly fetchOffset: Offset
  readonly lastFetchedEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  /** How many offsets below `logStartOffset` the follower serves from tiered storage. */
  readonly remoteOffsetCount: number
  /** Sent only until a tiered partition's first upload. See tier/replica-comparison.ts. */
  readonly extent: LogExtent | null
  /**
   * True if the follower's oldest segment files were deleted manually, rather than by retention.
   */
  readonly hasMissingPrefix: boolean
  /** True if the follower cannot read some of its records, so consumers must not be sent to it. */
  readonly isDamaged: boolean
  /** The position of the replica's directory in the follower's `log.dirs`. */
  readonly logDirIndex: number
  readonly maxBytes: number
  /**
   * The follower has appended every result so far. The leader continues after the last records that
   * it has sent, instead of at `fetchOffset`, and does not wait for their acknowledgement.
   */
  readonly isPipelined: boolean
}
export interface ReplicaFetchResponse {
  readonly sessionUnknown: boolean
  /**
   * A partition is listed only with records, an error, a divergence, or a new high watermark or log
   * start.
   */
  readonly partitions: readonly ReplicaFetchResult[]
  /** Null if the session is unknown. */
  readonly pipeline: {
    /** The session epoch of the last fetch that the results take into account. */
    readonly lastEpoch: number
    /** How long the fetch waited at the leader. The rest of its duration is the round trip. */
    readonly waitedUs: number
  } | null
}
export interface ReplicaFetchResult {
  readonly topicId: TopicId
  readonly partition: number
  /**
   * A Kafka error code: 0, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
   * OFFSET_OUT_OF_RANGE, …
   */
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly highWatermark: Offset
  /** The leader's `Partition.syncEndOffset`. Releases before 0.8.0 neither send nor obey it. */
  readonly syncEndOffset: Offset
  readonly logStartOffset: Offset
  /**
   * If the leader's oldest segment files were deleted manually, this is the offset at which its log
   * started before. The offsets from here to its actual log start offset are its "missing prefix".
   *
   * With a divergence or OFFSET_OUT_OF_RANGE, this field is set whenever there is a missing prefix.
   * Any other result puts that earlier offset in `logStartOffset`, so that followers keep their
   * copies of those records, and sets this field only if the follower has some of them.
   */
  readonly missingFromOffset: Offset | null
  /** The end of the missing prefix, if `logStartOffset` is its start. */
  readonly missingToOffset: Offset | null
  /** With a divergence or OFFSET_OUT_OF_RANGE: disabling tiering has deleted the missing prefix. */
  readonly wasPrefixTiered: boolean
  /**
   * The leader's largest epoch not above the follower's last epoch, and its end offset, to which
   * the follower truncates.
   */
  readonly diverging: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null
  /**
   * The leader won an unclean election after the follower's last record, so it may be missing
   * committed records.
   */
  readonly wasElectedUncleanly: boolean
  /** `wasElectedUncleanly` is set only to request a comparison, because the log was unverified. */
  readonly wasOnlyUnverified: boolean
  /** Complete batches in their on-disk format, unless `fragment` is set. */
  readonly records: Uint8Array
  /** The log end offset that the follower must have. */
  readonly fetchOffset: Offset
  /** Set if a batch is spread over several responses. A session has one such batch at a time. */
  readonly fragment: { readonly startByte: number; readonly totalBytes: number } | null
}

/** Before a damaged replica gives up its log, it asks the other replicas to verify theirs. */
export interface CopyCheckChannel {
  /** Rejects with a ClusterError if the link breaks or the call times out. */
  checkCopy(broker: BrokerId, request: CheckCopyRequest): Promise<CheckCopyResponse>
}
export interface CheckCopyRequest {
  readonly replicaId: BrokerId
  readonly topicId: TopicId
  readonly partition: number
  /** A new ID starts a check. The request is repeated with the same ID while that is pending. */
  readonly checkId: number
}
export interface CheckCopyResponse {
  readonly status: 'unavailable' | 'pending' | 'done'
  /**
   * The offsets that are corrupt, unreadable or in manually deleted segments, in ascending order.
   */
  readonly badRanges: readonly OffsetRange[]
}
export interface OffsetRange {
  readonly fromOffset: Offset
  /** Exclusive. */
  readonly toOffset: Offset
}
