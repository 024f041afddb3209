import { zeroUuid, type TopicId } from '@trimaran/common'
import { apis, type IncomingResponseOf } from '@trimaran/protocol'
import type { ClusterClient } from './cluster-client.ts'

const requestTimeoutMs = 30_000

/** A topic as it was when the user agreed to delete it. Before Kafka 2.8, its ID is all zeros. */
interface IdentifiedTopic {
  readonly name: string
  readonly topicId: TopicId
}

/**
 * Returns one result per topic, since some deletions may fail while others succeed. A topic with an
 * ID is deleted by that ID, which spares a new topic of the same name.
 */
export async function deleteTopics(
  client: ClusterClient,
  namesOrTopics: readonly (string | IdentifiedTopic)[],
): Promise<IncomingResponseOf<typeof apis.deleteTopics>['responses']> {
  const topics = namesOrTopics.map(each =>
    typeof each === 'string' ? { name: each, topicId: zeroUuid } : each,
  )
  const { responses } = await client.administer(
    apis.deleteTopics,
    {
      topics: topics.map(({ name, topicId }) => ({
        name: topicId === zeroUuid ? name : null,
        topicId,
      })),
      topicNames: topics.map(({ name }) => name),
      timeoutMs: requestTimeoutMs,
    },
    response => response.responses.map(({ errorCode }) => errorCode),
  )
  const nameOf = new Map(topics.map(({ name, topicId }) => [topicId, name]))
  return responses.map(each => ({ ...each, name: each.name ?? nameOf.get(each.topicId) ?? null }))
}
