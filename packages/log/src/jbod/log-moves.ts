import {
  type Clock,
  ClusterError,
  type LogEvent,
  type Offset,
  type TopicId,
  sleepFor,
  Semaphore,
} from '@trimaran/common'
import type { LogIdentity } from '../directory/context.ts'
import type { LogDirectory } from '../directory/log-directory.ts'
import { failDirectoryOnError, type LogState } from '../log-state.ts'
import type { PartitionLog } from '../partition-log.ts'
import { FutureLog } from './future-log.ts'
import type { LogDir } from './log-dir.ts'
import { MoveSource } from './move-source.ts'
import type { Placement, Placements } from './placements.ts'
import { relocate } from './relocate.ts'

/** How often a waiting move checks the rate limit, or whether it can start. */
const checkIntervalMs = 250
/** Time spent copying counts towards the rate limit, up to this much per chunk. */
const throttleCreditMaxMs = 100

/** The broker's side of a move. */
export interface MoveHooks {
  bytesPerSecond(): number
  /** Returns null if the replica is not serving, or needs a repair first. */
  highWatermarkOf(log: PartitionLog): Offset | null
  needsRepair(log: PartitionLog): boolean
  /** The log now writes to the target directory. */
  onRelocated(log: PartitionLog): void
  /** The replica has stopped serving, and its partition has no leader or an ISR without it. */
  hasFailedOver(topicId: TopicId, partition: number): boolean
  /** The target failed, and the replica has a new log in the source directory. */
  onReverted(topicId: TopicId, partition: number): void
}

export interface MoveProgress {
  readonly log: PartitionLog
  readonly target: LogDir
  readonly copiedBytes: number
}

type MoveEndListener = (
  move: Pick<Move, 'log' | 'source' | 'target'>,
  error: ClusterError | null,
) => void

interface Move {
  readonly placement: Placement
  readonly log: PartitionLog
  readonly source: LogDir
  readonly target: LogDir
  readonly from: LogDirectory
  readonly to: LogDirectory
  readonly hooks: MoveHooks
  future: FutureLog | null
  /** Set by the switch-over. */
  leftBehind?: MoveSource
}

/**
 * Moves replicas between a node's directories, one at a time for each source and target. The steps
 * and the outcome of a crash in each are in docs/internals/log-directories.md. A move is committed
 * once the replica's placement (the stored record of its directory) names the target.
 */
export class LogMoves {
  /** Called when a move completes or fails, but not when it is cancelled or interrupted. */
  onEnd: MoveEndListener = () => {}
  readonly #ports: { readonly clock: Clock; readonly logEvent: LogEvent }
  readonly #dirs: readonly LogDir[]
  readonly #placements: Placements
  readonly #requested: Set<Placement>
  readonly #running = new Map<Placement, Move>()
  /** Moves whose log uses the target, but that a restart would still undo. */
  readonly #uncommitted = new Map<Placement, Move>()
  /** Replicas that are offline because their target failed before the commit. */
  readonly #stranded = new Map<Placement, Move>()
  readonly #throttleSlot = new Semaphore(1)
  #throttledUntilMs = -Infinity
  #hooks: MoveHooks | null = null
  #cancelTimer: (() => void) | null = null

  constructor(
    ports: { readonly clock: Clock; readonly logEvent: LogEvent },
    dirs: readonly LogDir[],
    placements: Placements,
  ) {
    this.#ports = ports
    this.#dirs = dirs
    this.#placements = placements
    this.#requested = new Set(placements.all().filter(({ targetId }) => targetId !== null))
  }

  /** Moves that a restart interrupted start again from the beginning. */
  start(hooks: MoveHooks): void {
    this.#hooks = hooks
    this.#scheduleStart(0)
  }

  stop(): void {
    this.#hooks = null
    for (const placement of this.#stranded.keys()) this.forget(placement)
    this.#cancelTimer?.()
  }

  /** Replaces an earlier request. The replica's current directory as `target` cancels the move. */
  request(placement: Placement, target: LogDir): void {
    const isAlreadyInTarget = target === placement.dir && target.id === placement.directoryId
    placement.targetId = isAlreadyInTarget ? null : target.id
    this.#placements.markChanged()
    this.#requested.add(placement)
    this.#scheduleStart(0)
  }

  /** Includes the moves that have not started. */
  progress(): MoveProgress[] {
    return [...this.#requested].flatMap(placement => {
      const switched = this.#uncommitted.get(placement)
      if (switched)
        return { log: switched.log, target: switched.target, copiedBytes: switched.log.sizeBytes }
      const log = placement.dir?.logs?.log(placement.topicId, placement.partition)
      const target = this.#targetOf(placement)
      if (log === undefined || target === undefined || target === placement.dir) return []
      const move = this.#running.get(placement)
      return { log, target, copiedBytes: (move?.target === target && move.future?.sizeBytes) || 0 }
    })
  }

  /** The replicas whose move cannot start until they are repaired. */
  awaitingRepair(): LogIdentity[] {
    return [...this.#requested].flatMap(({ dir, topicId, partition, targetId }) => {
      if (targetId === null) return []
      const log = dir?.logs?.log(topicId, partition)
      if (log === undefined) return dir?.logs?.corruptLog(topicId, partition) ?? []
      return this.#hooks?.needsRepair(log) === true ? log : []
    })
  }

  /** Returns the directory that a restart would use, which an operator must not remove yet. */
  committedDirOf(topicId: TopicId, partition: number): LogDir | null {
    const placement = this.#placements.get(topicId, partition)
    return placement ? (this.#uncommitted.get(placement)?.source ?? placement.dir) : null
  }

  #targetOf({ targetId }: Placement): LogDir | undefined {
    return this.#dirs.find(({ id }) => id === targetId)
  }

  #scheduleStart(delayMs: number): void {
    const { clock } = this.#ports
    const hooks = this.#hooks
    this.#cancelTimer?.()
    if (hooks === null || this.#requested.size + this.#stranded.size === 0) return
    this.#cancelTimer = clock.wakeAt(clock.monotonicMs() + delayMs, () => {
      for (const placement of this.#requested) this.#startIfReady(placement, hooks)
      for (const move of this.#stranded.values()) this.#revertIfNeeded(move)
      this.#scheduleStart(checkIntervalMs)
    })
  }

  /**
   * Waits for the failover. A former leader must not continue in its epoch, because followers may
   * have records that the source lacks.
   */
  #revertIfNeeded({ placement, source, leftBehind, hooks }: Move): void {
    const { topicId, partition } = placement
    if (leftBehind?.isReopening !== false || !source.isAvailable) return
    if (!hooks.hasFailedOver(topicId, partition)) return
    const reopening = leftBehind.reopen(() => {
      this.#placements.serveFrom(placement, source)
      hooks.onReverted(topicId, partition)
    })
    void reopening.finally(() => this.#stranded.delete(placement))
  }

  /** The replica is no longer assigned to this broker. */
  forget(placement: Placement): void {
    this.#stranded.get(placement)?.leftBehind?.cancel()
    this.#stranded.delete(placement)
  }

  #startIfReady(placement: Placement, hooks: MoveHooks): void {
    if (this.#running.has(placement)) return
    const [source, target] = [placement.dir, this.#targetOf(placement)]
    if (!source?.logs || !target?.logs || source === target) {
      this.#requested.delete(placement)
      return this.#cancelRequest(placement)
    }
    for (const other of this.#running.values())
      if (other.source === source && other.target === target) return
    const log = source.logs.log(placement.topicId, placement.partition)
    if (log === undefined || placement.isDiskLost || hooks.highWatermarkOf(log) === null) return
    if (source.isHung() || target.isHung()) return
    const [from, to] = [source.logs, target.logs]
    target.runIfOnline(() => to.quarantineMovedOutLog(log))
    if (target.failure !== null) return
    const move = { placement, log, source, target, from, to, hooks, future: null }
    if (log.fileState === null) return this.#moveEmpty(move)
    this.#running.set(placement, move)
    void this.#run(move, log.fileState).finally(() => {
      this.#running.delete(placement)
      this.#scheduleStart(0)
    })
  }

  #cancelRequest(placement: Placement): void {
    if (placement.targetId !== null) this.#placements.markChanged()
    placement.targetId = null
  }

  /**
   * Moves a log that has no files. Its first append will wait until the new placement is durable.
   */
  #moveEmpty({ placement, log, source, target, from, to, hooks }: Move): void {
    from.releaseMovedLog(log)
    to.receiveMovedLog(log, 0)
    this.#placements.serveFrom(placement, target)
    this.#placements.commit(placement)
    hooks.onRelocated(log)
    this.onEnd({ log, source, target }, null)
  }

  async #run(move: Move, state: LogState): Promise<void> {
    const { placement, log, source, target, from, to } = move
    const { logEvent } = this.#ports
    const fields = {
      topic: log.topicName,
      partition: log.partition,
      from: source.path,
      to: target.path,
    }
    logEvent('info', 'replica move started', { ...fields, sizeBytes: log.sizeBytes })
    try {
      const sourcePath = log.directory
      await this.#copyAndCommit(move, state).finally(() => this.#uncommitted.delete(placement))
      if (this.#hooks === null) return
      logEvent('info', 'replica move completed', fields)
      this.onEnd(move, null)
      source.runIfOnline(() => from.removeMovedOutLog(log, sourcePath, 'delete'))
      await from.context.dataDirectorySync.request().catch(rethrowUnlessOperational)
      if (source.failure === null) placement.copyId = null
      this.#placements.markChanged()
    } catch (err) {
      rethrowUnlessOperational(err)
      if (this.#hooks === null) return
      if (log.logDirectory === to.directory) {
        target.fail(err)
        if (placement.dir === target && placement.directoryId === source.id)
          this.#stranded.set(placement, move)
      }
      // If the source has failed, the copy may be all that is left.
      else if (source.failure === null) this.#discardCopy(move)
      if (err.code === 'STOPPING') return logEvent('info', 'replica move interrupted', fields)
      logEvent('error', 'replica move failed', { ...fields, err })
      this.onEnd(move, err)
      if (placement.targetId === target.id) this.#cancelRequest(placement)
    } finally {
      state.segments.isMoving = false
    }
  }

  #discardCopy({ future, placement }: Move): void {
    future?.discard()
    placement.copyId = null
    this.#placements.markChanged()
  }

  async #copyAndCommit(move: Move, state: LogState): Promise<void> {
    const { placement, log, target, from, to, hooks } = move
    // Compaction would keep replacing the segments that were already copied.
    state.segments.isMoving = true
    state.compactionPass++
    failDirectoryOnError(state, () => {
      state.compactionSteps?.return()
      state.segments.first.file.ensureCreated()
    })
    placement.copyId = target.id
    this.#placements.markChanged()
    await this.#placements.save()
    this.#throwIfInterrupted(move)
    const future = (move.future = new FutureLog(state, to.context, {
      check: () => this.#throwIfInterrupted(move),
      throttle: sizeBytes => this.#throttleSlot.run(() => this.#throttle(move, sizeBytes)),
    }))
    const committed = Promise.withResolvers<void>()
    await future.catchUp(() => {
      const [sourcePath, highWatermark] = [log.directory, hooks.highWatermarkOf(log) ?? 0]
      move.leftBehind = new MoveSource(from, log, state, highWatermark)
      relocate(state, to.context, future.path)
      state.writtenOffset.delayWrittenOffsetUntil(committed.promise)
      state.writtenOffset.onAppend(log.logEndOffset, null)
      from.releaseMovedLog(log, sourcePath)
      this.#placements.serveFrom(placement, target)
      this.#uncommitted.set(placement, move)
      to.receiveMovedLog(log, highWatermark)
      hooks.onRelocated(log)
    })
    await future.syncs
    await to.context.dataDirectorySync.request()
    if (target.failure !== null) throw target.failure
    if (this.#hooks === null) return
    this.#placements.commit(placement)
    await this.#placements.save()
    const { failure } = target as LogDir
    // A failure closes the log, so `isClosed` cannot tell whether the replica was removed.
    if (failure !== null && to.log(log.topicId, log.partition) === log) {
      // Nothing was acknowledged on the target, so the source is still complete.
      Object.assign(placement, { directoryId: move.source.id, copyId: target.id })
      this.#placements.markChanged()
      await this.#placements.save()
      throw failure
    }
    state.flusher.sourceRecoveryPoint = Infinity
    committed.resolve()
  }

  #throwIfInterrupted({ placement, log, source, target, to, hooks }: Move): void {
    const failure = source.failure ?? target.failure
    if (failure !== null) throw failure
    const isStillRequested =
      this.#hooks !== null && placement.targetId === target.id && !log.isClosed
    if (!isStillRequested || hooks.highWatermarkOf(log) === null)
      throw new ClusterError('STOPPING', 'the move was interrupted')
    if (!hasSpaceForMove(to, 0))
      throw new ClusterError('DISK_FULL', `${target.path} has too little free space`)
  }

  async #throttle(move: Move, sizeBytes: number): Promise<void> {
    const { clock } = this.#ports
    let untilMs = Math.max(this.#throttledUntilMs, clock.monotonicMs() - throttleCreditMaxMs)
    for (let remainingBytes = sizeBytes; remainingBytes > 0; this.#throwIfInterrupted(move)) {
      const bytesPerMs = move.hooks.bytesPerSecond() / 1000
      untilMs += Math.min(checkIntervalMs, remainingBytes / bytesPerMs)
      remainingBytes -= bytesPerMs * checkIntervalMs
      this.#throttledUntilMs = untilMs
      if (untilMs > clock.monotonicMs()) await sleepFor(clock, untilMs - clock.monotonicMs())
    }
  }
}

/**
 * True if the directory can take `sizeBytes` more without becoming so full that it rejects produce
 * requests.
 */
export const hasSpaceForMove = ({ diskCapacity }: LogDirectory, sizeBytes: number): boolean =>
  diskCapacity.state === 'hasRoom' && diskCapacity.availableBytesFor('compaction') > sizeBytes

function rethrowUnlessOperational(error: unknown): asserts error is ClusterError {
  if (!(error instanceof ClusterError)) throw error
}
