import type { BrokerId, Clock } from '@trimaran/common'
import type { Image, TopicImage } from '@trimaran/metadata'
import type { BatchRules } from '@trimaran/protocol'
import type { BrokerConfig } from '../config/config.ts'
import { topicConfig } from '../config/topic-configs.ts'

interface Context {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly image: () => Image
}

/** Returns what a topic's config requires of a batch in this version of Produce. */
export function batchRules(
  topic: TopicImage,
  apiVersion: number,
  context: Context,
  image = context.image(),
): BatchRules {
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
  }
}
