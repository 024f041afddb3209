/**
 * Tiered storage as one broker reports it in DescribeNode and on `/status`. Enumerations are plain
 * strings, because a later release may add values.
 */

/** The state of tiered storage on one broker. */
export interface TierStatus {
  /**
   * The id of this cluster's tier: the set of objects in the bucket that the cluster owns. Null
   * until the controller has created it.
   */
  readonly tierId: string | null
  /**
   * `creating`, `active`, `restoring` (from a backup) or `adopting`. A cluster is `adopting` after
   * a quorum recovery, while it rebuilds its tiered storage metadata from the bucket.
   */
  readonly state: string
  /**
   * The tiers of earlier clusters that this one still reads from after a restore, a quorum recovery
   * or `trimaran tier fork`. The cluster deletes none of their objects until an operator makes it
   * their owner with `trimaran tier take-over`, which sets `isTakenOver`.
   */
  readonly inherited: readonly { readonly id: string; readonly isTakenOver: boolean }[]
  /** The bucket and prefix. Null without DESCRIBE_CONFIGS on the cluster. */
  readonly location: string | null
  /** The recovery point objective (RPO), from `remote.log.recovery.point.ms`. */
  readonly recoveryPointTargetMs: number
  /**
   * The bytes that this broker's leaders have yet to upload, and the age of the oldest. Topics with
   * `remote.log.copy.disable` are not counted, and those with a copy lag only after it has passed.
   */
  readonly pendingBytes: number
  readonly pendingAgeMs: number
  /**
   * What delays the oldest pending record, other than a failure: `openTransaction`, `copyQuota` or
   * null.
   */
  readonly delayedBy: string | null
  /** The age of the oldest change that this broker has yet to back up. */
  readonly backupAgeMs: number
  /** True if changes may be older than these ages, as between a restart and the next upload. */
  readonly isRecoveryPointUnknown?: boolean
  readonly failures: readonly TierFailure[]
}

/** The current failures of one operation of tiered storage that have the same reason. */
export interface TierFailure {
  /**
   * `upload`, `read`, `bootstrap`, `retention`, `delete`, `ownership`, `backup`, `prune`,
   * `restore`, `confirm`, `audit` or `integrity`
   */
  readonly operation: string
  /**
   * `unavailable`, `timeout`, `throttled`, `denied`, `misconfigured`, `missing`, `corrupt`,
   * `notOwner`, `copied`, `controller`, `localLog` or `incompleteLog`
   */
  readonly reason: string
  /** False while a retry may still succeed. */
  readonly isPersistent: boolean
  readonly sinceMs: number
  /** 0 for work that covers the whole cluster. */
  readonly partitionCount: number
  /**
   * One of the partitions, and its error. The texts are null if the caller is not authorized to
   * see them.
   */
  readonly topic: string | null
  readonly partition: number
  readonly message: string | null
}

/** The state of one replica of a tiered partition. */
export interface TieredReplicaStatus {
  readonly remoteBytes: number
  readonly remoteSegments: number
  /** The offset after the last uploaded record. */
  readonly tieredEndOffset: number
  readonly localStartOffset: number
  /** True if the topic's configs disable or delay uploads. */
  readonly isExemptFromRecoveryPoint?: boolean
  /** The bytes that are not uploaded yet, and the age of the oldest. */
  readonly pendingBytes: number
  readonly pendingAgeMs: number
}
