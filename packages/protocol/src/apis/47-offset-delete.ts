import { api, array, int16, int32, string, struct, throttleTimeMs } from '../schema.ts'

/** OffsetDelete removes committed offsets of a group (KIP-496). It is not flexible. */
export const offsetDelete = api({
  key: 47,
  name: 'OffsetDelete',
  versions: '0',
  flexible: 'none',
  request: {
    groupId: string,
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
          }),
        ),
      }),
    ),
  },
  response: {
    /**
     * Possible errors:
     * - NON_EMPTY_GROUP: its members are not consumers
     * - GROUP_ID_NOT_FOUND, INVALID_GROUP_ID, GROUP_AUTHORIZATION_FAILED,
     *   COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
     */
    errorCode: int16,
    throttleTimeMs,
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors: GROUP_SUBSCRIBED_TO_TOPIC, UNKNOWN_TOPIC_OR_PARTITION,
             * TOPIC_AUTHORIZATION_FAILED.
             */
            errorCode: int16,
          }),
        ),
      }),
    ),
  },
})
