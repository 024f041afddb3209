/**
 * DescribeTransactions v0: the committed state of transactional ids that this broker coordinates (KIP-664).
 *
 * - A partition is listed until it has its marker, which `kafka-transactions find-hanging` relies on.
 * - An id that is named twice is described once, so that a small request cannot ask for a huge response.
 */
import { describeTransactionError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { handler } from './handler.ts'

export const describeTransactions = handler({
  api: apis.describeTransactions,
  versions: { min: 0, max: 0 },
  handle: ({ transactionalIds }, { transactions }) => ({
    throttleTimeMs: 0,
    transactionStates: Array.from(new Set(transactionalIds), id =>
      transactions.coordinator.describe(id),
    ),
  }),
  errorResponse: ({ transactionalIds }, errorCode) => ({
    throttleTimeMs: 0,
    transactionStates: transactionalIds.map(id => describeTransactionError(id, errorCode)),
  }),
})
