/** Builds the rows of the console's consumer group list, with each group's lag and its trend. */
import { nodeTimeoutMs } from '@trimaran/admin/query-all-nodes'
import type { GroupPartition, GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import type { ClusterClient } from '@trimaran/client'
import { lagStatusLabels, tableFilter } from '@trimaran/common/table-filter'
import { consumerLag, type Lag, totalLag } from '@trimaran/protocol/consumer-lag'
import type { Page } from '../input.ts'
import type { RequestContext } from '../route.ts'
import { hasMembers } from './lag-history.ts'
import { computeLagStatus, urgencyRankOf, type LagStatus, type PartitionLag } from './lag-status.ts'
import type { TimeLag, UnreadPartition } from './time-lag.ts'
import { startGroupMonitor, type GroupMonitor, type GroupSnapshot } from './group-monitor.ts'

export interface GroupRow extends Lag {
  readonly id: string
  /** `classic`, `consumer`, `share` or `streams`. */
  readonly type: string
  readonly protocolType: string
  readonly state: string
  readonly coordinator: number
  /** The number of members; null if the coordinator does not report them. */
  readonly members: number | null
  /** The first few topics by name; `topicCount` is the total. */
  readonly topics: readonly string[]
  readonly topicCount: number
  /** The number of partitions in the group's topics; `owned` counts those assigned to a member. */
  readonly partitions: number
  readonly owned: number
  /** The time lag: the age of the oldest unread record, or null if it is unknown. */
  readonly behindMs: number | null
  /** True if the user lacks READ on a topic. The time lag comes from a record, so it needs READ. */
  readonly isAgeDenied: boolean
  /** The stall time: the longest that any partition has had unread records without a commit. */
  readonly stillMs: number
  readonly readPerSecond: number | null
  readonly outlook: LagStatus
  /** The lag over up to the last 15 minutes, evenly spaced. Null where it was unknown. */
  readonly curve: readonly (number | null)[]
}

export interface GroupQuery {
  /** Only groups whose ID, topics, status or type match these words. */
  readonly search?: string | undefined
  /** Only groups that consume this topic, with the lag limited to it. */
  readonly topic?: string | undefined
  readonly order?: 'worst' | 'name' | 'lag'
  readonly offset?: number
  readonly limit?: number
}

export interface GroupList extends Page<GroupRow> {
  readonly atMs: number
  /**
   * Unresponsive nodes. The groups that they coordinate and the lag on partitions that they lead
   * are missing.
   */
  readonly silent: readonly number[]
  /** The coordinators that are still loading their groups. */
  readonly loading: readonly number[]
}

const topicsShownMax = 5
const curveMs = 15 * 60_000
const curveSteps = 30
/**
 * The list fetches the first unread record of at most this many partitions per group, preferring
 * the longest stalled and the most lagging.
 */
const agesPerRowMax = 3

/** Lists the groups visible to the user; by default the 100 most urgent. */
export const listGroups = (context: RequestContext, query: GroupQuery = {}): Promise<GroupList> =>
  listGroupRows(context.client, context.shared(startGroupMonitor), query)

/**
 * Builds one page of the group list. Trends and `stillMs` come from the monitor's lag history, so
 * they are available only once it has several samples.
 */
async function listGroupRows(
  client: ClusterClient,
  monitor: GroupMonitor,
  { search = '', topic, order = 'worst', offset = 0, limit = 100 }: GroupQuery = {},
): Promise<GroupList> {
  const startedMs = performance.now()
  const snapshot = await monitor.snapshotAll(client, topic)
  const lagView = new GroupLagView(client, monitor, snapshot)
  const matches = tableFilter(search)
  const groups = snapshot.groups
    .filter(({ partitions }) => topic === undefined || (partitions ?? []).length > 0)
    .map(group => ({ group, row: lagView.summarize(group) }))
    .filter(
      ({ group, row }) =>
        search === '' ||
        matches(
          // A list that is limited to one topic has no Topics column.
          [group.groupId, ...(topic === undefined ? topicsOf(group) : [])],
          [lagStatusLabels[row.outlook.kind], ...typeLabelsOf(group)],
        ),
    )
  const page = groups
    .toSorted((a, b) => orders[order](a.row, b.row))
    .slice(offset, offset + limit)
    .map(({ group }) => group)
  // Skip the time lag if this request has already waited for an unresponsive node. A later request
  // fetches it.
  if (snapshot.round.unresponsive.length === 0 || performance.now() - startedMs < nodeTimeoutMs)
    await lagView.fetchTimeLags(page, agesPerRowMax)
  const rows = page.map(group => ({
    ...lagView.buildRow(group),
    curve: lagView.buildLagCurve(group, curveMs, curveSteps).lags,
  }))
  const { atMs, loading, round } = snapshot
  return {
    rows: rows.toSorted(orders[order]),
    total: groups.length,
    offset,
    atMs,
    silent: round.unresponsive,
    loading,
  }
}

/** Most classic groups have the protocol type `consumer`, which the list does not show. */
const typeLabelsOf = ({ type, protocolType }: GroupWithOffsets): string[] =>
  protocolType === 'consumer' ? [type] : [type, protocolType]

/** Returns the group with only its partitions of `topic`, or an empty list if it has none. */
export function restrictToTopic(group: GroupWithOffsets, topic: string): GroupWithOffsets[] {
  const partitions = group.partitions?.filter(each => each.topic === topic) ?? []
  return partitions.length === 0 ? [] : [{ ...group, partitions }]
}

type Summary = Pick<GroupRow, 'id' | 'lagMax' | 'outlook'>
type Order = (a: Summary, b: Summary) => number
const byName: Order = (a, b) => (a.id < b.id ? -1 : 1)
const byLag: Order = (a, b) => (b.lagMax ?? -1) - (a.lagMax ?? -1) || byName(a, b)
const orders = {
  name: byName,
  lag: byLag,
  worst: (a, b) => urgencyRankOf(a.outlook) - urgencyRankOf(b.outlook) || byLag(a, b),
} satisfies Record<string, Order>

export const topicsOf = ({ partitions }: GroupWithOffsets): string[] => [
  ...new Set(partitions?.map(each => each.topic)),
]

const unreadCountOf = (groupPartition: GroupPartition): number =>
  consumerLag(groupPartition).unread ?? 0

/** A group without partitions has a null lag, which differs from a lag of 0. */
const groupLag = (lags: readonly Lag[]): Lag =>
  lags.length === 0 ? { lag: null, lagMax: null, unread: null } : totalLag(lags)

/**
 * Combines one snapshot of the groups with the shared lag history and the time lags fetched for
 * this user.
 */
export class GroupLagView {
  readonly #monitor: GroupMonitor
  readonly #ages: ReturnType<GroupMonitor['getTimeLagCache']>
  readonly #snapshot: GroupSnapshot
  readonly #partitionCounts: ReadonlyMap<string | null, number>

  constructor(client: ClusterClient, monitor: GroupMonitor, snapshot: GroupSnapshot) {
    this.#monitor = monitor
    this.#ages = monitor.getTimeLagCache(client)
    this.#snapshot = snapshot
    this.#partitionCounts = new Map(
      snapshot.topics.map(each => [each.name, each.partitions.length]),
    )
  }

  async fetchTimeLags(groups: readonly GroupWithOffsets[], perGroupMax: number): Promise<void> {
    const { atMs, round } = this.#snapshot
    const { history } = this.#monitor
    const groupPartitions = groups.flatMap(({ groupId, partitions }): UnreadPartition[] => {
      const stillMs = (groupPartition: GroupPartition): number =>
        history.stalledMs(groupId, groupPartition, atMs)
      return (partitions ?? [])
        .filter(
          groupPartition => groupPartition.offset !== null && unreadCountOf(groupPartition) > 0,
        )
        .toSorted((a, b) => stillMs(b) - stillMs(a) || unreadCountOf(b) - unreadCountOf(a))
        .slice(0, perGroupMax)
        .map(groupPartition => ({ ...groupPartition, groupId }))
    })
    await this.#ages.lookUp(round, groupPartitions, atMs)
  }

  computePartitionLag(groupId: string, groupPartition: GroupPartition): PartitionLag {
    const { atMs } = this.#snapshot
    const { topic, partition, offset, start, stable, end } = groupPartition
    const { lag, lagMax, unread } = consumerLag(groupPartition)
    const removed = offset === null ? 0 : (start ?? 0) - offset
    const age: TimeLag =
      lag === null
        ? 'unknown'
        : unread === 0
          ? 'none'
          : this.#ages.ageOf(groupId, groupPartition, atMs)
    return {
      topic,
      partition,
      lag,
      lagMax,
      unread,
      age,
      stillMs: this.#monitor.history.stalledMs(groupId, groupPartition, atMs),
      // `isHeld` (blocked by an open transaction) and `overtaken` (deleted before consumption) both
      // tolerate one offset, because many clients commit just before a transaction marker.
      isHeld: stable !== null && stable < (end ?? 0) && (offset ?? 0) >= stable - 1,
      overtaken: removed > 1 ? removed : 0,
    }
  }

  buildLagCurve(group: GroupWithOffsets, spanMs: number, steps: number) {
    const { history } = this.#monitor
    const curve = history.curve(group.groupId, topicsOf(group), this.#snapshot.atMs, spanMs, steps)
    return { fromMs: curve.fromMs, toMs: curve.toMs, lags: curve.points.map(each => each.lag) }
  }

  /**
   * Computes the trend and status. Topics that the members no longer consume are ignored, since
   * their offsets remain for days.
   */
  #computeTrend(group: GroupWithOffsets, groupPartitions: readonly PartitionLag[]) {
    const owned = new Set(
      group.partitions?.flatMap(each => (each.member === null ? [] : each.topic)),
    )
    const consumesOnlyOtherTopics =
      owned.size === 0 && group.members?.some(each => each.assignment.length > 0) === true
    const topics = owned.size > 0 ? [...owned] : topicsOf(group)
    const consumed =
      owned.size > 0 ? groupPartitions.filter(each => owned.has(each.topic)) : groupPartitions
    const { history } = this.#monitor
    const { atMs } = this.#snapshot
    const measured = history.trend(group.groupId, topics, atMs)
    const isConsuming =
      hasMembers(group) || history.consumesWithoutMembers(group.groupId, topics, atMs)
    const trend = isConsuming ? measured : measured && { ...measured, readPerSecond: 0 }
    const isIdle = consumesOnlyOtherTopics && groupPartitions.length > 0
    return {
      trend,
      outlook: isIdle ? ({ kind: 'idle' } as const) : computeLagStatus(group, consumed, trend),
    }
  }

  /**
   * Computes only the fields needed for sorting, since the list does this for every group. The
   * status needs the group's trend, so it is computed only if the order or a filter reads it.
   */
  summarize(group: GroupWithOffsets): Summary {
    const partitions = group.partitions ?? []
    const computeOutlook = (): LagStatus => {
      const lags = partitions.map(each => this.computePartitionLag(group.groupId, each))
      return this.#computeTrend(group, lags).outlook
    }
    let outlook: LagStatus | undefined
    return {
      id: group.groupId,
      lagMax: groupLag(partitions.map(consumerLag)).lagMax,
      get outlook() {
        return (outlook ??= computeOutlook())
      },
    }
  }

  buildRow(group: GroupWithOffsets): Omit<GroupRow, 'curve'> {
    const { groupId: id, type, protocolType, state, partitions } = group
    const topics = topicsOf(group)
    const groupPartitions = (partitions ?? []).map(groupPartition =>
      this.computePartitionLag(id, groupPartition),
    )
    const { trend, outlook } = this.#computeTrend(group, groupPartitions)
    // The oldest unread record may be in a partition whose leader does not respond.
    const ages = groupPartitions.some(({ lagMax }) => lagMax === null)
      ? []
      : groupPartitions.flatMap(({ age }) => (typeof age === 'number' ? age : []))
    const isAtEnd = groupPartitions.length > 0 && groupPartitions.every(({ age }) => age === 'none')
    return {
      id,
      type,
      protocolType,
      state,
      coordinator: group.coordinatorId,
      members: group.isDenied ? null : (group.members?.length ?? null),
      topics: topics.slice(0, topicsShownMax),
      topicCount: topics.length,
      partitions: topics.reduce((sum, each) => sum + (this.#partitionCounts.get(each) ?? 0), 0),
      owned: partitions?.filter(each => each.member !== null).length ?? 0,
      ...groupLag(groupPartitions),
      behindMs: ages.length > 0 ? Math.max(...ages) : isAtEnd ? 0 : null,
      isAgeDenied: groupPartitions.some(({ age }) => age === 'denied'),
      stillMs: groupPartitions.reduce((longest, each) => Math.max(longest, each.stillMs), 0),
      readPerSecond: trend?.readPerSecond ?? null,
      outlook,
    }
  }
}
