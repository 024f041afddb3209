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
 * DescribeShareGroupOffsets returns how far share groups have come (KIP-932).
 *
 * v1 lag (KIP-1226)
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
        /** Null asks for every partition that the group has state of. */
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
                /** Every record before this offset is done with. It is -1 if the group has not begun to read. */
                startOffset: int64,
                leaderEpoch: int32,
                /** How many records are not yet done with, or -1 if that is unknown. */
                lag: since('1+', int64, -1),
                errorCode: int16,
                errorMessage: nullable(string),
              }),
            ),
          }),
        ),
        /**
         * The error may be COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR · GROUP_ID_NOT_FOUND ·
         * UNSUPPORTED_VERSION · GROUP_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        errorMessage: nullable(string),
      }),
    ),
  },
})
