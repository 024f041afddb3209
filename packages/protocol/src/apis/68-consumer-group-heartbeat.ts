import {
  api,
  array,
  int16,
  int32,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

const topicPartitions = array(struct({ topicId: uuid, partitions: array(int32) }))

/**
 * ConsumerGroupHeartbeat joins a consumer group, stays in it and leaves it (KIP-848). A field of the request that is
 * null or -1 is as it was in the member's last heartbeat.
 *
 * v1 patterns, and the client chooses its member id (KIP-1082)
 */
export const consumerGroupHeartbeat = api({
  key: 68,
  name: 'ConsumerGroupHeartbeat',
  versions: '0-1',
  flexible: '0+',
  request: {
    groupId: string,
    memberId: string,
    /** Epoch 0 joins, -1 leaves, and with -2 a static member leaves for a moment. */
    memberEpoch: int32,
    instanceId: nullable(string),
    rackId: nullable(string),
    /** How long the member may take to give up partitions. */
    rebalanceTimeoutMs: int32,
    subscribedTopicNames: nullable(array(string)),
    /** The pattern has the syntax of RE2 and must match a whole name. The empty string clears it. */
    subscribedTopicRegex: since('1+', nullable(string)),
    serverAssignor: nullable(string),
    /** What the member owns now. */
    topicPartitions: nullable(topicPartitions),
  },
  response: {
    throttleTimeMs,
    /**
     * The error may be COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR · UNKNOWN_MEMBER_ID,
     * FENCED_MEMBER_EPOCH: join again · UNRELEASED_INSTANCE_ID, FENCED_INSTANCE_ID · GROUP_ID_NOT_FOUND ·
     * GROUP_MAX_SIZE_REACHED · UNSUPPORTED_ASSIGNOR · INVALID_REGULAR_EXPRESSION · INVALID_REQUEST ·
     * UNSUPPORTED_VERSION · GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
    memberId: nullable(string),
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    /** With null the member keeps what it has. With an empty list it gives up everything. */
    assignment: nullable(struct({ topicPartitions })),
  },
})
