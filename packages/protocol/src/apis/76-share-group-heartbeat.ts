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
 * ShareGroupHeartbeat joins a share group, stays in it and leaves it (KIP-932). A field of the request that is null is
 * as it was in the member's last heartbeat.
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
     * The error may be COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR · UNKNOWN_MEMBER_ID,
     * FENCED_MEMBER_EPOCH: join again · GROUP_ID_NOT_FOUND · GROUP_MAX_SIZE_REACHED · INVALID_REQUEST ·
     * UNSUPPORTED_VERSION · GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
    memberId: nullable(string),
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    /** With null the member keeps what it has. */
    assignment: nullable(
      struct({ topicPartitions: array(struct({ topicId: uuid, partitions: array(int32) })) }),
    ),
  },
})
