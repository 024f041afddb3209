/**
 * Validates a Produce request before the append. Batches that need decompression or recompression
 * are validated together by `checkBatches`, which may run on a worker thread.
 */
import { arrayOfLength, type JobPayload } from '@trimaran/common'
import { type Image, type TopicImage, internalTopics, readOnlyReason } from '@trimaran/metadata'
import {
  type BatchHeader,
  type BatchCheckResult,
  checkBatches,
  errorCodes,
  needsCodec,
  readBatchHeader,
  validateProduceBatch,
} from '@trimaran/protocol'
import type { TopicRules } from '@trimaran/protocol/schema-references'
import { batchRules } from './batch-rules.ts'
import {
  ProducedPartition,
  type ProducedTopic,
  type ProduceJob,
  type ProduceRequest,
  type Rejection,
  weightOf,
} from './produce-job.ts'
import { partitionOf } from '../metadata/topics.ts'
import { checkWithSchemas, lookUpSchemas, runChecksWithSchemas } from '../schema-validation.lazy.ts'

type TopicData = ProduceRequest['topicData'][number]

/** Returns a promise only if validation is interrupted, or waits for a thread or the registry. */
export function checkProduce(job: ProduceJob): void | Promise<void> {
  const checking = job.runPhase(checkTopics)
  const checked =
    checking === undefined ? checkDeferred(job) : checking.then(() => checkDeferred(job))
  return checked === undefined ? checkSchemas(job) : checked.then(() => checkSchemas(job))
}

const checkSchemas = (job: ProduceJob): void | Promise<void> =>
  job.schemaChecks === null ? undefined : lookUpSchemas(job)

function checkTopics(job: ProduceJob): boolean {
  const topicData = job.topicData as readonly TopicData[]
  for (; job.topicCount < topicData.length; job.topicCount++, job.topicPosition = 0) {
    const data = topicData[job.topicCount] as TopicData
    const { partitionData } = data
    let topic = job.topics[job.topicCount]
    if (topic === undefined) {
      topic = job.topics[job.topicCount] = checkTopic(data, job)
      if (partitionData.length === 0 && job.pace.endsStep()) return false
    }
    while (job.topicPosition < partitionData.length) {
      const { index, records } = partitionData[job.topicPosition] as (typeof partitionData)[number]
      const partition = new ProducedPartition(topic, index, records)
      job.all[job.position++] = topic.partitionResponses[job.topicPosition++] = partition
      checkPartition(partition, job)
      if (job.pace.endsStep(weightOf(partition.sizeBytes))) return false
    }
  }
  job.topicData = job.image = null
  return true
}

const unknownTopicId: Rejection = { errorCode: errorCodes.UNKNOWN_TOPIC_ID }
const unknownPartition: Rejection = { errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION }
const missingTransactionalId: Rejection = {
  errorCode: errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
}

function checkTopic({ name, topicId, partitionData }: TopicData, job: ProduceJob): ProducedTopic {
  const { apiVersion } = job.context.header
  const byId = apiVersion >= 13
  const metadata = job.image as Image
  const image = byId ? metadata.topicsById.get(topicId) : metadata.topicsByName.get(name)
  const ifUnknown = byId ? unknownTopicId : unknownPartition
  return {
    name,
    topicId,
    partitionResponses: arrayOfLength(partitionData.length),
    image,
    rules: image && batchRules(image, apiVersion, job.context, metadata),
    rejection: validateAcksAndTopic(job, image) ?? (image === undefined ? ifUnknown : null),
  }
}

function validateAcksAndTopic(
  { acks, transactionalId }: ProduceJob,
  topic: TopicImage | undefined,
): Rejection | null {
  if (acks !== 0 && acks !== 1 && acks !== -1)
    return { errorCode: errorCodes.INVALID_REQUIRED_ACKS }
  // The leader checks every append, but verification would add the partition to the transaction.
  const reason = transactionalId === null ? null : readOnlyReason(topic)
  if (reason !== null) return { errorCode: errorCodes.POLICY_VIOLATION, errorMessage: reason }
  if (topic === undefined || !internalTopics.has(topic.name)) return null
  const errorMessage = `${topic.name} is an internal topic that only brokers can write to`
  return { errorCode: errorCodes.INVALID_TOPIC_EXCEPTION, errorMessage }
}

function checkPartition(partition: ProducedPartition, job: ProduceJob): void {
  const { topic, index, records } = partition
  if (topic.rejection !== null) return partition.reject(topic.rejection)
  if (partitionOf(topic.image, index) === undefined) return partition.reject(unknownPartition)
  const rules = topic.rules as TopicRules
  if (records !== null && needsCodec(records, rules))
    return void (job.deferred ??= []).push(partition)
  const validation =
    rules.subjectStrategies === null
      ? validateProduceBatch(records, rules)
      : checkWithSchemas(partition, job)
  if (validation.ok) accept(partition, records as Uint8Array, validation.header, job)
  else partition.reject(validation)
}

function accept(
  partition: ProducedPartition,
  batch: Uint8Array,
  header: BatchHeader,
  job: ProduceJob,
): void {
  if (header.isTransactional && job.transactionalId === null)
    return partition.reject(missingTransactionalId)
  const topicId = (partition.topic.image as TopicImage).id
  partition.valid = { topicId, partition: partition.index, batch, header }
}

function checkDeferred(job: ProduceJob): void | Promise<void> {
  const { deferred, context } = job
  if (deferred === null) return
  const input = {
    data: deferred.map(({ topic }) => topic.rules as TopicRules),
    bytes: deferred.map(({ records }) => records as Uint8Array),
  }
  const result = input.data.some(rules => rules.subjectStrategies !== null)
    ? runChecksWithSchemas(input, job)
    : context.threads.run(checkBatches, input)
  if (!(result instanceof Promise)) return applyCheckResults(deferred, result, job)
  return result.then(completed => {
    context.quota?.chargeWorkerTime(completed.elapsedMs)
    return applyCheckResults(deferred, completed, job)
  })
}

function applyCheckResults(
  deferred: readonly ProducedPartition[],
  { data, bytes }: JobPayload<readonly BatchCheckResult[]>,
  job: ProduceJob,
): void | Promise<void> {
  let changedCount = 0
  return job.runPhase(() => {
    while (job.position < deferred.length) {
      const partition = deferred[job.position] as ProducedPartition
      const result = data[job.position++] as BatchCheckResult
      if (typeof result !== 'string') partition.reject(result)
      else {
        const batch = (result === 'same' ? partition.records : bytes[changedCount++]) as Uint8Array
        accept(partition, batch, readBatchHeader(batch, 0), job)
      }
      if (job.pace.endsStep()) return false
    }
    return true
  })
}
