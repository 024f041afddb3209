/**
 * Gives backups and restores access to the broker's replicas. Backups copy compacted topics and
 * group state to the object store, so that `trimaran restore` can rebuild a cluster from it.
 */
import { Backups } from '@trimaran/tiering/backup/backups'
import { needsBackup, type StaticConfig } from '@trimaran/tiering/backup/format'
import type { BackupSource } from '@trimaran/tiering/backup/partition-writer'
import type { TierContext } from '@trimaran/tiering/context'
import type { Ownership } from '@trimaran/tiering/ownership/ownership'
import { Restores } from '@trimaran/tiering/restore/restores'
import type { PartitionTable } from '../partition-table.ts'
import type { Partition } from '../partition.ts'
import type { TierOptions } from '../types.ts'

const staticConfigOf = (options: TierOptions): StaticConfig => ({
  properties: options.properties,
  hasAuthorizer: options.hasAuthorizer,
  credentials: options.configuredCredentials,
})

function* backupSources(table: PartitionTable): Generator<BackupSource> {
  for (const partition of table) {
    const { leading, log } = partition
    if (leading === null || !needsBackup(log.topicName, log.config.cleanupCompact)) continue
    // A leader that is about to hand over (`servingMode`) lacks old records that another replica
    // has, and a new leader does not know what is committed until its high watermark reaches its
    // own epoch.
    const isComplete = (): boolean =>
      partition.servingMode === 'full' && partition.highWatermark >= leading.epochStartOffset
    yield {
      log,
      leaderEpoch: leading.leaderEpoch,
      isLeader: () => partition.leading === leading,
      stableOffset: () => (isComplete() ? partition.lastStableOffset : null),
      highWatermark: () => partition.highWatermark,
    }
  }
}

export const createBackups = (
  context: TierContext,
  options: TierOptions,
  table: PartitionTable,
  ownership: Ownership,
): Backups =>
  new Backups(context, {
    ownership,
    staticConfig: staticConfigOf(options),
    sources: () => backupSources(table),
    fetchHighWatermarks: options.fetchHighWatermarks,
  })

export const createRestores = (
  context: TierContext,
  options: TierOptions,
  table: PartitionTable,
  refetch: (partition: Partition) => void,
): Restores =>
  new Restores(context, staticConfigOf(options), (topicId, index) => {
    const partition = table.get(topicId, index)
    if (partition === undefined) return null
    const { log } = partition
    return {
      log,
      isIdle: () =>
        table.image.tier?.state === 'restoring' &&
        !context.isStopped() &&
        !partition.leading &&
        !partition.failure &&
        !log.isClosed,
      markCommitted() {
        partition.raiseHighWatermark(log.logEndOffset)
        refetch(partition)
      },
    }
  })
