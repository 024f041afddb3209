import {
  api,
  array,
  int16,
  int32,
  nullable,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * ShareGroupHeartbeat joins, maintains membership in, or leaves a share group (KIP-932). A request
 * field that is null is unchanged since the member's last heartbeat.
 */
export const shareGroupHeartbeat = api({
  key: 76,
  name: 'ShareGroupHeartbeat',
  versions: '1',
  flexible: '0+',
  request: {
    groupId: string,
    /** The client chooses the id. */
    memberId: string,
    /** Epoch 0 joins, and -1 leaves. */
    memberEpoch: int32,
    rackId: nullable(string),
    subscribedTopicNames: nullable(array(string)),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH: rejoin
     * - COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR,
     *   GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED, INVALID_REQUEST, UNSUPPORTED_VERSION,
     *   GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
    memberId: nullable(string),
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    /** Null if the assignment is unchanged. */
    assignment: nullable(
      struct({ topicPartitions: array(struct({ topicId: uuid, partitions: array(int32) })) }),
    ),
  },
})
