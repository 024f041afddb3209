import { ClusterError, noEpoch, type ServingDisk } from '@trimaran/common'
import type { LogContext, LogDescriptor } from '../directory/context.ts'
import { parseSegmentFileName, swapSuffix } from '../directory/file-names.ts'
import type { CorruptLog } from '../directory/losses.ts'
import { isAccessError, isUnreadable, ReadError, systemCodeOf } from '../segment/read-error.ts'
import type { SegmentFile } from './readable-log-state.ts'
import type { LogCheckpoints } from './recovery.ts'

/**
 * Describes a log that a read error prevented from opening. Its records may become readable again,
 * so it is never truncated or salvaged, and no election may assume that another replica has them.
 * Rethrows any other failure, such as a failed write, which affects the whole log directory.
 */
export function describeUnreadableLog(
  { context, log, directory }: { context: LogContext; log: LogDescriptor; directory: string },
  { logStartOffset, previousEndOffset }: LogCheckpoints,
  failure: unknown,
  others: Iterable<CorruptLog>,
): CorruptLog {
  const error = isUnreadable(failure)
    ? failure
    : isAccessError(failure) && findAccessError(context.disk, directory)
  if (!error) throw failure
  // Several denied logs indicate a wrong owner, which is easy to correct. Rebuilding them all could
  // fill the disk.
  if (error.systemCode === 'EACCES') {
    for (const other of others) if (systemCodeOf(other.error) === 'EACCES') throw failure
  }
  context.logEvent('error', 'log cannot be read', {
    directory,
    err: error,
    hint: 'this replica is offline, and is rebuilt once another replica leads. If there is none, make the file accessible; the node keeps retrying',
  })
  const extent = { logStartOffset, logEndOffset: previousEndOffset, latestEpoch: noEpoch }
  const readableState = { ...extent, gaps: null, files: findSegmentFiles(context.disk, directory) }
  return { ...log, directory, error, previousEndOffset, readableState }
}

/** Lists the segments whose size is accessible, from which the size of a rebuild is estimated. */
function findSegmentFiles(disk: ServingDisk, directory: string): SegmentFile[] {
  const unlessUnreadable = <T>(read: () => readonly T[]): readonly T[] => {
    try {
      return read()
    } catch (error) {
      // The caller reports why the log cannot be read.
      if (!(error instanceof ClusterError)) throw error
      return []
    }
  }
  return unlessUnreadable(() => disk.list(directory)).flatMap(name =>
    unlessUnreadable(() => {
      const parsed = parseSegmentFileName(name)
      if (parsed?.kind !== 'log') return []
      const file = disk.open(`${directory}/${name}`)
      try {
        return [{ baseOffset: parsed.baseOffset, sizeBytes: file.sizeBytes }]
      } finally {
        file.close()
      }
    }),
  )
}

/** Returns the error if the directory cannot be listed, or one of its files cannot be opened. */
function findAccessError(disk: ServingDisk, directory: string): ReadError | null {
  const openAll = (): void => {
    for (const name of disk.list(directory)) {
      if (parseSegmentFileName(name) !== null || name.endsWith(swapSuffix))
        disk.open(`${directory}/${name}`).close()
    }
  }
  try {
    openAll()
    return null
  } catch (error) {
    if (!isAccessError(error)) throw error
    return new ReadError(error, 'records', async () => openAll())
  }
}
