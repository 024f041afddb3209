import type { LogEvent, VolumeSize } from '@trimaran/common'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'

/** With less free space, the next segment of a partition does not fit. */
const lowBytes = 1024 ** 3
/** This much free space arms the warning again, so that a disk near the limit does not repeat it all the time. */
const enoughBytes = 2 * lowBytes
const lookEveryMs = 30_000

export interface DiskSpaceOptions {
  readonly volume: () => Promise<VolumeSize | null>
  readonly metrics: MetricsRegistry
  readonly logEvent: LogEvent
}

/**
 * Watches how full the disk of the data directory is. A full disk ends the node, so operators need a warning before.
 */
export class DiskSpace {
  readonly #options: DiskSpaceOptions
  #size: VolumeSize | null = null
  #isLooking = false
  #isLow = false

  constructor(options: DiskSpaceOptions) {
    this.#options = options
    const { metrics } = options
    const gauge = (name: string, help: string, value: keyof VolumeSize): void =>
      metrics.gauge(bean('kafka.log', 'LogManager', name, help), () => this.#size?.[value] ?? 0)
    gauge('VolumeTotalBytes', 'Size of the disk that holds the data', 'totalBytes')
    gauge('VolumeUsableBytes', 'Bytes of the data disk that this node can still use', 'usableBytes')
  }

  watch(): void {
    setInterval(() => void this.look(), lookEveryMs).unref()
    void this.look()
  }

  async look(): Promise<void> {
    // Each look at a disk that hangs would block another thread of the pool.
    if (this.#isLooking) return
    this.#isLooking = true
    this.#size = await this.#options.volume()
    this.#isLooking = false
    const usableBytes = this.#size?.usableBytes ?? enoughBytes
    if (usableBytes < lowBytes && !this.#isLow) {
      this.#isLow = true
      this.#options.logEvent('warn', 'disk nearly full, the node ends when it is', {
        ...this.#size,
      })
    } else if (usableBytes >= enoughBytes) this.#isLow = false
  }
}
