import { type BrokerId, WeakPairCache, spanSeconds } from '@trimaran/common'
import type { LogConfig } from '@trimaran/log'
import {
  effectiveBrokerConfig,
  effectiveTopicConfig,
  hasCopyLag,
  type Image,
  isMigrating,
  mayResumeCopy,
  Settings,
  type TopicConfig,
} from '@trimaran/metadata'
import type { IoRates, TopicReplicaConfig } from '@trimaran/replication'
import type { BrokerConfig } from './config.ts'
import { hasExplicitFlushConfig } from './synced-writes.ts'

/**
 * The effective config of a topic on this broker. It is cheap, because the metadata image caches
 * resolved configs.
 */
export const topicConfig = (
  image: Image,
  config: BrokerConfig,
  brokerId: BrokerId,
  topicName: string,
): TopicConfig => effectiveTopicConfig(image, config.properties, topicName, brokerId)

/** Keyed by the resolved configuration, so that topics without overrides share one object. */
const replicaConfigs = new WeakPairCache<BrokerConfig, TopicConfig, TopicReplicaConfig>()

/** Returns the topic's configuration in the form that storage and replication need. */
export function topicReplicaConfig(
  image: Image,
  config: BrokerConfig,
  brokerId: BrokerId,
  topicName: string,
  isInMemory = false,
): TopicReplicaConfig {
  const topic = topicConfig(image, config, brokerId, topicName)
  const topicImage = image.topicsByName.get(topicName)
  const build = (values: TopicConfig): TopicReplicaConfig => ({
    ...replicaConfig(values, producerIdExpirationMs(image, config, brokerId)),
    // flush.messages=1 is no opt-out. It may come from this broker's config, which followers lack.
    syncsOnOneMachine:
      !isInMemory &&
      (values.flushMessages === 1 || !hasExplicitFlushConfig(image, config, brokerId, topicName)),
  })
  if (isMigrating(topicImage)) {
    const suspended = { retentionMs: -1, retentionBytes: -1, uncleanLeaderElectionEnable: false }
    const held = build({ ...topic, ...suspended })
    // A mirror can run for weeks, so it is compacted. Replaying a frozen topic needs every record.
    const compactionHold = mayResumeCopy(topicImage) ? 'tombstones' : 'all'
    return { ...held, log: { ...held.log, compactionHold } }
  }
  // Any change of a broker config yields a new `topic`, so the cached values are never stale.
  return replicaConfigs.get(config, topic, () => build(topic))
}

function replicaConfig(topic: TopicConfig, expirationMs: number): TopicReplicaConfig {
  const log: LogConfig = {
    segmentBytes: topic.segmentBytes,
    segmentMs: topic.segmentMs,
    segmentJitterMs: topic.segmentJitterMs,
    indexIntervalBytes: topic.indexIntervalBytes,
    segmentIndexBytes: topic.segmentIndexBytes,
    retentionMs: topic.retentionMs,
    retentionBytes: topic.retentionBytes,
    cleanupDelete: topic.cleanupPolicy.includes('delete'),
    cleanupCompact: topic.cleanupPolicy.includes('compact'),
    flushMessages: topic.flushMessages,
    flushMs: topic.flushMs,
    timestampType: topic.messageTimestampType,
    fileDeleteDelayMs: topic.fileDeleteDelayMs,
    producerIdExpirationMs: expirationMs,
    minCleanableDirtyRatio: topic.minCleanableDirtyRatio,
    deleteRetentionMs: topic.deleteRetentionMs,
    minCompactionLagMs: topic.minCompactionLagMs,
    maxCompactionLagMs: topic.maxCompactionLagMs,
  }
  const leader = new Set(topic.leaderReplicationThrottledReplicas)
  const follower = new Set(topic.followerReplicationThrottledReplicas)
  return {
    log,
    minInsyncReplicas: topic.minInsyncReplicas,
    allowsUncleanElection: topic.uncleanLeaderElectionEnable,
    ...(leader.size + follower.size > 0 && { throttledReplicas: { leader, follower } }),
    ...(topic.remoteStorageEnable && tieredConfig(topic, log)),
  }
}

/**
 * As in Kafka, −2 in `local.retention.ms` or `local.retention.bytes` means the same value as
 * `retention.ms` or `retention.bytes`.
 */
const sameAsTotal = -2
/** A copy lag of −1 means the local retention limit. */
const sameAsLocal = -1

/**
 * Returns the overrides for a topic with tiered storage. The log's own retention and compaction are
 * disabled, because they could delete segments that are not uploaded yet. The retention limits move
 * to `tiering`, and `replication/src/tier/` enforces them.
 */
function tieredConfig(topic: TopicConfig, log: LogConfig): Partial<TopicReplicaConfig> {
  const unlimited = { retentionMs: -1, retentionBytes: -1 }
  const { retentionMs, retentionBytes } = log.cleanupDelete ? log : unlimited
  const localRetentionMs =
    topic.localRetentionMs === sameAsTotal ? log.retentionMs : topic.localRetentionMs
  const localRetentionBytes =
    topic.localRetentionBytes === sameAsTotal ? log.retentionBytes : topic.localRetentionBytes
  const copyLag = {
    ms: topic.remoteCopyLagMs === sameAsLocal ? localRetentionMs : topic.remoteCopyLagMs,
    bytes:
      topic.remoteCopyLagBytes === sameAsLocal ? localRetentionBytes : topic.remoteCopyLagBytes,
  }
  return {
    log: { ...log, ...unlimited, cleanupCompact: false },
    tiering: {
      isCopyDisabled: topic.remoteLogCopyDisable,
      retentionMs,
      retentionBytes,
      localRetentionMs,
      localRetentionBytes,
      ...(hasCopyLag(topic) && { copyLag }),
    },
  }
}

export const producerIdExpirationMs = (
  image: Image,
  { properties }: BrokerConfig,
  brokerId: BrokerId,
): number => Number(effectiveBrokerConfig(image, properties, brokerId, 'producer.id.expiration.ms'))

/** Returns null if the cleaner is disabled. */
export function cleanerBackoffMs(
  image: Image,
  { properties }: BrokerConfig,
  brokerId: BrokerId,
): number | null {
  if (!new Settings(properties).boolean('log.cleaner.enable')) return null
  const backoffMs = effectiveBrokerConfig(image, properties, brokerId, 'log.cleaner.backoff.ms')
  return Math.min(Number(backoffMs), Number.MAX_SAFE_INTEGER)
}

/** Returns the effective replication and compaction rate limits of this broker. */
export function ioRates(image: Image, { properties }: BrokerConfig, brokerId: BrokerId): IoRates {
  const rate = (key: string): number => {
    const value = Number(effectiveBrokerConfig(image, properties, brokerId, key))
    return value >= Number.MAX_SAFE_INTEGER ? Infinity : value
  }
  const cleaner = rate('log.cleaner.io.max.bytes.per.second')
  return {
    leader: rate('leader.replication.throttled.rate'),
    follower: rate('follower.replication.throttled.rate'),
    spanSeconds: spanSeconds(
      rate('replication.quota.window.num'),
      rate('replication.quota.window.size.seconds'),
    ),
    logDirMoves: rate('replica.alter.log.dirs.io.max.bytes.per.second'),
    cleaner: cleaner > 0 ? cleaner : Infinity,
  }
}
