import { api, array, int16, int32, nullable, since, string, struct } from '../schema.ts'

/**
 * LeaveGroup removes members from a group without waiting for their session timeouts.
 *
 * Version history:
 * - v1: throttle time
 * - v3: multiple members, static members by instance id (KIP-345)
 * - v4: flexible
 * - v5: reason (KIP-800)
 */
export const leaveGroup = api({
  key: 13,
  name: 'LeaveGroup',
  versions: '0-5',
  flexible: '4+',
  request: {
    groupId: string,
    memberId: since('0-2', string),
    members: since(
      '3+',
      array(
        struct({
          /** The member id may be empty if the instance id is given. */
          memberId: string,
          groupInstanceId: nullable(string),
          reason: since('5+', nullable(string)),
        }),
      ),
    ),
  },
  response: {
    throttleTimeMs: since('1+', int32),
    /**
     * Possible errors: NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, …, GROUP_AUTHORIZATION_FAILED,
     * UNKNOWN_MEMBER_ID (before v3).
     */
    errorCode: int16,
    members: since(
      '3+',
      array(
        struct({
          memberId: string,
          groupInstanceId: nullable(string),
          /** Possible errors: UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID. */
          errorCode: int16,
        }),
      ),
    ),
  },
})
