/** Builds the responses of OffsetFetch. `09-offset-fetch.ts` describes its versions. */
import { filterInSteps, mapChunksInSteps, mapInSteps, type Steps } from '@trimaran/common'
import type { FetchOffsetsResponse } from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import type { HandlerContext } from '../dispatch/context.ts'
import { DuplicateBudget } from '../dispatch/duplicates.ts'

type Request = RequestOf<typeof apis.offsetFetch>
type Response = ResponseOf<typeof apis.offsetFetch>
type RequestTopics = NonNullable<Request['topics']>
type RequestGroup = Request['groups'][number]

const firstVersionWithGroupErrors = 2
const firstVersionWithGroups = 8
const firstVersionWithTopicIds = 10

export function* fetchOffsets(request: Request, context: HandlerContext): Steps<Response> {
  const { apiVersion } = context.header
  const duplicates = new DuplicateBudget()
  if (apiVersion >= firstVersionWithGroups) {
    const groups = []
    const completeGroups = new DuplicateBudget()
    for (const group of request.groups) {
      const { groupId, topics } = group
      const result =
        topics !== null || completeGroups.allows(groupId)
          ? yield* fetchGroup(group, request.requireStable, duplicates, context)
          : { groupId, errorCode: errorCodes.INVALID_REQUEST, topics: [] }
      if (topics === null) completeGroups.record(groupId, () => estimateBytes(result.topics))
      groups.push(result)
      yield
    }
    return { groups }
  }
  const { groupId, requireStable } = request
  const requestedTopics = request.topics?.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes,
  }))
  const { errorCode, topics } = context.groups.fetchOffsets({
    groupId,
    requireStable,
    topics: requestedTopics ?? null,
  })
  const isPerPartitionError =
    apiVersion < firstVersionWithGroupErrors && errorCode !== errorCodes.NONE
  return {
    errorCode,
    topics: isPerPartitionError
      ? failAllPartitions(request.topics ?? [], errorCode)
      : yield* topicResponses(topics, request.topics && limitDuplicates(groupId, duplicates)),
  }
}

function* fetchGroup(
  group: RequestGroup,
  requireStable: boolean,
  duplicates: DuplicateBudget,
  context: HandlerContext,
) {
  const byId = context.header.apiVersion >= firstVersionWithTopicIds
  const image = context.image()
  const { caller } = context
  const resolvedTopics =
    group.topics &&
    (yield* mapInSteps(group.topics, topic => {
      const name = byId ? image.topicsById.get(topic.topicId)?.name : topic.name
      const topicError =
        name === undefined ? errorCodes.UNKNOWN_TOPIC_ID : caller.check('describe', 'topic', name)
      return { ...topic, name: name ?? '', topicError }
    }))
  const { errorCode, topics } = context.groups.fetchOffsets({
    groupId: group.groupId,
    memberId: group.memberId,
    memberEpoch: group.memberEpoch,
    requireStable,
    topics:
      resolvedTopics?.flatMap(({ name, partitionIndexes, topicError }) =>
        topicError === errorCodes.NONE ? [{ name, partitions: partitionIndexes }] : [],
      ) ?? null,
  })
  const { groupId } = group
  if (errorCode !== errorCodes.NONE) return { groupId, errorCode, topics: [] }
  const rejectedTopics = (resolvedTopics ?? []).filter(
    topic => topic.topicError !== errorCodes.NONE,
  )
  const visible = yield* filterInSteps(topics, ({ name }) =>
    caller.isAllowed('describe', 'topic', name),
  )
  return {
    groupId,
    errorCode,
    topics: [
      ...(yield* topicResponses(
        byId ? yield* withTopicIds(visible, image) : visible,
        group.topics && limitDuplicates(groupId, duplicates),
      )),
      ...(yield* mapInSteps(rejectedTopics, ({ name, topicId, partitionIndexes, topicError }) => ({
        name,
        topicId,
        partitions: partitionIndexes.map(partition => noOffset(partition, topicError)),
      }))),
    ],
  }
}

/** A topic that is being deleted has no topic id in the image, so its offsets are omitted. */
function withTopicIds(topics: FetchOffsetsResponse['topics'], image: Image) {
  return mapChunksInSteps(topics, chunk =>
    chunk.flatMap(topic => {
      const topicId = image.topicsByName.get(topic.name)?.id
      return topicId === undefined ? [] : [{ ...topic, topicId }]
    }),
  )
}

const partitionBytes = 20
/** Also bounds how often a group is read whose topics the caller may not see. */
const groupBytesMin = 1024

function estimateBytes(topics: NonNullable<Response['topics']>): number {
  let total = groupBytesMin
  for (const { name = '', partitions = [] } of topics) {
    total += name.length
    for (const { metadata } of partitions) total += partitionBytes + (metadata?.length ?? 0)
  }
  return total
}

/** Only its metadata can make a partition's response much larger than its request. */
const limitDuplicates =
  (groupId: string, duplicates: DuplicateBudget) =>
  (name: string, partitions: readonly FetchedPartition[]) =>
    partitions.map(fetched => {
      const { partition, metadata } = fetched
      if (!metadata) return partitionResponse(fetched)
      const key = `${name}/${partition}/${groupId}`
      if (!duplicates.allows(key)) return noOffset(partition, errorCodes.INVALID_REQUEST)
      duplicates.record(key, () => metadata.length)
      return partitionResponse(fetched)
    })

function* topicResponses<Topic extends FetchOffsetsResponse['topics'][number]>(
  topics: readonly Topic[],
  limitedResponses: ReturnType<typeof limitDuplicates> | null,
) {
  const responses = []
  for (const topic of topics) {
    const partitions = yield* mapChunksInSteps(
      topic.partitions,
      chunk => limitedResponses?.(topic.name, chunk) ?? chunk.map(partitionResponse),
    )
    responses.push({ ...topic, partitions })
  }
  return responses
}

type FetchedPartition = FetchOffsetsResponse['topics'][number]['partitions'][number]

const partitionResponse = (fetched: FetchedPartition) => ({
  partitionIndex: fetched.partition,
  committedOffset: fetched.offset,
  committedLeaderEpoch: fetched.leaderEpoch,
  metadata: fetched.metadata,
  errorCode: fetched.errorCode,
})

export const failAllPartitions = (topics: RequestTopics, errorCode: number) =>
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
