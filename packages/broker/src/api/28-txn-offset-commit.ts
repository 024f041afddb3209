/**
 * TxnOffsetCommit v0–5: stores group offsets that take effect when the transaction commits.
 *
 * - v2 adds the leader epoch (KIP-320) and COORDINATOR_LOAD_IN_PROGRESS, v3 the member id and
 *   generation (KIP-447), and v4 TRANSACTION_ABORTABLE.
 * - v5 adds the group's partition to the transaction, whereas older versions only verify it
 *   (KIP-890).
 * - Unknown topics and partitions fail individually with UNKNOWN_TOPIC_OR_PARTITION.
 *
 * Requests from one connection are appended in order, even if one waits for verification.
 */
import { coordinatorError } from '@trimaran/coordinator'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { authorizeEachTopic } from '../access/rules.ts'
import { inConnectionOrder } from '../transactions/connection-order.ts'
import type { VerificationResult } from '../transactions/verification.ts'
import type { HandlerContext } from './context.ts'
import { handler } from './handler.ts'
import { existingOffsets, partitionErrors } from './offset-commits.ts'

type Request = RequestOf<typeof apis.txnOffsetCommit>

const firstVersionWithImplicitAdd = 5

export const txnOffsetCommit = handler({
  api: apis.txnOffsetCommit,
  versions: { min: 0, max: 5 },
  access: (request, context) =>
    context.caller.check('write', 'transactionalId', request.transactionalId) ||
    context.caller.check('read', 'group', request.groupId) ||
    authorizeEachTopic('read', request, context),
  handle: (request, context) =>
    inConnectionOrder(context.connection, () => verifyAndCommit(request, context)),
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
})

function verifyAndCommit(request: Request, context: HandlerContext) {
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

async function commit(request: Request, verification: VerificationResult, context: HandlerContext) {
  if (verification.kind === 'rejected')
    return rejectedResponse(request, coordinatorError(verification.errorCode), context)
  const { topicsByName } = context.image()
  const committed = await context.groups.commitTransactionalOffsets({
    ...request,
    guard: verification.guard,
    requester: context.connection,
    topics: request.topics.map(topic => existingOffsets(topic, topicsByName.get(topic.name))),
  })
  return {
    topics: request.topics.map((topic, topicIndex) => ({
      name: topic.name,
      partitions: partitionErrors(
        topic,
        topicsByName.get(topic.name),
        index => committed.topics[topicIndex]?.partitions[index]?.errorCode,
      ),
    })),
  }
}

const rejectedResponse = (request: Request, errorCode: number, context: HandlerContext) => ({
  topics: request.topics.map(topic => ({
    name: topic.name,
    partitions: partitionErrors(
      topic,
      context.image().topicsByName.get(topic.name),
      () => errorCode,
    ),
  })),
})
