/**
 * Types and helpers shared by the health rules. Rule names appear in JSON output and metric labels,
 * so they are stable: `cutOff` is an isolated node, `unanswered` an unresponsive one, `stuck` a
 * stalled group, `hanging` a hanging transaction, and `fragile` reduced redundancy.
 */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { overlap } from '../causes.ts'
import type { Condition, ConditionKind } from '../conditions.ts'
import { isAtMinIsr } from '../partition-health.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { StoryEvent } from '../story.ts'
import { openOf, partitionsWhere, type Situation } from '../view.ts'
import { capital, nodes, partitionsThat } from '../words.ts'

export type Rule =
  | 'cutOff'
  | 'recordsLost'
  | 'noQuorum'
  | 'diskHung'
  | 'offline'
  | 'writesRefused'
  | 'corrupt'
  | 'quarantined'
  | 'unanswered'
  | 'diskFull'
  | 'hanging'
  | 'stuck'
  | 'soonFull'
  | 'slowDisk'
  | 'retention'
  | 'fragile'
  | 'warning'

export interface Finding {
  readonly rule: Rule
  readonly severity: 'warn' | 'bad'
  /** Two or three words for the console's status bar. */
  readonly label: string
  readonly sentence: string
  /** The affected partitions, for the rules about availability and replication. */
  readonly topics?: readonly TopicPartitions[]
  /** The events that show the problem. Their causes explain it. */
  readonly symptoms: readonly StoryEvent[]
  /** The fallback explanation, used if no event gives a cause. */
  readonly why?: string | null
  /** Further impact on clients, or what is at risk. */
  readonly note?: string | null
  readonly remedies: readonly Remedy[]
}

export type HealthRule = (situation: Situation, remedies: Remedies) => Finding | null

export const eventsOf = (conditions: readonly Condition[]): StoryEvent[] =>
  conditions.map(({ event }) => event)

export const ofNodes = (
  { story }: Situation,
  kind: ConditionKind,
  ids: readonly NodeId[],
): StoryEvent[] => eventsOf(openOf(story, kind).filter(({ node }) => ids.includes(node)))

export const ofPartitions = (
  { story }: Situation,
  kind: ConditionKind,
  topics: readonly TopicPartitions[],
): StoryEvent[] => eventsOf(openOf(story, kind)).filter(({ about }) => overlap(about, { topics }))

export const are = (ids: readonly NodeId[], one: string, many: string): string =>
  `${capital(nodes(ids))} ${ids.length === 1 ? one : many}`

export const missing = ({ away }: Situation): string | null =>
  away.length === 0 ? null : `${are(away, 'is', 'are')} down or unreachable.`

export const underReplicatedText = ({ short }: Situation): string | null =>
  short.length === 0 ? null : `${partitionsThat(short, 'is', 'are')} under-replicated.`

/** Describes the impact of one more node failure. Null if there is none, or it is unknown. */
export function riskOf({ view, voters, away, lacksQuorum }: Situation): string | null {
  if (lacksQuorum) return null
  const left = voters.filter(id => !away.includes(id)).length
  if (voters.length > 0 && (left - 1) * 2 <= voters.length)
    return `If ${away.length === 0 ? 'a' : 'one more'} voter fails, the quorum is lost.`
  const tight = view && partitionsWhere(view, (each, { minInSync }) => isAtMinIsr(each, minInSync))
  return tight === null || tight.length === 0
    ? null
    : `${partitionsThat(tight, 'is', 'are')} at the minimum ISR size and cannot lose another replica.`
}

/** Names the replicated partitions that the failure of a single rack would take offline. */
export function rackRiskOf({ view }: Situation): string | null {
  const racks = new Map(view?.nodes.flatMap(({ id, rack }) => (rack === null ? [] : [[id, rack]])))
  if (view === null || new Set(racks.values()).size < 2) return null
  const confined = partitionsWhere(view, ({ replicas }) => {
    const used = new Set(replicas.map(id => racks.get(id)))
    return replicas.length > 1 && used.size === 1 && !used.has(undefined)
  })
  return confined.length === 0
    ? null
    : `${partitionsThat(confined, 'has', 'have')} all replicas in one rack.`
}
