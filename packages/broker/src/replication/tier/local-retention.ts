import { deleteSegmentsBelow, expiredEndOffset } from '@trimaran/log/tiering'
import { deletableOffset } from '@trimaran/metadata'
import type { Partition } from '../partition.ts'
import { findDivergence } from './remote-epochs.ts'

/**
 * Deletes the local segments that exceed local retention, but only those that the metadata shows as
 * uploaded or deleted (S5). A disk that is low on space keeps none of those.
 */
export async function applyLocalRetention(partition: Partition): Promise<void> {
  const { log, remote, config } = partition
  if (remote === null || config.tiering === undefined || !log.isOnDisk) return
  // A diverged log may be the last copy of its records. Its truncation will quarantine them.
  if (findDivergence(remote, log) !== null) return
  const { version } = log
  const endOffset = Math.min(deletableOffset(remote), partition.highWatermark)
  const expiredEnd = await expiredEndOffset(log, endOffset, {
    retentionMs: config.tiering.localRetentionMs,
    retentionBytes: log.room.isLow ? 0 : config.tiering.localRetentionBytes,
    ignoresFutureTimestamps: true,
  })
  // Disabling tiering discards the remote copy.
  const isStillSafe = (): boolean =>
    log.version === version &&
    partition.remote !== null &&
    deletableOffset(partition.remote) >= endOffset
  await deleteSegmentsBelow(log, expiredEnd ?? log.logStartOffset, isStillSafe)
}
