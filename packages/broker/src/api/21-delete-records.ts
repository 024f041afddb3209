/**
 * DeleteRecords v0–2: advances the log start offset. Offset −1 means the high watermark (KIP-107).
 * The leader responds once the live replicas have advanced too. A duplicate partition is
 * INVALID_REQUEST.
 *
 * Internal topics fail with INVALID_TOPIC_EXCEPTION, because they hold coordinator state.
 * Compact-only topics fail with POLICY_VIOLATION, because any record may be the only value of its
 * key. So do topics that `trimaran mirror` is moving.
 */
import { internalTopics, isMigrating } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEachTopic } from '../access/rules.ts'
import { topicConfig } from '../topic-configs.ts'
import { partitionOf } from '../topics.ts'
import { findDuplicates } from './duplicates.ts'
import type { HandlerContext } from './context.ts'
import { handler } from './handler.ts'
import { successfulResults, logChange } from './audit-log.ts'

type PartitionRequest = RequestOf<typeof apis.deleteRecords>['topics'][number]['partitions'][number]
type PartitionResponse = ResponseOf<
  typeof apis.deleteRecords
>['topics'][number]['partitions'][number]

const timeoutMaxMs = 5 * 60_000

export const deleteRecords = handler({
  api: apis.deleteRecords,
  versions: { min: 0, max: 2 },
  access: (request, context) => authorizeEachTopic('delete', request, context),
  handle: async (request, context) => {
    const timeoutMs = Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs)
    const duplicates = findDuplicates(
      request.topics.flatMap(({ name, partitions }) =>
        partitions.map(p => `${name}-${p.partitionIndex}`),
      ),
    )
    const topics = await Promise.all(
      request.topics.map(async ({ name, partitions }) => ({
        name,
        partitions: await Promise.all(
          partitions.map(async partition =>
            duplicates.has(`${name}-${partition.partitionIndex}`)
              ? failed(partition, errorCodes.INVALID_REQUEST)
              : await deleteBelow(name, partition, timeoutMs, context),
          ),
        ),
      })),
    )
    logChange(
      context,
      'records deleted',
      topics.flatMap(({ name, partitions }) =>
        successfulResults(partitions).map(
          ({ partitionIndex, lowWatermark }) => `${name}-${partitionIndex} below ${lowWatermark}`,
        ),
      ),
    )
    return { topics }
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(partition => failed(partition, errorCode)),
    })),
  }),
})

async function deleteBelow(
  topicName: string,
  partition: PartitionRequest,
  timeoutMs: number,
  context: HandlerContext,
): Promise<PartitionResponse> {
  const { partitionIndex, offset } = partition
  const topic = context.image().topicsByName.get(topicName)
  if (topic === undefined || partitionOf(topic, partitionIndex) === undefined) {
    return failed(partition, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }
  if (internalTopics.has(topicName)) return failed(partition, errorCodes.INVALID_TOPIC_EXCEPTION)
  const { cleanupPolicy } = topicConfig(context.image(), context.config, context.nodeId, topicName)
  if (!cleanupPolicy.includes('delete') || isMigrating(topic))
    return failed(partition, errorCodes.POLICY_VIOLATION)
  const result = await context.replicas.recordDeletions.delete({
    topicId: topic.id,
    partition: partitionIndex,
    offset,
    timeoutMs,
  })
  return { partitionIndex, lowWatermark: result.lowWatermark, errorCode: result.errorCode }
}

const failed = ({ partitionIndex }: PartitionRequest, errorCode: number): PartitionResponse => ({
  partitionIndex,
  lowWatermark: -1,
  errorCode,
})
