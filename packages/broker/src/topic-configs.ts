import { type BrokerId, WeakPairs } from '@trimaran/common'
import type { LogConfig } from '@trimaran/log'
import { effectiveTopicConfig, type Image, type TopicConfig } from '@trimaran/metadata'
import type { BrokerConfig } from './config.ts'
import type { TopicReplicaConfig } from './replication/types.ts'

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
  return {
    log,
    minInsyncReplicas: topic.minInsyncReplicas,
    allowsUncleanElection: topic.uncleanLeaderElectionEnable,
  }
}
