import { deleteSegmentsBelow, expiredEndOffset } from '@trimaran/log/tiering'
import { deletableOffset } from '@trimaran/metadata'
import type { Partition } from '../partition.ts'
import { findDivergence } from './remote-epochs.ts'

/**
 * Deletes the local segments that exceed local retention, but only those that the metadata shows as
 * uploaded or as below the log start offset. If the disk is low on space, all such segments are
 * deleted, regardless of local retention.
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
    retentionBytes: log.diskCapacity.isLow ? 0 : config.tiering.localRetentionBytes,
    ignoresFutureTimestamps: true,
  })
  // Recheck before each deletion: the log may have been truncated meanwhile, or tiering may have
  // been disabled, which discards the remote copy.
  const isStillSafe = (): boolean =>
    log.version === version &&
    partition.remote !== null &&
    deletableOffset(partition.remote) >= endOffset
  await deleteSegmentsBelow(log, expiredEnd ?? log.logStartOffset, isStillSafe)
}
