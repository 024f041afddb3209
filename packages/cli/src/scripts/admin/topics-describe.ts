import { zeroUuid } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { partitionName, type ClusterClient, type TopicMetadata } from '@trimaran/client'
import { refusalOf } from '../errors.ts'
import type { ScriptOptions } from '../options.ts'
import { inJavaOrder } from './java-order.ts'
import { partitionDetails, type PartitionDetails } from './partition-details.ts'

const filters = [
  'under-replicated-partitions',
  'unavailable-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
] as const

/** True if only partitions in some state are wanted. It is then no error if the topic does not exist. */
export const hasFilter = (options: ScriptOptions): boolean =>
  filters.some(name => options.has(name))

type Partition = TopicMetadata['partitions'][number]

interface Config {
  readonly name: string
  readonly value: string | null
  readonly isDefault: boolean
}

/** The source that DescribeConfigs gives to defaults, which Kafka's tool leaves out of the line of a topic. */
const defaultSource = 5

async function configsOf(
  client: ClusterClient,
  names: readonly string[],
): Promise<ReadonlyMap<string, readonly Config[]>> {
  if (names.length === 0) return new Map()
  const { results } = await client.request(apis.describeConfigs, {
    resources: names.map(resourceName => ({
      resourceType: 2,
      resourceName,
      configurationKeys: null,
    })),
    includeSynonyms: false,
    includeDocumentation: false,
  })
  return new Map(
    results.map(({ resourceName, configs, ...outcome }) => {
      if (outcome.errorCode !== errorCodes.NONE) throw refusalOf(outcome)
      const known = configs.map(({ name, value, configSource }) => ({
        name,
        value,
        isDefault: configSource === defaultSource,
      }))
      return [resourceName, inJavaOrder(known)]
    }),
  )
}

/** Prints a line for each topic and for each of its partitions, in the form that scripts read with grep and awk. */
export async function describeTopics(
  client: ClusterClient,
  found: readonly TopicMetadata[],
  options: ScriptOptions,
): Promise<void> {
  const names = found.map(({ name }) => name ?? '')
  const [configs, details, { brokers }] = await Promise.all([
    configsOf(client, names),
    partitionDetails(client, names),
    client.metadata([]),
  ])
  const live = new Set(brokers.map(({ nodeId }) => nodeId))
  const lines: string[] = []
  for (const topic of found) {
    const settings = configs.get(topic.name ?? '') ?? []
    const own = settings.filter(({ isDefault }) => !isDefault)
    const minInSync = Number(
      settings.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1,
    )
    const partitions = topic.partitions
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(partition => rowOf(topic, partition, details))
    const isListed = !options.has('topics-with-overrides') || own.length > 0
    if (!hasFilter(options) && isListed) lines.push(topicLine(topic, partitions, own))
    if (options.has('topics-with-overrides')) continue
    const about = { options, live, minInSync }
    lines.push(...partitions.filter(row => isWanted(row, about)).map(partitionLine))
  }
  if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`)
}

interface Row extends PartitionDetails {
  readonly topic: string
  readonly partition: Partition
  /** Does not count replicas that a reassignment adds. */
  readonly replicationFactor: number
}

function rowOf(
  { name }: TopicMetadata,
  partition: Partition,
  details: ReadonlyMap<string, PartitionDetails>,
): Row {
  const topic = name ?? ''
  const known = details.get(partitionName(topic, partition.partitionIndex))
  const { eligible, lastEligible, move } = known ?? {
    eligible: null,
    lastEligible: null,
    move: null,
  }
  const replicationFactor = partition.replicaNodes.length - (move?.adding.length ?? 0)
  return { topic, partition, replicationFactor, eligible, lastEligible, move }
}

function topicLine(topic: TopicMetadata, [first]: readonly Row[], own: readonly Config[]): string {
  const fields = [
    `Topic: ${topic.name}`,
    ...(topic.topicId === zeroUuid ? [] : [`TopicId: ${topic.topicId}`]),
    `PartitionCount: ${topic.partitions.length}`,
    `ReplicationFactor: ${first?.replicationFactor ?? 0}`,
    `Configs: ${own.map(({ name, value }) => `${name}=${value}`).join(',')}`,
  ]
  return fields.join('\t')
}

function partitionLine({ topic, partition, eligible, lastEligible, move }: Row): string {
  const { partitionIndex, leaderId, replicaNodes, isrNodes } = partition
  const fields = [
    `Topic: ${topic}`,
    `Partition: ${partitionIndex}`,
    `Leader: ${leaderId < 0 ? 'none' : leaderId}`,
    `Replicas: ${replicaNodes.join(',')}`,
    `Isr: ${isrNodes.join(',')}`,
    ...(move === null
      ? []
      : [
          `Adding Replicas: ${move.adding.join(',')}`,
          `Removing Replicas: ${move.removing.join(',')}`,
        ]),
    `Elr: ${eligible?.join(',') ?? 'N/A'}`,
    `LastKnownElr: ${lastEligible?.join(',') ?? 'N/A'}`,
  ]
  return fields.map(field => `\t${field}`).join('')
}

function isWanted(
  { partition: { leaderId, isrNodes }, replicationFactor }: Row,
  about: {
    readonly options: ScriptOptions
    readonly live: ReadonlySet<number>
    readonly minInSync: number
  },
): boolean {
  const { options, live, minInSync } = about
  if (!hasFilter(options)) return true
  return (
    (options.has('under-replicated-partitions') && isrNodes.length < replicationFactor) ||
    (options.has('unavailable-partitions') && !live.has(leaderId)) ||
    (options.has('under-min-isr-partitions') && (leaderId < 0 || isrNodes.length < minInSync)) ||
    (options.has('at-min-isr-partitions') && isrNodes.length === minInSync)
  )
}
