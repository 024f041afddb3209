/** `tombstones` retains tombstones and transaction markers, and `all` stops compaction. */
export type CompactionHold = 'tombstones' | 'all'

/** The topic configs that apply to a partition log. For optional limits, −1 means unlimited. */
export interface LogConfig {
  /** `segment.bytes`: a segment is rolled before it would grow past this. */
  readonly segmentBytes: number
  /** `segment.ms`: a segment is rolled this long after its first batch's timestamp. */
  readonly segmentMs: number
  /** `segment.jitter.ms`: maximum jitter subtracted from `segmentMs`, chosen per segment. */
  readonly segmentJitterMs: number
  /** `index.interval.bytes`: log bytes between two index entries. */
  readonly indexIntervalBytes: number
  /** `segment.index.bytes`: a segment is rolled when an index would grow past this. */
  readonly segmentIndexBytes: number
  /** `retention.ms`, or −1 for no time limit. */
  readonly retentionMs: number
  /** `retention.bytes`, or −1 for no size limit. */
  readonly retentionBytes: number
  /** The `delete` and `compact` values of `cleanup.policy`. Both may be set, or neither. */
  readonly cleanupDelete: boolean
  readonly cleanupCompact: boolean
  /** What compaction must not remove for now. */
  readonly compactionHold?: CompactionHold
  /**
   * `flush.messages`: number of unflushed offsets at which `isFlushRequired` becomes true. 1 means
   * fsync before each acknowledgement.
   */
  readonly flushMessages: number
  /** `flush.ms`: age of the oldest unflushed append at which `isFlushRequired` becomes true. */
  readonly flushMs: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  /**
   * `file.delete.delay.ms`: how long deleted segment files are kept, so that in-flight reads can
   * finish.
   */
  readonly fileDeleteDelayMs: number
  /** `producer.id.expiration.ms`: how long the state of an idle producer is kept. */
  readonly producerIdExpirationMs: number
  /** `min.cleanable.dirty.ratio`: the uncompacted fraction of the log that triggers compaction. */
  readonly minCleanableDirtyRatio: number
  /** `delete.retention.ms`: how long a tombstone is retained after it is first compacted. */
  readonly deleteRetentionMs: number
  /** `min.compaction.lag.ms`: younger records are not compacted. */
  readonly minCompactionLagMs: number
  /** `max.compaction.lag.ms`: an older record triggers compaction regardless of the dirty ratio. */
  readonly maxCompactionLagMs: number
}
