import { api, array, boolean, int16, int32, int64, int8, since, string, struct } from '../schema.ts'

/**
 * WriteTxnMarkers makes partition leaders append commit or abort markers.
 *
 * Version history:
 * - v2: transaction version (KIP-1228)
 */
export const writeTxnMarkers = api({
  key: 27,
  name: 'WriteTxnMarkers',
  versions: '1-2',
  flexible: '1+',
  request: {
    markers: array(
      struct({
        producerId: int64,
        producerEpoch: int16,
        /** True commits, false aborts. */
        transactionResult: boolean,
        topics: array(struct({ name: string, partitionIndexes: array(int32) })),
        coordinatorEpoch: int32,
        transactionVersion: since('2+', int8),
      }),
    ),
  },
  response: {
    markers: array(
      struct({
        producerId: int64,
        topics: array(
          struct({
            name: string,
            partitions: array(
              struct({
                partitionIndex: int32,
                /**
                 * Possible errors:
                 * - INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED: the partition has seen
                 *   a newer epoch
                 * - UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS,
                 *   REQUEST_TIMED_OUT
                 */
                errorCode: int16,
              }),
            ),
          }),
        ),
      }),
    ),
  },
})
