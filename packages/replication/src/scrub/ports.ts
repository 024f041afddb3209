import type { Clock, LogEvent, Offset, TopicId } from '@trimaran/common'
import type { LogDirectory, LogDirs } from '@trimaran/log'
import type { privateApis, ResponseOf } from '@trimaran/protocol'
import type { BulkReadScheduler } from '../throttling/bulk-read-scheduler.ts'
import type { HostedPartition, PartitionName } from '../types.ts'

export interface ScrubConfig {
  readonly isEnabled: boolean
  readonly initialDelayMs: number
  readonly intervalMs: number
  /** The limit for each log directory. */
  readonly bytesPerSecond: number
}

export type BucketCheck = Partial<ResponseOf<typeof privateApis.verifyReplica>>

export interface ScrubOptions {
  readonly config: ScrubConfig
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly logs: LogDirectory | LogDirs
  readonly isStalled: (logDirectory: string) => boolean
  readonly replicas: {
    partition(
      topicId: TopicId,
      partition: number,
    ): Pick<HostedPartition, 'isr' | 'highWatermark'> | undefined
    readonly tiering?: {
      readonly audits: { verify(name: PartitionName, fromOffset: Offset): Promise<BucketCheck> }
    } | null
    readonly bulkReads: Pick<BulkReadScheduler, 'acquire'>
    onHealthChange(listener: () => void): void
    incompleteReplicas(): readonly PartitionName[]
  }
}

/** What background passes and `trimaran verify` share. */
export interface ScrubContext extends ScrubOptions {
  readonly totals: { bytes: number; badRanges: number; badFiles: number }
  readonly directories: ScrubbedDirectory[]
  isStopped: boolean
}

export interface ScrubbedDirectory {
  readonly logs: LogDirectory
  readonly checkpoint: ScrubCheckpoint
}

/** A log directory's progress, which is stored as JSON. Times are Unix times, or −1 for never. */
interface ScrubCheckpoint {
  /** When the latest background pass started. A crash resets it, which makes a pass due. */
  startedAtMs: number
  /** When the last full pass or full `trimaran verify` ended. */
  completedAtMs: number
  /**
   * How long the node has run since `completedAtMs` became older than one interval, or in total if
   * no pass has completed. Downtime is excluded, because no pass can run then.
   */
  lateMs: number
  /** The partition key of the log at which an unfinished pass continues. Null between passes. */
  logKey: string | null
  offset: Offset
  /** The replicas that may still have bad records. */
  damaged: readonly PartitionName[]
}
