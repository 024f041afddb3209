/**
 * ListTransactions v0–2: the transactional ids that this broker coordinates; tools ask all brokers (KIP-664).
 *
 * - v1 filters by duration (KIP-994) · v2 by a pattern in the syntax of RE2 (KIP-1152). A pattern that is invalid or too
 *   large gets INVALID_REGULAR_EXPRESSION, and the broker logs why.
 * - COORDINATOR_LOAD_IN_PROGRESS while any partition is being loaded: a list that lacks ids would look complete.
 */
import { listTransactionsError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { showing } from '../access/rules.ts'
import { handler } from './handler.ts'

export const listTransactions = handler({
  api: apis.listTransactions,
  versions: { min: 0, max: 2 },
  access: (request, { caller }) =>
    showing(request, response => ({
      ...response,
      transactionStates: response.transactionStates.filter(({ transactionalId }) =>
        caller.may('describe', 'transactionalId', transactionalId),
      ),
    })),
  handle: async (request, context) => ({
    ...(await context.transactions.coordinator.list(request)),
  }),
  errorResponse: (_request, errorCode) => ({ ...listTransactionsError(errorCode) }),
})
