/**
 * OffsetCommit and TxnOffsetCommit pass only the existing partitions of writable topics to the
 * coordinator, and fail the others themselves.
 */
import type { CommitOffsetsRequest } from '@trimaran/coordinator'
import { readOnlyReason, type TopicImage } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf } from '@trimaran/protocol'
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
 * Returns an error code for every requested partition. `codeAt` takes an index into the partitions
 * of `existingOffsets`.
 */
export function partitionErrors(
  topic: RequestTopic,
  topicImage: TopicImage | undefined,
  codeAt: (index: number) => number | undefined,
  missingPartitionError: number = errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
): { readonly partitionIndex: number; readonly errorCode: number }[] {
  let next = 0
  const rejection =
    readOnlyReason(topicImage) === null ? missingPartitionError : errorCodes.POLICY_VIOLATION
  return topic.partitions.map(({ partitionIndex }) => ({
    partitionIndex,
    errorCode: isAccepted(topicImage, partitionIndex)
      ? (codeAt(next++) ?? errorCodes.UNKNOWN_SERVER_ERROR)
      : rejection,
  }))
}
