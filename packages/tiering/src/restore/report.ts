/** What `trimaran restore` finds in the bucket. Brokers send it as JSON. */
export interface RestoreReport {
  readonly location: string
  /** The key prefix in the bucket under which the source cluster wrote its objects. */
  readonly sourceTierId: string
  readonly sourceClusterId: string
  /** When the metadata were backed up. */
  readonly metadataTimeMs: number
  readonly aclCount: number
  readonly userCount: number
  /**
   * Set if the newest group offsets are not restored: the time of the oldest ones that are, or null
   * if some groups restart at the log start offsets.
   */
  readonly groupOffsetsTimeMs?: number | null
  /** Each `TOPIC:PARTITION` whose uploads are so far behind that it forces that rewind. */
  readonly rewindingPartitions?: readonly string[]
  /** Set if groups cannot be rewound, because an earlier release wrote their backups. */
  readonly mayGroupsSkipInput?: true
  readonly topics: readonly RestoredTopic[]
  readonly warnings: readonly string[]
  /** The reasons why this cluster cannot restore the backup; empty if it can. */
  readonly blockers: readonly string[]
}

export interface RestoredTopic {
  readonly id: string
  readonly name: string
  readonly replicationFactor: number
  /**
   * What the restore does with the records. `tiered`: they stay in the bucket and are read from
   * there. `backup`: they are downloaded. `excluded` and `none`: they are not restored.
   */
  readonly coverage: 'tiered' | 'backup' | 'excluded' | 'none'
  readonly partitions: readonly RestoredPartition[]
}

export interface RestoredPartition {
  readonly partition: number
  readonly startOffset: number
  /**
   * The end offset of the restored records. Transaction markers are appended after it for the
   * transactions that are still open at this offset.
   */
  readonly endOffset: number
  readonly sizeBytes: number
  /** Null if nothing was uploaded. */
  readonly uploadTimeMs: number | null
  /** Committed transactions that the restore aborts, because their end was not uploaded. */
  readonly abortedTransactions?: readonly {
    readonly producerId: number
    readonly firstOffset: number
  }[]
  /** Set if `--exclude-partition` names it. */
  readonly isExcluded?: true
}

/** One broker's view of a restore. */
export interface RestoreProgress {
  readonly state: 'new' | 'restoring' | 'restored'
  readonly loadedBytes: number
  readonly totalBytes: number
  /** Why the restore does not advance. The broker keeps retrying. */
  readonly problem: string | null
}
