import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LogEvent } from '@trimaran/common'
import type { Ballast } from '@trimaran/storage/ballast'
import { BallastFile } from '@trimaran/storage/ballast-file'
import { diskError, isOutOfSpace } from '@trimaran/storage/disk-errors'
import { hasFreeSpace } from '@trimaran/storage/free-space-probe'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import { reportWhileWaiting } from './directory-waits.ts'

const retryEveryMs = 1000
const reportEveryMs = 60_000

interface Directories {
  readonly dataDirectory: string
  readonly metadataDirectory: string
}

/**
 * Frees the disk space that startup needs. The partition logs and the metadata log each have their
 * own ballast (a file that reserves space and is shrunk when the disk is full): they may be on
 * different volumes, and on a shared volume records must not use the last bytes that Raft votes
 * need.
 */
export class StartupDiskSpace {
  readonly logBallast: Ballast
  readonly quorumBallast: Ballast
  readonly #directories: Directories
  readonly #logEvent: LogEvent

  constructor(directories: Directories, logEvent: LogEvent) {
    this.#directories = directories
    this.#logEvent = logEvent
    const logBallast = new BallastFile(directories.dataDirectory)
    const quorumBallast = new BallastFile(directories.metadataDirectory)
    this.quorumBallast = quorumBallast
    this.logBallast = {
      release: () => logBallast.release(),
      restore: () => {
        quorumBallast.restore()
        logBallast.restore()
      },
    }
  }

  /**
   * Retries `open` while it fails on a full disk. When nothing more can be freed it waits, because
   * exiting would not help.
   */
  async retryWhileFull<T>(open: () => T | Promise<T>): Promise<T> {
    for (let reportAtMs = 0; ;) {
      try {
        await this.#requireSpace(this.#directories.dataDirectory, this.logBallast)
        await this.#requireSpace(this.#directories.metadataDirectory, this.quorumBallast)
        return await open()
      } catch (err) {
        if (!isOutOfSpace(err)) throw err
        if (this.quorumBallast.release() || this.logBallast.release()) continue
        if (await this.#removeDeleted()) continue
        if (performance.now() >= reportAtMs) {
          reportAtMs = performance.now() + reportEveryMs
          const hint = 'free at least 1 MB or grow the volume; do not delete partition directories'
          this.#logEvent('error', 'disk is full, startup is waiting for free space', { err, hint })
        }
        await sleep(retryEveryMs)
      }
    }
  }

  async #requireSpace(directory: string, ballast: Ballast): Promise<void> {
    while (
      !(await reportWhileWaiting(directory, hasFreeSpace(directory), { logEvent: this.#logEvent }))
    ) {
      if (!ballast.release())
        throw diskError('write to', directory, {
          code: 'ENOSPC',
          message: 'no space left on device',
        })
    }
  }

  /**
   * Removes the directories of deleted partitions, which startup would remove anyway. Returns true
   * if there were any.
   */
  async #removeDeleted(): Promise<boolean> {
    const { isMarkedForDeletion } = await import('@trimaran/log/formats')
    const { dataDirectory } = this.#directories
    const deleted = (await readdir(dataDirectory).catch(() => [])).filter(isMarkedForDeletion)
    for (const name of deleted)
      await removePath(join(dataDirectory, name), { recursive: true, force: true })
    return deleted.length > 0
  }
}
