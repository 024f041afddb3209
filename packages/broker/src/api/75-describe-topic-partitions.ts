/**
 * DescribeTopicPartitions v0: a paginated alternative to Metadata for large clusters (KIP-966).
 *
 * - An empty topic list means all topics. Topics are sorted by name, and the cursor marks the start
 *   of the next page. A page has at most `max.request.partition.size.limit` partitions.
 * - A cursor with an unrequested topic or a negative partition is INVALID_REQUEST.
 * - A topic requires DESCRIBE. Otherwise it is omitted from the full list, and denied by name
 *   whether or not it exists.
 *
 * The ISR is never reported as empty. Its last member stays in it until a replica from the ELR
 * (eligible leader replicas) replaces it, and is then listed in `lastKnownElr`.
 */
import { distinctInSteps, filterInSteps, mapInSteps, type Steps, zeroUuid } from '@trimaran/common'
import {
  type Image,
  type PartitionImage,
  type TopicImage,
  internalTopics,
} from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { checkedByHandler } from '../access/rules.ts'
import { authorizedOperations } from '../access/caller.ts'
import { failedTopic, PartitionViews } from '../metadata/partition-views.ts'
import { topicNameError } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.describeTopicPartitions>
type Response = ResponseOf<typeof apis.describeTopicPartitions>
type TopicResponse = Response['topics'][number]

export const describeTopicPartitions = handler({
  api: apis.describeTopicPartitions,
  versions: { min: 0, max: 0 },
  access: checkedByHandler,
  *handle(request, context) {
    const image = context.image()
    const { cursor } = request
    const requestedNames = yield* distinctInSteps(request.topics.map(topic => topic.name))
    const isCursorValid =
      cursor === null || requestedNames.size === 0 || requestedNames.has(cursor.topicName)
    if (!isCursorValid || (cursor !== null && cursor.partitionIndex < 0)) {
      const topics = yield* mapInSteps(requestedNames, name =>
        failedTopic(errorCodes.INVALID_REQUEST, name, zeroUuid),
      )
      return { topics, nextCursor: null }
    }
    const from = cursor?.topicName ?? ''
    const { caller } = context
    const denied: TopicResponse[] = []
    const isAllowed = (name: string): boolean => {
      if (requestedNames.size === 0) return caller.isAllowed('describe', 'topic', name)
      const denial = caller.check('describe', 'topic', name)
      if (denial !== errorCodes.NONE) denied.push(failedTopic(denial, name, zeroUuid))
      return denial === errorCodes.NONE
    }
    const names = yield* filterInSteps(
      requestedNames.size === 0 ? image.topicsByName.keys() : requestedNames,
      name => name >= from && isAllowed(name),
    )
    const response = yield* page(names.sort(), request, image, context)
    return { ...response, topics: [...response.topics, ...denied] }
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name }) => failedTopic(errorCode, name, zeroUuid)),
    nextCursor: null,
  }),
})

function* page(
  names: readonly string[],
  { cursor, responsePartitionLimit }: Request,
  image: Image,
  context: HandlerContext,
): Steps<Response> {
  let remaining = Math.max(
    1,
    Math.min(responsePartitionLimit, context.config.maxRequestPartitionSizeLimit),
  )
  const views = new PartitionViews(image, context.connection.listenerName)
  const topics: TopicResponse[] = []
  const pageEndingAt = (nextCursor: Response['nextCursor']): Response => ({
    topics,
    nextCursor,
  })
  for (const name of names) {
    yield
    if (remaining === 0) return pageEndingAt({ topicName: name, partitionIndex: 0 })
    const topic = image.topicsByName.get(name)
    if (topic === undefined) {
      const code =
        topicNameError(name) === null
          ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
          : errorCodes.INVALID_TOPIC_EXCEPTION
      topics.push(failedTopic(code, name, zeroUuid))
      continue
    }
    const first = name === cursor?.topicName ? cursor.partitionIndex : 0
    const end = Math.min(topic.partitions.length, first + remaining)
    topics.push(describe(topic, topic.partitions.slice(first, end), views, context))
    remaining -= Math.max(0, end - first)
    if (end < topic.partitions.length) return pageEndingAt({ topicName: name, partitionIndex: end })
  }
  return pageEndingAt(null)
}

function describe(
  topic: TopicImage,
  partitions: readonly PartitionImage[],
  views: PartitionViews,
  { caller }: HandlerContext,
): TopicResponse {
  return {
    errorCode: errorCodes.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: internalTopics.has(topic.name),
    partitions: partitions.map(partition => ({
      ...views.describe(topic.id, partition),
      eligibleLeaderReplicas: partition.elr ?? [],
      lastKnownElr: partition.lastKnownElr ?? [],
    })),
    topicAuthorizedOperations: authorizedOperations(caller, 'topic', topic.name),
  }
}
