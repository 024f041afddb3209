import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { decodeRoster, emptyRoster, encodeRoster, type Member } from './roster.ts'

/**
 * The last known broker addresses. After a restart, a node knows only the addresses that the voters
 * had when they were added, and without ZooKeeper nothing else would reveal a later change. The
 * file is only a hint, so it is not fsynced and I/O errors are ignored.
 */
export class KnownPeers {
  readonly #path: string
  readonly #clusterId: string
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
    if (members.length < 2 || text === this.#stored) return
    try {
      await writeFile(`${this.#path}.tmp`, text)
      await rename(`${this.#path}.tmp`, this.#path)
      this.#stored = text
    } catch {
      // The next call retries.
    }
  }
}
