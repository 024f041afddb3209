import { must } from '../assert.ts'
import { withBraces, pushHeader } from './prometheus-text.ts'

/**
 * A Prometheus gauge with one series per item, such as a partition or a consumer group. It is
 * computed on each scrape, because there may be tens of thousands of series.
 */
export interface PerItemGauge<T> {
  readonly name: string
  readonly help: string
  /** The name of Kafka's bean for the same value, if there is one. */
  readonly beanName?: string
  /** Returns undefined if the value is unknown on this broker. */
  readonly value: (item: T) => number | undefined
  /** False for values that cannot be summed, such as ids. */
  readonly isSummable?: false
}

/**
 * Maximum series per family in a scrape, which would otherwise reach 10 MB with ten thousand
 * partitions. Above the limit, items are summed per topic, or into one total if there are too many
 * topics.
 */
export const itemSeriesMax = 1_000

/** An aggregation level: items with the same key are summed into one series. */
export interface AggregationLevel<T> {
  readonly getKey: (item: T) => string
  /** Items with equal keys must get equal labels. */
  readonly formatLabels: (item: T) => string
}

/** `levels` go from the finest to the coarsest. */
export function formatPerItemGauges<T>(
  families: readonly PerItemGauge<T>[],
  items: readonly T[],
  labelsOf: (item: T) => string,
  levels: readonly AggregationLevel<T>[] = [],
): string {
  if (items.length === 0) return ''
  const lines: string[] = []
  const isSummed = items.length > itemSeriesMax
  const groups = isSummed
    ? aggregateItems(items, levels)
    : items.map(item => ({ labels: withBraces(labelsOf(item)), members: [item] }))
  for (const { name, help, value, isSummable } of families) {
    if (isSummed && isSummable === false) continue
    pushHeader(lines, name, 'gauge', help)
    for (const { labels, members } of groups) {
      let sum = 0
      // One unknown value makes the sum unknown, because a smaller sum would be wrong.
      for (const item of members) sum += value(item) ?? Number.NaN
      if (!Number.isNaN(sum)) lines.push(`${name}${labels} ${sum === Infinity ? '+Inf' : sum}`)
    }
  }
  return `${lines.join('\n')}\n`
}

interface Group<T> {
  /** The labels in braces; empty if there are none. */
  readonly labels: string
  readonly members: readonly T[]
}

/** Groups the items by the finest level that fits the series limit, or else into a single group. */
function aggregateItems<T>(
  items: readonly T[],
  levels: readonly AggregationLevel<T>[],
): readonly Group<T>[] {
  for (const { getKey, formatLabels } of levels) {
    const groups = Map.groupBy(items, getKey)
    if (groups.size > itemSeriesMax) continue
    return [...groups.values()].map(members => ({
      labels: withBraces(formatLabels(must(members[0], 'a group of metric items is empty'))),
      members,
    }))
  }
  return [{ labels: '', members: items }]
}
