/**
 * EndTxn v0–5: commits or aborts a transaction (KIP-98).
 *
 * - v2 knows PRODUCER_FENCED · v5 gets a new identity for the next transaction, and may end one without partitions
 *   (KIP-890).
 * - The answer comes when the outcome is stored, before the markers are. So a read right after a commit may stop short
 *   of it, as with Kafka.
 */
import { identityError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { fencedCodeFor } from './fenced-code.ts'
import { handler } from './handler.ts'

const firstVersionWithFenced = 2
const firstVersionWithNewIdentity = 5

export const endTxn = handler({
  api: apis.endTxn,
  versions: { min: 0, max: 5 },
  access: ({ transactionalId }, { caller }) =>
    caller.check('write', 'transactionalId', transactionalId),
  handle: async ({ committed, ...transaction }, { transactions, header, connection }) => {
    const response = await transactions.coordinator.endTransaction({
      ...transaction,
      isCommit: committed,
      transactionVersion: header.apiVersion >= firstVersionWithNewIdentity ? 2 : 0,
      connection,
    })
    return {
      ...response,
      errorCode: fencedCodeFor(header, firstVersionWithFenced, response.errorCode),
    }
  },
  errorResponse: (_request, errorCode) => ({ ...identityError(errorCode) }),
})
