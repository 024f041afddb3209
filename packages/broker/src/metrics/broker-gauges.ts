import { type Steps } from '@trimaran/common'
import { bean, type MetricsRegistry, type Scan, scannedGauge } from '@trimaran/common/metrics'
import type { GroupCoordinator } from '@trimaran/coordinator'
import type { StrayStatus, ReplicationStatus } from '@trimaran/replication'
import type { ConsumerSessions } from '../fetch/consumer-sessions.ts'
import type { LifecycleState } from '../lifecycle/lifecycle.ts'
import type { TransactionStatus } from '../transactions/transactions.ts'

/** The numeric values of Kafka's BrokerState. */
const stateNumbers: Readonly<Record<LifecycleState, number>> = {
  notRunning: 0,
  starting: 1,
  recovery: 2,
  running: 3,
  pendingControlledShutdown: 6,
  shuttingDown: 7,
}

type StatusField = keyof ReplicationStatus
type IsrCounter = 'isrShrinks' | 'isrExpands' | 'failedIsrUpdates'
type GroupStatus =
  ReturnType<GroupCoordinator['statusInSteps']> extends Steps<infer Status> ? Status : never

const groupStates = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
] as const

const groupStatesByProtocol = {
  consumer: ['Empty', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
  share: ['Empty', 'Stable', 'Dead'],
  streams: ['Empty', 'NotReady', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
} as const

const replicaGauges: readonly (readonly [name: string, count: StatusField, help: string])[] = [
  ['PartitionCount', 'partitionCount', 'Replicas on this broker'],
  ['LeaderCount', 'leaderCount', 'Partitions led by this broker'],
  ['OfflineReplicaCount', 'offlineReplicaCount', 'Replicas whose log has failed or is corrupt'],
  [
    'UnderReplicatedPartitions',
    'underReplicatedPartitions',
    'Leader partitions with fewer in-sync replicas than assigned replicas',
  ],
  [
    'UnderMinIsrPartitionCount',
    'underMinIsrPartitionCount',
    'Leader partitions below min.insync.replicas',
  ],
  [
    'AtMinIsrPartitionCount',
    'atMinIsrPartitionCount',
    'Leader partitions exactly at min.insync.replicas',
  ],
]
const replicaCounters: readonly (readonly [name: string, count: IsrCounter, help: string])[] = [
  ['IsrShrinksPerSec', 'isrShrinks', 'Replicas removed from an ISR'],
  ['IsrExpandsPerSec', 'isrExpands', 'Replicas added to an ISR'],
  ['FailedIsrUpdatesPerSec', 'failedIsrUpdates', 'ISR changes rejected by the controller'],
]

const brokerStateBean = bean(
  'kafka.server',
  'KafkaServer',
  'BrokerState',
  '1 starting, 2 recovery, 3 running, 6 pending controlled shutdown, 7 shutting down',
)

/**
 * Registers the metrics that describe the state of a broker. They are computed when they are read.
 */
export function registerBrokerGauges(
  registry: MetricsRegistry,
  read: {
    readonly state: () => LifecycleState
    readonly replication: Scan<ReplicationStatus>
    /** These are sampled periodically, so they must not need a scan. */
    readonly isrChanges: () => Pick<ReplicationStatus, IsrCounter>
    readonly strays: () => readonly StrayStatus[]
    readonly groups: Scan<GroupStatus>
    readonly transactions: Scan<TransactionStatus>
    readonly consumerSessions: () => Pick<ConsumerSessions, 'size' | 'partitionCount'>
  },
): void {
  const { consumerSessions } = read
  const replication = (field: StatusField) =>
    scannedGauge(read.replication, status => status[field])
  for (const [name, count, help] of replicaGauges) {
    registry.gauge(bean('kafka.server', 'ReplicaManager', name, help), replication(count))
  }
  for (const [name, count, help] of replicaCounters) {
    registry.functionCounter(
      bean('kafka.server', 'ReplicaManager', name, help),
      () => read.isrChanges()[count],
    )
  }
  const purgatory = bean(
    'kafka.server',
    'DelayedOperationPurgatory',
    'PurgatorySize',
    'Requests waiting in the purgatory',
  )
  registry.gauge(purgatory, replication('parkedProduces'), { delayedOperation: 'Produce' })
  registry.gauge(purgatory, replication('parkedFetches'), { delayedOperation: 'Fetch' })
  registry.gauge(
    bean(
      'kafka.server',
      'FetchSessionCache',
      'NumIncrementalFetchSessions',
      'Fetch sessions of consumers and followers',
    ),
    scannedGauge(read.replication, status => status.fetchSessions + consumerSessions().size),
  )
  registry.gauge(
    bean(
      'kafka.server',
      'FetchSessionCache',
      'NumIncrementalFetchPartitionsCached',
      'Partitions cached in consumer fetch sessions',
    ),
    () => consumerSessions().partitionCount,
  )
  registry.gauge(
    bean(
      'kafka.server',
      'ReplicaFetcherManager',
      'MaxLag',
      'Maximum lag of a follower on this broker, in records',
    ),
    replication('maxLag'),
    // Confluent's dashboard selects the metric by this label, in this spelling.
    { clientid: 'Replica' },
  )
  registry.gauge(brokerStateBean, () => stateNumbers[read.state()])
  registerStrayGauges(registry, read.strays)
  registerGroupGauges(registry, read.groups)
  registerTransactionGauges(registry, read.transactions)
}

/**
 * A stray directory holds records that were quarantined instead of deleted, for example when a
 * follower truncated its log.
 */
function registerStrayGauges(
  registry: MetricsRegistry,
  strays: () => readonly StrayStatus[],
): void {
  const gauge = (name: string, help: string, read: () => number): void =>
    registry.gauge(bean('kafka.server', 'ReplicaManager', name, help), read)
  gauge('StrayPartitionsCount', 'Stray directories with quarantined records', () => strays().length)
  gauge('StrayPartitionsTotalSize', 'Bytes of records in stray directories', () =>
    strays().reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0),
  )
  gauge(
    'StrayLossCount',
    'Stray directories with committed records that the cluster has lost',
    () => strays().filter(({ isLoss }) => isLoss).length,
  )
}

function registerTransactionGauges(
  registry: MetricsRegistry,
  status: Scan<TransactionStatus>,
): void {
  const gaugeRegistrar =
    (domain: string, type: string) =>
    (name: string, count: keyof TransactionStatus, help: string) =>
      registry.gauge(
        bean(domain, type, name, help),
        scannedGauge(status, counts => counts[count]),
      )
  const coordinator = gaugeRegistrar('kafka.coordinator.transaction', 'TransactionStateManager')
  coordinator('NumTransactionalIds', 'ids', 'Transactional ids coordinated by this broker')
  coordinator('NumOngoing', 'ongoing', 'Ongoing transactions')
  coordinator(
    'NumCompleting',
    'completing',
    'Committed or aborted transactions waiting for their markers',
  )
  coordinator(
    'OldestCompletingMs',
    'oldestCompletingMs',
    'Longest wait of a transaction for its markers, ms',
  )
  coordinator('NumMarkersDue', 'pendingMarkerCount', 'Transaction markers not yet acknowledged')
  const leader = gaugeRegistrar('kafka.server', 'ReplicaManager')
  leader(
    'OpenTransactionMaxIdleMs',
    'idleMaxMs',
    'Longest idle time of an open transaction on a leader partition, ms',
  )
  leader(
    'PartitionsWithLateTransactionsCount',
    'latePartitions',
    'Leader partitions with a transaction that should have timed out',
  )
}

function registerGroupGauges(registry: MetricsRegistry, groups: Scan<GroupStatus>): void {
  const groupBean = (name: string, help: string): ReturnType<typeof bean> =>
    bean('kafka.coordinator.group', 'GroupMetadataManager', name, help)
  const countIn = (...states: readonly string[]) =>
    scannedGauge(groups, ({ groups: { classic } }) =>
      states.reduce((sum, state) => sum + (classic[state] ?? 0), 0),
    )
  registry.gauge(
    groupBean('NumGroups', 'Classic groups coordinated by this broker'),
    countIn(...groupStates),
  )
  for (const state of groupStates) {
    registry.gauge(
      groupBean(`NumGroups${state}`, `Classic groups in state ${state}`),
      countIn(state),
    )
  }
  registerGroupCounts(registry, groups)
  registry.gauge(
    groupBean('NumPartitions', 'Partitions of __consumer_offsets led by this broker'),
    scannedGauge(groups, status => status.partitions),
  )
  registry.gauge(
    groupBean(
      'NumPartitionsLoading',
      'Partitions of the offsets topic that are still being loaded',
    ),
    scannedGauge(groups, status => status.loadingPartitions),
  )
}

function registerGroupCounts(registry: MetricsRegistry, status: Scan<GroupStatus>): void {
  const countBean = (name: string, help: string): ReturnType<typeof bean> =>
    bean('kafka.server', 'group-coordinator-metrics', name, help)
  for (const protocol of ['classic', 'consumer', 'share', 'streams'] as const) {
    const count = scannedGauge(status, ({ groups }) =>
      Object.values(groups[protocol]).reduce((sum, each) => sum + each, 0),
    )
    registry.gauge(countBean('group-count', 'Groups coordinated by this broker'), count, {
      protocol,
    })
    if (protocol === 'classic') continue
    const byState = countBean(
      `${protocol}-group-count`,
      `Number of ${protocol} groups on this broker, by state`,
    )
    for (const state of groupStatesByProtocol[protocol]) {
      const inState = scannedGauge(status, ({ groups }) => groups[protocol][state] ?? 0)
      registry.gauge(byState, inState, { state })
    }
  }
}
