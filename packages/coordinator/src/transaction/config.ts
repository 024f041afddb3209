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

/**
 * How long a request waits for the markers of the transaction before it. They usually take one round of replication.
 * After this time the client gets CONCURRENT_TRANSACTIONS and asks again.
 */
export const completionWaitMs = 100

/**
 * When all markers are in, the record that completes the transaction waits this long for the producer's next request,
 * so that both share one round of replication. No client waits for that record alone.
 */
export const completionLingerMs = 5

/** A transaction whose markers are still due after this time is logged, and again each time that it has passed. */
export const slowCompletionMs = 30_000

/** How long a request waits for the log. Clients give a request 30 s, so they have time to ask again. */
export const writeTimeoutMs = 5000

/** The pause before the coordinator repeats a step of its own that has failed. */
export const retryPauseMs = 500

/**
 * Bounds the partitions of one transaction by their size in its record: 32,000 partitions of one topic, or 500 topics
 * with the longest names. With two keys of 32 KiB, a write then fits into one batch of the shard (256 KiB). Without a
 * bound, the log could accept a transaction and refuse the record that ends it.
 */
export const partitionsBytesMax = 128 << 10

/** Bounds the unanswered requests of one partition. Each takes about 1 kB, which makes 10 MB. */
export const unansweredRequestsMax = 10_000

/**
 * Bounds the memory of all transactional ids of the cluster: about two million ids of 30 characters. Each partition of
 * `__transaction_state` has an equal share, and takes no new id while that is used up.
 */
export const idsBytesMax = 512 << 20

/** One partition has at most this many tombstones of expired ids on their way into the log (KAFKA-13099). */
export const expiringIdsMax = 1000

/** Bounds the listings that are under way. Each holds its result, and takes a millisecond of every turn of the node. */
export const listingsMax = 8
