/** Prometheus gauges for tiered storage. */
import { scanInSteps, type Steps } from '@trimaran/common'
import type { SeriesLimit, WriteText } from '@trimaran/common/metrics'
import { type PerItemGauge, writePerItemGauges } from '@trimaran/common/metrics/item-series'
import type { TieredReplicaStatus, TierStatus } from '@trimaran/tiering/tier-status'
import type { Partition } from '../partition.ts'

export interface LeaderStatus extends TieredReplicaStatus {
  readonly partition: Partition
  readonly lagBytes: number
  readonly lagSegments: number
  readonly lostOffsets: number
}

type BrokerStatus = TierStatus & { readonly cachedBytes: number; readonly repairCount: number }
type TopicLeaders = readonly [topic: string, leaders: readonly LeaderStatus[]]

const total =
  (key: Exclude<keyof LeaderStatus, 'partition' | 'isExemptFromRecoveryPoint'>) =>
  ([, leaders]: TopicLeaders): number =>
    leaders.reduce((sum, each) => sum + each[key], 0)

const topicFamilies: readonly PerItemGauge<TopicLeaders>[] = [
  {
    name: 'kafka_server_brokertopicmetrics_remotelogsizebytes',
    help: 'Bytes in tiered storage',
    value: total('remoteBytes'),
  },
  {
    name: 'kafka_server_brokertopicmetrics_remotelogmetadatacount',
    help: 'Segments in tiered storage',
    value: total('remoteSegments'),
  },
  {
    name: 'kafka_server_brokertopicmetrics_remotecopylagbytes',
    help: 'Bytes of sealed segments that are not uploaded yet',
    value: total('lagBytes'),
  },
  {
    name: 'kafka_server_brokertopicmetrics_remotecopylagsegments',
    help: 'Sealed segments that are not uploaded yet',
    value: total('lagSegments'),
  },
  {
    name: 'trimaran_tier_pending_bytes',
    help: 'Bytes that are not uploaded yet, including those of active segments',
    value: total('pendingBytes'),
  },
  {
    name: 'trimaran_tier_lost_offsets',
    help: 'Offsets whose objects are missing or corrupt, and have not been uploaded again',
    value: total('lostOffsets'),
  },
]

const brokerFamilies: readonly PerItemGauge<BrokerStatus>[] = [
  {
    name: 'trimaran_tier_recovery_point_age_seconds',
    help: 'Age of the oldest change that this broker has yet to upload or back up; +Inf if unknown',
    value: each =>
      each.isRecoveryPointUnknown ? Infinity : Math.max(each.pendingAgeMs, each.backupAgeMs) / 1000,
  },
  {
    name: 'trimaran_tier_recovery_point_target_seconds',
    help: 'The configured recovery point objective (remote.log.recovery.point.ms)',
    value: each => each.recoveryPointTargetMs / 1000,
  },
  {
    name: 'trimaran_tier_cache_bytes',
    help: 'Memory that holds downloaded objects',
    value: each => each.cachedBytes,
  },
  {
    name: 'trimaran_tier_repairs',
    help: 'Lost chunks, snapshots, manifests and backups that were uploaded again since startup',
    value: each => each.repairCount,
  },
]

export function* writeTierGauges(
  write: WriteText,
  broker: BrokerStatus,
  leaders: readonly LeaderStatus[],
  limit?: SeriesLimit,
): Steps {
  const topics = new Map<string, LeaderStatus[]>()
  yield* scanInSteps(leaders, each => {
    const { topicName } = each.partition
    if (!topics.has(topicName)) topics.set(topicName, [])
    topics.get(topicName)?.push(each)
  })
  yield* writePerItemGauges(write, brokerFamilies, [broker], () => '')
  yield* writePerItemGauges(write, topicFamilies, topics, ([topic]) => `topic="${topic}"`, limit)
}
