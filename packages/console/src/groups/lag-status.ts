/** Classifies a consumer group's lag, for example as stalled, increasing or catching up. */
import type { GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import { isConsumerGroup } from '@trimaran/admin/group-members'
import type { Lag } from '@trimaran/protocol/consumer-lag'
import { hasMembers, type Trend } from './lag-history.ts'
import type { TimeLag } from './time-lag.ts'

/**
 * A group's lag status and trend, which the API returns as `outlook`. The web console turns it into
 * text.
 */
export type LagStatus =
  /** Retention or DeleteRecords removed `records` records before the group consumed them. */
  | { readonly kind: 'overtaken'; readonly records: number }
  /**
   * The group has members and lag, but is not committing (`stuck`), or an open transaction blocks
   * it (`held`).
   */
  | {
      readonly kind: 'stuck' | 'held'
      readonly forMs: number
      readonly topic: string
      readonly partition: number
      /** The number of stalled partitions; `of` is the total. */
      readonly count: number
      readonly of: number
    }
  | { readonly kind: 'catchesUp'; readonly inMs: number }
  /** In order: the lag is increasing, steady or negligible, or the group is rebalancing. */
  | { readonly kind: 'fallsBehind' | 'staysBehind' | 'keepsUp' | 'rebalancing' }
  /** A streams group has no tasks, because a topic is missing or has the wrong partition count. */
  | { readonly kind: 'notReady' }
  /** The group is lagging, but there is not enough history for a trend. */
  | { readonly kind: 'behind' }
  /**
   * The members have records to read but have never committed. They may store offsets externally.
   */
  | { readonly kind: 'noCommits' }
  /** The group has no active consumers and no recent commits. */
  | { readonly kind: 'idle' }
  /**
   * The group has no offsets (like a Kafka Connect group), or none in a topic visible to the user.
   */
  | { readonly kind: 'noOffsets' }
  /**
   * `denied`: the user is not authorized to describe the group. `unknown`: a partition leader or
   * the coordinator did not respond.
   */
  | { readonly kind: 'denied' | 'unknown' }

export interface PartitionLag extends Lag {
  readonly topic: string
  readonly partition: number
  readonly age: TimeLag
  /** The stall time: how long the partition has had unread records without a commit. */
  readonly stillMs: number
  /** True if an open transaction blocks a read_committed consumer at this offset. */
  readonly isHeld: boolean
  /** The number of records that were deleted before the group consumed them. */
  readonly overtaken: number
}

/**
 * A partition with lag is considered stalled after this long without a commit. It exceeds the
 * default commit intervals of Kafka Connect (60 s) and Kafka Streams (30 s).
 */
const stalledAfterMs = 90_000
/** The shorter threshold that applies while an open transaction blocks the partition. */
const blockedAfterMs = 10_000
/**
 * A time lag up to this counts as caught up. Consumers commit every 5 s by default, so even one
 * that is caught up appears that far behind.
 */
const caughtUpWithinMs = 6000
/** Lag that changes by less than this fraction per minute is considered steady. */
const steadyFraction = 0.05

export function computeLagStatus(
  group: GroupWithOffsets,
  partitionLags: readonly PartitionLag[],
  trend: Trend | null,
): LagStatus {
  if (group.isDenied) return { kind: 'denied' }
  if (group.partitions === null) return { kind: 'unknown' }
  if (group.state.endsWith('Rebalance')) return { kind: 'rebalancing' }
  if (group.state === 'NotReady') return { kind: 'notReady' }
  const consumes = isConsumerGroup(group) || group.type === 'share' || group.type === 'streams'
  if (partitionLags.length === 0 || !consumes) return { kind: 'noOffsets' }
  // Consumers with manually assigned partitions commit without being members.
  if (!hasMembers(group) && (trend?.readPerSecond ?? 0) === 0) return { kind: 'idle' }
  const records = partitionLags.reduce((sum, each) => sum + each.overtaken, 0)
  if (records > 0) return { kind: 'overtaken', records }
  const stalled = findStall(partitionLags)
  if (stalled !== null) return stalled
  if (partitionLags.some(each => each.lagMax === null)) return { kind: 'unknown' }
  if (
    partitionLags.every(each => each.lag === null) &&
    partitionLags.some(each => each.lagMax !== 0)
  )
    return { kind: 'noCommits' }
  return computeTrendStatus(partitionLags.filter(isUnread), trend)
}

/**
 * True if the partition has unread records. A lag of 1 counts only if that record's age is known,
 * or if it belongs to an open transaction. Otherwise the offset may be a transaction marker, and
 * many clients commit just before the marker.
 */
const isUnread = ({ lag, age, isHeld }: PartitionLag): boolean =>
  age !== 'none' && (lag ?? 0) > (typeof age === 'number' || isHeld ? 0 : 1)

function findStall(partitionLags: readonly PartitionLag[]): LagStatus | null {
  const stalled = partitionLags
    .filter(
      each => isUnread(each) && each.stillMs >= (each.isHeld ? blockedAfterMs : stalledAfterMs),
    )
    .toSorted((a, b) => Number(a.isHeld) - Number(b.isHeld) || b.stillMs - a.stillMs)
  if (stalled[0] === undefined) return null
  const { topic, partition, stillMs: forMs, isHeld } = stalled[0]
  const kind = isHeld ? 'held' : 'stuck'
  return { kind, forMs, topic, partition, count: stalled.length, of: partitionLags.length }
}

function computeTrendStatus(unread: readonly PartitionLag[], trend: Trend | null): LagStatus {
  if (unread.length === 0) return { kind: 'keepsUp' }
  const ages = unread.flatMap(({ age }) => (typeof age === 'number' ? age : []))
  if (ages.length > 0 && ages.every(age => age <= caughtUpWithinMs)) return { kind: 'keepsUp' }
  if (trend === null) return { kind: 'behind' }
  const { lagMin, lagPerSecond, readPerSecond } = trend
  if (lagMin === null || lagPerSecond === null) return { kind: 'behind' }
  const lag = unread.reduce((sum, each) => sum + (each.lag ?? 0), 0)
  const isNearEnd = lagMin <= (readPerSecond * caughtUpWithinMs) / 1000
  if (isNearEnd && readPerSecond > 0) return { kind: 'keepsUp' }
  if (isNearEnd) return { kind: 'behind' }
  if (Math.abs(lagPerSecond) * 60 < lag * steadyFraction) return { kind: 'staysBehind' }
  if (lagPerSecond > 0) return { kind: 'fallsBehind' }
  return { kind: 'catchesUp', inMs: Math.round((lag / -lagPerSecond) * 1000) }
}

const ranks: Partial<Record<LagStatus['kind'], number>> = {
  overtaken: 0,
  stuck: 0,
  held: 0,
  notReady: 0,
  fallsBehind: 1,
  idle: 3,
  noOffsets: 4,
  denied: 5,
}

/** Ranks a status by urgency, most urgent first. */
export const urgencyRankOf = ({ kind }: LagStatus): number => ranks[kind] ?? 2
