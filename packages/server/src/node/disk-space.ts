import { diskStates, nextRunMs, pause } from '@trimaran/common'
import type {
  Clock,
  DiskFacts,
  DiskRoom,
  DiskState,
  RoomUse,
  Tell,
  VolumeSize,
} from '@trimaran/common'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import { diskRemedy } from '@trimaran/journal/log-lines'
import type { DiskReport } from '@trimaran/metadata'
import { DiskEvents } from '../journal/disk-events.ts'
import type { Ballast } from '@trimaran/storage/ballast'

const mebibyte = 1024 * 1024
/** Other programs write to the volume too. The node's own writes are counted, and bring the next look forward. */
const lookEveryMs = 1000
/** Another program seldom writes this much between two of the rare looks. If one does, writes wait for room. */
const ampleBytes = 8 * 1024 * mebibyte
const rareLookEveryMs = 5000
/** How often a write that has found no room is tried again. */
const retryEveryMs = 250
/** A volume holds at least this many segments. */
const segmentsPerVolume = 32
/** A compaction step writes about 1 MiB, which a concurrent free space check counts twice. */
const compactionMarginMinBytes = 2 * mebibyte

export interface DiskSpaceOptions {
  readonly volume: () => Promise<VolumeSize | null>
  readonly clock: Clock
  readonly metrics: MetricsRegistry
  readonly tell: Tell
  readonly nodeId: number
  /** `disk.reserve.bytes`; −1 lets it follow from the size of the volume. */
  readonly reserveBytes: number
  readonly ballast?: Ballast | undefined
}

/**
 * An eighth of a small volume, 128 MiB from 1 GiB on, and from 25 GiB on half a percent, up to 512 MiB. What the reserve
 * must hold depends on the load and not on the disk, so a large disk that is 99 % full still works.
 */
export const defaultReserveBytes = (totalBytes: number): number =>
  Math.max(Math.min(totalBytes / 8, 128 * mebibyte), Math.min(totalBytes / 200, 512 * mebibyte))

/**
 * Knows how much room the volume of the logs has, and decides what may use it (docs/internals/decisions.md, 14). By free bytes:
 *
 *   2 reserves   retention runs all the time, and deleted files go at once
 *   1 reserve    `full`: producers are refused; it ends an eighth higher
 *   1/2          followers stop copying even what their leader waits for
 *   the floor    `exhausted`: commits and markers are refused
 */
export class DiskSpace implements DiskRoom {
  state: DiskState = 'hasRoom'
  readonly #options: DiskSpaceOptions
  readonly #events: DiskEvents
  #size: VolumeSize | null = null
  #reserveBytes = 0
  /** All bytes that the node has given to its disk, and those of them that the last look is sure to have seen. */
  #queuedBytes = 0
  #seenBytes = 0
  #writtenBytes = 0
  #nextLookAtBytes = Infinity
  #waitingCount = 0
  #isLooking = false
  #isStopping = false
  #isHalted = false
  readonly #stopWaiters = new Set<() => void>()
  readonly #listeners: (() => void)[] = []

  constructor(options: DiskSpaceOptions) {
    this.#options = options
    this.#events = new DiskEvents(options)
    const gauge = (name: string, help: string, value: () => number): void =>
      options.metrics.gauge(bean('kafka.log', 'LogManager', name, help), value)
    const sizeOf = (key: keyof VolumeSize) => (): number => this.#size?.[key] ?? 0
    gauge('VolumeTotalBytes', 'Size of the disk that holds the data', sizeOf('totalBytes'))
    gauge(
      'VolumeUsableBytes',
      'Bytes of the data disk that this node can still use',
      sizeOf('usableBytes'),
    )
    gauge(
      'VolumeReserveBytes',
      'Usable bytes below which producers are refused',
      () => this.#reserveBytes,
    )
    gauge('VolumeFull', '1 if producers are refused, 2 if commits are too', () =>
      diskStates.indexOf(this.state),
    )
  }

  get isLow(): boolean {
    return this.state !== 'hasRoom' || this.#usableBytes < 2 * this.#reserveBytes
  }

  /** The sizes are −1 while the volume has not told them. */
  get sizes(): VolumeSize & { readonly reserveBytes: number } {
    if (this.#size === null) return { totalBytes: -1, usableBytes: -1, reserveBytes: -1 }
    return {
      totalBytes: this.#size.totalBytes,
      usableBytes: Math.max(0, this.#usableBytes),
      reserveBytes: Math.round(this.#reserveBytes),
    }
  }

  get segmentBytesMax(): number {
    return (this.#size?.totalBytes ?? Infinity) / segmentsPerVolume
  }

  get refusal(): string {
    const left =
      this.#size === null
        ? ''
        : ` (${inMebibytes(this.#usableBytes)} free, of which ${inMebibytes(this.#reserveBytes)} are its reserve)`
    return `The disk of node ${this.#options.nodeId} is full${left}.`
  }

  get warnings(): string[] {
    if (this.state === 'hasRoom') return []
    const refused = this.state === 'full' ? 'of producers' : 'at all, not even offset commits'
    return [`${this.refusal} It takes no records ${refused}. To make room, ${diskRemedy}.`]
  }

  /**
   * Returns what the controller is to hear of the disk, or null if it is well. A report is a write to the metadata log, so a
   * disk without any room makes none.
   */
  report(slowWaitMs: number | null): DiskReport | null {
    if (this.state === 'exhausted') return null
    // Elastic file systems claim 8 EiB, which no message can carry.
    const safe = (bytes = Infinity): number | null => (Number.isSafeInteger(bytes) ? bytes : null)
    const totalBytes = safe(this.#size?.totalBytes)
    const usableBytes = safe(Math.max(0, Math.round(this.#usableBytes)))
    const sizes = { usableBytes, totalBytes, waitMs: null }
    if (this.state === 'full') return { ...sizes, state: 'full' }
    if (slowWaitMs !== null) return { ...sizes, state: 'slow', waitMs: slowWaitMs }
    const isGettingLow = this.#usableBytes < Math.min(8 * this.#reserveBytes, (totalBytes ?? 0) / 8)
    return this.isLow || isGettingLow ? { ...sizes, state: 'low' } : null
  }

  spareBytes(use: RoomUse): number {
    if (this.state === 'exhausted') return -1
    return this.#usableBytes - this.#keptBytes(use)
  }

  onStateChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  #keptBytes(use: RoomUse): number {
    if (use !== 'compaction') return this.#reserveBytes / 2
    // Compaction must not be what makes a disk full. Once it is full, compaction may be the only way out.
    if (this.state !== 'hasRoom') return (this.#reserveBytes * 3) / 4
    return this.#reserveBytes + Math.max(this.#reserveBytes / 8, compactionMarginMinBytes)
  }

  get #usableBytes(): number {
    return (this.#size?.usableBytes ?? Infinity) - (this.#queuedBytes - this.#seenBytes)
  }

  /** Half a megabyte holds thousands of votes and checkpoints. It is less than what a release of the ballast frees. */
  get #floorBytes(): number {
    return Math.min(this.#reserveBytes / 32, mebibyte / 2)
  }

  start(): void {
    const { clock } = this.#options
    void this.look()
    const isAmple = this.#size !== null && this.#usableBytes > 2 * this.#reserveBytes + ampleBytes
    const intervalMs = isAmple ? rareLookEveryMs : lookEveryMs
    clock.wakeAt(nextRunMs(clock.monotonicMs(), intervalMs), () => this.start())
  }

  /** No write is tried again: the next process may have the directory by then. */
  halt(): void {
    this.#isHalted = true
    this.stop()
  }

  /** Writes that wait for room get one more attempt, because a node that is to stop cannot wait. */
  stop(): void {
    this.#isStopping = true
    for (const wake of this.#stopWaiters) wake()
  }

  /** The node has given these bytes to its disk. They count at once, because a producer is faster than any look. */
  queued(sizeBytes: number): void {
    this.#queuedBytes += sizeBytes
    this.#judge()
    if (this.#queuedBytes >= this.#nextLookAtBytes) void this.look()
  }

  /** The kernel has these of the queued bytes, so the next look sees them. */
  written(sizeBytes: number): void {
    this.#writtenBytes += sizeBytes
  }

  /** Returns true if it has made some room. */
  releaseBallast(): boolean {
    return this.#options.ballast?.release() ?? false
  }

  /** Repeats a write that has failed for lack of room until `attempt` returns true. Resolves to false at a stop. */
  async untilWritten(attempt: () => Promise<boolean>): Promise<boolean> {
    if (this.#isHalted) return false
    this.#waitingCount++
    this.#judge()
    try {
      // Only one of the writes that fail together gives up ballast. The others may fit into what that has freed.
      if (this.#waitingCount === 1 && this.releaseBallast() && (await attempt())) return true
      while (!this.#isStopping) {
        await this.#pause()
        if (!this.#isHalted && (await attempt())) return true
      }
      return false
    } finally {
      this.#waitingCount--
    }
  }

  async #pause(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#stopWaiters.add(resolve)
    await Promise.race([promise, pause(this.#options.clock, retryEveryMs)])
    this.#stopWaiters.delete(resolve)
  }

  async look(): Promise<void> {
    // Each look at a disk that hangs would block another thread of the pool.
    if (this.#isLooking) return
    this.#isLooking = true
    const writtenBytes = this.#writtenBytes
    const isFirst = this.#size === null
    const size = await this.#options.volume()
    this.#isLooking = false
    // Some network and FUSE file systems say that they have no bytes at all.
    this.#size = size === null || size.totalBytes === 0 ? null : size
    this.#seenBytes = writtenBytes
    const { reserveBytes, ballast } = this.#options
    const totalBytes = this.#size?.totalBytes ?? 0
    this.#reserveBytes = reserveBytes >= 0 ? reserveBytes : defaultReserveBytes(totalBytes)
    // Files take whole blocks, which the count leaves out. So the node looks more often as the reserve comes near.
    const stepBytes = Math.max(this.#usableBytes - this.#reserveBytes, this.#reserveBytes) / 8
    this.#nextLookAtBytes = this.#queuedBytes + stepBytes
    // Commits stop at the floor, so they never use up the ballast. Only a start lifts the node over it.
    const isChoked =
      (this.#size?.usableBytes ?? Infinity) < this.#floorBytes * (isFirst ? 2 : 1 / 2)
    if (isChoked || this.#waitingCount > 0) this.releaseBallast()
    else ballast?.restore()
    this.#judge()
    if (this.state === 'hasRoom') this.#events.looked(this.#facts())
  }

  #judge(): void {
    const state = this.#stateNow()
    if (state === this.state) return
    this.state = state
    this.#events.stateChanged(state, this.#facts())
    for (const listener of this.#listeners) listener()
  }

  #stateNow(): DiskState {
    const usableBytes = this.#usableBytes
    const floorBytes = this.#floorBytes * (this.state === 'exhausted' ? 5 / 4 : 1)
    if (this.#waitingCount > 0 || usableBytes < floorBytes) return 'exhausted'
    const fullBytes = this.#reserveBytes * (this.state === 'hasRoom' ? 1 : 9 / 8)
    return usableBytes < fullBytes ? 'full' : 'hasRoom'
  }

  #facts(): DiskFacts {
    if (this.#size === null) return { totalBytes: null, usableBytes: null, reserveBytes: null }
    return {
      totalBytes: this.#size.totalBytes,
      usableBytes: Math.max(0, this.#usableBytes),
      reserveBytes: Math.round(this.#reserveBytes),
    }
  }
}

const inMebibytes = (sizeBytes: number): string =>
  `${(Math.max(0, sizeBytes) / mebibyte).toFixed(1)} MiB`
