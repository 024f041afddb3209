import { existsSync, promises as fs } from 'node:fs'
import { join } from 'node:path'
import type { LogEvent } from '@trimaran/common'
import { syncDirectoryAsyncAt } from '@trimaran/storage/sync-directory'

const syncMarkerFileName = '.trimaran_synced'

/**
 * An empty file that exists only while this process has synced every acks=all write that it
 * committed as a leader. The logs cannot show that after a power loss, and without this evidence a
 * health check would have to assume that records were lost.
 */
export class SyncMarkerFile {
  /** True if the previous process left the marker. */
  readonly wasPresent: boolean
  mayExist: boolean
  readonly #directory: string
  readonly #logEvent: LogEvent
  #isRevoked = false
  #lastChange = Promise.resolve()

  /** The marker in a copied directory proves nothing, because the copy may be outdated. */
  constructor(directory: string, isCopied: boolean, logEvent: LogEvent) {
    this.#directory = directory
    this.#logEvent = logEvent
    this.mayExist = existsSync(join(directory, syncMarkerFileName))
    this.wasPresent = this.mayExist && !isCopied
  }

  create(): void {
    if (this.mayExist || this.#isRevoked) return
    this.mayExist = true
    this.#change(async path => {
      await fs.writeFile(path, '', { mode: 0o660 })
      await syncDirectoryAsyncAt(this.#directory)
    })
  }

  revoke(): void {
    if (this.#isRevoked) return
    this.#isRevoked = true
    if (!this.mayExist) return
    this.#change(async path => {
      await fs.rm(path, { force: true })
      await syncDirectoryAsyncAt(this.#directory)
      this.mayExist = false
    })
  }

  /** A failure is safe: the marker is then missing, or the broker continues to sync. */
  #change(run: (path: string) => Promise<void>): void {
    const path = join(this.#directory, syncMarkerFileName)
    this.#lastChange = this.#lastChange
      .then(() => run(path))
      .catch((err: unknown) =>
        this.#logEvent('warn', 'cannot update the sync marker', { path, err }),
      )
  }
}
