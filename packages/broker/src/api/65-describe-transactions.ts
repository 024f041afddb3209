/**
 * DescribeTransactions v0: returns the committed state of transactional ids that this broker
 * coordinates (KIP-664).
 *
 * - A partition is listed until its marker is written, which `kafka-transactions find-hanging`
 *   relies on.
 * - Topics that the client may not describe are omitted.
 * - Duplicate ids are described once, so that a small request cannot cause a huge response.
 */
import { distinctInSteps, mapInSteps } from '@trimaran/common'
import { describeTransactionError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

export const describeTransactions = handler({
  api: apis.describeTransactions,
  versions: { min: 0, max: 0 },
  access: (request, { caller }) =>
    authorizeEach(request, 'transactionalIds', 'transactionStates', id =>
      caller.check('describe', 'transactionalId', id),
    ),
  *handle({ transactionalIds }, { transactions, caller }) {
    const transactionStates = yield* mapInSteps(yield* distinctInSteps(transactionalIds), id => {
      const described = transactions.coordinator.describe(id)
      const topics = described.topics.filter(({ topic }) =>
        caller.isAllowed('describe', 'topic', topic),
      )
      return { ...described, topics }
    })
    return { transactionStates }
  },
  errorResponse: ({ transactionalIds }, errorCode) => ({
    transactionStates: transactionalIds.map(id => describeTransactionError(id, errorCode)),
  }),
})
