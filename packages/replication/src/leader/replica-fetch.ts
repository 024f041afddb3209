import { ClusterError, emptyBytes, type LeaderEpoch, noEpoch } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import type { ReplicaFetchRequest, ReplicaFetchResponse, ReplicaFetchResult } from '../channels.ts'
import { isThrottledReplica } from '../throttling/replication-throttle.ts'
import type { Services } from '../services.ts'
import { findDivergingEpoch } from '../epoch-ends.ts'
import { responseBytesMax } from '../fetch-limits.ts'
import { FileFetch } from '../file-fetch.ts'
import { comparisonPartitionEpoch } from '../isr.ts'
import { leaderEpochError } from '../partition-table.ts'
import type { Partition } from '../partition.ts'
import { tryCompleteDeleteRecords } from './delete-records.ts'
import type { FetchSessions } from './fetch-sessions.ts'
import type {
  FollowerPosition,
  PositionResponse,
  ReadPosition,
  ResponseLimits,
} from './follower-position.ts'
import type { LeaderSide } from './leader-side.ts'

type Context = Services<
  | 'brokerEpoch'
  | 'brokerId'
  | 'clock'
  | 'fullDisks'
  | 'missingPrefixes'
  | 'stalledDirs'
  | 'storageErrors'
  | 'table'
  | 'throttles'
>

/**
 * Serves follower fetches. A fetch acknowledges the records below its offsets, which may advance
 * high watermarks (`#recordProgress`), and requests the records that follow (`#read`).
 * `FetchSessions` caches the followers' positions between fetches and decides when to respond.
 */
export class ReplicaFetches {
  readonly #context: Context
  readonly #leaderSide: LeaderSide
  readonly #sessions: FetchSessions

  constructor(context: Context, leaderSide: LeaderSide) {
    this.#context = context
    this.#leaderSide = leaderSide
    this.#sessions = leaderSide.sessions
  }

  /** Errors are returned in the response, so the promise never rejects. */
  fetch(request: ReplicaFetchRequest): Promise<ReplicaFetchResponse> {
    const session = this.#isForOtherProcess(request) ? null : this.#sessions.open(request)
    if (!session) return Promise.resolve({ sessionUnknown: true, partitions: [], pipeline: null })
    this.#context.fullDisks.onFetch(request)
    this.#leaderSide.syncPolicy.onFetch(request)
    for (const requested of request.partitions) {
      const partition = this.#context.table.get(requested.topicId, requested.partition)
      const position = this.#sessions.updatePosition(session, requested, partition)
      if (partition) this.#recordProgress(partition, position)
    }
    return this.#sessions.delayFetch(session, request, this.#read)
  }

  /**
   * Restored voters can give this broker a leader epoch that an earlier process of it had. A
   * follower that still has the metadata of that time would append to a different log, and the new
   * batches would hide the difference from a later comparison (follower/log-comparison.ts).
   */
  #isForOtherProcess({ leaderIncarnationId }: ReplicaFetchRequest): boolean {
    if (leaderIncarnationId === null) return false
    const { table, brokerId, brokerEpoch } = this.#context
    const broker = table.image.brokers.get(brokerId)
    // Until this process has registered, its own metadata name an earlier one.
    return broker?.incarnationId !== leaderIncarnationId || broker.epoch !== brokerEpoch()
  }

  /**
   * Counts the records below the position as replicated, provided that the two logs agree up to
   * there.
   */
  #recordProgress(partition: Partition, position: FollowerPosition): void {
    const leader = partition.leading
    if (!leader || position.currentLeaderEpoch !== leader.leaderEpoch) return
    if (findDivergence(this.#context, partition, position)) return
    if (position.partitionEpoch === comparisonPartitionEpoch) return
    const { clock, table, throttles } = this.#context
    const { session, partitionEpoch, fetchOffset, logStartOffset } = position
    const isThrottled =
      partition.config.throttledReplicas !== undefined &&
      isBehind(partition, position) &&
      (throttles.leader.appliesTo(partition) ||
        isThrottledReplica(partition, 'follower', session.replicaId))
    const fetch = {
      brokerEpoch: session.brokerEpoch,
      partitionEpoch,
      fetchOffset,
      logStartOffset,
      remoteOffsetCount: position.remoteOffsetCount,
      extent: position.extent,
      hasMissingPrefix: position.hasMissingPrefix,
      isThrottled,
      hasBacklog: position.hasBacklog || position.sendDelay.wasExcessive,
    }
    position.isProgressRecorded = leader.onFollowerFetch(
      session.replicaId,
      fetch,
      clock.monotonicMs(),
    )
    this.#leaderSide.applyDecisions(partition)
    position.isCatchingUp = fetchOffset < partition.highWatermark
    tryCompleteDeleteRecords(partition, table.image)
  }

  readonly #read: ReadPosition = (position, responseLimits) => {
    const { table } = this.#context
    const partition = table.get(position.topicId, position.partition)
    if (!partition) {
      if (!responseLimits.isDeadline) return 'awaitsMetadata'
      const errorCode = this.#context.storageErrors.codeForNotHosted(
        position.topicId,
        position.partition,
      )
      return buildResult(position, null, { errorCode })
    }
    const errorCode = partition.failure
      ? this.#context.storageErrors.codeForOffline(partition)
      : validatePosition(partition, position)
    if (errorCode === errorCodes.UNKNOWN_LEADER_EPOCH && !responseLimits.isDeadline)
      return 'awaitsMetadata'
    if (errorCode !== errorCodes.NONE) return buildResult(position, partition, { errorCode })
    // The follower may have sent the position before this broker became the leader.
    if (!position.isProgressRecorded) this.#recordProgress(partition, position)
    const diverging = findDivergence(this.#context, partition, position)
    if (!diverging) return this.#readRecords(partition, position, responseLimits)
    const prefix = this.#context.missingPrefixes.get(partition.log)
    const missingFromOffset = prefix?.fromOffset ?? null
    // With a manifest, the prefix is what the bucket has lost, and not what a user deleted.
    const wasPrefixTiered =
      prefix?.isTiered === true && partition.remoteOrEmpty.manifestKey === null
    const fields =
      diverging === 'outOfRange'
        ? {
            errorCode: outOfRangeError(partition, position),
            logStartOffset: partition.log.logStartOffset,
          }
        : { diverging }
    return buildResult(position, partition, { ...fields, missingFromOffset, wasPrefixTiered })
  }

  #readRecords(
    partition: Partition,
    position: FollowerPosition,
    responseLimits: ResponseLimits,
  ): PositionResponse {
    const { log } = partition
    let records = emptyBytes
    if (position.sendOffset < log.logEndOffset) {
      const throttle = this.#context.throttles.leader
      const isThrottled = throttle.appliesTo(partition) && isBehind(partition, position)
      const maxBytes = isThrottled ? this.#acquireThrottle(partition, position) : position.maxBytes
      if (isThrottled && maxBytes === 0) return 'nothingNew'
      const isInMemory = log.isInMemory(position.sendOffset, 'replica')
      const readBytes = Math.min(maxBytes, responseLimits.fileReadBytesMax)
      const fileRead = isInMemory ? null : this.#readFromFile(log, position, readBytes)
      if (typeof fileRead === 'string') return fileRead
      const limits = {
        maxBytes: Math.min(maxBytes, responseLimits.maxBytes),
        endOffset: log.logEndOffset,
        minOneBatch: responseLimits.minOneBatch,
      }
      try {
        records = fileRead?.takeBytes(limits) ?? log.read(position.sendOffset, limits)
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error
        return buildResult(position, partition, {
          errorCode: this.#context.storageErrors.codeForReadError(partition, error),
        })
      }
      // Discard an empty read, so that it does not mask records appended later.
      if (fileRead?.sizeBytes === 0) position.dropFileRead()
      if (records.length === 0) return 'responseFull'
      if (isThrottled) throttle.recordUsage(position, records.length)
    }
    // Followers delete everything below the log start offset that they are sent. If this log's
    // oldest segments were deleted manually, they may have the last copy, so send the offset at
    // which the log started before.
    const missingPrefix = this.#context.missingPrefixes.get(log)
    const logStartOffset = Math.min(missingPrefix?.fromOffset ?? Infinity, partition.logStartOffset)
    const hasChanged =
      records.length > 0 ||
      position.sentHighWatermark !== partition.highWatermark ||
      position.sentSyncEndOffset < partition.syncEndOffset ||
      position.sentLogStartOffset !== logStartOffset
    if (!hasChanged) return 'nothingNew'
    const followerHasMore =
      missingPrefix !== null &&
      Math.max(logStartOffset, position.logStartOffset) < log.logStartOffset
    return buildResult(position, partition, {
      records,
      logStartOffset,
      missingFromOffset: followerHasMore ? logStartOffset : null,
      missingToOffset: followerHasMore ? log.logStartOffset : null,
    })
  }

  #acquireThrottle(partition: Partition, position: FollowerPosition): number {
    return this.#context.throttles.leader.acquire(position, {
      partition,
      lag: partition.logEndOffset - position.fetchOffset,
      maxBytes: Math.min(position.maxBytes, responseBytesMax),
      wake: () => {
        const isStillNeeded = position.session.positions.has(position) && partition.leading !== null
        if (isStillNeeded) this.#sessions.wake([position])
        return isStillNeeded
      },
    })
  }

  /** Returns the completed file read, or the reason why there are no records yet. */
  #readFromFile(
    log: PartitionLog,
    position: FollowerPosition,
    maxBytes: number,
  ): FileFetch | 'nothingNew' | 'awaitsRead' {
    const { fileRead: existingRead, session } = position
    if (existingRead !== null && !existingRead.isLoaded) return 'nothingNew'
    if (existingRead !== null && existingRead.isValidFor(log)) return existingRead
    position.dropFileRead()
    const { stalledDirs } = this.#context
    if (stalledDirs?.hasStalledRead(log) === true) {
      stalledDirs.onResume(log, position, () => this.#sessions.wake([position]))
      return 'nothingNew'
    }
    if (!session.fileReads.hasSlotFor(position)) return 'awaitsRead'
    const fileRead = new FileFetch(log, position.sendOffset, {
      maxBytes,
      endOffset: log.logEndOffset,
      minOneBatch: true,
      reader: 'replica',
    })
    position.fileRead = fileRead
    session.fileReads.active.add(position)
    void stalledDirs?.awaitRead(log, fileRead.loaded).then(isLoaded => {
      if (isLoaded || position.fileRead !== fileRead) return
      // Give the slot to a partition in another directory.
      session.fileReads.active.delete(position)
      this.#sessions.wake([position])
    })
    void fileRead.loaded.then(() => {
      if (position.fileRead === fileRead) this.#sessions.wake([position])
    })
    return 'nothingNew'
  }
}

/**
 * Only lagging replicas are throttled. One that has reached the last high watermark sent to it is
 * about to join the ISR, and producers wait for it. The follower applies the same rule.
 */
function isBehind(partition: Partition, position: FollowerPosition): boolean {
  const { fetchOffset, sentHighWatermark, session } = position
  const knownHighWatermark = sentHighWatermark < 0 ? partition.highWatermark : sentHighWatermark
  return (
    fetchOffset < knownHighWatermark &&
    partition.leading?.isInMaximalIsr(session.replicaId) === false
  )
}

/**
 * Returns the error for a fetch offset that is out of range. While a leadership transfer is
 * pending, an out-of-sync follower gets a retriable error instead of having to reset its log,
 * because the next leader may have the records that it needs.
 */
function outOfRangeError(
  { servingMode, isr, remote, log }: Partition,
  { session }: FollowerPosition,
): number {
  const { logStartOffset } = log
  if (remote !== null && remote.startOffset < logStartOffset && logStartOffset <= remote.endOffset)
    return errorCodes.OFFSET_MOVED_TO_TIERED_STORAGE
  const mayWait = servingMode !== 'full' && !isr.includes(session.replicaId)
  return mayWait ? errorCodes.OFFSET_NOT_AVAILABLE : errorCodes.OFFSET_OUT_OF_RANGE
}

function validatePosition(partition: Partition, position: FollowerPosition): number {
  const epochError = leaderEpochError(partition, position.currentLeaderEpoch)
  if (epochError !== errorCodes.NONE) return epochError
  if (!partition.leading) return errorCodes.NOT_LEADER_OR_FOLLOWER
  // A follower that is not among the replicas was assigned by newer metadata, or was removed.
  const isReplica = partition.replicas.includes(position.session.replicaId)
  return isReplica ? errorCodes.NONE : errorCodes.UNKNOWN_LEADER_EPOCH
}

/**
 * Returns where the follower's log diverges from this one, or null if they agree up to its fetch
 * offset.
 */
function findDivergence(
  context: Services<'missingPrefixes'>,
  partition: Partition,
  position: FollowerPosition,
): ReplicaFetchResult['diverging'] | 'outOfRange' {
  const { log } = partition
  if (position.fetchOffset < log.logStartOffset) return 'outOfRange'
  const diverging = findDivergingEpoch(position.fetchOffset, position.lastFetchedEpoch, partition)
  if (diverging === 'unknown') return 'outOfRange'
  if (diverging) return diverging
  if (isUnverifiable(context, partition, position)) return 'outOfRange'
  return position.fetchOffset > log.logEndOffset ? 'outOfRange' : null
}

/**
 * True if the follower's log ends exactly where this one starts, in an epoch that this log no
 * longer has. Nothing then proves that its records were committed, so the follower must reset its
 * log. If it only deleted them, it would keep their producer state, and a transaction among them
 * could stay open forever.
 */
function isUnverifiable(
  context: Services<'missingPrefixes'>,
  partition: Partition,
  position: FollowerPosition,
): boolean {
  const { log, leading } = partition
  const { fetchOffset, session } = position
  return (
    fetchOffset === log.logStartOffset &&
    position.logStartOffset < fetchOffset &&
    position.lastFetchedEpoch !== expectedLastFetchedEpoch(context, partition) &&
    leading?.trustsLogOf(session.replicaId, session.brokerEpoch) === false
  )
}

/**
 * Returns the leader epoch of the record just before the log start offset. It is known only if that
 * record is in tiered storage, was there until tiering was disabled, or its segment was deleted
 * manually. Otherwise returns the epoch of the first record.
 */
function expectedLastFetchedEpoch(
  context: Services<'missingPrefixes'>,
  partition: Partition,
): LeaderEpoch {
  const { log } = partition
  const { manifestKey, epochs } = partition.remoteOrEmpty
  let previous = partition.leaderEpochAt(log.logStartOffset - 1)
  if (previous === noEpoch && manifestKey === null && context.missingPrefixes.get(log)?.isTiered)
    previous = epochs.findLast(each => each.startOffset < log.logStartOffset)?.epoch ?? noEpoch
  return previous === noEpoch ? log.leaderEpochAt(log.logStartOffset) : previous
}

/** `partition` is null if this broker does not host it. */
function buildResult(
  position: FollowerPosition,
  partition: Partition | null,
  fields: Partial<
    Pick<
      ReplicaFetchResult,
      | 'errorCode'
      | 'diverging'
      | 'records'
      | 'logStartOffset'
      | 'missingFromOffset'
      | 'missingToOffset'
      | 'wasPrefixTiered'
    >
  >,
): ReplicaFetchResult {
  const wasUnclean = (partition?.uncleanEpoch ?? -1) > position.lastFetchedEpoch
  const wasUnverified = (partition?.unverifiedEpoch ?? -1) > position.lastFetchedEpoch
  return {
    topicId: position.topicId,
    partition: position.partition,
    errorCode: fields.errorCode ?? errorCodes.NONE,
    leaderEpoch: partition?.leaderEpoch ?? -1,
    highWatermark: partition?.highWatermark ?? -1,
    syncEndOffset: partition?.syncEndOffset ?? 0,
    logStartOffset: fields.logStartOffset ?? partition?.logStartOffset ?? -1,
    missingFromOffset: fields.missingFromOffset ?? null,
    missingToOffset: fields.missingToOffset ?? null,
    wasPrefixTiered: fields.wasPrefixTiered ?? false,
    diverging: fields.diverging ?? null,
    wasElectedUncleanly: wasUnclean || wasUnverified,
    wasOnlyUnverified: wasUnverified && !wasUnclean,
    records: fields.records ?? emptyBytes,
    // Errors and divergences are about the acknowledged offset, which the follower may have passed.
    fetchOffset: fields.records ? position.sendOffset : position.fetchOffset,
    fragment: null,
  }
}
