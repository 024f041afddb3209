/**
 * A checkpoint relates group state to data without comparing clocks. A broker first notes the
 * positions of the group state partitions that it leads, and then asks for the high watermarks of
 * all restorable partitions. Whatever a consumer wrote before it committed below those positions is
 * therefore below those high watermarks.
 */
import type { LeaderEpoch, Offset, TopicId } from '@trimaran/common'
import { isMissingOrCorrupt, type ObjectStore } from '@trimaran/common/object-store'
import { decodeJson, encodeJson, listKeys, objectLocation, readObject } from '../format/document.ts'

/** A record follows this position if its offset is not lower, or its leader epoch is higher. */
export interface GroupPosition {
  readonly leaderEpoch: LeaderEpoch
  readonly offset: Offset
}

export const logStart: GroupPosition = { leaderEpoch: -1, offset: 0 }

export interface Checkpoint {
  readonly wallMs: number
  /** 0 in the checkpoint that a restore writes. */
  readonly metadataOffset: Offset
  /** By partition key. */
  readonly positions: Readonly<Record<string, GroupPosition>>
  readonly highWatermarks: Readonly<Record<TopicId, readonly Offset[]>>
}

/** Each broker overwrites one such object. */
export interface CheckpointFile {
  /** Oldest first. */
  readonly checkpoints: readonly Checkpoint[]
  /** The keys of partitions with a backup, which distinguish a lost backup from an empty log. */
  readonly backedUp: readonly string[]
}

/** Asks the partitions' leaders. The result is −1 for a partition whose leader is unavailable. */
export type FetchHighWatermarks = (
  partitions: readonly { readonly topicId: TopicId; readonly partition: number }[],
) => Promise<Offset[]>

export const checkpointsPrefix = (tierId: string): string => `${tierId}/backups/checkpoints/`

export const encodeCheckpoints = (file: CheckpointFile): Uint8Array =>
  encodeJson('checkpoints', file)

export const decodeCheckpoints = (bytes: Uint8Array, location: string): CheckpointFile =>
  decodeJson('checkpoints', bytes, location) as CheckpointFile

/** Returns the tier's intact files by key. */
export async function readCheckpointFiles(
  store: ObjectStore,
  tierId: string,
  onLoss: (error: Error) => void,
): Promise<Map<string, CheckpointFile>> {
  const files = new Map<string, CheckpointFile>()
  for await (const key of listKeys(store, checkpointsPrefix(tierId))) {
    try {
      files.set(key, decodeCheckpoints(await readObject(store, key), objectLocation(store, key)))
    } catch (error) {
      if (!isMissingOrCorrupt(error)) throw error
      onLoss(error)
    }
  }
  return files
}

/** Returns the newest position of each group state partition, by partition key. */
export function newestPositions(checkpoints: readonly Checkpoint[]) {
  const newest = new Map<string, { position: GroupPosition; checkpoint: Checkpoint }>()
  for (const checkpoint of checkpoints) {
    for (const [key, position] of Object.entries(checkpoint.positions)) {
      const { leaderEpoch, offset } = newest.get(key)?.position ?? logStart
      if ((position.leaderEpoch - leaderEpoch || position.offset - offset) >= 0)
        newest.set(key, { position, checkpoint })
    }
  }
  return newest
}

/** With 10,000 partitions, this many checkpoints take about 3 MB. */
const checkpointsMax = 32
/** Gives about half of the checkpoints to the last recovery point, where most restores end. */
const recentWeight = 16

/**
 * Adds a checkpoint. A full list drops the one that leaves the smallest gap relative to its age, so
 * that a partition whose uploads have been stuck for days still finds a checkpoint.
 */
export function appendCheckpoint(
  checkpoints: readonly Checkpoint[],
  newest: Checkpoint,
  recoveryPointMs: number,
): Checkpoint[] {
  const all = [...checkpoints, newest]
  if (all.length <= checkpointsMax) return all
  const costs = all.map((_, index) => {
    const [before, after] = [all[index - 1], all[index + 1]]
    if (before === undefined || after === undefined) return Infinity
    const ageMs = newest.wallMs - after.wallMs
    const scaleMs = ageMs < recoveryPointMs ? recoveryPointMs / recentWeight : ageMs
    return Math.abs(after.wallMs - before.wallMs) / scaleMs
  })
  return all.toSpliced(costs.indexOf(Math.min(...costs)), 1)
}
