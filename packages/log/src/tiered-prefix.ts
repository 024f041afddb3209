/** An empty file that says why a log lacks its partition's oldest records. */
import { missingMarkerPrefix } from './directory/file-names.ts'
import type { PartitionLog } from './partition-log.ts'

const prefix = `${missingMarkerPrefix}tiered_`

const hasMarker = (log: PartitionLog, offset: number): boolean =>
  log.fileState?.context.disk.exists(`${log.directory}/${prefix}${offset}`) === true

/** True if the records were in tiered storage when the log was last in use. */
export const hasTieredPrefix = (log: PartitionLog): boolean => hasMarker(log, 0)

/** True if the log's missing prefix results from tiering, and not from deleted files. */
export const isPrefixExpected = (log: PartitionLog): boolean => hasMarker(log, log.logStartOffset)

/** A disk error fails the data directory. */
export function setTieredPrefixMarker(log: PartitionLog, kind: 'tiered' | 'expected' | null): void {
  const { directory, logStartOffset, fileState } = log
  if (fileState === null) return
  const { disk } = fileState.context
  const name = `${prefix}${kind === 'tiered' ? 0 : logStartOffset}`
  try {
    for (const each of kind === 'tiered' ? [] : disk.list(directory))
      if (each.startsWith(prefix)) disk.removeFile(`${directory}/${each}`)
    if (kind !== null && logStartOffset > 0)
      disk.open(`${directory}/${name}`, { create: true }).close()
    disk.queueDirectorySync(directory)
  } catch (error) {
    fileState.context.fail(error, directory)
  }
}
