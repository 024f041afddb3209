/**
 * A generation of a partition's backups begins with a full copy or a new log start offset. It may
 * lack the group commits that later ones had replaced by then, so a restore that rewinds groups
 * further needs an earlier generation. Otherwise they would restart at the log start offsets.
 */
import type { GroupPosition } from './checkpoints.ts'
import type { PartitionBackup } from './format.ts'

export interface StoredBackup {
  readonly key: string
  readonly backup: PartitionBackup
}

/**
 * The earlier generations that the pruner keeps: the one that a restore needs now, and the next.
 * Without the second, uploads that always lag would never release the first.
 */
export const keptGenerationsMax = 2

export const isSameGeneration = (a: PartitionBackup, b: PartitionBackup): boolean =>
  a.fullCopyWallMs === b.fullCopyWallMs && a.startOffset === b.startOffset

export const hasRecordsAfter = (backup: PartitionBackup, position: GroupPosition): boolean =>
  backup.nextOffset > position.offset ||
  backup.lastEpoch > position.leaderEpoch ||
  backup.tail !== undefined

function mayLackCommitsAt(backup: PartitionBackup, position: GroupPosition): boolean {
  const { completeFrom } = backup
  if (completeFrom === undefined) return hasRecordsAfter(backup, position)
  return completeFrom.offset > position.offset || completeFrom.leaderEpoch > position.leaderEpoch
}

/**
 * Returns the last backup of each generation before the newest, down to the one that has the
 * commits at `position`. Both `backups` and the result are ordered newest first.
 */
export async function findEarlierGenerations(
  newest: StoredBackup,
  backups: AsyncIterable<StoredBackup>,
  position: GroupPosition,
): Promise<StoredBackup[]> {
  const generations: StoredBackup[] = []
  let later = newest.backup
  if (!mayLackCommitsAt(later, position)) return generations
  for await (const earlier of backups) {
    if (earlier.key >= newest.key) continue
    if (!isSameGeneration(earlier.backup, later)) generations.push(earlier)
    later = earlier.backup
    if (!mayLackCommitsAt(later, position)) break
  }
  return generations
}
