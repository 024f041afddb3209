import { api, array, int16, nullable, string, struct, throttleTimeMs, uuid } from '../schema.ts'

/** DeleteShareGroupOffsets deletes the offsets of topics from an empty share group (KIP-932). */
export const deleteShareGroupOffsets = api({
  key: 92,
  name: 'DeleteShareGroupOffsets',
  versions: '0',
  flexible: '0+',
  request: { groupId: string, topics: array(struct({ topicName: string })) },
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
        /** Possible errors: UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED. */
        errorCode: int16,
        errorMessage: nullable(string),
      }),
    ),
  },
})
