import type { DiskReport, Settings } from '@trimaran/metadata'
import { type DiskPorts, type DiskStack, stackDisk } from './disk-stack.ts'
import type { ClusterNodeOptions } from './node-options.ts'
import { SecondaryDisk } from './secondary-disk.ts'

/** The disks of all of a node's log directories. */
export class NodeDisks {
  /** The first directory, which also holds the node's identity and quorum checkpoint. */
  readonly primary: DiskStack
  /** By path. A directory that was offline at startup has none. */
  readonly secondaries = new Map<string, SecondaryDisk>()

  constructor(options: ClusterNodeOptions, settings: Settings, ports: DiskPorts) {
    this.primary = stackDisk(options, settings, ports)
    for (const each of options.secondaryLogDirs ?? [])
      if ('disk' in each)
        this.secondaries.set(each.path, new SecondaryDisk(options, each, settings, ports))
  }

  get #working(): DiskStack[] {
    const secondaries = [...this.secondaries.values()].filter(each => !each.hasFailed)
    return [this.primary, ...secondaries.map(({ stack }) => stack)]
  }

  get warnings(): string[] {
    return this.#working.flatMap(({ hungDisk, space }) => [...hungDisk.warnings, ...space.warnings])
  }

  /** A heartbeat has one report, so a full disk takes precedence. */
  report(): DiskReport | null {
    const reports = this.#working.flatMap(stack => stack.diskReport() ?? [])
    return reports.find(({ state }) => state === 'full') ?? reports[0] ?? null
  }

  areReadsStalled(logDirectory: string): boolean {
    return (this.secondaries.get(logDirectory)?.stack ?? this.primary).hungDisk.areReadsStalled
  }

  startWriteBehind(): void {
    for (const { writeBehind } of this.#working) writeBehind?.startWriteBehind()
  }

  start(): void {
    this.primary.space.start()
    for (const secondary of this.secondaries.values()) secondary.start()
  }

  /** Prepares for shutdown, which cannot wait for free space or a hung disk. */
  stop(): void {
    for (const { space } of this.#working) space.stop()
    for (const secondary of this.secondaries.values()) secondary.failIfStalled()
  }

  halt(): void {
    const secondaries = Array.from(this.secondaries.values(), ({ stack }) => stack)
    for (const { guarded, space } of [this.primary, ...secondaries]) {
      guarded.halt()
      space.halt()
    }
  }

  async settled(): Promise<void> {
    await Promise.all(this.#working.map(({ guarded }) => guarded.settled()))
  }
}
