import {
  api,
  array,
  boolean,
  int16,
  int32,
  int8,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

const assignment = struct({
  topicPartitions: array(struct({ topicId: uuid, topicName: string, partitions: array(int32) })),
})

/**
 * ConsumerGroupDescribe returns the state and members of consumer groups (KIP-848).
 *
 * Version history:
 * - v1: the protocol that a member uses (KIP-1099)
 */
export const consumerGroupDescribe = api({
  key: 69,
  name: 'ConsumerGroupDescribe',
  versions: '0-1',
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
        /** The state is Empty, Assigning, Reconciling, Stable or Dead. */
        groupState: string,
        groupEpoch: int32,
        /** The group epoch for which the target assignment was computed. */
        assignmentEpoch: int32,
        assignorName: string,
        members: array(
          struct({
            memberId: string,
            instanceId: nullable(string),
            rackId: nullable(string),
            memberEpoch: int32,
            clientId: string,
            clientHost: string,
            subscribedTopicNames: array(string),
            subscribedTopicRegex: nullable(string),
            /** The partitions that the member owns, including those pending revocation. */
            assignment,
            targetAssignment: assignment,
            /** -1 = unknown, 0 = classic, 1 = consumer. */
            memberType: since('1+', int8, -1),
          }),
        ),
        /** Bit field of the authorized operations, or INT32_MIN if not requested. */
        authorizedOperations: int32,
      }),
    ),
  },
})
