import {
  api,
  array,
  boolean,
  int16,
  int32,
  nullable,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

const assignment = struct({
  topicPartitions: array(struct({ topicId: uuid, topicName: string, partitions: array(int32) })),
})

/** ShareGroupDescribe returns the state and members of share groups (KIP-932). */
export const shareGroupDescribe = api({
  key: 77,
  name: 'ShareGroupDescribe',
  versions: '1',
  flexible: '0+',
  request: { groupIds: array(string), includeAuthorizedOperations: boolean },
  response: {
    throttleTimeMs,
    groups: array(
      struct({
        /**
         * Possible errors: GROUP_ID_NOT_FOUND, also for a group of another type, INVALID_GROUP_ID,
         * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR,
         * UNSUPPORTED_VERSION, GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        errorMessage: nullable(string),
        groupId: string,
        /** The state is Empty, Stable or Dead. */
        groupState: string,
        groupEpoch: int32,
        /** The group epoch for which the target assignment was computed. */
        assignmentEpoch: int32,
        assignorName: string,
        members: array(
          struct({
            memberId: string,
            rackId: nullable(string),
            memberEpoch: int32,
            clientId: string,
            clientHost: string,
            subscribedTopicNames: array(string),
            assignment,
          }),
        ),
        /** Bit field of the authorized operations, or INT32_MIN if not requested. */
        authorizedOperations: int32,
      }),
    ),
  },
})
