import {
  api,
  array,
  int16,
  int32,
  int8,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * ElectLeaders triggers leader elections on the controller.
 *
 * Version history:
 * - v1: unclean elections (KIP-460)
 * - v2: flexible
 */
export const electLeaders = api({
  key: 43,
  name: 'ElectLeaders',
  versions: '0-2',
  flexible: '2+',
  request: {
    /**
     * 0 is a preferred leader election, and 1 is an unclean election, which may lose records. v0
     * always uses 0.
     */
    electionType: since('1+', int8),
    /** Null means all partitions. */
    topicPartitions: nullable(
      array(
        struct({
          topic: string,
          partitions: array(int32),
        }),
      ),
    ),
    timeoutMs: int32,
  },
  response: {
    throttleTimeMs,
    /** Possible errors: CLUSTER_AUTHORIZATION_FAILED, NOT_CONTROLLER, REQUEST_TIMED_OUT. */
    errorCode: since('1+', int16),
    replicaElectionResults: array(
      struct({
        topic: string,
        partitionResult: array(
          struct({
            partitionId: int32,
            /**
             * Possible errors:
             * - ELECTION_NOT_NEEDED: already the leader
             * - PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE,
             *   UNKNOWN_TOPIC_OR_PARTITION
             */
            errorCode: int16,
            errorMessage: nullable(string),
          }),
        ),
      }),
    ),
  },
})
