/** Finds and validates the partition that receives a share partition's dead-letter records. */
import { type BrokerId, noLeader } from '@trimaran/common'
import type { AppendDeadLettersRequest, AppendDeadLettersResponse } from '@trimaran/coordinator'
import {
  deadLetterEnableKey,
  deadLetterTopicProblem,
  effectiveBrokerConfig,
  readOnlyReason,
} from '@trimaran/metadata'
import {
  type BatchCheckResult,
  checkBatches,
  errorCodes,
  errorInfo,
  readBatchHeader,
} from '@trimaran/protocol'
import type { AppendResult, PartitionName } from '@trimaran/replication'
import { batchRules } from '../produce/batch-rules.ts'
import { forward } from '../admin/forward.ts'
import { topicConfig } from '../config/topic-configs.ts'
import { type DeadLetterContext, type Failure, failure } from './context.ts'

/** Kafka creates the topic with the same overrides. */
const createdTopicConfigs = [
  { name: deadLetterEnableKey, value: 'true' },
  { name: 'message.timestamp.type', value: 'CreateTime' },
]

/** Short, because a creation holds one of the sender's slots. */
const creationTimeoutMs = 2000
const produceVersion = 13

export interface Destination extends PartitionName {
  readonly leader: BrokerId
  readonly batchBytesMax: number
  readonly isCompacted: boolean
}

/** Also creates a missing topic, if the broker's config allows that. */
export async function findDestination(
  context: DeadLetterContext,
  topicName: string,
  sourcePartition: number,
): Promise<Destination | Failure> {
  const { config, nodeId } = context
  const image = context.image()
  const problem = configProblem(context, topicName)
  if (problem !== null) return failure(problem)
  const topic = image.topicsByName.get(topicName)
  if (topic === undefined) return createTopic(context, topicName)
  if (topic.mirror?.state === 'returned')
    return failure('the dead-letter topic was moved back to its source cluster')
  if (readOnlyReason(topic) !== null)
    return failure('the dead-letter topic is read-only during a migration')
  const partition = sourcePartition % topic.partitions.length
  const leader = topic.partitions[partition]?.leader ?? noLeader
  if (leader === noLeader)
    return failure(`partition ${partition} of the dead-letter topic has no leader`)
  const { maxMessageBytes, segmentBytes, cleanupPolicy } = topicConfig(
    image,
    config,
    nodeId,
    topicName,
  )
  // A batch must fit in a segment even if the topic's codec enlarges it.
  const batchBytesMax = Math.min(maxMessageBytes, Math.floor(0.99 * segmentBytes))
  return {
    topicId: topic.id,
    partition,
    leader,
    batchBytesMax,
    isCompacted: cleanupPolicy.includes('compact'),
  }
}

/**
 * The current attempt fails even if the creation succeeds, and its retry finds the topic.
 * `TopicAutoCreator` is not used, because it caches failures and hides their error codes.
 */
async function createTopic(
  { controller, config }: DeadLetterContext,
  name: string,
): Promise<Failure> {
  const topics = [{ name, ...config.autoCreated, configs: createdTopicConfigs, assignments: [] }]
  const request = { validateOnly: false, topics, client: null, asker: null }
  const result = await forward(controller, 'createTopics', request, creationTimeoutMs)
  const { errorCode } = result.kind === 'failed' ? result : result.response.topics[0]!
  if (errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS)
    return failure('the dead-letter topic is being created')
  return failure(`the dead-letter topic cannot be created (${errorInfo(errorCode).name})`)
}

const isEnabled = ({ image, config, nodeId }: DeadLetterContext, topicName: string): boolean =>
  topicConfig(image(), config, nodeId, topicName).errorsDeadletterqueueGroupEnable === true

export function configProblem(context: DeadLetterContext, name: string): string | null {
  const { image, config, nodeId } = context
  return deadLetterTopicProblem({ name, exists: image().topicsByName.has(name) }, key =>
    key === deadLetterEnableKey
      ? String(isEnabled(context, name))
      : effectiveBrokerConfig(image(), config.properties, nodeId, key),
  )
}

/** Validates and appends a batch on the destination's leader, like a produce with acks=all. */
export async function appendAsLeader(
  context: DeadLetterContext,
  request: AppendDeadLettersRequest,
): Promise<AppendDeadLettersResponse> {
  const { image, threads, replicas, metrics } = context
  const { topicId, partition, timeoutMs } = request
  const topic = image().topicsById.get(topicId)
  if (topic === undefined) return { errorCode: errorCodes.UNKNOWN_TOPIC_ID }
  // The sender has applied the size limit and set the timestamps. If a codec's framing, this
  // broker's own default or network latency could still reject the batch, every retry would fail.
  // Schema IDs are not validated, because a dead letter may have no value or a malformed one.
  const rules = {
    ...batchRules(topic, produceVersion, context),
    maxMessageBytes: 2 ** 31 - 1,
    timestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
    timestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
  }
  const checked = await threads.run(checkBatches, { data: [rules], bytes: [request.batch] })
  const outcome = checked.data[0] as BatchCheckResult
  if (typeof outcome !== 'string') return { errorCode: outcome.errorCode }
  const current = image().topicsById.get(topicId) ?? topic
  if (readOnlyReason(current) !== null || !isEnabled(context, current.name))
    return { errorCode: errorCodes.POLICY_VIOLATION }
  const batch = checked.bytes[0] ?? request.batch
  const header = readBatchHeader(batch, 0)
  const partitions = [{ topicId, partition, batch, header }]
  const results = await replicas.produces.append({ acks: -1, timeoutMs, partitions })
  const { errorCode } = results[0] as AppendResult
  if (errorCode === errorCodes.NONE && image().topicsById.has(topicId)) {
    for (const { messagesIn, bytesIn } of [metrics.allTopics, metrics.forTopic(topic.name)]) {
      messagesIn.add(header.recordCount)
      bytesIn.add(header.sizeBytes)
    }
  }
  return { errorCode }
}
