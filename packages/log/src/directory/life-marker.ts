import { type BrokerEpoch, ClusterError, type ServingDisk } from '@trimaran/common'
import { bytesOf, type Farewell, textOf } from './checkpoints.ts'
import { lifeFileName } from './file-names.ts'

/**
 * Writes the incarnation marker: the broker epoch and the id of the page cache in use. Writes
 * survive a process kill in the page cache, and are lost only if the machine goes down. If the next
 * process finds the same page cache, its replicas are complete, as after a clean shutdown.
 *
 * The file is never synced, because it is useful only while that page cache exists.
 */
export function writeLife(disk: ServingDisk, directory: string, brokerEpoch: BrokerEpoch): void {
  const path = `${directory}/${lifeFileName}`
  forgetLife(disk, directory)
  const file = disk.open(path, { create: true })
  const identify = (): void => {
    try {
      const pageCacheId = disk.pageCacheId(path)
      if (pageCacheId === null) return
      file.append([
        bytesOf(JSON.stringify({ version: 0, brokerEpoch, pageCacheId, hasInventory: true })),
      ])
    } finally {
      file.close()
    }
  }
  const { written } = file
  if (written === null) identify()
  else void written.then(identify).catch(ignoreFailure)
}

/** Without the file, the next process assumes that records may be lost, which is always safe. */
function ignoreFailure(error: unknown): void {
  if (!(error instanceof ClusterError)) throw error
}

/**
 * Returns the previous process's marker if none of its writes can have been lost, otherwise null.
 */
export function readLife(disk: ServingDisk, directory: string): Farewell | null {
  const path = `${directory}/${lifeFileName}`
  if (!disk.exists(path)) return null
  const life = parseLife(textOf(disk.readFile(path)))
  const isIntact = life !== null && life.pageCacheId === disk.pageCacheId(path)
  return isIntact ? life : null
}

/**
 * True if the marker was written by a release without an inventory, even if the machine has
 * rebooted since.
 */
export function isLifeOfEarlierRelease(disk: ServingDisk, directory: string): boolean {
  const path = `${directory}/${lifeFileName}`
  return disk.exists(path) && parseLife(textOf(disk.readFile(path)))?.hasInventory === false
}

/** Removes the marker. After a failed write or fsync, the page cache may differ from the device. */
function forgetLife(disk: ServingDisk, directory: string): void {
  const path = `${directory}/${lifeFileName}`
  if (disk.exists(path)) disk.removeFile(path)
}

/** Removes the marker, ignoring errors from a failing disk. */
export function forgetLifeIfPossible(disk: ServingDisk, directory: string): void {
  try {
    forgetLife(disk, directory)
  } catch (error) {
    ignoreFailure(error)
  }
}

function parseLife(text: string): (Farewell & { readonly pageCacheId: string }) | null {
  try {
    const life: unknown = JSON.parse(text)
    if (typeof life !== 'object' || life === null) return null
    const { version, brokerEpoch, pageCacheId, hasInventory } = life as Record<string, unknown>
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
