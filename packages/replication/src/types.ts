import type {
  BrokerEpoch,
  BrokerId,
  Clock,
  LeaderEpoch,
  LogEvent,
  Offset,
  Pace,
  Random,
  SlicedJob,
  TopicId,
  VolumeSize,
  EmitEvent,
} from '@trimaran/common'
import type { ConfiguredCredentials } from '@trimaran/protocol/sasl/configured-credentials'
import type { ObjectStore } from '@trimaran/common/object-store'
import type {
  FetchedRecords,
  EpochStart,
  LogConfig,
  PartitionLog,
  LogDirectory,
  LogDirs,
  ProducerEntry,
} from '@trimaran/log'
import type { Image } from '@trimaran/metadata'
import type { BatchHeader, TransactionGuard } from '@trimaran/protocol'
import type { RecordMemory } from '@trimaran/protocol/connection'
import type { ControllerChannel, CopyCheckChannel, ReplicaFetchChannel } from './channels.ts'
import type { IsrState } from './isr.ts'
import type { LeaderLease } from './leader-lease.ts'
import type { ReplicationMetrics } from './reporting/metrics.ts'
import type { PeerReachability } from './peer-reachability.ts'

export interface ReplicaManagerOptions {
  readonly brokerId: BrokerId
  /** Brokers with the same ID lose power together. Without one, all brokers are assumed to. */
  readonly machineId?: string | null | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logs: LogDirectory | LogDirs
  readonly controller: ControllerChannel
  readonly peers: ReplicaFetchChannel & CopyCheckChannel
  readonly lease?: LeaderLease | undefined
  readonly reachability?: PeerReachability | undefined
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
  /** Called when `damagedReplicas()` may have changed. */
  readonly onDamagedReplicasChange?: () => void
  readonly unverifiedMarker?: UnverifiedMarker | null | undefined
  readonly syncMarker?: SyncMarker | undefined
  readonly tier?: TierOptions
}

/** Records durably that this process has committed no acks=all write without a sync. */
export interface SyncMarker {
  /** While this is true, no such write may be committed. */
  readonly mayExist: boolean
  /** Does nothing after `revoke`. */
  create(): void
  /** Starts to remove the marker for the rest of this process. */
  revoke(): void
}

/** Records durably that the logs may have been written under another metadata log. */
export interface UnverifiedMarker {
  /** `replaced` by an operator, or by the quorum leader's `snapshot`. Null if it is not set. */
  readonly cause: string | null
  set(cause: 'snapshot'): void
  remove(): void
}

/** The options of tiered storage. */
export interface TierOptions {
  readonly clusterId: string
  /** Undefined if tiered storage is off on this broker. */
  readonly store: ObjectStore | undefined
  readonly sourceStore?: ObjectStore | undefined
  readonly mayBeClone?: boolean | undefined
  readonly isCopied?: boolean | undefined
  readonly properties: ReadonlyMap<string, string>
  readonly hasAuthorizer: boolean
  readonly configuredCredentials?: ConfiguredCredentials | undefined
  /** Asks the partitions' leaders. The result is −1 where the leader is unavailable. */
  readonly fetchHighWatermarks: (partitions: readonly PartitionName[]) => Promise<Offset[]>
}

/** Reports whether disk I/O has stopped completing, and the consequences for the broker. */
export interface HungDiskEffects {
  readonly isHung: () => boolean
  readonly areReadsStalled: (logDirectory: string) => boolean
  /** True while the broker cannot apply metadata, which may have moved its leaderships. */
  readonly isMetadataStale: () => boolean
}

/**
 * The broker configuration that replication reads. Each comment names Kafka's key and its default.
 */
export interface ReplicaConfig {
  /**
   * Returns the topic's configuration with its overrides applied. Called again after every config
   * change.
   */
  topic(image: Image, topicName: string): TopicReplicaConfig
  /**
   * Returns the I/O rate limits. Called again after every config change. If this method is absent,
   * nothing is throttled.
   */
  rates?(image: Image): IoRates
  /** True if the batch is a transaction's state, marker or offsets, and must always be synced. */
  isSyncedTransactionWrite?(
    image: Image,
    topicName: string,
    header: { readonly isControl: boolean; readonly isTransactional?: boolean },
  ): boolean
  /** acks.one.wait.for.followers (true) */
  readonly acksOneWaitsForFollowers?: boolean
  /** replica.lag.time.max.ms (30000) */
  readonly replicaLagTimeMaxMs: number
  /** replica.fetch.wait.max.ms (500) */
  readonly replicaFetchWaitMaxMs: number
  /**
   * The longer `maxWaitMs` that an idle follower uses: after an empty response, when it has no
   * position changes to send. Defaults to `replicaFetchWaitMaxMs`.
   */
  readonly replicaFetchIdleWaitMs?: number
  /** replica.fetch.min.bytes (1) */
  readonly replicaFetchMinBytes: number
  /** replica.fetch.max.bytes (1048576), which applies to each partition */
  readonly replicaFetchMaxBytes: number
  /** replica.fetch.response.max.bytes (10485760) */
  readonly replicaFetchResponseMaxBytes: number
  /** Maximum bytes fetched from one leader that are not yet written to disk. Defaults to 16 MiB. */
  readonly pendingWriteBytesMax?: number
  /** The node's memory for client requests, which its log directories share. */
  readonly requestBytesMax?: number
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
  /**
   * The configured min.insync.replicas. The effective value is capped at the replication factor.
   */
  readonly minInsyncReplicas: number
  readonly allowsUncleanElection?: boolean
  /**
   * Whether acks=all writes are synced while the ISR is on one machine. An explicit flush setting
   * other than flush.messages=1 turns this off.
   */
  readonly syncsOnOneMachine?: boolean
  /** Present if the topic is tiered. `log` then has no retention limits. −1 means unlimited. */
  readonly tiering?: {
    readonly isCopyDisabled: boolean
    /** Present if uploads are delayed, which exempts the topic from the recovery point. */
    readonly copyLag?: { readonly ms: number; readonly bytes: number }
    readonly retentionMs: number
    readonly retentionBytes: number
    readonly localRetentionMs: number
    readonly localRetentionBytes: number
  }
  /**
   * The entries of `leader.replication.throttled.replicas` and
   * `follower.replication.throttled.replicas`. Absent if both are empty.
   */
  readonly throttledReplicas?: Readonly<Record<'leader' | 'follower', ReadonlySet<string>>>
}

/** The rates are bytes per second, or Infinity. */
export interface IoRates {
  /** leader.replication.throttled.rate */
  readonly leader: number
  /** follower.replication.throttled.rate */
  readonly follower: number
  /**
   * The time span over which the replication quota is measured, derived from
   * replication.quota.window.num and replication.quota.window.size.seconds (10)
   */
  readonly spanSeconds: number
  /** log.cleaner.io.max.bytes.per.second */
  readonly cleaner: number
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly logDirMoves: number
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
  /** −1 if no leader is known. */
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  /** The ISR that the controller has committed, without a pending change. */
  readonly isr: readonly BrokerId[]
  readonly isrState: IsrState['kind']
  readonly replicas: readonly BrokerId[]
  /** The smaller of min.insync.replicas and the replication factor. */
  readonly effectiveMinIsr: number
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  /** Includes the records in tiered storage. */
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** A follower's lag behind the leader's high watermark at the last fetch response, in records. */
  readonly lag: number
  readonly sizeBytes: number
  /**
   * The followers' log end offsets, on the leader only. An offset is −1 until the replica fetches
   * in this leader epoch.
   */
  readonly followers: readonly { readonly brokerId: BrokerId; readonly logEndOffset: Offset }[]
  /** Returns the most recent leader epochs that have records, oldest first. */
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

/**
 * A produce with acks=0 or acks=1 waits for the leader's disk, and one with acks=−1 (all) for the
 * high watermark.
 */
export type Acks = 0 | 1 | -1

export interface AppendRequest {
  /** A client's produce counts against `queued.max.request.bytes` until its response. */
  readonly holdsRequestMemory?: boolean
  readonly acks: Acks
  /**
   * Null disables the timeout: the produce waits as long as this broker leads with enough in-sync
   * replicas.
   */
  readonly timeoutMs: number | null
  readonly partitions: readonly (AppendPartition | MirrorAppend)[]
}
export interface AppendPartition extends PartitionName {
  /**
   * Exactly one v2 batch that passed `validateProduceBatch`. The append sets its base offset and
   * leader epoch in place, and those of `header` too.
   */
  readonly batch: Uint8Array
  readonly header: BatchHeader
  /** Set by coordinators. The append is rejected unless this is the current leader epoch. */
  readonly leaderEpoch?: LeaderEpoch
  /**
   * The verification guard (KIP-890), set for transactional batches. If the producer has an open
   * transaction from an older epoch, the log appends an abort marker for it before the batch.
   */
  readonly guard?: TransactionGuard
  /**
   * Set if verification failed. The batch is rejected with this error instead of being appended.
   */
  readonly rejection?: { readonly errorCode: number; readonly errorMessage: string }
  /** The transaction version, set if the batch is a transaction marker. */
  readonly markerVersion?: number
}
/** The batches of an AppendAt request. `write` appends them if the leader can accept writes. */
export interface MirrorAppend extends Omit<AppendPartition, 'header'> {
  readonly header: Pick<BatchHeader, 'recordCount' | 'isControl'>
  write(log: PartitionLog, leaderEpoch: LeaderEpoch): ReturnType<PartitionLog['appendAsLeader']>
}
/** One result per partition of the request, in request order. */
export interface AppendResult {
  readonly errorCode: number
  readonly errorMessage: string | null
  /** −1 if the batch was rejected before the append. */
  readonly baseOffset: Offset
  /** The offset of the batch's last record, or −1 if the batch was rejected before the append. */
  readonly lastOffset: Offset
  /** The append time in Unix milliseconds if the topic uses LogAppendTime, and otherwise −1. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: Offset
  readonly currentLeader?: CurrentLeader
}

export type Isolation = 'readUncommitted' | 'readCommitted'

export interface FetchRequest {
  readonly maxWaitMs: number
  readonly minBytes: number
  /** Limits the records that the response holds in memory. */
  readonly maxBytes: number
  /** Limits all records, including file regions. Defaults to `maxBytes`. */
  readonly totalBytesMax?: number | undefined
  readonly isolation: Isolation
  /** Consumers of Fetch v11 and later may read from followers (KIP-392). */
  readonly allowFollower: boolean
  /** True for a reader that inspects this replica, and stays even if it gets no new records. */
  readonly allowOutdated?: boolean
  /**
   * The largest `max.message.bytes` of the requested topics, which bounds the size of a response's
   * first batch.
   */
  readonly batchBytesMax?: number
  /** True for the broker's own reads. No client waits for them, so they never count as stalled. */
  readonly isInternal?: boolean
  /** The partitions are served in this order until maxBytes is used up. */
  readonly partitions: readonly FetchPartition[]
  /** Set for a wide fetch, which has so many partitions that it is read in time slices. */
  readonly job?: WideFetchJob | undefined
}
export interface WideFetchJob extends SlicedJob {
  readonly pace: Pace
}
export interface RegionFetchRequest extends FetchRequest {
  /** If true, large results are file regions, for zero-copy transfer. */
  readonly allowsRegions: boolean
  /** If false, a region is verified for this fetch even if it was written or verified recently. */
  readonly usesVerificationWindow: boolean
  /** True if the client is known to reject a batch whose checksum is wrong. */
  readonly clientVerifiesChecksums: boolean
}
export interface FetchPartition extends PartitionName {
  readonly fetchOffset: Offset
  /** −1 skips the leader epoch check. */
  readonly currentLeaderEpoch: LeaderEpoch
  /** −1 skips the divergence check. */
  readonly lastFetchedEpoch: LeaderEpoch
  readonly maxBytes: number
}
/** One result per partition of the request, in request order. */
export interface FetchResult<Records extends FetchedRecords = FetchedRecords> {
  readonly errorCode: number
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  /** Sorted by first offset. Null unless the fetch is read_committed. */
  readonly abortedTransactions:
    | readonly { readonly producerId: number; readonly firstOffset: Offset }[]
    | null
  /**
   * Complete batches, possibly a view of the log's bytes, so never modify them. The first may start
   * before fetchOffset.
   */
  readonly records: Records
  readonly diverging: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null
  readonly currentLeader?: CurrentLeader
  /** The replica's leader epoch when it found the offset to be out of range or diverging. */
  readonly leaderEpoch?: LeaderEpoch
  /**
   * Set if the log has more records that cannot be read yet: their `download` from tiered storage
   * is pending, the `objectStore` has failed to return them, or their `disk` does not respond.
   */
  readonly waitsFor?: 'download' | 'objectStore' | 'disk'
}

/**
 * The source of a request, such as a `ConnectionContext`. It may close while the request is
 * delayed.
 */
export interface Requester {
  readonly closed: boolean
  /** The memory budget for fetched records. Absent for internal fetches, which have no limit. */
  readonly recordRoom?: RecordMemory | undefined
  /** Returns a function that removes the listener. */
  onClose(listener: () => void): () => void
}

export interface ListOffsetRequest extends PartitionName {
  /** A time in Unix milliseconds, or one of `listOffsetTimestamps`. */
  readonly timestamp: number
  readonly isolation: Isolation
  /** −1 skips the leader epoch check. */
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
  /** −1 if there is no such record, or on error. */
  readonly offset: Offset
  readonly timestampMs: number
  readonly leaderEpoch: LeaderEpoch
}

export interface OffsetForLeaderEpochRequest extends PartitionName {
  /** −1 skips the leader epoch check. */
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
  /** The lowest log start offset among the live replicas, or −1 on error. */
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
  /** True if the log is corrupt, and false if it has only lost records. */
  readonly isCorrupt: boolean
  /** True if reads fail with an I/O error, which an unclean election cannot fix. */
  readonly isUnreadable?: boolean
}

export interface LogDirDescription {
  readonly path: string
  readonly isCordoned: boolean
  /** NONE or KAFKA_STORAGE_ERROR. */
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
    /** True for the incomplete copy of a replica that is being moved here. */
    readonly isFuture: boolean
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

/** Gauges and counters, named after Kafka's JMX metrics. */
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
  /**
   * The number of delayed produces, like Kafka's `PurgatorySize`. `parkedFetches` is the same for
   * fetches.
   */
  readonly parkedProduces: number
  readonly parkedFetches: number
  readonly fetchSessions: number
  /** The largest lag of a local follower behind its leader's high watermark, in records. */
  readonly maxLag: number
}
