import { type AsyncDisk, ClusterError, type EmitEvent, type NewEvent } from '@trimaran/common'
import { incarnationFileName } from '@trimaran/log'
import type { Settings } from '@trimaran/metadata'
import { PendingCalls } from '@trimaran/storage/pending-calls'
import { type DiskPorts, type DiskStack, createDiskStack } from './disk-stack.ts'
import type { ClusterNodeOptions, OnlineLogDir } from '../node-options.ts'
import { hasPartitions } from '@trimaran/storage/quorum-checkpoint'

const probeIntervalMs = 1_000
/**
 * During shutdown, a disk whose I/O has been pending this long counts as failed. This is half of
 * the shutdown deadline, which leaves time to close the other directories cleanly.
 */
const shutdownStallMaxMs = 15_000

/** Names the directory in the events and metrics of its disk. */
export const withLogDirectory = (ports: DiskPorts, logDirectory: string): DiskPorts => ({
  ...ports,
  emit: event => ports.emit({ ...event, facts: { ...event.facts, logDirectory } } as NewEvent),
  metrics: ports.metrics.withLabels({ logDirectory }),
})

/** The disk of a log directory other than the first. Its failure does not stop the node. */
export class SecondaryDisk {
  readonly stack: DiskStack
  /** Set once the logs are open. Until then, a failure is thrown to the code that opens them. */
  onFailure: (error: ClusterError) => void = () => {}
  readonly #directory: OnlineLogDir
  readonly #ports: DiskPorts
  #hasFailed = false

  constructor(
    options: ClusterNodeOptions,
    directory: OnlineLogDir,
    settings: Settings,
    ports: DiskPorts,
  ) {
    this.#directory = directory
    this.#ports = ports
    const { emit: emitLabelled, metrics: labelled } = withLogDirectory(ports, directory.path)
    const emit: EmitEvent = event => {
      if (this.#hasFailed) return ''
      if (event.kind !== 'disk.hung') return emitLabelled(event)
      return emitLabelled({ ...event, facts: { ...event.facts, isSecondary: true } })
    }
    const failed = (error: unknown): void =>
      error instanceof ClusterError ? this.fail(error) : ports.failed(error)
    // NaN omits a series. The last values of a failed disk would keep its alerts firing.
    const metrics: DiskPorts['metrics'] = {
      ...labelled,
      gauge: (name, read, labels) =>
        labelled.gauge(name, () => (this.#hasFailed ? Number.NaN : read()), labels),
    }
    const secondary = { ...directory, calls: new PendingCalls() }
    this.stack = createDiskStack(options, settings, { ...ports, emit, failed, metrics }, secondary)
  }

  get hasFailed(): boolean {
    return this.#hasFailed
  }

  /** For a node without metadata. Warns and returns true if this directory has partitions. */
  reportOrphanedPartitions(): boolean {
    const { path } = this.#directory
    try {
      if (!hasPartitions(this.stack.guarded, path)) return false
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      // An unreadable directory may have some.
      this.fail(error)
    }
    const hint =
      'the node waits for the metadata of its quorum; if it was the only voter, mount its ' +
      'original first log directory, or run trimaran quorum recover to rebuild the topics'
    this.#ports.logEvent('warn', 'log directory has partitions without metadata', { path, hint })
    return true
  }

  start(): void {
    if (this.#hasFailed) return
    this.stack.space.start()
    this.#scheduleProbe()
  }

  /** During shutdown, a hung disk counts as failed. The next start recovers its logs. */
  failIfStalled(): void {
    const { clock } = this.#ports
    const { isHung = false, waitMs = 0 } = this.stack.hungDisk.stall ?? {}
    if (isHung || waitMs >= shutdownStallMaxMs)
      this.fail(
        new ClusterError('DISK_FAILED', `${this.#directory.path} is hung`, {
          cause: { code: 'ETIMEDOUT' },
        }),
      )
    else clock.wakeAt(clock.monotonicMs() + probeIntervalMs, () => this.failIfStalled())
  }

  fail(error: ClusterError): void {
    if (this.#hasFailed) return
    this.#hasFailed = true
    this.stack.guarded.fail(error)
    this.stack.writeBehind?.abandonWrites(error)
    this.stack.space.halt()
    // The timer does not fire on a halted node, which must not write.
    const { clock } = this.#ports
    if (error.code !== 'WRONG_DIRECTORY')
      clock.wakeAt(clock.monotonicMs(), () => void this.#removeIncarnationMarker())
    this.onFailure(error)
  }

  /**
   * Keeps the next process from trusting this directory's page cache. The first directory records
   * the failure too, but may be slow.
   */
  async #removeIncarnationMarker(): Promise<void> {
    const { disk, path } = this.#directory
    try {
      if ('removeFileAsync' in disk)
        await (disk as AsyncDisk).removeFileAsync(`${path}/${incarnationFileName}`)
    } catch (error) {
      // The disk has failed, so this often fails too.
      if (!(error instanceof ClusterError)) this.#ports.failed(error)
    }
  }

  /**
   * Checks every second that `probePath` still exists. Otherwise an unmounted volume would go
   * unnoticed: open files keep working, and an idle disk reports no errors.
   */
  #scheduleProbe(): void {
    const { clock } = this.#ports
    const { probePath, disk } = this.#directory
    if (probePath === undefined) return
    clock.wakeAt(clock.monotonicMs() + probeIntervalMs, () => {
      if (this.#hasFailed) return
      // The probe is tracked as a separate operation. The kernel may serve it from its cache, so
      // its success does not show that other I/O makes progress.
      const { hungDisk } = this.stack
      const operation = hungDisk.begin('probe', probePath)
      disk
        .modifiedAtMsAsync(probePath)
        .finally(() => hungDisk.end(operation))
        .then(
          () => this.#scheduleProbe(),
          (error: unknown) =>
            error instanceof ClusterError ? this.fail(error) : this.#ports.failed(error),
        )
    })
  }
}
