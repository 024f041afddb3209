import {
  api,
  array,
  boolean,
  int16,
  int32,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
  uint16,
  uuid,
} from '../schema.ts'

/**
 * AddRaftVoter adds a replica as a voter of the metadata quorum (KIP-853). Brokers forward it to
 * the leader.
 *
 * Version history:
 * - v1: can respond before the change is committed (KIP-1186)
 */
export const addRaftVoter = api({
  key: 80,
  name: 'AddRaftVoter',
  versions: '0-1',
  flexible: '0+',
  request: {
    /** The cluster id is not checked if it is null. */
    clusterId: nullable(string),
    timeoutMs: int32,
    voterId: int32,
    /**
     * Id of the directory with the replica's metadata log. A voter is identified by both ids, so a
     * node with a new disk counts as a different voter.
     */
    voterDirectoryId: uuid,
    listeners: array(
      struct({
        name: string,
        host: string,
        port: uint16,
      }),
    ),
    /**
     * If false, the leader responds once it has written the change, without waiting for the commit.
     */
    ackWhenCommitted: since('1+', boolean, true),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - REQUEST_TIMED_OUT: the new voter is not fetching or lags behind, or another voter change
     *   is not committed yet
     * - DUPLICATE_VOTER, INCONSISTENT_CLUSTER_ID, INVALID_REQUEST, NOT_CONTROLLER,
     *   CLUSTER_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
  },
})
