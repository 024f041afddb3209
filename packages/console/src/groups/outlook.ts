import type { SurveyedGroup } from '@trimaran/admin/group-survey'
import { isOfConsumers } from '@trimaran/admin/group-members'
import type { Lag } from '@trimaran/common'
import type { Trend } from './lag-history.ts'
import type { Age } from './unread-ages.ts'

/** Where a group is heading. The page and the verdict make the words. */
export type Outlook =
  /** Retention or DeleteRecords has removed so many records before the group has read them. */
  | { readonly kind: 'overtaken'; readonly records: number }
  /** It has members and unread records, and commits nothing; `held` if it stands at an open transaction. */
  | {
      readonly kind: 'stuck' | 'held'
      readonly forMs: number
      readonly topic: string
      readonly partition: number
      /** The number of partitions that stand still, and of all. */
      readonly count: number
      readonly of: number
    }
  | { readonly kind: 'catchesUp'; readonly inMs: number }
  | { readonly kind: 'fallsBehind' | 'staysBehind' | 'keepsUp' | 'rebalancing' }
  /** It is behind, and has not been watched long enough for a trend. */
  | { readonly kind: 'behind' }
  /** Its members have records to read, and have never committed. They may keep their offsets elsewhere. */
  | { readonly kind: 'noCommits' }
  /** Nobody reads or commits. */
  | { readonly kind: 'idle' }
  /** It has no offsets, as a group of Kafka Connect, or none in a topic that the user may describe. */
  | { readonly kind: 'noOffsets' }
  /** The user may not describe it; or a leader or its coordinator gives no answer. */
  | { readonly kind: 'denied' | 'unknown' }

export interface Standing extends Lag {
  readonly topic: string
  readonly partition: number
  readonly age: Age
  readonly stillMs: number
  /** The next record of a read_committed consumer lies behind an open transaction. */
  readonly isHeld: boolean
  readonly overtaken: number
}

/** Kafka Connect commits once a minute by default, and Streams every 30 s. */
export const stuckAfterMs = 90_000
const heldAfterMs = 10_000
/** Consumers commit every 5 s by default, so one that is at the end seems that far behind. */
const keepsUpMs = 6000
/** A lag that changes by less than this share in a minute stays as it is. */
const steadyShare = 0.05

export function outlookOf(
  group: SurveyedGroup,
  places: readonly Standing[],
  trend: Trend | null,
): Outlook {
  if (group.isDenied) return { kind: 'denied' }
  if (group.partitions === null) return { kind: 'unknown' }
  if (group.state.endsWith('Rebalance')) return { kind: 'rebalancing' }
  if (places.length === 0 || !(isOfConsumers(group) || group.type === 'share'))
    return { kind: 'noOffsets' }
  const hasMembers = group.members === null ? group.state !== 'Empty' : group.members.length > 0
  // Consumers that assign partitions to themselves commit without being members.
  if (!hasMembers && (trend?.readPerSecond ?? 0) === 0) return { kind: 'idle' }
  const records = places.reduce((sum, each) => sum + each.overtaken, 0)
  if (records > 0) return { kind: 'overtaken', records }
  const still = stillOf(places)
  if (still !== null) return still
  if (places.some(each => each.lagMax === null)) return { kind: 'unknown' }
  if (places.every(each => each.lag === null) && places.some(each => each.lagMax !== 0))
    return { kind: 'noCommits' }
  return courseOf(places.filter(isUnread), trend)
}

/** A transaction's marker takes an offset, and many clients commit just before it. */
const isUnread = ({ lag, age }: Standing): boolean =>
  age !== 'none' && (lag ?? 0) > (typeof age === 'number' ? 0 : 1)

function stillOf(places: readonly Standing[]): Outlook | null {
  const still = places
    .filter(each => isUnread(each) && each.stillMs >= (each.isHeld ? heldAfterMs : stuckAfterMs))
    .toSorted((a, b) => Number(a.isHeld) - Number(b.isHeld) || b.stillMs - a.stillMs)
  if (still[0] === undefined) return null
  const { topic, partition, stillMs: forMs, isHeld } = still[0]
  const kind = isHeld ? 'held' : 'stuck'
  return { kind, forMs, topic, partition, count: still.length, of: places.length }
}

function courseOf(unread: readonly Standing[], trend: Trend | null): Outlook {
  if (unread.length === 0) return { kind: 'keepsUp' }
  const ages = unread.flatMap(({ age }) => (typeof age === 'number' ? age : []))
  if (ages.length > 0 && ages.every(age => age <= keepsUpMs)) return { kind: 'keepsUp' }
  if (trend === null) return { kind: 'behind' }
  const { lagMin, lagPerSecond, readPerSecond } = trend
  const lag = unread.reduce((sum, each) => sum + (each.lag ?? 0), 0)
  const isNearEnd = lagMin <= (readPerSecond * keepsUpMs) / 1000
  if (isNearEnd && readPerSecond > 0) return { kind: 'keepsUp' }
  if (isNearEnd) return { kind: 'behind' }
  if (Math.abs(lagPerSecond) * 60 < lag * steadyShare) return { kind: 'staysBehind' }
  if (lagPerSecond > 0) return { kind: 'fallsBehind' }
  return { kind: 'catchesUp', inMs: Math.round((lag / -lagPerSecond) * 1000) }
}

const ranks: Partial<Record<Outlook['kind'], number>> = {
  overtaken: 0,
  stuck: 0,
  held: 0,
  fallsBehind: 1,
  idle: 3,
  noOffsets: 4,
  denied: 5,
}

/** Lower ranks need a person sooner. */
export const rankOf = ({ kind }: Outlook): number => ranks[kind] ?? 2
