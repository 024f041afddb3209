import { ClusterError, freeBuffer } from '@trimaran/common'
import type { AsyncDisk, AsyncFile } from '@trimaran/common'
import { deletedSuffix } from '@trimaran/log'
import { parentOf } from './path-map.ts'

const chunkBytes = 1024 * 1024

type RetryWhileFull = (attempt: () => Promise<void>) => Promise<void>

/**
 * Truncates a file by replacing it with a copy of its start. Truncating in place could change page
 * cache pages that `sendfile` has queued in a socket, and so corrupt a fetch response.
 */
export class PrefixCopier {
  readonly #disk: AsyncDisk
  readonly #retryWhileFull: RetryWhileFull

  /**
   * Writes to `disk` must fail instead of waiting for space, because a partial copy holds some.
   * `retryWhileFull` repeats the entire copy instead.
   */
  constructor(disk: AsyncDisk, retryWhileFull: RetryWhileFull = attempt => attempt()) {
    this.#disk = disk
    this.#retryWhileFull = retryWhileFull
  }

  /**
   * Durably replaces the file, or leaves it unchanged and rejects like any failed write. Resolves
   * with false if the file has no bytes to remove, because it was shortened externally.
   */
  async replace(
    path: string,
    source: AsyncFile,
    sizeBytes: number,
    closeSource?: () => void,
  ): Promise<boolean> {
    if ((await source.readAsync(sizeBytes, 1)).length === 0) return false
    await this.#retryWhileFull(() => this.#copyAndRename(path, source, sizeBytes, closeSource))
    await this.#disk.syncDirectoryAsync(parentOf(path))
    return true
  }

  /** It is safe to repeat this after a failed fsync, because that copy is discarded. */
  async #copyAndRename(
    path: string,
    source: AsyncFile,
    sizeBytes: number,
    closeSource?: () => void,
  ): Promise<void> {
    const disk = this.#disk
    // Each attempt at a copy that cannot fit would fill the volume again.
    const volume = await disk.volume()
    if (volume !== null && volume.totalBytes > 0 && volume.usableBytes < sizeBytes)
      throw new ClusterError(
        'DISK_FULL',
        `truncating ${path} needs ${sizeBytes} bytes of free space`,
      )
    // After a crash, log recovery removes files with this suffix.
    const copyPath = `${path}.copy${deletedSuffix}`
    let copy: AsyncFile | null = null
    try {
      copy = await disk.openAsync(copyPath, { create: true })
      await copyPrefix(source, copy, sizeBytes)
      await disk.renameAsync(copyPath, path, closeSource)
    } catch (err) {
      if (copy !== null) await disk.removeFileAsync(copyPath)
      throw err
    } finally {
      copy?.close()
    }
  }
}

async function copyPrefix(source: AsyncFile, copy: AsyncFile, sizeBytes: number): Promise<void> {
  await copy.truncateAsync(0)
  while (copy.sizeBytes < sizeBytes) {
    const position = copy.sizeBytes
    const chunk = await source.readAsync(position, Math.min(chunkBytes, sizeBytes - position))
    if (chunk.length === 0)
      throw new ClusterError('CORRUPT', `${source.path} ends at byte ${position}`)
    await copy.appendAsync([chunk])
    freeBuffer(chunk)
  }
  await copy.sync()
}
