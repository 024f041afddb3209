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
  uuid,
} from '../schema.ts'

/** AlterShareGroupOffsets resets the start offsets of an empty share group (KIP-932). */
export const alterShareGroupOffsets = api({
  key: 91,
  name: 'AlterShareGroupOffsets',
  versions: '0',
  flexible: '0+',
  request: {
    groupId: string,
    topics: array(
      struct({
        topicName: string,
        partitions: array(struct({ partitionIndex: int32, startOffset: int64 })),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND, COORDINATOR_LOAD_IN_PROGRESS,
     * COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, UNSUPPORTED_VERSION, GROUP_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
    responses: array(
      struct({
        topicName: string,
        topicId: uuid,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** Possible errors: UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED. */
            errorCode: int16,
            errorMessage: nullable(string),
          }),
        ),
      }),
    ),
  },
})
