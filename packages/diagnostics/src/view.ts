/** The cluster state behind a verdict, derived from a live snapshot or from events alone. */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import type { Condition, ConditionKind } from './conditions.ts'
import type {
  HealthSnapshot,
  NodeSnapshot,
  PartitionSnapshot,
  TopicSnapshot,
} from './health-snapshot.ts'
import { isOffline, isUnderMinIsr, isUnderReplicated } from './partition-health.ts'
import { rangesOf } from '@trimaran/journal/partition-ranges'
import type { Story } from './story.ts'
import { ascending, isInternal } from './words.ts'

/** The input of each health rule. */
export interface Situation {
  readonly story: Story
  /** Null if only events are available. */
  readonly view: HealthSnapshot | null
  readonly nowMs: number
  readonly voters: readonly NodeId[]
  readonly lacksQuorum: boolean
  /** The nodes that the cluster considers down. */
  readonly away: readonly NodeId[]
  readonly offline: readonly TopicPartitions[]
  readonly refusing: readonly TopicPartitions[]
  /**
   * The under-replicated partitions. `outOfSyncNodes` lists the nodes of their out-of-sync
   * replicas.
   */
  readonly short: readonly TopicPartitions[]
  readonly behind: readonly NodeId[]
}

export const openOf = ({ conditions }: Story, kind: ConditionKind): Condition[] =>
  conditions.open.filter(each => each.kind === kind)

export const partitionsWhere = (
  { topics }: HealthSnapshot,
  test: (partition: PartitionSnapshot, topic: TopicSnapshot) => boolean,
): TopicPartitions[] =>
  topics.flatMap(topic => {
    const numbers = topic.partitions.filter(each => test(each, topic)).map(each => each.partition)
    return numbers.length === 0 ? [] : [{ name: topic.name, partitions: rangesOf(numbers) }]
  })

/** Nodes of all releases put this prefix before the reason when they reject a link. */
const rejectionPattern = /(?:^|; )refused: (.+)/s

/**
 * Returns the error with which a running node failed to link to one that is considered down. Only a
 * live process rejects a link, so this overrides whatever the journal says about its last exit.
 */
export function linkRejectionOf({ view, away }: Situation, node: NodeId) {
  for (const { id, unreachable = [] } of view?.nodes ?? []) {
    if (away.includes(id)) continue
    const error = unreachable.find(({ nodeId }) => nodeId === node)?.reason ?? ''
    const [, reason] = rejectionPattern.exec(error) ?? []
    if (reason !== undefined) return { reportedBy: id, reason }
  }
  return null
}

export function situationOfView(story: Story, view: HealthSnapshot): Situation {
  const { voters = [], hasLeader = true, missing = [] } = view.quorum ?? {}
  const missed = new Set(openOf(story, 'away').map(({ node }) => node))
  const isGone = ({ id, answers }: NodeSnapshot): boolean =>
    answers !== true && (missed.has(id) || missing.includes(id))
  const goneVoters = view.nodes.filter(each => voters.includes(each.id) && isGone(each))
  // A leader that has lost its majority takes a few seconds to notice.
  const lacksQuorum = !hasLeader || (voters.length > 0 && goneVoters.length * 2 >= voters.length)
  // While there is a controller, its fencing decides which brokers are down, regardless of which
  // ones this client can reach.
  const away = view.nodes
    .filter(
      each =>
        each.isFenced || (each.answers === null ? isGone(each) : lacksQuorum && !each.answers),
    )
    .map(({ id }) => id)
  const full = new Set(view.nodes.filter(each => each.hasFullDisk).map(({ id }) => id))
  const lacking = ({ replicas, isr }: PartitionSnapshot): NodeId[] =>
    replicas.filter(id => !isr.includes(id))
  // The new replicas of a reassignment are expected to be out of sync.
  const moving = story.conditions.partitionsIn(openOf(story, 'moving'))
  const moved = new Map(moving.map(({ name, partitions = [] }) => [name, partitions]))
  const behind = new Set<NodeId>()
  const short = partitionsWhere(view, (each, { name }) => {
    if (!isUnderReplicated(each)) return false
    const isMoving = moved
      .get(name)
      ?.some(([from, to]) => from <= each.partition && each.partition <= to)
    const ids = isMoving === true ? lacking(each).filter(id => away.includes(id)) : lacking(each)
    for (const id of ids) behind.add(id)
    return ids.length > 0
  })
  return {
    story,
    view,
    nowMs: view.nowMs,
    voters,
    lacksQuorum,
    away,
    offline: partitionsWhere(view, each => isOffline(each, away)),
    refusing: partitionsWhere(
      view,
      (each, { name, minInSync }) =>
        isUnderMinIsr(each, minInSync) ||
        (each.leader >= 0 && !isInternal(name) && each.isr.some(id => full.has(id))),
    ),
    short,
    behind: ascending(behind),
  }
}

export function situationOfEvents(story: Story, nowMs: number): Situation {
  const partitionsIn = (kind: ConditionKind): TopicPartitions[] =>
    story.conditions.partitionsIn(openOf(story, kind))
  const away = ascending(openOf(story, 'away').map(({ node }) => node))
  const latest = story.events.findLast(
    each => each.kind === 'quorum.voters' || each.kind === 'quorum.lost',
  )
  const voters = latest?.facts.voters ?? []
  const left = voters.filter(id => !away.includes(id))
  const leaderless = new Set(openOf(story, 'noQuorum').map(({ node }) => node))
  return {
    story,
    view: null,
    nowMs,
    voters,
    lacksQuorum:
      voters.length > 0 && left.filter(id => !leaderless.has(id)).length * 2 <= voters.length,
    away,
    offline: partitionsIn('offline'),
    refusing: partitionsIn('refused'),
    short: partitionsIn('outOfSync'),
    behind: ascending(openOf(story, 'outOfSync').map(({ node }) => node)),
  }
}
