import { count } from '@trimaran/common/tool'
import { QuarantinedLog } from './quarantined-log.ts'
import type { StrayDirectory } from './stray-directories.ts'

/** Must match the retention that nodes apply to expiring stray directories. */
const retentionMs = 7 * 24 * 3_600_000

/**
 * Returns a warning about the log tails that a restore skips, or null if there are none. A replica
 * classifies truncated records by its own high watermark, which lags, and after a crash comes from
 * a checkpoint. A tail that is not marked as a loss can therefore hold acknowledged records.
 */
export function skippedTailsWarning(skipped: readonly StrayDirectory[]): string | null {
  const tails = skipped
    .filter(({ metadata }) => metadata.reason === 'tail' && metadata.restoredAtMs === null)
    .map(directory => ({
      directory,
      recordCount: new QuarantinedLog([directory]).summary.recordCount,
    }))
    .filter(({ recordCount }) => recordCount > 0)
  if (tails.length === 0) return null
  const total = tails.reduce((sum, { recordCount }) => sum + recordCount, 0)
  return [
    `Skipped ${count(total, 'record')} in ${count(tails.length, 'directory', 'directories')}:`,
    ...tails.map(
      ({ directory, recordCount }) =>
        `  ${directory.path}: ${count(recordCount, 'record')}, expires ${formatExpiry(directory)}`,
    ),
    'These records are not known to be committed, but they may have been acknowledged to producers.',
    'A directory can expire after only one day if its node is low on disk space or has many strays.',
    'To restore the records, run this command again with --all (add --dry-run to preview).',
  ].join('\n')
}

function formatExpiry({ metadata: { setAsideAtMs } }: StrayDirectory): string {
  const date = new Date((setAsideAtMs ?? Number.NaN) + retentionMs)
  return Number.isNaN(date.getTime()) ? 'at any time' : date.toISOString().replace(/\.\d+Z$/, 'Z')
}
