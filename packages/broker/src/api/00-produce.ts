/**
 * Produce v3–13: appends one record batch per partition and answers when `acks` is met.
 *
 * - acks 0: no answer; an error closes the connection, which is how the client learns of it. acks 1: the leader has it.
 *   With fast failure detection, so do the followers that keep up (`leader-acks.ts`).
 *   acks −1: every in-sync replica has it, and those are at least min.insync.replicas.
 * - Validation before anything is appended, per partition (protocol's validateProduceBatch): one batch, magic 2, CRC,
 *   size, offsets, keys of compacted topics, timestamps, zstd from v7; v8+ lists the records at fault (KIP-467).
 *   compressed.batches.inspect=false stores compressed records unseen, unless their topic wants them checked.
 * - A request is checked when it arrives, by the metadata of that moment (`produce-checks.ts`). It is appended at once,
 *   unless another thread has its batches; later produces of the connection then wait behind it.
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
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { checkTopicId, each, type Verdict } from '../access/rules.ts'
import { CloseConnection } from '../connection.ts'
import { type BatchOutcome, checkProduce, type TopicCheck } from '../produce-checks.ts'
import type { Acks, AppendPartition, AppendResult } from '../replication/types.ts'
import { LeaderHints, partitionOf } from '../topics.ts'
import { type Appended, inConnectionOrder } from '../transactions/connection-order.ts'
import { withVerifiedBatches } from '../transactions/verified-batches.ts'
import { handler, type AdminContext, type HandlerContext } from './handler.ts'
import { topicMetricsOf } from './topic-metrics.ts'

type Request = RequestOf<typeof apis.produce>
type TopicRequest = Request['topicData'][number]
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

export const produce = handler({
  api: apis.produce,
  versions: { min: 3, max: 13 },
  access,
  handle: (request, context) => {
    const checks = checkProduce(request, context)
    if (checks instanceof Promise) return appendWhenChecked(request, checks, context)
    if (request.transactionalId !== null || context.connection.pendingProduce !== undefined) {
      return inConnectionOrder(context.connection, () => verifyAndAppend(request, checks, context))
    }
    const { topics, batches } = admit(checks, context)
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
  // The handler goes by the same metadata: it refuses the batches of an unknown topic, and notes them as early.
  return errorCode === errorCodes.UNKNOWN_TOPIC_ID ? errorCodes.NONE : errorCode
}

function closeDenied(): never {
  throw new CloseConnection('produce with acks 0 was denied')
}

function appendWhenChecked(
  request: Request,
  checking: Promise<readonly TopicCheck[]>,
  context: HandlerContext,
): Promise<Response | null> {
  // A failure is reported when it is this request's turn. Until then it must not count as unhandled.
  checking.catch(() => {})
  return inConnectionOrder(context.connection, () =>
    checking.then(checks => verifyAndAppend(request, checks, context)),
  )
}

function verifyAndAppend(
  request: Request,
  checks: readonly TopicCheck[],
  context: HandlerContext,
): Appended<Response | null> | Promise<Appended<Response | null>> {
  const { topics, batches } = admit(checks, context)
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

/** Returns the batches that are to be appended. It is called in the order of the connection's requests. */
function admit(
  checks: readonly TopicCheck[],
  context: HandlerContext,
): { readonly topics: readonly CheckedTopic[]; readonly batches: readonly AppendPartition[] } {
  const byId = context.header.apiVersion >= 13
  const batches: AppendPartition[] = []
  const topics = checks.map(({ name, topicId, topic, partitionData, outcomes }) => {
    const asked = byId ? topicId : name
    const partitions = partitionData.map(({ index, records }, at): CheckedPartition => {
      const sizeBytes = records?.length ?? 0
      // A partition that was made after the request's check has refused its batch all the same.
      const hosted =
        topic && partitionOf(topic, index) && context.replicas.partition(topic.id, index)
      const isLeader = hosted?.role === 'leader'
      if (!isLeader) context.earlyBatches.note(asked, index, records)
      const checked = outcomes[at] as BatchOutcome
      if ('errorCode' in checked) {
        const outcome = failed(index, checked.errorCode, checked.errorMessage, checked.recordErrors)
        return { topic, index, sizeBytes, recordCount: 0, outcome }
      }
      batches.push(isLeader ? context.earlyBatches.inOrder(asked, checked, hosted) : checked)
      const { recordCount } = checked.header
      return { topic, index, sizeBytes, recordCount, outcome: batches.length - 1 }
    })
    return { name, topicId, partitions }
  })
  return { topics, batches }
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

function count(checked: CheckedPartition, errorCode: number, context: HandlerContext): void {
  for (const topic of topicMetricsOf(checked.topic?.name ?? null, context)) {
    topic.produceRequests.add()
    if (errorCode === errorCodes.MESSAGE_TOO_LARGE) topic.bytesRejected.add(checked.sizeBytes)
    if (errorCode !== errorCodes.NONE) topic.failedProduceRequests.add()
    else {
      topic.messagesIn.add(checked.recordCount)
      topic.bytesIn.add(checked.sizeBytes)
    }
  }
}
