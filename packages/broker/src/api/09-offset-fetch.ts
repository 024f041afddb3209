/**
 * OffsetFetch v1–10: how far a group has read. Offset −1 without an error: the group has committed none.
 *
 * - v2 null topics: all · v5 leader epoch · v7 requireStable (KIP-447) · v8 several groups at once, errors per group
 *   (KIP-709) · v9 member epoch of new groups, not used by classic ones · v10 topic ids (KIP-848).
 * - v1 has no room for an error of the group: every partition carries it.
 * - A topic id that is not there: UNKNOWN_TOPIC_ID for its partitions.
 */
import type { FetchOffsetsResponse } from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { handler, type HandlerContext } from './handler.ts'

type Request = RequestOf<typeof apis.offsetFetch>
type RequestTopics = NonNullable<Request['topics']>
type RequestGroup = Request['groups'][number]

const firstVersionWithGroupErrors = 2
const firstVersionWithGroups = 8
const firstVersionWithTopicIds = 10

export const offsetFetch = handler({
  api: apis.offsetFetch,
  versions: { min: 1, max: 10 },
  handle: (request, context) => {
    const { apiVersion } = context.header
    if (apiVersion >= firstVersionWithGroups) {
      const groups = request.groups.map(group => fetchGroup(group, request.requireStable, context))
      return { throttleTimeMs: 0, groups }
    }
    const { groupId, requireStable } = request
    const wanted = request.topics?.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes,
    }))
    const { errorCode, topics } = context.groups.fetchOffsets({
      groupId,
      requireStable,
      topics: wanted ?? null,
    })
    const isSpread = apiVersion < firstVersionWithGroupErrors && errorCode !== errorCodes.NONE
    return {
      throttleTimeMs: 0,
      errorCode,
      topics: isSpread
        ? spread(request.topics ?? [], errorCode)
        : topics.map(topic => ({
            name: topic.name,
            partitions: topic.partitions.map(partitionResponse),
          })),
    }
  },
  errorResponse: ({ topics, groups }, errorCode) => ({
    topics: spread(topics ?? [], errorCode),
    errorCode,
    groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode })),
  }),
})

function fetchGroup(group: RequestGroup, requireStable: boolean, context: HandlerContext) {
  const byId = context.header.apiVersion >= firstVersionWithTopicIds
  const image = context.image()
  const named = group.topics?.map(topic => ({
    ...topic,
    name: byId ? image.topicsById.get(topic.topicId)?.name : topic.name,
  }))
  const { errorCode, topics } = context.groups.fetchOffsets({
    groupId: group.groupId,
    requireStable,
    topics:
      named?.flatMap(({ name, partitionIndexes }) =>
        name === undefined ? [] : [{ name, partitions: partitionIndexes }],
      ) ?? null,
  })
  const { groupId } = group
  if (errorCode !== errorCodes.NONE) return { groupId, errorCode, topics: [] }
  const unknown = (named ?? []).filter(topic => topic.name === undefined)
  return {
    groupId,
    errorCode,
    topics: [
      ...(byId ? withTopicIds(topics, image) : topics).map(topic => ({
        ...topic,
        partitions: topic.partitions.map(partitionResponse),
      })),
      ...unknown.map(({ topicId, partitionIndexes }) => ({
        name: '',
        topicId,
        partitions: partitionIndexes.map(each => noOffset(each, errorCodes.UNKNOWN_TOPIC_ID)),
      })),
    ],
  }
}

/** Offsets of a topic that is being deleted are left out, because there is no topic id to name it by. */
function withTopicIds(topics: FetchOffsetsResponse['topics'], image: Image) {
  return topics.flatMap(topic => {
    const topicId = image.topicsByName.get(topic.name)?.id
    return topicId === undefined ? [] : [{ ...topic, topicId }]
  })
}

type FetchedPartition = FetchOffsetsResponse['topics'][number]['partitions'][number]

const partitionResponse = (fetched: FetchedPartition) => ({
  partitionIndex: fetched.partition,
  committedOffset: fetched.offset,
  committedLeaderEpoch: fetched.leaderEpoch,
  metadata: fetched.metadata,
  errorCode: fetched.errorCode,
})

const spread = (topics: RequestTopics, errorCode: number) =>
  topics.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map(partition => noOffset(partition, errorCode)),
  }))

const noOffset = (partitionIndex: number, errorCode: number) => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode,
})
