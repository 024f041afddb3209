import {
  bean,
  type BucketBounds,
  countBounds,
  type Counter,
  type Histogram,
  type MetricName,
  type MetricsRegistry,
  shortTimeBounds,
  sizeBounds,
  timeBounds,
} from '@trimaran/common/metrics'

/** Replication traffic, in total over all partitions. */
export interface ReplicationMetrics {
  readonly batchBytes: Histogram
  readonly batchRecords: Histogram
  readonly appendTime: Histogram
  /**
   * The time from the leader's append until the high watermark has passed the batch. acks=all waits
   * for it.
   */
  readonly replicationTime: Histogram
  readonly followerFetchBytes: Histogram
  readonly bytesOut: Counter
  /** Bytes counted against the replication throttles. */
  readonly throttledBytesOut: Counter
  readonly throttledBytesIn: Counter
  readonly storageErrors: Counter
}

export const requestBean = (name: string, help: string): MetricName =>
  bean('kafka.network', 'RequestMetrics', name, help)

export const fetchedBytes = bean(
  'kafka.server',
  'FetchStats',
  'FetchedBytes',
  'Record bytes per fetch response, for consumers and followers',
)

export function replicationMetrics(registry: MetricsRegistry): ReplicationMetrics {
  const appendHistogram = (name: string, help: string, bounds: BucketBounds): Histogram =>
    registry.histogram(bean('kafka.log', 'LogAppendStats', name, help), bounds)
  return {
    batchBytes: appendHistogram('BatchBytes', 'Bytes of a batch appended as leader', sizeBounds),
    batchRecords: appendHistogram(
      'BatchRecords',
      'Records of a batch appended as leader',
      countBounds,
    ),
    appendTime: appendHistogram(
      'AppendTimeMs',
      'Time to append a batch to the log, ms',
      shortTimeBounds,
    ),
    replicationTime: registry.histogram(
      requestBean('RemoteTimeMs', 'Time from append until all in-sync replicas have the batch, ms'),
      timeBounds,
      { request: 'Produce' },
    ),
    throttledBytesOut: registry.counter(
      bean('kafka.server', 'LeaderReplication', 'BytesPerSec', 'Bytes sent under a throttle'),
    ),
    throttledBytesIn: registry.counter(
      bean('kafka.server', 'FollowerReplication', 'BytesPerSec', 'Bytes fetched under a throttle'),
    ),
    storageErrors: registry.counter(
      bean(
        'kafka.server',
        'ReplicaManager',
        'StorageErrorsPerSec',
        'Reads and requests that failed with a storage error',
      ),
    ),
    followerFetchBytes: registry.histogram(fetchedBytes, sizeBounds, { from: 'follower' }),
    bytesOut: registry.counter(
      bean(
        'kafka.server',
        'BrokerTopicMetrics',
        'ReplicationBytesOutPerSec',
        'Bytes of batches sent to followers',
      ),
    ),
  }
}
