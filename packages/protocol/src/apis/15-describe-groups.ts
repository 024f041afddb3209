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
 * DescribeGroups returns the state and members of classic groups.
 *
 * Version history:
 * - v1: throttle time
 * - v3: authorized operations (KIP-430)
 * - v4: static members (KIP-345)
 * - v5: flexible
 * - v6: an unknown group is an error, with a message (KIP-1043)
 */
export const describeGroups = api({
  key: 15,
  name: 'DescribeGroups',
  versions: '0-6',
  flexible: '5+',
  request: {
    groups: array(string),
    includeAuthorizedOperations: since('3+', boolean),
  },
  response: {
    throttleTimeMs: since('1+', int32),
    groups: array(
      struct({
        /**
         * Possible errors: GROUP_ID_NOT_FOUND (v6; before, an unknown group is in state "Dead"),
         * INVALID_GROUP_ID, GROUP_AUTHORIZATION_FAILED, COORDINATOR_LOAD_IN_PROGRESS,
         * COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR.
         */
        errorCode: int16,
        errorMessage: since('6+', nullable(string)),
        groupId: string,
        /** The state is PreparingRebalance, CompletingRebalance, Stable, Empty or Dead. */
        groupState: string,
        protocolType: string,
        /** Name of the protocol in use; empty if the group is not stable. */
        protocolData: string,
        members: array(
          struct({
            memberId: string,
            groupInstanceId: since('4+', nullable(string)),
            clientId: string,
            clientHost: string,
            /**
             * The member's metadata for the protocol in use, which for consumers is a subscription.
             */
            memberMetadata: bytes,
            memberAssignment: bytes,
          }),
        ),
        /** Bit field of the authorized operations, or INT32_MIN if not requested. */
        authorizedOperations: since('3+', int32, -2147483648),
      }),
    ),
  },
})
