import type { BrokerId, LeaderEpoch, Offset } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { ReplicaFetchResult } from '../../channels.ts'
import { type EpochView, truncationOffset } from '../epoch-ends.ts'

/** The position that a fetch names, and with it what the follower claims to have. */
export interface FetchPosition {
  readonly currentLeaderEpoch: LeaderEpoch
  readonly fetchOffset: Offset
  readonly lastFetchedEpoch: LeaderEpoch
}

export type FollowerAction =
  /** The answer is to another epoch, or to a position that the log has since left, so it does not apply. */
  | { readonly kind: 'discard' }
  /** The two logs end differently. The follower truncates, then fetches again: there may be more to remove. */
  | { readonly kind: 'truncate'; readonly toOffset: Offset; readonly leaderLogStartOffset: Offset }
  /** The leader's log does not continue this one, which begins anew, empty, at the leader's log start. */
  | { readonly kind: 'restart'; readonly atOffset: Offset }
  /** `records` may be empty. `highWatermark` is the leader's. */
  | {
      readonly kind: 'append'
      readonly records: Uint8Array
      readonly highWatermark: Offset
      readonly leaderLogStartOffset: Offset
    }
  | { readonly kind: 'error'; readonly errorCode: number }

/**
 * The follower of a partition in one leader epoch. It judges the leader's answer by the position that the fetch named.
 * It takes a high watermark only from an answer without an error or a divergence.
 */
export class FollowerState {
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  /** By this many records the log was behind the leader's high watermark at the last answer. */
  lag = 0
  /** Transactions that began below this offset may miss their marker. It is null until this leader has sent records. */
  doubtfulBelow: Offset | null = null
  /** Whether the leader has every record of this log, by its last answer. It is null before the first. */
  agreesWithLeader: boolean | null = null
  /** This is true once the leader has said so. */
  isLeaderUnclean = false
  /** True if the last records from the leader were dropped, because the disk is full. */
  lacksRoom = false
  /**
   * True while the follower only asks where the leader's log starts. It fetches beyond any log end,
   * which acknowledges nothing, so the leader cannot add it to the ISR before it empties its log.
   */
  isProbing = false
  /** The leader's `missingFromOffset` in its last response. */
  leaderMissingFrom: Offset | null = null
  /** Why the reads before a truncation have failed. It is handled with the next answer. */
  truncationFailure: Error | null = null

  constructor(leader: BrokerId, leaderEpoch: LeaderEpoch) {
    this.leader = leader
    this.leaderEpoch = leaderEpoch
  }

  nextFetch(log: EpochView): FetchPosition {
    return {
      currentLeaderEpoch: this.leaderEpoch,
      fetchOffset: this.isProbing ? Number.MAX_SAFE_INTEGER : log.logEndOffset,
      lastFetchedEpoch: log.latestEpoch,
    }
  }

  decide(asked: FetchPosition, result: ReplicaFetchResult, log: EpochView): FollowerAction {
    if (asked.currentLeaderEpoch !== this.leaderEpoch || asked.fetchOffset !== log.logEndOffset) {
      return { kind: 'discard' }
    }
    // Only the leader of this very epoch can make the follower drop its log.
    const isOfThisEpoch = result.leaderEpoch === this.leaderEpoch
    if (result.errorCode === errorCodes.OFFSET_OUT_OF_RANGE && isOfThisEpoch) {
      return { kind: 'restart', atOffset: result.logStartOffset }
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
      leaderLogStartOffset: result.logStartOffset,
    }
  }

  /** A follower's high watermark is the leader's, limited by its own log end. It falls only with a truncation. */
  highWatermark(own: Offset, ofLeader: Offset, logEndOffset: Offset): Offset {
    return Math.max(own, Math.min(ofLeader, logEndOffset))
  }
}
