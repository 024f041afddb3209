/**
 * InitProducerId v0–5: assigns a producer id and epoch (KIP-98). Producers request one by default
 * since Kafka 3.0. Ids come from blocks that the controller allocates to this broker (KIP-730).
 *
 * - Without a transactional id, any broker returns a new id with epoch 0.
 * - With one, the coordinator bumps the epoch to fence earlier producers. It first aborts any
 *   ongoing transaction and responds afterwards, whereas Kafka returns CONCURRENT_TRANSACTIONS.
 * - v3 may send the previous id and epoch (KIP-360). v4 supports PRODUCER_FENCED.
 * - While no block is available, the response is COORDINATOR_LOAD_IN_PROGRESS and the client
 *   retries.
 *
 * Not supported: v6, for two-phase commit (KIP-939).
 */
import { producerIdErrorResponse } from '@trimaran/coordinator'
import { apis, errorCodes } from '@trimaran/protocol'
import { handler } from '../dispatch/handler.ts'

export const initProducerId = handler({
  api: apis.initProducerId,
  versions: { min: 0, max: 5 },
  access: ({ transactionalId }, { caller }) => {
    if (transactionalId !== null) return caller.check('write', 'transactionalId', transactionalId)
    const isAllowed =
      caller.isAllowed('idempotentWrite', 'cluster') || caller.isAllowedOnAny('write', 'topic')
    return isAllowed ? errorCodes.NONE : caller.check('idempotentWrite', 'cluster')
  },
  handle: async (request, { transactions, producerIds, connection }) => {
    const { transactionalId, producerId, producerEpoch } = request
    if ((producerId === -1) !== (producerEpoch === -1)) return failed(errorCodes.INVALID_REQUEST)
    if (transactionalId !== null) {
      return transactions.coordinator.initProducerId({
        ...request,
        transactionalId,
        connection,
      })
    }
    const next = await producerIds.next()
    return next.kind === 'assigned'
      ? {
          errorCode: errorCodes.NONE,
          producerId: next.producerId,
          producerEpoch: 0,
        }
      : failed(next.errorCode)
  },
  errorResponse: (_request, errorCode) => failed(errorCode),
})

const failed = (errorCode: number) => ({ ...producerIdErrorResponse(errorCode) })
