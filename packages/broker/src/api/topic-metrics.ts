import type { TopicMetrics } from '../metrics.ts'
import type { HandlerContext } from './handler.ts'

/** A request can outlive its topic, and must not recreate the series of a deleted one. */
export function topicMetricsOf(topicName: string | null, context: HandlerContext): TopicMetrics[] {
  const { metrics } = context
  const exists = topicName !== null && context.image().topicsByName.has(topicName)
  return exists ? [metrics.allTopics, metrics.forTopic(topicName)] : [metrics.allTopics]
}
