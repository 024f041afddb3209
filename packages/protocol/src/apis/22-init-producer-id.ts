import {
  api,
  boolean,
  int16,
  int32,
  int64,
  nullable,
  since,
  string,
  throttleTimeMs,
} from '../schema.ts'

/**
 * InitProducerId assigns a producer id and epoch. For a transactional id, it also completes any
 * transaction left by an earlier producer.
 *
 * Version history:
 * - v2: flexible
 * - v3: epoch bump (KIP-360)
 * - v4: PRODUCER_FENCED
 * - v5: TRANSACTION_ABORTABLE (KIP-890)
 */
export const initProducerId = api({
  key: 22,
  name: 'InitProducerId',
  versions: '0-6',
  flexible: '2+',
  request: {
    /** Null for a non-transactional idempotent producer, which any broker can serve. */
    transactionalId: nullable(string),
    /** The error is INVALID_TRANSACTION_TIMEOUT above transaction.max.timeout.ms or below 1. */
    transactionTimeoutMs: int32,
    /** -1, or the id whose epoch is to be bumped. */
    producerId: since('3+', int64, -1),
    /** Any epoch but the latest fails with INVALID_PRODUCER_EPOCH or PRODUCER_FENCED. */
    producerEpoch: since('3+', int16, -1),
    enable2Pc: since('6+', boolean),
    keepPreparedTxn: since('6+', boolean),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - CONCURRENT_TRANSACTIONS: retry
     * - INVALID_REQUEST: empty transactional id
     * - NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
     *   INVALID_TRANSACTION_TIMEOUT, INVALID_PRODUCER_EPOCH, PRODUCER_FENCED,
     *   TRANSACTIONAL_ID_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    /** -1 on error. */
    producerId: int64,
    producerEpoch: int16,
    ongoingTxnProducerId: since('6+', int64, -1),
    ongoingTxnProducerEpoch: since('6+', int16, -1),
  },
})
