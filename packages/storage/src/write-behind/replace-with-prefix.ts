import { type AsyncDisk, type AsyncFile, ClusterError, free } from '@trimaran/common'
import { deletedSuffix } from '@trimaran/log'
import { parentOf } from './path-map.ts'

const chunkBytes = 1024 * 1024

/**
 * Durably replaces a file with a copy of its first `sizeBytes`. Unlike a truncation, this leaves
 * the cached pages of the original unchanged. If no copy can be made, it resolves with the reason
 * and the file is unchanged.
 */
export async function replaceWithPrefix(
  disk: AsyncDisk,
  path: string,
  source: AsyncFile,
  sizeBytes: number,
): Promise<ClusterError | null> {
  // Leave as much space again, so that the copy does not fill the disk for other partitions.
  if (((await disk.volume())?.usableBytes ?? Infinity) <= 2 * sizeBytes)
    return new ClusterError('DISK_FULL', `not enough free space to copy ${path}`)
  // After a crash, log recovery removes files with this suffix.
  const copyPath = `${path}.copy${deletedSuffix}`
  const copy = await disk.openAsync(copyPath, { create: true })
  try {
    await copy.truncateAsync(0)
    while (copy.sizeBytes < sizeBytes) {
      const at = copy.sizeBytes
      const chunk = await source.readAsync(at, Math.min(chunkBytes, sizeBytes - at))
      if (chunk.length === 0) throw new ClusterError('CORRUPT', `${path} ends at byte ${at}`)
      await copy.appendAsync([chunk])
      free(chunk)
    }
    await copy.sync()
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    await disk.removeFileAsync(copyPath)
    return error
  } finally {
    copy.close()
  }
  await disk.renameAsync(copyPath, path)
  await disk.syncDirectoryAsync(parentOf(path))
  return null
}
