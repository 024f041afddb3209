import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LogEvent } from '@trimaran/common'
import type { Ballast } from '@trimaran/storage/ballast'
import { BallastFile } from '@trimaran/storage/ballast-file'
import { diskError, isNoRoom } from '@trimaran/storage/disk-errors'
import { hasSomeRoom } from '@trimaran/storage/room-probe'

const retryEveryMs = 1000
const reportEveryMs = 60_000

interface Directories {
  readonly dataDirectory: string
  readonly metadataDirectory: string
}

/**
 * Finds the room that a start needs. The logs and the quorum have a ballast each: they may be on two volumes, and on
 * one, records must not take the last bytes of the votes.
 */
export class StartRoom {
  readonly ofLogs: Ballast
  readonly ofQuorum: Ballast
  readonly #directories: Directories
  readonly #logEvent: LogEvent

  constructor(directories: Directories, logEvent: LogEvent) {
    this.#directories = directories
    this.#logEvent = logEvent
    const ofLogs = new BallastFile(directories.dataDirectory)
    const ofQuorum = new BallastFile(directories.metadataDirectory)
    this.ofQuorum = ofQuorum
    this.ofLogs = {
      release: () => ofLogs.release(),
      restore: () => {
        ofQuorum.restore()
        ofLogs.restore()
      },
    }
  }

  /** Repeats `open` while it fails for lack of room. With nothing left to give up, the node waits: to end would not help. */
  async with<T>(open: () => T | Promise<T>): Promise<T> {
    for (let reportAtMs = 0; ;) {
      try {
        await this.#requireRoom(this.#directories.dataDirectory, this.ofLogs)
        await this.#requireRoom(this.#directories.metadataDirectory, this.ofQuorum)
        return await open()
      } catch (err) {
        if (!isNoRoom(err)) throw err
        if (this.ofQuorum.release() || this.ofLogs.release()) continue
        if (await this.#removeDeleted()) continue
        if (performance.now() >= reportAtMs) {
          reportAtMs = performance.now() + reportEveryMs
          const hint = 'free a megabyte or grow the volume; do not remove folders of partitions'
          this.#logEvent('error', 'disk is full, the start waits for room', { err, hint })
        }
        await sleep(retryEveryMs)
      }
    }
  }

  async #requireRoom(directory: string, ballast: Ballast): Promise<void> {
    while (!(await hasSomeRoom(directory))) {
      if (!ballast.release())
        throw diskError('write to', directory, {
          code: 'ENOSPC',
          message: 'no space left on device',
        })
    }
  }

  /** Removes the folders of deleted partitions, which the start would remove anyway. Returns true if there were any. */
  async #removeDeleted(): Promise<boolean> {
    const { isRetiredForDeletion } = await import('@trimaran/log/formats')
    const { dataDirectory } = this.#directories
    const deleted = (await readdir(dataDirectory).catch(() => [])).filter(isRetiredForDeletion)
    for (const name of deleted)
      await rm(join(dataDirectory, name), { recursive: true, force: true })
    return deleted.length > 0
  }
}
