/** Per-partition metrics, for Prometheus and as JMX beans. */
import { scanInSteps, type Steps } from '@trimaran/common'
import type { SeriesLimit, WriteText } from '@trimaran/common/metrics'
import { type PerItemGauge, ItemSeries } from '@trimaran/common/metrics/item-series'
import type { HostedPartition } from '@trimaran/replication'

type PartitionFamily = PerItemGauge<HostedPartition>

/** The series of every replica, matching Kafka's `kafka.log:type=Log` beans. */
export const logFamilies: readonly PartitionFamily[] = [
  {
    name: 'kafka_log_log_size',
    beanName: 'Size',
    help: 'Bytes of the log',
    value: each => each.sizeBytes,
  },
  {
    name: 'kafka_log_log_logstartoffset',
    beanName: 'LogStartOffset',
    help: 'First offset of the log',
    value: each => each.logStartOffset,
  },
  {
    name: 'kafka_log_log_logendoffset',
    beanName: 'LogEndOffset',
    help: 'Offset of the next record',
    value: each => each.logEndOffset,
  },
]

export interface LeaderPartition {
  readonly partition: HostedPartition
  /** Computed once for all series, because a leader rebuilds its ISR list on every access. */
  readonly inSyncCount: number
}
const flag = (condition: boolean): number => (condition ? 1 : 0)
const replicaCount = ({ partition }: LeaderPartition): number => partition.replicas.length
const inSyncCount = (leaderPartition: LeaderPartition): number => leaderPartition.inSyncCount
const underReplicated = (leaderPartition: LeaderPartition): number =>
  flag(leaderPartition.inSyncCount < replicaCount(leaderPartition))

/**
 * The series of Kafka's `kafka.cluster:type=Partition` beans and of kafka_exporter. Only the leader
 * reports them, so that a sum over all nodes counts each partition once.
 */
export const leaderFamilies: readonly PerItemGauge<LeaderPartition>[] = [
  {
    name: 'kafka_cluster_partition_replicascount',
    beanName: 'ReplicasCount',
    help: 'Replicas assigned',
    value: replicaCount,
  },
  {
    name: 'kafka_cluster_partition_insyncreplicascount',
    beanName: 'InSyncReplicasCount',
    help: 'Replicas in sync',
    value: inSyncCount,
  },
  {
    name: 'kafka_cluster_partition_underreplicated',
    beanName: 'UnderReplicated',
    help: '1 if fewer replicas are in sync than assigned',
    value: underReplicated,
  },
  {
    name: 'kafka_cluster_partition_underminisr',
    beanName: 'UnderMinIsr',
    help: '1 if fewer replicas are in sync than min.insync.replicas',
    value: each => flag(each.inSyncCount < each.partition.effectiveMinIsr),
  },
  {
    name: 'kafka_cluster_partition_atminisr',
    beanName: 'AtMinIsr',
    help: '1 if the ISR size equals min.insync.replicas',
    value: each => flag(each.inSyncCount === each.partition.effectiveMinIsr),
  },
  {
    name: 'kafka_topic_partition_current_offset',
    help: 'High watermark',
    value: ({ partition }) => partition.highWatermark,
  },
  {
    name: 'kafka_topic_partition_oldest_offset',
    help: 'First offset',
    value: ({ partition }) => partition.logStartOffset,
  },
  {
    name: 'kafka_topic_partition_leader',
    help: 'Id of the leader',
    value: ({ partition }) => partition.leader,
    isSummable: false,
  },
  {
    name: 'kafka_topic_partition_replicas',
    help: 'Replicas assigned',
    value: replicaCount,
  },
  {
    name: 'kafka_topic_partition_in_sync_replica',
    help: 'Replicas in sync',
    value: inSyncCount,
  },
  {
    name: 'kafka_topic_partition_leader_is_preferred',
    help: '1 if the preferred leader is the leader',
    value: each => flag(each.partition.leader === each.partition.replicas[0]),
  },
  {
    name: 'kafka_topic_partition_under_replicated_partition',
    help: '1 if fewer replicas are in sync than assigned',
    value: underReplicated,
  },
]

/** Topic names contain nothing that needs to be escaped. */
const topicLabels = ({ topicName }: HostedPartition): string => `topic="${topicName}"`
const partitionLabels = (each: HostedPartition): string =>
  `${topicLabels(each)},partition="${each.partition}"`

/** Returns null unless this broker is the leader. */
export const toLeaderPartition = (partition: HostedPartition): LeaderPartition | null =>
  partition.role === 'leader' ? { partition, inSyncCount: partition.isr.length } : null

export function* writePartitionMetrics(
  write: WriteText,
  partitions: Iterable<HostedPartition>,
  limit?: SeriesLimit,
): Steps {
  const byTopic = { getKey: (each: HostedPartition) => each.topicName, formatLabels: topicLabels }
  const ledByTopic = {
    getKey: ({ partition }: LeaderPartition) => partition.topicName,
    formatLabels: ({ partition }: LeaderPartition) => topicLabels(partition),
  }
  const logs = new ItemSeries(logFamilies, partitionLabels, [byTopic], limit)
  const leaders = new ItemSeries(
    leaderFamilies,
    each => partitionLabels(each.partition),
    [ledByTopic],
    limit,
  )
  yield* scanInSteps(partitions, partition => {
    logs.add(partition)
    const led = toLeaderPartition(partition)
    if (led !== null) leaders.add(led)
  })
  yield* logs.write(write)
  yield* leaders.write(write)
}
