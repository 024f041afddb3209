import type {
  BrokerEpoch,
  BrokerId,
  Clock,
  LeaderEpoch,
  LogEvent,
  Offset,
  Random,
  TopicId,
  VolumeSize,
  EmitEvent,
} from '@trimaran/common'
import type { EpochStart, LogConfig, LogDirectory, ProducerEntry } from '@trimaran/log'
import type { Image } from '@trimaran/metadata'
import type { BatchHeader, TransactionGuard } from '@trimaran/protocol'
import type { ControllerChannel, ReplicaFetchChannel } from '../channels.ts'
import type { LeaderLease } from '../leader-lease.ts'
import type { ReplicationMetrics } from '../metrics.ts'
import type { RecordMemory } from '../connection.ts'

export interface ReplicaManagerOptions {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly random: Random
  readonly logs: LogDirectory
  readonly controller: ControllerChannel
  readonly peers: ReplicaFetchChannel
  readonly lease?: LeaderLease | undefined
  readonly config: ReplicaConfig
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  readonly metrics?: ReplicationMetrics
  /** Returns the epoch of this broker's registration, or −1 before the first one. */
  readonly brokerEpoch: () => BrokerEpoch
  /**
   * Maximum replicas updated per event loop iteration. Simulations lower the limit in order to
   * reach it.
   */
  readonly replicasPerTurn?: number
  readonly hungDisk?: HungDiskEffects
}

export interface HungDiskEffects {
  readonly isHung: () => boolean
  readonly areReadsStalled: () => boolean
  /** True while the broker cannot apply metadata, which may have moved its leaderships. */
  readonly isMetadataStale: () => boolean
}

/**
 * The broker configuration that replication reads. Each comment names Kafka's key and its default.
 */
export interface ReplicaConfig {
  /**
   * The topic's configuration with its overrides applied. It is read again when a configuration
   * changes.
   */
  topic(image: Image, topicName: string): TopicReplicaConfig
  /** It is read again when a configuration changes. Without it nothing is throttled. */
  rates?(image: Image): IoRates
  /** replica.lag.time.max.ms (30000) */
  readonly replicaLagTimeMaxMs: number
  /** replica.fetch.wait.max.ms (500) */
  readonly replicaFetchWaitMaxMs: number
  /**
   * The wait of a fetch without updates that follows an empty response. Defaults to the normal
   * wait.
   */
  readonly replicaFetchIdleWaitMs?: number
  /** replica.fetch.min.bytes (1) */
  readonly replicaFetchMinBytes: number
  /** replica.fetch.max.bytes (1048576), which applies to each partition */
  readonly replicaFetchMaxBytes: number
  /** replica.fetch.response.max.bytes (10485760) */
  readonly replicaFetchResponseMaxBytes: number
  /** Bytes from one leader that may wait in memory for the disk; 16 MiB by default. */
  readonly unwrittenBytesMax?: number
  /** replica.fetch.backoff.ms (1000) */
  readonly replicaFetchBackoffMs: number
  /** replica.high.watermark.checkpoint.interval.ms (5000) */
  readonly highWatermarkCheckpointIntervalMs: number
  /** log.flush.offset.checkpoint.interval.ms (60000) */
  readonly recoveryPointCheckpointIntervalMs: number
  /** log.retention.check.interval.ms (300000) */
  readonly retentionCheckIntervalMs: number
  readonly producerExpirationCheckIntervalMs: number
  /** log.cleaner.backoff.ms (15000), or null if log.cleaner.enable is false */
  cleanerBackoffMs?(image: Image): number | null
}
export interface TopicReplicaConfig {
  readonly log: LogConfig
  /** The configured min.insync.replicas. The replication factor caps the value that is in force. */
  readonly minInsyncReplicas: number
  readonly allowsUncleanElection?: boolean
  /**
   * The items of `leader.` and `follower.replication.throttled.replicas`, unless both are empty.
   */
  readonly throttledReplicas?: Readonly<Record<'leader' | 'follower', ReadonlySet<string>>>
}

/** The rates are bytes per second, or Infinity. */
export interface IoRates {
  /** leader.replication.throttled.rate */
  readonly leader: number
  /** follower.replication.throttled.rate */
  readonly follower: number
  /** The span of replication.quota.window.num and .size.seconds (10) */
  readonly spanSeconds: number
  /** log.cleaner.io.max.bytes.per.second */
  readonly cleaner: number
}

export interface PartitionName {
  readonly topicId: TopicId
  readonly partition: number
}

/**
 * A replica on this broker. It is mutated in place, so callers must read it synchronously and not
 * retain it.
 */
export interface HostedPartition {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
  /** A replica is offline if its log has failed, or if there is no leader to follow. */
  readonly role: 'leader' | 'follower' | 'offline'
  /** The id is −1 if no leader is known. */
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  /** The ISR that the controller has committed, without a pending change. */
  readonly isr: readonly BrokerId[]
  readonly isrState: 'committed' | 'pendingShrink' | 'pendingExpand'
  readonly replicas: readonly BrokerId[]
  /** The smaller of min.insync.replicas and the replication factor. */
  readonly effectiveMinIsr: number
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Records that a follower was behind the leader's high watermark at the last response. */
  readonly lag: number
  readonly sizeBytes: number
  /**
   * The followers' log end offsets, on the leader only. An offset is −1 until the replica fetches
   * in this leader epoch.
   */
  readonly followers: readonly { readonly brokerId: BrokerId; readonly logEndOffset: Offset }[]
  /** Returns the last leader epochs that have records, in their order. */
  lastEpochs(countMax: number): EpochStart[]
  /** Returns the largest epoch of the log up to `epoch`, and where it ends (KIP-279). */
  endOffsetForEpoch(epoch: LeaderEpoch): { epoch: LeaderEpoch; endOffset: Offset }
  producer(producerId: number): Readonly<ProducerEntry> | undefined
  /** Returns the producers that have a transaction open here, the oldest transaction first. */
  openTransactions(): Iterable<Readonly<ProducerEntry>>
}

/**
 * The partition's leader as known here. Sent with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH
 * (KIP-951).
 */
export interface CurrentLeader {
  readonly leaderId: BrokerId
  readonly leaderEpoch: LeaderEpoch
}

/** With 0 and 1 a produce waits for the leader's own disk, with −1 (all) for the high watermark. */
export type Acks = 0 | 1 | -1

export interface AppendRequest {
  readonly acks: Acks
  /** With null, the produce waits as long as this broker leads with enough in-sync replicas. */
  readonly timeoutMs: number | null
  readonly partitions: readonly AppendPartition[]
}
export interface AppendPartition extends PartitionName {
  /**
   * Exactly one v2 batch that validateProduceBatch accepted; offset and epoch are stamped into it
   * in place.
   */
  readonly batch: Uint8Array
  readonly header: BatchHeader
  /** Set by coordinators. The append is rejected unless this is the current leader epoch. */
  readonly leaderEpoch?: LeaderEpoch
  /**
   * A transactional batch comes with the guard of its verification. If the producer has a
   * transaction of an older epoch open, the log appends an abort marker for that one before the
   * batch.
   */
  readonly guard?: TransactionGuard
  /**
   * Set if verification failed. The batch is rejected with this error instead of being appended.
   */
  readonly refusal?: { readonly errorCode: number; readonly errorMessage: string }
  /** A marker comes with its transaction version. */
  readonly markerVersion?: number
}
/** There is one result per partition of the request, in the same order. */
export interface AppendResult {
  readonly errorCode: number
  readonly errorMessage: string | null
  /** −1 if the batch was rejected before the append. */
  readonly baseOffset: Offset
  /** The offset of the batch's last record, or −1 if the batch was rejected before the append. */
  readonly lastOffset: Offset
  /** The append time in Unix milliseconds, or −1 unless the topic stamps it. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: Offset
  readonly currentLeader?: CurrentLeader
}

export type Isolation = 'readUncommitted' | 'readCommitted'

export interface FetchRequest {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly isolation: Isolation
  /** Consumers of Fetch v11 and later may read from followers (KIP-392). */
  readonly allowFollower: boolean
  /**
   * The largest `max.message.bytes` of the topics: the first batch of a response may be as large.
   */
  readonly batchBytesMax?: number
  /** The partitions are served in this order until maxBytes is used up. */
  readonly partitions: readonly FetchPartition[]
}
export interface FetchPartition extends PartitionName {
  readonly fetchOffset: Offset
  /** The value −1 skips the check of the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch
  /** The value −1 skips the check for divergence. */
  readonly lastFetchedEpoch: LeaderEpoch
  readonly maxBytes: number
}
/** There is one result per partition of the request, in the same order. */
export interface FetchResult {
  readonly errorCode: number
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  /** The list is sorted by first offset. It is null unless the fetch is read_committed. */
  readonly abortedTransactions:
    | readonly { readonly producerId: number; readonly firstOffset: Offset }[]
    | null
  /**
   * Complete batches, possibly a view of the log's bytes, so never modify them. The first may start
   * before fetchOffset.
   */
  readonly records: Uint8Array
  readonly diverging: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null
  readonly currentLeader?: CurrentLeader
}

/** A requester that may go away while its request is parked. A `ConnectionContext` is one. */
export interface Requester {
  readonly closed: boolean
  /** Absent for the node's internal fetches, which have no memory limit. */
  readonly recordRoom?: RecordMemory | undefined
  /** Returns a function that removes the listener. */
  onClose(listener: () => void): () => void
}

export interface ListOffsetRequest extends PartitionName {
  /** A time in Unix milliseconds, or one of `listOffsetTimestamps`. */
  readonly timestamp: number
  readonly isolation: Isolation
  /** The value −1 skips the check of the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch
}
export const listOffsetTimestamps = {
  latest: -1,
  earliest: -2,
  maxTimestamp: -3,
  earliestLocal: -4,
  latestTiered: -5,
} as const
export interface ListOffsetResult {
  readonly errorCode: number
  /** The offset is −1 if there is no such record, and with an error. */
  readonly offset: Offset
  readonly timestampMs: number
  readonly leaderEpoch: LeaderEpoch
}

export interface OffsetForLeaderEpochRequest extends PartitionName {
  /** The value −1 skips the check of the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch
  readonly leaderEpoch: LeaderEpoch
}
/** The epoch and the offset are −1 if the epoch is not known. */
export interface OffsetForLeaderEpochResult {
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly endOffset: Offset
}

export interface ProducersResult {
  readonly errorCode: number
  readonly producers: Iterable<Readonly<ProducerEntry>>
}

export interface DeleteRecordsRequest extends PartitionName {
  /** The new log start offset, or −1 for the high watermark. */
  readonly offset: Offset
  readonly timeoutMs: number
}
export interface DeleteRecordsResult {
  readonly errorCode: number
  /** The lowest log start among the live replicas; −1 with an error. */
  readonly lowWatermark: Offset
}

/** A replica whose log is corrupt or has lost records. */
export interface IncompleteReplica extends PartitionName {
  readonly topicName: string
  readonly sizeBytes: number
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** A lower bound on the number of missing offsets. */
  readonly missingCount: number
  readonly isDamaged: boolean
  /** The disk fails to read the records. An unclean election does not help then. */
  readonly isUnreadable?: boolean
}

export interface LogDirDescription {
  /** The code is NONE or KAFKA_STORAGE_ERROR. */
  readonly errorCode: number
  readonly replicas: readonly {
    readonly topicId: TopicId
    readonly topicName: string
    readonly partition: number
    readonly sizeBytes: number
    /**
     * How far a follower's log end is behind the leader's high watermark. For a replica that has
     * lost records, the number of lost offsets, and at least 1 if it is corrupt.
     */
    readonly offsetLag: Offset
  }[]
  /** The volume that holds the directory, or null if its size is unknown. */
  readonly volume: VolumeSize | null
}

/**
 * The listener is called synchronously when this broker gains or loses a leadership. It must not
 * throw.
 */
export interface LeadershipListener {
  onElected(topicName: string, partition: number, leaderEpoch: LeaderEpoch): void
  onResigned(topicName: string, partition: number): void
}

/** Gauges and counters under the names of Kafka's beans in camelCase. */
export interface ReplicationStatus {
  readonly partitionCount: number
  readonly leaderCount: number
  readonly offlineReplicaCount: number
  readonly underReplicatedPartitions: number
  readonly underMinIsrPartitionCount: number
  readonly atMinIsrPartitionCount: number
  readonly isrShrinks: number
  readonly isrExpands: number
  readonly failedIsrUpdates: number
  readonly parkedProduces: number
  readonly parkedFetches: number
  readonly fetchSessions: number
  /** The largest lag of a local follower behind its leader's high watermark, in records. */
  readonly maxLag: number
}
