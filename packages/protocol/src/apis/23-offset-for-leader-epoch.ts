import {
  api,
  array,
  int16,
  int32,
  int64,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * OffsetForLeaderEpoch returns the end offset of an epoch in the leader's log, so that followers
 * and consumers can detect divergence (KIP-101, KIP-320).
 *
 * Version history:
 * - v2: current leader epoch
 * - v3: replica id
 * - v4: flexible
 */
export const offsetForLeaderEpoch = api({
  key: 23,
  name: 'OffsetForLeaderEpoch',
  versions: '2-4',
  flexible: '4+',
  request: {
    /** A consumer sends -1. The id is -2 for clients that send none. */
    replicaId: since('3+', int32, -2),
    topics: array(
      struct({
        topic: string,
        partitions: array(
          struct({
            partition: int32,
            /** The epoch is checked as in Fetch. It is -1 if the client knows none. */
            currentLeaderEpoch: int32,
            leaderEpoch: int32,
          }),
        ),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    topics: array(
      struct({
        topic: string,
        partitions: array(
          struct({
            /**
             * Possible errors: NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION,
             * FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, TOPIC_AUTHORIZATION_FAILED.
             */
            errorCode: int16,
            partition: int32,
            /** The largest epoch up to the requested one, or -1 if there is none. */
            leaderEpoch: int32,
            /** Where that epoch ends, or -1 if there is none. */
            endOffset: int64,
          }),
        ),
      }),
    ),
  },
})
