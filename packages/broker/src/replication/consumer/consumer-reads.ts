import {
  type BrokerId,
  ClusterError,
  emptyBytes,
  giveBack,
  noEpoch,
  type Offset,
  Slots,
  type TopicId,
} from '@trimaran/common'
import type { ColdRead, PartitionLog, ReadLimits } from '@trimaran/log'
import {
  batchBaseOffset,
  batchSizeBytes,
  errorCodes,
  isTransactionalBatch,
  readBatchHeader,
} from '@trimaran/protocol'
import type { ReplicationContext } from '../context.ts'
import { divergenceOf } from '../epoch-ends.ts'
import { leaderEpochError, readErrorCode } from '../partition-table.ts'
import type { PartitionWaiters } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type {
  FetchPartition,
  FetchRequest,
  FetchResult,
  ListOffsetRequest,
  ListOffsetResult,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResult,
  ProducersResult,
  Requester,
} from '../types.ts'
import { ColdPace } from './cold-pace.ts'
import { FetchPurgatory } from './fetch-purgatory.ts'
import { listOffset, listOffsetError } from './list-offsets.ts'

/**
 * At most this many fetches of old records are served at a time. Each holds as much memory as one answer. The others
 * wait, so that readers of last week's records do not slow down clients that read and write at the end of the log.
 */
const coldFetchesMax = 2

/** Serves the fetches and offset lookups of consumers. They see up to the high watermark or the last stable offset. */
export class ConsumerReads {
  readonly #context: ReplicationContext
  readonly purgatory: FetchPurgatory
  readonly #coldSlots = new Slots(coldFetchesMax)
  readonly #coldPace: ColdPace

  constructor(context: ReplicationContext) {
    this.#context = context
    const { clock, timers, metrics } = context
    this.#coldPace = new ColdPace(clock, timers, () => metrics.batchBytes.sum)
    this.purgatory = new FetchPurgatory(context.clock, context.timers, (request, force) =>
      this.#attempt(request, force),
    )
  }

  /** Waits for `minBytes` or an error, but no longer than `maxWaitMs` or the connection lasts. Never rejects. */
  fetch(request: FetchRequest, requester: Requester): Promise<readonly FetchResult[]> {
    const cold = this.#coldReads(request)
    if (cold.length === 0) return this.#fetchNow(request, requester)
    return this.#coldSlots
      .run(async () => {
        await this.#coldPace.turn(cold.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0))
        for (const { load } of cold) {
          // If a load fails, the read below fails as well and reports the error.
          if (!requester.closed) await load().catch(() => null)
        }
        const answer = this.#fetchNow(request, requester)
        for (const { release } of cold) release()
        // The wrapper keeps the answer from being awaited here: a fetch that parks must not keep its slot.
        return { answer }
      })
      .then(({ answer }) => answer)
  }

  /** Lists the reads that may miss the page cache ("cold" ones), in the request's order, as far as the answer has room. */
  #coldReads(request: FetchRequest): ColdRead[] {
    const cold: ColdRead[] = []
    let room = request.maxBytes
    for (const part of request.partitions) {
      if (room <= 0) break
      const { partition } = this.#find(part)
      const maxBytes = Math.min(part.maxBytes, room)
      const read = partition?.log.coldRead(part.fetchOffset, maxBytes) ?? null
      if (read === null) continue
      cold.push(read)
      room -= maxBytes
    }
    return cold
  }

  #fetchNow(request: FetchRequest, requester: Requester): Promise<readonly FetchResult[]> {
    const force = request.maxWaitMs <= 0 || requester.closed
    const results = this.#attempt(request, force)
    if (results) return Promise.resolve(results)
    const parkedAt: PartitionWaiters[] = []
    for (const { topicId, partition } of request.partitions) {
      const hosted = this.#context.table.get(topicId, partition)
      if (hosted) parkedAt.push(hosted.ensureWaiters())
    }
    return this.purgatory.park(request, parkedAt, requester)
  }

  /** Answers a fetch at once, even if that blocks on the disk. It is for the test kit, not for requests. */
  peek(request: FetchRequest): readonly FetchResult[] {
    return this.#attempt(request, true) ?? []
  }

  listOffset(request: ListOffsetRequest): ListOffsetResult {
    const { partition, errorCode } = this.#find(request)
    if (!partition) return listOffsetError(errorCode)
    try {
      return listOffset(partition, request)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return listOffsetError(readErrorCode(error))
    }
  }

  offsetForLeaderEpoch(request: OffsetForLeaderEpochRequest): OffsetForLeaderEpochResult {
    const { partition, errorCode } = this.#find(request)
    if (!partition) return { errorCode, leaderEpoch: -1, endOffset: -1 }
    if (!partition.leading) {
      return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, leaderEpoch: -1, endOffset: -1 }
    }
    const end = partition.endOffsetForEpoch(request.leaderEpoch)
    return { errorCode: errorCodes.NONE, leaderEpoch: end.epoch, endOffset: end.endOffset }
  }

  producers(topicId: TopicId, number: number): ProducersResult {
    const { partition, errorCode } = this.#find({
      topicId,
      partition: number,
      currentLeaderEpoch: noEpoch,
    })
    if (!partition) return { errorCode, producers: [] }
    return { errorCode, producers: partition.log.producers() }
  }

  /** Lists the in-sync followers from which a consumer can read on at `offset`, the furthest first. */
  followersWith(topicId: TopicId, partition: number, offset: Offset): readonly BrokerId[] {
    const leading = this.#context.table.get(topicId, partition)?.leading
    if (!leading) return []
    return leading.progress
      .filter(({ brokerId }) => leading.isrState.isr.has(brokerId))
      .filter(each => each.logStartOffset <= offset && offset <= each.logEndOffset)
      .toSorted((a, b) => b.logEndOffset - a.logEndOffset)
      .map(({ brokerId }) => brokerId)
  }

  /** Returns null if there is too little to answer with and no reason to answer early. */
  #attempt(request: FetchRequest, force: boolean): readonly FetchResult[] | null {
    const results: FetchResult[] = []
    let sizeBytes = 0
    let newsBytes = 0
    let isUrgent = force
    for (const part of request.partitions) {
      const room = request.maxBytes - sizeBytes
      const result = this.#read(part, request, room, sizeBytes === 0)
      results.push(result)
      sizeBytes += result.records.length
      // Batches that compaction has emptied must not wake a consumer: it would ask for them again and again.
      if (endOfEmptied(result.records) === null) newsBytes += result.records.length
      if (result.errorCode !== errorCodes.NONE || result.diverging) isUrgent = true
    }
    // An empty request has nothing to wait for.
    if (isUrgent || newsBytes >= request.minBytes || request.partitions.length === 0) return results
    return null
  }

  #read(part: FetchPartition, request: FetchRequest, room: number, isFirst: boolean): FetchResult {
    const { partition, errorCode } = this.#find(part)
    if (!partition) return this.#failed(part, errorCode)
    if (!partition.leading && !(partition.following && request.allowFollower)) {
      return this.#failed(part, errorCodes.NOT_LEADER_OR_FOLLOWER)
    }
    const { log } = partition
    const { fetchOffset } = part
    if (fetchOffset < log.logStartOffset) return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE)
    if (
      !partition.leading &&
      (part.lastFetchedEpoch > log.latestEpoch || fetchOffset > log.logEndOffset)
    ) {
      // The leader may have this offset already (KIP-392).
      return this.#failed(part, errorCodes.OFFSET_NOT_AVAILABLE)
    }
    const diverging = divergenceOf(fetchOffset, part.lastFetchedEpoch, partition)
    if (diverging === 'unknown') return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE)
    if (diverging) return { ...resultOf(partition), diverging }
    if (fetchOffset > log.logEndOffset) return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE)
    const isCommitted = request.isolation === 'readCommitted'
    const endOffset = isCommitted ? partition.lastStableOffset : partition.highWatermark
    try {
      const maxBytes = Math.min(part.maxBytes, room)
      const mayRead = fetchOffset < endOffset && (isFirst || maxBytes > 0)
      const records = mayRead
        ? withoutWaste(
            readPastEmptied(log, fetchOffset, {
              maxBytes: Math.max(maxBytes, 0),
              endOffset,
              minOneBatch: isFirst,
            }),
          )
        : emptyBytes
      return {
        ...resultOf(partition),
        abortedTransactions: isCommitted ? abortedIn(records, log, fetchOffset) : null,
        records,
      }
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return this.#failed(part, readErrorCode(error))
    }
  }

  #find(part: {
    readonly topicId: TopicId
    readonly partition: number
    readonly currentLeaderEpoch: number
  }): { readonly partition: Partition | null; readonly errorCode: number } {
    const { table } = this.#context
    const partition = table.get(part.topicId, part.partition)
    if (!partition) {
      return { partition: null, errorCode: table.errorOfMissing(part.topicId, part.partition) }
    }
    if (partition.failure) return { partition: null, errorCode: errorCodes.KAFKA_STORAGE_ERROR }
    const errorCode = leaderEpochError(partition, part.currentLeaderEpoch)
    return errorCode === errorCodes.NONE ? { partition, errorCode } : { partition: null, errorCode }
  }

  #failed(part: FetchPartition, errorCode: number): FetchResult {
    const hosted = this.#context.table.get(part.topicId, part.partition)
    const isOutOfRange = errorCode === errorCodes.OFFSET_OUT_OF_RANGE
    const result: FetchResult = {
      errorCode,
      highWatermark: hosted && isOutOfRange ? hosted.highWatermark : noOffset,
      lastStableOffset: noOffset,
      logStartOffset: hosted && isOutOfRange ? hosted.logStartOffset : noOffset,
      abortedTransactions: null,
      records: emptyBytes,
      diverging: null,
    }
    const isElsewhere =
      errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER ||
      errorCode === errorCodes.FENCED_LEADER_EPOCH
    const currentLeader = isElsewhere
      ? this.#context.table.currentLeader(part.topicId, part.partition)
      : undefined
    return currentLeader ? { ...result, currentLeader } : result
  }
}

/**
 * Lists the aborted transactions that a consumer of these batches must know. Many clients read with read_committed by
 * default, so batches without a transaction cost no look at an index.
 */
function abortedIn(
  batches: Uint8Array,
  log: PartitionLog,
  fetchOffset: Offset,
): FetchResult['abortedTransactions'] {
  let lastAt = -1
  for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) {
    if (isTransactionalBatch(batches, at)) lastAt = at
  }
  if (lastAt < 0) return []
  return log.abortedTransactions(fetchOffset, batchBaseOffset(batches, lastAt) + 1)
}

/** The end offset of batches that compaction has emptied; null if one of them has records, or if there is none. */
function endOfEmptied(batches: Uint8Array): Offset | null {
  let endOffset: Offset | null = null
  for (let at = 0; at < batches.length;) {
    const { recordCount, sizeBytes, lastOffset } = readBatchHeader(batches, at)
    if (recordCount > 0) return null
    endOffset = lastOffset + 1
    at += sizeBytes
  }
  return endOffset
}

/**
 * Some clients, such as kafkajs, go on after the last record that they got, so batches without records would stop them
 * for ever. Emptied batches are therefore skipped, unless nothing follows them.
 */
function readPastEmptied(log: PartitionLog, offset: Offset, limits: ReadLimits): Uint8Array {
  let records = log.read(offset, limits)
  for (
    let next = endOfEmptied(records);
    next !== null && next < limits.endOffset;
    next = endOfEmptied(records)
  ) {
    const more = log.read(next, limits)
    if (more.length === 0) break
    records = more
  }
  return records
}

const noOffset: Offset = -1

/** An answer may wait in its socket for long, and a view keeps its whole buffer: beyond this ratio it is copied. */
const wasteFactorMax = 4

function withoutWaste(view: Uint8Array): Uint8Array {
  if (view.buffer.byteLength <= view.length * wasteFactorMax) return view
  const own = new Uint8Array(view)
  giveBack(view)
  return own
}

const resultOf = (partition: Partition): FetchResult => ({
  errorCode: errorCodes.NONE,
  highWatermark: partition.highWatermark,
  lastStableOffset: partition.lastStableOffset,
  logStartOffset: partition.logStartOffset,
  abortedTransactions: null,
  records: emptyBytes,
  diverging: null,
})
