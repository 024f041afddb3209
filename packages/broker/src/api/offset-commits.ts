/**
 * OffsetCommit and TxnOffsetCommit pass only existing partitions to the coordinator, and fail the
 * others themselves.
 */
import type { CommitOffsetsRequest } from '@trimaran/coordinator'
import type { TopicImage } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { partitionOf } from '../topics.ts'

type RequestTopic = RequestOf<typeof apis.txnOffsetCommit>['topics'][number]

const exists = (found: TopicImage | undefined, partition: number): boolean =>
  partitionOf(found, partition) !== undefined

export const existingOffsets = (
  topic: RequestTopic,
  found: TopicImage | undefined,
): CommitOffsetsRequest['topics'][number] => ({
  name: found?.name ?? topic.name,
  topicId: found?.id,
  partitions: topic.partitions
    .filter(partition => exists(found, partition.partitionIndex))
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
  found: TopicImage | undefined,
  codeAt: (index: number) => number | undefined,
  missing: number = errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
): { readonly partitionIndex: number; readonly errorCode: number }[] {
  let next = 0
  return topic.partitions.map(({ partitionIndex }) => ({
    partitionIndex,
    errorCode: exists(found, partitionIndex)
      ? (codeAt(next++) ?? errorCodes.UNKNOWN_SERVER_ERROR)
      : missing,
  }))
}
