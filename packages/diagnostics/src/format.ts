/** Formats numbers, durations and names for use in sentences. */
import type { NodeId, PartitionRange, TopicPartitions } from '@trimaran/common'
import { formatDuration } from '@trimaran/common/duration'
import { capitalize, formatBytes, formatList, formatNodes } from '@trimaran/common/format'
import { printable } from '@trimaran/common/printable'
import { formatNumber } from '@trimaran/common/tool'
import { countInRanges } from '@trimaran/journal/partition-ranges'

export { formatDuration, formatNumber }

export const pluralize = (value: number, singular: string, plural = `${singular}s`): string =>
  `${formatNumber(value)} ${value === 1 ? singular : plural}`

export const joinWithAnd = formatList

/** Lists the first items, and counts the others. */
export const abbreviatedList = (items: readonly (string | number)[], max = 3): string =>
  joinWithAnd(
    items.length > max
      ? [...items.slice(0, max), `${formatNumber(items.length - max)} more`]
      : items,
  )

export const sortedUnique = (ids: Iterable<number>): number[] =>
  [...new Set(ids)].sort((a, b) => a - b)

export function formatNodeList(ids: readonly NodeId[], word = 'and'): string {
  if (ids.length === 0) return 'no node'
  return formatNodes(sortedUnique(ids), word)
}

/** A group id may have 32,000 characters. The event keeps the whole name. */
const nameLengthMax = 64

/** Shortens and escapes client-supplied text for use in a sentence. */
export const displayName = (name: string, lengthMax = nameLengthMax): string =>
  printable(name.length > lengthMax ? `${name.slice(0, lengthMax - 1).toWellFormed()}…` : name)

/** The longest DNS name, with a port. */
const addressLengthMax = 260

/** Returns `node 5 at host5:9093`. */
export const formatPeer = (node: NodeId, address = ''): string =>
  `node ${node}${address && ` at ${displayName(address, addressLengthMax)}`}`

/** Capitalizes the first letter. Not for user-supplied names, which are case-sensitive. */
export const capitalizeFirst = capitalize

const lowercasableFirstWord = /^(?:A|An|The|No|Nodes?|Groups?|Topics?|Log|Retention|Transaction) /

/** Turns a sentence into a clause that can be embedded in another. */
export const toClause = (sentence: string): string =>
  sentence.replace(lowercasableFirstWord, word => word.toLowerCase()).replace(/\.$/, '')

/** Formats only the largest unit, for estimates. */
export const formatApproximateDuration = (ms: number): string =>
  formatDuration(Math.max(1000, Math.round(ms / 1000) * 1000))
    .split(' ', 2)
    .join(' ')

export const formatSize = (bytes: number): string => formatBytes(Math.max(0, bytes))

export const isInternalTopic = (topic: string): boolean => topic.startsWith('__')

/** Sorts user topics before internal topics. */
export const userTopicsFirst = <Topic extends { readonly name: string }>(
  topics: readonly Topic[],
): Topic[] =>
  topics.toSorted((a, b) => Number(isInternalTopic(a.name)) - Number(isInternalTopic(b.name)))

export const partitionCount = (topics: readonly TopicPartitions[] = []): number =>
  topics.reduce((sum, { partitions: ranges = [] }) => sum + countInRanges(ranges), 0)

export const formatTopicNames = (topics: readonly TopicPartitions[] = [], max = 3): string =>
  topics.length === 0
    ? 'a topic'
    : abbreviatedList(
        userTopicsFirst(topics).map(({ name }) => displayName(name)),
        max,
      )

/** Up to this many partitions of a topic are listed by number. */
const numbersMax = 3

const expandRanges = (ranges: readonly PartitionRange[]): number[] =>
  ranges.flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, at) => first + at))

/** Returns `orders-3`, `orders 0 and 1`, `8 partitions of orders` or `35 partitions`. */
export function formatPartitions(topics: readonly TopicPartitions[] = []): string {
  const count = partitionCount(topics)
  const [only] = topics
  if (count === 0) return formatTopicNames(topics)
  if (only === undefined || topics.length > 1) return pluralize(count, 'partition')
  const name = displayName(only.name)
  if (count > numbersMax) return `${pluralize(count, 'partition')} of ${name}`
  return `${name}${count === 1 ? '-' : ' '}${joinWithAnd(expandRanges(only.partitions ?? []))}`
}

/** Like `formatPartitions`, followed by the singular or plural verb. */
export function partitionsWithVerb(
  topics: readonly TopicPartitions[] | undefined,
  singular: string,
  plural: string,
): string {
  const count = partitionCount(topics) || (topics?.length ?? 0)
  return `${formatPartitions(topics)} ${count > 1 ? plural : singular}`
}

/** Returns `clicks (8) · orders 1, 4 · 20 more topics`. */
export function formatPartitionList(topics: readonly TopicPartitions[] = [], max = 6): string {
  const items = userTopicsFirst(topics).map(({ name, partitions: ranges = [] }) => {
    const count = countInRanges(ranges)
    if (count === 0) return displayName(name)
    return `${displayName(name)} ${count > 4 ? `(${formatNumber(count)})` : expandRanges(ranges).join(', ')}`
  })
  const rest = items.length > max ? [pluralize(items.length - max, 'more topic')] : []
  return [...items.slice(0, max), ...rest].join(' · ')
}
