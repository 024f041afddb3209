import { api, int16, int32, nullable, since, string } from '../schema.ts'

/**
 * Heartbeat keeps a member in its classic group and notifies it of rebalances.
 *
 * Version history:
 * - v1: throttle time
 * - v3: static members (KIP-345)
 * - v4: flexible
 */
export const heartbeat = api({
  key: 12,
  name: 'Heartbeat',
  versions: '0-4',
  flexible: '4+',
  request: {
    groupId: string,
    generationId: int32,
    memberId: string,
    groupInstanceId: since('3+', nullable(string)),
  },
  response: {
    throttleTimeMs: since('1+', int32),
    /**
     * Possible errors:
     * - REBALANCE_IN_PROGRESS: rejoin
     * - UNKNOWN_MEMBER_ID: reset the member id
     * - ILLEGAL_GENERATION, FENCED_INSTANCE_ID, INVALID_GROUP_ID, GROUP_AUTHORIZATION_FAILED,
     *   COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
     */
    errorCode: int16,
  },
})
