import type { TopicId } from '@trimaran/common'
import type { Broker } from './broker.ts'
import { groupsText } from './group-series.ts'
import { partitionsText } from './partition-series.ts'
import { quotasText } from './quotas/quota-series.ts'

/**
 * Builds the Prometheus text for per-partition, per-group and per-client quota metrics on each
 * scrape.
 */
export function itemMetricsText(broker: Broker): string {
  const endOf = (topic: string, partition: number, committedFor?: TopicId): number | undefined => {
    const topicId = broker.image.topicsByName.get(topic)?.id
    // An offset committed for a deleted topic does not apply to a new topic with the same name.
    if (topicId === undefined || (committedFor ?? topicId) !== topicId) return undefined
    const hosted = broker.replicas.partition(topicId, partition)
    return hosted === undefined || hosted.role === 'offline' ? undefined : hosted.highWatermark
  }
  return (
    partitionsText(broker.partitions()) +
    groupsText(broker.groups.committed(), endOf) +
    quotasText(broker.quotas)
  )
}
