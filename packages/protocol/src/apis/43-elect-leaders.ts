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

/** ElectLeaders has the controller elect leaders now. v1 unclean elections (KIP-460) · v2 flexible */
export const electLeaders = api({
  key: 43,
  name: 'ElectLeaders',
  versions: '0-2',
  flexible: '2+',
  request: {
    /** Type 0 elects the preferred leader, and 1 any live replica, at the cost of records. v0 always means 0. */
    electionType: since('1+', int8),
    /** Null asks for all partitions. */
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
    /** The error may be CLUSTER_AUTHORIZATION_FAILED · NOT_CONTROLLER · REQUEST_TIMED_OUT. */
    errorCode: since('1+', int16),
    replicaElectionResults: array(
      struct({
        topic: string,
        partitionResult: array(
          struct({
            partitionId: int32,
            /**
             * The error may be ELECTION_NOT_NEEDED: it has that leader · PREFERRED_LEADER_NOT_AVAILABLE ·
             * ELIGIBLE_LEADERS_NOT_AVAILABLE · UNKNOWN_TOPIC_OR_PARTITION.
             */
            errorCode: int16,
            errorMessage: nullable(string),
          }),
        ),
      }),
    ),
  },
})
