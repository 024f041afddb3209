/** Builds the rows of the console's topic list: each topic's health, size, traffic and balance. */
import { describeCutover, describeMirror } from '@trimaran/diagnostics/mirror-summary'
import type { TopicMetadata } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import type { Points } from '../time-series.ts'
import type { Rates } from '../rates.ts'
import type { RequestContext } from '../route.ts'
import { loadAuthorizedView, type AuthorizedView } from '../authorized-view.ts'
import {
  derivePartitionHealth,
  healths,
  topicStateOf,
  type Health,
  type HealthLabel,
} from './states.ts'

/**
 * CMAK's metrics of how evenly a topic is distributed over the brokers, as fractions from 0 to 1.
 */
export interface Balance {
  /** The fraction of all brokers that host a replica. */
  readonly spread: number
  /**
   * The fraction of the topic's brokers with more replicas (or leaders) than an even distribution.
   */
  readonly skew: number
  readonly leaderSkew: number
  /** The fraction of partitions led by their preferred leader. */
  readonly preferred: number
  readonly underReplicated: number
}

/** A value is null if no node reports it, or the user is not authorized to see it. */
export interface TopicRow {
  readonly name: string
  readonly topicId: string
  readonly isInternal: boolean
  readonly state: HealthLabel & { readonly health: Health }
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly minInSyncReplicas: number | null
  /** The total size of all replicas. */
  readonly sizeBytes: number | null
  /** The size in tiered storage. Also null if the topic is not tiered. */
  readonly remoteBytes: number | null
  /** Null for a topic that `trimaran mirror` has not moved. */
  readonly mirror: {
    readonly isReadOnly: boolean
    readonly text: string
    /** Null unless a promotion or return is unfinished. */
    readonly cutover: { readonly isRunning: boolean; readonly text: string } | null
  } | null
  /**
   * The offsets between start and high watermark, which count compacted records and markers too.
   */
  readonly records: number | null
  readonly rates: Rates
  /** Records per second in the last 15 minutes. It is empty for a topic that has had no traffic. */
  readonly curve: Points
  readonly brokerIds: readonly NodeId[]
  readonly balance: Balance
}

/** A row without its expensive fields, which is enough to rank the topics by health. */
export type TopicSummary = Omit<TopicRow, 'curve' | 'brokerIds' | 'balance'>

/** The time range and resolution of the sparklines in the topic and node lists. */
export const sparklineSpanMs = 15 * 60_000
export const sparklinePointCount = 30

export const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  a.name < b.name ? -1 : Number(a.name > b.name)

/** An interrupted cutover rejects writes, like a partition that is under its min ISR. */
function rankOf({ state, mirror }: TopicSummary): number {
  const rank = healths.indexOf(state.health)
  return mirror?.cutover?.isRunning === false ? Math.min(rank, healths.indexOf('refusing')) : rank
}

export const byHealth = (a: TopicSummary, b: TopicSummary): number => rankOf(a) - rankOf(b)

export const worstFirst = (a: TopicSummary, b: TopicSummary): number =>
  byHealth(a, b) || Number(a.isInternal) - Number(b.isInternal) || byName(a, b)

/**
 * Returns the words of a topic's State column that a filter may match. The healthy state counts
 * only if the filter has all of it, or a name such as `sync` would list every healthy topic.
 */
export const stateLabelsOf = ({ state, mirror }: TopicRow, filter: string): (string | null)[] => [
  state.tone !== 'good' || filter.toLowerCase().includes(state.text.toLowerCase())
    ? state.text
    : null,
  mirror?.isReadOnly ? (mirror.cutover?.text ?? 'read-only mirror') : null,
]

/** Returns the topics that the user is authorized to describe, least healthy first. */
export async function topicRows(context: RequestContext): Promise<TopicRow[]> {
  const view = await loadAuthorizedView(context)
  return view.topics.map(topic => buildTopicRow(view, topic)).sort(worstFirst)
}

export function buildTopicRow(view: AuthorizedView, topic: TopicMetadata): TopicRow {
  const { partitions } = topic
  return {
    ...summarizeTopic(view, topic),
    curve: view.topicRateSeries(topic, sparklineSpanMs, sparklinePointCount).records,
    brokerIds: [...new Set(partitions.flatMap(each => each.replicaNodes))].sort((a, b) => a - b),
    balance: computeBalance(partitions, view.brokers.length),
  }
}

export function summarizeTopic(view: AuthorizedView, topic: TopicMetadata): TopicSummary {
  const stats = view.statsOf(topic)
  const { partitions } = topic
  const { downNodes } = view
  const cutover = stats.mirror?.cutover
  return {
    name: topic.name ?? '',
    topicId: topic.topicId,
    isInternal: topic.isInternal,
    state: topicStateOf(partitions.map(each => derivePartitionHealth(each, stats, downNodes))),
    partitionCount: partitions.length,
    // A partition temporarily has extra replicas during a reassignment.
    replicationFactor: partitions.reduce(
      (lowest, each) => Math.min(lowest, each.replicaNodes.length),
      partitions[0]?.replicaNodes.length ?? 0,
    ),
    minInSyncReplicas: stats.minInSyncReplicas,
    sizeBytes: stats.sizeBytes,
    remoteBytes: stats.remoteBytes,
    mirror: stats.mirror && {
      isReadOnly: stats.mirror.state !== 'promoted',
      text: describeMirror(stats.mirror),
      cutover: cutover ? { isRunning: cutover.isRunning, text: describeCutover(cutover) } : null,
    },
    records: stats.records,
    rates: stats.rates,
  }
}

export function computeBalance(
  partitions: TopicMetadata['partitions'],
  brokerCount: number,
): Balance {
  const replicas = partitions.flatMap(each => each.replicaNodes)
  const usedCount = new Set(replicas).size
  const fraction = (part: number, denominator: number): number =>
    denominator === 0 ? 0 : Math.min(1, part / denominator)
  const computeSkew = (ids: readonly NodeId[], total: number): number => {
    const overloaded = [...Map.groupBy(ids, id => id).values()].filter(
      same => same.length > Math.ceil(total / usedCount),
    )
    return fraction(overloaded.length, usedCount)
  }
  const fractionWhere = (predicate: (partition: (typeof partitions)[number]) => boolean): number =>
    fraction(partitions.filter(predicate).length, partitions.length)
  return {
    spread: fraction(usedCount, brokerCount),
    skew: computeSkew(replicas, replicas.length),
    leaderSkew: computeSkew(
      partitions.map(each => each.leaderId).filter(id => id >= 0),
      partitions.length,
    ),
    preferred: fractionWhere(each => each.leaderId === each.replicaNodes[0]),
    underReplicated: fractionWhere(each => each.isrNodes.length < each.replicaNodes.length),
  }
}
