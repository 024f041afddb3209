/** The broker's configuration for transactions. Each value names its key, with the default. */
export interface TransactionConfig {
  /** transaction.state.log.num.partitions: the count that the topic was created with, which places every id. */
  readonly statePartitionCount: () => number
  /** The finalized level of the feature `transaction.version` (2). The coordinator's own aborts follow it. */
  readonly transactionVersion: number
  /** test.transaction.first.epoch (0): the epoch of a transactional id that is new. */
  readonly firstEpoch: number
  /** transaction.max.timeout.ms (900000) */
  readonly maxTimeoutMs: number
  /** transaction.abort.timed.out.transaction.cleanup.interval.ms (10000) */
  readonly timeoutCheckIntervalMs: number
  /** transactional.id.expiration.ms (604800000) */
  readonly idExpirationMs: number
  /** transaction.remove.expired.transaction.cleanup.interval.ms (3600000) */
  readonly expirationCheckIntervalMs: number
  /** transaction.state.log.load.buffer.size (5242880): bytes replayed in one go. */
  readonly loadBufferBytes: number
}
