import { must, type Prng } from '@trimaran/common'
import { type CrashMode, type DiskOperation, SimDisk } from '@trimaran/log/testing'
import type { Owner, World } from './world.ts'

export interface DiskProfile {
  readonly syncMinUs: number
  readonly syncMaxUs: number
  /** One in this many fsyncs stalls for up to `stallMaxUs`. 0 disables stalls. */
  readonly stallOneIn: number
  readonly stallMaxUs: number
}

export interface DeviceOptions {
  readonly world: World
  /** The process that uses the disk. Completions wait while it is paused. */
  readonly owner: Owner
  readonly random: Prng
  readonly profile: DiskProfile
  readonly ignoresCase: boolean
}

/** The longest time that a write into the page cache takes. */
const workMaxUs = 300

export const noFault: SimDisk['fault'] = () => null

export type IoKind = 'write' | 'sync' | 'read' | 'metadata'

/** A disk with one log directory. Its I/O takes time, and can hang or fail. */
export class Device {
  readonly logs: SimDisk
  /** The log directory. */
  path: string
  /** Directories that the node itself renamed for deletion or quarantine. */
  readonly renamedFolders = new Set<string>()
  /** These are called before every operation. */
  readonly observers = new Set<(operation: DiskOperation, path: string) => void>()
  /** This is called before every operation. An error code makes the operation fail. */
  fails: SimDisk['fault'] = noFault
  /** True from a restore or wipe until it has caught up. No other disk may be called outdated. */
  mayBeOutdated = false
  /** `path` is where the disk was mounted at the time. */
  backup: { readonly logs: SimDisk; readonly path: string } | null = null
  wasHung = false
  wasFull = false
  hasEverLostPower = false
  /** True if a checkpoint, which covers all logs of the directory, has ever been corrupted. */
  hadCorruptCheckpoint = false
  /** Pending completions for each kind of I/O that is hung. */
  readonly #held = new Map<IoKind, (() => void)[]>()
  readonly #inProcess: (run: () => void) => void

  constructor({ world, owner, random, profile, ignoresCase }: DeviceOptions, directory: string) {
    this.path = directory
    this.#inProcess = run => world.after(0, owner, run)
    const { syncMinUs, syncMaxUs, stallOneIn, stallMaxUs } = profile
    const delays = random.fork(1)
    const within = (kind: IoKind, minUs: number, maxUs: number) => (complete: () => void) => {
      const isStalled = stallOneIn > 0 && delays.chance(1, stallOneIn)
      const stallUs = isStalled ? delays.between(0, stallMaxUs) : 0
      world.after(delays.between(minUs, maxUs) + stallUs, owner, () =>
        this.complete(kind, complete),
      )
    }
    this.logs = new SimDisk({
      random: random.fork(2),
      afterSync: within('sync', syncMinUs, syncMaxUs),
      afterRead: within('read', syncMinUs, syncMaxUs),
      // Page cache writes are fast, unless the kernel throttles writers during writeback.
      afterWork: within('write', 0, workMaxUs),
      // A real node groups its writes only under load.
      afterIteration: random.fork(3).chance(1, 2) ? this.#inProcess : undefined,
    })
    this.logs.ignoresCase = ignoresCase
    this.logs.fault = (operation, path) => {
      if (operation === 'rename' && /^[^/]+\/[^/]+$/.test(path)) this.renamedFolders.add(path)
      for (const observe of this.observers) observe(operation, path)
      return this.fails(operation, path)
    }
  }

  get isHung(): boolean {
    return this.#held.size > 0
  }

  get holdsIo(): boolean {
    return [...this.#held.values()].some(held => held.length > 0)
  }

  /** I/O of these kinds does not complete until `resume` is called or the process ends. */
  hang(kinds: readonly IoKind[]): void {
    this.wasHung = true
    for (const kind of kinds) this.#held.set(kind, [])
  }

  resume(kinds: readonly IoKind[] = [...this.#held.keys()]): void {
    if (!this.isHung) return
    this.#inProcess(() => {
      const held = kinds.flatMap(kind => this.#held.get(kind) ?? [])
      for (const kind of kinds) this.#held.delete(kind)
      for (const complete of held) complete()
    })
  }

  protected complete(kind: IoKind, complete: () => void): void {
    const held = this.#held.get(kind)
    if (held === undefined) complete()
    else held.push(complete)
  }

  backUp(): void {
    this.backup = { logs: this.logs.clone(), path: this.path }
  }

  /** Replaces the contents of a stopped node's disk with the backup. */
  restore(): void {
    const { logs, path } = must(this.backup, 'a backup exists')
    this.logs.restore(logs)
    this.mayBeOutdated = true
    if (path !== this.path) this.mountAt(this.path, path)
  }

  /** Changes the mount point of a stopped node's disk. */
  mountAt(path: string, from = this.path): void {
    this.logs.rename(from, path)
    this.logs.syncDirectory('')
    this.path = path
  }

  crash(mode: CrashMode): void {
    this.#held.clear()
    if (mode !== 'process') this.hasEverLostPower = true
    this.logs.crash(mode)
  }
}
