/**
 * An empty file in the primary directory marks a secondary directory that has failed. The placement
 * file records failures too, but only after the broker has registered, and after an fsync. A marker
 * is not synced, because after a power loss no directory's page cache is trusted anyway.
 */
import type { Uuid } from '@trimaran/common'
import type { LogContext } from '../directory/context.ts'

const prefix = '.trimaran_failed.'

export const failureMarkerPath = (primaryPath: string, id: Uuid): string =>
  `${primaryPath}/${prefix}${id}`

export function writeFailureMarker(primary: LogContext, id: Uuid): void {
  const path = failureMarkerPath(primary.directory, id)
  try {
    if (!primary.disk.exists(path)) primary.disk.open(path, { create: true }).close()
  } catch (error) {
    primary.fail(error, path)
  }
}

/** Call this once the broker's registration has reported the earlier failures. */
export function removeFailureMarkers(primary: LogContext, offlineIds: readonly Uuid[]): void {
  const { disk, directory } = primary
  try {
    for (const name of disk.list(directory))
      if (name.startsWith(prefix) && !offlineIds.includes(name.slice(prefix.length)))
        disk.removeFile(`${directory}/${name}`)
  } catch (error) {
    primary.fail(error, directory)
  }
}
