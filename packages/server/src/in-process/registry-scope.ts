/**
 * The schema registry bypasses the ACLs, so that it works on a cluster that denies by default. The
 * node that executes its requests confines it to the APIs that it needs and to its own topic.
 */
import type { Image } from '@trimaran/metadata'
import {
  apis,
  codecsOf,
  privateApis,
  ProtocolError,
  decodeRequestHeader,
  Reader,
} from '@trimaran/protocol'

interface TopicReference {
  readonly name?: string | null
  readonly topicId?: string
}

const topicResourceType = 2

/** Returns null for an API that the registry may not use, or for a request without a topic list. */
function referencedTopics(reader: Reader): readonly TopicReference[] | null {
  const { apiKey, apiVersion } = decodeRequestHeader(reader)
  switch (apiKey) {
    case apis.apiVersions.key:
    case apis.listGroups.key:
    case privateApis.updateSchemaIds.key:
    case privateApis.fetchSchemaBackup.key:
      return []
    case apis.metadata.key:
      // In version 0, an empty list means all topics.
      if (apiVersion === 0) return null
      return codecsOf(apis.metadata).request(apiVersion).decode(reader).topics
    case apis.createTopics.key:
      return codecsOf(apis.createTopics).request(apiVersion).decode(reader).topics
    case apis.listOffsets.key:
      return codecsOf(apis.listOffsets).request(apiVersion).decode(reader).topics
    case apis.produce.key:
      return codecsOf(apis.produce).request(apiVersion).decode(reader).topicData
    case apis.fetch.key: {
      const { sessionId, topics } = codecsOf(apis.fetch).request(apiVersion).decode(reader)
      // A fetch session can contain topics that the request does not list.
      return sessionId === 0 ? topics.map(({ topic, topicId }) => ({ name: topic, topicId })) : null
    }
    case apis.describeConfigs.key: {
      const { resources } = codecsOf(apis.describeConfigs).request(apiVersion).decode(reader)
      if (resources.some(({ resourceType }) => resourceType !== topicResourceType)) return null
      return resources.map(({ resourceName }) => ({ name: resourceName }))
    }
    default:
      return null
  }
}

export function isWithinRegistryScope(frame: Uint8Array, topic: string, image: Image): boolean {
  // An unknown ID passes, so that the broker can report that the topic was deleted.
  const isOwnTopic = ({ name, topicId = '' }: TopicReference): boolean =>
    (name || topic) === topic && (image.topicsById.get(topicId)?.name ?? topic) === topic
  try {
    return referencedTopics(new Reader(frame))?.every(isOwnTopic) ?? false
  } catch (error) {
    if (error instanceof ProtocolError) return false
    throw error
  }
}
