import { api, int16, int32, nullable, string, throttleTimeMs, uuid } from '../schema.ts'

/** RemoveRaftVoter takes a voter out of the metadata quorum (KIP-853). Brokers pass it on to the leader. */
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
     * The error may be VOTER_NOT_FOUND · REQUEST_TIMED_OUT: another change is not committed, or too few of the other
     * voters are heard · INCONSISTENT_CLUSTER_ID · INVALID_REQUEST · NOT_CONTROLLER · CLUSTER_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
  },
})
