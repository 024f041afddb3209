import { type BrokerId, type Clock, ClusterError, configLimits } from '@trimaran/common'
import type { LogDirs } from '@trimaran/log'
import {
  type Image,
  type LogDirState,
  partitionOf,
  type TopicPartitions,
  toTopicPartitions,
} from '@trimaran/metadata'

/**
 * How often the log directories are polled. A directory failure triggers an immediate check, but
 * there is no notification when a disk hangs, or when an offline replica is reassigned elsewhere.
 */
const checkIntervalMs = configLimits.timeoutCheckIntervalMs

interface Options {
  readonly brokerId: BrokerId
  readonly logDirs: LogDirs
  /** The value of `cordoned.log.dirs` in the properties file. */
  readonly staticCordonedLogDirs: string
  /** `log.dir.failure.timeout.ms` */
  readonly timeoutMs: number
  readonly clock: Clock
  /** Null until the metadata has this process's registration. */
  readonly image: () => Image | null
  readonly onChange: () => void
  readonly onFatal: (error: ClusterError) => void
}

/** Maintains the state that a broker with several log directories reports to the controller. */
export class LogDirReporter {
  state: LogDirState
  readonly #options: Options
  /** The time since which this broker has led a partition in a failed directory, or null. */
  #leadingFailedDirSinceMs: number | null = null
  #cancelTimer: (() => void) | null = null

  constructor(options: Options) {
    this.#options = options
    this.state = this.#computeState(1)
  }

  get replicasOnReplacedDisks(): TopicPartitions {
    return toTopicPartitions(
      this.#options.logDirs.placements().filter(({ isDiskLost }) => isDiskLost),
    )
  }

  start(): void {
    this.#scheduleCheck(0)
    this.#options.logDirs.onFailure(() => this.#cancelTimer && this.#scheduleCheck(0))
  }

  stop(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = null
  }

  #scheduleCheck(delayMs: number): void {
    const { clock } = this.#options
    this.#cancelTimer?.()
    this.#cancelTimer = clock.wakeAt(clock.monotonicMs() + delayMs, () => {
      this.#scheduleCheck(checkIntervalMs)
      this.#update()
      this.#stopNodeIfFailoverTimedOut()
    })
  }

  /**
   * The first directory is never reported as offline here. If it hangs, the whole node is affected,
   * which heartbeats report separately as a disk stall.
   */
  #computeState(version: number): LogDirState {
    const { logDirs, staticCordonedLogDirs } = this.#options
    const offline = new Set(logDirs.dirs.filter(dir => dir.index > 0 && !dir.isAvailable))
    const placements = offline.size === 0 ? [] : logDirs.placements()
    return {
      version,
      directories: logDirs.dirs.map(dir => ({ path: dir.path, isOnline: !offline.has(dir) })),
      offlineReplicas: toTopicPartitions(
        placements.filter(({ dir }) => dir !== null && offline.has(dir)),
      ),
      staticCordon: staticCordonedLogDirs,
    }
  }

  #update(): void {
    const current = this.#computeState(this.state.version)
    if (JSON.stringify(current) === JSON.stringify(this.state)) return
    this.state = { ...current, version: current.version + 1 }
    this.#options.onChange()
  }

  /**
   * Stops the node if it still leads a partition in a failed directory after
   * `log.dir.failure.timeout.ms`. The controller has then not acted on the report, and only
   * stopping the node makes those partitions fail over (KAFKA-15649). A node that leads no such
   * partition keeps serving its other directories.
   */
  #stopNodeIfFailoverTimedOut(): void {
    const { logDirs, brokerId, clock, timeoutMs, onFatal } = this.#options
    const image = this.state.offlineReplicas.length === 0 ? null : this.#options.image()
    const leaderReplica =
      image &&
      logDirs.placements().find(({ dir, topicId, partition }) => {
        return dir?.logs === null && partitionOf(image, topicId, partition)?.leader === brokerId
      })
    this.#leadingFailedDirSinceMs = leaderReplica
      ? (this.#leadingFailedDirSinceMs ?? clock.monotonicMs())
      : null
    if (clock.monotonicMs() - (this.#leadingFailedDirSinceMs ?? Infinity) < timeoutMs) return
    const message =
      `the log directory ${leaderReplica?.dir?.path} is offline, and no controller has moved its ` +
      'leaderships within log.dir.failure.timeout.ms; check that the quorum has a leader and ' +
      'that all controllers run this release'
    onFatal(new ClusterError('DISK_FAILED', message))
  }
}
