/**
 * Produce v3–13: appends one record batch per partition and answers when `acks` is met.
 *
 * - acks 0: no answer; an error closes the connection, which is how the client learns of it. acks 1: the leader has it.
 *   acks −1: every in-sync replica has it, and those are at least min.insync.replicas.
 * - Validation before anything is appended, per partition (protocol's validateProduceBatch): one batch, magic 2, CRC,
 *   size, offsets, keys of compacted topics, timestamps, zstd from v7; v8+ lists the records at fault (KIP-467).
 *   compressed.batches.inspect=false stores compressed records unseen, unless their topic wants them checked.
 * - Without a transaction the append happens before this function first waits, so a connection's order holds.
 * - With NOT_LEADER_OR_FOLLOWER, v10+ names the present leader and its endpoint (KIP-951). v13 names topics by id
 *   (KIP-516).
 * - Internal topics refuse clients with INVALID_TOPIC_EXCEPTION, whatever the client calls itself.
 * - A producer's batch does not overtake one that came before this broker led the partition: `early-batches.ts`.
 * - `compression.type` other than `producer`: a batch in another codec is encoded anew.
 * - A transactional batch needs the transactional id in its request, or it is TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
 *   Before it opens a transaction, the coordinator verifies the partition, or from v12 on adds it (KIP-890). Later
 *   produces of the connection wait behind it.
 */
import { free, type TopicId } from '@trimaran/common'
import type { TopicImage } from '@trimaran/metadata'
import {
  apis,
  errorCodes,
  type RequestOf,
  type ResponseOf,
  validateProduceBatch,
} from '@trimaran/protocol'
import { checkTopicId, each, type Verdict } from '../access/rules.ts'
import { CloseConnection } from '../connection.ts'
import { recompress } from '../recompress.ts'
import type { Acks, AppendPartition, AppendResult } from '../replication/types.ts'
import { topicConfig } from '../topic-configs.ts'
import { internalTopics, LeaderHints, partitionOf } from '../topics.ts'
import { type Appended, inConnectionOrder } from '../transactions/connection-order.ts'
import { withVerifiedBatches } from '../transactions/verified-batches.ts'
import { handler, type AdminContext, type HandlerContext } from './handler.ts'

type Request = RequestOf<typeof apis.produce>
type TopicRequest = Request['topicData'][number]
type PartitionRequest = TopicRequest['partitionData'][number]
type Response = ResponseOf<typeof apis.produce>
type TopicResponse = Response['responses'][number]
type PartitionResponse = TopicResponse['partitionResponses'][number]
type RecordErrors = NonNullable<PartitionResponse['recordErrors']>

/** A client waits no longer than this for its acknowledgement, whatever it asks for. */
const timeoutMaxMs = 15 * 60_000

/** The answer needs this much of a topic in the request. It is kept while the produce waits, so it holds no records. */
interface CheckedTopic {
  readonly name: string
  readonly topicId: TopicId
  readonly partitions: readonly CheckedPartition[]
}
interface CheckedPartition {
  readonly topic: TopicImage | undefined
  readonly index: number
  readonly sizeBytes: number
  readonly recordCount: number
  /** The answer if the check has refused the batch, or else the batch's index among those that are appended. */
  readonly outcome: PartitionResponse | number
}

/**
 * All batches of one request unpack to no more than this: at 2 ms a MB the event loop is held for half a second. Java's
 * producer sends 1 MiB in a request, packed.
 */
const unpackedBytesMax = 256 * 1024 * 1024

interface Unpacking {
  leftBytes: number
}

export const produce = handler({
  api: apis.produce,
  versions: { min: 3, max: 13 },
  access,
  handle: (request, context) => {
    if (request.transactionalId !== null || context.connection.pendingProduce !== undefined) {
      return inConnectionOrder(context.connection, () => verifyAndAppend(request, context))
    }
    const { topics, batches } = checkRequest(request, context)
    return append(request, topics, batches, context)
  },
  errorResponse: ({ topicData }, errorCode) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => failed(index, errorCode)),
    })),
  }),
})

function access(request: Request, context: AdminContext): Verdict<Request, Response> {
  const { transactionalId } = request
  const verdict: Verdict<Request, Response> =
    (transactionalId !== null &&
      context.caller.check('write', 'transactionalId', transactionalId)) ||
    each(request, 'topicData', 'responses', topic => checkTopic(topic, context))
  if (request.acks !== 0 || verdict === errorCodes.NONE) return verdict
  return fail => {
    const allowed = typeof verdict === 'number' ? closeDenied() : verdict(fail)
    return 'rest' in allowed ? { rest: allowed.rest, joined: closeDenied } : closeDenied()
  }
}

function checkTopic({ name, topicId }: TopicRequest, context: AdminContext): number {
  if (context.header.apiVersion < 13) return context.caller.check('write', 'topic', name)
  const errorCode = checkTopicId('write', topicId, context)
  // The handler notes the batches of an unknown topic as early. If it ran later, it might know the topic by then.
  const isHandledAtOnce = context.connection.pendingProduce === undefined
  return errorCode === errorCodes.UNKNOWN_TOPIC_ID && isHandledAtOnce ? errorCodes.NONE : errorCode
}

function closeDenied(): never {
  throw new CloseConnection('produce with acks 0 was denied')
}

function verifyAndAppend(
  request: Request,
  context: HandlerContext,
): Appended<Response | null> | Promise<Appended<Response | null>> {
  const { topics, batches } = checkRequest(request, context)
  const { transactionalId } = request
  if (transactionalId === null) return { response: append(request, topics, batches, context) }
  const { verification, connection, header } = context
  return withVerifiedBatches(
    verification,
    { transactionalId, apiVersion: header.apiVersion, connection, batches },
    verified => ({ response: append(request, topics, verified, context) }),
  )
}

/** Appends the batches that have passed their checks, and answers when `acks` is met. None has if `acks` is invalid. */
function append(
  request: Request,
  topics: readonly CheckedTopic[],
  batches: readonly AppendPartition[],
  context: HandlerContext,
): Promise<Response | null> {
  const acknowledged = context.replicas.produces.append({
    acks: request.acks as Acks,
    timeoutMs: Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs),
    partitions: batches,
  })
  // The log has the records by now, so the request's memory is freed while the answer waits.
  freeRecords(request)
  const finish = request.acks === 0 ? closeOnError : responseOf
  return acknowledged.then(results => finish(topics, results, context))
}

function freeRecords({ topicData }: Request): void {
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) if (records !== null) free(records)
  }
}

function checkRequest(
  request: Request,
  context: HandlerContext,
): { readonly topics: readonly CheckedTopic[]; readonly batches: readonly AppendPartition[] } {
  const image = context.image()
  const byId = context.header.apiVersion >= 13
  const batches: AppendPartition[] = []
  const unpacking = { leftBytes: unpackedBytesMax }
  const topics = request.topicData.map(({ name, topicId, partitionData }) => {
    const topic = byId ? image.topicsById.get(topicId) : image.topicsByName.get(name)
    const asked = byId ? topicId : name
    const partitions = partitionData.map((partition): CheckedPartition => {
      const { index, records } = partition
      const sizeBytes = records?.length ?? 0
      const hosted = topic && context.replicas.partition(topic.id, index)
      const isLeader = hosted?.role === 'leader'
      if (!isLeader) context.earlyBatches.note(asked, index, records)
      const checked = checkPartition(request, topic, partition, unpacking, context)
      if ('errorCode' in checked)
        return { topic, index, sizeBytes, recordCount: 0, outcome: checked }
      batches.push(isLeader ? context.earlyBatches.inOrder(asked, checked, hosted) : checked)
      const { recordCount } = checked.header
      return { topic, index, sizeBytes, recordCount, outcome: batches.length - 1 }
    })
    return { name, topicId, partitions }
  })
  return { topics, batches }
}

/** Returns the batch as it is to be appended, or the answer that refuses it. */
function checkPartition(
  request: Request,
  topic: TopicImage | undefined,
  partition: PartitionRequest,
  unpacking: Unpacking,
  context: HandlerContext,
): AppendPartition | PartitionResponse {
  const { index } = partition
  if (request.acks !== 0 && request.acks !== 1 && request.acks !== -1) {
    return failed(index, errorCodes.INVALID_REQUIRED_ACKS)
  }
  if (topic === undefined) {
    const byId = context.header.apiVersion >= 13
    return failed(index, byId ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }
  if (internalTopics.has(topic.name)) {
    return failed(
      index,
      errorCodes.INVALID_TOPIC_EXCEPTION,
      `${topic.name} is written by brokers alone`,
    )
  }
  if (partitionOf(topic, index) === undefined)
    return failed(index, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  return checkBatch(request, topic, partition, unpacking, context)
}

function checkBatch(
  request: Request,
  topic: TopicImage,
  { index, records }: PartitionRequest,
  unpacking: Unpacking,
  context: HandlerContext,
): AppendPartition | PartitionResponse {
  const config = topicConfig(context.image(), context.config, context.nodeId, topic.name)
  const nowMs = context.clock.wallMs()
  const checked = validateProduceBatch(records, {
    apiVersion: context.header.apiVersion,
    maxMessageBytes: config.maxMessageBytes,
    compactedTopic: config.cleanupPolicy.includes('compact'),
    timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    timestampType: config.messageTimestampType === 'LogAppendTime' ? 'logAppendTime' : 'createTime',
    nowMs,
    unpacking,
    // Encoding a batch anew unpacks it without a bound, so it has to be inspected first.
    inspectCompressed: context.config.inspectCompressed || config.compressionType !== 'producer',
  })
  if (!checked.ok)
    return failed(index, checked.errorCode, checked.errorMessage, checked.recordErrors)
  if (checked.header.isTransactional && request.transactionalId === null) {
    return failed(index, errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
  }
  const stored = recompress(records as Uint8Array, checked.header, config)
  if (stored.kind === 'refused') return failed(index, stored.errorCode, stored.errorMessage)
  const { batch, header } = stored
  return { topicId: topic.id, partition: index, batch, header }
}

const failed = (
  index: number,
  errorCode: number,
  errorMessage: string | null = null,
  recordErrors: RecordErrors = [],
): PartitionResponse => ({
  index,
  errorCode,
  errorMessage,
  recordErrors,
  baseOffset: -1,
  logAppendTimeMs: -1,
  logStartOffset: -1,
})

function responseOf(
  topics: readonly CheckedTopic[],
  results: readonly AppendResult[],
  context: HandlerContext,
): Response {
  const hints = new LeaderHints(context.image(), context.connection.listenerName)
  const responses = topics.map(({ name, topicId, partitions }): TopicResponse => ({
    name,
    topicId,
    partitionResponses: partitions.map(checked =>
      partitionResponseOf(checked, results, hints, context),
    ),
  }))
  return { responses, nodeEndpoints: hints.nodes }
}

function partitionResponseOf(
  checked: CheckedPartition,
  results: readonly AppendResult[],
  hints: LeaderHints,
  context: HandlerContext,
): PartitionResponse {
  const { topic, index, outcome } = checked
  if (typeof outcome !== 'number') {
    count(checked, outcome.errorCode, context)
    return outcome
  }
  const result = results[outcome] as AppendResult
  count(checked, result.errorCode, context)
  // Clients of v3 do not know KAFKA_STORAGE_ERROR and would not retry it, so Kafka sends them this instead.
  const isUnknown =
    result.errorCode === errorCodes.KAFKA_STORAGE_ERROR && context.header.apiVersion <= 3
  const partition: PartitionResponse = {
    index,
    errorCode: isUnknown ? errorCodes.NOT_LEADER_OR_FOLLOWER : result.errorCode,
    errorMessage: result.errorMessage,
    recordErrors: [],
    baseOffset: result.baseOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: result.logStartOffset,
  }
  if (result.errorCode !== errorCodes.NOT_LEADER_OR_FOLLOWER) return partition
  const leader = result.currentLeader ?? (topic && hints.leaderOf(topic.id, index))
  if (leader === undefined) return partition
  hints.add(leader)
  return { ...partition, currentLeader: leader }
}

/** With acks 0 there is no answer that could carry an error, so an error closes the connection. */
function closeOnError(
  topics: readonly CheckedTopic[],
  results: readonly AppendResult[],
  context: HandlerContext,
): null {
  const hints = new LeaderHints(context.image(), context.connection.listenerName)
  for (const { partitions } of topics) {
    for (const checked of partitions) {
      const { errorCode } = partitionResponseOf(checked, results, hints, context)
      if (errorCode !== errorCodes.NONE)
        throw new CloseConnection(`produce with acks 0 failed: ${errorCode}`)
    }
  }
  return null
}

function count(checked: CheckedPartition, errorCode: number, { metrics }: HandlerContext): void {
  const ofTopic = checked.topic === undefined ? undefined : metrics.ofTopic(checked.topic.name)
  for (const topic of ofTopic === undefined ? [metrics.allTopics] : [metrics.allTopics, ofTopic]) {
    topic.produceRequests.add()
    if (errorCode === errorCodes.MESSAGE_TOO_LARGE) topic.bytesRejected.add(checked.sizeBytes)
    if (errorCode !== errorCodes.NONE) topic.failedProduceRequests.add()
    else {
      topic.messagesIn.add(checked.recordCount)
      topic.bytesIn.add(checked.sizeBytes)
    }
  }
}
