/**
 * EndTxn v0–5: commits or aborts a transaction (KIP-98).
 *
 * - v2 supports PRODUCER_FENCED. v5 returns the producer id and epoch for the next transaction, and
 *   may end a transaction without partitions (KIP-890).
 * - The response is sent once the outcome is stored, before the markers are written. As in Kafka, a
 *   read right after a commit may not see the transaction yet.
 * - A commit by a producer of a mirror's source gets PRODUCER_FENCED. Flink repeats the last commit
 *   when it restores a savepoint, and continues after that error, but not after an unknown producer
 *   id. Success would be wrong if the source had aborted the transaction.
 */
import { producerIdErrorResponse } from '@trimaran/coordinator'
import { isForeignProducerId } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { handler } from '../dispatch/handler.ts'

const firstVersionWithEpochBump = 5

export const endTxn = handler({
  api: apis.endTxn,
  versions: { min: 0, max: 5 },
  access: ({ transactionalId }, { caller }) =>
    caller.check('write', 'transactionalId', transactionalId),
  handle: ({ committed, ...transaction }, { transactions, header, connection, image }) => {
    const ended = transactions.coordinator.endTransaction({
      ...transaction,
      isCommit: committed,
      transactionVersion: header.apiVersion >= firstVersionWithEpochBump ? 2 : 0,
      connection,
    })
    if (!committed || !isForeignProducerId(image(), transaction.producerId)) return ended
    return ended.then(response =>
      response.errorCode === errorCodes.INVALID_PRODUCER_ID_MAPPING
        ? producerIdErrorResponse(errorCodes.PRODUCER_FENCED)
        : response,
    )
  },
  errorResponse: (_request, errorCode) => ({ ...producerIdErrorResponse(errorCode) }),
})
