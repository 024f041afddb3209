import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

const topics = array(struct({ name: string, partitions: array(int32) }))

const topicResults = array(
  struct({
    name: string,
    resultsByPartition: array(
      struct({
        partitionIndex: int32,
        /**
         * Possible errors:
         * - TRANSACTION_ABORTABLE: a partition to verify is not in the transaction
         * - any error of AddOffsetsToTxn, UNKNOWN_TOPIC_OR_PARTITION, with OPERATION_NOT_ATTEMPTED
         *   for the other partitions
         */
        partitionErrorCode: int16,
      }),
    ),
  }),
)

/**
 * AddPartitionsToTxn registers with the coordinator the partitions that a transaction will write
 * to.
 *
 * Version history:
 * - v2: PRODUCER_FENCED
 * - v3: flexible
 * - v4: batching and verification, for brokers
 * - v5: TRANSACTION_ABORTABLE (KIP-890)
 */
export const addPartitionsToTxn = api({
  key: 24,
  name: 'AddPartitionsToTxn',
  versions: '0-5',
  flexible: '3+',
  request: {
    transactions: since(
      '4+',
      array(
        struct({
          transactionalId: string,
          producerId: int64,
          producerEpoch: int16,
          /** Only check whether the partitions are in the transaction, without adding them. */
          verifyOnly: boolean,
          topics,
        }),
      ),
    ),
    v3AndBelowTransactionalId: since('0-3', string),
    v3AndBelowProducerId: since('0-3', int64),
    v3AndBelowProducerEpoch: since('0-3', int16),
    v3AndBelowTopics: since('0-3', topics),
  },
  response: {
    throttleTimeMs,
    errorCode: since('4+', int16),
    resultsByTransaction: since('4+', array(struct({ transactionalId: string, topicResults }))),
    resultsByTopicV3AndBelow: since('0-3', topicResults),
  },
})
