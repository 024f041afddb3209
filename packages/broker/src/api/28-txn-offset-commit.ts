/**
 * TxnOffsetCommit v0–6: stores group offsets that take effect when the transaction commits.
 *
 * - v2 adds the leader epoch (KIP-320) and COORDINATOR_LOAD_IN_PROGRESS, v3 the member id and
 *   generation (KIP-447), and v4 TRANSACTION_ABORTABLE.
 * - v5 adds the group's partition to the transaction, whereas older versions only verify it
 *   (KIP-890).
 * - v6 uses topic IDs, and adds UNKNOWN_TOPIC_ID, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH
 *   (KIP-1319).
 * - Unknown topics and partitions fail individually with UNKNOWN_TOPIC_OR_PARTITION.
 *
 * Requests from one connection are appended in order, even if one waits for verification.
 */
import { type Steps } from '@trimaran/common'
import { coordinatorError } from '@trimaran/coordinator'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach, checkTopicId } from '../access/rules.ts'
import { commitOffsets, rejectOffsets } from '../groups.lazy.ts'
import { type Appended, inConnectionOrder } from '../transactions/connection-order.ts'
import type { VerificationResult } from '../transactions/verification.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import type { Commit } from '../groups/offset-commits.ts'

type Request = RequestOf<typeof apis.txnOffsetCommit>
type Response = ResponseOf<typeof apis.txnOffsetCommit>
type Committed = Steps<Response> | Awaited<ReturnType<typeof commitOffsets>>

const firstVersionWithImplicitAdd = 5
const firstVersionWithTopicIds = 6
const firstVersionWithMemberEpochErrors = 6

export const txnOffsetCommit = handler({
  api: apis.txnOffsetCommit,
  versions: { min: 0, max: 6 },
  access: (request, context) =>
    context.caller.check('write', 'transactionalId', request.transactionalId) ||
    context.caller.check('read', 'group', request.groupId) ||
    authorizeEach(request, 'topics', 'topics', ({ name, topicId }) =>
      context.header.apiVersion >= firstVersionWithTopicIds
        ? checkTopicId('read', topicId, context)
        : context.caller.check('read', 'topic', name),
    ),
  handle: (request, context) =>
    inConnectionOrder(context.connection, () => verifyAndCommit(request, context)),
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
})

function verifyAndCommit(
  request: Request,
  context: HandlerContext,
): Appended<Committed> | Promise<Appended<Committed>> {
  const errorCode = context.groups.transactionalCommitError(request)
  const topicId = context.image().topicsByName.get(consumerOffsetsTopic)?.id
  // A request that the client has abandoned must not start a transaction.
  if (errorCode !== errorCodes.NONE || topicId === undefined || context.connection.closed) {
    const rejection = rejectedResponse(request, errorCode || errorCodes.NOT_COORDINATOR, context)
    return { response: Promise.resolve(rejection) }
  }
  const { transactionalId, producerId, producerEpoch, groupId } = request
  const verifications = context.verification.verify({
    transactionalId,
    producerId,
    producerEpoch,
    addsPartitions: context.header.apiVersion >= firstVersionWithImplicitAdd,
    partitions: [{ topicId, partition: context.groups.partitionFor(groupId) }],
  })
  const finish = ([verification]: readonly VerificationResult[]) => ({
    response: commit(request, verification as VerificationResult, context),
  })
  return verifications instanceof Promise ? verifications.then(finish) : finish(verifications)
}

function commit(
  request: Request,
  verification: VerificationResult,
  context: HandlerContext,
): Promise<Committed> {
  if (verification.kind === 'rejected')
    return Promise.resolve(
      rejectedResponse(request, coordinatorError(verification.errorCode), context),
    )
  const { apiVersion } = context.header
  const offsetCommit: Commit = {
    topics: request.topics,
    hasIds: apiVersion >= firstVersionWithTopicIds,
    toRequest: topics => ({
      groupId: request.groupId,
      generationId: request.generationId,
      memberId: request.memberId,
      groupInstanceId: request.groupInstanceId,
      producerId: request.producerId,
      producerEpoch: request.producerEpoch,
      guard: verification.guard,
      requester: context.connection,
      arrivedMs: context.arrivedMs,
      supportsMemberEpoch: apiVersion >= firstVersionWithMemberEpochErrors,
      topics,
    }),
  }
  // The append checks the guard, which also covers a transaction that ends between the steps.
  return Promise.resolve(commitOffsets(offsetCommit, context))
}

function rejectedResponse({ topics }: Request, errorCode: number, context: HandlerContext) {
  const hasIds = context.header.apiVersion >= firstVersionWithTopicIds
  return rejectOffsets({ topics, hasIds }, errorCode, context)
}
