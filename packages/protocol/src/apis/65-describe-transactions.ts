import { api, array, int16, int32, int64, string, struct, throttleTimeMs } from '../schema.ts'

/** DescribeTransactions returns the coordinator's state for transactional ids (KIP-664). */
export const describeTransactions = api({
  key: 65,
  name: 'DescribeTransactions',
  versions: '0',
  flexible: '0+',
  request: { transactionalIds: array(string) },
  response: {
    throttleTimeMs,
    transactionStates: array(
      struct({
        /**
         * Possible errors: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS,
         * TRANSACTIONAL_ID_NOT_FOUND, INVALID_REQUEST.
         */
        errorCode: int16,
        transactionalId: string,
        transactionState: string,
        transactionTimeoutMs: int32,
        transactionStartTimeMs: int64,
        producerId: int64,
        producerEpoch: int16,
        /** The partitions of the transaction that have no marker yet. */
        topics: array(struct({ topic: string, partitions: array(int32) })),
      }),
    ),
  },
})
