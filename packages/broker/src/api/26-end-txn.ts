/**
 * EndTxn v0–5: commits or aborts a transaction (KIP-98).
 *
 * - v2 supports PRODUCER_FENCED. v5 returns the producer id and epoch for the next transaction, and
 *   may end a transaction without partitions (KIP-890).
 * - The response is sent once the outcome is stored, before the markers are written. As in Kafka, a
 *   read right after a commit may not see the transaction yet.
 */
import { producerIdErrorResponse } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { handler } from './handler.ts'

const firstVersionWithEpochBump = 5

export const endTxn = handler({
  api: apis.endTxn,
  versions: { min: 0, max: 5 },
  access: ({ transactionalId }, { caller }) =>
    caller.check('write', 'transactionalId', transactionalId),
  handle: ({ committed, ...transaction }, { transactions, header, connection }) =>
    transactions.coordinator.endTransaction({
      ...transaction,
      isCommit: committed,
      transactionVersion: header.apiVersion >= firstVersionWithEpochBump ? 2 : 0,
      connection,
    }),
  errorResponse: (_request, errorCode) => ({ ...producerIdErrorResponse(errorCode) }),
})
