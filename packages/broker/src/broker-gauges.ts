import type { Clock } from '@trimaran/common'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import type { GroupCoordinator } from '@trimaran/coordinator'
import type { ConsumerSessions } from './consumer-sessions.ts'
import type { LifecycleState } from './lifecycle.ts'
import type { StrayStatus } from './replication/strays.ts'
import type { ReplicationStatus } from './replication/types.ts'
import type { TransactionStatus } from './transactions/transactions.ts'

/** The numbers of Kafka's BrokerState. */
const stateNumbers: Readonly<Record<LifecycleState, number>> = {
  notRunning: 0,
  starting: 1,
  recovery: 2,
  running: 3,
  pendingControlledShutdown: 6,
  shuttingDown: 7,
}

type CountOf = keyof ReplicationStatus
type GroupStatus = ReturnType<GroupCoordinator['status']>

const groupStates = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
] as const

const modernGroupStates = {
  consumer: ['Empty', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
  share: ['Empty', 'Stable', 'Dead'],
} as const

const replicaGauges: readonly (readonly [name: string, count: CountOf, help: string])[] = [
  ['PartitionCount', 'partitionCount', 'Replicas on this broker'],
  ['LeaderCount', 'leaderCount', 'Partitions led here'],
  ['OfflineReplicaCount', 'offlineReplicaCount', 'Replicas whose log failed or is damaged'],
  [
    'UnderReplicatedPartitions',
    'underReplicatedPartitions',
    'Partitions led here with fewer in-sync than assigned replicas',
  ],
  [
    'UnderMinIsrPartitionCount',
    'underMinIsrPartitionCount',
    'Partitions led here that are below min.insync.replicas',
  ],
  [
    'AtMinIsrPartitionCount',
    'atMinIsrPartitionCount',
    'Partitions led here that are exactly at min.insync.replicas',
  ],
]
const replicaCounters: readonly (readonly [name: string, count: CountOf, help: string])[] = [
  ['IsrShrinksPerSec', 'isrShrinks', 'Replicas that fell out of sync'],
  ['IsrExpandsPerSec', 'isrExpands', 'Replicas that came in sync'],
  ['FailedIsrUpdatesPerSec', 'failedIsrUpdates', 'ISR changes that the controller refused'],
]

/** Registers the metrics that describe the state of a broker. They are computed when they are read. */
export function registerBrokerGauges(
  registry: MetricsRegistry,
  clock: Clock,
  read: {
    readonly state: () => LifecycleState
    readonly replication: () => ReplicationStatus
    readonly strays: () => readonly StrayStatus[]
    readonly groups: () => GroupStatus
    readonly transactions: () => TransactionStatus
    readonly consumerSessions: () => Pick<ConsumerSessions, 'size' | 'partitionCount'>
  },
): void {
  const { consumerSessions } = read
  const replication = oncePerMoment(clock, read.replication)
  for (const [name, count, help] of replicaGauges) {
    registry.gauge(bean('kafka.server', 'ReplicaManager', name, help), () => replication()[count])
  }
  for (const [name, count, help] of replicaCounters) {
    registry.counted(bean('kafka.server', 'ReplicaManager', name, help), () => replication()[count])
  }
  const purgatory = bean(
    'kafka.server',
    'DelayedOperationPurgatory',
    'PurgatorySize',
    'Requests that wait',
  )
  registry.gauge(purgatory, () => replication().parkedProduces, { delayedOperation: 'Produce' })
  registry.gauge(purgatory, () => replication().parkedFetches, { delayedOperation: 'Fetch' })
  registry.gauge(
    bean(
      'kafka.server',
      'FetchSessionCache',
      'NumIncrementalFetchSessions',
      'Consumers and followers that fetch from this broker in a session',
    ),
    () => replication().fetchSessions + consumerSessions().size,
  )
  registry.gauge(
    bean(
      'kafka.server',
      'FetchSessionCache',
      'NumIncrementalFetchPartitionsCached',
      'Partitions that consumers read in a session',
    ),
    () => consumerSessions().partitionCount,
  )
  registry.gauge(
    bean(
      'kafka.server',
      'ReplicaFetcherManager',
      'MaxLag',
      'Records that the slowest replica here is behind its leader',
    ),
    () => replication().maxLag,
    // Confluent's dashboard selects the metric by this label, in this spelling.
    { clientid: 'Replica' },
  )
  registry.gauge(
    bean(
      'kafka.server',
      'KafkaServer',
      'BrokerState',
      '1 starting, 2 recovery, 3 running, 6 handing over, 7 shutting down',
    ),
    () => stateNumbers[read.state()],
  )
  registerStrayGauges(registry, oncePerMoment(clock, read.strays))
  registerGroupGauges(registry, oncePerMoment(clock, read.groups))
  registerTransactionGauges(registry, oncePerMoment(clock, read.transactions))
}

function registerStrayGauges(
  registry: MetricsRegistry,
  strays: () => readonly StrayStatus[],
): void {
  const gauge = (name: string, help: string, read: () => number): void =>
    registry.gauge(bean('kafka.server', 'ReplicaManager', name, help), read)
  gauge('StrayPartitionsCount', 'Folders with records that were set aside', () => strays().length)
  gauge('StrayPartitionsTotalSize', 'Bytes of records in them', () =>
    strays().reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0),
  )
  gauge(
    'StrayLossCount',
    'Of these folders, those with committed records that the cluster lacks',
    () => strays().filter(({ isLoss }) => isLoss).length,
  )
}

function registerTransactionGauges(
  registry: MetricsRegistry,
  status: () => TransactionStatus,
): void {
  const gaugesOf =
    (domain: string, type: string) =>
    (name: string, count: keyof TransactionStatus, help: string) =>
      registry.gauge(bean(domain, type, name, help), () => status()[count])
  const coordinator = gaugesOf('kafka.coordinator.transaction', 'TransactionStateManager')
  coordinator('NumTransactionalIds', 'ids', 'Transactional ids coordinated here')
  coordinator('NumOngoing', 'ongoing', 'Transactions that have begun and are not decided')
  coordinator('NumCompleting', 'completing', 'Decided transactions that wait for their markers')
  coordinator('OldestCompletingMs', 'oldestCompletingMs', 'How long the oldest of them has waited')
  coordinator('NumMarkersDue', 'markersDue', 'Markers that no partition has acknowledged yet')
  const leader = gaugesOf('kafka.server', 'ReplicaManager')
  leader(
    'OpenTransactionMaxIdleMs',
    'idleMaxMs',
    'Longest time since an open transaction last wrote to a partition led here',
  )
  leader(
    'PartitionsWithLateTransactionsCount',
    'latePartitions',
    'Partitions led here with a transaction that should have timed out',
  )
}

function registerGroupGauges(registry: MetricsRegistry, groups: () => GroupStatus): void {
  const groupBean = (name: string, help: string): ReturnType<typeof bean> =>
    bean('kafka.coordinator.group', 'GroupMetadataManager', name, help)
  const countIn = (state: (typeof groupStates)[number]): number =>
    groups().groups.classic[state] ?? 0
  registry.gauge(groupBean('NumGroups', 'Classic groups coordinated here'), () =>
    groupStates.reduce((sum, state) => sum + countIn(state), 0),
  )
  for (const state of groupStates) {
    registry.gauge(groupBean(`NumGroups${state}`, `Of these, in state ${state}`), () =>
      countIn(state),
    )
  }
  registerGroupCounts(registry, groups)
  registry.gauge(
    groupBean('NumPartitions', 'Partitions of __consumer_offsets led here'),
    () => groups().partitions,
  )
  registry.gauge(
    groupBean(
      'NumPartitionsLoading',
      'Partitions of the offsets topic that are still being loaded',
    ),
    () => groups().loadingPartitions,
  )
}

function registerGroupCounts(registry: MetricsRegistry, status: () => GroupStatus): void {
  const countBean = (name: string, help: string): ReturnType<typeof bean> =>
    bean('kafka.server', 'group-coordinator-metrics', name, help)
  for (const protocol of ['classic', 'consumer', 'share'] as const) {
    const count = () =>
      Object.values(status().groups[protocol]).reduce((sum, each) => sum + each, 0)
    registry.gauge(countBean('group-count', 'Groups coordinated here'), count, { protocol })
    if (protocol === 'classic') continue
    const byState = countBean(`${protocol}-group-count`, `The ${protocol} groups here, by state`)
    for (const state of modernGroupStates[protocol]) {
      const labels = { state: state.toLowerCase() }
      registry.gauge(byState, () => status().groups[protocol][state] ?? 0, labels)
    }
  }
}

/** A scrape reads a dozen numbers, for which one walk over the partitions is enough. */
function oncePerMoment<T>(clock: Clock, read: () => T): () => T {
  let readAtMs = Number.NEGATIVE_INFINITY
  let value: T
  return () => {
    const nowMs = clock.monotonicMs()
    if (nowMs - readAtMs > 10) {
      value = read()
      readAtMs = nowMs
    }
    return value
  }
}
