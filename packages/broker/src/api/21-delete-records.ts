/**
 * DeleteRecords v0–2: advances the log start offset. Offset −1 means the high watermark (KIP-107).
 * The leader responds once the live replicas have advanced too. A duplicate partition is
 * INVALID_REQUEST.
 *
 * Internal topics fail with INVALID_TOPIC_EXCEPTION, because they hold coordinator state.
 * Compact-only topics fail with POLICY_VIOLATION, because any record may be the only value of its
 * key. So do topics that `trimaran mirror` is moving.
 */
import { type Steps } from '@trimaran/common'
import { internalTopics, isMigrating } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEachTopic } from '../access/rules.ts'
import { topicConfig } from '../config/topic-configs.ts'
import { partitionOf } from '../metadata/topics.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { startEach } from '../dispatch/concurrent-items.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'

type PartitionRequest = RequestOf<typeof apis.deleteRecords>['topics'][number]['partitions'][number]
type PartitionResponse = ResponseOf<
  typeof apis.deleteRecords
>['topics'][number]['partitions'][number]

const timeoutMaxMs = 5 * 60_000

export const deleteRecords = handler({
  api: apis.deleteRecords,
  versions: { min: 0, max: 2 },
  access: (request, context) => authorizeEachTopic('delete', request, context),
  *handle(request, context) {
    const timeoutMs = Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs)
    const requested: { name: string; partition: PartitionRequest; key: string }[] = []
    for (const { name, partitions } of request.topics) {
      for (const partition of partitions) {
        requested.push({ name, partition, key: `${name}-${partition.partitionIndex}` })
        yield
      }
    }
    const duplicates = yield* findDuplicateKeys(requested, ({ key }) => key)
    const pending = yield* startEach(requested, ({ name, partition, key }) =>
      duplicates.has(key)
        ? Promise.resolve(failed(partition, errorCodes.INVALID_REQUEST))
        : deleteBelow(name, partition, timeoutMs, context),
    )
    return pending.then(results => respond(request, results, context))
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(partition => failed(partition, errorCode)),
    })),
  }),
})

/** `results` lists the partitions of all topics, in request order. */
function* respond(
  request: RequestOf<typeof apis.deleteRecords>,
  results: readonly PartitionResponse[],
  context: HandlerContext,
): Steps<ResponseOf<typeof apis.deleteRecords>> {
  const topics = []
  const deleted: string[] = []
  let start = 0
  for (const { name, partitions: requested } of request.topics) {
    const partitions = results.slice(start, start + requested.length)
    start += requested.length
    topics.push({ name, partitions })
    for (const { partitionIndex, lowWatermark } of successfulResults(partitions))
      deleted.push(`${name}-${partitionIndex} below ${lowWatermark}`)
    yield
  }
  logChange(context, 'records deleted', deleted)
  return { topics }
}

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
