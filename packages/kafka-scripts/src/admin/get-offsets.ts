import {
  partitionName,
  type ClusterClient,
  type TopicMetadata,
  type AssignedPartition,
} from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { logOffsetsSkippingOffline } from '@trimaran/admin/log-offsets'
import { clusterOptions, withCluster } from '../cluster.ts'
import { flag, noEffect, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { topicPattern } from './topic-pattern.ts'
import { partitionsOfTopics } from '@trimaran/admin/partitions'

/**
 * kafka-get-offsets.sh (kafka.tools.GetOffsetShell before 3.x) prints lines of
 * `topic:partition:offset`.
 */
export const getOffsets: Script = {
  purpose: 'Shows the latest or earliest offsets of partitions, or their offsets at a given time.',
  options: {
    ...clusterOptions,
    topic: single('The topics, as a regular expression (default: all topics).'),
    partitions: single('Only these partitions: 0,1.'),
    'topic-partitions': single('Topics with their partitions: orders:0,payments:2-5,.*:1-'),
    time: single('latest (-1), earliest (-2), max-timestamp (-3), or milliseconds since 1970.'),
    'exclude-internal-topics': flag('Exclude internal topics such as __consumer_offsets.'),
    offsets: noEffect(single('One offset is shown for each partition.')),
    'max-wait-ms': noEffect(single('Accepted for compatibility with Kafka 1.x and 2.x.')),
  },
  run: async (options, context) => {
    if (options.has('topic-partitions') && (options.has('topic') || options.has('partitions')))
      throw toolError('--topic-partitions cannot be used with --topic or --partitions')
    const timestamp = parseTimestamp(options.value('time') ?? 'latest')
    const matchesFilter = parsePartitionFilter(options)
    await withCluster(options, context, async client => {
      const found = await fetchMatchingPartitions(client, options, matchesFilter)
      if (found.length === 0)
        throw toolError('Could not match any topic-partitions with the specified filters')
      const offsets = await logOffsetsSkippingOffline(client, found, timestamp)
      for (const { topic, partition } of found) {
        const name = partitionName(topic, partition)
        if (!offsets.has(name))
          process.stderr.write(
            `Skip getting offsets for topic-partition ${name} due to error: it has no leader\n`,
          )
      }
      const lines = found
        .map(({ topic, partition }) => ({
          name: partitionName(topic, partition),
          start: `${topic}:${partition}`,
        }))
        .toSorted((a, b) => (a.name < b.name ? -1 : 1))
        // Omit partitions that have no leader, or no record at or after the timestamp.
        .filter(({ name }) => (offsets.get(name) ?? -1) >= 0)
      for (const { name, start } of lines) printLine(`${start}:${offsets.get(name)}`)
    })
  },
}

const toolError = (message: string): CliError => new CliError(`Error occurred: ${message}`)

const timestampsByName: Readonly<Record<string, number>> = {
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
  'earliest-pending-upload': -6,
}

function parseTimestamp(text: string): number {
  const timestamp = Object.hasOwn(timestampsByName, text)
    ? timestampsByName[text]
    : Number(text.trim() || Number.NaN)
  if (timestamp !== undefined && Number.isSafeInteger(timestamp)) return timestamp
  throw toolError(
    `Malformed time argument ${text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp`,
  )
}

type Filter = (partition: AssignedPartition) => boolean

function parsePartitionFilter(options: ScriptOptions): Filter {
  const rules = options.value('topic-partitions')
  if (rules !== undefined) {
    const filters = rules.split(',').map(parseRule)
    return partition => filters.some(filter => filter(partition))
  }
  const pattern = topicPattern(options.value('topic') ?? '.*')
  const text = options.value('partitions') ?? ''
  const partitions = text === '' ? null : options.list('partitions').map(Number)
  if (partitions !== null && !/^\s*\d+\s*(?:,\s*\d+\s*)*,?$/.test(text))
    throw toolError(
      `--partitions expects a comma separated list of numeric partition ids, but received: ${text}`,
    )
  return ({ topic, partition }) =>
    pattern.test(topic) && (partitions === null || partitions.includes(partition))
}

/**
 * Parses `topic`, `topic:3`, `topic:3-`, `topic:-3` or `topic:0-3`. The end of a range is excluded.
 */
function parseRule(text: string): Filter {
  const match = /^([^:]*)(?::(\d*)(-?)(\d*))?$/.exec(text.trim())
  if (match === null) throw toolError(`Invalid rule specification: ${text}`)
  const [, topics = '', from = '', dash = '', to = ''] = match
  const pattern = topicPattern(topics || '.*')
  const first = from === '' ? 0 : Number(from)
  const isOne = dash === '' && from !== ''
  const end = isOne ? first + 1 : to === '' ? Infinity : Number(to)
  return ({ topic, partition }) => pattern.test(topic) && partition >= first && partition < end
}

async function fetchMatchingPartitions(
  client: ClusterClient,
  options: ScriptOptions,
  matchesFilter: Filter,
): Promise<AssignedPartition[]> {
  const { topics } = await client.metadata(null)
  const isShown = ({ isInternal }: TopicMetadata): boolean =>
    !(isInternal && options.has('exclude-internal-topics'))
  return partitionsOfTopics(topics.filter(isShown)).filter(matchesFilter)
}
