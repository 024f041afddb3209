import type { BrokerId, Clock } from '@trimaran/common'
import type { Image, TopicImage } from '@trimaran/metadata'
import type { TopicRules } from '@trimaran/protocol/schema-references'
import type { BrokerConfig } from '../config/config.ts'
import { topicConfig } from '../config/topic-configs.ts'

interface Context {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly image: () => Image
}

interface CachedRules {
  readonly configs: Image['configs']
  readonly brokerConfig: BrokerConfig
  readonly nodeId: BrokerId
  readonly rules: TopicRules
}

/** The last result for each topic, which under load many requests share. */
const lastRules = new WeakMap<TopicImage, CachedRules>()

/** Returns what a topic's config requires of a batch in this version of Produce. */
export function batchRules(
  topic: TopicImage,
  apiVersion: number,
  context: Context,
  image = context.image(),
): TopicRules {
  const last = lastRules.get(topic)
  if (
    last?.configs === image.configs &&
    last.brokerConfig === context.config &&
    last.nodeId === context.nodeId &&
    last.rules.apiVersion === apiVersion &&
    last.rules.nowMs === context.clock.wallMs()
  )
    return last.rules
  const rules = resolveRules(topic, apiVersion, context, image)
  const { config: brokerConfig, nodeId } = context
  lastRules.set(topic, { configs: image.configs, brokerConfig, nodeId, rules })
  return rules
}

function resolveRules(
  topic: TopicImage,
  apiVersion: number,
  context: Context,
  image: Image,
): TopicRules {
  const config = topicConfig(image, context.config, context.nodeId, topic.name)
  const type = config.compressionType
  return {
    apiVersion,
    maxMessageBytes: config.maxMessageBytes,
    maxDecompressedMessageBytes: config.maxDecompressedMessageBytes,
    compactedTopic: config.cleanupPolicy.includes('compact'),
    timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    timestampType: config.messageTimestampType === 'LogAppendTime' ? 'logAppendTime' : 'createTime',
    nowMs: context.clock.wallMs(),
    // Recompression decompresses without a size limit, so the batch must be inspected first.
    inspectCompressed: context.config.inspectCompressed || type !== 'producer',
    codec: type === 'producer' ? null : type === 'uncompressed' ? 'none' : type,
    level: type === 'gzip' ? config.compressionGzipLevel : config.compressionZstdLevel,
    subjectStrategies: config.subjectStrategies ?? null,
  }
}
