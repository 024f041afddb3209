import type { BrokerEpoch, BrokerId, Offset, PartitionEpoch } from '@trimaran/common'
import type { LogExtent } from '../channels.ts'

/**
 * Under load, a replica outside the ISR reaches the high watermark only if that waits for it, which
 * delays producers by the replica's lag. This much covers a round trip between continents.
 */
const joinLagMs = 500
/**
 * A long round trip or a slow disk can keep the lag above `joinLagMs` for good, so the limit rises
 * by this much whenever the lag fails to shrink. It does not while records are left unsent,
 * because then the replica lacks bandwidth, and producers would wait for its whole backlog.
 */
const joinLagStepMs = 250

interface CatchUp {
  /** The lag when the replica last reached its target. */
  lagMs: number
  /** The lag at which the replica is about to join, and the time that it then has to do so. */
  lagLimitMs: number
  joinDeadlineMs: number
}

/** The leader's record of one follower, kept for the duration of a leader epoch. */
export interface ReplicaProgress {
  readonly brokerId: BrokerId
  /**
   * The replica has every record below this offset. It is −1 until the replica has fetched in this
   * leader epoch.
   */
  logEndOffset: Offset
  logStartOffset: Offset
  /** How many offsets below `logStartOffset` the replica serves from tiered storage. */
  remoteOffsetCount: number
  /** Reported until a tiered partition's first upload. */
  extent: LogExtent | null
  /** True if the replica's oldest segment files were deleted manually. */
  hasMissingPrefix: boolean
  /**
   * The broker epoch in the replica's last fetch, or −1. A broker gets a higher one at each
   * restart.
   */
  brokerEpoch: BrokerEpoch
  /**
   * The partition epoch that the replica knew when it last fetched, or −1 if it has not fetched
   * yet.
   */
  partitionEpoch: PartitionEpoch
  /**
   * The last partition epoch, within this leader epoch, in which the replica may have left the ISR
   * or the ELR. −1 if there is none.
   */
  leftInPartitionEpoch: PartitionEpoch
  /**
   * When the replica was last fully caught up, or joined the ISR. −∞ if never in this epoch, or
   * after it lost its log.
   */
  lastCaughtUpMs: number
  /**
   * The leader's log end offset at `targetMs`. On reaching it, the replica counts as caught up as
   * of that time. The target is kept until it is reached, because under sustained load a healthy
   * replica is always a few fetches behind.
   */
  targetOffset: Offset
  targetMs: number
  /**
   * The replica was catching up under a throttle at its last fetch, so producers must not wait for
   * it.
   */
  isThrottled: boolean
  /** Null unless the replica is outside the ISR and has reached a target since it left. */
  catchUp: CatchUp | null
  /** When the replica's log last grew. */
  advancedMs: number
  /** The replica may be in the ISR or the ELR, also by a change that the metadata lacks so far. */
  isElectable: boolean
  /** The metadata lists the replica as incomplete, and the leader has not proposed to end that. */
  isRecordedIncomplete: boolean
  /** When the replica last lagged behind a record with acks=1. */
  laggedMs: number
}

export interface FollowerFetch {
  readonly brokerEpoch: BrokerEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly fetchOffset: Offset
  readonly logStartOffset: Offset
  readonly remoteOffsetCount?: number
  readonly extent?: LogExtent | null
  readonly hasMissingPrefix?: boolean
  readonly isThrottled?: boolean
  /** The last response to the replica did not reach the log end, or had to wait for the link. */
  readonly hasBacklog?: boolean
}

export const newProgress = (
  brokerId: BrokerId,
  isr: readonly BrokerId[],
  nowMs: number,
): ReplicaProgress => ({
  brokerId,
  logEndOffset: -1,
  logStartOffset: -1,
  remoteOffsetCount: 0,
  extent: null,
  hasMissingPrefix: false,
  brokerEpoch: -1,
  partitionEpoch: -1,
  leftInPartitionEpoch: -1,
  // ISR members get the full lag time to discover their new leader.
  lastCaughtUpMs: isr.includes(brokerId) ? nowMs : -Infinity,
  targetOffset: Infinity,
  targetMs: nowMs,
  isThrottled: false,
  catchUp: null,
  advancedMs: -Infinity,
  isElectable: false,
  isRecordedIncomplete: false,
  laggedMs: -Infinity,
})

/** `lagMs` is null unless the replica has reached its target or the leader's log end. */
export function recordFetch(
  replica: ReplicaProgress,
  fetch: FollowerFetch,
  leaderEndOffset: Offset,
  nowMs: number,
): { readonly hasLostLog: boolean; readonly lagMs: number | null } {
  // Within an epoch, a log shrinks only if it was lost. The replica must then catch up from
  // scratch.
  const hasLostLog = fetch.fetchOffset < replica.logEndOffset
  if (hasLostLog) replica.lastCaughtUpMs = -Infinity
  const hasTarget = replica.logEndOffset >= 0 && replica.brokerEpoch === fetch.brokerEpoch
  if (hasLostLog || !hasTarget) replica.catchUp = null
  const isAtTarget = hasTarget && fetch.fetchOffset >= replica.targetOffset
  const isAtEnd = fetch.fetchOffset >= leaderEndOffset
  if (isAtEnd) replica.lastCaughtUpMs = nowMs
  else if (isAtTarget) replica.lastCaughtUpMs = Math.max(replica.lastCaughtUpMs, replica.targetMs)
  if (isAtTarget || !hasTarget) {
    replica.targetOffset = leaderEndOffset
    replica.targetMs = nowMs
  }
  if (fetch.fetchOffset > replica.logEndOffset) replica.advancedMs = nowMs
  replica.brokerEpoch = fetch.brokerEpoch
  replica.partitionEpoch = fetch.partitionEpoch
  replica.logEndOffset = fetch.fetchOffset
  replica.logStartOffset = fetch.logStartOffset
  replica.remoteOffsetCount = fetch.remoteOffsetCount ?? 0
  replica.extent = fetch.extent ?? null
  replica.hasMissingPrefix = fetch.hasMissingPrefix === true
  replica.isThrottled = fetch.isThrottled === true
  return { hasLostLog, lagMs: isAtEnd || isAtTarget ? nowMs - replica.lastCaughtUpMs : null }
}

/**
 * A replica can join before it has reached the log end. Its lag then counts from the join, or the
 * time that it spent catching up could remove it again at once (P30).
 */
export function recordJoin(replica: ReplicaProgress, nowMs: number): void {
  replica.catchUp = null
  replica.lastCaughtUpMs = nowMs
}

/** Decides until when the high watermark may wait for a replica outside the ISR (P26). */
export function recordCatchUpLag(
  replica: ReplicaProgress,
  { lagMs, hasBacklog }: { readonly lagMs: number; readonly hasBacklog: boolean },
  lagTimeMaxMs: number,
  nowMs: number,
): void {
  // This lag was caused by the throttle, so it must not raise the limit.
  if (replica.isThrottled) return
  replica.catchUp ??= { lagMs: Infinity, lagLimitMs: joinLagMs, joinDeadlineMs: -Infinity }
  const { catchUp } = replica
  if (!hasBacklog && lagMs > catchUp.lagLimitMs && lagMs >= catchUp.lagMs)
    catchUp.lagLimitMs += joinLagStepMs
  catchUp.lagMs = lagMs
  const limitMs = Math.min(catchUp.lagLimitMs, lagTimeMaxMs)
  if (lagMs <= limitMs) catchUp.joinDeadlineMs = nowMs + limitMs
}
