import {
  api,
  array,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/** DescribeProducers returns the producer state held by a partition's leader (KIP-664). */
export const describeProducers = api({
  key: 61,
  name: 'DescribeProducers',
  versions: '0',
  flexible: '0+',
  request: {
    topics: array(struct({ name: string, partitionIndexes: array(int32) })),
  },
  response: {
    throttleTimeMs,
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** Possible errors: NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION. */
            errorCode: int16,
            errorMessage: nullable(string),
            activeProducers: array(
              struct({
                producerId: int64,
                producerEpoch: int32,
                /** -1 if there is none. */
                lastSequence: int32,
                lastTimestamp: int64,
                /** Epoch in the last transaction marker, or -1 if there is none. */
                coordinatorEpoch: int32,
                /** Where the open transaction begins, or -1 if none is open. */
                currentTxnStartOffset: int64,
              }),
            ),
          }),
        ),
      }),
    ),
  },
})
