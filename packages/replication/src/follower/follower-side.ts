import { type BrokerId, ClusterError, EndOfIterationTask } from '@trimaran/common'
import { ReadError } from '@trimaran/log'
import { batchBaseOffset, errorCodes } from '@trimaran/protocol'
import type { ReplicaFetchChannel, ReplicaFetchResult } from '../channels.ts'
import type { FetchPurgatory } from '../consumer/fetch-purgatory.ts'
import type { Services } from '../services.ts'
import { isCompactedOrInternal, shrinkMissingPrefix } from '../repair/deleted-prefixes.ts'
import type { IsrRemovals } from '../repair/isr-removals.ts'
import { truncationOffset } from '../epoch-ends.ts'
import type { Flusher } from '../flusher.ts'
import { isInIsrOrElr } from '../isr.ts'
import type { Partition } from '../partition.ts'
import { type ApplyResult, ReplicaFetcher, type FetcherServices } from './fetcher.ts'
import { type FetchPosition, type FollowerAction, FollowerState } from './follower-state.ts'
import { type TruncationRequest, LogTruncator, type LogTruncatorServices } from './log-truncator.ts'
import { LogComparison } from '../repair.lazy.ts'
import type { UnverifiedLogs } from './unverified-logs.ts'
import {
  hasAllDeletions,
  hasGapBeforeMarkers,
  mayMissTombstone,
  oldOpenTransactions,
} from './missed-deletions.ts'
import type { ReplicaBootstrap } from '../tier/replica-bootstrap.ts'

type Context = Services<
  | 'brokerId'
  | 'bulkReads'
  | 'clock'
  | 'fullDisks'
  | 'logEvent'
  | 'missingPrefixes'
  | 'onTruncationError'
  | 'table'
  | 'takeOffline'
> &
  FetcherServices &
  LogTruncatorServices & {
    readonly unverifiedLogs: UnverifiedLogs | null
    readonly tiering: {
      readonly recoveredLogs: { ensureCompared(partition: Partition): boolean }
      readonly bootstrap: Pick<ReplicaBootstrap, 'planRestart' | 'discards'>
    } | null
  }

/**
 * Runs the partitions that this broker follows. It keeps one fetcher per leader and applies the
 * responses to the logs.
 *
 * A log has a "missing prefix" if its oldest segment files were deleted manually, rather than by
 * retention. Other replicas keep their copies of those records (repair/deleted-prefixes.ts).
 */
export class FollowerSide {
  readonly #context: Context
  readonly #peers: ReplicaFetchChannel
  readonly #isrRemovals: IsrRemovals
  readonly #fetchPurgatory: FetchPurgatory
  readonly #flusher: Flusher
  readonly #truncator: LogTruncator
  readonly #fetchers = new Map<BrokerId, ReplicaFetcher>()

  constructor(
    context: Context,
    fetchPurgatory: FetchPurgatory,
    flusher: Flusher,
    { peers, isrRemovals }: { peers: ReplicaFetchChannel; isrRemovals: IsrRemovals },
  ) {
    this.#context = context
    this.#fetchPurgatory = fetchPurgatory
    this.#flusher = flusher
    this.#peers = peers
    this.#isrRemovals = isrRemovals
    this.#truncator = new LogTruncator(context, partition => this.refetch(partition))
    const notifyLeaders = new EndOfIterationTask(context.clock, () => this.send())
    context.fullDisks.onLocalChange(() => notifyLeaders.request())
  }

  /**
   * Follows the leader in `partition.image`. The caller must call `send` after the last partition.
   */
  follow(partition: Partition): void {
    this.unfollow(partition)
    const { leader, leaderEpoch } = partition.image
    const follower = new FollowerState(leader, leaderEpoch)
    follower.isProbing =
      this.#context.missingPrefixes.get(partition.log) !== null &&
      isCompactedOrInternal(partition) &&
      !partition.hasLostPrefixSinceStartup &&
      !isInIsrOrElr(partition.image, this.#context.brokerId)
    const { unverifiedLogs } = this.#context
    if (unverifiedLogs?.has(partition))
      this.#compare(partition, follower, unverifiedLogs.requiresProof)
    partition.following = follower
    this.#fetcher(leader).add(partition, follower)
  }

  #compare(partition: Partition, follower: FollowerState, requiresProof: boolean): void {
    follower.comparison ??= new LogComparison(partition, {
      requiresProof,
      ensureIneligible: () => this.#ensureIneligible(partition, follower),
      onLocalFault: error => this.#context.onTruncationError(partition, error, false),
      refetch: () => this.refetch(partition),
      onUnreadable: offset =>
        this.#log('warn', 'cannot compare log with the leader', partition, {
          offset,
          hint: requiresProof
            ? 'a batch is unreadable; this replica stays out of sync until it is repaired'
            : 'a batch is unreadable; run trimaran verify after its repair',
        }),
    })
  }

  /** Returns true if the replica is outside the ISR and the ELR, and otherwise asks to leave. */
  #ensureIneligible(partition: Partition, follower: FollowerState): boolean {
    const isEligible = (): boolean => isInIsrOrElr(partition.image, this.#context.brokerId)
    if (!isEligible()) return true
    this.#isrRemovals.request({
      topicId: partition.topicId,
      partition: partition.partition,
      cause: 'unverified',
      plan: () =>
        partition.following === follower && isEligible()
          ? { ...partition.image, successor: null }
          : null,
    })
    return false
  }

  unfollow(partition: Partition): void {
    const { following } = partition
    if (!following) return
    partition.following = null
    this.#truncator.cancel(partition)
    this.#fetchers.get(following.leader)?.remove(partition)
  }

  /** Fetches all changed partitions immediately, without waiting for pending long polls. */
  send(): void {
    for (const [leader, fetcher] of this.#fetchers) {
      fetcher.send()
      const isRegistered = this.#context.table.image.brokers.has(leader)
      if (fetcher.size > 0 || isRegistered) continue
      fetcher.stop()
      this.#fetchers.delete(leader)
    }
  }

  /** Records of a followed log have been written or synced. */
  onWrittenOrSynced(partition: Partition, wasAwaited: boolean): void {
    if (wasAwaited || partition.fsyncsBeforeAck) this.refetch(partition)
  }

  /** Includes the partition in the next fetch even though its log has not grown. */
  refetch(partition: Partition): void {
    const { following } = partition
    if (following) this.#fetchers.get(following.leader)?.resume(partition)
  }

  stop(): void {
    for (const fetcher of this.#fetchers.values()) fetcher.stop()
    this.#fetchers.clear()
    this.#truncator.stop()
  }

  #fetcher(leader: BrokerId): ReplicaFetcher {
    const existing = this.#fetchers.get(leader)
    if (existing) return existing
    const fetcher = new ReplicaFetcher(this.#context, {
      leader,
      peers: this.#peers,
      flusher: this.#flusher,
      apply: (partition, follower, requested, result) =>
        this.#apply(partition, follower, requested, result),
      applyStale: (partition, follower, result) => this.#applyStale(partition, follower, result),
    })
    this.#fetchers.set(leader, fetcher)
    return fetcher
  }

  #apply(
    partition: Partition,
    follower: FollowerState,
    requested: FetchPosition,
    result: ReplicaFetchResult,
  ): ApplyResult {
    if (this.#context.tiering?.recoveredLogs.ensureCompared(partition) === false) return 'backOff'
    // Such a leader's log may be unverified. This fetch may have added the replica to the ISR.
    if (result.wasElectedUncleanly && !follower.isLeaderUnclean)
      this.#compare(partition, follower, false)
    if (result.wasElectedUncleanly) follower.isLeaderUnclean = true
    follower.hasMissedUncleanElection ||= result.wasElectedUncleanly && !result.wasOnlyUnverified
    const compared =
      follower.comparison?.isDone === false && follower.comparison.onResponse(requested, result)
    if (typeof compared === 'string') return compared
    const action = compared || follower.decide(requested, result, partition.log)
    follower.leaderMissingFromOffset = result.missingFromOffset
    follower.wasLeaderPrefixTiered = result.wasPrefixTiered
    if (action.kind === 'append')
      partition.mayHaveLastCopyOfPrefix = result.missingFromOffset !== null
    try {
      if (follower.isProbing && !compared) return this.#restorePrefix(partition, follower, result)
      return this.#perform(partition, follower, action)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (error instanceof ReadError) {
        this.#truncator.cancel(partition)
        if (partition.health.kind === 'healthy') return 'backOff'
      } else if (error.code !== 'CORRUPT') {
        this.#context.takeOffline(partition, error)
        return 'stop'
      }
      // Truncation reads only the local log, so a retry would fail again and the replica would
      // never catch up.
      if (action.kind === 'truncate') {
        const lostFrom = Math.max(action.toOffset, action.leaderLogStartOffset)
        this.#context.onTruncationError(partition, error, lostFrom < partition.highWatermark)
        if (partition.following === null) return 'stop'
        this.#log('warn', 'cannot truncate corrupt log', partition, { err: error })
        return 'backOff'
      }
      // The records were corrupted on the leader's disk or in transit. Only this partition backs
      // off (KIP-461).
      this.#log('warn', 'corrupt records from the leader', partition, { err: error })
      return 'backOff'
    }
  }

  /**
   * Handles the response to a probe, which is a fetch that only asks for the leader's log start
   * offset. This log belongs to a compacted or internal topic and its oldest segments were deleted
   * manually, so it lacks records that are still current. It is emptied and replicated again if the
   * leader's log starts earlier and has everything that is committed here.
   */
  #restorePrefix(
    partition: Partition,
    follower: FollowerState,
    result: ReplicaFetchResult,
  ): ApplyResult {
    const { diverging, errorCode, leaderEpoch, logStartOffset } = result
    const isProbeResponse = diverging !== null || errorCode === errorCodes.OFFSET_OUT_OF_RANGE
    if (!isProbeResponse || leaderEpoch !== follower.leaderEpoch) return 'backOff'
    const leaderHasCommitted =
      partition.sizeBytes === 0 ||
      (diverging !== null && truncationOffset(diverging, partition.log) >= partition.highWatermark)
    if (leaderHasCommitted && logStartOffset < partition.logStartOffset) {
      const truncation = { offset: logStartOffset, leaderLogStartOffset: logStartOffset }
      const applied = this.#truncate(partition, follower, { kind: 'rebuild', ...truncation })
      if (applied !== 'again') return applied
    }
    follower.isProbing = false
    return 'again'
  }

  #perform(partition: Partition, follower: FollowerState, action: FollowerAction): ApplyResult {
    switch (action.kind) {
      case 'discard':
        return 'again'
      case 'error':
        return 'backOff'
      case 'truncate':
        return this.#truncate(partition, follower, {
          kind: 'truncate',
          offset: action.toOffset,
          isForked: action.isForked,
          leaderLogStartOffset: action.leaderLogStartOffset,
        })
      case 'restart':
      case 'rebuild':
        return this.#truncate(partition, follower, {
          kind: action.kind,
          isForked: action.isForked,
          isUnverified: action.isUnverified,
          offset: action.atOffset,
          leaderLogStartOffset: action.atOffset,
        })
      case 'bootstrap': {
        follower.matchesLeaderLog = false
        const restart = this.#context.tiering?.bootstrap.planRestart(
          partition,
          action.leaderLocalStartOffset,
        )
        return restart ? this.#truncate(partition, follower, restart) : 'backOff'
      }
      case 'append':
        return this.#append(partition, follower, action)
    }
  }

  #truncate(
    partition: Partition,
    follower: FollowerState,
    truncation: TruncationRequest,
  ): ApplyResult {
    follower.matchesLeaderLog = false
    // Records that the leader is missing only because files were deleted are quarantined, not
    // dropped.
    const leaderLogStartOffset = follower.leaderMissingFromOffset ?? truncation.leaderLogStartOffset
    const droppedEnd = Math.min(leaderLogStartOffset, truncation.leaderLogStartOffset)
    // So are uploaded records that the bucket has lost.
    const plan = this.#context.tiering?.bootstrap.discards.plan(partition, droppedEnd)
    if (plan === null) return 'backOff'
    const keptFrom = plan?.keptFrom ?? droppedEnd
    const keepsMore = keptFrom < truncation.leaderLogStartOffset
    const outcome = this.#truncator.truncate(partition, follower, {
      ...truncation,
      leaderLogStartOffset: keptFrom,
      uploadedEndOffset: keepsMore ? plan?.uploadedEndOffset : truncation.uploadedEndOffset,
    })
    if (outcome !== 'done') return outcome
    // If the leader's oldest segments were deleted manually, record the same offsets as missing
    // from the emptied log. Otherwise, on becoming leader, this replica would make the others
    // delete their copies of those records.
    if (truncation.kind !== 'truncate' && truncation.offset === truncation.leaderLogStartOffset)
      this.#context.missingPrefixes.setIntentionallyDeletedBelow(
        partition.log,
        leaderLogStartOffset,
        follower.wasLeaderPrefixTiered,
      )
    partition.clampHighWatermark()
    this.#fetchPurgatory.wake(partition)
    return 'again'
  }

  #append(
    partition: Partition,
    follower: FollowerState,
    action: FollowerAction & { readonly kind: 'append' },
  ): ApplyResult {
    const { log } = partition
    const { records, leaderLogStartOffset } = action
    follower.matchesLeaderLog = true
    if (follower.comparison !== null) this.#context.unverifiedLogs?.onVerified(partition)
    follower.comparison = null
    follower.isDiskFull =
      records.length > 0 && !this.#context.fullDisks.mayReplicate(partition, records)
    if (records.length > 0 && !follower.isDiskFull) {
      // Records that start below the log end offset are duplicates from a fetch at an earlier
      // position. An empty log is the exception, because it may start inside a batch.
      if (log.sizeBytes > 0 && batchBaseOffset(records, 0) < log.logEndOffset) return 'again'
      const missed = this.#missedDeletion(partition, follower, records)
      const topics = this.#context.table.image.topicsById
      if (missed !== null && !hasAllDeletions(topics.get(partition.topicId))) {
        if (this.#isLoadingNewestTimestamp(partition, follower)) return 'idle'
        // A stale checkpoint would hide the loss of committed records that only this log has.
        this.#raiseHighWatermark(partition, follower, action.highWatermark)
        return this.#rebuildLog(partition, follower, action, missed)
      }
      log.appendAsFollower(records)
      this.#context.bulkReads.onAppend(records.length)
    } else if (records.length === 0) {
      // A leader responds without records only if the follower has them all.
      partition.mayHaveLostRecords = false
    }
    this.#requireSync(partition, action)
    this.#truncator.cancel(partition)
    this.#raiseHighWatermark(partition, follower, action.highWatermark)
    const startOffset = Math.min(leaderLogStartOffset, partition.highWatermark)
    shrinkMissingPrefix(this.#context, partition, startOffset)
    const logStartAdvances = startOffset > log.logStartOffset
    if (logStartAdvances) {
      // The last stable offset also advances if the log now starts inside an open transaction.
      if (partition.lastStableOffset < startOffset) this.#fetchPurgatory.wake(partition)
      log.incrementLogStartOffset(startOffset)
      partition.assertOffsetOrder()
    }
    if (follower.isDiskFull) return 'backOff'
    if (records.length === 0) return logStartAdvances ? 'again' : 'idle'
    if (!partition.needsFlushBeforeAck) return 'again'
    this.#flusher.request(partition)
    return 'flushing'
  }

  /** A replica below the high watermark cannot join the ISR, so it catches up without syncing. */
  #requireSync(
    partition: Partition,
    leader: Pick<ReplicaFetchResult, 'highWatermark' | 'syncEndOffset'>,
  ): void {
    const endOffset = Math.min(leader.syncEndOffset, partition.logEndOffset)
    if (endOffset <= partition.syncEndOffset || partition.logEndOffset < leader.highWatermark)
      return
    partition.syncEndOffset = endOffset
    if (partition.fsyncsBeforeAck) this.#flusher.request(partition)
  }

  /** After a restart, a log with an empty active segment looks old until this has been read. */
  #isLoadingNewestTimestamp(partition: Partition, follower: FollowerState): boolean {
    const loading = follower.isTimestampUnreadable ? null : partition.log.prepareNewestTimestamp()
    void loading
      ?.catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        // The log has reported the error, and a rebuild is always safe.
        follower.isTimestampUnreadable = true
      })
      .then(() => this.refetch(partition))
    return loading !== null
  }

  /**
   * Describes what compaction may have removed between the log end and the end of `records`, or
   * returns null.
   */
  #missedDeletion(
    partition: Partition,
    follower: FollowerState,
    records: Uint8Array,
  ): string | null {
    if (this.#mayMissMarker(partition, follower, records))
      return 'the marker of a transaction that is open here'
    const { log } = partition
    if (log.sizeBytes === 0) partition.mayHaveLostRecords = false
    if (!partition.mayHaveLostRecords) return null
    const mayMiss = mayMissTombstone(log, records, this.#context.clock.wallMs())
    return mayMiss ? 'the tombstone of a key that is stored here' : null
  }

  /**
   * True if the leader may have compacted away the marker of a transaction that is still open in
   * this log. Transactions replicated from the current leader need no check, because it retains a
   * marker longer than the records of its transaction.
   */
  #mayMissMarker({ log }: Partition, follower: FollowerState, records: Uint8Array): boolean {
    follower.markersUnverifiedBelow ??= log.logEndOffset
    if (follower.markersUnverifiedBelow === 0) return false
    const open = oldOpenTransactions(
      log,
      follower.markersUnverifiedBelow,
      this.#context.clock.wallMs(),
    )
    if (open.size > 0) return hasGapBeforeMarkers(records, log.logEndOffset, open)
    follower.markersUnverifiedBelow = 0
    return false
  }

  /**
   * The leader has compacted records that this replica is missing, so the replica is out of sync
   * and can safely be emptied.
   */
  #rebuildLog(
    partition: Partition,
    follower: FollowerState,
    { leaderLogStartOffset, leaderMissingToOffset }: FollowerAction & { readonly kind: 'append' },
    missed: string,
  ): ApplyResult {
    const offset = Math.max(partition.logStartOffset, leaderLogStartOffset)
    const applied = this.#truncate(partition, follower, {
      kind: 'rebuild',
      offset,
      leaderLogStartOffset,
      lostEndOffset: leaderMissingToOffset,
    })
    if (applied !== 'again') return applied
    this.#log('warn', 'follower is rebuilding its log', partition, {
      reason: `compaction may have removed ${missed}`,
    })
    return applied
  }

  /**
   * Takes the high watermark and the offset to sync from a response to an outdated fetch position,
   * because the leader does not repeat them. That is safe: a response without a divergence shows
   * that the logs matched up to that position, which stays true within a leader epoch.
   */
  #applyStale(partition: Partition, follower: FollowerState, result: ReplicaFetchResult): void {
    if (follower.comparison !== null) return
    if (result.errorCode !== errorCodes.NONE || result.diverging) return
    if (result.leaderEpoch !== follower.leaderEpoch) return
    this.#requireSync(partition, result)
    this.#raiseHighWatermark(partition, follower, result.highWatermark)
  }

  #raiseHighWatermark(
    partition: Partition,
    follower: FollowerState,
    leaderHighWatermark: number,
  ): void {
    const { highWatermark, logEndOffset } = partition
    follower.lag = Math.max(0, leaderHighWatermark - logEndOffset)
    const raised = follower.highWatermark(highWatermark, leaderHighWatermark, logEndOffset)
    if (partition.raiseHighWatermark(raised)) this.#fetchPurgatory.wake(partition)
  }

  #log(
    level: 'info' | 'warn',
    message: string,
    partition: Partition,
    fields: Readonly<Record<string, unknown>>,
  ): void {
    this.#context.logEvent(level, message, {
      topic: partition.topicName,
      partition: partition.partition,
      leader: partition.leader,
      leaderEpoch: partition.leaderEpoch,
      ...fields,
    })
  }
}
