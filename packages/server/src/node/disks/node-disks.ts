import type { TopicId } from '@trimaran/common'
import { bean } from '@trimaran/common/metrics'
import type { DiskReport, Settings } from '@trimaran/metadata'
import { DirectoryGenerations, SecondaryDisk, withLogDirectory } from '../../jbod.lazy.ts'
import { type DiskPorts, type DiskStack, createDiskStack } from './disk-stack.ts'
import type { LogDirMonitor } from './log-dir-monitor.ts'
import type { ClusterNodeOptions } from '../node-options.ts'

/** The disks of all of a node's log directories. */
export class NodeDisks {
  /** The first directory, which also holds the node's identity and quorum checkpoint. */
  readonly primary: DiskStack
  /** By path. A directory that was offline at startup has none. */
  readonly secondaries = new Map<string, SecondaryDisk>()
  /** Set when the logs of a broker with several directories are open. */
  monitor: LogDirMonitor | null = null
  /** Null on a node with one directory. */
  readonly generations: DirectoryGenerations | null = null
  readonly #paths: readonly string[]

  constructor(options: ClusterNodeOptions, settings: Settings, nodePorts: DiskPorts) {
    const ports = { ...nodePorts, onAppend: () => this.generations?.onAppend() }
    const { config, secondaryLogDirs } = options
    this.#paths = [config.logDirectory, ...(secondaryLogDirs ?? []).map(({ path }) => path)]
    const primaryPorts = secondaryLogDirs ? withLogDirectory(ports, config.logDirectory) : ports
    this.primary = createDiskStack(options, settings, primaryPorts)
    if (config.roles.broker) this.#registerGauges(ports)
    for (const each of options.secondaryLogDirs ?? [])
      if ('disk' in each)
        this.secondaries.set(each.path, new SecondaryDisk(options, each, settings, ports))
    if (secondaryLogDirs)
      this.generations = new DirectoryGenerations(options, this, settings, ports)
  }

  #registerGauges({ metrics }: DiskPorts): void {
    const gauge = (name: string, help: string, read: () => number | undefined, labels = {}): void =>
      metrics.gauge(bean('kafka.log', 'LogManager', name, help), () => read() ?? 0, labels)
    const offline = (): string[] => this.monitor?.offlinePaths ?? []
    gauge('OfflineLogDirectoryCount', 'Log directories that are offline', () => offline().length)
    for (const logDirectory of this.#paths) {
      const read = (): number => Number(offline().includes(logDirectory))
      gauge('LogDirectoryOffline', '1 while the directory is offline', read, { logDirectory })
    }
    gauge(
      'PendingMoveCount',
      'Incomplete replica moves between log directories',
      () => this.monitor?.moveCount,
    )
    gauge(
      'MoveBytesRemaining',
      'Bytes that replica moves between log directories have yet to copy',
      () => this.monitor?.moveBytesRemaining,
    )
  }

  /** Call this only if the metadata log is empty. */
  readonly hasOrphanedPartitions = (): boolean =>
    [...this.secondaries.values()].some(each => each.reportOrphanedPartitions())

  diskOf(path: string): DiskStack {
    return this.secondaries.get(path)?.stack ?? this.primary
  }

  isOnFullDisk(topicId: TopicId, partition: number): boolean {
    return this.diskOf(this.monitor?.pathOf(topicId, partition) ?? '').space.state !== 'hasRoom'
  }

  get #onlineDisks(): DiskStack[] {
    const secondaries = [...this.secondaries.values()].filter(each => !each.hasFailed)
    return [this.primary, ...secondaries.map(({ stack }) => stack)]
  }

  /** The maximum segment size on the smallest volume. */
  get segmentBytesMax(): number {
    return Math.min(...this.#onlineDisks.map(({ space }) => space.segmentBytesMax))
  }

  get warnings(): string[] {
    const { hungDisk, space } = this.primary
    return this.monitor?.warnings ?? [...hungDisk.warnings, ...space.warnings]
  }

  /**
   * Returns the disk report for the broker heartbeat. A heartbeat carries only one, so a full
   * directory takes precedence over a low or slow one.
   */
  report(): DiskReport | null {
    if (this.monitor === null) return this.primary.diskReport()
    const { offlinePaths } = this.monitor
    const reports = this.#paths.flatMap(path => {
      const report = offlinePaths.includes(path) ? null : this.diskOf(path).diskReport()
      return report === null ? [] : { ...report, logDirectory: path }
    })
    return reports.find(({ state }) => state === 'full') ?? reports[0] ?? null
  }

  areReadsStalled(logDirectory: string): boolean {
    return this.diskOf(logDirectory).hungDisk.areReadsStalled
  }

  startWriteBehind(): void {
    for (const { writeBehind } of this.#onlineDisks) writeBehind?.startWriteBehind()
  }

  start(): void {
    this.monitor?.start()
    this.primary.space.start()
    for (const secondary of this.secondaries.values()) secondary.start()
  }

  /** Prepares for shutdown, which cannot wait for free space or a hung disk. */
  stop(): void {
    for (const { space } of this.#onlineDisks) space.stop()
    for (const secondary of this.secondaries.values()) secondary.failIfStalled()
  }

  halt(): void {
    const secondaries = Array.from(this.secondaries.values(), ({ stack }) => stack)
    for (const { guarded, space } of [this.primary, ...secondaries]) {
      guarded.halt()
      space.halt()
    }
  }

  /** Call this after the logs are closed. */
  close(): Promise<void> {
    const settle = (): Promise<void> => this.whenWritesComplete()
    return this.generations?.close().then(settle) ?? settle()
  }

  async whenWritesComplete(): Promise<void> {
    await Promise.all(this.#onlineDisks.map(({ guarded }) => guarded.settled()))
  }
}
