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
  uuid,
} from '../schema.ts'

/**
 * OffsetCommit stores a group's consumed offsets.
 *
 * Version history:
 * - v3: throttle time
 * - v5: removes the retention time (KIP-211)
 * - v6: leader epoch (KIP-320)
 * - v7: static members (KIP-345)
 * - v8: flexible
 * - v9: consumer group protocol (KIP-848)
 * - v10: topic ids (KIP-848)
 */
export const offsetCommit = api({
  key: 8,
  name: 'OffsetCommit',
  versions: '2-10',
  flexible: '8+',
  request: {
    groupId: string,
    /**
     * The generation in a classic group, or the member epoch in a KIP-848 group. Standalone
     * consumers and tools send -1 and no member id.
     */
    generationIdOrMemberEpoch: int32,
    memberId: string,
    groupInstanceId: since('7+', nullable(string)),
    /** With -1, offsets.retention.minutes decides. */
    retentionTimeMs: since('2-4', int64, -1),
    topics: array(
      struct({
        name: since('0-9', string),
        topicId: since('10+', uuid),
        partitions: array(
          struct({
            partitionIndex: int32,
            /** The next offset to read. */
            committedOffset: int64,
            /** Epoch of the record before it, or -1 if it is unknown. */
            committedLeaderEpoch: since('6+', int32, -1),
            /**
             * Arbitrary client metadata. Exceeding offset.metadata.max.bytes fails with
             * OFFSET_METADATA_TOO_LARGE.
             */
            committedMetadata: nullable(string),
          }),
        ),
      }),
    ),
  },
  response: {
    throttleTimeMs: since('3+', int32),
    topics: array(
      struct({
        name: since('0-9', string),
        topicId: since('10+', uuid),
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors:
             * - COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR: find the
             *   coordinator again
             * - ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, REBALANCE_IN_PROGRESS:
             *   the member must rejoin
             * - STALE_MEMBER_EPOCH (v9), GROUP_ID_NOT_FOUND (v9), INVALID_GROUP_ID,
             *   OFFSET_METADATA_TOO_LARGE, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID,
             *   GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED
             */
            errorCode: int16,
          }),
        ),
      }),
    ),
  },
})
