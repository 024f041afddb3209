import type { Prng } from '@trimaran/common'
import { type CrashMode, SimDisk } from '@trimaran/log/testing'
import type { QuorumStore, QuorumWrite } from '@trimaran/raft'
import { SimulatedStore } from '@trimaran/raft/testing'
import { SimClock } from './ports.ts'
import { Owner, type World } from './world.ts'

export interface DiskProfile {
  readonly syncMinUs: number
  readonly syncMaxUs: number
  /** One in this many fsyncs stalls for up to `stallMaxUs`. 0 disables stalls. */
  readonly stallOneIn: number
  readonly stallMaxUs: number
}

/** The longest time that a write into the page cache takes. */
const workMaxUs = 300

/** Notifies the checkers of writes to the quorum store. */
export interface StoreWatch {
  writing(write: QuorumWrite): void
  durable(write: QuorumWrite): void
}

/** The suffix of the file that a compacted segment is written to. */
export const cleanedSuffix = '.cleaned'

export const noFault: SimDisk['fault'] = () => null

export type IoKind = 'write' | 'sync' | 'read' | 'metadata'

/** A node's persistent state: the log disk and the quorum store. */
export class NodeDisks {
  readonly logs: SimDisk
  readonly quorum: SimulatedStore
  /** Directories that the node itself renamed for deletion or quarantine. */
  readonly renamedFolders = new Set<string>()
  readonly #watch: StoreWatch
  /**
   * The disk calls this before every operation on the logs. An error code makes the operation fail.
   */
  fails: SimDisk['fault'] = noFault
  hadReadErrors = false
  wasHung = false
  /** Pending completions for each kind of I/O that is hung. */
  readonly #held = new Map<IoKind, (() => void)[]>()
  readonly #inProcess: (run: () => void) => void

  constructor(options: {
    readonly world: World
    /** The process that uses the disk. Completions wait while it is paused. */
    readonly owner: Owner
    readonly random: Prng
    readonly profile: DiskProfile
    readonly ignoresCase: boolean
    readonly watch: StoreWatch
  }) {
    const { world, owner, random, profile, watch } = options
    this.#watch = watch
    this.#inProcess = run => world.after(0, owner, run)
    const { syncMinUs, syncMaxUs, stallOneIn, stallMaxUs } = profile
    const delays = random.fork(1)
    const within = (kind: IoKind, minUs: number, maxUs: number) => (complete: () => void) => {
      const isStalled = stallOneIn > 0 && delays.chance(1, stallOneIn)
      const stallUs = isStalled ? delays.between(0, stallMaxUs) : 0
      world.after(delays.between(minUs, maxUs) + stallUs, owner, () =>
        this.#complete(kind, complete),
      )
    }
    this.logs = new SimDisk({
      random: random.fork(2),
      afterSync: within('sync', syncMinUs, syncMaxUs),
      afterRead: within('read', syncMinUs, syncMaxUs),
      // Page cache writes are fast, unless the kernel throttles writers during writeback.
      afterWork: within('write', 0, workMaxUs),
    })
    this.logs.ignoresCase = options.ignoresCase
    this.logs.fault = (operation, path) => {
      if (operation === 'rename' && /^logs\/[^/]+$/.test(path)) this.renamedFolders.add(path)
      return this.fails(operation, path)
    }
    this.quorum = new SimulatedStore({
      // The device keeps working while the process is paused or dead.
      clock: new SimClock(world, new Owner(owner.id)),
      random: random.fork(3),
      delayMs: { min: Math.floor(syncMinUs / 1000), max: Math.ceil(syncMaxUs / 1000) },
    })
    this.quorum.onDurable = write => watch.durable(write)
  }

  /** Returns the quorum's store, for one incarnation of the process. */
  store(world: World, owner: Owner): QuorumStore {
    const { incarnation } = owner
    let lastUs = 0
    return {
      write: (write, done) => {
        this.#watch.writing(write)
        this.quorum.write(write, () => {
          if (owner.incarnation !== incarnation) return
          // Writes complete in call order, even though simultaneous events are shuffled.
          lastUs = Math.max(lastUs + 1, world.nowUs)
          world.at(lastUs, owner, () => this.#complete('metadata', done))
        })
      },
    }
  }

  /** Returns the path of the partition's directory, or null if there is none. */
  folderOf(
    topic: { readonly name: string; readonly id: string },
    partition: number,
  ): string | null {
    const names = [`${topic.name}-${partition}`, `${topic.name}-${partition}.${topic.id}-alias`]
    const name = this.logs.list('logs').find(one => names.includes(one))
    return name === undefined ? null : `logs/${name}`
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

  #complete(kind: IoKind, complete: () => void): void {
    const held = this.#held.get(kind)
    if (held === undefined) complete()
    else held.push(complete)
  }

  crash(mode: CrashMode): void {
    this.#held.clear()
    this.quorum.crash()
    this.logs.crash(mode)
  }
}
