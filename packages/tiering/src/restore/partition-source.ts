/** What the lookups of a restore plan share. A tier is one cluster's key prefix in the bucket. */
import type { LeaderEpoch, Offset } from '@trimaran/common'
import {
  isMissingOrCorrupt,
  type ObjectStore,
  ObjectStoreError,
} from '@trimaran/common/object-store'
import type { RestoredPartition, RestoredTopic } from './report.ts'
import type { Image, RemoteLog } from '@trimaran/metadata'
import type { CheckpointFile, GroupPosition } from '../backup/checkpoints.ts'
import type { BackupChunk } from '../backup/format.ts'
import { objectLocation } from '../format/document.ts'
import type { SegmentEntry } from '../format/manifest.ts'
import type { RestoreSource } from './source.ts'

export interface PlanContext extends RestoreSource {
  readonly store: ObjectStore
  readonly image: Image
  readonly tierIds: readonly string[]
  readonly excluded: ReadonlySet<string>
  /** Each is `TOPIC:PARTITION`. */
  readonly excludedPartitions: ReadonlySet<string>
  readonly allowsIncomplete: boolean
  readonly checkpoints: CheckpointFile['checkpoints']
  /** The keys of the partitions that are known to have had a backup. */
  readonly backedUp: ReadonlySet<string>
  readonly verifyChunks: (chunks: readonly BackupChunk[]) => Promise<Error | null>
  /** False once the time for reading the indexes of segments without a chunk count is over. */
  readonly mayReadIndex: () => boolean
  readonly warnings: string[]
}

export interface PlannedPartition extends RestoredPartition {
  readonly remoteLog?: RemoteLog
  /** Set if `remoteLog` ends before its manifest does. */
  readonly isTruncated?: true
  readonly backupKey?: string
  /** Every transaction that starts below this offset is restored with its original outcome. */
  readonly stableOffset?: Offset
  /** For group state, the position after which progress is discarded. */
  readonly rewindTo?: GroupPosition
}

export interface PlannedTopic extends RestoredTopic {
  readonly leaderEpoch: LeaderEpoch
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: readonly PlannedPartition[]
}

/** The best manifest or backup that was found for one partition. */
export interface PartitionSource {
  readonly planned: PlannedPartition
  /** Empty if no readable object names the topic. */
  readonly topicName: string
  readonly partitionCount: number
  readonly leaderEpoch: LeaderEpoch
  /** True if the manifest or backup was written after the metadata backup. */
  readonly isNewer: boolean
  /**
   * Set if the newest upload is incomplete. `offer` describes `planned`, if that is usable.
   */
  readonly problem?: { readonly cause: string; readonly offer: string | null }
}

/** Limits the requests for a partition of which nothing is intact. */
export const earlierUploadsMax = 16

export const emptyPartition = (partition: number): PlannedPartition => ({
  partition,
  startOffset: 0,
  endOffset: 0,
  sizeBytes: 0,
  uploadTimeMs: null,
})

export const unusableSource = (partition: number, cause: string): PartitionSource => ({
  planned: emptyPartition(partition),
  topicName: '',
  partitionCount: partition + 1,
  leaderEpoch: 0,
  isNewer: false,
  problem: { cause, offer: null },
})

export const missingObject = (store: ObjectStore, key: string): ObjectStoreError =>
  new ObjectStoreError('missing', `The object ${objectLocation(store, key)} does not exist.`)

/** The key of an entry with `isLost` is a placeholder, so only its prefix helps an operator. */
export const lostSegment = (
  store: ObjectStore,
  { key, baseOffset, endOffset }: SegmentEntry,
): ObjectStoreError =>
  new ObjectStoreError(
    'missing',
    `The objects with offsets ${baseOffset} to ${endOffset - 1} were already missing from ` +
      `${objectLocation(store, key.slice(0, key.lastIndexOf('/') + 1))} when the manifest was rebuilt.`,
  )

/** Returns the error of a missing or corrupt object. An outage must never cause a fallback. */
export const orDamage = <T>(reading: Promise<T>): Promise<T | ObjectStoreError> =>
  reading.catch((error: unknown) => {
    if (isMissingOrCorrupt(error)) return error
    throw error
  })
