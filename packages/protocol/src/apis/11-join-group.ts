import {
  api,
  array,
  boolean,
  bytes,
  int16,
  int32,
  nullable,
  since,
  string,
  struct,
} from '../schema.ts'

/**
 * JoinGroup joins a classic group, or rejoins it for the next generation. The response is delayed
 * until all members have joined.
 *
 * Version history:
 * - v1: rebalance timeout
 * - v2: throttle time
 * - v4: member id required before joining (KIP-394)
 * - v5: static members (KIP-345)
 * - v6: flexible
 * - v7: protocol type in the response (KIP-559)
 * - v8: reason (KIP-800)
 * - v9: the leader may skip the assignment (KIP-814)
 */
export const joinGroup = api({
  key: 11,
  name: 'JoinGroup',
  versions: '0-9',
  flexible: '6+',
  request: {
    groupId: string,
    /**
     * A member without a heartbeat for this long is removed. A value out of bounds is
     * INVALID_SESSION_TIMEOUT.
     */
    sessionTimeoutMs: int32,
    /** How long to wait for members to rejoin; before v1 the session timeout. */
    rebalanceTimeoutMs: since('1+', int32, -1),
    /** Empty when the client joins for the first time. */
    memberId: string,
    groupInstanceId: since('5+', nullable(string)),
    /** All members have the same type, such as "consumer" or "connect". */
    protocolType: string,
    /**
     * The member's protocols, best first. If the members share none, the error is
     * INCONSISTENT_GROUP_PROTOCOL.
     */
    protocols: array(
      struct({
        name: string,
        /** The bytes are opaque. Consumers send a subscription (internal/consumer-protocol.ts). */
        metadata: bytes,
      }),
    ),
    reason: since('8+', nullable(string)),
  },
  response: {
    throttleTimeMs: since('2+', int32),
    /**
     * Possible errors:
     * - MEMBER_ID_REQUIRED (v4): rejoin with `memberId`
     * - UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, GROUP_MAX_SIZE_REACHED, INCONSISTENT_GROUP_PROTOCOL,
     *   INVALID_SESSION_TIMEOUT, INVALID_GROUP_ID, GROUP_AUTHORIZATION_FAILED,
     *   COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
     */
    errorCode: int16,
    generationId: int32,
    protocolType: since('7+', nullable(string)),
    /** The chosen protocol; null (empty before v7) on error. */
    protocolName: nullable(string, '7+'),
    /** Id of the member that assigns the partitions. */
    leader: string,
    /** The leader must not send an assignment, because the existing one is still valid. */
    skipAssignment: since('9+', boolean),
    memberId: string,
    /** Only the leader gets the members. */
    members: array(
      struct({
        memberId: string,
        groupInstanceId: since('5+', nullable(string)),
        metadata: bytes,
      }),
    ),
  },
})
