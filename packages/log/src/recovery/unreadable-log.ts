import { noEpoch, type ServingDisk } from '@trimaran/common'
import type { LogContext, LogDescriptor } from '../directory/context.ts'
import { parseSegmentFileName, swapSuffix } from '../directory/file-names.ts'
import type { CorruptLog } from '../directory/losses.ts'
import { isAccessError, isUnreadable, ReadError, systemCodeOf } from '../segment/read-error.ts'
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
    hint: 'this replica is offline, and is rebuilt once another replica leads. If there is none, make the file accessible and restart the node',
  })
  const extent = { logStartOffset, logEndOffset: previousEndOffset, latestEpoch: noEpoch }
  const readableState = { ...extent, gaps: null, files: [] }
  return { ...log, directory, error, previousEndOffset, readableState }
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
