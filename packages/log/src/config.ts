/** What a topic's configuration means to its partition logs. −1 is "no limit" where a limit may be absent. */
export interface LogConfig {
  /** `segment.bytes`: a segment is rolled before it would grow past this. */
  readonly segmentBytes: number
  /** `segment.ms`: a segment is rolled this long after its first batch's timestamp. */
  readonly segmentMs: number
  /** `segment.jitter.ms`: up to this much is taken off `segmentMs`, differently for each segment. */
  readonly segmentJitterMs: number
  /** `index.interval.bytes`: log bytes between two index entries. */
  readonly indexIntervalBytes: number
  /** `segment.index.bytes`: a segment is rolled when an index would grow past this. */
  readonly segmentIndexBytes: number
  /** The value of `retention.ms`. With −1, records of any age are kept. */
  readonly retentionMs: number
  /** The value of `retention.bytes`. With −1, the log may have any size. */
  readonly retentionBytes: number
  /** The two halves of `cleanup.policy`. Both may be set, or neither. */
  readonly cleanupDelete: boolean
  readonly cleanupCompact: boolean
  /** `flush.messages`: offsets appended before `flushDue` says so; 1 is fsync before acknowledgement. */
  readonly flushMessages: number
  /** `flush.ms`: age of the oldest unflushed append at which `flushDue` says so. */
  readonly flushMs: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  /** `file.delete.delay.ms`: renamed files stay this long, so that reads under way can end. */
  readonly fileDeleteDelayMs: number
  /** `producer.id.expiration.ms`: idle producers are forgotten after this. */
  readonly producerIdExpirationMs: number
  /** `min.cleanable.dirty.ratio`: share of the log not yet compacted that makes a pass worth its reads. */
  readonly minCleanableDirtyRatio: number
  /** `delete.retention.ms`: how long a tombstone outlives the compaction that first met it. */
  readonly deleteRetentionMs: number
  /** `min.compaction.lag.ms`: younger records are not compacted. */
  readonly minCompactionLagMs: number
  /** `max.compaction.lag.ms`: an older record is compacted however little there is to gain. */
  readonly maxCompactionLagMs: number
}
