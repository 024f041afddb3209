import {
  api,
  array,
  int16,
  int32,
  int64,
  nullable,
  records,
  since,
  string,
  struct,
  tagged,
  throttleTimeMs,
  uuid,
  withFallback,
} from '../schema.ts'

/**
 * Produce appends one record batch per partition. The response is sent once the replicas required
 * by `acks` have the batch. With acks=0 there is no response.
 *
 * Version history:
 * - v3: record format 2 (Kafka 4 removed earlier versions)
 * - v5: log start offset
 * - v7: zstd (KIP-110)
 * - v8: record errors (KIP-467)
 * - v9: flexible
 * - v10: leader hints (KIP-951)
 * - v12: transactions verified implicitly (KIP-890)
 * - v13: topic ids (KIP-516)
 */
export const produce = api({
  key: 0,
  name: 'Produce',
  versions: '3-13',
  flexible: '9+',
  request: {
    /**
     * Set only for transactional batches. A missing or unauthorized id fails with
     * TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
     */
    transactionalId: nullable(string),
    /**
     * -1 waits for all in-sync replicas, 1 for the leader, and 0 sends no response. Any other value
     * fails with INVALID_REQUIRED_ACKS.
     */
    acks: int16,
    timeoutMs: int32,
    topicData: array(
      struct({
        name: since('0-12', string),
        topicId: since('13+', uuid),
        partitionData: array(
          struct({
            index: int32,
            /** Exactly one batch in record format 2. */
            records,
          }),
        ),
      }),
    ),
  },
  response: {
    responses: array(
      struct({
        name: since('0-12', string),
        topicId: since('13+', uuid),
        partitionResponses: array(
          struct({
            index: int32,
            /**
             * Possible errors:
             * - NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID: refresh
             *   metadata
             * - CORRUPT_MESSAGE: checksum mismatch
             * - INVALID_RECORD, INVALID_TIMESTAMP, UNSUPPORTED_COMPRESSION_TYPE: see `recordErrors`
             *   and `errorMessage`
             * - MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE: split the batch
             * - NOT_ENOUGH_REPLICAS: nothing appended
             * - NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT: appended, but may still be
             *   lost
             * - OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH: stale sequence or epoch
             * - KAFKA_STORAGE_ERROR: the disk is full or has failed, or the replica is offline
             */
            errorCode: int16,
            /**
             * Offset of the first record (the original offset if the batch was a duplicate), or -1
             * on error.
             */
            baseOffset: int64,
            /** -1 unless the topic has message.timestamp.type=LogAppendTime. */
            logAppendTimeMs: int64,
            logStartOffset: since('5+', int64, -1),
            /** The records that caused the batch to be rejected (KIP-467). */
            recordErrors: since(
              '8+',
              array(
                struct({
                  /** Index within the batch, not an offset. */
                  batchIndex: int32,
                  batchIndexErrorMessage: nullable(string),
                }),
              ),
            ),
            errorMessage: since('8+', nullable(string)),
            /**
             * Set with NOT_LEADER_OR_FOLLOWER, so that the client can skip a Metadata request
             * (KIP-951).
             */
            currentLeader: tagged(
              0,
              '10+',
              struct({
                leaderId: withFallback(int32, -1),
                leaderEpoch: withFallback(int32, -1),
              }),
            ),
          }),
        ),
      }),
    ),
    throttleTimeMs,
    /** Addresses of the leaders named above. */
    nodeEndpoints: tagged(
      0,
      '10+',
      array(
        struct({
          nodeId: int32,
          host: string,
          port: int32,
          rack: nullable(string),
        }),
      ),
    ),
  },
})
