/** Prometheus metrics for the offsets, lag and members of consumer groups. */
import { consumerLag, type TopicId } from '@trimaran/common'
import { labelText } from '@trimaran/common/metrics'
import { type PerItemGauge, formatPerItemGauges } from '@trimaran/common/metrics/item-series'
import type { GroupOffsets } from '@trimaran/coordinator'

interface Position {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly lag: number | undefined
}
interface TopicPosition {
  readonly groupId: string
  readonly topic: string
  readonly positions: readonly Position[]
}

const offsetFamilies: readonly PerItemGauge<Position>[] = [
  {
    name: 'kafka_consumergroup_current_offset',
    help: 'Committed offset',
    value: each => each.offset,
  },
  {
    name: 'kafka_consumergroup_lag',
    help: 'Consumer group lag, in records',
    value: each => each.lag,
  },
]

const sumOf = (values: readonly (number | undefined)[]): number | undefined =>
  values.reduce<number | undefined>(
    (sum, value) => (sum === undefined || value === undefined ? undefined : sum + value),
    0,
  )

const topicFamilies: readonly PerItemGauge<TopicPosition>[] = [
  {
    name: 'kafka_consumergroup_current_offset_sum',
    help: 'Sum of the committed offsets of a topic',
    value: ({ positions }) => sumOf(positions.map(({ offset }) => offset)),
  },
  {
    name: 'kafka_consumergroup_lag_sum',
    help: 'Consumer group lag summed over a topic, in records',
    value: ({ positions }) => sumOf(positions.map(({ lag }) => lag)),
  },
]

const memberFamilies: readonly PerItemGauge<GroupOffsets>[] = [
  {
    name: 'kafka_consumergroup_members',
    help: 'Members of the group',
    value: ({ memberCount }) => memberCount,
  },
]

const groupLabels = ({ groupId }: { readonly groupId: string }): string =>
  labelText({ consumergroup: groupId })
const topicLabels = ({ groupId, topic }: Pick<Position, 'groupId' | 'topic'>): string =>
  labelText({ consumergroup: groupId, topic })
const byGroup = { getKey: groupLabels, formatLabels: groupLabels }
const byTopic = { getKey: topicLabels, formatLabels: topicLabels }

/**
 * Returns the series of the groups that this broker coordinates, using kafka_exporter's names.
 * `endOffsetOf` returns a partition's end offset if this broker has a replica. Otherwise the lag is
 * unknown and omitted, as is any sum that includes it.
 */
export function groupMetricsText(
  groups: Iterable<GroupOffsets>,
  endOffsetOf: (topic: string, partition: number, topicId?: TopicId) => number | undefined,
): string {
  const all = [...groups]
  const topics: TopicPosition[] = all.flatMap(({ groupId, offsets }) =>
    [...offsets].map(([topic, committed]) => ({
      groupId,
      topic,
      positions: [...committed].map(([partition, { offset, topicId }]) => {
        const { lag } = consumerLag({ offset, end: endOffsetOf(topic, partition, topicId) ?? null })
        // A follower's high watermark trails the leader's, so the committed offset may be above it.
        return {
          groupId,
          topic,
          partition,
          offset,
          lag: lag === null ? undefined : Math.max(0, lag),
        }
      }),
    })),
  )
  const positions = topics.flatMap(topic => topic.positions)
  const partitionLabels = (each: Position): string =>
    `${topicLabels(each)},partition="${each.partition}"`
  return (
    formatPerItemGauges(offsetFamilies, positions, partitionLabels, [byTopic, byGroup]) +
    formatPerItemGauges(topicFamilies, topics, topicLabels, [byGroup]) +
    formatPerItemGauges(memberFamilies, all, groupLabels)
  )
}
