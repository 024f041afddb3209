import type { BrokerId, Clock, Offset } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { AppendResult, HostedPartition, PartitionName } from '../types.ts'
import { FailureStreaks, type RequestStall, type Streak } from './failure-streaks.ts'

interface ProduceStallContext {
  readonly nodeId: BrokerId
  readonly clock: Clock
  readonly image: () => Image
  readonly replicas: {
    partition(topicId: PartitionName['topicId'], partition: number): HostedPartition | undefined
  }
}

/** A produce request that has no response yet. */
export interface PendingProduce {
  readonly startMs: number
  readonly acks: number
  /** In the order of the results. It is a function, because most requests never need the list. */
  partitions(): readonly PartitionName[]
}

interface Failure {
  readonly errorCode: number
  /** Once this offset is committed, the partition accepts writes again, possibly elsewhere. */
  readonly awaitedOffset: Offset
}

/** A healthy cluster can miss a shorter timeout, so it counts only until its batch is committed. */
const plausibleTimeoutMinMs = 1000

/**
 * Detects produce requests that keep timing out, either on the broker or in a client that retries
 * them until its delivery timeout. A quota delays the next request, so it adds no time here.
 */
export class ProduceStalls {
  readonly #context: ProduceStallContext
  readonly #streaks = new FailureStreaks<Failure>()

  constructor(context: ProduceStallContext) {
    this.#context = context
  }

  get hasFailures(): boolean {
    return !this.#streaks.isEmpty
  }

  onResults(produce: PendingProduce, results: readonly AppendResult[]): void {
    for (const [index, name] of produce.partitions().entries()) {
      const result = results[index] as AppendResult
      if (result.errorCode === errorCodes.NONE) this.#streaks.end(name, produce.acks)
      else if (this.#isBrokerFailure(name, result)) this.#extend(produce, name, result)
    }
  }

  *list(thresholdMs: number, pending: Iterable<PendingProduce>): Generator<RequestStall> {
    const nowMs = this.#context.clock.monotonicMs()
    for (const produce of pending) {
      const forMs = nowMs - produce.startMs
      if (forMs < thresholdMs) continue
      const all = produce.partitions()
      const uncommitted = all.filter(name => {
        const hosted = this.#hosted(name)
        return hosted !== undefined && hosted.highWatermark < hosted.logEndOffset
      })
      for (const name of uncommitted.length > 0 ? uncommitted : all)
        yield { ...name, offset: -1, errorCode: errorCodes.REQUEST_TIMED_OUT, forMs }
    }
    for (const streak of this.#streaks.persistent(nowMs, thresholdMs)) {
      const { topicId, partition, failure, failingMs: forMs } = streak
      if (!this.#hasRecovered(streak))
        yield { topicId, partition, offset: -1, errorCode: failure.errorCode, forMs }
    }
  }

  #isBrokerFailure(name: PartitionName, { errorCode, lastOffset }: AppendResult): boolean {
    const { image, nodeId } = this.#context
    switch (errorCode) {
      case errorCodes.REQUEST_TIMED_OUT:
      case errorCodes.KAFKA_STORAGE_ERROR:
        return true
      case errorCodes.NOT_LEADER_OR_FOLLOWER: {
        // Otherwise the client has merely chosen the wrong broker.
        const leader = image().topicsById.get(name.topicId)?.partitions[name.partition]?.leader
        return lastOffset >= 0 || leader === nodeId
      }
      case errorCodes.NOT_ENOUGH_REPLICAS: {
        // The metadata shows exactly when the ISR is too small, so that needs no inference.
        const hosted = this.#hosted(name)
        return hosted !== undefined && hosted.isr.length >= hosted.effectiveMinIsr
      }
      default:
        return false
    }
  }

  #extend({ startMs, acks }: PendingProduce, name: PartitionName, result: AppendResult): void {
    const { errorCode, lastOffset } = result
    const nowMs = this.#context.clock.monotonicMs()
    const previous = this.#streaks.get(name, acks)
    if (previous !== undefined && this.#hasRecovered(previous)) this.#streaks.end(name, acks)
    const isShortTimeout =
      errorCode === errorCodes.REQUEST_TIMED_OUT && nowMs - startMs < plausibleTimeoutMinMs
    // A replaced leader may truncate its tail, so the log need not reach that end again soon.
    const hosted = this.#hosted(name)
    const endOffset = hosted?.role === 'follower' ? hosted.highWatermark : hosted?.logEndOffset
    const awaitedOffset = isShortTimeout
      ? (this.#streaks.get(name, acks)?.failure.awaitedOffset ?? lastOffset)
      : (endOffset ?? 0)
    this.#streaks.extend(name, acks, { errorCode, awaitedOffset }, { startMs, nowMs })
  }

  #hasRecovered(streak: Streak<Failure>): boolean {
    return (this.#hosted(streak)?.highWatermark ?? -1) > streak.failure.awaitedOffset
  }

  #hosted({ topicId, partition }: PartitionName): HostedPartition | undefined {
    return this.#context.replicas.partition(topicId, partition)
  }
}
