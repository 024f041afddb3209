import type { LogContext } from '../directory/context.ts'
import { renameForRemoval } from '../directory/directory-entries.ts'
import { segmentFilePath } from '../directory/file-names.ts'
import { Flusher } from '../flusher.ts'
import type { LogState } from '../log-state.ts'
import { PooledFile } from '../segment/file-pool.ts'

/**
 * The last step of a move between log directories. Gives the complete copy the partition's
 * directory name, and makes the open log use it. Reads in flight restart on the copy. A disk error
 * can occur only before the log has changed.
 */
export function relocate(state: LogState, target: LogContext, copyPath: string): void {
  const { segments, log, epochs, logEndOffset, flusher } = state
  const path = target.directoryNames.pathOf(log)
  if (target.disk.exists(path)) renameForRemoval(target, path, log, 'replaced')
  target.disk.rename(copyPath, path)
  target.disk.queueDirectorySync(target.directory)

  flusher.abandon()
  state.tailCache?.clear()
  state.tailCache = null
  state.context = target
  segments.relocate(target)
  for (const segment of segments.all) {
    const { sizeBytes, truncationCount } = segment.file
    const filePath = segmentFilePath(path, segment.baseOffset, 'log')
    segment.file = PooledFile.openExisting(target.files, target.disk, filePath, sizeBytes)
    // The bytes are the same, so the file regions of pending responses stay valid.
    segment.file.truncationCount = truncationCount
    segment.regionFinder = null
    if (segment !== segments.active) segment.indexes = null
  }
  const { offsets, times, aborted } = segments.active.indexes ?? {}
  for (const index of [offsets, times, aborted]) index?.relocate(path)
  const { recoveryPoint } = flusher
  state.flusher = new Flusher(segments, epochs, logEndOffset, { recoveryPoint, isNew: false })
  state.flusher.sourceRecoveryPoint = recoveryPoint
  state.flusher.onAppend(logEndOffset)
}
