import { ClusterError, freeBuffer } from '@trimaran/common'
import type { AsyncDisk, AsyncFile, DiskCapacity, LogEvent } from '@trimaran/common'
import { deletedSuffix } from '@trimaran/log'
import { parentOf } from './path-map.ts'

const chunkBytes = 1024 * 1024

interface Options {
  /** Its writes must fail on a full disk instead of waiting, because a partial copy holds space. */
  readonly disk: AsyncDisk
  readonly space: Pick<DiskCapacity, 'availableBytesFor'>
  readonly logEvent: LogEvent
}

/**
 * Truncates a file by replacing it with a copy of its start. Truncating in place could change page
 * cache pages that `sendfile` has queued in a socket, and so corrupt a fetch response.
 */
export class PrefixCopier {
  readonly #options: Options

  constructor(options: Options) {
    this.#options = options
  }

  /** Durably replaces the file. Resolves with false if no copy was possible. */
  async replace(path: string, source: AsyncFile, sizeBytes: number): Promise<boolean> {
    const { disk, space, logEvent } = this.#options
    // After a crash, log recovery removes files with this suffix.
    const copyPath = `${path}.copy${deletedSuffix}`
    let copy: AsyncFile | null = null
    try {
      if (space.availableBytesFor('compaction') < sizeBytes)
        throw new ClusterError('DISK_FULL', `not enough free space to copy ${path}`)
      copy = await disk.openAsync(copyPath, { create: true })
      await copyPrefix(source, copy, sizeBytes)
      await disk.renameAsync(copyPath, path)
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err
      const hint = 'a consumer that has not yet read its response may get corrupt batches'
      logEvent('warn', 'segment truncated in place after a zero-copy fetch', { err, hint })
      if (copy !== null) await disk.removeFileAsync(copyPath)
      return false
    } finally {
      copy?.close()
    }
    await disk.syncDirectoryAsync(parentOf(path))
    return true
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
