import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { topicPattern } from '../admin/topic-pattern.ts'
import { refusalOf } from '../errors.ts'
import { logLine } from './log.ts'

const isThere = ({ errorCode, partitions }: TopicMetadata): boolean =>
  errorCode === errorCodes.NONE && partitions.length > 0

/** Brokers that create topics have done so by then, so a topic that is still missing is reported. */
const reportMissingMs = 2000

/** Finds existing topics by name. Brokers create the others if they may, as for every consumer of Kafka's. */
export function namedTopics(
  client: ClusterClient,
  names: readonly string[],
): () => Promise<readonly TopicMetadata[]> {
  let reportAtMs = performance.now() + reportMissingMs
  return async () => {
    const { topics } = await client.metadata(names, true)
    for (const topic of topics) {
      const { name, errorCode } = topic
      if (isThere(topic)) continue
      if (errorCode !== errorCodes.NONE && !errorInfo(errorCode).retriable) throw refusalOf(topic)
      if (performance.now() < reportAtMs) continue
      reportAtMs = Infinity
      logLine(
        'WARN',
        `{${name}=${errorInfo(errorCode).name}}: waiting until there is such a topic.`,
      )
    }
    return topics.filter(isThere)
  }
}

/** Returns the topics whose whole name fits the expression. */
export function matchingTopics(
  client: ClusterClient,
  expression: string,
  withInternal: boolean,
): () => Promise<readonly TopicMetadata[]> {
  const pattern = topicPattern(expression)
  return async () => {
    const { topics } = await client.metadata(null)
    return topics.filter(
      topic =>
        isThere(topic) && pattern.test(topic.name ?? '') && (withInternal || !topic.isInternal),
    )
  }
}
