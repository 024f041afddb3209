/** Prometheus metrics for the offsets, lag and members of consumer groups. */
import { type TopicId, type Steps, scanInSteps } from '@trimaran/common'
import { consumerLag } from '@trimaran/protocol/consumer-lag'
import { headerText, labelText, SeriesLimit, type WriteText } from '@trimaran/common/metrics'
import type { GroupOffsets, CommittedOffset } from '@trimaran/coordinator'

/**
 * Returns NaN if the end offset is unknown, and null if the partition does not exist, so that there
 * is no lag to report.
 */
export type EndOffsetOf = (topic: string, partition: number, topicId?: TopicId) => number | null

/** A group's position in a partition, or the sum over a topic. */
interface Position {
  readonly groupId: string
  readonly topic: string
  readonly partition: number | null
  offset: number
  /** NaN and null have the same meaning as for an end offset. */
  lag: number | null
}

interface GroupScan {
  /** Null if there are more than the series limit. */
  partitions: Position[] | null
  readonly topics: Position[]
  readonly groups: Pick<GroupOffsets, 'groupId' | 'memberCount'>[]
  offsetCount: number
  unknownCount: number
}

const offsetsPerStep = 128

function lagOf(offset: number, end: number | null): number | null {
  const { lag } = consumerLag({ offset, end })
  // The end offset is older than the committed offset, or is a follower's, so it may be lower.
  return lag === null ? null : Math.max(0, lag)
}

function* scanGroups(
  groups: Iterable<GroupOffsets>,
  endOffsetOf: EndOffsetOf,
  seriesMax: number,
): Steps<GroupScan> {
  const scan: GroupScan = {
    partitions: [],
    topics: [],
    groups: [],
    offsetCount: 0,
    unknownCount: 0,
  }
  let sum: Position = { groupId: '', topic: '', partition: null, offset: 0, lag: null }
  const addOffset = ({ offset, topicId }: CommittedOffset, partition: number): void => {
    const lag = lagOf(offset, endOffsetOf(sum.topic, partition, topicId))
    sum.offset += offset
    if (lag !== null) sum.lag = (sum.lag ?? 0) + lag
    if (Number.isNaN(lag)) scan.unknownCount++
    if (++scan.offsetCount > seriesMax) scan.partitions = null
    scan.partitions?.push({ groupId: sum.groupId, topic: sum.topic, partition, offset, lag })
  }
  for (const { groupId, offsets, memberCount } of groups) {
    scan.groups.push({ groupId, memberCount })
    let stepEnd = scan.offsetCount + offsetsPerStep
    // Maps are copied before a yield, because a live iterator would repeat an offset that is
    // deleted and committed again meanwhile.
    for (const topic of Array.from(offsets.keys())) {
      const committed = offsets.get(topic)
      if (committed === undefined) continue
      scan.topics.push((sum = { groupId, topic, partition: null, offset: 0, lag: null }))
      if (committed.size <= offsetsPerStep) committed.forEach(addOffset)
      else yield* scanInSteps([...committed], ([partition, each]) => addOffset(each, partition))
      if (scan.offsetCount < stepEnd) continue
      stepEnd = scan.offsetCount + offsetsPerStep
      yield
    }
    yield
  }
  return scan
}

function* writeGauge<Row>(
  write: WriteText,
  [name, help]: readonly [name: string, help: string],
  rows: readonly Row[],
  labelsOf: (row: Row) => string,
  valueOf: (row: Row) => number | null,
): Steps {
  if (rows.length > 0) write(headerText(name, 'gauge', help))
  yield* scanInSteps(rows, row => {
    const value = valueOf(row)
    if (value !== null) write(`${name}{${labelsOf(row)}} ${value}\n`)
  })
}

const families = {
  offset: ['kafka_consumergroup_current_offset', 'Committed offset'],
  lag: ['kafka_consumergroup_lag', 'Consumer group lag, in records; NaN if it is unknown'],
  offsetSum: ['kafka_consumergroup_current_offset_sum', 'Sum of the committed offsets of a topic'],
  lagSum: ['kafka_consumergroup_lag_sum', 'Consumer group lag summed over a topic, in records'],
  members: ['kafka_consumergroup_members', 'Members of the group'],
  unknown: ['trimaran_consumergroup_unknown_lags', 'Committed offsets whose lag is unknown'],
} as const

/** A group's rows are consecutive, so its ID is escaped once per family. */
function positionLabeler(): (position: Position) => string {
  let last = { groupId: '', labels: labelText({ consumergroup: '' }) }
  return ({ groupId, topic, partition }) => {
    if (groupId !== last.groupId) last = { groupId, labels: labelText({ consumergroup: groupId }) }
    const labels = `${last.labels},${labelText({ topic })}`
    return partition === null ? labels : `${labels},partition="${partition}"`
  }
}

/**
 * Writes the series of the groups that this broker coordinates, using kafka_exporter's names. Above
 * the series limit they lose their partition label, but every group keeps one series per topic.
 *
 * An unknown lag is written as NaN, which makes a query's sum NaN too. If it were omitted, that sum
 * would silently be too low.
 */
export function* writeGroupMetrics(
  write: WriteText,
  groups: Iterable<GroupOffsets>,
  endOffsetOf: EndOffsetOf,
  limit = new SeriesLimit(),
): Steps {
  const scan = yield* scanGroups(groups, endOffsetOf, limit.max)
  limit.admits(families.lag[0], scan.offsetCount)
  const { topics, partitions, unknownCount } = scan
  const labels = positionLabeler()
  yield* writeGauge(write, families.offset, partitions ?? topics, labels, each => each.offset)
  yield* writeGauge(write, families.lag, partitions ?? topics, labels, each => each.lag)
  yield* writeGauge(write, families.offsetSum, topics, labels, each => each.offset)
  yield* writeGauge(write, families.lagSum, topics, labels, ({ lag }) =>
    Number.isNaN(lag) ? null : lag,
  )
  const groupLabels = ({ groupId }: GroupScan['groups'][number]): string =>
    labelText({ consumergroup: groupId })
  yield* writeGauge(write, families.members, scan.groups, groupLabels, each => each.memberCount)
  const [name, help] = families.unknown
  write(`${headerText(name, 'gauge', help)}${name} ${unknownCount}\n`)
}
