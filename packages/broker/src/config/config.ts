import { type Uuid, configLimits } from '@trimaran/common'
import type { GroupConfig, ShareStateConfig, TransactionConfig } from '@trimaran/coordinator'
import {
  type Endpoint,
  rackAwareSelector,
  Settings,
  transactionVersionOf,
  consumerOffsetsTopic,
  shareGroupStateTopic,
  transactionStateTopic,
} from '@trimaran/metadata'
import type { ReplicaConfig, ScrubConfig } from '@trimaran/replication'

/** The parts of a node's identity that do not come from its properties. */
export interface BrokerIdentity {
  /** The advertised client endpoints, with the ports that were actually bound. */
  readonly endpoints: readonly Endpoint[]
  /** The host at which other nodes reach this one over gRPC. */
  readonly nodeHost: string
  readonly nodePort: number
  /** The `directory.id` of the data directory. */
  readonly directoryId: Uuid
}

export interface TopicToCreate {
  readonly name: string
  /** −1 selects the cluster default. */
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly configs: readonly { readonly name: string; readonly value: string | null }[]
}

/** The parsed broker configuration. See `brokerConfig` for the key behind each field. */
export interface BrokerConfig extends BrokerIdentity {
  /**
   * The properties as given, without defaults. The configurations of topics and brokers are derived
   * from them.
   */
  readonly properties: ReadonlyMap<string, string>
  readonly rack: string | null
  /** The topic of this broker's schema registry. Empty if it serves none. */
  readonly schemasTopic: string
  /** `schema.registry.topic.listed` */
  readonly isSchemasTopicListed: boolean
  /** The value of `cordoned.log.dirs` in the properties file, without dynamic overrides. */
  readonly staticCordonedLogDirs: string
  readonly logDirFailureTimeoutMs: number
  readonly autoCreateTopicsEnable: boolean
  /**
   * The partition count and replication factor of automatically created topics. −1 selects the
   * cluster default.
   */
  readonly autoCreated: { readonly partitionCount: number; readonly replicationFactor: number }
  readonly inspectCompressed: boolean
  readonly fetchSessionSlots: number
  readonly shareSessionsMax: number
  /** Whether consumers are redirected to a replica in their own rack. */
  readonly usesRackAwareSelector: boolean
  readonly fetchMaxBytes: number
  /** Classic groups and share groups are served even if they are not listed. */
  readonly rebalanceProtocols: readonly string[]
  /** The timeout of controller requests that do not specify their own. */
  readonly requestTimeoutMs: number
  readonly maxRequestPartitionSizeLimit: number
  /** A group without progress, or an open transaction, is reported as stalled after this time. */
  readonly stalledAfterMs: number
  /** Fetch or produce requests that keep failing are reported as stalled after this time. */
  readonly requestStalledAfterMs: number
  readonly heartbeatIntervalMs: number
  /**
   * The longer heartbeat interval of a healthy broker with nothing to report, if the controller
   * allows it. Absent if `broker.heartbeat.interval.ms` is set explicitly.
   */
  readonly idleHeartbeatIntervalMs?: number
  readonly sessionTimeoutMs: number
  readonly consumerOffsetsTopic: TopicToCreate
  readonly transactionStateTopic: TopicToCreate
  readonly shareGroupStateTopic: TopicToCreate
  readonly replication: Omit<ReplicaConfig, 'topic'>
  readonly scrub: ScrubConfig
  readonly groups: Omit<
    GroupConfig,
    'offsetsPartitionCount' | 'topicIdOf' | 'topics' | 'settingsOf' | 'submitShareState'
  >
  readonly transactions: Omit<TransactionConfig, 'statePartitionCount'>
  readonly shareState: ShareStateConfig
}

const minuteMs = 60_000

/** @throws ClusterError BAD_CONFIG for a value that cannot be used */
export function brokerConfig(
  explicitProperties: ReadonlyMap<string, string>,
  { endpoints, nodeHost, nodePort, directoryId }: BrokerIdentity,
  budgets: Pick<ReplicaConfig, 'pendingWriteBytesMax' | 'requestBytesMax'> = {},
): BrokerConfig {
  const settings = new Settings(explicitProperties)
  return {
    endpoints,
    nodeHost,
    nodePort,
    directoryId,
    properties: explicitProperties,
    rack: settings.text('broker.rack') || null,
    schemasTopic: settings.text('schema.registry.listener')?.trim()
      ? settings.text('schema.registry.topic')?.trim() || '_schemas'
      : '',
    isSchemasTopicListed: settings.boolean('schema.registry.topic.listed'),
    staticCordonedLogDirs: settings.text('cordoned.log.dirs') ?? '',
    logDirFailureTimeoutMs: settings.number('log.dir.failure.timeout.ms'),
    autoCreateTopicsEnable: settings.boolean('auto.create.topics.enable'),
    autoCreated: {
      partitionCount: explicitProperties.has('num.partitions')
        ? settings.number('num.partitions')
        : -1,
      replicationFactor: explicitProperties.has('default.replication.factor')
        ? settings.number('default.replication.factor')
        : -1,
    },
    inspectCompressed: settings.boolean('compressed.batches.inspect'),
    fetchSessionSlots: settings.number('max.incremental.fetch.session.cache.slots'),
    shareSessionsMax: settings.number('group.share.max.share.sessions'),
    usesRackAwareSelector: settings.text('replica.selector.class') === rackAwareSelector,
    fetchMaxBytes: settings.number('fetch.max.bytes'),
    rebalanceProtocols: settings.list('group.coordinator.rebalance.protocols'),
    stalledAfterMs: settings.number('journal.stalled.after.ms'),
    requestStalledAfterMs: settings.number('request.stalled.after.ms'),
    requestTimeoutMs: settings.number('request.timeout.ms'),
    maxRequestPartitionSizeLimit: settings.number('max.request.partition.size.limit'),
    ...heartbeatIntervals(settings),
    sessionTimeoutMs: settings.number('broker.session.timeout.ms'),
    consumerOffsetsTopic: offsetsTopic(settings),
    transactionStateTopic: stateTopic(settings),
    shareGroupStateTopic: shareTopic(settings),
    replication: { ...replicationConfig(settings), ...budgets },
    scrub: {
      isEnabled: settings.boolean('log.scrub.enable'),
      initialDelayMs: settings.number('log.scrub.initial.delay.ms'),
      intervalMs: settings.number('log.scrub.interval.ms'),
      bytesPerSecond: settings.number('log.scrub.io.max.bytes.per.second'),
    },
    groups: groupConfig(settings),
    transactions: transactionConfig(settings),
    shareState: shareStateConfig(settings),
  }
}

/** The broker keys accept smaller sizes than a topic does, which would prevent its creation. */
const segmentSizeConfig = (sizeBytes: number) => ({
  name: 'segment.bytes',
  value: String(Math.max(sizeBytes, configLimits.segmentBytesMin)),
})

function offsetsTopic(settings: Settings): TopicToCreate {
  return {
    name: consumerOffsetsTopic,
    partitionCount: settings.number('offsets.topic.num.partitions'),
    replicationFactor: -1,
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'producer' },
      segmentSizeConfig(settings.number('offsets.topic.segment.bytes')),
    ],
  }
}

function stateTopic(settings: Settings): TopicToCreate {
  return {
    name: transactionStateTopic,
    partitionCount: settings.number('transaction.state.log.num.partitions'),
    replicationFactor: -1,
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'uncompressed' },
      segmentSizeConfig(settings.number('transaction.state.log.segment.bytes')),
      { name: 'unclean.leader.election.enable', value: 'false' },
    ],
  }
}

function shareTopic(settings: Settings): TopicToCreate {
  return {
    name: shareGroupStateTopic,
    partitionCount: settings.number('share.coordinator.state.topic.num.partitions'),
    replicationFactor: -1,
    configs: [
      // Only the share coordinator knows which records are no longer needed.
      { name: 'cleanup.policy', value: 'delete' },
      { name: 'retention.ms', value: '-1' },
      { name: 'retention.bytes', value: '-1' },
      { name: 'compression.type', value: 'producer' },
      segmentSizeConfig(settings.number('share.coordinator.state.topic.segment.bytes')),
    ],
  }
}

/**
 * A heartbeat is one small frame on an open stream, so the default interval is shorter than
 * Kafka's.
 */
const defaultHeartbeatIntervalMs = 500

function heartbeatIntervals(
  settings: Settings,
): Pick<BrokerConfig, 'heartbeatIntervalMs' | 'idleHeartbeatIntervalMs'> {
  const key = 'broker.heartbeat.interval.ms'
  const intervalMs = settings.number(key)
  if (settings.isSet(key)) return { heartbeatIntervalMs: intervalMs }
  // A short session must not expire between two heartbeats.
  const thirdOfSessionMs = Math.max(1, Math.floor(settings.number('broker.session.timeout.ms') / 3))
  return {
    heartbeatIntervalMs: Math.min(defaultHeartbeatIntervalMs, thirdOfSessionMs),
    idleHeartbeatIntervalMs: intervalMs,
  }
}

const idleFetchWaitMaxMs = 10_000

/**
 * Returns the `maxWaitMs` of an idle follower's fetches. By default it exceeds
 * `replica.fetch.wait.max.ms`, so that idle brokers exchange fewer requests.
 *
 * A long wait does not delay replication, because the leader completes a delayed fetch as soon as
 * it has data. It does delay the detection of a lost response, which must happen before the replica
 * drops out of the ISR, so it is limited to a third of `replica.lag.time.max.ms`. The wait is not
 * extended if it is configured explicitly, or if `replica.fetch.min.bytes` is above 1, in which
 * case small writes would wait for it.
 */
function idleFetchWaitMs(settings: Settings): number {
  const key = 'replica.fetch.wait.max.ms'
  const waitMs = settings.number(key)
  if (settings.isSet(key) || settings.number('replica.fetch.min.bytes') > 1) return waitMs
  const thirdOfLagTimeMs = Math.floor(settings.number('replica.lag.time.max.ms') / 3)
  return Math.max(waitMs, Math.min(thirdOfLagTimeMs, idleFetchWaitMaxMs))
}

const shareStateConfig = (settings: Settings): ShareStateConfig => ({
  updatesPerSnapshot: settings.number('share.coordinator.snapshot.update.records.per.snapshot'),
  pruneIntervalMs: settings.number('share.coordinator.state.topic.prune.interval.ms'),
  writeTimeoutMs: settings.number('share.coordinator.write.timeout.ms'),
  loadBufferBytes: settings.number('share.coordinator.load.buffer.size'),
})

const replicationConfig = (settings: Settings): BrokerConfig['replication'] => ({
  acksOneWaitsForFollowers: settings.boolean('acks.one.wait.for.followers'),
  replicaLagTimeMaxMs: settings.number('replica.lag.time.max.ms'),
  replicaFetchWaitMaxMs: settings.number('replica.fetch.wait.max.ms'),
  replicaFetchIdleWaitMs: idleFetchWaitMs(settings),
  replicaFetchMinBytes: settings.number('replica.fetch.min.bytes'),
  replicaFetchMaxBytes: settings.number('replica.fetch.max.bytes'),
  replicaFetchResponseMaxBytes: settings.number('replica.fetch.response.max.bytes'),
  replicaFetchBackoffMs: settings.number('replica.fetch.backoff.ms'),
  highWatermarkCheckpointIntervalMs: settings.number(
    'replica.high.watermark.checkpoint.interval.ms',
  ),
  recoveryPointCheckpointIntervalMs: settings.number('log.flush.offset.checkpoint.interval.ms'),
  retentionCheckIntervalMs: settings.number('log.retention.check.interval.ms'),
  producerExpirationCheckIntervalMs: settings.number('producer.id.expiration.check.interval.ms'),
})

const groupConfig = (settings: Settings): BrokerConfig['groups'] => ({
  minSessionTimeoutMs: settings.number('group.min.session.timeout.ms'),
  maxSessionTimeoutMs: settings.number('group.max.session.timeout.ms'),
  maxSize: settings.number('group.max.size'),
  initialRebalanceDelayMs: settings.number('group.initial.rebalance.delay.ms'),
  offsetMetadataMaxBytes: settings.number('offset.metadata.max.bytes'),
  offsetsRetentionMs: settings.number('offsets.retention.minutes') * minuteMs,
  offsetsRetentionCheckIntervalMs: settings.number('offsets.retention.check.interval.ms'),
  offsetsCommitTimeoutMs: settings.number('offsets.commit.timeout.ms'),
  offsetsLoadBufferBytes: settings.number('offsets.load.buffer.size'),
})

const transactionConfig = (settings: Settings): BrokerConfig['transactions'] => ({
  transactionVersion: transactionVersionOf(settings),
  firstEpoch: settings.number('test.transaction.first.epoch'),
  maxTimeoutMs: settings.number('transaction.max.timeout.ms'),
  timeoutCheckIntervalMs: settings.number(
    'transaction.abort.timed.out.transaction.cleanup.interval.ms',
  ),
  idExpirationMs: settings.number('transactional.id.expiration.ms'),
  expirationCheckIntervalMs: settings.number(
    'transaction.remove.expired.transaction.cleanup.interval.ms',
  ),
  loadBufferBytes: settings.number('transaction.state.log.load.buffer.size'),
})
