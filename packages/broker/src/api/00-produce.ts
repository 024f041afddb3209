/**
 * Produce v3–13: appends one record batch per partition and responds once `acks` is satisfied.
 *
 * - acks=0: no response. An error closes the connection, which is the only way to signal it.
 * - acks=1: the leader has the batch. If fast failure detection (sub-second failover) is enabled,
 *   the followers that are keeping up must have it too (`leader-acks.ts`).
 * - acks=−1: every in-sync replica has the batch, and the ISR has at least min.insync.replicas
 *   members.
 * - Each partition is validated before anything is appended (`validateProduceBatch`): one batch,
 *   magic 2, CRC, size, offsets, keys on compacted topics, timestamps, and zstd only from v7. v8+
 *   lists the invalid records (KIP-467). With compressed.batches.inspect=false, compressed records
 *   are stored without inspection unless the topic's config requires it.
 * - A request is validated against the metadata at its arrival (`produce-checks.ts`). It is
 *   appended immediately, unless it needs several time slices (`produce-job.ts`) or a worker
 *   thread. In that case, later produce requests on the connection queue behind it.
 * - With NOT_LEADER_OR_FOLLOWER, v10+ returns the current leader and its endpoint (KIP-951). v13
 *   identifies topics by id (KIP-516).
 * - Writes to internal topics fail with INVALID_TOPIC_EXCEPTION, regardless of the client id.
 * - If a batch was rejected because it arrived just before this broker became the leader, its
 *   producer's later batches are rejected until it has been retried (`early-batches.ts`).
 * - Unless `compression.type` is `producer`, batches in a different codec are recompressed.
 * - A transactional batch without a transactional id in the request fails with
 *   TRANSACTIONAL_ID_AUTHORIZATION_FAILED. Before a transaction's first batch, the coordinator
 *   verifies the partition, or adds it from v12 on (KIP-890). Later produce requests on the
 *   connection queue behind it.
 */
import { arrayOfLength, freeBuffer, type Steps, type Task, type TopicId } from '@trimaran/common'
import type { TopicImage } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type {
  Acks,
  AppendPartition,
  AppendResult,
  OpenProduce,
  PartitionName,
} from '@trimaran/replication'
import { checkTopicId, authorizeEach, resultOf, type Verdict } from '../access/rules.ts'
import type { TopicMetrics } from '../metrics/metrics.ts'
import { rejectFalseDuplicate } from '../mirror.lazy.ts'
import { type BatchOutcome, checkProduce, type TopicCheck } from '../produce/produce-checks.ts'
import { ProduceJob, weightOf } from '../produce/produce-job.ts'
import { LeaderHints, partitionOf } from '../metadata/topics.ts'
import { type Appended, inConnectionOrder } from '../transactions/connection-order.ts'
import { type ApplyVerification, withVerifiedBatches } from '../transactions/verified-batches.ts'
import type { AdminContext, HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { topicMetricsOf } from '../metrics/topic-metrics.ts'

type Request = RequestOf<typeof apis.produce>
type TopicRequest = Request['topicData'][number]
type Response = ResponseOf<typeof apis.produce>
type TopicResponse = Response['responses'][number]
type PartitionResponse = TopicResponse['partitionResponses'][number]
type RecordErrors = NonNullable<PartitionResponse['recordErrors']>

/** Upper bound on the timeout that a client can request. */
const timeoutMaxMs = 15 * 60_000

/**
 * The per-topic data needed for the response. It holds no records, because it is retained while
 * waiting for acks.
 */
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
  /** The error response if validation failed, or else the index among the appended batches. */
  readonly outcome: PartitionResponse | number
}

export const produce = handler({
  api: apis.produce,
  versions: { min: 3, max: 13 },
  access,
  authorizesByImage: true,
  handle: (request, context) => {
    const job = new ProduceJob(request, context)
    const checks = checkProduce(request, job, context)
    const response =
      checks instanceof Promise
        ? appendWhenChecked(request, checks, job, context)
        : inConnectionOrder(context.connection, () =>
            verifyAndAppend(request, checks, job, context),
          )
    job.quota = context.quota
    return response
  },
  errorResponse: ({ topicData }, errorCode) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => failed(index, errorCode)),
    })),
  }),
})

function* access(request: Request, context: AdminContext): Steps<Verdict<Request, Response>> {
  const { transactionalId } = request
  const accessResult: Verdict<Request, Response> =
    (transactionalId !== null &&
      context.caller.check('write', 'transactionalId', transactionalId)) ||
    (yield* authorizeEach<Request, Response, 'topicData'>(
      request,
      'topicData',
      'responses',
      topic => checkTopic(topic, context),
    ))
  if (request.acks !== 0 || accessResult === errorCodes.NONE) return accessResult
  return function* (fail) {
    const allowed =
      typeof accessResult === 'number' ? closeDenied() : yield* resultOf(accessResult(fail))
    return 'allowedRequest' in allowed
      ? { allowedRequest: allowed.allowedRequest, mergeResponse: closeDenied }
      : closeDenied()
  }
}

function checkTopic({ name, topicId }: TopicRequest, context: AdminContext): number {
  if (context.header.apiVersion < 13) return context.caller.check('write', 'topic', name)
  const errorCode = checkTopicId('write', topicId, context)
  // Let an unknown topic id through. The handler sees the same metadata, so it rejects these
  // batches itself, and it must record their sequence numbers (see `EarlyBatches`).
  return errorCode === errorCodes.UNKNOWN_TOPIC_ID ? errorCodes.NONE : errorCode
}

function closeDenied(): never {
  throw new CloseConnection('produce with acks 0 was denied')
}

function appendWhenChecked(
  request: Request,
  checking: Promise<readonly TopicCheck[]>,
  job: ProduceJob,
  context: HandlerContext,
): Promise<Response | null> {
  const pending = context.requestStalls.beginProduce(request.acks, () =>
    requestedPartitions(request, context),
  )
  const onChecked = (): void => context.requestStalls.endProduce(pending, null)
  // A failure is handled when this request reaches the head of the queue. Until then it must not
  // count as an unhandled rejection.
  checking.then(onChecked, onChecked)
  return inConnectionOrder(context.connection, () =>
    checking.then(checks => verifyAndAppend(request, checks, job, context)),
  )
}

function verifyAndAppend(
  request: Request,
  checks: readonly TopicCheck[],
  job: ProduceJob,
  context: HandlerContext,
): Appended<Response | null> | Promise<Appended<Response | null>> {
  const { transactionalId } = request
  if (transactionalId === null) return job.run(append(request, checks, null, job, context))
  const { verification, connection, header } = context
  const batches: AppendPartition[] = []
  for (const { outcomes } of checks)
    for (const outcome of outcomes) if (!('errorCode' in outcome)) batches.push(outcome)
  return withVerifiedBatches(
    verification,
    {
      transactionalId,
      apiVersion: header.apiVersion,
      connection,
      batches,
      job: job.pace.isWide ? job : undefined,
    },
    applyVerification => job.run(append(request, checks, applyVerification, job, context)),
  )
}

/**
 * Appends the valid batches, and responds once `acks` is satisfied. If `acks` is invalid, there are
 * no valid batches. Must be called in the order of the connection's requests. Its closures must not
 * refer to the batches, which they would retain.
 */
function* append(
  request: Request,
  checks: readonly TopicCheck[],
  applyVerification: ApplyVerification | null,
  job: ProduceJob,
  context: HandlerContext,
): Task<Appended<Response | null>> {
  const { produces } = context.replicas
  const acks = request.acks as Acks
  let recordBytes = 0
  let reclaimMemory: (() => void) | undefined
  const options = {
    acks,
    timeoutMs: Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs),
    holdsRequestMemory: true,
    // Produces that wait for a hung follower must not block those of other partitions.
    onWritten: () => void (reclaimMemory = context.connection.releaseRequestBytes?.(recordBytes)),
  }
  const open = produces.begin(options, countPartitions(checks), context.connection)
  const topics = arrayOfLength<CheckedTopic>(checks.length)
  /** All records are views of the request's frame. */
  let anyRecords: Uint8Array | null = null
  for (let topicIndex = 0; topicIndex < checks.length; topicIndex++) {
    const check = checks[topicIndex] as TopicCheck
    const { name, topicId, partitionData, outcomes } = check
    const partitions = arrayOfLength<CheckedPartition>(partitionData.length)
    topics[topicIndex] = { name, topicId, partitions }
    if (partitionData.length === 0 && job.pace.endsStep()) yield
    for (let at = 0; at < partitionData.length; at++) {
      const data = partitionData[at] as TopicRequest['partitionData'][number]
      const { records } = data
      if (job.pace.endsStep(weightOf(records))) yield
      for (let wait = open.window?.nextWait(); wait; wait = open.window?.nextWait()) yield wait
      let outcome = outcomes[at] as BatchOutcome
      if (applyVerification !== null && !('errorCode' in outcome))
        outcome = applyVerification(outcome)
      partitions[at] = appendBatch(open, check, data, outcome, context)
      recordBytes += records?.length ?? 0
      anyRecords ??= records
    }
  }
  const acknowledged = Promise.resolve(produces.finish(open))
  // The log retains the records that it still needs, so free the request while waiting for acks.
  if (anyRecords !== null) freeBuffer(anyRecords)
  const pending = context.requestStalls.beginProduce(acks, () => appendedPartitions(topics))
  const response = acknowledged.then(results => {
    reclaimMemory?.()
    context.requestStalls.endProduce(pending, results)
    return job.run(buildResponse(acks, topics, results, job, context))
  })
  // Verification may need further time slices before the response is awaited. Until then a failure
  // must not count as an unhandled rejection.
  if (job.pace.isWide) response.catch(() => {})
  return { response }
}

const countPartitions = (checks: readonly TopicCheck[]): number =>
  checks.reduce((sum, { outcomes }) => sum + outcomes.length, 0)

const requestedPartitions = ({ topicData }: Request, context: HandlerContext): PartitionName[] =>
  topicData.flatMap(({ name, topicId, partitionData }) => {
    const id = context.image().topicsByName.get(name)?.id ?? topicId
    return partitionData.map(({ index }) => ({ topicId: id, partition: index }))
  })

function appendedPartitions(topics: readonly CheckedTopic[]): PartitionName[] {
  const names: PartitionName[] = []
  for (const { partitions } of topics) {
    for (const { topic, index, outcome } of partitions)
      if (topic && typeof outcome === 'number') names.push({ topicId: topic.id, partition: index })
  }
  return names
}

/** This is one step, so that `EarlyBatches` sees the same leadership as the append. */
function appendBatch(
  open: OpenProduce,
  { name, topicId, topic }: TopicCheck,
  { index, records }: TopicRequest['partitionData'][number],
  checked: BatchOutcome,
  { header, replicas, earlyBatches, image }: HandlerContext,
): CheckedPartition {
  const topicKey = header.apiVersion >= 13 ? topicId : name
  const sizeBytes = records?.length ?? 0
  // A batch stays rejected even if its partition was created after validation.
  const hosted = topic && partitionOf(topic, index) && replicas.partition(topic.id, index)
  const isLeader = hosted?.role === 'leader'
  if (!isLeader) earlyBatches.record(topicKey, index, records)
  if ('errorCode' in checked) {
    const outcome = failed(index, checked.errorCode, checked.errorMessage, checked.recordErrors)
    return { topic, index, sizeBytes, recordCount: 0, outcome }
  }
  let part = isLeader ? earlyBatches.enforceOrder(topicKey, checked, hosted) : checked
  if (isLeader && topic?.mirror) part = rejectFalseDuplicate(part, hosted, topic.mirror, image())
  replicas.produces.appendTo(open, part)
  const { recordCount } = checked.header
  return { topic, index, sizeBytes, recordCount, outcome: open.count - 1 }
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

function* buildResponse(
  acks: Acks,
  topics: readonly CheckedTopic[],
  results: readonly AppendResult[],
  job: ProduceJob,
  context: HandlerContext,
): Steps<Response | null> {
  const hints = new LeaderHints(context.image(), context.connection.listenerName)
  const responses = arrayOfLength<TopicResponse>(topics.length)
  let firstErrorCode = 0
  for (let topicIndex = 0; topicIndex < topics.length; topicIndex++) {
    const { name, topicId, partitions } = topics[topicIndex] as CheckedTopic
    const metrics = topicMetricsOf(partitions[0]?.topic?.name ?? null, context)
    const partitionResponses = arrayOfLength<PartitionResponse>(partitions.length)
    responses[topicIndex] = { name, topicId, partitionResponses }
    if (partitions.length === 0 && job.pace.endsStep()) yield
    for (let at = 0; at < partitions.length; at++) {
      const checked = partitions[at] as CheckedPartition
      const response = buildPartitionResponse(checked, results, hints)
      recordMetrics(checked, response.errorCode, metrics)
      partitionResponses[at] = response
      firstErrorCode ||= response.errorCode
      if (job.pace.endsStep()) yield
    }
  }
  if (acks !== 0) return { responses, nodeEndpoints: hints.nodes }
  if (firstErrorCode === errorCodes.NONE) return null
  // acks=0 has no response to carry an error, so an error closes the connection.
  throw new CloseConnection(`produce with acks 0 failed: ${firstErrorCode}`)
}

function buildPartitionResponse(
  { topic, index, outcome }: CheckedPartition,
  results: readonly AppendResult[],
  hints: LeaderHints,
): PartitionResponse {
  if (typeof outcome !== 'number') return outcome
  const result = results[outcome] as AppendResult
  const partition: PartitionResponse = {
    index,
    errorCode: result.errorCode,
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

function recordMetrics(
  checked: CheckedPartition,
  errorCode: number,
  metrics: readonly TopicMetrics[],
): void {
  for (const topic of metrics) {
    topic.produceRequests.add()
    if (errorCode === errorCodes.MESSAGE_TOO_LARGE) topic.bytesRejected.add(checked.sizeBytes)
    if (errorCode !== errorCodes.NONE) topic.failedProduceRequests.add()
    else {
      topic.messagesIn.add(checked.recordCount)
      topic.bytesIn.add(checked.sizeBytes)
    }
  }
}
