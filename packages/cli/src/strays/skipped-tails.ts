/**
 * Warns about the directories that `strays restore` skips although they may hold acknowledged
 * records. When a replica truncates its log after a leader change, it keeps the removed records in
 * a `*-stray` directory with the reason `tail`.
 */
import { formatCount } from '@trimaran/common/tool'
import { QuarantinedLog } from './quarantined-log.ts'
import type { StrayDirectory } from './stray-directories.ts'

/** Must match the retention that nodes apply to expiring stray directories. */
const retentionMs = 7 * 24 * 3_600_000

/**
 * Returns a warning about the skipped `tail` directories, or null if there are none. These hold
 * records that a replica truncated above its own high watermark, so they are not marked as data
 * loss. They can still hold acknowledged records, because a follower's high watermark lags the
 * leader's, and after a crash it comes from an older checkpoint.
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
    `Skipped ${formatCount(total, 'record')} in ${formatCount(tails.length, 'directory', 'directories')}:`,
    ...tails.map(
      ({ directory, recordCount }) =>
        `  ${directory.path}: ${formatCount(recordCount, 'record')}, expires ${formatExpiry(directory)}`,
    ),
    'These records are not known to be committed, but they may have been acknowledged to producers.',
    'trimaran why reports whether the leader change that truncated them could lose acknowledged records.',
    'A directory can expire after only one day if its node is low on disk space or has many stray directories.',
    'To restore the records, run this command again with --all (add --dry-run to preview).',
  ].join('\n')
}

/** Without this warning, `--all --dry-run` would suggest that such a log is safe to delete. */
export function skippedUnverifiedWarning(skipped: readonly StrayDirectory[]): string | null {
  const paths = skipped
    .filter(({ metadata }) => metadata.reason === 'unverified' && metadata.restoredAtMs === null)
    .map(({ path }) => `  ${path}`)
  if (paths.length === 0) return null
  return [
    `Skipped ${formatCount(paths.length, 'log')} that could not be compared with the leader after a restore, or with an upload:`,
    ...paths,
    'They can have lost records only if voters were restored with their quorum folders, or if a tiered partition has reported data loss. Otherwise, delete them.',
    'To compare or restore one, specify its path. A restore also revives the keys that were deleted since.',
  ].join('\n')
}

function formatExpiry({ metadata: { setAsideAtMs } }: StrayDirectory): string {
  const date = new Date((setAsideAtMs ?? Number.NaN) + retentionMs)
  return Number.isNaN(date.getTime()) ? 'at any time' : date.toISOString().replace(/\.\d+Z$/, 'Z')
}
