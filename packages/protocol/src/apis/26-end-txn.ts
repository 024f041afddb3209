import { api, boolean, int16, int64, since, string, throttleTimeMs } from '../schema.ts'

/**
 * EndTxn commits or aborts a transaction.
 *
 * Version history:
 * - v2: PRODUCER_FENCED
 * - v3: flexible
 * - v4: TRANSACTION_ABORTABLE
 * - v5: a new epoch for each transaction (KIP-890)
 */
export const endTxn = api({
  key: 26,
  name: 'EndTxn',
  versions: '0-5',
  flexible: '3+',
  request: { transactionalId: string, producerId: int64, producerEpoch: int16, committed: boolean },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - INVALID_TXN_STATE: no transaction is open, or it ended with the opposite result
     * - any error of AddOffsetsToTxn
     */
    errorCode: int16,
    /** The producer uses this id and epoch for its next transaction. */
    producerId: since('5+', int64, -1),
    producerEpoch: since('5+', int16, -1),
  },
})
