/**
 * Validates a Produce request before the append. Batches that need decompression or recompression
 * are validated together by `checkBatches`, which may run on a worker thread.
 */
import { arrayOfLength, type JobPayload, type Steps, type TopicId } from '@trimaran/common'
import { type TopicImage, internalTopics, readOnlyReason } from '@trimaran/metadata'
import {
  type apis,
  type BatchHeader,
  type BatchRules,
  type BatchCheckResult,
  checkBatches,
  errorCodes,
  needsCodec,
  readBatchHeader,
  type RecordError,
  type RequestOf,
  validateProduceBatch,
} from '@trimaran/protocol'
import type { AppendPartition } from '@trimaran/replication'
import type { HandlerContext } from '../dispatch/context.ts'
import { batchRules } from './batch-rules.ts'
import { type ProduceJob, weightOf } from './produce-job.ts'
import { partitionOf } from '../metadata/topics.ts'

type Request = RequestOf<typeof apis.produce>
type Partitions = Request['topicData'][number]['partitionData']

interface Rejected {
  readonly errorCode: number
  readonly errorMessage?: string
  readonly recordErrors?: readonly RecordError[]
}

export type BatchOutcome = AppendPartition | Rejected

/** A topic of the request, with an outcome for each of its partitions. */
export interface TopicCheck {
  readonly name: string
  readonly topicId: TopicId
  readonly topic: TopicImage | undefined
  readonly partitionData: Partitions
  readonly outcomes: readonly BatchOutcome[]
}

type Checks = readonly TopicCheck[]

/** A batch deferred to `checkBatches`, and where to store its outcome. */
interface DeferredBatch {
  readonly batch: Uint8Array
  readonly rules: BatchRules
  readonly topicId: TopicId
  readonly partition: number
  readonly outcomes: BatchOutcome[]
  readonly outcomeIndex: number
}

/** Returns a promise only if the validation is interrupted or uses a worker thread. */
export function checkProduce(
  request: Request,
  job: ProduceJob,
  context: HandlerContext,
): Checks | Promise<Checks> {
  const deferred: DeferredBatch[] = []
  const checks = job.run(checkTopics(request, deferred, job, context))
  return checks instanceof Promise
    ? checks.then(completed => checkDeferred(request, completed, deferred, job, context))
    : checkDeferred(request, checks, deferred, job, context)
}

function checkDeferred(
  request: Request,
  checks: Checks,
  deferred: readonly DeferredBatch[],
  job: ProduceJob,
  context: HandlerContext,
): Checks | Promise<Checks> {
  if (deferred.length === 0) return checks
  const result = context.threads.run(checkBatches, {
    data: deferred.map(({ rules }) => rules),
    bytes: deferred.map(({ batch }) => batch),
  })
  if (!(result instanceof Promise))
    return job.run(applyCheckResults(request, checks, deferred, result, job))
  return result.then(completed => {
    context.quota?.chargeWorkerTime(completed.elapsedMs)
    return job.run(applyCheckResults(request, checks, deferred, completed, job))
  })
}

function* checkTopics(
  request: Request,
  deferred: DeferredBatch[],
  job: ProduceJob,
  context: HandlerContext,
): Steps<Checks> {
  // The request was authorized against this image. A later one may resolve other topic ids.
  const image = context.image()
  const { apiVersion } = context.header
  const byId = apiVersion >= 13
  const { topicData } = request
  const checks = arrayOfLength<TopicCheck>(topicData.length)
  // An iterator that lives across a `yield` is allocated, so the passes use indexes.
  for (let topicIndex = 0; topicIndex < topicData.length; topicIndex++) {
    const { name, topicId, partitionData } = topicData[topicIndex] as Request['topicData'][number]
    const topic = byId ? image.topicsById.get(topicId) : image.topicsByName.get(name)
    const rejection = validateAcksAndTopic(request, topic)
    const rules = topic && batchRules(topic, apiVersion, context, image)
    const outcomes = arrayOfLength<BatchOutcome>(partitionData.length)
    checks[topicIndex] = { name, topicId, topic, partitionData, outcomes }
    if (partitionData.length === 0 && job.pace.endsStep()) yield
    for (let at = 0; at < partitionData.length; at++) {
      const { index: partition, records: batch } = partitionData[at] as Partitions[number]
      if (rejection !== null) outcomes[at] = rejection
      else if (!topic || !rules) outcomes[at] = byId ? unknownTopicId : unknownPartition
      else if (partitionOf(topic, partition) === undefined) outcomes[at] = unknownPartition
      else if (batch !== null && needsCodec(batch, rules)) {
        outcomes[at] = unchecked
        deferred.push({ batch, rules, topicId: topic.id, partition, outcomes, outcomeIndex: at })
      } else {
        const valid = validateProduceBatch(batch, rules)
        outcomes[at] = valid.ok
          ? toAppendPartition(request, topic.id, partition, batch as Uint8Array, valid.header)
          : valid
      }
      if (job.pace.endsStep(weightOf(batch))) yield
    }
  }
  return checks
}

const unknownTopicId: Rejected = { errorCode: errorCodes.UNKNOWN_TOPIC_ID }
const unknownPartition: Rejected = { errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION }
/** A placeholder until `checkBatches` returns. */
const unchecked: Rejected = { errorCode: errorCodes.UNKNOWN_SERVER_ERROR }

function validateAcksAndTopic(
  { acks, transactionalId }: Request,
  topic: TopicImage | undefined,
): Rejected | null {
  if (acks !== 0 && acks !== 1 && acks !== -1)
    return { errorCode: errorCodes.INVALID_REQUIRED_ACKS }
  // The leader checks every append, but verification would add the partition to the transaction.
  const reason = transactionalId === null ? null : readOnlyReason(topic)
  if (reason !== null) return { errorCode: errorCodes.POLICY_VIOLATION, errorMessage: reason }
  if (topic === undefined || !internalTopics.has(topic.name)) return null
  const errorMessage = `${topic.name} is an internal topic that only brokers can write to`
  return { errorCode: errorCodes.INVALID_TOPIC_EXCEPTION, errorMessage }
}

function* applyCheckResults(
  request: Request,
  checks: Checks,
  deferred: readonly DeferredBatch[],
  { data, bytes }: JobPayload<readonly BatchCheckResult[]>,
  job: ProduceJob,
): Steps<Checks> {
  let changedCount = 0
  for (const [
    index,
    { batch: originalBatch, topicId, partition, outcomes, outcomeIndex },
  ] of deferred.entries()) {
    const checkResult = data[index] as BatchCheckResult
    if (typeof checkResult !== 'string') outcomes[outcomeIndex] = checkResult
    else {
      const batch = checkResult === 'same' ? originalBatch : (bytes[changedCount++] as Uint8Array)
      outcomes[outcomeIndex] = toAppendPartition(
        request,
        topicId,
        partition,
        batch,
        readBatchHeader(batch, 0),
      )
    }
    if (job.pace.endsStep()) yield
  }
  return checks
}

const toAppendPartition = (
  request: Request,
  topicId: TopicId,
  partition: number,
  batch: Uint8Array,
  header: BatchHeader,
): BatchOutcome =>
  header.isTransactional && request.transactionalId === null
    ? { errorCode: errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED }
    : { topicId, partition, batch, header }
