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
 * AddRaftVoter makes a replica a voter of the metadata quorum (KIP-853). Brokers pass it on to the
 * leader. v1 need not wait for the commit (KIP-1186)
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
    /** Id of the directory with the replica's metadata log. A replica with another disk is another voter. */
    voterDirectoryId: uuid,
    listeners: array(
      struct({
        name: string,
        host: string,
        port: uint16,
      }),
    ),
    /** If this is false, the leader answers once it has written the change, committed or not. */
    ackWhenCommitted: since('1+', boolean, true),
  },
  response: {
    throttleTimeMs,
    /**
     * The error may be DUPLICATE_VOTER · REQUEST_TIMED_OUT: it does not fetch, lags behind, or another change is not
     * committed · INCONSISTENT_CLUSTER_ID · INVALID_REQUEST · NOT_CONTROLLER · CLUSTER_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
  },
})
