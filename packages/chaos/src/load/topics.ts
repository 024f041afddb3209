/** The topics that the workload of a chaos run writes to, and their configs. */

export interface LoadTopic {
  readonly name: string
  readonly partitions: number
  readonly configs: Readonly<Record<string, string>>
  /**
   * Null if the topic is not compacted. In a compacted topic, the records share a few keys, and
   * some are tombstones.
   */
  readonly compaction: Compaction | null
  readonly isTiered?: boolean
}

export interface Compaction {
  /** Older records may be deleted by retention. Null means that only compaction removes records. */
  readonly retentionMs: number | null
}

type Settings = Readonly<Record<string, string>>

/** The maximum partition count of every topic except the first. */
const partitionsMax = 2
/** The number of additional uncompacted topics, which use `smallSegments`. */
const rolledTopics = 3
const retentionMs = 20_000
/** How far the clocks of brokers and clients may differ. */
const clockSkewMsMax = 5000

/**
 * Rolls segments frequently, by size and by age, so that compaction and retention always have work.
 */
const smallSegments: Settings = { 'segment.bytes': String(1024 * 1024), 'segment.ms': '1000' }
const compaction: Settings = {
  ...smallSegments,
  'min.cleanable.dirty.ratio': '0.01',
  // Long enough for a consumer to read the whole log, so that it sees the tombstone of every value
  // it has read.
  'delete.retention.ms': '20000',
  'file.delete.delay.ms': '500',
}

/** Makes the log cleaner and retention run almost continuously in a temporary cluster. */
export const logCleanerSettings: Settings = {
  'log.cleaner.backoff.ms': '200',
  'log.retention.check.interval.ms': '1000',
  'log.segment.delete.delay.ms': '500',
}

const plainTopic = (name: string, partitions: number, configs: Settings): LoadTopic => ({
  name,
  partitions,
  configs,
  compaction: null,
})

export const singleTopic: typeof topicsWithCompaction = (name, partitions, configs) => [
  plainTopic(name, partitions, configs),
]

/**
 * Returns the main topic and five smaller ones. Two of the six are compacted: one with
 * `cleanup.policy=compact` and one with `compact,delete`.
 */
export function topicsWithCompaction(
  name: string,
  partitions: number,
  configs: Settings,
): readonly LoadTopic[] {
  const partitionCount = Math.min(partitionsMax, partitions)
  const rolled = Array.from({ length: rolledTopics }, (_, index) =>
    plainTopic(`${name}-rolled-${index + 1}`, partitionCount, { ...smallSegments, ...configs }),
  )
  const compacted: LoadTopic = {
    name: `${name}-compacted`,
    partitions: partitionCount,
    configs: { 'cleanup.policy': 'compact', ...compaction, ...configs },
    compaction: { retentionMs: null },
  }
  const expiring: LoadTopic = {
    name: `${name}-compacted-deleted`,
    partitions: partitionCount,
    configs: {
      'cleanup.policy': 'compact,delete',
      'retention.ms': String(retentionMs),
      ...compaction,
      ...configs,
    },
    compaction: { retentionMs: retentionMs - clockSkewMsMax },
  }
  return [plainTopic(name, partitions, configs), ...rolled, compacted, expiring]
}
