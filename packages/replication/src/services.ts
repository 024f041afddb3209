import type {
  BrokerEpoch,
  BrokerId,
  Clock,
  ClusterError,
  LogEvent,
  Random,
  TimerQueue,
  EmitEvent,
} from '@trimaran/common'
import type { BrokerLogs, LogDirs } from '@trimaran/log'
import type { BulkReadScheduler } from './throttling/bulk-read-scheduler.ts'
import type { ControllerChannel, ReplicaFetchChannel } from './channels.ts'
import type { LeaderLease } from './leader-lease.ts'
import type { ReplicationMetrics } from './reporting/metrics.ts'
import type { ReplicationThrottle, ThrottleSide } from './throttling/replication-throttle.ts'
import type { ImminentFetches } from './imminent-fetches.ts'
import type { FullDisks } from './disks/full-disks.ts'
import type { PartitionEventLogger } from './reporting/partition-event-logger.ts'
import type { PartitionTable } from './partition-table.ts'
import type { Partition } from './partition.ts'
import type { PeerReachability } from './peer-reachability.ts'
import type { RebuildSpace } from './repair/rebuild-space.ts'
import type { StalledDirs } from './disks/stalled-dirs.ts'
import type { StorageErrors } from './disks/storage-errors.ts'
import type { HungDiskEffects, ReplicaConfig, SyncMarker } from './types.ts'

/** The services that one component uses. */
export type Services<Name extends keyof AllServices> = Pick<AllServices, Name>

/**
 * The ports and the shared state of a broker's replication components. None of them depends on a
 * component. A component that needs another one declares the interface that it uses.
 */
export interface AllServices {
  readonly brokerId: BrokerId
  /** Brokers with the same ID lose power together. Null if it is unknown. */
  readonly machineId: string | null
  readonly syncMarker: SyncMarker | undefined
  readonly clock: Clock
  readonly random: Random
  readonly timers: TimerQueue
  /** The replicas on this broker. */
  readonly table: PartitionTable
  /** Tracks which of the local and follower disks are full. */
  readonly fullDisks: FullDisks
  readonly rebuildSpace: RebuildSpace
  /** The offset ranges that logs lack because their oldest segment files were deleted manually. */
  readonly missingPrefixes: BrokerLogs['missingPrefixes']
  /** The log directories. This and `stalledDirs` are null if the broker has only one. */
  readonly jbod: LogDirs | null
  readonly stalledDirs: StalledDirs | null
  readonly storageErrors: StorageErrors
  /** Reports whether disk I/O has stopped completing. */
  readonly hungDisk: HungDiskEffects | undefined
  /** The leaders to which this broker is about to send a replica fetch. */
  readonly imminentFetches: ImminentFetches
  readonly throttles: Readonly<Record<ThrottleSide, ReplicationThrottle>>
  readonly bulkReads: BulkReadScheduler
  readonly config: ReplicaConfig
  readonly logEvent: LogEvent
  /** Records a cluster event in the node's journal. */
  readonly emit: EmitEvent
  readonly metrics: ReplicationMetrics
  readonly partitionLogger: PartitionEventLogger
  readonly controller: ControllerChannel
  readonly links: Pick<ReplicaFetchChannel, 'roundTripMs' | 'sendWindowBytes'>
  /** Confirms with the metadata quorum that this broker has not been replaced as a leader. */
  readonly lease: LeaderLease
  /** Undefined if an unreachable follower gets the full lag time. */
  readonly reachability: PeerReachability | undefined
  readonly brokerEpoch: () => BrokerEpoch
  /** Stops serving a partition whose log has failed. Other partitions are unaffected. */
  readonly takeOffline: (partition: Partition, error: ClusterError) => void
  /** Reports that a follower cannot read the records that it must truncate. */
  readonly onTruncationError: (
    partition: Partition,
    error: ClusterError,
    losesCommitted: boolean,
  ) => void
}
