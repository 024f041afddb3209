/**
 * A checkpoint records what was read from a source partition. It is stored in a reserved group on
 * the target before the batches are appended, so it also covers appends that arrive late.
 */
import { splitIntoChunks } from '@trimaran/admin/request-round'
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { noEpoch } from '@trimaran/common'
import { mirrorGroupId } from '@trimaran/metadata'
import { byPartition, fetchGroupOffsets } from '../requests.ts'
import { commitMirrorOffsets } from '../target-state.ts'
import type { Route } from './routes.ts'
import type { OffsetRange, Stop } from './stops.ts'

export interface Checkpoint {
  /** Stored as the committed offset. The broker accepts each version once: a compare-and-set. */
  readonly version: number
  /** The end of the batches that were read, or null before the first fetch. */
  readonly readEndOffset: number | null
  /** The source's leader epoch of the batch before `readEndOffset`. */
  readonly epoch: number
  /** The acknowledged log end of the target. It is lower later only if the target loses data. */
  readonly targetEndOffset: number
  /** Sorted ranges with nothing to copy, such as markers, which the target's log cannot show. */
  readonly skipped: readonly OffsetRange[]
  /** How many offsets the source has deleted before they were copied, including markers. */
  readonly missedOffsets: number
  /**
   * The source's log start when the copy began, or when the user last accepted a gap. A group below
   * it had already lost its position then.
   */
  readonly waivedOffset: number
  /** The source's last stable offset at a time. Later tombstones had not begun to expire then. */
  readonly milestone: { readonly offset: number; readonly atMs: number } | null
  /** No missing tombstone began to expire before this time. Null if the user accepted the risk. */
  readonly completeAtMs: number | null
  /** The lowest `delete.retention.ms` since `completeAtMs`, or null without compaction. */
  readonly deleteRetentionMs: number | null
  /** `offset` is the position at which the copy stopped. */
  readonly stop: (Stop & { readonly offset: number }) | null
}

export const emptyCheckpoint: Checkpoint = {
  version: 0,
  readEndOffset: null,
  epoch: noEpoch,
  targetEndOffset: 0,
  skipped: [],
  missedOffsets: 0,
  waivedOffset: 0,
  milestone: null,
  completeAtMs: null,
  deleteRetentionMs: null,
  stop: null,
}

/** Returns the source offset from which a target log with this end continues. */
export const resumeOffset = ({ skipped }: Checkpoint, targetEndOffset: number): number =>
  skipped.reduce(
    (offset, [start, end]) => (start <= offset ? Math.max(offset, end) : offset),
    targetEndOffset,
  )

/** Two are needed, unless appends fail repeatedly. A forgotten range is fetched again. */
const skippedRangesMax = 8

/** Adds a range, merges adjacent ones, and drops those that the target's log has passed. */
export function addSkipped(
  { skipped }: Checkpoint,
  added: OffsetRange,
  targetEndOffset: number,
): OffsetRange[] {
  const merged: [number, number][] = []
  for (const [start, end] of [...skipped, added].toSorted((a, b) => a[0] - b[0])) {
    if (end <= Math.max(start, targetEndOffset)) continue
    const last = merged.at(-1)
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end)
    else merged.push([start, end])
  }
  return merged.slice(0, skippedRangesMax)
}

function decodeCheckpoint(text: string): Checkpoint {
  try {
    return { ...emptyCheckpoint, ...(JSON.parse(text) as Partial<Checkpoint>) }
  } catch {
    // A partition that has records but no readable checkpoint is reported as stopped.
    return emptyCheckpoint
  }
}

/** Returns the checkpoints in the order of `partitions`. */
export async function readCheckpoints(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
) {
  const offsets = await fetchGroupOffsets({ client, side: 'target' }, mirrorGroupId, partitions)
  const stored = byPartition(offsets)
  return partitions.map((each): Checkpoint => {
    const { metadata, offset: version = 0 } = stored.get(toPartitionName(each)) ?? {}
    return { ...decodeCheckpoint(metadata || '{}'), version }
  })
}

/** A commit must fit into a batch of 1 MiB, and a checkpoint with a stop can take 2 kB. */
const checkpointsPerCommitMax = 400

/**
 * Each checkpoint must have the version after the one that it was derived from.
 * @throws MirrorConflictError if another command was first
 */
export async function writeCheckpoints(
  target: ClusterClient,
  updates: readonly { readonly route: Route; readonly checkpoint: Checkpoint }[],
): Promise<void> {
  for (const chunk of splitIntoChunks(updates, checkpointsPerCommitMax)) {
    const offsets = chunk.map(({ route, checkpoint: { version, ...checkpoint } }) => ({
      ...route,
      offset: version,
      metadata: JSON.stringify(checkpoint),
    }))
    const byMirror = Map.groupBy(offsets, each => each.mirror)
    const topics = Array.from(byMirror, ([mirror, partitions]) => ({ ...mirror, partitions }))
    await commitMirrorOffsets(target, mirrorGroupId, topics)
  }
}
