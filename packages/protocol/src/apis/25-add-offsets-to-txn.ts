import { api, int16, int64, string, throttleTimeMs } from '../schema.ts'

/**
 * AddOffsetsToTxn adds a group's partition of `__consumer_offsets` to a transaction.
 *
 * Version history:
 * - v2: PRODUCER_FENCED
 * - v3: flexible
 * - v4: TRANSACTION_ABORTABLE (KIP-890)
 */
export const addOffsetsToTxn = api({
  key: 25,
  name: 'AddOffsetsToTxn',
  versions: '0-4',
  flexible: '3+',
  request: { transactionalId: string, producerId: int64, producerEpoch: int16, groupId: string },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - CONCURRENT_TRANSACTIONS: retry
     * - INVALID_REQUEST: empty transactional id
     * - NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
     *   INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_EPOCH, PRODUCER_FENCED
     */
    errorCode: int16,
  },
})
