import { api, array, int16, int32, int64, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * DeleteRecords advances the log start offset of partitions. It is sent to their leaders.
 *
 * Version history:
 * - v1: responds before throttling
 * - v2: flexible
 */
export const deleteRecords = api({
  key: 21,
  name: 'DeleteRecords',
  versions: '0-2',
  flexible: '2+',
  request: {
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** Records before this offset are deleted; -1 is the high watermark. */
            offset: int64,
          }),
        ),
      }),
    ),
    timeoutMs: int32,
  },
  response: {
    throttleTimeMs,
    topics: array(
      struct({
        name: string,
        partitions: array(
          struct({
            partitionIndex: int32,
            /** The lowest log start offset among the replicas, or -1 on error. */
            lowWatermark: int64,
            /**
             * Possible errors:
             * - OFFSET_OUT_OF_RANGE: above the high watermark
             * - POLICY_VIOLATION: the topic's cleanup.policy does not include delete
             * - NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, REQUEST_TIMED_OUT,
             *   TOPIC_AUTHORIZATION_FAILED
             */
            errorCode: int16,
          }),
        ),
      }),
    ),
  },
})
