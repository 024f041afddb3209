import { api, array, bytes, int16, int32, nullable, since, string, struct } from '../schema.ts'

/**
 * SyncGroup distributes the assignment of a classic group. The group leader sends it, and each
 * member receives its own part. Responses are delayed until the leader's request arrives.
 *
 * Version history:
 * - v1: throttle time
 * - v3: static members (KIP-345)
 * - v4: flexible
 * - v5: protocol (KIP-559)
 */
export const syncGroup = api({
  key: 14,
  name: 'SyncGroup',
  versions: '0-5',
  flexible: '4+',
  request: {
    groupId: string,
    generationId: int32,
    memberId: string,
    groupInstanceId: since('3+', nullable(string)),
    /**
     * The error is INCONSISTENT_GROUP_PROTOCOL if this or the name differs from that of the
     * generation.
     */
    protocolType: since('5+', nullable(string)),
    protocolName: since('5+', nullable(string)),
    /** Only the leader sends assignments. */
    assignments: array(
      struct({
        memberId: string,
        /** The bytes are opaque. Consumers send an assignment (internal/consumer-protocol.ts). */
        assignment: bytes,
      }),
    ),
  },
  response: {
    throttleTimeMs: since('1+', int32),
    /**
     * Possible errors:
     * - REBALANCE_IN_PROGRESS: rejoin
     * - ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, INCONSISTENT_GROUP_PROTOCOL,
     *   INVALID_GROUP_ID, GROUP_AUTHORIZATION_FAILED, COORDINATOR_LOAD_IN_PROGRESS,
     *   COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
     */
    errorCode: int16,
    protocolType: since('5+', nullable(string)),
    protocolName: since('5+', nullable(string)),
    assignment: bytes,
  },
})
