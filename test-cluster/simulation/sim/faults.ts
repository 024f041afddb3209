import { type NodeId, Prng } from '@trimaran/common'
import { type CrashMode, crashModes, type DiskOperation } from '@trimaran/log/testing'
import { BadDisks } from './bad-disks.ts'
import { cleanedSuffix } from './disk.ts'
import { FaultBudget } from './fault-budget.ts'
import { LogDirFaults } from './log-dirs/log-dir-faults.ts'
import { mayLosePower } from './machines.ts'
import { networkFaults } from './network-faults.ts'
import type { SimNetwork } from './network.ts'
import type { SimNode } from './node-host.ts'
import { OperatorFaults } from './operators/operator-faults.ts'
import { derivedKinds, type FileKind, Rot, type RotOptions } from './rot.ts'
import type { Decision } from './plan.ts'
import { StartupFaults } from './startup-faults.ts'
import {
  drawOtherSettings,
  type FaultKind,
  faultKinds,
  isLogDirFault,
  isStoreFault,
  type Swarm,
} from './swarm.ts'
import type { SimObjectStore } from './tiering/object-store.ts'
import { StoreFaults } from './tiering/store-faults.ts'
import { crowdVolume, growVolume, shrinkVolume } from './volumes.ts'
import type { World } from './world.ts'

export interface NemesisOptions extends RotOptions {
  readonly world: World
  readonly plan: readonly Decision[]
  readonly swarm: Swarm
  readonly network: SimNetwork
  readonly store: SimObjectStore | undefined
  /**
   * Called before a disk operation fails. Returns false for a checker's operation, which must
   * succeed.
   */
  readonly diskFails: (node: SimNode) => boolean
  readonly areVotersChanging: () => boolean
  /** Called when all nodes of one machine have lost their unsynced writes. */
  readonly machineLostPower: () => void
}

const failingOperations: readonly (readonly DiskOperation[])[] = [
  ['sync'],
  ['append'],
  ['append', 'sync', 'writeFileAtomic'],
]

const clockJumpMaxMs = 120_000

/** Operations that need free space. */
const fillingOperations: readonly DiskOperation[] = ['append', 'writeFileAtomic']

/** The operations of a compaction segment swap. If one fails, the node halts immediately. */
const swapOperations: readonly DiskOperation[] = [
  'append',
  'rename',
  'syncDirectory',
  'writeFileAtomic',
]
const swapOperationsMax = 16

/**
 * Faults that `strike-deciding` injects in the few milliseconds in which a node ends a transaction.
 */
const decidingFaults: readonly FaultKind[] = [
  'kill',
  'cut-power',
  'stop',
  'pause',
  'cut',
  'mute-or-deafen',
  'break-link',
]

/** Just over the five seconds that a transaction coordinator waits for a log write. */
const stallMs = 5_100

/** Crash modes in which writes that were not synced may be lost. */
const lossyModes = crashModes.filter(mode => mode !== 'process')

/** Injects a seed's faults within the `FaultBudget`. See also network-faults.ts and operators/. */
export class Nemesis {
  readonly counts: Record<FaultKind, number>
  readonly badDisks: BadDisks
  readonly #options: NemesisOptions
  /** The random stream of the fault being injected. */
  #random = new Prng(0)
  #isOver = false
  readonly #rot: Rot
  readonly #budget: FaultBudget
  readonly #logDirs: LogDirFaults
  readonly #startupFaults: StartupFaults
  readonly #storeFaults: StoreFaults | undefined
  readonly #operators: OperatorFaults
  /** The crash mode for each node that is being killed during compaction. */
  readonly #endings = new Map<NodeId, CrashMode>()
  /** The random streams of pending `strike-deciding` faults, by victim. */
  readonly #pendingStrikes = new Map<SimNode, Prng>()

  constructor(options: NemesisOptions) {
    this.#options = options
    this.#rot = new Rot(options)
    this.badDisks = new BadDisks({ ...options, rot: this.#rot, after: this.#after })
    this.#budget = new FaultBudget({ ...options, rot: this.#rot, fsyncs: options.swarm.fsyncs })
    this.#operators = new OperatorFaults({
      ...options,
      rot: this.#rot,
      budget: this.#budget,
      isOver: () => this.#isOver,
    })
    const context = {
      ...options,
      budget: this.#budget,
      after: this.#after,
      isOver: () => this.#isOver,
      strike: (kind: FaultKind, victim: SimNode, random: Prng) => {
        this.#random = random
        return this.#strike(kind, victim)
      },
    }
    this.#logDirs = new LogDirFaults(context)
    this.#startupFaults = new StartupFaults(context, this.#logDirs)
    this.#storeFaults = options.store && new StoreFaults(options.store, context)
    this.counts = Object.fromEntries(faultKinds.map(kind => [kind, 0])) as never
  }

  start(): void {
    if (this.#options.swarm.operators !== null) this.#operators.start()
    for (const decision of this.#options.plan)
      this.#after(decision.atMs, () => this.#execute(decision))
  }

  /** Runs an action later, unless the fault phase has ended by then. */
  readonly #after = (delayMs: number, run: () => void): void => {
    const { world } = this.#options
    world.after(delayMs * 1000, world.outside, () => {
      if (!this.#isOver) run()
    })
  }

  /** Ends all faults: repairs the network and starts nodes that are down or whose disk fails. */
  heal(beforeStarts: () => void): void {
    this.#isOver = true
    const { network, nodes } = this.#options
    network.heal()
    this.badDisks.heal()
    this.#logDirs.heal()
    this.#storeFaults?.heal()
    for (const node of nodes) {
      for (const device of node.disks.all) growVolume(device)
      // A failed log directory works again only in a new process.
      if (node.hasFailingDisk && node.isUp) node.crash('process')
    }
    beforeStarts()
    for (const node of nodes) if (!node.isUp) node.start()
  }

  /** Ends the disk faults that outlast `heal`. */
  repairDisks(): void {
    this.badDisks.endHangs()
    this.#logDirs.repair(this.#random)
  }

  #execute({ kind, victim: id, stream }: Decision): void {
    this.#random = new Prng(stream)
    const victim = this.#options.nodes[id - 1] ?? this.#controller()
    const role = roleOf(victim)
    if (!this.#strike(kind, victim)) return
    this.counts[kind]++
    this.#options.mark(`${kind} of ${role}`)
  }

  #controller(): SimNode {
    const { nodes } = this.#options
    return nodes.find(({ node }) => node?.controller?.isActive === true) ?? this.#random.pick(nodes)
  }

  /** Returns false if the fault is not allowed now. */
  #strike(kind: FaultKind, victim: SimNode): boolean {
    const { network, nodes, trace } = this.#options
    const all = nodes.map(({ id }) => id)
    const peer = this.#random.pick(all.filter(id => id !== victim.id))
    if (isLogDirFault(kind)) return this.#logDirs.strike(kind, victim, this.#random)
    if (isStoreFault(kind)) return this.#storeFaults?.strike(kind, victim, this.#random) ?? false
    switch (kind) {
      case 'kill':
        return this.#kill(victim)
      case 'cut-power':
        return this.#cutPower(victim)
      case 'blackout':
        return this.#options.swarm.machines ? this.#cutMachine(victim) : this.#blackout()
      case 'stop':
        return this.#stop(victim)
      case 'pause':
        return this.#pause(victim)
      case 'fail-disk':
        return this.#failDisk(victim, 'DISK_FAILED', this.#random.pick(failingOperations))
      case 'fill-disk':
        return this.#failDisk(victim, 'DISK_FULL', fillingOperations)
      case 'hang-disk':
        return this.badDisks.hang(victim, this.#random)
      case 'fail-reads':
        return this.badDisks.failReads(victim, this.#random)
      case 'fail-startup':
        return this.#startupFaults.strike(victim, this.#random)
      case 'shrink-volume':
        return shrinkVolume({ victim, nodes, trace, random: this.#random, after: this.#after })
      case 'crowd-volume':
        return crowdVolume({ victim, nodes, trace, random: this.#random, after: this.#after })
      case 'jump-clock':
        return this.#jumpClock(victim)
      case 'reconfigure':
        return this.#reconfigure(victim)
      case 'wipe':
        return this.#wipe(victim)
      case 'restore':
        return this.#backUpOrRestore(victim)
      case 'rot':
        return this.#rotNowOrStopped(victim, derivedKinds)
      case 'rot-records':
        return this.#rotNowOrStopped(victim, ['segment'])
      case 'lose-disk':
        return this.#loseDisk(victim)
      case 'harm-files':
      case 'remove-quorum':
      case 'restore-quorum':
        return this.#operators.strike(kind, victim, this.#random)
      case 'outage':
        return this.#operators.outage(victim, this.#random)
      case 'kill-compacting':
        return this.#killCompacting(victim)
      case 'strike-deciding':
        this.#pendingStrikes.set(victim, this.#random)
        return true
      default:
        return networkFaults[kind]({
          network,
          all,
          victim: victim.id,
          peer,
          random: this.#random,
          trace,
          after: this.#after,
        })
    }
  }

  /** Called when the node appends a transaction decision or marker. */
  deciding(victim: SimNode): void {
    const random = this.#pendingStrikes.get(victim)
    if (random === undefined) return
    this.#pendingStrikes.delete(victim)
    this.#after(random.pick([0, 0, 1, 3, 10]), () => {
      this.#random = random
      if (random.chance(1, 12)) this.#stallWrites(victim)
      else this.#strike(random.pick(decidingFaults), victim)
    })
  }

  /** Pauses all other nodes, so that the victim remains the leader but cannot commit. */
  #stallWrites(victim: SimNode): void {
    const { world, nodes } = this.#options
    this.#trace(`pause all but ${victim.id} for ${stallMs} ms`)
    for (const node of nodes)
      if (node !== victim && node.isUp) node.pause(world.nowUs + stallMs * 1000)
  }

  #kill(victim: SimNode): boolean {
    if (!victim.isUp || !this.#budget.mayKill(victim)) return false
    this.#trace(`kill ${victim.id}`)
    victim.crash('process')
    this.#startLater(victim)
    return true
  }

  #cutPower(victim: SimNode): boolean {
    if (!victim.isUp || !this.#budget.mayLoseWrites(victim)) return false
    const mode = this.#random.pick(lossyModes)
    this.#trace(`cut-power ${victim.id} ${mode}`)
    victim.crash(mode)
    this.#startLater(victim)
    return true
  }

  /**
   * Makes writes or fsyncs fail until the machine restarts. Restarting only the process is not
   * enough: data from a failed fsync stays in the page cache, where it would look durable.
   */
  #failDisk(
    victim: SimNode,
    code: 'DISK_FAILED' | 'DISK_FULL',
    failing: readonly DiskOperation[],
  ): boolean {
    if (!victim.isUp || victim.isStopping || !this.#budget.mayLoseWrites(victim)) return false
    this.#trace(`disk of ${victim.id}: ${code} at ${failing.join(' ')}`)
    const { incarnation } = victim.owner
    victim.disks.fails = operation =>
      failing.includes(operation) && this.#options.diskFails(victim) ? code : null
    victim.hasFailingDisk = true
    this.#after(this.#random.between(10, 800), () => {
      if (victim.owner.incarnation === incarnation) this.#replaceDisk(victim)
    })
    return true
  }

  /**
   * Kills the process or machine at a random disk operation of the next compaction segment swap.
   * The node sees a disk failure.
   */
  #killCompacting(victim: SimNode): boolean {
    const { mark } = this.#options
    if (!victim.isUp || victim.isStopping || victim.hasFailingDisk) return false
    const wanted = this.#random.pick(crashModes)
    const diesAt = this.#random.between(0, swapOperationsMax)
    /** The directory of the log whose segments are being replaced; null if there is none. */
    let directory: string | null = null
    let done = 0
    this.#trace(`${victim.id} will crash during compaction`)
    victim.disks.fails = (operation, path) => {
      if (victim.hasFailingDisk) return 'DISK_FAILED'
      if (operation === 'rename' && path.endsWith(cleanedSuffix)) {
        directory = path.slice(0, path.lastIndexOf('/') + 1)
        done = 0
      }
      const isSwap = directory !== null && `${path}/`.startsWith(directory)
      if (!isSwap || !swapOperations.includes(operation) || done++ < diesAt) return null
      directory = null
      const mode = this.#budget.mayLoseWrites(victim) ? wanted : 'process'
      const mayDie = !this.#isOver && this.#budget.mayKill(victim)
      if (!mayDie || !this.#options.diskFails(victim)) return null
      this.#endings.set(victim.id, mode)
      mark('compaction: killed in the middle')
      victim.hasFailingDisk = true
      return 'DISK_FAILED'
    }
    return true
  }

  /** A failed write or fsync ends the process (docs/internals/decisions.md, 14). */
  diskStoppedNode(victim: SimNode): void {
    const { world } = this.#options
    const { incarnation } = victim.owner
    world.after(0, world.outside, () => {
      if (victim.owner.incarnation === incarnation) this.#replaceDisk(victim)
    })
  }

  /**
   * Restarts a machine whose disk has failed. If losing its writes would now exceed the fault
   * budget, its page cache is written back instead.
   */
  #replaceDisk(victim: SimNode): void {
    const ending = this.#endings.get(victim.id)
    this.#endings.delete(victim.id)
    if (ending !== undefined) {
      this.#trace(`${victim.id} crashed during compaction (${ending})`)
      victim.crash(ending)
      this.#startLater(victim)
      return
    }
    const mode = this.#budget.mayLoseWrites(victim) ? 'lose-all' : 'process'
    this.#trace(`restart of ${victim.id} after its disk failed (${mode})`)
    victim.crash(mode)
    if (mode === 'process') victim.disks.logs.writeBack()
    this.#startLater(victim)
  }

  /** Cuts power to all machines at once. Used only in seeds that fsync before acknowledging. */
  #blackout(): boolean {
    const { nodes } = this.#options
    if (this.#budget.isLossPending() || this.#rot.isAnywhere) return false
    this.#trace('blackout')
    for (const node of nodes) {
      if (!node.isUp) continue
      node.crash(this.#random.pick(lossyModes))
      this.#startLater(node)
    }
    return true
  }

  /** Cuts power to the victim's machine, which also empties the page cache of killed nodes. */
  #cutMachine({ spec: { machine } }: SimNode): boolean {
    const { nodes, image, machineLostPower } = this.#options
    const onMachine = nodes.filter(({ spec }) => spec.machine === machine)
    if (!mayLosePower(onMachine, nodes, image())) return false
    this.#trace(`blackout of the machine of ${onMachine.map(({ id }) => id).join(' ')}`)
    for (const node of onMachine) {
      const mode = this.#random.pick(lossyModes)
      if (node.isUp) {
        node.crash(mode)
        this.#startLater(node)
      } else if (node.diedUncleanly) {
        node.lostWrites = true
        node.disks.crash(mode)
      }
    }
    machineLostPower()
    return true
  }

  #stop(victim: SimNode, stopped: () => void = () => {}): boolean {
    if (!victim.isUp || victim.isStopping) return false
    this.#trace(`stop ${victim.id}`)
    victim.stop(() => {
      this.#trace(`stopped ${victim.id}`)
      stopped()
      this.#startLater(victim)
    })
    return true
  }

  /** Stops or kills the node and restarts it with different settings. */
  #reconfigure(victim: SimNode): boolean {
    if (!(this.#random.chance(1, 2) ? this.#stop(victim) : this.#kill(victim))) return false
    const settings = drawOtherSettings(this.#random)
    this.#trace(`${victim.id} will restart with ${settings.map(one => one.join('=')).join(' ')}`)
    victim.reconfigure(settings)
    return true
  }

  /** Restarts the node without its logs but with its quorum store. `#loseDisk` removes both. */
  #wipe(victim: SimNode): boolean {
    if (!victim.isUp || !this.#budget.mayLoseLogs(victim)) return false
    this.#trace(`wipe ${victim.id}`)
    victim.crash('lose-all')
    victim.wipe()
    this.#startLater(victim)
    return true
  }

  #loseDisk(victim: SimNode): boolean {
    if (this.#options.swarm.operators !== null)
      return this.#operators.strike('lose-disk', victim, this.#random)
    if (!victim.isUp || !victim.spec.roles.controller || !this.#budget.mayLoseLogs(victim))
      return false
    if (!this.#budget.mayLoseStore(victim)) return false
    this.#trace(`${victim.id} loses its whole disk, including the quorum's store`)
    victim.crash('lose-all')
    victim.loseDisk()
    this.#startLater(victim)
    return true
  }

  /**
   * Restores the log disk from a backup, or backs up a running or cleanly stopped node. Taking a
   * backup does not count as a fault.
   */
  #backUpOrRestore(victim: SimNode): boolean {
    if (!victim.isUp) return false
    if (!victim.hasBackup || this.#random.chance(1, 3)) {
      this.#trace(`back up ${victim.id}`)
      if (this.#random.chance(1, 2)) this.#stop(victim, () => victim.backUp())
      else victim.backUp()
      return false
    }
    if (!this.#budget.mayLoseLogs(victim)) return false
    this.#trace(`restore ${victim.id}`)
    victim.crash('lose-all')
    victim.restore(this.#random.fork(1).pick(['all', 'primary'] as const))
    this.#startLater(victim)
    return true
  }

  /** Flips bits while the node runs, after it has stopped cleanly, or after it was killed. */
  #rotNowOrStopped(victim: SimNode, kinds: readonly FileKind[]): boolean {
    if (!victim.isUp || victim.isStopping) return false
    const details = this.#random.fork(1)
    const how = this.#random.pick(['runs', 'stopped', 'killed'] as const)
    if (how === 'runs') return this.#rot.strike(victim, details, kinds)
    if (how === 'stopped') return this.#stop(victim, () => this.#rot.strike(victim, details, kinds))
    if (!this.#kill(victim)) return false
    this.#rot.strike(victim, details, kinds)
    return true
  }

  #pause(victim: SimNode): boolean {
    const { world } = this.#options
    if (!victim.isUp) return false
    const forMs = this.#random.chance(1, 2)
      ? this.#random.between(10, 300)
      : this.#random.between(300, 5_000)
    this.#trace(`pause ${victim.id} for ${forMs} ms`)
    victim.pause(world.nowUs + forMs * 1000)
    return true
  }

  /** Moves the wall clock forward or back. Timeouts use the monotonic clock and are unaffected. */
  #jumpClock(victim: SimNode): boolean {
    const byMs = this.#random.between(-clockJumpMaxMs, clockJumpMaxMs)
    this.#trace(`wall clock of ${victim.id} jumps by ${byMs} ms`)
    victim.jumpWallClock(byMs)
    return true
  }

  #startLater(node: SimNode): void {
    const { world, swarm } = this.#options
    const downUs = this.#random.between(5, swarm.downMaxMs) * 1000
    const wasOver = this.#isOver
    world.after(downUs, world.outside, () => {
      // The healing phase has already started the node. If it is down again, a disaster stopped it.
      if (node.isUp || this.#isOver !== wasOver) return
      this.#trace(`start ${node.id}`)
      node.start()
    })
  }

  #trace(what: string): void {
    this.#options.trace(what)
  }
}

function roleOf({ node }: SimNode): 'the controller' | 'a leader' | 'another' {
  if (node?.controller?.isActive === true) return 'the controller'
  for (const { role } of node?.broker?.partitions() ?? []) if (role === 'leader') return 'a leader'
  return 'another'
}
