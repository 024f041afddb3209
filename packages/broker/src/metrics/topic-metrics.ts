import type { TopicMetrics } from './metrics.ts'
import type { HandlerContext } from '../dispatch/context.ts'

/**
 * Returns the metrics to update for a request: the totals, and the topic's own if it still exists.
 * A request can outlive its topic, and must not recreate the series of a deleted one.
 */
export function topicMetricsOf(topicName: string | null, context: HandlerContext): TopicMetrics[] {
  const { metrics } = context
  const exists = topicName !== null && context.image().topicsByName.has(topicName)
  return exists ? [metrics.allTopics, metrics.forTopic(topicName)] : [metrics.allTopics]
}
