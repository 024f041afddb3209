import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * VerifyReplica, a private API, checks the files of one replica. The node keeps no state between
 * requests: a check returns after a fraction of a second, and the client continues from there.
 */
export const verifyReplica = api({
  key: 32_004,
  name: 'VerifyReplica',
  versions: '0',
  flexible: '0+',
  request: {
    /**
     * `describe` returns only the state and offsets. `check` also reads [fromOffset, toOffset).
     * `recordPass` names no replica, and records that all replicas of the node have been checked.
     * `checkBucket` makes a leader read its remote log or backup, or with the zero topic ID, the
     * metadata backup. Its state is `absent` if there is none, and `nextOffset` is −1 at the end.
     */
    operation: string,
    topicId: uuid,
    partition: int32,
    fromOffset: int64,
    toOffset: int64,
    /** At most 65 ascending offsets. Each adjacent pair delimits a range to compute a digest of. */
    boundaries: array(int64),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    /**
     * `online`, or `damaged` if the node already knows of a fault. No other field is set if it is
     * `offline`, `diskStalled` or `failed`.
     */
    state: string,
    /** The error, if the state is `failed`. */
    message: string,
    isr: array(int32),
    /** The start of the local log, without tiered storage. */
    startOffset: int64,
    endOffset: int64,
    highWatermark: int64,
    isCompacted: boolean,
    /** Compaction may have removed records below this offset, under an earlier cleanup policy. */
    compactedEndOffset: int64,
    /** Where to continue the check. */
    nextOffset: int64,
    checkedBytes: int64,
    badRanges: array(struct({ fromOffset: int64, toOffset: int64, message: string })),
    badFiles: array(struct({ path: string, isRepaired: boolean })),
    /** Sums of batch hashes modulo 2³², so the digests of consecutive checks add up. */
    digests: array(int32),
  },
})
