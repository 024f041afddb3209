import {
  type BrokerId,
  ClusterError,
  emptyBytes,
  noEpoch,
  type Offset,
  runToCompletion,
  type Steps,
  type TimerQueue,
  type TopicId,
  isBytes,
  must,
} from '@trimaran/common'
import {
  endOffsetIfAllEmpty,
  type FetchLimits,
  emptyFetchResult,
  sizeBytesFrom,
} from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import { clampToLogStart, findConsumerDivergence } from '../epoch-ends.ts'
import { leaderEpochError, type PartitionTable } from '../partition-table.ts'
import type { DelayedFetch } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type { RequestStall } from '../stalls/failure-streaks.ts'
import { FetchStalls } from '../stalls/fetch-stalls.ts'
import type { StorageErrors } from '../disks/storage-errors.ts'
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
  HungDiskEffects,
  RegionFetchRequest,
} from '../types.ts'
import { type Attempt, hasBacklog, toAttempt } from './fetch-attempt.ts'
import { type AttemptResult, FetchPurgatory } from './fetch-purgatory.ts'
import {
  reserveFetchMemory,
  type FittedRequest,
  releaseUnusedMemory,
  memoryWaitMinMs,
} from './fetch-memory.ts'
import { emptyResult, noRecords, toResult } from './fetch-results.ts'
import { runFetchPass } from './fetch-steps.ts'
import { FileFetches, type LoadedReads, type FileFetchContext } from './file-fetches.ts'
import {
  type FollowerReadServices,
  followersWithOffset,
  isAtEndOfOutdatedFollower,
  mayServe,
} from './follower-reads.ts'
import {
  listOffset,
  listOffsetError,
  searchTimestamp,
  type RemoteTimeLookups,
} from './list-offsets.ts'
import {
  type FetchSources,
  localOffset,
  localReadStart,
  locate,
  type SourceResult,
  visibleEndOffset,
} from './fetch-source.ts'
import {
  concurrentBytesMax,
  type DiskRead,
  leavesChecksumsToClient,
  totalBytesMaxOf,
} from './response-loader.ts'

interface ConsumerReadContext extends FileFetchContext, FetchSources, FollowerReadServices {
  readonly timers: TimerQueue
  readonly table: PartitionTable
  readonly storageErrors: Pick<
    StorageErrors,
    'codeForReadError' | 'codeForNotHosted' | 'codeForOffline'
  >
  readonly hungDisk: HungDiskEffects | undefined
  readonly tiering:
    | (FetchSources['tiering'] & {
        readonly lookups: RemoteTimeLookups
        errorBelowLogStart(partition: Partition, offset: Offset): number | null
      })
    | null
}

type RequestedPartition = Pick<FetchPartition, 'topicId' | 'partition' | 'currentLeaderEpoch'>

const nothingLoaded: LoadedReads = new Map()
/** A response counts as full once the records of this many partitions did not fit. */
const missesMax = 8
const noop = (): void => {}

/**
 * Serves the fetches and offset lookups of consumers. They see up to the high watermark or the last
 * stable offset.
 */
export class ConsumerReads {
  readonly #context: ConsumerReadContext
  readonly purgatory: FetchPurgatory
  readonly #files: FileFetches
  #stalls: FetchStalls | null = null

  constructor(context: ConsumerReadContext) {
    this.#context = context
    this.#files = new FileFetches(context, (part, request) => this.#findDiskRead(part, request))
    this.purgatory = new FetchPurgatory(context, fetch => this.#retry(fetch))
  }

  /** Created on first use, so that a broker whose fetches succeed tracks nothing. */
  get stalls(): FetchStalls {
    return (this.#stalls ??= new FetchStalls(this.#context))
  }

  /** Lists the fetches that have returned no records for `thresholdMs`, although there are some. */
  listStalls(thresholdMs: number): Iterable<RequestStall> {
    if (this.#stalls === null && this.purgatory.size === 0) return []
    const blockedSinceMs = (fetch: DelayedFetch): number =>
      this.#files.lastProgressMs(fetch) ?? fetch.deadlineMs
    return this.stalls.list(thresholdMs, this.purgatory.delayedFetches, blockedSinceMs)
  }

  #retry(fetch: DelayedFetch): AttemptResult | Promise<AttemptResult> {
    return runFetchPass(this.#context.clock, fetch.request, this.#loadAndAttempt(fetch), [])
  }

  /** Reserves memory, reads the files that the next attempt needs, and makes that attempt. */
  *#loadAndAttempt(fetch: DelayedFetch): Steps<AttemptResult | Promise<AttemptResult>> {
    const { request, requester } = fetch
    // A partition of a wide fetch can change after its step, so it is watched before it is read.
    if (fetch.watch === null && !fetch.mustComplete) yield* this.purgatory.watch(fetch)
    const reserveMemory = (): FittedRequest =>
      reserveFetchMemory(request, requester, () => this.purgatory.wakeFetch(fetch))
    const diskReads = yield* this.#files.plan(request)
    if (diskReads.length === 0)
      return yield* this.#attemptDelayed(fetch, toAttempt(reserveMemory(), nothingLoaded))
    // A small fetch continues synchronously after its file reads, so its logs cannot change first.
    return yield* this.#files.load(fetch, diskReads, reserveMemory, (fitted, files) => {
      const pass = this.#attemptDelayed(fetch, toAttempt(fitted, files))
      return runFetchPass(this.#context.clock, request, pass, [])
    })
  }

  *#attemptDelayed(fetch: DelayedFetch, attempt: Attempt): Steps<AttemptResult> {
    const results = yield* this.#attempt(attempt, fetch.mustComplete, fetch.requester)
    if (results === null && attempt.hasMissedRead && fetch.request.job !== undefined)
      fetch.reading = 'woken'
    return results
  }

  /**
   * Waits for `minBytes` or an error, until `maxWaitMs` passes or the connection closes. Resolves
   * with an empty list if the request's job is cancelled. Rejects only with an internal error.
   */
  fetch(request: RegionFetchRequest, requester: Requester): Promise<readonly FetchResult[]>
  fetch(request: FetchRequest, requester: Requester): Promise<readonly FetchResult<Uint8Array>[]>
  fetch(original: FetchRequest, requester: Requester): Promise<readonly FetchResult[]> {
    const isWide = original.job !== undefined
    const needsFiles =
      !isWide && original.partitions.some(part => this.#findDiskRead(part, original) !== null)
    const fitted = reserveFetchMemory(original, requester, noop)
    const { hasCapacity } = fitted
    const request = hasCapacity
      ? original
      : { ...original, maxWaitMs: Math.max(original.maxWaitMs, memoryWaitMinMs) }
    const attemptsInPurgatory = isWide || ((needsFiles || !hasCapacity) && !requester.closed)
    if (attemptsInPurgatory) releaseUnusedMemory(requester, request, null)
    else {
      const mustComplete = request.maxWaitMs <= 0 || requester.closed
      const attempt = toAttempt(fitted, nothingLoaded)
      const results = runToCompletion(this.#attempt(attempt, mustComplete, requester))
      if (results) return Promise.resolve(results)
    }
    return this.purgatory.addDelayedFetch(request, requester, attemptsInPurgatory)
  }

  /**
   * Calls `onChange` whenever the replica's delayed fetches are woken by a change of its high
   * watermark, log start offset or role, or by a download from tiered storage. The call happens in
   * the middle of that change. Returns a function that unsubscribes.
   */
  watch(topicId: TopicId, partition: number, onChange: () => void): () => void {
    const waiters = this.#context.table.get(topicId, partition)?.ensureWaiters()
    if (waiters === undefined) return noop
    const watchers = (waiters.watchers ??= new Set())
    watchers.add(onChange)
    return () => void watchers.delete(onChange)
  }

  #findDiskRead(part: FetchPartition, request: FetchRequest): DiskRead | null {
    const { fetchOffset } = part
    const partition = this.#context.table.get(part.topicId, part.partition)
    if (partition === undefined || fetchOffset >= partition.highWatermark) return null
    if (this.#accessError(partition, part) !== errorCodes.NONE) return null
    if (!mayServe(partition, request)) return null
    if (fetchOffset < partition.logStartOffset) return null
    if (locate(this.#context, partition, fetchOffset, request.isolation) !== 'disk') return null
    const { log } = partition
    const offset = localOffset(partition, fetchOffset)
    const endOffset = visibleEndOffset(partition, request.isolation)
    const limitBytes = Math.min(Math.max(part.maxBytes, 0), concurrentBytesMax)
    const maxBytes = log.fileState ? sizeBytesFrom(log.fileState.segments, offset, limitBytes) : 0
    const leavesChecksums = leavesChecksumsToClient(request, partition)
    return { part, log, offset, endOffset, maxBytes, leavesChecksumsToClient: leavesChecksums }
  }

  /**
   * Serves a fetch synchronously, blocking on the disk if needed. Remote records are returned only
   * by a later call, once they are downloaded. For the test kit only.
   */
  peek(request: FetchRequest): readonly FetchResult<Uint8Array>[]
  peek(request: FetchRequest): readonly FetchResult[] {
    const attempt = toAttempt({ request, hasCapacity: true }, 'wait')
    return runToCompletion(this.#attempt(attempt, true, null)) ?? []
  }

  /**
   * A lookup by timestamp blocks on the disk and searches only the local log, so request handlers
   * use `listOffsetAsync`.
   */
  listOffset(request: ListOffsetRequest): ListOffsetResult {
    const { partition, errorCode } = this.#find(request)
    if (!partition) return listOffsetError(errorCode)
    const { log } = partition
    try {
      return listOffset(partition, request, target =>
        target === 'largest' ? log.maxTimestamp() : log.offsetForTimestamp(target),
      )
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return listOffsetError(this.#context.storageErrors.codeForReadError(partition, error))
    }
  }

  /** `deadlineMs` limits the wait for the object store. */
  async listOffsetAsync(
    request: ListOffsetRequest,
    deadlineMs?: number,
  ): Promise<ListOffsetResult> {
    const target = searchTimestamp(request)
    const { partition } = this.#find(request)
    const leaderState = partition?.leading
    if (target === null || !partition || !leaderState) return this.listOffset(request)
    try {
      const found = await (this.#context.tiering?.lookups.search(partition, target, deadlineMs) ??
        partition.log.offsetForTimestampAsync(target))
      if (found !== null && 'errorCode' in found) return listOffsetError(found.errorCode)
      // A leader never truncates its log, so the record still exists.
      if (partition.leading === leaderState) return listOffset(partition, request, () => found)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (partition.leading === leaderState)
        return listOffsetError(this.#context.storageErrors.codeForReadError(partition, error))
    }
    return this.listOffsetAsync(request, deadlineMs)
  }

  offsetForLeaderEpoch(request: OffsetForLeaderEpochRequest): OffsetForLeaderEpochResult {
    const { partition, errorCode } = this.#find(request)
    if (!partition) return { errorCode, leaderEpoch: -1, endOffset: -1 }
    if (!partition.leading) {
      return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, leaderEpoch: -1, endOffset: -1 }
    }
    const end = clampToLogStart(partition.endOffsetForEpoch(request.leaderEpoch), partition)
    return { errorCode: errorCodes.NONE, leaderEpoch: end.epoch, endOffset: end.endOffset }
  }

  producers(topicId: TopicId, index: number): ProducersResult {
    const { partition, errorCode } = this.#find({
      topicId,
      partition: index,
      currentLeaderEpoch: noEpoch,
    })
    if (!partition) return { errorCode, producers: [] }
    return { errorCode, producers: partition.log.producers() }
  }

  /** Lists the in-sync followers that can serve a fetch at `offset`, most caught up first. */
  followersWithOffset(topicId: TopicId, partition: number, offset: Offset): readonly BrokerId[] {
    const hosted = this.#context.table.get(topicId, partition)
    return hosted === undefined ? [] : followersWithOffset(this.#context, hosted, offset)
  }

  /**
   * Returns null if there is not enough data and no reason to respond early. Each partition is
   * checked and read in one step. Releases the reserved memory that the results do not need.
   */
  *#attempt(
    attempt: Attempt,
    mustComplete: boolean,
    requester: Requester | null,
  ): Steps<AttemptResult> {
    const { request, results, hasCapacity } = attempt
    const { partitions, job } = request
    const stepSize = job?.pace.stepSize ?? partitions.length
    this.#readNext(attempt, stepSize)
    while (results.length < partitions.length) {
      yield
      this.#readNext(attempt, stepSize)
    }
    const { tiering } = this.#context
    // Records from tiered storage do not wait for `minBytes`, because they could be evicted from
    // the cache meanwhile.
    const hasRemoteRecords = tiering !== null && (yield* tiering.fetches.prefetch(request, results))
    const isComplete =
      mustComplete ||
      attempt.isUrgent ||
      hasRemoteRecords ||
      attempt.usefulBytes >= request.minBytes ||
      // An empty request has nothing to wait for.
      partitions.length === 0 ||
      (attempt.usefulBytes > 0 && hasCapacity && (yield* hasBacklog(attempt)))
    // A fetch that got neither memory nor results keeps its place in the queue for memory.
    if (requester !== null && (isComplete || hasCapacity))
      releaseUnusedMemory(requester, request, isComplete ? attempt : null)
    return isComplete ? results : null
  }

  #readNext(attempt: Attempt, partitionCount: number): void {
    const { request, files, results } = attempt
    const loads = files === 'wait' || files.size === 0 ? null : files
    const totalBytesMax = totalBytesMaxOf(request)
    const end = Math.min(results.length + partitionCount, request.partitions.length)
    for (let index = results.length; index < end; index++) {
      const part = request.partitions[index] as FetchPartition
      const { sizeBytes, memoryBytes } = attempt
      const loaded = loads?.get(part)
      const regionBytes = Math.max(Math.min(part.maxBytes, totalBytesMax - sizeBytes), 0)
      const isFull = attempt.missCount >= missesMax && loaded === undefined
      const maxBytes = isFull
        ? 0
        : Math.max(Math.min(regionBytes, request.maxBytes - memoryBytes), 0)
      const isFirst = sizeBytes === 0 && attempt.hasCapacity
      const result = this.#read(part, attempt, maxBytes, loaded?.region ? regionBytes : 0, isFirst)
      const { records } = result
      results.push(result)
      if (records.length > 0) {
        this.#stalls?.onRecords(part)
        attempt.sizeBytes += records.length
        if (isBytes(records)) attempt.memoryBytes += records.length
        else records.monitor = call => this.stalls.trackSend(part, call)
        // Batches emptied by compaction must not wake a consumer, which would fetch them in a busy
        // loop.
        if (endOffsetIfAllEmpty(records) === null) attempt.usefulBytes += records.length
      } else if (this.#mayBeStalled(part, attempt, result, sizeBytes === 0 ? null : maxBytes)) {
        this.stalls.onNoRecords(part, request.isolation, result)
      } else if (sizeBytes > 0 && part.fetchOffset < visibleEndOffset(result, request.isolation)) {
        if (maxBytes < part.maxBytes || (loads !== null && loaded === undefined))
          attempt.missCount++
      }
      // An object store error waits for the deadline, because some clients retry without backoff.
      if ((result.errorCode !== errorCodes.NONE && !result.waitsFor) || result.diverging)
        attempt.isUrgent = true
    }
  }

  /**
   * Rules out the usual reasons for an empty result: the consumer is at the end of the log, the
   * next batch may not fit, or the response was large enough without reading the partition. The
   * first partition of a response gets a batch of any size, so its `maxBytes` is null.
   */
  #mayBeStalled(
    part: FetchPartition,
    { request, files }: Attempt,
    result: FetchResult,
    maxBytes: number | null,
  ): boolean {
    if (request.isInternal === true) return false
    if (result.errorCode !== errorCodes.NONE || result.waitsFor !== undefined) return true
    const { isolation, batchBytesMax = Infinity } = request
    if (result.diverging || part.fetchOffset >= visibleEndOffset(result, isolation)) return false
    if (maxBytes === null) return true
    if (maxBytes + logOverheadBytes < batchBytesMax) return false
    const hosted = this.#context.table.get(part.topicId, part.partition)
    if (hosted === undefined) return false
    return files === 'wait' || files.has(part) || hosted.log.isInMemory(part.fetchOffset, isolation)
  }

  /** `regionBytes` replaces `maxBytes` for a file region that was loaded. */
  #read(
    part: FetchPartition,
    attempt: Attempt,
    maxBytes: number,
    regionBytes: number,
    isFirst: boolean,
  ): FetchResult {
    const { request } = attempt
    const partition = this.#context.table.get(part.topicId, part.partition)
    const errorCode = this.#accessError(partition, part)
    if (!partition || errorCode !== errorCodes.NONE) return this.#failed(part, errorCode)
    const { log } = partition
    const { fetchOffset } = part
    if (
      !mayServe(partition, request) ||
      isAtEndOfOutdatedFollower(this.#context, partition, fetchOffset, request)
    )
      return this.#failed(part, errorCodes.NOT_LEADER_OR_FOLLOWER)
    if (fetchOffset < partition.logStartOffset) {
      const retriable = this.#context.tiering?.errorBelowLogStart(partition, fetchOffset)
      return this.#failed(part, retriable ?? errorCodes.OFFSET_OUT_OF_RANGE)
    }
    if (
      !partition.leading &&
      (part.lastFetchedEpoch > partition.latestEpoch || fetchOffset > log.logEndOffset)
    ) {
      // The leader may have this offset already (KIP-392).
      return this.#failed(part, errorCodes.OFFSET_NOT_AVAILABLE)
    }
    const diverging = findConsumerDivergence(fetchOffset, part.lastFetchedEpoch, partition)
    if (diverging && !partition.leading && fetchOffset > partition.highWatermark) {
      // Above its high watermark a follower may have records of its own that it has yet to
      // truncate.
      return this.#failed(part, errorCodes.OFFSET_NOT_AVAILABLE)
    }
    if (diverging === 'unknown') return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE)
    if (diverging)
      return { ...toResult(partition, noRecords), diverging, leaderEpoch: partition.leaderEpoch }
    if (fetchOffset > log.logEndOffset) return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE)
    const reader = request.isolation
    const endOffset = visibleEndOffset(partition, reader)
    // librdkafka takes a high watermark at its position for the end, even beside an error code.
    if (fetchOffset >= endOffset && partition.isSyncingInheritedRecords)
      return { ...this.#failed(part, errorCodes.OFFSET_NOT_AVAILABLE), waitsFor: 'disk' }
    const getsNothing = fetchOffset >= endOffset || (maxBytes + regionBytes === 0 && !isFirst)
    if (getsNothing && fetchOffset >= localReadStart(partition))
      return emptyResult(partition, reader)
    const limits = { maxBytes, endOffset, minOneBatch: isFirst, reader }
    try {
      return toResult(
        partition,
        this.#readFromSource(partition, part, limits, attempt, regionBytes),
      )
    } catch (error) {
      if (!(error instanceof ClusterError)) {
        const outcome = { errorCode: errorCodes.UNKNOWN_SERVER_ERROR }
        this.stalls.onNoRecords(part, request.isolation, outcome)
        throw error
      }
      return this.#failed(part, this.#context.storageErrors.codeForReadError(partition, error))
    }
  }

  #readFromSource(
    partition: Partition,
    part: FetchPartition,
    limits: FetchLimits & { readonly reader: FetchRequest['isolation'] },
    attempt: Attempt,
    regionBytes: number,
  ): SourceResult {
    const { tiering, stalledDirs } = this.#context
    const { files } = attempt
    const { log } = partition
    const source = locate(this.#context, partition, part.fetchOffset, limits.reader)
    if (source === 'remote')
      return must(tiering, 'tiering is off').fetches.read(partition, part.fetchOffset, limits)
    if (!limits.minOneBatch && limits.maxBytes + regionBytes === 0) return emptyFetchResult(limits)
    if (source === 'memory' || files === 'wait')
      return log.fetch(localOffset(partition, part.fetchOffset), limits)
    const loaded = files.get(part)
    if (loaded?.isValidFor(log) === true)
      return loaded.take(loaded.region ? { ...limits, maxBytes: regionBytes } : limits)
    // Records that were not loaded for this response are left for the next fetch.
    if (source === 'disk') {
      attempt.hasMissedRead ||= limits.minOneBatch
      return emptyFetchResult(limits)
    }
    stalledDirs?.onResume(log, partition, () => this.purgatory.wake(partition))
    return { ...emptyFetchResult(limits), waitsFor: 'disk' }
  }

  #find(part: RequestedPartition): {
    readonly partition: Partition | null
    readonly errorCode: number
  } {
    const partition = this.#context.table.get(part.topicId, part.partition)
    const errorCode = this.#accessError(partition, part)
    return { partition: partition && errorCode === errorCodes.NONE ? partition : null, errorCode }
  }

  /** Returns NONE if the replica may serve the client. */
  #accessError(partition: Partition | undefined, part: RequestedPartition): number {
    const { storageErrors } = this.#context
    if (!partition) return storageErrors.codeForNotHosted(part.topicId, part.partition)
    if (partition.failure) return storageErrors.codeForOffline(partition)
    // A leader on standby serves no clients, because it may hand over to a more complete replica.
    if (partition.servingMode === 'standby' || this.#isOutdatedByHungDisk(partition))
      return errorCodes.NOT_LEADER_OR_FOLLOWER
    return leaderEpochError(partition, part.currentLeaderEpoch)
  }

  /**
   * True if a hung disk may have left this replica out of date, so that consumers must go
   * elsewhere. One that sends no leader epoch would otherwise wait here for records that never
   * arrive.
   */
  #isOutdatedByHungDisk(partition: Partition): boolean {
    const { hungDisk, stalledDirs } = this.#context
    if (hungDisk === undefined) return false
    if (!partition.leading) return hungDisk.isHung() || stalledDirs?.isHung(partition.log) === true
    // Only the sole in-sync replica can be sure that no failover has replaced it.
    return hungDisk.isMetadataStale() && partition.isr.length > 1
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
    if (hosted && isOutOfRange) return { ...result, leaderEpoch: hosted.leaderEpoch }
    const hasLeaderChanged =
      errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER ||
      errorCode === errorCodes.FENCED_LEADER_EPOCH
    const currentLeader = hasLeaderChanged
      ? this.#context.table.currentLeader(part.topicId, part.partition)
      : undefined
    return currentLeader ? { ...result, currentLeader } : result
  }
}

/** The default `max.message.bytes` exceeds the default fetch size by this batch prefix. */
const logOverheadBytes = 12
const noOffset: Offset = -1
