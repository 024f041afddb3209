/**
 * OffsetCommit and TxnOffsetCommit pass only the existing partitions of writable topics to the
 * coordinator, and fail the others themselves.
 */
import type { CommitOffsetsRequest } from '@trimaran/coordinator'
import { readOnlyReason, type TopicImage } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { partitionOf } from '../topics.ts'

type RequestTopic = RequestOf<typeof apis.txnOffsetCommit>['topics'][number]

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
  codeAt: (topic: number, partition: number) => number | undefined,
): ResponseOf<typeof apis.txnOffsetCommit> => ({
  topics: topics.map(({ name, topicId, partitions }, index) => {
    const topicImage = topicImages[index]
    const missingError = topicImage
      ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
      : errorCodes.UNKNOWN_TOPIC_ID
    const rejection =
      readOnlyReason(topicImage) === null ? missingError : errorCodes.POLICY_VIOLATION
    let next = 0
    return {
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: isAccepted(topicImage, partitionIndex)
          ? (codeAt(index, next++) ?? errorCodes.UNKNOWN_SERVER_ERROR)
          : rejection,
      })),
    }
  }),
})
