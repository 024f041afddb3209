import type { TopicId } from '@trimaran/common'
import type { Broker } from './broker.ts'
import { groupMetricsText } from './group-series.ts'
import { partitionMetricsText } from './partition-series.ts'
import { quotaMetricsText } from './quotas/quota-series.ts'

/**
 * Builds the Prometheus text for per-partition, per-group and per-client quota metrics on each
 * scrape.
 */
export function itemMetricsText(broker: Broker): string {
  const endOffsetOf = (
    topic: string,
    partition: number,
    committedTopicId?: TopicId,
  ): number | undefined => {
    const topicId = broker.image.topicsByName.get(topic)?.id
    // An offset committed for a deleted topic does not apply to a new topic with the same name.
    if (topicId === undefined || (committedTopicId ?? topicId) !== topicId) return undefined
    const hosted = broker.replicas.partition(topicId, partition)
    return hosted === undefined || hosted.role === 'offline' ? undefined : hosted.highWatermark
  }
  return (
    partitionMetricsText(broker.partitions()) +
    groupMetricsText(broker.groups.committed(), endOffsetOf) +
    (broker.replicas.tiering?.reporter.metricsText() ?? '') +
    quotaMetricsText(broker.quotas)
  )
}
