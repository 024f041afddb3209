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
  uuid,
} from '../schema.ts'
import { acknowledgementBatches, currentLeader, nodeEndpoints } from './share-structs.ts'

/**
 * ShareAcknowledge acknowledges records that a share group member has acquired (KIP-932).
 *
 * Version history:
 * - v2: lock renewal (KIP-1222)
 */
export const shareAcknowledge = api({
  key: 79,
  name: 'ShareAcknowledge',
  versions: '1-2',
  flexible: '0+',
  request: {
    groupId: nullable(string),
    memberId: nullable(string),
    /** The next epoch of the session that ShareFetch has opened, or -1 to close it. */
    shareSessionEpoch: int32,
    /** True if any acknowledgement is of type renew. */
    isRenewAck: since('2+', boolean),
    topics: array(
      struct({
        topicId: uuid,
        partitions: array(struct({ partitionIndex: int32, acknowledgementBatches })),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH, INVALID_REQUEST,
     * UNSUPPORTED_VERSION, GROUP_AUTHORIZATION_FAILED.
     */
    errorCode: int16,
    errorMessage: nullable(string),
    acquisitionLockTimeoutMs: since('2+', int32),
    responses: array(
      struct({
        topicId: uuid,
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors:
             * - INVALID_RECORD_STATE: the member does not hold the lock
             * - INVALID_REQUEST, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID,
             *   UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED
             */
            errorCode: int16,
            errorMessage: nullable(string),
            currentLeader,
          }),
        ),
      }),
    ),
    nodeEndpoints,
  },
})
