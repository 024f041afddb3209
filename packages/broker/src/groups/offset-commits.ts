/**
 * OffsetCommit and TxnOffsetCommit pass only the existing partitions of writable topics to the
 * coordinator, and fail the others themselves.
 */
import type { CommitOffsetsRequest, TransactionalCommitRequest } from '@trimaran/coordinator'
import { type Image, readOnlyReason, type TopicImage } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { partitionOf } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'

export type RequestTopic = RequestOf<typeof apis.txnOffsetCommit>['topics'][number]
export type CommitResponse = ResponseOf<typeof apis.txnOffsetCommit>
export type CodeAt = (topic: number, partition: number) => number | undefined

export interface Commit {
  readonly topics: readonly RequestTopic[]
  readonly hasIds: boolean
  readonly toRequest: (
    offsets: CommitOffsetsRequest['topics'],
  ) => CommitOffsetsRequest | TransactionalCommitRequest
}

/** A commit of up to this many topics and partitions takes less than 1 ms, and runs in one step. */
const unslicedItemsMax = 256

export function isLargeCommit(topics: readonly RequestTopic[]): boolean {
  let count = topics.length
  for (const { partitions } of topics) count += partitions.length
  return count > unslicedItemsMax
}

export async function commitAtOnce(
  { topics, hasIds, toRequest }: Commit,
  context: HandlerContext,
): Promise<CommitResponse> {
  const { groups } = context
  const image = context.image()
  const topicImages = topics.map(topic => findTopic(image, topic, hasIds))
  const request = toRequest(topics.map((each, index) => existingOffsets(each, topicImages[index])))
  const committed = await ('guard' in request
    ? groups.commitTransactionalOffsets(request)
    : groups.commitOffsets(request))
  return commitResponse(
    topics,
    topicImages,
    (topic, partition) => committed.topics[topic]?.partitions[partition]?.errorCode,
  )
}

export const findTopic = (image: Image, { name, topicId }: RequestTopic, hasIds: boolean) =>
  hasIds ? image.topicsById.get(topicId) : image.topicsByName.get(name)

const isAccepted = (topicImage: TopicImage | undefined, partition: number): boolean =>
  partitionOf(topicImage, partition) !== undefined && readOnlyReason(topicImage) === null

export const existingOffsets = (
  topic: RequestTopic,
  topicImage: TopicImage | undefined,
): CommitOffsetsRequest['topics'][number] => ({
  name: topicImage?.name ?? topic.name,
  topicId: topicImage?.id,
  partitions: topic.partitions
    .filter(partition => isAccepted(topicImage, partition.partitionIndex))
    .map(partition => ({
      partition: partition.partitionIndex,
      offset: partition.committedOffset,
      leaderEpoch: partition.committedLeaderEpoch,
      metadata: partition.committedMetadata,
    })),
})

/**
 * Returns an error code for every requested partition. `codeAt` takes the index of a topic, and an
 * index into its partitions in `existingOffsets`.
 */
export const commitResponse = (
  topics: readonly RequestTopic[],
  topicImages: readonly (TopicImage | undefined)[],
  codeAt: CodeAt,
): CommitResponse => ({
  topics: topics.map(({ name, topicId, partitions }, index) => ({
    name,
    topicId,
    partitions: partitions.map(partitionResponder(topicImages[index], index, codeAt)),
  })),
})

/** The returned function must be called for each partition of the topic, in order. */
export function partitionResponder(
  topicImage: TopicImage | undefined,
  index: number,
  codeAt: CodeAt,
) {
  const missingError = topicImage
    ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    : errorCodes.UNKNOWN_TOPIC_ID
  const rejection = readOnlyReason(topicImage) === null ? missingError : errorCodes.POLICY_VIOLATION
  let next = 0
  return ({ partitionIndex }: RequestTopic['partitions'][number]) => ({
    partitionIndex,
    errorCode: isAccepted(topicImage, partitionIndex)
      ? (codeAt(index, next++) ?? errorCodes.UNKNOWN_SERVER_ERROR)
      : rejection,
  })
}
