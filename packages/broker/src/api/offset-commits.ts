/**
 * OffsetCommit and TxnOffsetCommit pass only existing partitions to the coordinator, and fail the
 * others themselves.
 */
import type { CommitOffsetsRequest } from '@trimaran/coordinator'
import type { TopicImage } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { partitionOf } from '../topics.ts'

type RequestTopic = RequestOf<typeof apis.txnOffsetCommit>['topics'][number]

const exists = (topicImage: TopicImage | undefined, partition: number): boolean =>
  partitionOf(topicImage, partition) !== undefined

export const existingOffsets = (
  topic: RequestTopic,
  topicImage: TopicImage | undefined,
): CommitOffsetsRequest['topics'][number] => ({
  name: topicImage?.name ?? topic.name,
  topicId: topicImage?.id,
  partitions: topic.partitions
    .filter(partition => exists(topicImage, partition.partitionIndex))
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
  return topic.partitions.map(({ partitionIndex }) => ({
    partitionIndex,
    errorCode: exists(topicImage, partitionIndex)
      ? (codeAt(next++) ?? errorCodes.UNKNOWN_SERVER_ERROR)
      : missingPartitionError,
  }))
}
