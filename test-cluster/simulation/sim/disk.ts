import type { CrashMode, SimDisk } from '@trimaran/log/testing'
import type { QuorumStore, QuorumWrite } from '@trimaran/raft'
import { SimulatedStore } from '@trimaran/raft/testing'
import { Device, type DeviceOptions } from './device.ts'
import { SecondaryDevice } from './log-dirs/secondary-device.ts'
import { SimClock } from './ports.ts'
import { Owner, type World } from './world.ts'

/** Notifies the checkers of writes to the quorum store. */
export interface StoreWatch {
  writing(write: QuorumWrite): void
  durable(write: QuorumWrite): void
}

/** The suffix of the file that a compacted segment is written to. */
export const cleanedSuffix = '.cleaned'

/** A node's persistent state: the primary disk with the quorum store, and any secondary disks. */
export class NodeDisks extends Device {
  readonly quorum: SimulatedStore
  readonly secondaries: SecondaryDevice[] = []
  readonly all: Device[] = [this]
  /** The faults injected into each replica, by `replicaNameOf`. A move carries them along. */
  readonly replicaFaults = {
    corruption: new Set<string>(),
    readErrors: new Set<string>(),
    operator: new Set<string>(),
    /** The replica was on one of several disks, which was then replaced or restored. */
    lostDisk: new Set<string>(),
  }
  /** How often a disk has lost power, or was wiped, restored or removed. */
  lossCount = 0
  /** True once a disk has been replaced or restored, as opposed to losing power. */
  wasReplaced = false
  /** How often an operator has changed each replica's files, by `replicaNameOf`. */
  readonly harmCounts = new Map<string, number>()
  #lastNumber = 1
  readonly #watch: StoreWatch
  readonly #options: DeviceOptions

  constructor(
    options: DeviceOptions & { readonly watch: StoreWatch; readonly count?: number | undefined },
  ) {
    super(options, 'logs')
    const { world, owner, random, profile, watch, count = 1 } = options
    this.#watch = watch
    this.#options = options
    const { syncMinUs, syncMaxUs } = profile
    this.quorum = new SimulatedStore({
      // The device keeps working while the process is paused or dead.
      clock: new SimClock(world, new Owner(owner.id)),
      random: random.fork(3),
      delayMs: { min: Math.floor(syncMinUs / 1000), max: Math.ceil(syncMaxUs / 1000) },
    })
    this.quorum.onDurable = write => watch.durable(write)
    while (this.all.length < count) this.addSecondary()
  }

  /** The node uses the disk from its next start. */
  addSecondary(): SecondaryDevice {
    const number = ++this.#lastNumber
    const random = this.#options.random.fork(10 + number)
    const device = new SecondaryDevice({ ...this.#options, random }, `disk${number}`)
    this.secondaries.push(device)
    this.all.push(device)
    return device
  }

  /** Takes a disk out of a stopped node's `log.dirs`, and declares it replaced. */
  removeSecondary(device: SecondaryDevice): void {
    this.secondaries.splice(this.secondaries.indexOf(device), 1)
    this.all.splice(this.all.indexOf(device), 1)
  }

  get hasOfflineDirectory(): boolean {
    return this.secondaries.some(({ state }) => state !== 'online')
  }

  /** The paths of the entries of all log directories. */
  get folders(): string[] {
    return this.all.flatMap(({ logs, path }) => logs.list(path).map(name => `${path}/${name}`))
  }

  secondaryAt(path: string): SecondaryDevice | undefined {
    return this.secondaries.find(each => `${path}/`.startsWith(`${each.path}/`))
  }

  deviceAt(path: string): Device {
    return this.secondaryAt(path) ?? this
  }

  diskAt(path: string): SimDisk {
    return this.deviceAt(path).logs
  }

  /** Runs work that may block on any of the disks. */
  offEventLoop(work: () => void, from = 0): void {
    const device = this.all[from]
    if (device === undefined) work()
    else device.logs.offEventLoop(() => this.offEventLoop(work, from + 1))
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
          world.at(lastUs, owner, () => this.complete('metadata', done))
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
    return this.folders.find(path => names.includes(nameOf(path))) ?? null
  }

  /** Call this before a disk is replaced or restored. */
  noteLossOf({ logs, path, renamedFolders }: Device): void {
    this.lossCount++
    this.wasReplaced = true
    if (this.secondaries.length === 0) return
    const folders = [...logs.list(path).map(name => `${path}/${name}`), ...renamedFolders]
    for (const folder of folders) this.replicaFaults.lostDisk.add(replicaNameOf(folder))
  }

  /** Wipes the primary disk. */
  wipe(): void {
    for (const device of this.all) this.noteLossOf(device)
    this.logs.wipe()
    // A voter keeps its directory ID.
    this.mayBeOutdated = true
    this.#discardAmbiguousDisks()
    for (const device of this.secondaries) device.backup = null
  }

  /** A secondary disk that is newer than the backup keeps its contents. */
  restoreLogs(extent: 'all' | 'primary'): void {
    for (const device of this.all) this.noteLossOf(device)
    for (const device of extent === 'all' ? this.all : [this]) if (device.backup) device.restore()
    this.#discardAmbiguousDisks()
  }

  /**
   * Without a current placement file, a node rejects two folders of one partition and does not know
   * a missing directory, so in those cases the operator wipes the secondary disks.
   */
  #discardAmbiguousDisks(): void {
    const names = this.folders
      .filter(path => /-(\d+|alias)$/.test(path))
      .map(path => nameOf(path).replace(/\..*/, ''))
    if (new Set(names).size < names.length || this.secondaries.some(each => !each.isMounted))
      for (const device of this.secondaries) device.format()
  }

  override crash(mode: CrashMode): void {
    if (mode !== 'process') this.lossCount++
    this.quorum.crash()
    super.crash(mode)
    for (const device of this.secondaries) device.crash(mode)
  }
}

/**
 * Returns `topic-partition` for a path in or of a partition directory. It is in lower case, because
 * topics that differ only in case compete for one directory name on some disks.
 */
export const replicaNameOf = (path: string): string =>
  (path.split('/')[1] ?? '').replace(/\..*/, '').toLowerCase()

const nameOf = (path: string): string => path.slice(path.indexOf('/') + 1)
