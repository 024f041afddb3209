import { emptyBytes, freeBuffer, isWide, Pace, type Steps, type Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  memoryWaitMinMs,
  type FetchPartition,
  type FetchResult,
  type Isolation,
  type Requester,
} from '@trimaran/replication'
import type { ShareContext } from './context.ts'
import { parseBatches, type ReadBatch } from '../fetch/read-batches.ts'
import { extractAcquiredBatches } from './log-batches.ts'
import type { AcquiredRange } from './selection.ts'
import {
  notLeaderResult,
  type AvailableRange,
  errorResult,
  type SharePartition,
  type Waiter,
} from './share-partition.ts'
import { type ShareResult, success } from './window.ts'

/** A read requests 25% more than the previous read's sizes predict, and at least 16 KiB. */
const readMargin = 1.25
const readBytesMin = 16 * 1024
const firstReadBytes = 1024 * 1024

export interface ShareFetchLimits {
  /** The fetch waits until this time of the monotonic clock. */
  readonly deadlineMs: number
  readonly minBytes: number
  readonly maxBytes: number
  /** The largest `max.message.bytes` of the topics. */
  readonly batchBytesMax: number
  readonly maxRecords: number
  /** True in `record_limit` mode (KIP-1206), where `maxRecords` may split a batch. */
  readonly isStrict: boolean
  readonly batchSize: number
  readonly isolation: Isolation
}

export interface Delivery extends ShareResult {
  /** The complete stored batches that contain acquired records. */
  readonly records: Uint8Array
  readonly acquiredRecords: readonly AcquiredRange[]
}
export const deliveryWithoutRecords = (outcome: ShareResult): Delivery => ({
  ...outcome,
  records: emptyBytes,
  acquiredRecords: [],
})

interface Read {
  readonly partition: SharePartition
  readonly range: AvailableRange
}

interface TriedRange extends AvailableRange {
  readonly isStalled: boolean
}

/** True if nothing has changed between two available ranges of a partition. */
const isUnchanged = (a: TriedRange | undefined, b: AvailableRange): boolean =>
  a?.window === b.window &&
  a.version === b.version &&
  a.visibleEnd === b.visibleEnd &&
  (!a.isStalled || a.wakeCount === b.wakeCount)

/**
 * One share fetch, from its first attempt until it has records, an error, or no time left.
 *
 * Choosing ranges and reserving their partitions must be one step, or members would read the same
 * records. A wide fetch therefore visits all its partitions only in `start` and `finish`. Each of
 * its attempts considers a limited number of them, beginning with those that have changed.
 */
export class ShareFetch implements Waiter {
  readonly #context: ShareContext
  readonly #memberId: string
  readonly #limits: ShareFetchLimits
  readonly #requester: Requester
  readonly #partitions: readonly SharePartition[]
  readonly #pace: Pace
  /** The partitions that may have something new for a wide fetch. Null if it is not wide. */
  readonly #changed: Set<SharePartition> | null
  readonly #deliveries = new Map<SharePartition, Delivery>()
  /**
   * Partitions whose last read returned too little, with the range that was read. They are read
   * again after a change.
   */
  readonly #triedRanges = new Map<SharePartition, TriedRange>()
  readonly #result = Promise.withResolvers<void>()
  #timer: Timer | null = null
  #phase: 'starting' | 'waiting' | 'reading' | 'responded' = 'starting'
  #isExpired = false
  #isCancelled = false

  /** The partitions are served in their order. */
  constructor(
    context: ShareContext,
    member: { readonly memberId: string; readonly requester: Requester },
    partitions: readonly SharePartition[],
    limits: ShareFetchLimits,
  ) {
    this.#context = context
    this.#memberId = member.memberId
    this.#requester = member.requester
    this.#pace = new Pace(context.clock, partitions.length)
    this.#partitions = partitions
    this.#changed = this.#pace.isWide ? new Set() : null
    this.#limits = limits
  }

  /** Returns a promise that resolves when `finish` must be called. It never rejects. */
  *start(): Steps<Promise<void>> {
    const { clock, timers } = this.#context
    const { deadlineMs } = this.#limits
    for (const partition of this.#partitions) {
      // The partitions of a closed session must not be loaded again.
      if (this.#isAbandoned) break
      partition.waiters.add(this)
      if (this.#changed !== null && this.#hasNews(partition)) this.#changed.add(partition)
      if (this.#pace.endsStep()) yield
    }
    this.#isExpired ||= deadlineMs <= clock.monotonicMs()
    this.#phase = 'waiting'
    this.#attempt()
    if (!this.#hasResponded && !this.#isExpired)
      this.#timer = timers.scheduleAt(deadlineMs, () => this.#expire())
    return this.#result.promise
  }

  /** Returns a delivery for each partition, or undefined where there is nothing to return. */
  *finish(): Steps<(Delivery | undefined)[]> {
    const { stalls } = this.#context.replicas.reads
    const deliveries: (Delivery | undefined)[] = []
    for (const partition of this.#partitions) {
      const delivery = this.#deliveries.get(partition)
      partition.waiters.delete(this)
      stalls.onShareFetch(partition.key, partition.lacksState && delivery === undefined)
      deliveries.push(delivery)
      if (this.#pace.endsStep()) yield
    }
    return deliveries
  }

  /** The index of the first partition that a wide fetch has left for the next one, or −1. */
  firstSkippedIndex(): number {
    for (const partition of this.#changed ?? [])
      if (!this.#deliveries.has(partition)) return this.#partitions.indexOf(partition)
    return -1
  }

  /** Completes the fetch without acquiring anything more. */
  cancel(): void {
    this.#isCancelled = true
    this.#expire()
  }

  fail(partition: SharePartition, outcome: ShareResult): void {
    if (this.#hasResponded) return
    this.#deliveries.set(partition, deliveryWithoutRecords(outcome))
    this.#expire()
  }

  wake(partition: SharePartition): void {
    this.#changed?.add(partition)
    this.#attempt()
  }

  #attempt(): void {
    if (this.#phase !== 'waiting') return
    const reads = this.#isAbandoned ? [] : this.#plan()
    if (reads.length > 0) void this.#read(reads)
    else if (this.#mustRespond) this.#respond()
  }

  get #hasResponded(): boolean {
    return this.#phase === 'responded'
  }

  get #isAbandoned(): boolean {
    return this.#isCancelled || this.#requester.closed
  }

  get #mustRespond(): boolean {
    return this.#isExpired || this.#isAbandoned || this.#deliveries.size > 0
  }

  #expire(): void {
    this.#isExpired = true
    this.#attempt()
  }

  /**
   * Chooses the partitions to read: no more than `maxRecords` needs, and none if nothing has
   * changed since the last attempt.
   */
  #plan(): Read[] {
    const reads: Read[] = []
    let remainingCount = this.#limits.maxRecords
    for (const partition of this.#candidates()) {
      if (!partition.refresh())
        this.#deliveries.set(partition, deliveryWithoutRecords(notLeaderResult))
      const range = remainingCount > 0 ? partition.availableRange(remainingCount) : null
      if (range === null || this.#deliveries.has(partition)) continue
      reads.push({ partition, range })
      if (!isUnchanged(this.#triedRanges.get(partition), range)) remainingCount -= range.recordCount
    }
    const hasChanged = remainingCount < this.#limits.maxRecords
    return hasChanged || this.#mustRespond ? reads : []
  }

  /** A wide fetch adds the partitions that it has tried, whose records count toward `minBytes`. */
  #candidates(): Iterable<SharePartition> {
    if (this.#changed === null) return this.#partitions
    const candidates = new Set<SharePartition>()
    for (const partition of this.#changed) {
      if (isWide(this.#context.clock, candidates.size)) break
      if (this.#hasNews(partition)) candidates.add(partition)
      else this.#changed.delete(partition)
    }
    for (const partition of this.#triedRanges.keys()) {
      if (isWide(this.#context.clock, candidates.size)) break
      candidates.add(partition)
    }
    return candidates
  }

  /** If this is false, the partition wakes the fetch when it has changed. */
  #hasNews(partition: SharePartition): boolean {
    if (!partition.refresh()) return true
    const range = partition.availableRange(1)
    return range !== null && !isUnchanged(this.#triedRanges.get(partition), range)
  }

  async #read(reads: readonly Read[]): Promise<void> {
    const { maxBytes, batchBytesMax, isolation } = this.#limits
    const { clock, replicas } = this.#context
    const sinceMs = clock.monotonicMs()
    this.#phase = 'reading'
    for (const { partition } of reads) partition.isBeingRead = true
    const partitions = reads.map(read => this.#fetchPartitionFor(read))
    const results = await replicas.reads.fetch(
      {
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes,
        batchBytesMax,
        isolation,
        allowFollower: false,
        partitions,
      },
      this.#requester,
    )
    const responseBytes = this.#acquire(reads, results)
    // A read that timed out waiting for memory may have missed available records, so retry all
    // partitions.
    if (clock.monotonicMs() - sinceMs >= memoryWaitMinMs) {
      for (const partition of this.#triedRanges.keys()) this.#changed?.add(partition)
      this.#triedRanges.clear()
    }
    this.#requester.recordRoom?.keep(responseBytes)
    this.#phase = 'waiting'
    for (const { partition } of reads) partition.isBeingRead = false
    if (this.#mustRespond) this.#respond()
    else this.#attempt()
    for (const { partition } of reads) {
      // A waiter would make a partition load its state, even if the session has closed it.
      if (this.#hasResponded) partition.waiters.delete(this)
      partition.wake()
    }
  }

  #fetchPartitionFor({ partition, range }: Read): FetchPartition {
    const { key, lastRead } = partition
    const { minBytes, maxBytes } = this.#limits
    const offsetCount = range.endOffset - range.offset
    const neededBytes =
      lastRead === null
        ? firstReadBytes
        : Math.ceil(offsetCount * lastRead.bytesPerOffset * readMargin) + lastRead.batchBytesMax
    return {
      topicId: key.topicId,
      partition: key.partition,
      fetchOffset: range.offset,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
      maxBytes:
        range.endOffset === range.visibleEnd
          ? maxBytes
          : Math.max(neededBytes, readBytesMin, minBytes),
    }
  }

  /**
   * Acquires the records that were read, unless the fetch must wait for more. Returns the record
   * bytes added to the response.
   */
  #acquire(reads: readonly Read[], results: readonly FetchResult<Uint8Array>[]): number {
    const { maxRecords, isStrict, batchSize } = this.#limits
    const allBatches = results.map(parseBatches)
    let remainingCount =
      !this.#isAbandoned && this.#isEnough(reads, results, allBatches) ? maxRecords : 0
    let responseBytes = 0
    for (const [index, { partition, range }] of reads.entries()) {
      const { errorCode, records, waitsFor } = results[index] as FetchResult<Uint8Array>
      const isStalled = waitsFor !== undefined
      const batches = allBatches[index] as ReadBatch[]
      this.#triedRanges.set(partition, { ...range, isStalled })
      // An object store error waits for the deadline, because consumers retry without backoff.
      if (isStalled && !this.#isExpired) continue
      // If the log start offset has passed the fetch offset, the next attempt advances the share
      // partition's start offset.
      if (errorCode !== errorCodes.NONE && errorCode !== errorCodes.OFFSET_OUT_OF_RANGE)
        this.#deliveries.set(partition, deliveryWithoutRecords(errorResult(errorCode)))
      if (batches.length > 0) partition.lastRead = measureBatches(batches)
      const acquireLimits = {
        maxRecords: remainingCount,
        isStrict,
        batchSize,
        hasRecords: responseBytes > 0,
      }
      const acquired =
        remainingCount > 0 && batches.length > 0
          ? partition.acquire(this.#memberId, range, batches, acquireLimits)
          : null
      if (acquired === null || acquired.recordCount === 0) {
        freeBuffer(records)
        continue
      }
      const acquiredRecordBytes = extractAcquiredBatches(records, batches, acquired.ranges)
      this.#deliveries.set(partition, {
        ...success,
        records: acquiredRecordBytes,
        acquiredRecords: acquired.ranges,
      })
      responseBytes += acquiredRecordBytes.length
      remainingCount = acquired.isIsolated ? 0 : remainingCount - acquired.recordCount
    }
    return responseBytes
  }

  /**
   * True if the fetch should respond with these results: it has `minBytes` or cannot wait, or a
   * read hit its limit on size or partitions, in which case waiting would not enlarge the response.
   */
  #isEnough(
    reads: readonly Read[],
    results: readonly FetchResult<Uint8Array>[],
    allBatches: readonly (readonly ReadBatch[])[],
  ): boolean {
    let sizeBytes = 0
    for (const { records } of results) sizeBytes += records.length
    if (this.#mustRespond || sizeBytes >= this.#limits.minBytes) return true
    if (isWide(this.#context.clock, reads.length)) return true
    return reads.some(
      ({ range }, index) => (allBatches[index]?.at(-1)?.last ?? Infinity) < range.endOffset - 1,
    )
  }

  #respond(): void {
    this.#phase = 'responded'
    if (this.#timer !== null) this.#context.timers.cancel(this.#timer)
    this.#result.resolve()
  }
}

function measureBatches(batches: readonly ReadBatch[]): SharePartition['lastRead'] {
  let sizeBytes = 0
  let batchBytesMax = 0
  for (const batch of batches) {
    sizeBytes += batch.sizeBytes
    batchBytesMax = Math.max(batchBytesMax, batch.sizeBytes)
  }
  const offsetCount = (batches.at(-1) as ReadBatch).last - (batches[0] as ReadBatch).first + 1
  return { bytesPerOffset: sizeBytes / offsetCount, batchBytesMax }
}
