/**
 * ListTransactions v0–2: lists the transactional ids that this broker coordinates (KIP-664).
 *
 * - v1 filters by duration (KIP-994), and v2 by an RE2 pattern (KIP-1152). An invalid or oversized
 *   pattern gets INVALID_REGULAR_EXPRESSION, and the broker logs the reason.
 * - Returns COORDINATOR_LOAD_IN_PROGRESS while any partition is loading, because a partial list
 *   would look complete.
 */
import { listTransactionsError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { filterResponse } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

export const listTransactions = handler({
  api: apis.listTransactions,
  versions: { min: 0, max: 2 },
  access: (request, { caller }) =>
    filterResponse(request, 'transactionStates', ({ transactionalId }) =>
      caller.isAllowed('describe', 'transactionalId', transactionalId),
    ),
  handle: async (request, context) => ({
    ...(await context.transactions.coordinator.list(request, context.connection)),
  }),
  errorResponse: (_request, errorCode) => ({ ...listTransactionsError(errorCode) }),
})
