import { ClusterError, emptyBytes, type Prng, type Uuid, uuidFromBytes } from '@trimaran/common'
import type { CrashMode } from '@trimaran/log/testing'
import type { ClusterNodeOptions } from '@trimaran/server/node'
import { Device, type DeviceOptions, noFault } from '../device.ts'

/** The disk of a log directory after the first. */
export class SecondaryDevice extends Device {
  id: Uuid = ''
  /** A change takes effect on the next start. */
  isMounted = true
  /** The state in the node's current or last process. A failing disk has returned no error yet. */
  state: 'online' | 'failing' | 'failed' | 'missing' = 'online'
  /** True if the node's current or last process is the first to open it since it lost power. */
  isRecoveringFromPowerLoss = false
  #hasLostPower = false
  readonly #random: Prng

  constructor(options: DeviceOptions, path: string) {
    super(options, path)
    this.#random = options.random.fork(3)
    this.format()
  }

  get probePath(): string {
    return `${this.path}/meta.properties`
  }

  /** The node is no longer given the former id, which is the effect of `replaced.log.dir.ids`. */
  format(): void {
    this.id = uuidFromBytes(this.#random.bytes(16))
    this.backup = null
    this.isMounted = true
    this.logs.wipe()
    this.logs.makeDirectory(this.path)
    this.logs.writeBack()
  }

  /** Returns what `openSecondaryLogDirs` gives a starting node. */
  open(): NonNullable<ClusterNodeOptions['secondaryLogDirs']>[number] {
    const { id, path, logs: disk, probePath } = this
    this.state = this.isMounted ? 'online' : 'missing'
    if (!this.isMounted)
      return { id, path, failure: new ClusterError('DISK_FAILED', `${path} is not mounted`) }
    this.isRecoveringFromPowerLoss = this.#hasLostPower
    this.#hasLostPower = false
    if (!disk.exists(probePath)) disk.writeFileAtomic(probePath, emptyBytes)
    return { id, path, disk, probePath }
  }

  override crash(mode: CrashMode): void {
    this.fails = noFault
    if (mode !== 'process') this.#hasLostPower = true
    super.crash(mode)
  }
}
