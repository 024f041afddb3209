import { diskStates, nextRunMs, sleepFor, configLimits } from '@trimaran/common'
import type {
  Clock,
  DiskFacts,
  DiskCapacity,
  DiskState,
  DiskWriteKind,
  EmitEvent,
  VolumeSize,
} from '@trimaran/common'
import { bean, type MetricsScope } from '@trimaran/common/metrics'
import { formatBytes } from '@trimaran/common/format'
import { diskRemedy } from '@trimaran/journal/log-lines'
import type { DiskReport } from '@trimaran/metadata'
import { DiskEvents } from '../../journal/disk-events.ts'
import type { Ballast } from '@trimaran/storage/ballast'

const mebibyte = 1024 * 1024
/**
 * Free space is polled because other programs also write to the volume. The node's own writes are
 * counted, and can trigger an earlier check.
 */
const checkIntervalMs = 1000
/**
 * With this much free space, checks are less frequent. If another program fills it between two
 * checks, writes wait for free space.
 */
const ampleBytes = 8 * 1024 * mebibyte
const relaxedCheckIntervalMs = 5000
/** Retry interval for a write that failed on a full disk. */
const retryEveryMs = 250
/**
 * The minimum free space above the reserve that compaction needs. A compaction step writes about 1
 * MiB, which a concurrent free space check counts twice.
 */
const compactionMarginMinBytes = 2 * mebibyte

export interface DiskSpaceOptions {
  readonly volume: () => Promise<VolumeSize | null>
  readonly clock: Clock
  readonly metrics: MetricsScope
  readonly emit: EmitEvent
  readonly nodeId: number
  /** `disk.reserve.bytes`; −1 derives it from the volume size. */
  readonly reserveBytes: number
  /** A file that reserves disk space, and is shrunk when the volume is full. */
  readonly ballast?: Ballast | undefined
  /** Overrides the limit that is derived from the volume size. */
  readonly segmentBytesMax?: number | undefined
}

/**
 * Returns the default reserve, the free space that producers may not use: 1/8 of a volume below 1
 * GiB, 128 MiB up to 25 GiB, then 0.5% up to a maximum of 512 MiB. The reserve that is needed
 * depends on the load, not on the disk size, so a large disk still works when it is 99% full.
 */
export const defaultReserveBytes = (totalBytes: number): number =>
  Math.max(Math.min(totalBytes / 8, 128 * mebibyte), Math.min(totalBytes / 200, 512 * mebibyte))

/**
 * Tracks the free space of the log volume and decides what may use it (docs/internals/decisions.md,
 * 14). The state is `hasRoom` while the disk is not full. As free space falls below each threshold:
 *
 * - 2 × reserve: retention runs continuously, and deleted files are removed immediately.
 * - 1 × reserve: state `full`. Produce requests are rejected until free space reaches 9/8 of the
 *   reserve.
 * - 1/2 × reserve: followers stop replicating, even records that their leader is waiting for.
 * - The floor (at most 512 KiB): state `exhausted`. Offset commits and transaction markers are
 *   rejected too.
 */
export class DiskSpace implements DiskCapacity {
  state: DiskState = 'hasRoom'
  readonly #options: DiskSpaceOptions
  readonly #events: DiskEvents
  #size: VolumeSize | null = null
  #reserveBytes = 0
  /** Total bytes queued for writing, and how many of them the last check is known to include. */
  #queuedBytes = 0
  #measuredBytes = 0
  #writtenBytes = 0
  #nextCheckAtBytes = Infinity
  #waitingCount = 0
  #isChecking = false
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
    gauge('VolumeTotalBytes', 'Size of the data volume', sizeOf('totalBytes'))
    gauge('VolumeUsableBytes', 'Free bytes on the data volume', sizeOf('usableBytes'))
    gauge(
      'VolumeReserveBytes',
      'Free bytes below which produce requests are rejected',
      () => this.#reserveBytes,
    )
    gauge(
      'VolumeFull',
      '1 if produce requests are rejected, 2 if offset commits are also rejected',
      () => diskStates.indexOf(this.state),
    )
  }

  get isLow(): boolean {
    return this.state !== 'hasRoom' || this.#usableBytes < 2 * this.#reserveBytes
  }

  /** The sizes are −1 until the volume has reported them. */
  get sizes(): VolumeSize & { readonly reserveBytes: number } {
    if (this.#size === null) return { totalBytes: -1, usableBytes: -1, reserveBytes: -1 }
    return {
      totalBytes: this.#size.totalBytes,
      usableBytes: Math.max(0, this.#usableBytes),
      reserveBytes: Math.round(this.#reserveBytes),
    }
  }

  get segmentBytesMax(): number {
    return (
      this.#options.segmentBytesMax ??
      (this.#size?.totalBytes ?? Infinity) / configLimits.segmentsPerVolumeMin
    )
  }

  get rejectionMessage(): string {
    const left =
      this.#size === null
        ? ''
        : ` (${formatSpace(this.#usableBytes)} free, ${formatSpace(this.#reserveBytes)} reserved)`
    return `The disk of node ${this.#options.nodeId} is full${left}.`
  }

  get warnings(): string[] {
    if (this.state === 'hasRoom') return []
    const rejected =
      this.state === 'full' ? 'produce requests' : 'all writes, including offset commits'
    return [`${this.rejectionMessage} It rejects ${rejected}. To free space, ${diskRemedy}.`]
  }

  /**
   * Returns the disk report for the controller, or null if the disk is healthy. A report is written
   * to the metadata log, so an exhausted disk sends none.
   */
  report(slowWaitMs: number | null): DiskReport | null {
    if (this.state === 'exhausted') return null
    // Elastic file systems report 8 EiB, which is not a safe integer and cannot be encoded.
    const safe = (bytes = Infinity): number | null => (Number.isSafeInteger(bytes) ? bytes : null)
    const totalBytes = safe(this.#size?.totalBytes)
    const usableBytes = safe(Math.max(0, Math.round(this.#usableBytes)))
    const sizes = { usableBytes, totalBytes, waitMs: null, logDirectory: null }
    if (this.state === 'full') return { ...sizes, state: 'full' }
    if (slowWaitMs !== null) return { ...sizes, state: 'slow', waitMs: slowWaitMs }
    const isGettingLow = this.#usableBytes < Math.min(8 * this.#reserveBytes, (totalBytes ?? 0) / 8)
    return this.isLow || isGettingLow ? { ...sizes, state: 'low' } : null
  }

  availableBytesFor(use: DiskWriteKind): number {
    if (this.state === 'exhausted') return -1
    return this.#usableBytes - this.#requiredFreeBytes(use)
  }

  onStateChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  #requiredFreeBytes(use: DiskWriteKind): number {
    if (use !== 'compaction') return this.#reserveBytes / 2
    // Compaction must not be what fills a disk. Once the disk is full, compaction may be the only
    // way to free space.
    if (this.state !== 'hasRoom') return (this.#reserveBytes * 3) / 4
    return this.#reserveBytes + Math.max(this.#reserveBytes / 8, compactionMarginMinBytes)
  }

  get #usableBytes(): number {
    return (this.#size?.usableBytes ?? Infinity) - (this.#queuedBytes - this.#measuredBytes)
  }

  /**
   * The free space below which the state is `exhausted`. 512 KiB holds thousands of Raft votes and
   * checkpoints, and releasing one part of the ballast frees more than that.
   */
  get #floorBytes(): number {
    return Math.min(this.#reserveBytes / 32, mebibyte / 2)
  }

  start(): void {
    if (this.#isHalted) return
    const { clock } = this.#options
    void this.check()
    const isAmple = this.#size !== null && this.#usableBytes > 2 * this.#reserveBytes + ampleBytes
    const intervalMs = isAmple ? relaxedCheckIntervalMs : checkIntervalMs
    clock.wakeAt(nextRunMs(clock.monotonicMs(), intervalMs), () => this.start())
  }

  /** Stops all retries, because another process may own the directory by the time they run. */
  halt(): void {
    this.#isHalted = true
    this.stop()
  }

  /**
   * Gives writes that are waiting for free space one last attempt, because shutdown cannot wait.
   */
  stop(): void {
    this.#isStopping = true
    for (const wake of this.#stopWaiters) wake()
  }

  /** Counts queued bytes immediately, because producers can fill the disk between two checks. */
  queued(sizeBytes: number): void {
    this.#queuedBytes += sizeBytes
    this.#updateState()
    if (this.#queuedBytes >= this.#nextCheckAtBytes) void this.check()
  }

  /** These queued bytes have reached the kernel, so the next check includes them. */
  written(sizeBytes: number): void {
    this.#writtenBytes += sizeBytes
  }

  /**
   * Releases part of the ballast, a file that reserves space for when another program fills the
   * volume. Returns true if that freed any space.
   */
  releaseBallast(): boolean {
    return this.#options.ballast?.release() ?? false
  }

  /**
   * Retries a write that failed on a full disk until `attempt` returns true. Resolves to false on
   * shutdown.
   */
  async retryUntilWritten(attempt: () => Promise<boolean>): Promise<boolean> {
    if (this.#isHalted) return false
    this.#waitingCount++
    this.#updateState()
    try {
      // When several writes fail together, only one releases ballast. The others may fit into
      // the freed space.
      if (this.#waitingCount === 1 && this.releaseBallast() && (await attempt())) return true
      while (!this.#isStopping) {
        await this.#backoff()
        if (!this.#isHalted && (await attempt())) return true
      }
      return false
    } finally {
      this.#waitingCount--
    }
  }

  async #backoff(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#stopWaiters.add(resolve)
    await Promise.race([promise, sleepFor(this.#options.clock, retryEveryMs)])
    this.#stopWaiters.delete(resolve)
  }

  async check(): Promise<void> {
    // On a hung disk, each concurrent check would block another pool thread.
    if (this.#isChecking) return
    this.#isChecking = true
    const writtenBytes = this.#writtenBytes
    const isFirst = this.#size === null
    const size = await this.#options.volume()
    this.#isChecking = false
    // Some network and FUSE file systems report a size of zero.
    this.#size = size === null || size.totalBytes === 0 ? null : size
    this.#measuredBytes = writtenBytes
    const { reserveBytes, ballast } = this.#options
    const totalBytes = this.#size?.totalBytes ?? 0
    this.#reserveBytes = reserveBytes >= 0 ? reserveBytes : defaultReserveBytes(totalBytes)
    // The byte count ignores block rounding, so check more often as free space approaches the
    // reserve.
    const stepBytes = Math.max(this.#usableBytes - this.#reserveBytes, this.#reserveBytes) / 8
    this.#nextCheckAtBytes = this.#queuedBytes + stepBytes
    // Release ballast only at half the floor. Offset commits are rejected at the floor, so they
    // never consume the ballast. The first check after startup uses twice the floor instead, so
    // that a restart gets the node out of the `exhausted` state.
    const isBelowFloor =
      (this.#size?.usableBytes ?? Infinity) < this.#floorBytes * (isFirst ? 2 : 1 / 2)
    if (isBelowFloor || this.#waitingCount > 0) this.releaseBallast()
    else ballast?.restore()
    this.#updateState()
    if (this.state === 'hasRoom') this.#events.onSpaceChecked(this.#eventFields())
  }

  #updateState(): void {
    const state = this.#computeState()
    if (state === this.state) return
    this.state = state
    this.#events.stateChanged(state, this.#eventFields())
    for (const listener of this.#listeners) listener()
  }

  #computeState(): DiskState {
    const usableBytes = this.#usableBytes
    const floorBytes = this.#floorBytes * (this.state === 'exhausted' ? 5 / 4 : 1)
    if (this.#waitingCount > 0 || usableBytes < floorBytes) return 'exhausted'
    const fullBytes = this.#reserveBytes * (this.state === 'hasRoom' ? 1 : 9 / 8)
    return usableBytes < fullBytes ? 'full' : 'hasRoom'
  }

  #eventFields(): DiskFacts {
    if (this.#size === null) return { totalBytes: null, usableBytes: null, reserveBytes: null }
    return {
      totalBytes: this.#size.totalBytes,
      usableBytes: Math.max(0, this.#usableBytes),
      reserveBytes: Math.round(this.#reserveBytes),
    }
  }
}

const formatSpace = (sizeBytes: number): string => formatBytes(Math.max(0, sizeBytes))
