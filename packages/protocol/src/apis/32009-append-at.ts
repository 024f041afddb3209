import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  nullable,
  records,
  string,
  struct,
  uuid,
} from '../schema.ts'

/**
 * AppendAt, a private API, appends batches to a mirror at the offsets in their headers, with
 * acks=all. For each partition it appends, pads, and then advances the log start offset.
 */
export const appendAt = api({
  key: 32_009,
  name: 'AppendAt',
  versions: '0',
  flexible: '0+',
  request: {
    timeoutMs: int32,
    partitions: array(
      struct({
        topicId: uuid,
        partition: int32,
        /** With −1, the request only reads the partition's state, in any mirror state. */
        expectedEndOffset: int64,
        records,
        /** Advances the log end offset to this offset if it is lower. −1 for none. */
        padToOffset: int64,
        /** Advances the log start offset, at most to the new log end offset. −1 for none. */
        logStartOffset: int64,
      }),
    ),
  },
  response: {
    /** In request order. */
    partitions: array(
      struct({
        /**
         * Besides the errors of Produce:
         * - OUT_OF_ORDER_SEQUENCE_NUMBER: the log does not end at `expectedEndOffset`
         * - POLICY_VIOLATION: the topic's state is not `mirroring`
         * - OFFSET_OUT_OF_RANGE: `logStartOffset` is beyond the new log end offset
         */
        errorCode: int16,
        errorMessage: nullable(string),
        /** The offsets at the time of the response, or −1 if this broker is not the leader. */
        logStartOffset: int64,
        logEndOffset: int64,
        highWatermark: int64,
        lastStableOffset: int64,
        /** The revision of the mirror state that the leader enforces. */
        revision: int32,
        /** The whole log is committed, and no in-sync replica has records beyond it. */
        isFullyReplicated: boolean,
      }),
    ),
  },
})
