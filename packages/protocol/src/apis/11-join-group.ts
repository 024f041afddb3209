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
 * JoinGroup enters a classic group, or enters it again for its next generation. The answer waits
 * until all members are in.
 *
 * v1 rebalance timeout · v2 throttle · v4 member ids come first (KIP-394) · v5 static members
 * (KIP-345) · v6 flexible · v7 protocol type in the answer (KIP-559) · v8 reason (KIP-800) · v9 the
 * leader may skip the assignment (KIP-814)
 */
export const joinGroup = api({
  key: 11,
  name: 'JoinGroup',
  versions: '0-9',
  flexible: '6+',
  request: {
    groupId: string,
    /** A member without a heartbeat for this long is removed. A value out of bounds is INVALID_SESSION_TIMEOUT. */
    sessionTimeoutMs: int32,
    /** How long to wait for members to join again; before v1 the session timeout. */
    rebalanceTimeoutMs: since('1+', int32, -1),
    /** This is empty when the client joins for the first time. */
    memberId: string,
    groupInstanceId: since('5+', nullable(string)),
    /** All members have the same type, such as "consumer" or "connect". */
    protocolType: string,
    /** The member's protocols, best first. If the members share none, the error is INCONSISTENT_GROUP_PROTOCOL. */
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
     * The error may be MEMBER_ID_REQUIRED (v4): join again with `memberId` · UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID ·
     * GROUP_MAX_SIZE_REACHED · INCONSISTENT_GROUP_PROTOCOL, INVALID_SESSION_TIMEOUT, INVALID_GROUP_ID,
     * GROUP_AUTHORIZATION_FAILED · COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR.
     */
    errorCode: int16,
    generationId: int32,
    protocolType: since('7+', nullable(string)),
    /** The chosen protocol; null (empty before v7) with an error. */
    protocolName: nullable(string, '7+'),
    /** Id of the member that assigns the partitions. */
    leader: string,
    /** Tells the leader to send no assignment, because the old one stands. */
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
