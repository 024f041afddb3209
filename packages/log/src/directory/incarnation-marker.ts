import { type BrokerEpoch, ClusterError, type ServingDisk } from '@trimaran/common'
import { encodeText, type ProcessMarker, decodeText } from './checkpoints.ts'
import { incarnationFileName } from './file-names.ts'

/**
 * Writes the incarnation marker: the broker epoch and the id of the page cache in use. Writes
 * survive a process kill in the page cache, and are lost only if the machine goes down. If the next
 * process finds the same page cache, its replicas are complete, as after a clean shutdown.
 *
 * The file is never synced, because it is useful only while that page cache exists.
 */
export function writeIncarnationMarker(
  disk: ServingDisk,
  directory: string,
  brokerEpoch: BrokerEpoch,
): void {
  const path = `${directory}/${incarnationFileName}`
  removeIncarnationMarker(disk, directory)
  const file = disk.open(path, { create: true })
  const writeContent = (): void => {
    try {
      const pageCacheId = disk.pageCacheId(path)
      if (pageCacheId === null) return
      file.append([
        encodeText(JSON.stringify({ version: 0, brokerEpoch, pageCacheId, hasInventory: true })),
      ])
    } finally {
      file.close()
    }
  }
  const { written } = file
  if (written === null) writeContent()
  else void written.then(writeContent).catch(ignoreFailure)
}

/**
 * A disk error can be ignored, because without the marker the next process assumes that records may
 * have been lost, which is always safe.
 */
function ignoreFailure(error: unknown): void {
  if (!(error instanceof ClusterError)) throw error
}

/**
 * Returns the previous process's marker if none of its writes can have been lost, otherwise null.
 */
export function readIncarnationMarker(disk: ServingDisk, directory: string): ProcessMarker | null {
  const path = `${directory}/${incarnationFileName}`
  if (!disk.exists(path)) return null
  const marker = parseMarker(decodeText(disk.readFile(path)))
  // The ID of an earlier release lacks the last word, which identifies the mount.
  const isIntact =
    marker !== null && `${disk.pageCacheId(path)} `.startsWith(`${marker.pageCacheId} `)
  return isIntact ? marker : null
}

/**
 * True if the marker was written by a release that kept no log inventory (inventory.ts), even if
 * the machine has rebooted since.
 */
export function isMarkerOfEarlierRelease(disk: ServingDisk, directory: string): boolean {
  const path = `${directory}/${incarnationFileName}`
  return disk.exists(path) && parseMarker(decodeText(disk.readFile(path)))?.hasInventory === false
}

/** Removes the marker. After a failed write or fsync, the page cache may differ from the device. */
function removeIncarnationMarker(disk: ServingDisk, directory: string): void {
  const path = `${directory}/${incarnationFileName}`
  if (disk.exists(path)) disk.removeFile(path)
}

/** Removes the marker, ignoring errors from a failing disk. */
export function tryRemoveIncarnationMarker(disk: ServingDisk, directory: string): void {
  try {
    removeIncarnationMarker(disk, directory)
  } catch (error) {
    ignoreFailure(error)
  }
}

function parseMarker(text: string): (ProcessMarker & { readonly pageCacheId: string }) | null {
  try {
    const marker: unknown = JSON.parse(text)
    if (typeof marker !== 'object' || marker === null) return null
    const { version, brokerEpoch, pageCacheId, hasInventory } = marker as Record<string, unknown>
    if (version !== 0 || typeof pageCacheId !== 'string') return null
    return Number.isSafeInteger(brokerEpoch)
      ? {
          brokerEpoch: brokerEpoch as BrokerEpoch,
          pageCacheId,
          hasInventory: hasInventory === true,
        }
      : null
  } catch {
    return null
  }
}
