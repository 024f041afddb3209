import type { Clock, LeaderEpoch, LogEvent, Offset, TopicId } from '@trimaran/common'
import type { CoordinatorLog } from '../shard/coordinator-log.ts'

/** Comments give the config key, without the `share.coordinator.` prefix, and its default. */
export interface ShareStateConfig {
  /** snapshot.update.records.per.snapshot (500) */
  readonly updatesPerSnapshot: number
  /** state.topic.prune.interval.ms (300000) */
  readonly pruneIntervalMs: number
  /** write.timeout.ms (5000) */
  readonly writeTimeoutMs: number
  /** load.buffer.size (5242880) */
  readonly loadBufferBytes: number
}

/**
 * Updates are deltas, so this log cannot be compacted. The coordinator advances its start offset
 * instead.
 */
export interface ShareStateLog extends CoordinatorLog {
  /**
   * Deletes the records below the offset. Nothing happens if this broker does not lead in that
   * epoch. Never rejects.
   */
  deleteBefore(partition: number, leaderEpoch: LeaderEpoch, offset: Offset): Promise<void>
}

/** Lookups in this broker's current metadata. */
export interface ShareStateMetadata {
  /** The number of partitions of `__share_group_state`. */
  statePartitionCount(): number
  /** Returns 0 for an unknown topic. */
  partitionCountOf(topicId: TopicId): number
  /** The leader epoch of the group's partition of `__consumer_offsets`. */
  coordinatorEpochOf(groupId: string): LeaderEpoch
}

export interface ShareCoordinatorOptions {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly config: ShareStateConfig
  readonly log: ShareStateLog
  readonly metadata: ShareStateMetadata
}
