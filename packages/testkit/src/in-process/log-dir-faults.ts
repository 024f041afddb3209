/** Loaded only by a cluster with several log directories per node. */
import { rmSync } from 'node:fs'
import { must, type Random, randomUuid, type Uuid } from '@trimaran/common'
import { injectedIoError, withIoErrors } from '@trimaran/server/failing-disk'
import type { NodeStorage } from '@trimaran/server/node-host'
import type { MemoryStorage } from '@trimaran/server/node-storage'

/** The injected faults of a node's secondary log directories. They persist across restarts. */
export class LogDirFaults {
  readonly failedPaths = new Set<string>()
  readonly replacedIds: Uuid[] = []
  readonly #idsByPath = new Map<string, Uuid>()
  readonly #pathsToReplace = new Set<string>()
  readonly #memory: MemoryStorage | null
  readonly #random: Random

  constructor(paths: readonly string[], memory: MemoryStorage | null, random: Random) {
    this.#memory = memory
    this.#random = random
    for (const path of paths) memory?.formatLogDir(path, randomUuid(random))
  }

  /** Takes effect at the next `open`, when no node uses the files. */
  replace(path: string): void {
    this.#pathsToReplace.add(path)
  }

  async open(openStorage: () => Promise<NodeStorage>): Promise<NodeStorage> {
    for (const path of this.#pathsToReplace) {
      this.replacedIds.push(must(this.#idsByPath.get(path), 'the directory was never opened'))
      if (this.#memory === null) rmSync(path, { recursive: true, force: true })
      else this.#memory.formatLogDir(path, randomUuid(this.#random))
    }
    this.#pathsToReplace.clear()
    const storage = await openStorage()
    const secondaryLogDirs = storage.secondaryLogDirs?.map(directory => {
      const { id, path } = directory
      const hasFailed = (): boolean => this.failedPaths.has(path)
      this.#idsByPath.set(path, id)
      if ('failure' in directory) return directory
      if (hasFailed()) return { id, path, failure: injectedIoError('open', path) }
      return { ...directory, disk: withIoErrors(directory.disk, path, hasFailed) }
    })
    return { ...storage, secondaryLogDirs }
  }
}
