/**
 * One hour of consumer lag history per group and topic. All users share it, so callers pass only
 * the topics that the requesting user may see, and get the sum over those topics.
 */
import type { GroupPartition, GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import { consumerLag, totalLag } from '@trimaran/protocol/consumer-lag'

interface Point {
  readonly atMs: number
  /** Null if the leader of a partition did not respond. */
  readonly lag: number | null
  /** The sum of the committed offsets. */
  readonly committed: number
}

interface Series {
  points: Point[]
  /** The last known start offset of each partition without a committed offset. */
  readonly starts: Map<number, number>
  /** For each partition with unread records, its committed offset and when that was first seen. */
  stalls: ReadonlyMap<number, { readonly offset: number | null; readonly sinceMs: number }>
  /** When the offsets last advanced while the group had no members, oldest first. */
  memberlessCommitsMs: readonly number[]
  /** When the group was first seen without members; null while it has some. */
  emptySinceMs: number | null
}

export interface Trend {
  readonly readPerSecond: number
  /** Null, like `lagMin`, if the lag was unknown throughout one half of the window. */
  readonly lagPerSecond: number | null
  /**
   * The minimum lag in the newer half of the window. Commits are periodic, so this approximates the
   * lag just after one.
   */
  readonly lagMin: number | null
}

export const historyMs = 3_600_000
const pointIntervalMs = 2000
const pointsPerSeriesMax = 120
/**
 * Memory limits. A point takes about 60 bytes and a series about 500, so the points use at most 12
 * MB and the series 15 MB.
 */
export const defaultLimits = { pointsMax: 200_000, seriesMax: 30_000 }
/** A trend needs several points, so a lower `pointsMax` leaves each series this many. */
const pointsPerSeriesMin = Math.floor(defaultLimits.pointsMax / defaultLimits.seriesMax)
const trendWindowMs = 60_000
const trendWindowMinMs = 10_000
/**
 * Consumers with manually assigned partitions commit without being members, but so does an offset
 * reset. Only this many commits within the window count as consumption. The window covers commits
 * that are a minute apart, with room for delays.
 */
const memberlessCommitsMin = 3
const memberlessWindowMs = 5 * 60_000

export const hasMembers = ({ members, state }: GroupWithOffsets): boolean =>
  members === null ? state !== 'Empty' : members.length > 0

const toHistoryKey = (groupId: string, topic: string): string => `${topic} ${groupId}`

export class LagHistory {
  /** Ordered by last update, least recent first. */
  readonly #series = new Map<string, Series>()
  readonly #limits: typeof defaultLimits

  constructor(limits = defaultLimits) {
    this.#limits = limits
  }

  get pointCount(): number {
    return [...this.#series.values()].reduce((sum, { points }) => sum + points.length, 0)
  }

  record(groups: readonly GroupWithOffsets[], atMs: number): void {
    const { pointsMax, seriesMax } = this.#limits
    const entries = groups.flatMap(group =>
      Array.from(
        Map.groupBy(group.partitions ?? [], each => each.topic),
        ([topic, topicPartitions]) =>
          [toHistoryKey(group.groupId, topic), topicPartitions, group] as const,
      ),
    )
    const count = Math.min(seriesMax, Math.max(entries.length, this.#series.size))
    const pointsPerSeries = Math.min(
      pointsPerSeriesMax,
      Math.max(pointsPerSeriesMin, Math.floor(pointsMax / count)),
    )
    for (const [key, topicPartitions, group] of entries.slice(0, seriesMax)) {
      const series = this.#series.get(key) ?? {
        points: [],
        starts: new Map(),
        stalls: new Map(),
        memberlessCommitsMs: [],
        emptySinceMs: null,
      }
      const committedBefore = series.points.at(-1)?.committed ?? Infinity
      if (!appendPoint(series, topicPartitions, atMs)) continue
      discountEmptyTime(series, group, atMs)
      if (hasMembers(group)) series.memberlessCommitsMs = []
      else if ((series.points.at(-1)?.committed ?? 0) > committedBefore)
        series.memberlessCommitsMs = [...series.memberlessCommitsMs, atMs].slice(
          -memberlessCommitsMin,
        )
      this.#series.delete(key)
      this.#series.set(key, series)
    }
    for (const [key, series] of this.#series) {
      const isOld = (series.points.at(-1)?.atMs ?? 0) < atMs - historyMs
      if (isOld || this.#series.size > seriesMax) this.#series.delete(key)
      else while (series.points.length > pointsPerSeries) downsample(series.points)
    }
  }

  /** True if the group keeps committing offsets in one of the topics without having members. */
  consumesWithoutMembers(groupId: string, topics: readonly string[], nowMs: number): boolean {
    return topics.some(topic => {
      const commitsMs = this.#series.get(toHistoryKey(groupId, topic))?.memberlessCommitsMs
      return (commitsMs?.at(-memberlessCommitsMin) ?? -Infinity) >= nowMs - memberlessWindowMs
    })
  }

  /** Returns how long the partition has had unread records without a new commit. */
  stalledMs(groupId: string, groupPartition: GroupPartition, nowMs: number): number {
    const stalls = this.#series
      .get(toHistoryKey(groupId, groupPartition.topic))
      ?.stalls.get(groupPartition.partition)
    return stalls?.offset === groupPartition.offset ? Math.max(0, nowMs - stalls.sinceMs) : 0
  }

  /**
   * Returns the lag at evenly spaced times up to now, limited by `spanMs` and the available
   * history.
   */
  curve(groupId: string, topics: readonly string[], nowMs: number, spanMs: number, steps: number) {
    const all = topics.flatMap(topic => this.#series.get(toHistoryKey(groupId, topic)) ?? [])
    let [firstMs, pointCount] = [nowMs, 0]
    for (const { points } of all) {
      firstMs = Math.min(firstMs, points[0]?.atMs ?? nowMs)
      pointCount = Math.max(pointCount, points.length)
    }
    const fromMs = Math.max(nowMs - spanMs, firstMs)
    // More steps would add no detail, and the group list computes a curve for every row.
    const count = Math.min(steps, 2 * pointCount)
    const points = []
    for (let left = count - 1; left >= 0; left--)
      points.push(
        interpolateTotals(all, nowMs - ((nowMs - fromMs) * left) / Math.max(1, count - 1)),
      )
    return { fromMs, toMs: nowMs, points }
  }

  /** Returns null until there is enough history. */
  trend(groupId: string, topics: readonly string[], nowMs: number): Trend | null {
    const { fromMs, points } = this.curve(groupId, topics, nowMs, trendWindowMs, 30)
    if (nowMs - fromMs < trendWindowMinMs) return null
    const seconds = (nowMs - fromMs) / 1000
    const half = points.length / 2
    let [olderLagMin, newerLagMin] = [Infinity, Infinity]
    for (const [at, { lag }] of points.entries()) {
      if (lag === null) continue
      if (at < half) olderLagMin = Math.min(olderLagMin, lag)
      else newerLagMin = Math.min(newerLagMin, lag)
    }
    const read = (points.at(-1)?.committed ?? 0) - (points[0]?.committed ?? 0)
    const readPerSecond = Math.max(0, read) / seconds
    if (olderLagMin === Infinity || newerLagMin === Infinity)
      return { readPerSecond, lagPerSecond: null, lagMin: null }
    return {
      readPerSecond,
      lagPerSecond: (newerLagMin - olderLagMin) / ((seconds * half) / (points.length - 1)),
      lagMin: newerLagMin,
    }
  }
}

/**
 * Appends a point. Returns false instead if `atMs` is before the last point. The committed offsets
 * come from the coordinator, so they are recorded even while the lag is unknown.
 */
function appendPoint(
  series: Series,
  groupPartitions: readonly GroupPartition[],
  atMs: number,
): boolean {
  const { points, stalls, starts } = series
  const lag = totalLag(groupPartitions.map(consumerLag)).lagMax
  if (atMs < (points.at(-1)?.atMs ?? 0)) return false
  if (lag !== null) {
    series.stalls = new Map(
      groupPartitions
        .filter(groupPartition => consumerLag(groupPartition).unread !== 0)
        .map(({ partition, offset }) => {
          const before = stalls.get(partition)
          return [partition, before?.offset === offset ? before : { offset, sinceMs: atMs }]
        }),
    )
  }
  let committed = 0
  for (const { partition, offset, start } of groupPartitions) {
    if (offset !== null) starts.delete(partition)
    else if (start !== null) starts.set(partition, start)
    committed += offset ?? starts.get(partition) ?? 0
  }
  const [before, last] = [points.at(-2), points.at(-1)]
  if (before !== undefined && last !== undefined) {
    // Replace the last point if it adds no information, or is too close to the one before it.
    const isFlat = [before, last].every(each => each.lag === lag && each.committed === committed)
    if (isFlat || last.atMs - before.atMs < pointIntervalMs) points.pop()
  }
  points.push({ atMs, lag, committed })
  while ((points[1]?.atMs ?? atMs) < atMs - historyMs) points.shift()
  return true
}

/**
 * When members return, removes their absence from the stall times. The earlier time still counts,
 * so that a consumer which keeps crashing on one record is reported as stalled.
 */
function discountEmptyTime(series: Series, group: GroupWithOffsets, atMs: number): void {
  const { emptySinceMs, stalls } = series
  series.emptySinceMs = hasMembers(group) ? null : (emptySinceMs ?? atMs)
  if (emptySinceMs === null || !hasMembers(group)) return
  series.stalls = new Map(
    stalls
      .entries()
      .map(([partition, { offset, sinceMs }]) => [
        partition,
        { offset, sinceMs: atMs - Math.max(0, emptySinceMs - sinceMs) },
      ]),
  )
}

/**
 * Drops the point whose neighbors are closest relative to its age, so that recent history keeps a
 * higher resolution.
 */
function downsample(points: Point[]): void {
  const timeAt = (at: number): number => points[at]?.atMs ?? 0
  const gapAt = (at: number): number =>
    (timeAt(at + 1) - timeAt(at - 1)) / (timeAt(points.length - 1) - timeAt(at) + trendWindowMs)
  let densestIndex = 1
  for (let at = 2; at < points.length - 1; at++)
    if (gapAt(at) < gapAt(densestIndex)) densestIndex = at
  points.splice(densestIndex, 1)
}

function interpolateTotals(all: readonly Series[], atMs: number): Omit<Point, 'atMs'> {
  let lag: number | null = 0
  let committed = 0
  for (const { points } of all) {
    let at = points.length - 1
    while (at > 0 && (points[at] as Point).atMs > atMs) at--
    const from = points[at] as Point
    const to = points[at + 1] ?? from
    const fraction = to.atMs > from.atMs ? Math.max(0, atMs - from.atMs) / (to.atMs - from.atMs) : 0
    if (lag === null || from.lag === null) lag = null
    else lag += from.lag + ((to.lag ?? from.lag) - from.lag) * fraction
    committed += from.committed + (to.committed - from.committed) * fraction
  }
  return { lag: lag === null ? null : Math.round(lag), committed }
}
