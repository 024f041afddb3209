import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  int8,
  nullable,
  records,
  since,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'
import { acknowledgementBatches, currentLeader, nodeEndpoints } from './share-structs.ts'

/**
 * ShareFetch acknowledges records for a member of a share group, and then acquires more (KIP-932).
 *
 * Version history:
 * - v2: a strict limit of records (KIP-1206), renewal of locks (KIP-1222)
 */
export const shareFetch = api({
  key: 78,
  name: 'ShareFetch',
  versions: '1-2',
  flexible: '0+',
  request: {
    groupId: nullable(string),
    memberId: nullable(string),
    /** Epoch 0 opens a session, and -1 closes it. In between it grows by one with each request. */
    shareSessionEpoch: int32,
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: int32,
    maxRecords: int32,
    /** How many records the client would like in one range of `acquiredRecords`. */
    batchSize: int32,
    /** 0 = whole batches, even beyond `maxRecords`, 1 = no more than `maxRecords`. */
    shareAcquireMode: since('2+', int8),
    /** The request renews locks, and acquires nothing. */
    isRenewAck: since('2+', boolean),
    /** The partitions that enter the session, and those with acknowledgements. */
    topics: array(
      struct({
        topicId: uuid,
        partitions: array(struct({ partitionIndex: int32, acknowledgementBatches })),
      }),
    ),
    forgottenTopicsData: array(struct({ topicId: uuid, partitions: array(int32) })),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors:
     * - SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH: open a new session
     * - SHARE_SESSION_LIMIT_REACHED, INVALID_REQUEST, UNSUPPORTED_VERSION,
     *   GROUP_AUTHORIZATION_FAILED
     */
    errorCode: int16,
    errorMessage: nullable(string),
    acquisitionLockTimeoutMs: int32,
    responses: array(
      struct({
        topicId: uuid,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors: NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_TOPIC_ID,
             * UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED.
             */
            errorCode: int16,
            errorMessage: nullable(string),
            /** Same errors as a partition in ShareAcknowledge. */
            acknowledgeErrorCode: int16,
            acknowledgeErrorMessage: nullable(string),
            currentLeader,
            /**
             * Complete batches, as they are stored. The field was nullable only in version 0, which
             * Kafka has removed.
             */
            records: nullable(records, '0'),
            /** The offsets in `records` that the member has acquired. It skips the others. */
            acquiredRecords: array(
              struct({ firstOffset: int64, lastOffset: int64, deliveryCount: int16 }),
            ),
          }),
        ),
      }),
    ),
    nodeEndpoints,
  },
})
