import {
  arrayOfLength,
  ClusterError,
  type Offset,
  type Timer,
  type TimerQueue,
} from '@trimaran/common'
import { findDuplicate } from '@trimaran/log'
import { readOnlyReason } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { ProducePart } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type {
  Acks,
  AppendPartition,
  AppendRequest,
  AppendResult,
  MirrorAppend,
  PartitionName,
} from '../types.ts'
import type { LeaderSide } from './leader-side.ts'
import { RejectedWrites, type RejectedWritesServices } from './rejected-writes.ts'
import { WideProduces } from './wide-produce.ts'
import type { WriteWindow } from './write-window.ts'
import { DirectoryRequestQuotas } from '../jbod.lazy.ts'

type Context = Services<
  | 'bulkReads'
  | 'clock'
  | 'config'
  | 'fullDisks'
  | 'jbod'
  | 'metrics'
  | 'storageErrors'
  | 'table'
  | 'takeOffline'
  | 'timers'
> &
  RejectedWritesServices & {
    readonly tiering: {
      checkAppend(partition: Partition, part: AppendPartition): string | null
    } | null
  }

type ProduceOptions = Omit<AppendRequest, 'partitions'>

/** A produce between `begin` and `finish`. */
export interface OpenProduce {
  readonly options: ProduceOptions
  /** The number of batches so far. Until `finish`, the arrays may be longer. */
  count: number
  readonly parts: (AppendPartition | MirrorAppend)[]
  readonly results: AppendResult[]
  readonly delayed: DelayedProduce
  /** Set for a wide produce, which must consult it before each append. */
  readonly window: WriteWindow | null
  awaitsFollowers: boolean
}

/**
 * The minimum timeout of an acks=1 produce that waits for followers (see `LeaderAcks`). Kafka never
 * times out acks=1, so a short `timeoutMs` must not fail a produce that would succeed. This value
 * exceeds the time after which a leader presumes the metadata quorum to be down, and continues
 * without its confirmation.
 */
const leaderAckTimeoutMinMs = 15_000
/** Most produces complete within this time, and need no check of their request memory. */
const writtenCheckIntervalMs = 100

/**
 * Appends the batches of producers and coordinators to the logs that this broker leads.
 *
 * A produce that cannot be acknowledged immediately becomes a delayed produce, as in Kafka's
 * purgatory: it waits in the `PartitionWaiters` of each of its partitions. `LeaderSide`
 * acknowledges it there when the high watermark (acks=all) or the leader's disk (acks=0 and 1) has
 * reached its last record, and fails it when the leadership ends. Under fast failure detection,
 * acks=1 also waits for the followers (`LeaderAcks`).
 */
export class Produces {
  readonly #context: Context
  readonly #leaderSide: LeaderSide
  readonly #rejectedWrites: RejectedWrites
  readonly #directoryQuotas: DirectoryRequestQuotas | null
  readonly wide: WideProduces
  delayedCount = 0

  constructor(context: Context, leaderSide: LeaderSide) {
    this.#context = context
    this.#leaderSide = leaderSide
    this.wide = new WideProduces(context)
    this.#rejectedWrites = new RejectedWrites(context)
    const { jbod, config } = context
    this.#directoryQuotas =
      jbod &&
      new DirectoryRequestQuotas(context, (config.requestBytesMax ?? Infinity) / jbod.dirs.length)
  }

  /**
   * Appends all batches synchronously and in order. Only the acknowledgement is asynchronous, and
   * it never rejects.
   */
  append(request: AppendRequest): Promise<readonly AppendResult[]> {
    return Promise.resolve(this.appendOrDelay(request))
  }

  /**
   * Like `append`, but returns the results synchronously if there is nothing to wait for, such as
   * after a rejection.
   */
  appendOrDelay(
    request: AppendRequest,
  ): readonly AppendResult[] | Promise<readonly AppendResult[]> {
    const produce = this.begin(request, request.partitions.length)
    for (const part of request.partitions) this.appendTo(produce, part)
    return this.finish(produce)
  }

  /**
   * Begins a produce whose batches are appended one at a time, so that other work can run between
   * them. `partitionCount` decides whether a client's produce is wide (`wide-produce.ts`).
   */
  begin(options: ProduceOptions, partitionCount = 0, client?: object): OpenProduce {
    const results = arrayOfLength<AppendResult>(partitionCount)
    return {
      options,
      count: 0,
      parts: arrayOfLength(partitionCount),
      results,
      delayed: new DelayedProduce(this.#context, results),
      window: this.wide.begin(partitionCount, options.timeoutMs ?? Infinity, client),
      awaitsFollowers: false,
    }
  }

  /**
   * Checks the leadership, appends the batch and registers its wait, without interruption. A later
   * registration could miss the end of the leadership, and acknowledge a truncated batch.
   */
  appendTo(produce: OpenProduce, part: AppendPartition | MirrorAppend): void {
    const { options, results, delayed } = produce
    const partition = this.#context.table.get(part.topicId, part.partition)
    const result = this.#appendBatch(partition, part, produce)
    const index = produce.count++
    results[index] = result
    produce.parts[index] = part
    if (!partition || result.errorCode !== errorCodes.NONE) return
    const endOffset = result.lastOffset + 1
    delayed.logs[index] = partition.log
    produce.window?.add(partition, endOffset, options.acks)
    if (options.acks === 1 && partition.leading) {
      const { acks } = this.#leaderSide
      produce.awaitsFollowers ||= acks.appliesTo(partition)
      if (acks.onAppend(partition, partition.leading, endOffset))
        recordAcknowledged(partition, result)
      else acks.delayUntilSafe(partition, endOffset, delayed.waitFor(index, partition))
    } else {
      // acks=0 produces are delayed too, for backpressure: the connection accepts more requests
      // only once this one is written.
      delayUnlessSatisfied(partition, endOffset, options.acks, delayed, index)
      produce.awaitsFollowers ||=
        options.acks === -1 && (partition.leading?.isrState.isr.size ?? 0) > 1
    }
  }

  /**
   * Returns the results once `acks` is satisfied. This method must not create closures, which would
   * retain the batches while the produce is delayed.
   */
  finish(produce: OpenProduce): readonly AppendResult[] | Promise<readonly AppendResult[]> {
    const { options, count, parts, results, delayed } = produce
    if (count < results.length) results.length = parts.length = count
    if (!delayed.isPending) return results
    const response = this.#whenComplete(delayed, options.acks)
    if (options.holdsRequestMemory) this.#directoryQuotas?.track(parts, results, delayed, response)
    // Only a produce that waits for followers can time out. Any other waits for the disk, whatever
    // `timeoutMs` is.
    if (produce.awaitsFollowers && options.timeoutMs !== null) {
      const timeoutMs = Math.max(options.timeoutMs, options.acks === 1 ? leaderAckTimeoutMinMs : 0)
      const leftMs = timeoutMs - (produce.window?.commitWaitMs ?? 0)
      delayed.startTimer(this.#context.clock.monotonicMs() + leftMs, options.onWritten)
    }
    return response
  }

  /**
   * Waits, without a timeout, until the high watermark has reached `endOffset`. Resolves with NONE,
   * or with the error that a produce delayed until that offset would get.
   */
  whenCommitted({ topicId, partition: index }: PartitionName, endOffset: Offset): Promise<number> {
    const partition = this.#context.table.get(topicId, index)
    if (!partition?.leading) return Promise.resolve(errorCodes.NOT_LEADER_OR_FOLLOWER)
    if (partition.highWatermark >= endOffset) return Promise.resolve(errorCodes.NONE)
    return new Promise(resolve => {
      const produce = { complete: (_index: number, errorCode: number) => resolve(errorCode) }
      partition.ensureWaiters().delayUntilCommitted(endOffset, { produce, index: 0 })
    })
  }

  /** Checks what does not apply to the appends of a mirror. */
  #checkProduce(partition: Partition, part: AppendPartition): AppendResult | null {
    if (part.rejection) {
      const { errorCode, errorMessage } = part.rejection
      return { ...rejectedResult(errorCode), errorMessage }
    }
    const { header } = part
    const reason = readOnlyReason(this.#context.table.image.topicsById.get(part.topicId))
    // Open transactions must still end, and a retry must learn that its batch was appended.
    if (reason !== null && !header.isControl && !isRetry(partition, part))
      return { ...rejectedResult(errorCodes.POLICY_VIOLATION), errorMessage: reason }
    const errorMessage = this.#context.tiering?.checkAppend(partition, part)
    return errorMessage ? { ...rejectedResult(errorCodes.KAFKA_STORAGE_ERROR), errorMessage } : null
  }

  #appendBatch(
    partition: Partition | undefined,
    part: AppendPartition | MirrorAppend,
    { options: { acks, holdsRequestMemory }, window }: OpenProduce,
  ): AppendResult {
    const { table, clock, metrics } = this.#context
    if (!partition) {
      return rejectedResult(
        this.#context.storageErrors.codeForNotHosted(part.topicId, part.partition),
        table.currentLeader(part.topicId, part.partition),
      )
    }
    const { log, leading } = partition
    if (partition.failure)
      return rejectedResult(this.#context.storageErrors.codeForOffline(partition))
    if (!leading) return rejectedResult(errorCodes.NOT_LEADER_OR_FOLLOWER, partition.currentLeader)
    // The mode is 'standby' or 'draining' while this leader may hand over to a replica that still
    // has its manually deleted segments.
    const { servingMode } = partition
    if (servingMode === 'standby' || (servingMode === 'draining' && acks !== -1))
      return rejectedResult(errorCodes.NOT_LEADER_OR_FOLLOWER)
    if (part.leaderEpoch !== undefined && part.leaderEpoch !== leading.leaderEpoch) {
      return rejectedResult(errorCodes.NOT_LEADER_OR_FOLLOWER, partition.currentLeader)
    }
    const rejection = 'write' in part ? null : this.#checkProduce(partition, part)
    if (rejection !== null) return rejection
    const diskFull = this.#context.fullDisks.checkAppend(partition, part)
    const isUnderMinIsr = acks === -1 && !leading.hasEnoughReplicas
    if (diskFull || isUnderMinIsr)
      this.#rejectedWrites.record(partition, diskFull?.brokerId ?? null)
    if (diskFull)
      return { ...rejectedResult(diskFull.errorCode), errorMessage: diskFull.errorMessage }
    if (isUnderMinIsr) return rejectedResult(errorCodes.NOT_ENOUGH_REPLICAS)
    if (holdsRequestMemory && this.#directoryQuotas?.rejects(partition))
      return {
        ...rejectedResult(this.#context.storageErrors.codeForFullDisk()),
        errorMessage: 'The log directory does not respond.',
      }
    const endBefore = log.logEndOffset
    const startMs = clock.monotonicMs()
    try {
      const appended =
        'write' in part
          ? part.write(log, leading.leaderEpoch)
          : log.appendAsLeader(part.batch, leading.leaderEpoch, part)
      if (appended.kind === 'rejected') {
        return { ...rejectedResult(appended.errorCode), errorMessage: appended.errorMessage }
      }
      // The log does not grow if the batch is a duplicate from a producer retry.
      if (log.logEndOffset !== endBefore) {
        const nowMs = clock.monotonicMs()
        metrics.appendTime.record(nowMs - startMs)
        metrics.batchBytes.record(part.batch.length)
        this.#context.bulkReads.onAppend(part.batch.length)
        metrics.batchRecords.record(part.header.recordCount)
        if (acks === -1) this.#leaderSide.syncPolicy.onAcksAll(partition, leading, part.header)
        this.#leaderSide.onAppend(partition, nowMs, window !== null)
      }
      return {
        errorCode: errorCodes.NONE,
        errorMessage: null,
        baseOffset: appended.baseOffset,
        lastOffset: appended.lastOffset,
        logAppendTimeMs: appended.logAppendTimeMs,
        logStartOffset: partition.logStartOffset,
      }
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#context.takeOffline(partition, error)
      return rejectedResult(this.#context.storageErrors.codeForOffline(partition))
    }
  }

  #whenComplete(delayed: DelayedProduce, acks: Acks): Promise<readonly AppendResult[]> {
    const { clock, metrics } = this.#context
    const { promise, resolve } = Promise.withResolvers<readonly AppendResult[]>()
    const delayedAtMs = clock.monotonicMs()
    this.delayedCount++
    delayed.respond = response => {
      this.delayedCount--
      if (acks === -1 && response.every(isAcknowledged))
        metrics.replicationTime.record(clock.monotonicMs() - delayedAtMs)
      resolve(response)
    }
    return promise
  }
}

/**
 * Delays one partition of the produce, unless `acks` is already satisfied. A duplicate batch waits
 * like the original.
 */
function delayUnlessSatisfied(
  partition: Partition,
  endOffset: Offset,
  acks: Acks,
  produce: DelayedProduce,
  index: number,
): void {
  if (!partition.leading) {
    // The log failed during the append.
    produce.fail(index, errorCodes.KAFKA_STORAGE_ERROR)
  } else if (acks === -1) {
    if (partition.highWatermark < endOffset)
      partition.ensureWaiters().delayUntilCommitted(endOffset, produce.waitFor(index))
  } else if (partition.durableEndOffset < endOffset) {
    partition.ensureWaiters().delayUntilDurable(endOffset, produce.waitFor(index))
  }
}

function isRetry(partition: Partition, { header }: AppendPartition): boolean {
  const producer = partition.producer(header.producerId)
  return producer !== undefined && findDuplicate(producer, header) !== undefined
}

function recordAcknowledged(partition: Partition, { lastOffset }: AppendResult): void {
  partition.acknowledgedEndOffset = Math.max(partition.acknowledgedEndOffset, lastOffset + 1)
  partition.leading?.onAcknowledged(lastOffset + 1)
}

/**
 * An appended produce that waits for all of its partitions. Each result is a success until that
 * partition fails.
 */
class DelayedProduce {
  /** The log of each appended batch. */
  readonly logs: Partition['log'][]
  /** Null while batches are still being appended, although earlier ones may complete. */
  respond: ((results: readonly AppendResult[]) => void) | null = null
  readonly #clock: Context['clock']
  readonly #timers: TimerQueue
  readonly #results: AppendResult[]
  /**
   * Undefined at the indexes that are not pending. With acks=1, the others have the partition that
   * tracks acknowledgements.
   */
  readonly #pending: (Partition | null | undefined)[]
  #pendingCount = 0
  #timer: Timer | null = null

  constructor({ clock, timers }: Pick<Context, 'clock' | 'timers'>, results: AppendResult[]) {
    this.#clock = clock
    this.#timers = timers
    this.#results = results
    this.logs = arrayOfLength(results.length)
    this.#pending = arrayOfLength(results.length)
  }

  waitFor(index: number, partition: Partition | null = null): ProducePart {
    this.#pending[index] = partition
    this.#pendingCount++
    return { produce: this, index }
  }

  /**
   * Fails the partitions still pending at the deadline with REQUEST_TIMED_OUT. Their records stay
   * in the log.
   */
  startTimer(deadlineMs: number, onWritten?: () => void): void {
    const checkMs = onWritten ? this.#clock.monotonicMs() + writtenCheckIntervalMs : Infinity
    this.#timer = this.#timers.scheduleAt(Math.min(checkMs, deadlineMs), () => {
      if (checkMs < deadlineMs) {
        const isWritten = this.#isWritten
        this.startTimer(deadlineMs, isWritten ? undefined : onWritten)
        if (isWritten) onWritten?.()
        return
      }
      for (const index of this.#pending.keys()) {
        this.complete(index, errorCodes.REQUEST_TIMED_OUT)
      }
    })
  }

  get #isWritten(): boolean {
    return this.logs.every(
      (log, index) =>
        this.#pending[index] === undefined ||
        log.writtenEndOffset > (this.#results[index] as AppendResult).lastOffset,
    )
  }

  get isPending(): boolean {
    return this.#pendingCount > 0
  }

  /** Records the error of one partition without completing the produce. */
  fail(index: number, errorCode: number): void {
    this.#results[index] = { ...(this.#results[index] as AppendResult), errorCode }
  }

  complete(index: number, errorCode: number): void {
    const partition = this.#pending[index]
    if (partition === undefined) return
    this.#pending[index] = undefined
    if (errorCode !== errorCodes.NONE) this.fail(index, errorCode)
    else if (partition) recordAcknowledged(partition, this.#results[index] as AppendResult)
    if (--this.#pendingCount > 0) return
    if (this.#timer) this.#timers.cancel(this.#timer)
    this.respond?.(this.#results)
  }
}

function rejectedResult(
  errorCode: number,
  currentLeader?: AppendResult['currentLeader'],
): AppendResult {
  const result: AppendResult = {
    errorCode,
    errorMessage: null,
    baseOffset: -1,
    lastOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
  }
  return currentLeader ? { ...result, currentLeader } : result
}

const isAcknowledged = (result: AppendResult): boolean => result.errorCode === errorCodes.NONE
