import type { BrokerId, LeaderEpoch, Offset } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { LogExtent, ReplicaFetchResult } from '../channels.ts'
import { type EpochView, truncationOffset } from '../epoch-ends.ts'
import { LeaderContact } from './leader-contact.ts'

/** A fetch position, which also acknowledges the records below it. */
export interface FetchPosition {
  readonly currentLeaderEpoch: LeaderEpoch
  readonly fetchOffset: Offset
  readonly lastFetchedEpoch: LeaderEpoch
}

export type FollowerAction =
  /** The response is for another epoch or an outdated position. */
  | { readonly kind: 'discard' }
  /**
   * The logs have diverged. The follower truncates and fetches again, since it may need to truncate
   * further.
   */
  | {
      readonly kind: 'truncate'
      readonly toOffset: Offset
      readonly leaderLogStartOffset: Offset
      readonly isForked?: boolean
    }
  /**
   * The leader's log does not continue this one. The follower empties its log and restarts at the
   * leader's log start offset.
   */
  | {
      readonly kind: 'restart' | 'rebuild'
      readonly atOffset: Offset
      readonly isForked?: boolean
      readonly isUnverified?: boolean
    }
  /**
   * The follower's next records are only in tiered storage, so it restarts its log after the last
   * uploaded offset.
   */
  | { readonly kind: 'bootstrap'; readonly leaderLocalStartOffset: Offset }
  /** `records` may be empty. `highWatermark` is the leader's. */
  | {
      readonly kind: 'append'
      readonly records: Uint8Array
      readonly highWatermark: Offset
      readonly syncEndOffset: Offset
      readonly leaderLogStartOffset: Offset
      readonly leaderMissingToOffset: Offset | null
    }
  | { readonly kind: 'error'; readonly errorCode: number }

/** See log-comparison.ts. */
interface Comparison {
  readonly isDone: boolean
  nextFetch(): Omit<FetchPosition, 'currentLeaderEpoch'>
  onResponse(
    requested: FetchPosition,
    result: ReplicaFetchResult,
  ): FollowerAction | 'again' | 'idle' | 'backOff'
}

/**
 * The follower state of a partition for one leader epoch. It checks each response against the
 * position that was requested, and accepts a high watermark only from a response without an error
 * or a divergence.
 */
export class FollowerState {
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly contact = new LeaderContact()
  /** Records behind the leader's high watermark, as of the last response. */
  lag = 0
  /**
   * Transactions that started below this offset may be missing their marker. Null until this leader
   * has sent records.
   */
  markersUnverifiedBelow: Offset | null = null
  /**
   * Whether the leader has every record of this log, as of the last response. Null before the
   * first.
   */
  matchesLeaderLog: boolean | null = null
  /** Set once the leader reports that it won an unclean election. */
  isLeaderUnclean = false
  /** Like `isLeaderUnclean`, but false for a leader whose log was only unverified. */
  hasMissedUncleanElection = false
  /** Set if the log's newest timestamp could not be read (missed-deletions.ts). */
  isTimestampUnreadable = false
  /** True if the last records from the leader were dropped, because the disk is full. */
  isDiskFull = false
  /** The log's size for the leader, with the log version and start offset that it applies to. */
  measurement: {
    readonly version: number
    readonly baseOffset: Offset
    readonly extent: LogExtent | null
  } | null = null
  /**
   * True while the follower only asks for the leader's log start offset, to decide whether to
   * replicate manually deleted segments again. Such a probe fetches at an offset beyond any log
   * end. That acknowledges no records, so the leader cannot add the follower to an ISR just before
   * the follower empties its log.
   */
  isProbing = false
  /**
   * If the leader's oldest segments were deleted manually, the offset at which its log started
   * before that, as of its last response.
   */
  leaderMissingFromOffset: Offset | null = null
  wasLeaderPrefixTiered = false
  /** The error from the reads that prepare a truncation. It is handled with the next response. */
  truncationFailure: Error | null = null
  /** Set from the start of a comparison until the leader accepts an ordinary fetch. */
  comparison: Comparison | null = null

  constructor(leader: BrokerId, leaderEpoch: LeaderEpoch) {
    this.leader = leader
    this.leaderEpoch = leaderEpoch
  }

  nextFetch(log: EpochView): FetchPosition {
    return {
      currentLeaderEpoch: this.leaderEpoch,
      fetchOffset: this.isProbing ? Number.MAX_SAFE_INTEGER : log.logEndOffset,
      lastFetchedEpoch: log.latestEpoch,
      ...(this.comparison?.isDone === false && this.comparison.nextFetch()),
    }
  }

  decide(requested: FetchPosition, result: ReplicaFetchResult, log: EpochView): FollowerAction {
    if (
      requested.currentLeaderEpoch !== this.leaderEpoch ||
      requested.fetchOffset !== log.logEndOffset
    ) {
      return { kind: 'discard' }
    }
    // Only the leader of the current epoch may make the follower discard its log.
    const isOfThisEpoch = result.leaderEpoch === this.leaderEpoch
    if (result.errorCode === errorCodes.OFFSET_OUT_OF_RANGE && isOfThisEpoch) {
      return { kind: 'restart', atOffset: result.logStartOffset }
    }
    if (result.errorCode === errorCodes.OFFSET_MOVED_TO_TIERED_STORAGE && isOfThisEpoch) {
      return { kind: 'bootstrap', leaderLocalStartOffset: result.logStartOffset }
    }
    if (result.errorCode !== errorCodes.NONE) return { kind: 'error', errorCode: result.errorCode }
    if (!isOfThisEpoch) return { kind: 'discard' }
    if (result.diverging) {
      const toOffset = truncationOffset(result.diverging, log)
      return toOffset < 0
        ? { kind: 'restart', atOffset: result.logStartOffset }
        : { kind: 'truncate', toOffset, leaderLogStartOffset: result.logStartOffset }
    }
    return {
      kind: 'append',
      records: result.records,
      highWatermark: result.highWatermark,
      syncEndOffset: result.syncEndOffset,
      leaderLogStartOffset: result.logStartOffset,
      leaderMissingToOffset: result.missingToOffset,
    }
  }

  /**
   * A follower's high watermark is the leader's, capped at its own log end offset. Only truncation
   * lowers it.
   */
  highWatermark(current: Offset, leaderHighWatermark: Offset, logEndOffset: Offset): Offset {
    return Math.max(current, Math.min(leaderHighWatermark, logEndOffset))
  }
}
