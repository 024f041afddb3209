import { noEpoch } from '@trimaran/common'
import type { LogContext, LogDescriptor } from '../directory/context.ts'
import type { CorruptLog } from '../directory/losses.ts'
import type { ReadError } from '../segment/read-error.ts'
import type { LogCheckpoints } from './recovery.ts'

/**
 * Describes a log that a read error prevented from opening. Its records may become readable again,
 * so it is never truncated or salvaged, and no election may assume that another replica has them.
 */
export function describeUnreadableLog(
  { context, log, directory }: { context: LogContext; log: LogDescriptor; directory: string },
  { logStartOffset, previousEndOffset }: LogCheckpoints,
  error: ReadError,
): CorruptLog {
  context.logEvent('error', 'log cannot be read', {
    directory,
    err: error,
    hint: 'this replica is offline, and is rebuilt once another replica leads. If there is none, make the file readable and restart the node',
  })
  const extent = { logStartOffset, logEndOffset: previousEndOffset, latestEpoch: noEpoch }
  const readableState = { ...extent, gaps: null, files: [] }
  return { ...log, directory, error, previousEndOffset, readableState }
}
