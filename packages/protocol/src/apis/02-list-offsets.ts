import {
  api,
  array,
  int16,
  int32,
  int64,
  int8,
  saturatedInt64,
  since,
  string,
  struct,
} from '../schema.ts'

/**
 * ListOffsets looks up offsets by timestamp, or returns the start or end offset of a log.
 *
 * Version history:
 * - v1: returns a single offset
 * - v2: isolation level (KIP-98)
 * - v4: leader epoch (KIP-320)
 * - v6: flexible
 * - v7: max timestamp (KIP-734)
 * - v8: earliest local (KIP-405)
 * - v9: latest tiered (KIP-1005)
 * - v10: timeout (KIP-1075)
 * - v11: earliest pending upload (KIP-1023)
 */
export const listOffsets = api({
  key: 2,
  name: 'ListOffsets',
  versions: '1-11',
  flexible: '6+',
  request: {
    /** A consumer sends -1, and a follower its id. */
    replicaId: int32,
    /**
     * The latest offset is the high watermark at level 0, and the last stable offset at level 1.
     */
    isolationLevel: since('2+', int8),
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** The epoch is checked as in Fetch. It is -1 if the client knows none. */
            currentLeaderEpoch: since('4+', int32, -1),
            /**
             * Finds the first record at or after this time. Special values are -1 (latest), -2
             * (earliest), -3 (max timestamp), -4 (earliest local), -5 (latest tiered) and -6
             * (earliest pending upload). One that the request version lacks fails with
             * UNSUPPORTED_VERSION.
             */
            timestamp: saturatedInt64,
          }),
        ),
      }),
    ),
    timeoutMs: since('10+', int32),
  },
  response: {
    throttleTimeMs: since('2+', int32),
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors: NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION,
             * FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, OFFSET_NOT_AVAILABLE,
             * LEADER_NOT_AVAILABLE, UNSUPPORTED_FOR_MESSAGE_FORMAT, TOPIC_AUTHORIZATION_FAILED,
             * KAFKA_STORAGE_ERROR.
             */
            errorCode: int16,
            /** Timestamp of the record found, or -1 for the earliest and latest offsets. */
            timestamp: int64,
            /** -1 if no record is at or after the timestamp. */
            offset: int64,
            /** Leader epoch of the record found, or -1 if it is unknown. */
            leaderEpoch: since('4+', int32, -1),
          }),
        ),
      }),
    ),
  },
})
