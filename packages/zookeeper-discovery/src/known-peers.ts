import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { renamePath } from '@trimaran/runtime/platform/busy-files'
import { decodeRoster, emptyRoster, encodeRoster, type Member } from './roster.ts'

/**
 * Stores the last known inter-node addresses of the brokers in a file in the data directory. A
 * restarted node needs them to find its peers if their addresses have changed while ZooKeeper is
 * unavailable: until it reaches a leader, it knows only the address that each voter had when it was
 * added to the quorum. The file is only a hint, so it is not fsynced and I/O errors are ignored. It
 * has the same format as the broker list (roster) in ZooKeeper.
 */
export class KnownPeers {
  readonly #path: string
  readonly #clusterId: string
  /** The file's current content, so that an unchanged list is not written again. */
  #stored = ''

  constructor(dataDirectory: string, clusterId: string) {
    this.#path = join(dataDirectory, '.trimaran_peers')
    this.#clusterId = clusterId
  }

  async read(): Promise<readonly Member[]> {
    this.#stored = await readFile(this.#path, 'utf8').catch(() => '')
    const roster = decodeRoster(this.#stored)
    return roster?.clusterId === this.#clusterId ? roster.members : []
  }

  async save(brokers: readonly Member[]): Promise<void> {
    const members = brokers
      .map(({ nodeId, host, port }) => ({ nodeId, host, port }))
      .toSorted((a, b) => a.nodeId - b.nodeId)
    const text = encodeRoster({ ...emptyRoster, clusterId: this.#clusterId, members })
    // With fewer than two brokers, there is no peer whose address could be needed.
    if (members.length < 2 || text === this.#stored) return
    try {
      await writeFile(`${this.#path}.tmp`, text)
      await renamePath(`${this.#path}.tmp`, this.#path)
      this.#stored = text
    } catch {
      // The next call retries.
    }
  }
}
