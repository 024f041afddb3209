import { type BrokerEpoch, ClusterError, type ServingDisk } from '@trimaran/common'
import { bytesOf, type Farewell, textOf } from './checkpoints.ts'
import { lifeFileName } from './file-names.ts'

/**
 * Notes the broker's epoch and the identity of the page cache that it writes into. A killed process loses nothing that
 * it wrote, because the page cache has it; only a machine that stops loses something. If the next process finds the
 * same page cache, its replicas have everything, as after a clean stop.
 *
 * The file is never synced, because it is of use only as long as the page cache is there.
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

/** Returns what the last process has noted if nothing that it wrote can be lost, or else null. */
export function readLife(disk: ServingDisk, directory: string): Farewell | null {
  const path = `${directory}/${lifeFileName}`
  if (!disk.exists(path)) return null
  const life = parseLife(textOf(disk.readFile(path)))
  const isIntact = life !== null && life.pageCacheId === disk.pageCacheId(path)
  return isIntact ? life : null
}

/** True if a release without an inventory has written the marker, even before a reboot. */
export function isLifeOfEarlierRelease(disk: ServingDisk, directory: string): boolean {
  const path = `${directory}/${lifeFileName}`
  return disk.exists(path) && parseLife(textOf(disk.readFile(path)))?.hasInventory === false
}

/** Removes the marker. After a failed write or fsync, the page cache may differ from the device. */
function forgetLife(disk: ServingDisk, directory: string): void {
  const path = `${directory}/${lifeFileName}`
  if (disk.exists(path)) disk.removeFile(path)
}

/** Works like `forgetLife`, but accepts that a failing disk may refuse this, too. */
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
