import { ClusterError, type Offset } from '@trimaran/common'
import type { ProducerStates, TruncationOptions, QuarantinedTail } from '@trimaran/log'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../reporting/replica-events.ts'
import type { FollowerState } from './follower-state.ts'

export type LogTruncatorServices = Services<
  'brokerId' | 'clock' | 'emit' | 'logEvent' | 'rebuildSpace'
>

/** A truncation that the leader's response requires of a follower's log. */
export interface TruncationRequest {
  /**
   * `truncate` removes the records from `offset` on. The other kinds remove all records and restart
   * the log at `offset`.
   */
  readonly kind: 'truncate' | 'restart' | 'rebuild'
  readonly offset: Offset
  readonly leaderLogStartOffset: Offset
  /**
   * The offsets from `leaderLogStartOffset` to here are uploaded, but with gaps where this log has
   * records. Compaction may have caused the gaps, so the records are kept, but not counted as lost.
   */
  readonly uploadedEndOffset?: Offset | undefined
  /** The leader has the quarantined records from this offset on. */
  readonly lostEndOffset?: Offset | null
  /**
   * The producer state at `offset`, if the log restarts after the last offset in tiered storage.
   */
  readonly producers?: ProducerStates
  /** Another quorum accepted the records, so any of them may have been committed. */
  readonly isForked?: boolean | undefined
  /** Another quorum may have accepted the records, so the leader may lack some of them. */
  readonly isUnverified?: boolean | undefined
}

/** The reason in the `log.truncated` event, for each kind of truncation. */
const eventReasons = { truncate: 'diverged', restart: 'behind', rebuild: 'compacted' } as const

/** A follower without free space retries every second, but logs only once a minute. */
const noSpaceReportIntervalMs = 60_000
const noSpaceHints = {
  tail: 'the leader does not have these records; this replica cannot catch up until its disk has space for a copy of up to one segment',
  log: "this log must be replicated again; the replica cannot catch up until its disk has space for a second copy. Free up space, enlarge the volume, or stop the node and move the replica's folder to another disk",
}

/**
 * Performs all follower truncations. None destroys records: they are quarantined in a `…-stray`
 * directory. Records below the high watermark are reported as lost. Those above it are also kept
 * for a while, because a follower's high watermark trails the leader's, and after a restart is only
 * as recent as its last checkpoint.
 *
 * Reading and copying happen first, asynchronously. The follower then fetches again, as if the
 * response had been lost, so that it never acts on a stale response.
 */
export class LogTruncator {
  readonly #context: LogTruncatorServices
  readonly #refetch: (partition: Partition) => void
  readonly #quarantines = new Map<Partition, QuarantinedTail>()
  #noSpaceReportedMs = -Infinity

  constructor(context: LogTruncatorServices, refetch: (partition: Partition) => void) {
    this.#context = context
    this.#refetch = refetch
  }

  /** @throws ClusterError if the log cannot be read or changed */
  truncate(
    partition: Partition,
    follower: FollowerState,
    truncation: TruncationRequest,
  ): 'done' | 'idle' | 'backOff' {
    const isPartial = truncation.kind === 'truncate'
    if (isPartial && !this.#isReadyToTruncate(partition, follower, truncation.offset)) return 'idle'
    const options = truncationOptions(partition, follower, truncation)
    const { rebuildSpace } = this.#context
    const { topicName: topic, sizeBytes } = partition
    // A full disk deletes the copy of an outdated log, but keeps that of any other rebuild.
    const needsSecondCopy = truncation.kind === 'rebuild' && options.reason !== 'outdated'
    if (needsSecondCopy && sizeBytes > 0 && !rebuildSpace.isAvailableFor(partition.log)) {
      const log = { topic, partition: partition.partition, reason: options.reason, sizeBytes }
      return this.#waitForSpace(partition, log, noSpaceHints.log)
    }
    const quarantine = this.#quarantineTail(partition, options)
    const status = quarantine?.statusFor(options) ?? 'durable'
    if (quarantine !== null && status === 'noSpace')
      return this.#waitForSpace(partition, quarantine.metadata, noSpaceHints.tail)
    if (status !== 'durable') return 'idle'
    this.#quarantines.delete(partition)
    if (needsSecondCopy) rebuildSpace.reserve(partition, sizeBytes)
    const from = partition.logEndOffset
    if (isPartial) partition.log.truncateTo(truncation.offset, quarantine)
    else partition.log.truncateFullyAndStartAt(truncation.offset, quarantine, truncation.producers)
    this.#emitTruncated(partition, truncation, from, quarantine)
    if (quarantine !== null) this.#logQuarantined(partition, truncation, quarantine)
    return 'done'
  }

  /**
   * Cancels a pending truncation. The log still has the records, so the quarantined copy is
   * deleted.
   */
  cancel(partition: Partition): void {
    if (this.#quarantines.size === 0) return
    this.#quarantines.get(partition)?.abandon()
    this.#quarantines.delete(partition)
  }

  stop(): void {
    for (const partition of this.#quarantines.keys()) this.cancel(partition)
  }

  #isReadyToTruncate(partition: Partition, follower: FollowerState, toOffset: Offset): boolean {
    const failure = follower.truncationFailure
    follower.truncationFailure = null
    if (failure !== null) throw failure
    const reading = partition.log.prepareTruncation(toOffset)
    if (reading === null) return true
    void reading
      .catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        follower.truncationFailure = error
      })
      .then(() => this.#refetch(partition))
    return false
  }

  /**
   * Returns the quarantine copy for this truncation, starting it if necessary. Returns null if no
   * records are removed.
   */
  #quarantineTail(partition: Partition, options: TruncationOptions): QuarantinedTail | null {
    const existing = this.#quarantines.get(partition)
    if (existing !== undefined && existing.statusFor(options) !== 'outdated') return existing
    this.cancel(partition)
    const quarantine = partition.log.quarantineTail(options)
    if (quarantine === null) return null
    this.#quarantines.set(partition, quarantine)
    void quarantine.done.then(() => this.#refetch(partition))
    return quarantine
  }

  #waitForSpace(partition: Partition, fields: object, hint: string): 'backOff' {
    this.cancel(partition)
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#noSpaceReportedMs < noSpaceReportIntervalMs) return 'backOff'
    this.#noSpaceReportedMs = nowMs
    this.#context.logEvent('error', 'not enough disk space to quarantine records', {
      ...fields,
      hint,
    })
    return 'backOff'
  }

  #emitTruncated(
    partition: Partition,
    { kind, uploadedEndOffset, lostEndOffset }: TruncationRequest,
    from: Offset,
    quarantine: QuarantinedTail | null,
  ): void {
    const { leader, leaderEpoch, logEndOffset: to } = partition
    const { reason, firstOffset, endOffset, highWatermark } = quarantine?.metadata ?? {}
    const records = (endOffset ?? 0) - (firstOffset ?? 0)
    const isLoss = reason === 'cut' || reason === 'uncleanElection'
    const lostFrom = Math.max(firstOffset ?? 0, uploadedEndOffset ?? 0)
    const lostRecords =
      Math.min(endOffset ?? 0, highWatermark ?? 0, lostEndOffset ?? Infinity) - lostFrom
    const acknowledgedRecords = this.#reportLostAcknowledgedRecords(partition, quarantine)
    this.#context.emit({
      kind: 'log.truncated',
      about: aboutReplica(this.#context.brokerId, partition),
      facts: {
        reason: isLoss ? 'diverged' : eventReasons[kind],
        leader,
        leaderEpoch,
        from,
        to,
        records,
        ...(acknowledgedRecords > 0 && { acknowledgedRecords }),
      },
      cost: isLoss && lostRecords > 0 ? { lostRecords } : {},
    })
  }

  /** Logs and counts the truncated, uncommitted records up to the last acks=1 acknowledgement. */
  #reportLostAcknowledgedRecords(partition: Partition, quarantine: QuarantinedTail | null): number {
    const endOffset = partition.acknowledgedEndOffset
    partition.acknowledgedEndOffset = Math.min(endOffset, partition.logEndOffset)
    if (quarantine === null || quarantine.metadata.reason === 'outdated') return 0
    const firstOffset = Math.max(
      quarantine.metadata.firstOffset ?? 0,
      quarantine.metadata.highWatermark ?? 0,
    )
    if (endOffset <= firstOffset) return 0
    this.#context.logEvent('warn', 'records acknowledged with acks=1 are lost', {
      topic: partition.topicName,
      partition: partition.partition,
      firstOffset,
      endOffset,
      keptIn: quarantine.path,
      hint: 'the new leader does not have them; trimaran strays list shows the copy until it expires',
    })
    return endOffset - firstOffset
  }

  #logQuarantined(
    { leader, leaderEpoch }: Partition,
    { isUnverified, uploadedEndOffset, lostEndOffset }: TruncationRequest,
    { path, metadata }: QuarantinedTail,
  ): void {
    const { logEvent } = this.#context
    const { topic, partition, reason, firstOffset, endOffset, highWatermark } = metadata
    const location = { topic, partition, leader, leaderEpoch }
    const fields = { ...location, firstOffset, endOffset, highWatermark, keptIn: path }
    if (reason === 'tail' || reason === 'outdated')
      return logEvent('info', 'truncated records are kept temporarily', fields)
    if (reason === 'unverified' && !isUnverified)
      return logEvent('warn', 'records that tiered storage lacks are quarantined', {
        ...fields,
        hint: 'if the partition has reported data loss, pass this path to trimaran strays restore, and otherwise to trimaran strays delete',
      })
    if (reason === 'unverified')
      return logEvent('warn', 'unverified log quarantined', {
        ...fields,
        hint: 'unless voters were restored with their quorum folders, the leader has these records; remove the copy with trimaran strays delete',
      })
    const hint = 'the leader does not have them; recover them with trimaran strays restore'
    const lostFrom = Math.max(firstOffset ?? 0, uploadedEndOffset ?? 0)
    if (reason === 'uncleanElection' && (highWatermark ?? 0) <= lostFrom)
      return logEvent('warn', 'records that may have been committed are lost', { ...fields, hint })
    logEvent(reason === 'cut' ? 'error' : 'warn', 'committed records are lost', {
      ...fields,
      ...(typeof lostEndOffset === 'number' && { lostEndOffset }),
      hint,
    })
  }
}

function truncationOptions(
  { highWatermark, logEndOffset, image, config, isHighWatermarkFromCheckpoint }: Partition,
  follower: FollowerState,
  truncation: TruncationRequest,
): TruncationOptions {
  // The metadata shows `recovering` only briefly after an unclean election, so a follower that was
  // down misses it.
  const isUncleanElection =
    image.recovering || follower.isLeaderUnclean || config.allowsUncleanElection === true
  // The quarantine reasons are described at `StrayReason`: 'cut' means that the leader lacks
  // committed records, and 'outdated' that the replica is only being rebuilt. An outdated copy is
  // deleted automatically, so it must not hold records that the leader has lost. That is certain if
  // the leader lacks no old segments, or if the follower has checked that the leader's log starts
  // earlier (`isProbing`).
  const isOutdated =
    truncation.kind === 'rebuild' &&
    !truncation.isUnverified &&
    (follower.isProbing || follower.leaderMissingFromOffset === null)
  // The user deleted the remote records that would connect this log to the leader's, along with the
  // remote copy of its own. That is no data loss.
  const wasDeletedByDisabling =
    truncation.kind === 'restart' &&
    !truncation.isForked &&
    follower.wasLeaderPrefixTiered &&
    highWatermark <= truncation.offset
  // After a clean election, the leader has whatever was committed since the checkpoint.
  const mayBeCommitted =
    isHighWatermarkFromCheckpoint && (image.recovering || follower.hasMissedUncleanElection)
  const { uploadedEndOffset } = truncation
  const hasUniqueRecords = truncation.kind === 'restart' && uploadedEndOffset !== undefined
  const isCommittedPartUploaded =
    hasUniqueRecords &&
    !truncation.isForked &&
    !mayBeCommitted &&
    highWatermark <= uploadedEndOffset
  const lossReason = isUncleanElection ? 'uncleanElection' : 'cut'
  const reason = isOutdated || wasDeletedByDisabling ? 'outdated' : lossReason
  return {
    toOffset: truncation.kind === 'truncate' ? truncation.offset : null,
    leaderLogStartOffset: truncation.leaderLogStartOffset,
    highWatermark: truncation.isForked ? logEndOffset : highWatermark,
    reason: truncation.isUnverified || isCommittedPartUploaded ? 'unverified' : reason,
    mayBeLastCopy:
      mayBeCommitted || hasUniqueRecords || (truncation.kind === 'rebuild' && !isOutdated),
  }
}
