import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { topicPattern } from '../admin/topic-pattern.ts'
import { toApiError } from '../errors.ts'
import { logLine } from './log.ts'

const exists = ({ errorCode, partitions }: TopicMetadata): boolean =>
  errorCode === errorCodes.NONE && partitions.length > 0

/** Auto-creation finishes within this time, so warn about a topic that is still missing. */
const reportMissingMs = 2000

/**
 * Returns a function that looks up topics by name, auto-creating them if the brokers allow that.
 */
export function topicLookupByName(
  client: ClusterClient,
  names: readonly string[],
): () => Promise<readonly TopicMetadata[]> {
  let reportAtMs = performance.now() + reportMissingMs
  return async () => {
    const { topics } = await client.metadata(names, true)
    for (const topic of topics) {
      const { name, errorCode } = topic
      if (exists(topic)) continue
      if (errorCode !== errorCodes.NONE && !errorInfo(errorCode).retriable) throw toApiError(topic)
      if (performance.now() < reportAtMs) continue
      reportAtMs = Infinity
      logLine(
        'WARN',
        `{${name}=${errorInfo(errorCode).name}}: waiting for the topic to be created.`,
      )
    }
    return topics.filter(exists)
  }
}

/** Returns a function that finds the topics whose full name matches the expression. */
export function topicLookupByPattern(
  client: ClusterClient,
  expression: string,
  withInternal: boolean,
): () => Promise<readonly TopicMetadata[]> {
  const pattern = topicPattern(expression)
  return async () => {
    const { topics } = await client.metadata(null)
    return topics.filter(
      topic =>
        exists(topic) &&
        pattern.test(topic.name ?? '') &&
        (withInternal || !topic.isInternal || isSchemasTopic(topic)),
    )
  }
}

/**
 * In the list of all topics, brokers mark the schema registry's topic as internal, unlike Kafka's
 * own without the prefix `__`. It has application data, which a mirror needs.
 */
export const isSchemasTopic = ({ name, isInternal }: TopicMetadata): boolean =>
  isInternal && name?.startsWith('__') === false
