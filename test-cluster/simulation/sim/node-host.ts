import { ClusterError, must, uuidFromBytes } from '@trimaran/common'
import type { LogLevel, NodeId, Prng } from '@trimaran/common'
import type { CrashMode, SimDisk } from '@trimaran/log/testing'
import type { InitialSecurity } from '@trimaran/metadata'
import type { DurableState } from '@trimaran/raft'
import { type FetchReservation, ResponseBudget } from '@trimaran/listener/response-budget'
import { Journal } from '@trimaran/server/journal/journal'
import { ClusterNode, type ClusterNodeOptions } from '@trimaran/server/node'
import { newHistoryId } from '@trimaran/storage/new-history-id'
import { recoverQuorum, readSurvivingMetadata } from '@trimaran/quorum-recovery/recover-quorum'
import { toQuorumWrites } from '../checkers/quorum.ts'
import { noFault } from './device.ts'
import { type NodeDisks, replicaNameOf } from './disk.ts'
import { acceptingRestores } from './log-dirs/restores.ts'
import type { Host, SimNetwork } from './network.ts'
import { SimLinks } from './network-links.ts'
import { SimClock } from './ports.ts'
import { type SmallBudgets, WatchedReservation } from './small-budgets.ts'
import { simThreads, type ThreadProfile } from './threads.ts'
import type { SimObjectStore } from './tiering/object-store.ts'
import { freeBallast } from './volumes.ts'
import type { Owner, World } from './world.ts'

export interface NodeSpec {
  readonly nodeId: NodeId
  readonly clusterId?: string
  /** Nodes with the same number lose power together. By default each has its own machine. */
  readonly machine?: number | undefined
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  readonly voters: readonly NodeId[]
  readonly properties: ReadonlyMap<string, string>
  readonly segmentBytesMax?: number | undefined
  readonly initialSecurity?: InitialSecurity
  readonly budgets?: SmallBudgets | undefined
  readonly snapshotLoadSlices?: ClusterNodeOptions['snapshotLoadSlices']
  readonly stepsPerSlice?: number | undefined
  readonly threads?: ThreadProfile | undefined
  readonly objectStore?: SimObjectStore | undefined
  readonly sourceObjectStore?: SimObjectStore | undefined
  /**
   * How long a sole voter with an empty store waits for an existing quorum before bootstrapping
   * one.
   */
  readonly bootstrapDelayMs: number
  readonly wallSkewMs: number
  /** The duration of an event loop iteration: see SimClock. */
  readonly turnUs: number
}

/** Reports a node's activity to the checkers and the trace. */
export interface NodeWatch {
  started(node: SimNode): void
  stopped(node: SimNode): void
  /** Called when a stopped node's quorum store is wiped or restored from a backup. */
  storeReplaced(node: SimNode): void
  log(
    node: SimNode,
    level: LogLevel,
    phrase: string,
    fields: Readonly<Record<string, unknown>>,
  ): void
  /** Called when a consumer fetch has to wait for memory. */
  waitedForMemory(): void
  failed(error: unknown): void
  /** Called when the node halts itself, which terminates its process. */
  halted(node: SimNode, error: unknown): void
}

/** The contents of a node's primary disk at one instant. */
export interface DiskSnapshot {
  readonly directoryId: string
  readonly logs: SimDisk
  readonly quorum: DurableState
}

const clusterId = 'simulatedClusterAAAAAA'
export const controllerListenerName = 'CONTROLLER'

const host = (id: NodeId): string => `node-${id}`

/** A simulated machine. It runs successive ClusterNode incarnations on the same disks. */
export class SimNode {
  readonly spec: NodeSpec
  readonly owner: Owner
  readonly host: Host
  readonly disks: NodeDisks
  /** The events of all its incarnations. */
  readonly journal = new Journal()
  /** This is null while the process is down. */
  node: ClusterNode | null = null
  isStopping = false
  /**
   * True from an unclean shutdown until the node re-registers. It counts against the fault budget.
   */
  diedUncleanly = false
  /** True if it lost unsynced writes during that period. */
  lostWrites = false
  /** True if it also lost synced writes during that period. */
  isWiped = false
  /**
   * True from a failure of its disk until its next start. Writes that the disk has confirmed may be
   * lost.
   */
  hasFailingDisk = false
  /** True while it belongs to a second quorum, during which clients cannot connect to it. */
  isForeign = false
  /** The configured voters. A change takes effect on the next start. */
  voters: readonly NodeId[]
  /** Called once, just before the next process opens its logs. */
  beforeNextStart: (() => void) | null = null
  readonly clients = new Set<{ serverDied(isNoticed: boolean): void }>()
  readonly #world: World
  readonly #network: SimNetwork
  readonly #random: Prng
  readonly #watch: NodeWatch
  #directoryId: string
  #properties: ReadonlyMap<string, string>
  readonly #clock: SimClock
  #storeBackup: DurableState | null = null
  /**
   * The voter's directory ID when it last stopped, or null if its store has been replaced since.
   */
  #lastVoterId: string | null = null
  #whenDown: ((isClean: boolean) => void)[] = []
  hasLostMetadata = false
  #wallPeakMs = 0
  #responses: ResponseBudget | null = null

  constructor(options: {
    readonly spec: NodeSpec
    readonly world: World
    readonly owner: Owner
    readonly network: SimNetwork
    readonly disks: NodeDisks
    readonly random: Prng
    readonly watch: NodeWatch
  }) {
    this.spec = options.spec
    this.voters = options.spec.voters
    this.#world = options.world
    this.owner = options.owner
    this.#network = options.network
    this.disks = options.disks
    this.#random = options.random
    this.#watch = options.watch
    this.#properties = options.spec.properties
    this.#directoryId = uuidFromBytes(options.random.bytes(16))
    this.#clock = new SimClock(options.world, options.owner, options.spec)
    this.host = options.network.addHost(options.spec.nodeId, options.owner)
  }

  get id(): NodeId {
    return this.spec.nodeId
  }

  get directoryId(): string {
    return this.#directoryId
  }

  get isUp(): boolean {
    return this.node !== null
  }

  /**
   * True if the node runs and the controller knows its state. A crashed node may leave the ISR on
   * registering.
   */
  get isSound(): boolean {
    return (
      this.isUp && !this.diedUncleanly && !this.hasFailingDisk && !this.disks.hasOfflineDirectory
    )
  }

  get hasRot(): boolean {
    return this.disks.replicaFaults.corruption.size > 0
  }

  get isPaused(): boolean {
    return this.owner.pausedUntilUs > this.#world.nowUs
  }

  start(): void {
    if (this.node !== null) return
    // A disk that failed works again after a restart.
    this.hasFailingDisk = false
    this.disks.fails = noFault
    freeBallast(this)
    const { nodeId, roles } = this.spec
    if (!roles.broker) {
      // A controller-only node has no logs to lose. A real process creates this directory for
      // meta.properties.
      this.diedUncleanly = false
      this.disks.logs.makeDirectory('logs')
      this.disks.logs.writeBack()
    }
    const properties = acceptingRestores(this.#properties, this.disks, this.#directoryId)
    const { budgets, threads, initialSecurity } = this.spec
    this.#responses = budgets === undefined ? null : new ResponseBudget(budgets.responseBytes)
    const secondaryLogDirs = this.#openSecondaries()
    this.beforeNextStart?.()
    this.beforeNextStart = null
    try {
      this.node = new ClusterNode({
        machineId: `machine-${this.spec.machine ?? this.id}`,
        config: {
          nodeId,
          clusterId: this.spec.clusterId ?? clusterId,
          directoryId: this.#directoryId,
          roles,
          voters: this.voters.map(id => ({ nodeId: id, host: host(id), port: 9093 })),
          endpoints: [
            {
              listener: 'PLAINTEXT',
              host: host(nodeId),
              port: 9092,
              securityProtocol: 'PLAINTEXT',
            },
          ],
          nodeHost: host(nodeId),
          nodePort: 9093,
          controllerListenerName,
          logDirectory: 'logs',
          bootstrapDelayMs: this.spec.bootstrapDelayMs,
          properties,
          ...(initialSecurity && { initialSecurity }),
        },
        clock: this.#clock,
        random: this.#random.fork(this.owner.incarnation),
        threads: threads && simThreads(this.#world, this.owner, this.#random.fork(0), threads),
        disk: this.disks.logs,
        secondaryLogDirs,
        objectStore: this.spec.objectStore?.connect(this.owner),
        sourceObjectStore: this.spec.sourceObjectStore?.connect(this.owner),
        replicasPerTurn: 2,
        snapshotLoadSlices: this.spec.snapshotLoadSlices,
        segmentBytesMax: this.spec.segmentBytesMax,
        newLogsPerIteration: 1,
        warmLogBytes: 2048,
        indexBytesMax: 1024,
        budgets,
        durable: this.disks.quorum.durable.load(),
        store: this.disks.store(this.#world, this.owner),
        links: new SimLinks(this.#network, this.host, this.#clock, properties),
        logEvent: (level, phrase, fields = {}) => this.#watch.log(this, level, phrase, fields),
        journal: this.journal,
        onFatal: error => this.#watch.halted(this, error),
      })
    } catch (error) {
      return this.#onStartupError(error)
    }
    this.#watch.started(this)
    this.node.start()
  }

  /** Only a failure of its primary disk may prevent a node from starting. It then tries again. */
  #onStartupError(error: unknown): void {
    if (!this.hasFailingDisk || !(error instanceof ClusterError)) return this.#watch.failed(error)
    this.diedUncleanly = true
    this.#end('process', 'dead')
    this.#world.after(1, this.#world.outside, () => this.start())
  }

  #openSecondaries(): ClusterNodeOptions['secondaryLogDirs'] {
    const { secondaries, hasOfflineDirectory } = this.disks
    // The replicas of a directory that was offline count as shut down uncleanly.
    if (hasOfflineDirectory) this.diedUncleanly = true
    return secondaries.length === 0 ? undefined : secondaries.map(device => device.open())
  }

  /**
   * Mode `process` is a kill -9, which the page cache survives. Other modes are a power loss, which
   * discards unsynced writes.
   */
  crash(mode: CrashMode): void {
    if (this.node === null) return
    // Earlier losses still count until the node has re-registered.
    if (!this.diedUncleanly) {
      this.isWiped = false
      this.lostWrites = false
    }
    this.diedUncleanly = true
    if (mode !== 'process') this.lostWrites = true
    this.#end(mode, mode === 'process' ? 'dead' : 'vanished')
  }

  /** Stops the node cleanly, as SIGTERM does, and then calls `stopped`. */
  stop(stopped: () => void): void {
    const { node } = this
    if (node === null || this.isStopping) return
    this.isStopping = true
    freeBallast(this)
    const { incarnation } = this.owner
    node.shutdown().then(
      () => {
        if (this.owner.incarnation !== incarnation) return
        this.#end('process', 'dead', true)
        stopped()
      },
      (error: unknown) => {
        if (!(error instanceof ClusterError)) this.#watch.failed(error)
      },
    )
  }

  /** Returns a new connection's memory reservation, in seeds with small memory budgets. */
  newRecordMemory(): FetchReservation | undefined {
    if (this.#responses === null) return undefined
    return new WatchedReservation(this.#responses, () => this.#watch.waitedForMemory())
  }

  /** Calls `down` once when the process exits for any reason. */
  whenDown(down: (isClean: boolean) => void): void {
    this.#whenDown.push(down)
  }

  failed(error: unknown): void {
    this.#watch.failed(error)
  }

  /** The settings take effect on the next start. */
  reconfigure(settings: Iterable<readonly [string, string]>): void {
    this.#properties = new Map([...this.#properties, ...settings])
  }

  /**
   * Wipes a stopped node's log disk. A voter keeps its directory ID, which is part of its identity
   * in the quorum.
   */
  wipe(): void {
    this.isWiped = true
    this.disks.wipe()
    if (!this.spec.roles.controller) this.#renewDirectory()
  }

  /** Wipes a stopped node's logs and quorum store. */
  loseDisk(): void {
    this.#losesLogs()
    this.disks.wipe()
    this.disks.backup = null
    this.loseStore()
    this.#renewDirectory()
  }

  /** Wipes a stopped node's quorum store and keeps its logs. */
  loseStore(): void {
    this.hasLostMetadata = true
    this.#storeBackup = null
    this.#replaceStore(null)
  }

  /** The end offset of the store's backup; null if there is none. */
  get storeBackupEnd(): number | null {
    const backup = this.#storeBackup
    return backup && backup.logStartOffset + backup.entries.length
  }

  /** Restores a stopped node's quorum store from the backup and keeps its logs. */
  restoreStore(): void {
    this.#replaceStore(must(this.#storeBackup, 'a backup exists'))
    this.#storeBackup = null
  }

  #replaceStore(state: DurableState | null): void {
    const { quorum } = this.disks
    quorum.wipe()
    for (const write of state === null ? [] : toQuorumWrites(state)) quorum.durable.apply(write)
    this.isForeign = false
    this.#lastVoterId = null
    this.#watch.storeReplaced(this)
  }

  /** Recovers the quorum from this node, which must be stopped. */
  recoverQuorum(): void {
    const { durable } = this.disks.quorum
    const voter = {
      nodeId: this.id,
      directoryId: this.#directoryId,
      host: host(this.id),
      port: 9093,
    }
    const name = newHistoryId({ clock: this.#clock, random: this.#random })
    durable.apply(recoverQuorum(readSurvivingMetadata(durable.load()), { voter, name }))
  }

  /** Modifies the partition directory at `path` of a stopped node. */
  harm(path: string, change: () => void): void {
    this.#losesLogs()
    const { replicaFaults, harmCounts } = this.disks
    const name = replicaNameOf(path)
    replicaFaults.operator.add(name)
    harmCounts.set(name, (harmCounts.get(name) ?? 0) + 1)
    this.disks.fails = noFault
    change()
  }

  /** Counts the node against the fault budget, even if it stopped cleanly. */
  #losesLogs(): void {
    this.isWiped = true
    this.diedUncleanly = true
  }

  /** The voter's directory ID, or null if the node has not started since it lost its store. */
  get voterId(): string | null {
    return this.node === null ? this.#lastVoterId : this.node.raft.status.directoryId
  }

  get withdrawalReason(): string | null {
    return this.node?.raft.status.withdrawalReason?.cause ?? null
  }

  #renewDirectory(): void {
    this.#directoryId = uuidFromBytes(this.#random.fork(this.owner.incarnation).bytes(16))
  }

  get hasBackup(): boolean {
    return this.disks.backup !== null
  }

  /** Backs up the logs and quorum store, whether or not the node is running. */
  backUp(): void {
    for (const device of this.disks.all) device.backUp()
    this.#storeBackup = this.disks.quorum.durable.load()
  }

  /**
   * Restores a stopped node's logs from the backup. Later writes are lost without a trace on disk.
   */
  restore(extent: 'all' | 'primary'): void {
    this.isWiped = true
    this.disks.restoreLogs(extent)
  }

  snapshotDisk(): DiskSnapshot {
    const { logs, quorum } = this.disks
    return { directoryId: this.#directoryId, logs: logs.clone(), quorum: quorum.durable.load() }
  }

  /** Gives a stopped node a snapshot of its own disk, or of the node that it is a clone of. */
  loadDisk({ directoryId, logs, quorum }: DiskSnapshot): void {
    this.#directoryId = directoryId
    this.disks.logs.restore(logs)
    this.#replaceStore(quorum)
  }

  get wallMs(): number {
    return this.#clock.wallMs()
  }

  /** The highest wall clock time that the node has ever had. */
  get wallPeakMs(): number {
    return Math.max(this.wallMs, this.#wallPeakMs)
  }

  jumpWallClock(byMs: number): void {
    this.#wallPeakMs = this.wallPeakMs
    this.#clock.wallSkewMs += byMs
  }

  pause(untilUs: number): void {
    this.owner.pausedUntilUs = Math.max(this.owner.pausedUntilUs, untilUs)
  }

  #end(mode: CrashMode, how: 'dead' | 'vanished', isClean = false): void {
    this.#lastVoterId = this.voterId
    this.#watch.stopped(this)
    this.node?.halt()
    this.node = null
    this.isStopping = false
    this.owner.incarnation++
    this.owner.pausedUntilUs = 0
    this.disks.crash(mode)
    freeBallast(this)
    this.#network.died(this.host, how)
    for (const client of Array.from(this.clients)) client.serverDied(how === 'dead')
    this.clients.clear()
    for (const down of this.#whenDown.splice(0)) down(isClean)
  }
}
