import {
  api,
  array,
  int16,
  int32,
  int64,
  nullable,
  since,
  string,
  struct,
  uint16,
  uuid,
} from '../schema.ts'

const replicaState = struct({
  replicaId: int32,
  replicaDirectoryId: since('2+', uuid),
  /** The end of the replica's log as last seen by the leader, or -1 if it is unknown. */
  logEndOffset: int64,
  /** Unix milliseconds on the leader's clock, or -1 if it is unknown. */
  lastFetchTimestamp: since('1+', int64, -1),
  /** When the replica was last caught up with the leader, or -1 if it is unknown. */
  lastCaughtUpTimestamp: since('1+', int64, -1),
})

/**
 * DescribeQuorum returns the leader, voters and observers of the metadata quorum (KIP-595).
 *
 * Version history:
 * - v1: replica timestamps (KIP-836)
 * - v2: error messages, directory ids, node endpoints (KIP-853)
 */
export const describeQuorum = api({
  key: 55,
  name: 'DescribeQuorum',
  versions: '0-2',
  flexible: '0+',
  request: {
    /** The request names one topic, `__cluster_metadata`, with its partition 0. */
    topics: array(
      struct({
        topicName: string,
        partitions: array(
          struct({
            partitionIndex: int32,
          }),
        ),
      }),
    ),
  },
  response: {
    /**
     * Possible errors:
     * - NOT_LEADER_OR_FOLLOWER: only the quorum leader can respond
     * - CLUSTER_AUTHORIZATION_FAILED, INVALID_REQUEST
     */
    errorCode: int16,
    errorMessage: since('2+', nullable(string)),
    topics: array(
      struct({
        topicName: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** Possible errors: UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER. */
            errorCode: int16,
            errorMessage: since('2+', nullable(string)),
            /** -1 if there is no leader. */
            leaderId: int32,
            leaderEpoch: int32,
            highWatermark: int64,
            currentVoters: array(replicaState),
            observers: array(replicaState),
          }),
        ),
      }),
    ),
    nodes: since(
      '2+',
      array(
        struct({
          nodeId: int32,
          listeners: array(
            struct({
              name: string,
              host: string,
              port: uint16,
            }),
          ),
        }),
      ),
    ),
  },
})
