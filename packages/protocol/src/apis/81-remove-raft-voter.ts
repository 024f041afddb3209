import { api, int16, int32, nullable, string, throttleTimeMs, uuid } from '../schema.ts'

/**
 * RemoveRaftVoter removes a voter from the metadata quorum (KIP-853). Brokers forward it to the
 * leader.
 */
export const removeRaftVoter = api({
  key: 81,
  name: 'RemoveRaftVoter',
  versions: '0',
  flexible: '0+',
  request: {
    /** The cluster id is not checked if it is null. */
    clusterId: nullable(string),
    voterId: int32,
    voterDirectoryId: uuid,
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - REQUEST_TIMED_OUT: another change is uncommitted, or too few of the other voters are
     *   responsive
     * - VOTER_NOT_FOUND, INCONSISTENT_CLUSTER_ID, INVALID_REQUEST, NOT_CONTROLLER,
     *   CLUSTER_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
  },
})
