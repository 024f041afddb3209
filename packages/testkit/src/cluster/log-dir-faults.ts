/**
 * Injects log directory failures into the nodes of a test cluster. It is imported only if the nodes
 * have several log directories.
 */
import { must, type NodeId, type Random, randomUuid, type Uuid, Semaphore } from '@trimaran/common'
import { injectedIoError, withIoErrors } from '@trimaran/server/failing-disk'
import type { NodeStorage } from '@trimaran/server/node-host'
import type { MemoryStorage } from '@trimaran/server/node-storage'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import { formatValue } from '../support/warnings.ts'
import type { Admin } from './admin.ts'
import { badConfig } from '../support/arguments.ts'
import type { NodeHandle } from './node-handle.ts'

export type LogDirAction = 'fail' | 'repair' | 'replace'

interface ChangeContext {
  readonly admin: Admin
  readonly handle: NodeHandle
  readonly restart: (nodeId: NodeId) => Promise<void>
}

/** The injected faults of a node's secondary log directories. They persist across restarts. */
export class LogDirFaults {
  readonly failedPaths = new Set<string>()
  readonly replacedIds: Uuid[] = []
  readonly #idsByPath = new Map<string, Uuid>()
  /**
   * Serializes changes. Each waits until the metadata shows its effect, which a concurrent change
   * could undo first.
   */
  readonly #changes = new Semaphore(1)
  /** Directories to replace with empty ones at the next `open`, when no node uses the files. */
  readonly #pathsToReplace = new Set<string>()
  readonly #memory: MemoryStorage | null
  readonly #random: Random

  constructor(paths: readonly string[], memory: MemoryStorage | null, random: Random) {
    this.#memory = memory
    this.#random = random
    for (const path of paths) memory?.formatLogDir(path, randomUuid(random))
  }

  change(action: LogDirAction, path: string, context: ChangeContext): Promise<void> {
    const paths = context.handle.logDirs.slice(1)
    if (!paths.includes(path))
      throw badConfig(`logDirs.${action}`, [
        `expected a directory after the first (${paths.join(', ')}), got ${formatValue(path)}`,
      ])
    return this.#changes.run(() => this.#apply(action, path, context))
  }

  async #apply(action: LogDirAction, path: string, context: ChangeContext): Promise<void> {
    const { admin, handle, restart } = context
    const { nodeId } = handle
    const isOnline = action !== 'fail'
    if (isOnline) await handle.shutdown()
    admin.waits.throwIfStopped()
    if (isOnline) {
      this.failedPaths.delete(path)
      if (action === 'replace') this.#pathsToReplace.add(path)
      await restart(nodeId)
    } else this.failedPaths.add(path)
    if (!admin.connectedNodes.some(node => node === handle.node)) return
    const propagated = admin.awaitPropagation(
      ({ brokers }) =>
        brokers.get(nodeId)?.logDirState?.directories.find(each => each.path === path)?.isOnline ===
        isOnline,
      `the state of ${path} on node ${nodeId} did not propagate to all nodes`,
    )
    await handle.abortOnStop(propagated)
  }

  async open(openStorage: () => Promise<NodeStorage>): Promise<NodeStorage> {
    for (const path of this.#pathsToReplace) {
      this.replacedIds.push(must(this.#idsByPath.get(path), 'the directory was never opened'))
      if (this.#memory === null) await removePath(path, { recursive: true, force: true })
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
