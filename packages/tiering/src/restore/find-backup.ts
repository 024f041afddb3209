/** Chooses the backup from which a compacted or internal partition is restored. */
import type { TopicId } from '@trimaran/common'
import {
  backupSizeBytes,
  chunksOf,
  isBackupKey,
  type PartitionBackup,
  partitionBackupsPrefix,
  readPartitionBackup,
} from '../backup/format.ts'
import { collect } from '../backup/promises.ts'
import { listKeys } from '../format/document.ts'
import {
  earlierUploadsMax,
  missingObject,
  orDamage,
  type PartitionSource,
  type PlanContext,
  type PlannedPartition,
  unusableSource,
} from './partition-source.ts'

interface CompleteBackup {
  readonly key: string
  readonly backup: PartitionBackup
  readonly error: null
}

interface IncompleteBackup {
  readonly key: string
  readonly backup: PartitionBackup | null
  readonly error: Error
}

/**
 * Yields a partition's backups, newest first. A missing chunk would block the whole restore, so it
 * must be found before that starts. Of a long list, it yields only the newest, and `oldestCount`
 * from the other end.
 */
export async function* readBackups(
  { store, verifyChunks }: PlanContext,
  prefix: string,
  oldestCount = 0,
): AsyncGenerator<CompleteBackup | IncompleteBackup> {
  const listed = await collect(listKeys(store, prefix))
  let keys = new Set(listed)
  const findMissing = (backup: PartitionBackup) =>
    chunksOf(backup).find(({ key }) => !keys.has(key))
  const chosen = listed
    .filter(isBackupKey)
    .filter((_, index, { length }) => index < oldestCount || index >= length - earlierUploadsMax)
  for (const key of chosen.toReversed()) {
    const backup = await orDamage(readPartitionBackup(store, key))
    if (backup instanceof Error) {
      yield { key, backup: null, error: backup }
      continue
    }
    // A listing of a running cluster's objects is not a snapshot.
    if (findMissing(backup)) keys = new Set(await collect(listKeys(store, prefix)))
    const missing = findMissing(backup)
    const error = missing ? missingObject(store, missing.key) : await verifyChunks(chunksOf(backup))
    yield error === null ? { key, backup, error: null } : { key, backup, error }
  }
}

export const planBackup = (
  partition: number,
  backupKey: string,
  backup: PartitionBackup,
): PlannedPartition => ({
  partition,
  startOffset: backup.startOffset,
  endOffset: chunksOf(backup).at(-1)?.endOffset ?? backup.startOffset,
  sizeBytes: backupSizeBytes(backup),
  uploadTimeMs: backup.writtenWallMs,
  backupKey,
  stableOffset: backup.nextOffset,
})

export async function findBackup(
  search: PlanContext,
  tierId: string,
  topicId: TopicId,
  partition: number,
): Promise<PartitionSource | null> {
  const prefix = partitionBackupsPrefix(tierId, topicId, partition)
  let damaged: PartitionSource | null = null
  let cause: string | null = null
  for await (const { key, backup, error } of readBackups(search, prefix)) {
    cause ??= error?.message ?? null
    if (backup === null) continue
    const isNewer = tierId === search.tierId && backup.metadataOffset > search.backup.metadataOffset
    // A metadata backup that is at least as new lacks the topic, so it was deleted with its chunks.
    if (!isNewer && !search.image.topicsById.has(topicId)) return null
    const { topicName, partitionCount, leaderEpoch } = backup
    const planned = planBackup(partition, key, backup)
    const source = { planned, topicName, partitionCount, leaderEpoch, isNewer }
    if (cause === null) return source
    const offer = `the previous backup, which ends at offset ${planned.endOffset}`
    if (error === null) return { ...source, problem: { cause, offer } }
    damaged ??= { ...source, problem: { cause, offer: null } }
  }
  return damaged ?? (cause === null ? null : unusableSource(partition, cause))
}
