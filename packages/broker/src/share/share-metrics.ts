import {
  bean,
  type Counter,
  type Histogram,
  type MetricsRegistry,
  timeBounds,
  type Scan,
  scannedGauge,
} from '@trimaran/common/metrics'
import type { Acknowledgement } from './acknowledgements.ts'
import { lengthOf } from './range-length.ts'

export interface ShareStatus {
  readonly sessions: number
  readonly sessionPartitions: number
  readonly delayedFetches: number
  readonly lockedRecords: number
}

const gauges = [
  ['ShareSessionCache', 'ShareSessionsCount', 'sessions', 'Share sessions on this broker'],
  [
    'ShareSessionCache',
    'SharePartitionsCount',
    'sessionPartitions',
    'Partitions in share sessions',
  ],
  [
    'SharePartitionMetrics',
    'InFlightMessageCount',
    'lockedRecords',
    'Records acquired by share consumers',
  ],
] as const

export type DeadLetterMetrics = Readonly<
  Record<'records' | 'droppedRecords' | 'uncopiedRecords' | 'writes' | 'failures', Counter>
>

function registerDeadLetterMetrics(
  registry: MetricsRegistry,
  pendingCount: () => number,
): DeadLetterMetrics {
  const name = (suffix: string, help: string): ReturnType<typeof bean> =>
    bean('kafka.server', 'ShareGroupMetrics', `DeadLetterQueue${suffix}`, help)
  const counter = (suffix: string, help: string): Counter => registry.counter(name(suffix, help))
  registry.gauge(name('PendingRecords', 'Records waiting for a dead-letter queue'), pendingCount)
  return {
    records: counter('RecordCount', 'Dead-letter records written'),
    droppedRecords: counter(
      'DroppedRecordsPerSec',
      'Waiting records discarded because their queue was removed or their group was reset',
    ),
    uncopiedRecords: counter(
      'UncopiedRecordsPerSec',
      'Dead-letter records whose key and value could not be copied',
    ),
    writes: counter('TotalProduceRequestsPerSec', 'Attempts to write dead-letter records'),
    failures: counter(
      'FailedProduceRequestsPerSec',
      'Failed attempts to write dead-letter records',
    ),
  }
}

/** Totals over all share groups, so that clients cannot create arbitrary labels. */
export class ShareMetrics {
  readonly loadTime: Histogram
  readonly lockTimeouts: Counter
  readonly poisonRecords: Counter
  readonly evictions: Counter
  readonly deadLetters: DeadLetterMetrics
  /** Indexed by acknowledge type. Gaps are not counted. */
  readonly #acknowledged: readonly (Counter | null)[]

  constructor(registry: MetricsRegistry, status: Scan<ShareStatus>, archivingCount: () => number) {
    this.deadLetters = registerDeadLetterMetrics(registry, archivingCount)
    const name = (type: string, metric: string, help: string): ReturnType<typeof bean> =>
      bean('kafka.server', type, metric, help)
    const counter = (type: string, metric: string, help: string): Counter =>
      registry.counter(name(type, metric, help))
    const acknowledged = name(
      'ShareGroupMetrics',
      'RecordAcknowledgementsPerSec',
      'Records acknowledged',
    )
    const types = ['Accept', 'Release', 'Reject', 'Renew']
    this.#acknowledged = [
      null,
      ...types.map(ackType => registry.counter(acknowledged, { ackType })),
    ]
    this.loadTime = registry.histogram(
      name(
        'ShareGroupMetrics',
        'PartitionLoadTimeMs',
        'Time to load the state of a share partition, ms',
      ),
      timeBounds,
    )
    this.lockTimeouts = counter(
      'SharePartitionMetrics',
      'AcquisitionLockTimeoutPerSec',
      'Records whose acquisition lock expired',
    )
    this.poisonRecords = counter(
      'SharePartitionMetrics',
      'PoisonRecordsPerSec',
      'Records archived at the delivery count limit',
    )
    this.evictions = counter(
      'ShareSessionCache',
      'ShareSessionEvictionsPerSec',
      'Share sessions evicted because their connection closed',
    )
    for (const [type, metric, count, help] of gauges)
      registry.gauge(
        name(type, metric, help),
        scannedGauge(status, counts => counts[count]),
      )
    registry.gauge(
      name('DelayedOperationPurgatory', 'PurgatorySize', 'Requests waiting in the purgatory'),
      scannedGauge(status, counts => counts.delayedFetches),
      { delayedOperation: 'ShareFetch' },
    )
  }

  countAcknowledged(ranges: readonly Acknowledgement[]): void {
    for (const range of ranges) this.#acknowledged[range.type]?.add(lengthOf(range))
  }
}
