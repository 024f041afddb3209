import { type BrokerId, WeakPairs } from '@trimaran/common'
import type { LogConfig } from '@trimaran/log'
import {
  effectiveBrokerConfig,
  effectiveTopicConfig,
  type Image,
  type TopicConfig,
} from '@trimaran/metadata'
import type { BrokerConfig } from './config.ts'
import { spanSeconds } from './quotas/byte-rates.ts'
import type { IoRates, TopicReplicaConfig } from './replication/types.ts'

/** The configuration in force for a topic on this broker. It is cheap: the metadata keeps what it has resolved. */
export const topicConfig = (
  image: Image,
  config: BrokerConfig,
  brokerId: BrokerId,
  topicName: string,
): TopicConfig => effectiveTopicConfig(image, config.properties, topicName, brokerId)

/** The key is the resolved configuration, so that topics without overrides share one object. */
const replicaConfigs = new WeakPairs<BrokerConfig, TopicConfig, TopicReplicaConfig>()

/** Returns the topic's configuration in the form that storage and replication need. */
export function topicReplicaConfig(
  image: Image,
  config: BrokerConfig,
  brokerId: BrokerId,
  topicName: string,
): TopicReplicaConfig {
  const topic = topicConfig(image, config, brokerId, topicName)
  return replicaConfigs.get(config, topic, () => replicaConfig(topic, config))
}

function replicaConfig(topic: TopicConfig, config: BrokerConfig): TopicReplicaConfig {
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
    producerIdExpirationMs: config.producerIdExpirationMs,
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
  }
}

/** Returns the limits on copying and compacting that are in force on this broker. */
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
    cleaner: cleaner > 0 ? cleaner : Infinity,
  }
}
