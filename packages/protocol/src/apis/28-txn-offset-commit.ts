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
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * TxnOffsetCommit stores offsets of a group that take effect when a transaction commits.
 *
 * Version history:
 * - v2: leader epoch (KIP-320)
 * - v3: flexible, names the member (KIP-447)
 * - v4: TRANSACTION_ABORTABLE
 * - v5: needs no AddOffsetsToTxn before it (KIP-890)
 * - v6: topic IDs, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319)
 */
export const txnOffsetCommit = api({
  key: 28,
  name: 'TxnOffsetCommit',
  versions: '0-6',
  flexible: '3+',
  request: {
    transactionalId: string,
    groupId: string,
    producerId: int64,
    producerEpoch: int16,
    generationId: since('3+', int32, -1),
    memberId: since('3+', string),
    groupInstanceId: since('3+', nullable(string)),
    topics: array(
      struct({
        name: since('0-5', string),
        topicId: since('6+', uuid),
        partitions: array(
          struct({
            partitionIndex: int32,
            committedOffset: int64,
            committedLeaderEpoch: since('2+', int32, -1),
            committedMetadata: nullable(string),
          }),
        ),
      }),
    ),
  },
  response: {
    throttleTimeMs,
    topics: array(
      struct({
        name: since('0-5', string),
        topicId: since('6+', uuid),
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors:
             * - INVALID_TXN_STATE, TRANSACTION_ABORTABLE: the group was not added to the
             *   transaction
             * - any error of OffsetCommit, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING
             */
            errorCode: int16,
          }),
        ),
      }),
    ),
  },
})
