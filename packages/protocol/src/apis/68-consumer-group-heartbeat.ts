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
 * ConsumerGroupHeartbeat joins, maintains membership in, or leaves a consumer group (KIP-848). A
 * request field that is null or -1 is unchanged since the member's last heartbeat.
 *
 * Version history:
 * - v1: regex subscriptions, client-generated member ids (KIP-1082)
 */
export const consumerGroupHeartbeat = api({
  key: 68,
  name: 'ConsumerGroupHeartbeat',
  versions: '0-1',
  flexible: '0+',
  request: {
    groupId: string,
    memberId: string,
    /** 0 joins the group, -1 leaves it, and -2 is a static member leaving temporarily. */
    memberEpoch: int32,
    instanceId: nullable(string),
    rackId: nullable(string),
    /** How long the member may take to revoke partitions. */
    rebalanceTimeoutMs: int32,
    subscribedTopicNames: nullable(array(string)),
    /**
     * The pattern has the syntax of RE2 and must match a whole name. The empty string clears it.
     */
    subscribedTopicRegex: since('1+', nullable(string)),
    serverAssignor: nullable(string),
    /** The partitions that the member currently owns. */
    topicPartitions: nullable(topicPartitions),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH: rejoin
     * - COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR,
     *   UNRELEASED_INSTANCE_ID, FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED,
     *   UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION, INVALID_REQUEST, UNSUPPORTED_VERSION,
     *   GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
    memberId: nullable(string),
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    /** Null if the assignment is unchanged. An empty list revokes all partitions. */
    assignment: nullable(struct({ topicPartitions })),
  },
})
