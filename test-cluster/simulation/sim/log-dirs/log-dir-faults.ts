import type { Prng } from '@trimaran/common'
import { crashModes, type DiskOperation } from '@trimaran/log/testing'
import type { Device, IoKind } from '../device.ts'
import type { FaultBudget } from '../fault-budget.ts'
import type { SimNode } from '../node-host.ts'
import type { RotOptions } from '../rot.ts'
import type { FaultKind, Swarm } from '../swarm.ts'
import { fillSecondaryVolume } from '../volumes.ts'
import { logDirsMax } from './profile.ts'
import type { SecondaryDevice } from './secondary-device.ts'

export interface LogDirFaultOptions extends RotOptions {
  readonly swarm: Swarm
  readonly budget: FaultBudget
  /** See `NemesisOptions`. */
  readonly diskFails: (node: SimNode) => boolean
  /** Runs an action later, unless the fault phase has ended by then. */
  readonly after: (delayMs: number, run: () => void) => void
  readonly strike: (kind: FaultKind, victim: SimNode, random: Prng) => boolean
  readonly isOver: () => boolean
}

const failures: readonly (readonly DiskOperation[])[] = [
  ['sync'],
  ['append'],
  ['rename', 'syncDirectory'],
  ['append', 'sync', 'writeFileAtomic'],
  // Read-only.
  ['append', 'truncate', 'rename', 'remove', 'makeDirectory', 'writeFileAtomic'],
]
const hangs: readonly (readonly IoKind[])[] = [
  ['write', 'sync', 'read'],
  ['write', 'sync'],
  ['sync'],
  ['read'],
]
const movingFaults: readonly FaultKind[] = [
  'kill',
  'cut-power',
  'cut-power',
  'stop',
  'fail-disk',
  'fail-log-dir',
  'fail-log-dir',
  'hang-log-dir',
  'hang-log-dir',
  'fill-log-dir',
  'fail-startup',
  'remount',
  'lose-log-dir',
]
/** Disk operations that begin the steps of a move. */
const moveSteps = {
  copy: (operation, path) => operation === 'makeDirectory' && path.endsWith('-future'),
  'switch-over': (_, path) => path.endsWith('-future/partition.metadata'),
  commit: (operation, path) => operation === 'rename' && path.endsWith('-future'),
} satisfies Record<string, (operation: DiskOperation, path: string) => boolean>
const stepOperationsMax = 16

/** Injects the faults of secondary log directories, and aims all kinds of faults at moves. */
export class LogDirFaults {
  readonly #options: LogDirFaultOptions
  readonly #stalled = new Set<Device>()

  constructor(options: LogDirFaultOptions) {
    this.#options = options
  }

  get #isPermanent(): boolean {
    return this.#options.swarm.logDirs?.checksIsolation === true
  }

  /** Returns false if the fault is not allowed now. */
  strike(kind: FaultKind, victim: SimNode, random: Prng): boolean {
    if (kind === 'strike-moving') return this.#strikeMoving(random)
    if (!victim.isUp || victim.isStopping || !victim.spec.roles.broker) return false
    if (kind === 'remount')
      return this.#restart(victim, random, () => this.#remount(victim, random))
    const { secondaries } = victim.disks
    if (secondaries.length === 0) return false
    const device = random.pick(secondaries)
    if (kind === 'lose-log-dir') {
      if (!this.#options.budget.mayLoseLogs(victim)) return false
      return this.#restart(victim, random, () => this.#lose(victim, device, random))
    }
    if (device.state !== 'online') return false
    if (kind === 'fail-log-dir') return this.#fail(victim, device, random)
    if (kind === 'hang-log-dir') return this.hang(victim, device, random)
    return fillSecondaryVolume(device, { ...this.#options, victim, random })
  }

  /** The replicas return as if shut down uncleanly, so this has the budget of a kill. */
  #fail(victim: SimNode, device: SecondaryDevice, random: Prng): boolean {
    const { budget, trace, diskFails } = this.#options
    if (!budget.mayKill(victim)) return false
    if (random.chance(1, 6)) {
      trace(`${device.path} of ${victim.id} is unmounted`)
      device.logs.offEventLoop(() => device.logs.removeFile(device.probePath))
      device.state = 'failed'
    } else {
      const failing = random.pick(failures)
      trace(`${device.path} of ${victim.id} fails at ${failing.join(' ')}`)
      device.state = 'failing'
      device.fails = operation => {
        if (!failing.includes(operation) || !diskFails(victim)) return null
        // A failed removal of a folder is only retried at the next start.
        if (operation !== 'remove') device.state = 'failed'
        return 'DISK_FAILED'
      }
    }
    victim.whenDown(() => {
      if (random.chance(1, 2)) this.#lose(victim, device, random)
      // Otherwise the data of a failed fsync would be lost later, outside the fault budget.
      device.logs.writeBack()
    })
    this.repairLater(victim, device, random)
    return true
  }

  hang(victim: SimNode, device: Device, random: Prng): boolean {
    if (device.isHung) return false
    // The probe keeps succeeding while only reads hang, so their detection takes three timeouts.
    const kinds = random.pick(this.#isPermanent ? hangs.slice(0, -1) : hangs)
    this.#options.trace(`${device.path} of ${victim.id} hangs: ${kinds.join(' ')}`)
    device.hang(kinds)
    const forMs = random.between(50, random.pick([500, 2_000, 9_000]))
    if (!this.#isPermanent) this.#options.after(forMs, () => device.resume())
    return true
  }

  repairLater(victim: SimNode, device: SecondaryDevice, random: Prng): void {
    if (this.#isPermanent) return
    this.#options.after(random.between(200, 1_500), () => {
      device.isMounted = true
      if (device.state !== 'online') this.#restart(victim, random, () => {})
    })
  }

  #restart(victim: SimNode, random: Prng, whileDown: () => void): boolean {
    const { strike, isOver } = this.#options
    if (!strike(random.pick(['kill', 'kill', 'cut-power', 'stop']), victim, random)) return false
    if (victim.isUp) victim.whenDown(() => isOver() || whileDown())
    else whileDown()
    return true
  }

  /** Changes a stopped node's mounts without losing data. */
  #remount(victim: SimNode, random: Prng): void {
    const { disks } = victim
    const [first, second] = disks.secondaries
    for (const each of disks.secondaries) each.backUp()
    if (first !== undefined && random.chance(2, 3) && this.#options.budget.mayKill(victim)) {
      const device = random.pick(disks.secondaries)
      device.isMounted = false
      this.#note(victim, device, 'missing')
      this.repairLater(victim, device, random)
    } else if (first !== undefined && second !== undefined) {
      const { path } = first
      first.mountAt(second.path)
      second.mountAt(path)
      this.#note(victim, first, 'swapped')
    } else if (disks.all.length < logDirsMax) this.#note(victim, disks.addSecondary(), 'added')
  }

  /** Loses some or all of the data on a stopped node's disk. */
  #lose(victim: SimNode, device: SecondaryDevice, random: Prng): void {
    const { budget, isOver } = this.#options
    if (isOver() || !budget.mayLoseLogs(victim) || !victim.disks.all.includes(device)) return
    const { backup } = device
    victim.diedUncleanly = true
    device.isMounted = true
    if (random.chance(1, 3)) {
      victim.lostWrites = true
      victim.disks.lossCount++
      device.crash(random.pick(crashModes.filter(mode => mode !== 'process')))
      return this.#note(victim, device, 'lost its page cache')
    }
    victim.isWiped = true
    victim.disks.noteLossOf(device)
    if (victim.disks.secondaries.length > 1 && random.chance(1, 4)) {
      victim.disks.removeSecondary(device)
      return this.#note(victim, device, 'removed')
    }
    if (backup === null || random.chance(1, 3)) {
      device.format()
      return this.#note(victim, device, 'replaced')
    }
    device.restore()
    this.#note(victim, device, 'restored')
  }

  #note(victim: SimNode, { path }: Device, what: string): void {
    this.#options.trace(`${path} of ${victim.id}: ${what}`)
    this.#options.mark(`log directory: ${what}`)
  }

  /** Strikes the next node that reaches a step of a move, a few disk operations later. */
  #strikeMoving(random: Prng): boolean {
    const { nodes, after, strike, mark, swarm } = this.#options
    const step = random.pick(['copy', 'switch-over', 'commit', 'commit'] as const)
    const kind = random.pick(swarm.fsyncs ? [...movingFaults, 'blackout' as const] : movingFaults)
    let remaining = random.between(0, stepOperationsMax)
    let victim: SimNode | null = null
    for (const node of nodes) {
      for (const { observers } of node.disks.all) {
        const observe = (operation: DiskOperation, path: string): void => {
          if (remaining < 0) return void observers.delete(observe)
          if (moveSteps[step](operation, path)) victim ??= node
          if (victim !== node || remaining-- > 0) return
          const delayMs = random.chance(1, 2) ? 0 : this.#stall(node, random)
          after(delayMs, () => strike(kind, node, random) && mark(`strike-moving: ${step}`))
        }
        observers.add(observe)
      }
    }
    return true
  }

  /** Prolongs a step, so that appends, truncations and deletions overlap it. Returns how long. */
  #stall({ id, disks }: SimNode, random: Prng): number {
    const { after, trace } = this.#options
    const device = random.pick(disks.all)
    const forMs = random.between(20, 500)
    after(0, () => {
      if (device.isHung) return
      trace(`${device.path} of ${id} stalls for ${forMs} ms`)
      device.hang([device === disks ? 'write' : 'sync'])
      // The end of the fault phase would leave a primary disk hung until its leaderships move.
      this.#stalled.add(device)
      after(forMs + 1, () => device.resume())
    })
    return forMs
  }

  /** Failed disks stay offline until `repair`. Detecting a hang takes too long for every seed. */
  heal(): void {
    for (const device of this.#stalled) device.resume()
    for (const device of this.#options.nodes.flatMap(({ disks }) => disks.secondaries)) {
      device.isMounted = true
      if (!this.#isPermanent) device.resume()
    }
  }

  /** Restarts the nodes that have an offline directory. */
  repair(random: Prng): void {
    for (const node of this.#options.nodes) {
      for (const device of node.disks.secondaries) device.resume()
      if (node.disks.hasOfflineDirectory) this.#options.strike('stop', node, random)
    }
  }
}
