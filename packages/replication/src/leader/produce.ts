import { ClusterError, type Offset } from '@trimaran/common'
import { findDuplicate } from '@trimaran/log'
import { readOnlyReason } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import type {
  AppendPartition,
  AppendRequest,
  AppendResult,
  MirrorAppend,
  PartitionName,
} from '../types.ts'
import type { LeaderSide } from './leader-side.ts'
import type { LeaderState } from './leader-state.ts'
import {
  type AppendedPart,
  OpenProduce,
  type ProduceContext,
  type ProduceListener,
  type ProduceOptions,
  recordAcknowledged,
} from './open-produce.ts'
import { RejectedWrites, type RejectedWritesServices } from './rejected-writes.ts'
import { WideProduces } from './wide-produce.ts'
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

/**
 * The minimum timeout of an acks=1 produce that waits for followers (see `LeaderAcks`). Kafka never
 * times out acks=1, so a short `timeoutMs` must not fail a produce that would succeed. This value
 * exceeds the time after which a leader presumes the metadata quorum to be down, and continues
 * without its confirmation.
 */
const leaderAckTimeoutMinMs = 15_000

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
  readonly #shared: ProduceContext

  constructor(context: Context, leaderSide: LeaderSide) {
    this.#context = context
    this.#leaderSide = leaderSide
    this.wide = new WideProduces(context)
    this.#rejectedWrites = new RejectedWrites(context)
    const { jbod, config, clock, metrics, timers } = context
    this.#shared = { clock, metrics, timers, delayedCount: 0 }
    this.#directoryQuotas =
      jbod &&
      new DirectoryRequestQuotas(context, (config.requestBytesMax ?? Infinity) / jbod.dirs.length)
  }

  get delayedCount(): number {
    return this.#shared.delayedCount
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
    // The produce retains its options, so they must not include the batches.
    const { acks, timeoutMs, holdsRequestMemory = false, partitions } = request
    const produce = this.begin({ acks, timeoutMs, holdsRequestMemory }, partitions.length)
    for (const part of partitions) this.appendTo(produce, part)
    if (!produce.isPending) return produce.results
    const { promise, resolve } = Promise.withResolvers<readonly AppendResult[]>()
    this.finish(produce, { onResults: resolve })
    return promise
  }

  /**
   * Begins a produce whose batches are appended one at a time, so that other work can run between
   * them. `partitionCount` decides whether a client's produce is wide (`wide-produce.ts`).
   */
  begin(options: ProduceOptions, partitionCount = 0, client?: object): OpenProduce {
    const nowMs = this.#context.clock.monotonicMs()
    const window = this.wide.begin(partitionCount, options.timeoutMs ?? Infinity, client, nowMs)
    return new OpenProduce(this.#shared, options, partitionCount, window, nowMs)
  }

  /**
   * Checks the leadership, appends the batch and registers its wait, without interruption. A later
   * registration could miss the end of the leadership, and acknowledge a truncated batch.
   */
  appendTo(produce: OpenProduce, part: AppendPartition | MirrorAppend): void {
    const { acks } = produce.options
    const partition = this.#context.table.get(part.topicId, part.partition)
    const result = this.#appendBatch(partition, part, produce)
    const index = produce.count++
    produce.results[index] = result
    produce.recordBytes += part.batch.length
    if (!partition || result.errorCode !== errorCodes.NONE) return
    const endOffset = result.lastOffset + 1
    const appended = { produce, index, partition, endOffset, isPending: false }
    produce.parts[index] = appended
    produce.window?.add(partition, endOffset, acks)
    if (acks === 1 && partition.leading) {
      const leaderAcks = this.#leaderSide.acks
      produce.awaitsFollowers ||= leaderAcks.appliesTo(partition)
      if (leaderAcks.onAppend(partition, partition.leading, endOffset)) recordAcknowledged(appended)
      else leaderAcks.delayUntilSafe(partition, endOffset, produce.waitFor(appended))
    } else {
      // acks=0 produces are delayed too, for backpressure: the connection accepts more requests
      // only once this one is written.
      delayUnlessSatisfied(appended, produce)
      produce.awaitsFollowers ||= acks === -1 && (partition.leading?.isrState.isr.size ?? 0) > 1
    }
  }

  /** Passes the results to the listener once `acks` is satisfied, which may be at once. */
  finish(produce: OpenProduce, listener: ProduceListener): void {
    const { options, count, results } = produce
    if (count < results.length) results.length = count
    if (!produce.isPending) return listener.onResults(results)
    const quotas = options.holdsRequestMemory ? this.#directoryQuotas : null
    produce.delay(quotas?.track(produce, listener) ?? listener)
    // Only a produce that waits for followers can time out. Any other waits for the disk, whatever
    // `timeoutMs` is.
    if (produce.awaitsFollowers && options.timeoutMs !== null) {
      const timeoutMs = Math.max(options.timeoutMs, options.acks === 1 ? leaderAckTimeoutMinMs : 0)
      const leftMs = timeoutMs - (produce.window?.commitWaitMs ?? 0)
      const deadlineMs = this.#context.clock.monotonicMs() + leftMs
      produce.startTimer(deadlineMs, options.onWritten !== undefined)
    }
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

  /** Rejects a valid batch for which the partition lacks disks or in-sync replicas. */
  #checkCapacity(
    partition: Partition,
    leading: LeaderState,
    part: AppendPartition | MirrorAppend,
    produce: OpenProduce,
  ): AppendResult | null {
    const { acks, holdsRequestMemory } = produce.options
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
    return null
  }

  #appendBatch(
    partition: Partition | undefined,
    part: AppendPartition | MirrorAppend,
    produce: OpenProduce,
  ): AppendResult {
    const { acks } = produce.options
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
    const unavailable = this.#checkCapacity(partition, leading, part, produce)
    if (unavailable !== null) return unavailable
    const endBefore = log.logEndOffset
    // A small produce has only just begun when it appends its first batch.
    const isFirst = produce.count === 0 && produce.window === null
    const startMs = isFirst ? produce.lastStepMs : clock.monotonicMs()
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
        produce.lastStepMs = nowMs
        metrics.batchBytes.record(part.batch.length)
        this.#context.bulkReads.onAppend(part.batch.length)
        metrics.batchRecords.record(part.header.recordCount)
        if (acks === -1) this.#leaderSide.syncPolicy.onAcksAll(partition, leading, part.header)
        this.#leaderSide.onAppend(partition, nowMs, produce.window !== null)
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
}

/**
 * Delays one partition of the produce, unless `acks` is already satisfied. A duplicate batch waits
 * like the original.
 */
function delayUnlessSatisfied(part: AppendedPart, produce: OpenProduce): void {
  const { partition, endOffset } = part
  if (!partition.leading) {
    // The log failed during the append.
    produce.fail(part.index, errorCodes.KAFKA_STORAGE_ERROR)
  } else if (produce.options.acks === -1) {
    if (partition.highWatermark < endOffset)
      partition.ensureWaiters().delayUntilCommitted(endOffset, produce.waitFor(part))
  } else if (partition.durableEndOffset < endOffset) {
    partition.ensureWaiters().delayUntilDurable(endOffset, produce.waitFor(part))
  }
}

function isRetry(partition: Partition, { header }: AppendPartition): boolean {
  const producer = partition.producer(header.producerId)
  return producer !== undefined && findDuplicate(producer, header) !== undefined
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
