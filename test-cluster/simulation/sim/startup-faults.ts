import type { Prng } from '@trimaran/common'
import { type Device, noFault } from './device.ts'
import type { LogDirFaultOptions, LogDirFaults } from './log-dirs/log-dir-faults.ts'
import { SecondaryDevice } from './log-dirs/secondary-device.ts'
import type { SimNode } from './node-host.ts'

/** Opening a directory with a few logs takes between a dozen and several hundred operations. */
const operationCountsMax = [10, 40, 150]

/** Injects `fail-startup`: a node restarts, and one of its disks fails or hangs as it does. */
export class StartupFaults {
  readonly #options: LogDirFaultOptions
  readonly #logDirs: LogDirFaults

  constructor(options: LogDirFaultOptions, logDirs: LogDirFaults) {
    this.#options = options
    this.#logDirs = logDirs
  }

  strike(victim: SimNode, random: Prng): boolean {
    const how = random.pick(['kill', 'cut-power', 'stop'] as const)
    if (!victim.spec.roles.broker || !this.#options.strike(how, victim, random)) return false
    victim.beforeNextStart = () => this.#arm(victim, random)
    return true
  }

  #arm(victim: SimNode, random: Prng): void {
    const { budget, isOver, mark } = this.#options
    // The replicas return as if shut down uncleanly, as they do anyway after a power loss.
    const isWithinBudget = budget.mayKill(victim) || (victim.diedUncleanly && victim.lostWrites)
    if (isOver() || !isWithinBudget) return
    const device = random.pick(victim.disks.all)
    if (!(device instanceof SecondaryDevice))
      return this.#failMidway(victim, device, random, () => {
        victim.hasFailingDisk = true
        mark('fail-startup: primary disk fails')
      })
    if (device.state !== 'online') return
    if (random.chance(1, 4) && this.#logDirs.hang(victim, device, random))
      return mark('fail-startup: secondary disk hangs')
    this.#failMidway(victim, device, random, () => {
      device.state = 'failed'
      this.#logDirs.repairLater(victim, device, random)
      mark('fail-startup: secondary disk fails')
    })
  }

  /** Fails every operation from a random one on, unless the node has opened its logs by then. */
  #failMidway(victim: SimNode, device: Device, random: Prng, onFailure: () => void): void {
    let remaining = random.between(0, random.pick(operationCountsMax))
    device.fails = (operation, path) => {
      if (victim.isUp) device.fails = noFault
      if (victim.isUp || remaining-- > 0) return null
      this.#options.trace(`disk of ${victim.id} fails during startup at ${operation} ${path}`)
      device.fails = () => 'DISK_FAILED'
      // Otherwise the data of a failed fsync would be lost later, outside the fault budget.
      victim.whenDown(() => device.logs.writeBack())
      onFailure()
      return 'DISK_FAILED'
    }
  }
}
