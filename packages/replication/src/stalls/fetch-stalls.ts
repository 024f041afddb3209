import type { BrokerId, Clock, Offset } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type FetchSources, visibleEndOffset } from '../consumer/fetch-source.ts'
import type { PartitionTable } from '../partition-table.ts'
import type { DelayedFetch } from '../partition-waiters.ts'
import type { FetchPartition, FetchResult, Isolation, PartitionName } from '../types.ts'
import { FailureStreaks, type RequestStall } from './failure-streaks.ts'

interface FetchStallContext extends Pick<FetchSources, 'tiering'> {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly table: Pick<PartitionTable, 'get' | 'currentLeader'>
}

type Outcome = Pick<FetchResult, 'errorCode' | 'waitsFor'>
interface Failure extends Outcome {
  readonly offset: Offset
}

/**
 * Downloads show progress only when they complete. With the default settings, this multiple of the
 * threshold exceeds the 20 s that one S3 request may take.
 */
const downloadThresholdFactor = 3
/** The longest default request timeout of the common clients (librdkafka's). */
const clientTimeoutMs = 60_000

/** These errors tell a client to correct its offset or its metadata. */
const clientErrors: ReadonlySet<number> = new Set([
  errorCodes.OFFSET_OUT_OF_RANGE,
  errorCodes.OFFSET_NOT_AVAILABLE,
  errorCodes.FENCED_LEADER_EPOCH,
  errorCodes.UNKNOWN_LEADER_EPOCH,
])

/**
 * Detects fetches that keep returning no records although there are some. It needs no cause: every
 * such result counts, unless it has a known harmless reason. Throttled and redirected fetches read
 * nothing, so they never get here.
 */
export class FetchStalls {
  readonly #context: FetchStallContext
  readonly #streaks = new FailureStreaks<Failure>()
  readonly #sends = new Set<{ readonly part: FetchPartition; readonly startMs: number }>()

  constructor(context: FetchStallContext) {
    this.#context = context
  }

  onRecords(part: FetchPartition): void {
    this.#streaks.end(part, part.fetchOffset)
  }

  /** Not for a partition that was left empty because others had used up the response. */
  onNoRecords(part: FetchPartition, isolation: Isolation, outcome: Outcome): void {
    if (!this.#isFailure(part, isolation, outcome)) return
    const { errorCode, waitsFor } = outcome
    const failure = { offset: part.fetchOffset, errorCode, ...(waitsFor && { waitsFor }) }
    this.#extend(part, failure, this.#context.clock.monotonicMs())
  }

  /** Tracks a disk call of a zero-copy response. None of them waits for the consumer. */
  trackSend<T>(part: FetchPartition, call: Promise<T>): Promise<T> {
    const send = { part, startMs: this.#context.clock.monotonicMs() }
    this.#sends.add(send)
    return call.finally(() => this.#sends.delete(send))
  }

  /** A share fetch reads nothing while its group's state cannot be loaded or stored. */
  onShareFetch(key: PartitionName & { readonly groupId: string }, lacksState: boolean): void {
    if (!lacksState) return this.#streaks.end(key, key.groupId)
    const failure = { offset: -1, errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
    this.#streaks.extend(key, key.groupId, failure, { nowMs: this.#context.clock.monotonicMs() })
  }

  /** `blockedSinceMs` returns since when a delayed fetch has been waiting for the broker. */
  *list(
    thresholdMs: number,
    delayed: Iterable<DelayedFetch>,
    blockedSinceMs: (fetch: DelayedFetch) => number,
  ): Generator<RequestStall> {
    const { clock, table } = this.#context
    const nowMs = clock.monotonicMs()
    for (const fetch of delayed) {
      if (fetch.request.isInternal === true) continue
      const forMs = nowMs - blockedSinceMs(fetch)
      if (forMs >= thresholdMs) yield* this.#blockedPartitions(fetch, forMs)
      else if (!this.#streaks.isEmpty) this.#extendWhileWaiting(fetch)
    }
    for (const { part, startMs } of this.#sends) {
      const { topicId, partition, fetchOffset: offset } = part
      const forMs = nowMs - startMs
      // After a failover, the consumer continues elsewhere once its request has timed out.
      const isServing = Boolean(table.get(topicId, partition)?.leading) || forMs < clientTimeoutMs
      if (forMs >= thresholdMs && isServing)
        yield { topicId, partition, offset, errorCode: errorCodes.REQUEST_TIMED_OUT, forMs }
    }
    for (const streak of this.#streaks.persistent(nowMs, thresholdMs)) {
      const { topicId, partition, failingMs: forMs } = streak
      const { offset, errorCode, waitsFor } = streak.failure
      if (waitsFor === 'download' && forMs < thresholdMs * downloadThresholdFactor) continue
      const isDeleted = offset >= 0 && offset < (table.get(topicId, partition)?.logStartOffset ?? 0)
      if (!isDeleted) yield { topicId, partition, offset, errorCode, forMs }
    }
  }

  #isFailure(
    part: FetchPartition,
    isolation: Isolation,
    { errorCode, waitsFor }: Outcome,
  ): boolean {
    const { table, brokerId } = this.#context
    if (waitsFor === undefined && clientErrors.has(errorCode)) return false
    const hosted = table.get(part.topicId, part.partition)
    const endOffset = hosted === undefined ? Infinity : visibleEndOffset(hosted, isolation)
    if (part.fetchOffset >= endOffset) return false
    if (hosted === undefined || errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER)
      return table.currentLeader(part.topicId, part.partition)?.leaderId === brokerId
    if (errorCode !== errorCodes.NONE || waitsFor !== undefined) return true
    // In a log that Kafka has compacted, the last visible offsets may have no batch at all.
    const { firstDirtyOffset, fileState } = hosted.log
    if (endOffset > firstDirtyOffset) return true
    return (
      fileState?.segments.all.some(each => each.hasKnownBatch(part.fetchOffset, endOffset)) ?? false
    )
  }

  #extend(part: FetchPartition, failure: Failure, startMs: number): void {
    const { clock, tiering } = this.#context
    const nowMs = clock.monotonicMs()
    this.#streaks.extend(part, part.fetchOffset, failure, { startMs, nowMs })
    if (failure.waitsFor !== 'download' || tiering === null) return
    const streak = this.#streaks.get(part, part.fetchOffset)
    if (streak !== undefined)
      streak.failingMs = Math.min(streak.failingMs, nowMs - tiering.fetches.lastProgressMs)
  }

  /** A long poll is attempted only when it is woken, but its consumer is waiting all the time. */
  #extendWhileWaiting({ request, deadlineMs }: DelayedFetch): void {
    const startMs = deadlineMs - request.maxWaitMs
    for (const part of request.partitions) {
      const streak = this.#streaks.get(part, part.fetchOffset)
      if (streak !== undefined && this.#isFailure(part, request.isolation, streak.failure))
        this.#extend(part, streak.failure, startMs)
    }
  }

  *#blockedPartitions(
    { request, requester }: DelayedFetch,
    forMs: number,
  ): Generator<RequestStall> {
    for (const { topicId, partition, fetchOffset: offset } of request.partitions) {
      const hosted = this.#context.table.get(topicId, partition)
      if (hosted === undefined || offset >= visibleEndOffset(hosted, request.isolation)) continue
      // A hung read outlives its connection, and a share partition starts no other read meanwhile.
      if (!requester.closed || hosted.leading !== null)
        yield { topicId, partition, offset, errorCode: errorCodes.REQUEST_TIMED_OUT, forMs }
    }
  }
}
