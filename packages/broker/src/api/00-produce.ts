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
 * - If the topic has schema ID validation, a record without an ID of its subject fails the batch
 *   with INVALID_RECORD. An unavailable registry gives NOT_ENOUGH_REPLICAS (`schema-validation/`).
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
import type { Steps } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { PartitionName } from '@trimaran/replication'
import { checkTopicId, authorizeEach, resultOf, type Verdict } from '../access/rules.ts'
import { verifyAndAppend } from '../produce/produce-appends.ts'
import { checkProduce } from '../produce/produce-checks.ts'
import {
  ProduceJob,
  type ProduceRequest as Request,
  type ProduceResponse as Response,
} from '../produce/produce-job.ts'
import { inConnectionOrder } from '../transactions/connection-order.ts'
import type { AdminContext, HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type TopicRequest = Request['topicData'][number]

export const produce = handler({
  api: apis.produce,
  versions: { min: 3, max: 13 },
  access,
  authorizesByImage: true,
  handle: (request, context) => {
    const job = new ProduceJob(request, context)
    const checking = checkProduce(job)
    const response =
      checking === undefined ? appendInOrder(job) : appendWhenChecked(request, checking, job)
    job.quota = context.quota
    return response
  },
  errorResponse: ({ topicData }, errorCode) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({
        index,
        errorCode,
        errorMessage: null,
        recordErrors: [],
        baseOffset: -1,
        logAppendTimeMs: -1,
        logStartOffset: -1,
      })),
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

const appendInOrder = (job: ProduceJob): Promise<Response | null> =>
  inConnectionOrder(job.client, () => verifyAndAppend(job))

function appendWhenChecked(
  request: Request,
  checking: Promise<void>,
  job: ProduceJob,
): Promise<Response | null> {
  const { context } = job
  const pending = context.requestStalls.beginProduce({
    startMs: context.clock.monotonicMs(),
    acks: job.acks,
    partitions: () => requestedPartitions(request, context),
  })
  const onChecked = (): void => context.requestStalls.endProduce(pending, null)
  // A failure is handled when this request reaches the head of the queue. Until then it must not
  // count as an unhandled rejection.
  checking.then(onChecked, onChecked)
  return inConnectionOrder(job.client, () => checking.then(() => verifyAndAppend(job)))
}

const requestedPartitions = ({ topicData }: Request, context: HandlerContext): PartitionName[] =>
  topicData.flatMap(({ name, topicId, partitionData }) => {
    const id = context.image().topicsByName.get(name)?.id ?? topicId
    return partitionData.map(({ index }) => ({ topicId: id, partition: index }))
  })
