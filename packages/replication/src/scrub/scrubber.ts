import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import { directoriesOf } from '../disks/log-dirs.ts'
import { loadCheckpoint, saveCheckpoint } from './checkpoint.ts'
import { DamagedLogs } from './damaged-logs.ts'
import { ScrubPass } from './pass.ts'
import type { ScrubbedDirectory, ScrubContext, ScrubOptions } from './ports.ts'
import { ReplicaVerifier } from './verifier.ts'

/** With a very short interval, a pass normally takes several of them. */
const overdueMinMs = 3_600_000
/** A late pass's running time is counted and saved in these steps. A restart loses at most one. */
const lateStepMs = 60_000

export interface ScrubStatus {
  readonly isEnabled: boolean
  readonly isRunning: boolean
  /** The time since the last full pass ended, in the least recent directory; −1 if never. */
  readonly lastPassAgeMs: number
}

/**
 * Schedules background checks of all logs, so that corruption is found while other replicas still
 * have intact copies. Each log directory has its own passes, so a hung disk delays no other.
 */
export class Scrubber {
  readonly #context: ScrubContext
  readonly #running = new Set<ScrubbedDirectory>()
  /** Has an entry for each directory whose checkpoint is loaded. It is null until needed. */
  readonly #damaged = new Map<ScrubbedDirectory, DamagedLogs | null>()
  #verifier: ReplicaVerifier | null = null

  constructor(options: ScrubOptions, registry: MetricsRegistry) {
    const totals = { bytes: 0, badRanges: 0, badFiles: 0 }
    this.#context = { ...options, totals, directories: [], isStopped: false }
    const metric = (name: string, help: string) => bean('kafka.log', 'LogScrubber', name, help)
    for (const [total, name, help] of [
      ['bytes', 'CheckedBytes', 'Bytes checked'],
      ['badRanges', 'BadRanges', 'Corrupt or unreadable offset ranges found'],
      ['badFiles', 'BadFiles', 'Bad index, snapshot and metadata files found'],
    ] as const)
      registry.functionCounter(
        metric(name, `${help} by the scrubber and verify`),
        () => totals[total],
      )
    registry.gauge(
      metric('LastPassAgeMs', 'Time since the last full scrub; -1 before the first'),
      () => this.status().lastPassAgeMs,
    )
  }

  get verifier(): ReplicaVerifier {
    return (this.#verifier ??= new ReplicaVerifier(this.#context))
  }

  start(): void {
    const { config, directories, replicas } = this.#context
    replicas.onHealthChange(() => this.#saveDamagedLogs())
    for (const { logs } of directoriesOf(this.#context.logs)) {
      if (logs === null) continue
      const checkpoint = {
        startedAtMs: -1,
        completedAtMs: -1,
        lateMs: 0,
        logKey: null,
        offset: 0,
        damaged: [],
      }
      const directory = { logs, checkpoint }
      directories.push(directory)
      void loadCheckpoint(directory).then(() => {
        const hadDamage = checkpoint.damaged.length > 0
        this.#damaged.set(directory, hadDamage ? new DamagedLogs(this.#context, directory) : null)
        // A crash can lose the record of a damaged replica, so another pass is due. An unfinished
        // one is completed first, or a crash loop would keep it from ever finishing.
        if (!logs.wasCleanShutdown && checkpoint.startedAtMs >= 0) {
          checkpoint.startedAtMs = -1
          saveCheckpoint(this.#context, directory)
        }
        this.#schedule(directory, config.initialDelayMs)
        if (config.isEnabled) this.#countLateTime(directory)
      })
    }
  }

  #saveDamagedLogs(): void {
    for (const [directory, existing] of this.#damaged) {
      const damaged = existing ?? new DamagedLogs(this.#context, directory)
      this.#damaged.set(directory, damaged)
      damaged.saveSoon()
    }
  }

  stop(): void {
    this.#context.isStopped = true
    for (const directory of this.#running) saveCheckpoint(this.#context, directory)
  }

  status(): ScrubStatus {
    const { config, clock, directories } = this.#context
    const online = directories.filter(({ logs }) => logs.failed === null)
    const oldestMs = Math.min(...online.map(({ checkpoint }) => checkpoint.completedAtMs))
    return {
      isEnabled: config.isEnabled,
      isRunning: online.some(directory => this.#running.has(directory)),
      lastPassAgeMs:
        oldestMs < 0 || online.length === 0 ? -1 : Math.max(0, clock.wallMs() - oldestMs),
    }
  }

  /**
   * A pass is overdue after two intervals: one until it starts, and one for it to complete. Only
   * the first may pass while the node is down.
   */
  warnings(): string[] {
    const { config, directories } = this.#context
    const ageMaxMs = Math.max(2 * config.intervalMs, overdueMinMs) + config.initialDelayMs
    return directories.flatMap(({ logs, checkpoint: { completedAtMs, lateMs } }) => {
      const ageMs = (completedAtMs < 0 ? 0 : config.intervalMs) + lateMs
      if (!config.isEnabled || logs.failed !== null || ageMs <= ageMaxMs) return []
      return `The scrub of ${logs.directory} is overdue, so corruption can go unnoticed. Run trimaran verify, or raise log.scrub.io.max.bytes.per.second.`
    })
  }

  #countLateTime(directory: ScrubbedDirectory): void {
    const { logs, checkpoint } = directory
    logs.context.schedule(lateStepMs, () => {
      const { config, clock, isStopped } = this.#context
      if (isStopped || logs.failed !== null) return
      const { completedAtMs } = checkpoint
      if (completedAtMs < 0 || clock.wallMs() - completedAtMs > config.intervalMs) {
        checkpoint.lateMs += lateStepMs
        saveCheckpoint(this.#context, directory)
      }
      this.#countLateTime(directory)
    })
  }

  #schedule(directory: ScrubbedDirectory, delayMinMs: number): void {
    const { config, clock, isStopped } = this.#context
    const { logs, checkpoint } = directory
    if (!config.isEnabled || isStopped || logs.failed !== null) return
    const elapsedMs = clock.wallMs() - checkpoint.startedAtMs
    // A start time in the future comes from a wrong clock, and must not postpone the pass.
    const isDue = checkpoint.logKey !== null || checkpoint.startedAtMs < 0 || elapsedMs < 0
    const delayMs = Math.max(delayMinMs, isDue ? 0 : config.intervalMs - elapsedMs)
    logs.context.schedule(delayMs, () => void this.#run(directory))
  }

  async #run(directory: ScrubbedDirectory): Promise<void> {
    this.#running.add(directory)
    await new ScrubPass(this.#context, directory).run()
    this.#running.delete(directory)
    this.#schedule(directory, 0)
  }
}
