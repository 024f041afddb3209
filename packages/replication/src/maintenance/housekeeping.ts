import {
  ClusterError,
  nextRunMs,
  runToCompletion,
  scanInSteps,
  type Timer,
  schedulerUntil,
  type Scheduler,
  type SlicedJob,
  type Steps,
  type Task,
} from '@trimaran/common'
import { type BrokerLogs, ReadError } from '@trimaran/log'
import type { Services } from '../services.ts'
import type { Flusher } from '../flusher.ts'
import type { LeaderSide } from '../leader/leader-side.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../reporting/replica-events.ts'
import { Cleaner, type CleanerServices } from './cleaner.ts'

type Context = Services<
  | 'brokerId'
  | 'clock'
  | 'config'
  | 'emit'
  | 'fullDisks'
  | 'logEvent'
  | 'stalledDirs'
  | 'table'
  | 'takeOffline'
  | 'timers'
> &
  CleanerServices

interface HousekeepingOptions {
  readonly context: Context
  readonly logs: BrokerLogs
  readonly leaderSide: LeaderSide
  readonly flusher: Flusher
}

/**
 * How often under-replicated partitions are checked, since a rejected ISR change may be accepted
 * later.
 */
const underReplicatedCheckMs = 1_000
/**
 * Appends schedule their own fsync for flush.ms and flush.messages. This check covers records that
 * were appended before a config change or a restart.
 */
const flushCheckMs = 1_000
/**
 * How often full disks are checked for. This bounds how long a replica on a full disk blocks writes
 * before it leaves the ISR, and sets how often retention runs on a nearly full disk.
 */
const fullDiskCheckMs = 1_000
/** How often a broker without writes checks for unreachable followers. */
const linkCheckMs = 1_000

const isrCheck: SlicedJob = { name: 'ISR check', isUrgent: true }
const flushCheck: SlicedJob = { name: 'flush check', isUrgent: true }
const checkpointJob: SlicedJob = { name: 'checkpoint', isUrgent: true }
const producerExpiry: SlicedJob = { name: 'producer expiry' }
/** A test that advances the time of a small cluster expects retention to apply at once. */
const retention: SlicedJob = { name: 'retention', untimedSteps: 64 }

/** Returns a promise if it must read files first, and is then called again. */
type Visit = (partition: Partition) => Promise<unknown> | void

/**
 * Runs the periodic jobs: ISR checks, checkpoints, fsyncs, producer expiry, retention and
 * compaction. Those that visit many partitions run in time slices.
 */
export class Housekeeping {
  readonly #options: HousekeepingOptions
  readonly #timers = new Set<Timer>()
  readonly #cleaner: Cleaner
  readonly #scheduler: Scheduler
  #isStopped = false
  #isFreeingSpace = false

  constructor(options: HousekeepingOptions) {
    this.#options = options
    this.#scheduler = schedulerUntil(options.context.clock, () => this.#isStopped)
    this.#cleaner = new Cleaner(options.context)
  }

  start(): void {
    const { context, leaderSide, logs } = this.#options
    const { config, table } = context
    this.#runEvery(config.replicaLagTimeMaxMs / 2, () =>
      this.#startJob(isrCheck, table, partition => leaderSide.tick([partition])),
    )
    this.#runEvery(underReplicatedCheckMs, () =>
      this.#startJob(isrCheck, leaderSide.underReplicated, partition =>
        leaderSide.tick([partition]),
      ),
    )
    this.#checkpointEvery(config.highWatermarkCheckpointIntervalMs, () =>
      this.#checkpointHighWatermarks(),
    )
    this.#checkpointEvery(config.recoveryPointCheckpointIntervalMs, () =>
      logs.checkpointRecoveryPointsInSteps(),
    )
    this.#runEvery(config.retentionCheckIntervalMs, () => this.runRetention())
    this.#runEvery(config.producerExpirationCheckIntervalMs, () =>
      this.#startJob(producerExpiry, table, ({ log }) =>
        log.expireProducers(context.clock.wallMs()),
      ),
    )
    this.#runEvery(flushCheckMs, () =>
      this.#startJob(flushCheck, table.flushedPeriodically, partition =>
        this.#flushIfNeeded(partition),
      ),
    )
    this.#runEvery(fullDiskCheckMs, () => this.#checkDisks())
    this.#runEvery(linkCheckMs, () => this.#checkLinks())
    this.#cleaner.start()
  }

  reconfigure(): void {
    this.#cleaner.reconfigure()
  }

  /** Covers what no append triggers: a new leadership, or an ISR change that was rejected. */
  #checkLinks(): void {
    const { leaderSide } = this.#options
    leaderSide.unreachable.checkUnlessScheduled()
    if (leaderSide.unreachable.hasSuspects) leaderSide.tickUncommitted()
  }

  /**
   * Removes replicas on full disks from ISRs, so that writes can continue. If a local disk is low
   * on space, also runs pending deletions and retention now instead of at their next scheduled
   * time.
   */
  #checkDisks(): void {
    const { context, leaderSide, logs } = this.#options
    const { fullDisks, table } = context
    if (fullDisks.isAnyFull)
      this.#startJob(isrCheck, table, partition => leaderSide.tick([partition]))
    if (!fullDisks.isAnyLocalLow) return
    logs.reclaimSpace()
    if (this.#isFreeingSpace) return
    this.#isFreeingSpace = true
    this.#startJob(
      { ...retention, isUrgent: true },
      [...table].filter(({ log }) => log.diskCapacity.isLow),
      partition => this.#applyRetention(partition),
      () => (this.#isFreeingSpace = false),
    )
  }

  stop(): void {
    this.#isStopped = true
    this.#cleaner.stop()
    for (const timer of this.#timers) this.#options.context.timers.cancel(timer)
  }

  /** Removes the segments that exceed their topic's retention by age or by size. */
  runRetention(): void {
    this.#startJob(retention, this.#options.context.table, partition =>
      this.#applyRetention(partition),
    )
  }

  /**
   * Checkpoints the high watermarks, so that a restarted broker knows what consumers may have seen.
   */
  checkpoint(): void {
    runToCompletion(this.#checkpointHighWatermarks())
  }

  *#checkpointHighWatermarks(): Steps {
    const { logs, context } = this.#options
    const { awaitingCheckpoint } = context.table
    // Iterate over a copy, because writes keep adding partitions.
    yield* scanInSteps([...awaitingCheckpoint], each => {
      // Skip a log whose directory does not exist yet. Creating the directory would remove its
      // checkpoint entry, which forces a rewrite of the whole file.
      if (!each.log.isOnDisk || !awaitingCheckpoint.delete(each)) return
      const { topicId, topicName, partition, highWatermark: offset } = each
      logs.setHighWatermark({ topicId, topicName, partition, offset })
    })
    yield* logs.checkpointHighWatermarksInSteps()
  }

  /** Skips a round while the previous one is running, so that jobs cannot pile up. */
  #checkpointEvery(intervalMs: number, write: () => Steps): void {
    let isRunning = false
    function* run(): Steps {
      isRunning = true
      yield* write()
      isRunning = false
    }
    this.#runEvery(intervalMs, () => isRunning || this.#scheduler.start(checkpointJob, run()))
  }

  #applyRetention(partition: Partition): Promise<unknown> | undefined {
    // The log never had a record.
    if (!partition.log.isOnDisk) return undefined
    const { context, leaderSide } = this.#options
    if (context.stalledDirs?.isHung(partition.log) === true) return undefined
    const nowWallMs = context.clock.wallMs()
    partition.log.maybeRollByAge(nowWallMs)
    // Roll the active segment, because only a closed segment can be removed after DeleteRecords.
    if (partition.log.diskCapacity.isLow && partition.logStartOffset === partition.logEndOffset)
      partition.log.roll()
    const reading = partition.log.prepareRetention(partition.highWatermark, nowWallMs)
    if (reading !== null) return context.stalledDirs?.untilHung(partition.log, reading) ?? reading
    const { lastStableOffset, logStartOffset, sizeBytes } = partition
    const removed = partition.log.enforceRetention(partition.highWatermark, nowWallMs)
    if (removed > 0 && partition.leading)
      this.#emitRetention(partition, removed, { logStartOffset, sizeBytes })
    if (partition.lastStableOffset > lastStableOffset) leaderSide.wakeReaders(partition)
    else if (removed > 0) leaderSide.sessions.wake(partition.followerPositions)
    return undefined
  }

  /** Only the leader emits the event, so that each deletion is reported once. */
  #emitRetention(
    partition: Partition,
    segments: number,
    before: Pick<Partition, 'logStartOffset' | 'sizeBytes'>,
  ): void {
    const { brokerId, emit } = this.#options.context
    const { retentionBytes } = partition.log.config
    const records = partition.logStartOffset - before.logStartOffset
    const isForSize = retentionBytes >= 0 && partition.sizeBytes >= retentionBytes
    const reason = records === 0 ? 'deleteRecords' : isForSize ? 'size' : 'time'
    emit({
      kind: 'segments.deleted',
      about: aboutReplica(brokerId, partition),
      facts: { reason, segments, bytes: before.sizeBytes - partition.sizeBytes, records },
    })
  }

  #flushIfNeeded(partition: Partition): void {
    const { clock } = this.#options.context
    if (partition.log.isFlushRequired(clock.monotonicMs())) this.#options.flusher.sync(partition)
  }

  #startJob(
    job: SlicedJob,
    targets: Iterable<Partition>,
    visit: Visit,
    onComplete?: () => void,
  ): void {
    if (!this.#isStopped)
      this.#scheduler.start(job, this.#visitAll([...targets], visit, onComplete))
  }

  *#visitAll(partitions: readonly Partition[], visit: Visit, onComplete?: () => void): Task {
    for (const partition of partitions) {
      try {
        while (!partition.failure && !partition.log.isClosed) {
          const reading = visit(partition)
          if (reading === undefined) break
          yield reading
        }
      } catch (error) {
        this.#handleError(partition, error)
      }
      yield
    }
    onComplete?.()
  }

  #handleError(partition: Partition, error: unknown): void {
    if (!(error instanceof ClusterError)) throw error
    // The log has reported a read error, and the next round tries again.
    if (error instanceof ReadError) return
    if (!this.#isStopped) this.#options.context.takeOffline(partition, error)
  }

  #runEvery(intervalMs: number, job: () => void): void {
    this.#runAt(nextRunMs(this.#nowMs, intervalMs), () => {
      job()
      this.#runEvery(intervalMs, job)
    })
  }

  get #nowMs(): number {
    return this.#options.context.clock.monotonicMs()
  }

  #runAt(deadlineMs: number, job: () => void): void {
    if (this.#isStopped) return
    const timer = this.#options.context.timers.scheduleAt(deadlineMs, () => {
      this.#timers.delete(timer)
      job()
    })
    this.#timers.add(timer)
  }
}
