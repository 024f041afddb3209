import {
  api,
  array,
  int16,
  int32,
  int64,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * DescribeShareGroupOffsets returns the start offsets of share groups (KIP-932).
 *
 * Version history:
 * - v1: lag (KIP-1226)
 */
export const describeShareGroupOffsets = api({
  key: 90,
  name: 'DescribeShareGroupOffsets',
  versions: '0-1',
  flexible: '0+',
  request: {
    groups: array(
      struct({
        groupId: string,
        /** Null means every partition for which the group has state. */
        topics: nullable(array(struct({ topicName: string, partitions: array(int32) }))),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    groups: array(
      struct({
        groupId: string,
        topics: array(
          struct({
            topicName: string,
            topicId: uuid,
            partitions: array(
              struct({
                partitionIndex: int32,
                /**
                 * Delivery is complete for every record before this offset. -1 if the group has not
                 * started reading.
                 */
                startOffset: int64,
                leaderEpoch: int32,
                /** The number of records whose delivery is not complete, or -1 if it is unknown. */
                lag: since('1+', int64, -1),
                errorCode: int16,
                errorMessage: nullable(string),
              }),
            ),
          }),
        ),
        /**
         * Possible errors: COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
         * NOT_COORDINATOR, GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION, GROUP_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        errorMessage: nullable(string),
      }),
    ),
  },
})
