/** Creates the state and services that a broker's replication components share. */
import { TimerQueue } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { BulkReadScheduler } from './throttling/bulk-read-scheduler.ts'
import { permanentLease } from './leader-lease.ts'
import { replicationMetrics } from './reporting/metrics.ts'
import { ReplicationThrottle } from './throttling/replication-throttle.ts'
import type { AllServices, Services } from './services.ts'
import type { UnverifiedLogs } from './follower/unverified-logs.ts'
import { FullDisks } from './disks/full-disks.ts'
import { directoriesOf, jbodOf } from './disks/log-dirs.ts'
import { PartitionEventLogger } from './reporting/partition-event-logger.ts'
import { RebuildSpace } from './repair/rebuild-space.ts'
import { StalledDirs } from './jbod.lazy.ts'
import { StorageErrors } from './disks/storage-errors.ts'
import type { TierHooks } from './tier/tiering.ts'
import { Tiering } from './tiering.lazy.ts'
import type { ReplicaManagerOptions } from './types.ts'

export interface ManagerServices extends AllServices {
  /** Null while neither this broker nor the cluster uses tiered storage. */
  tiering: Tiering | null
  unverifiedLogs: UnverifiedLogs | null
}

type ManagerParts = 'table' | 'imminentFetches' | 'takeOffline' | 'onTruncationError'

export function createServices(
  options: ReplicaManagerOptions,
  parts: Services<ManagerParts>,
): ManagerServices {
  const { brokerId, clock, random, config, logEvent, logs } = options
  const metrics = options.metrics ?? replicationMetrics(new MetricsRegistry())
  const base = { brokerId, clock, timers: new TimerQueue(clock), logEvent }
  const reporting = { emit: options.emit, table: parts.table, metrics }
  const storageErrors = new StorageErrors({ ...base, ...reporting })
  const jbod = jbodOf(logs)
  return {
    ...base,
    random,
    machineId: options.machineId ?? null,
    syncMarker: options.syncMarker,
    missingPrefixes: logs.missingPrefixes,
    ...reporting,
    storageErrors,
    hungDisk: options.hungDisk,
    fullDisks: new FullDisks(brokerId, directoriesOf(logs), storageErrors),
    rebuildSpace: new RebuildSpace({ brokerId, table: parts.table }),
    jbod,
    tiering: null,
    unverifiedLogs: null,
    stalledDirs: jbod && new StalledDirs(clock, jbod),
    throttles: {
      leader: new ReplicationThrottle(base, 'leader', metrics.throttledBytesOut),
      follower: new ReplicationThrottle(base, 'follower', metrics.throttledBytesIn),
    },
    bulkReads: new BulkReadScheduler(clock, base.timers),
    config,
    partitionLogger: new PartitionEventLogger(clock, logEvent),
    controller: options.controller,
    links: options.peers,
    lease: options.lease ?? permanentLease,
    reachability: options.reachability,
    brokerEpoch: options.brokerEpoch,
    ...parts,
  }
}

/**
 * Starts tiered storage if this broker has store settings, or if the cluster uses tiered storage.
 * In the latter case even a broker without a store needs it, to take the uploaded records of its
 * partitions into account.
 */
export function startTieringIfUsed(
  context: ManagerServices,
  { tier }: ReplicaManagerOptions,
  hooks: TierHooks,
): void {
  if (context.tiering !== null || tier === undefined) return
  if (tier.store === undefined && context.table.image.tier === null) return
  context.tiering = new Tiering(context, tier, hooks)
  context.tiering.start()
}
