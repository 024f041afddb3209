/** kafka-topics.sh --describe. */
import { zeroUuid } from '@trimaran/common'
import { errorCodes, apis } from '@trimaran/protocol'
import { partitionName, type ClusterClient, type TopicMetadata } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import type { ScriptOptions } from '../options.ts'
import { inJavaHashMapOrder } from './java-hash-map-order.ts'
import { describePartitions } from '@trimaran/admin/partitions'
import { configSources, topicResource, describeConfigs } from '@trimaran/admin/configs'
import { listReassignments, type ActiveReassignment } from '@trimaran/admin/reassignments'
import { throwIfError } from '../errors.ts'
import { type ResponseStatus } from '@trimaran/admin/client'

export const partitionFilterOptions = [
  'under-replicated-partitions',
  'unavailable-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
] as const

/** Returns true if an option such as --under-replicated-partitions filters the partitions. */
const hasFilter = (options: ScriptOptions): boolean =>
  partitionFilterOptions.some(name => options.has(name))

type Partition = TopicMetadata['partitions'][number]

interface Config {
  readonly name: string
  readonly value: string | null
  readonly isDefault: boolean
}

async function fetchConfigs(
  client: ClusterClient,
  names: readonly string[],
): Promise<ReadonlyMap<string, readonly Config[]>> {
  if (names.length === 0) return new Map()
  const results = await describeConfigs(client, names.map(topicResource))
  return new Map(
    results.map(({ resourceName, configs, ...outcome }) => {
      throwIfError({ ...outcome, resourceName })
      const entries = configs.map(({ name, value, configSource }) => ({
        name,
        value,
        isDefault: configSource === configSources.default,
      }))
      return [resourceName, inJavaHashMapOrder(entries)]
    }),
  )
}

/**
 * Prints a line for each topic and for each of its partitions, in the form that scripts read with
 * grep and awk.
 */
export async function describeTopics(
  client: ClusterClient,
  found: readonly TopicMetadata[],
  options: ScriptOptions,
): Promise<void> {
  const names = found.map(({ name }) => name ?? '')
  const [configs, details, { brokers }] = await Promise.all([
    fetchConfigs(client, names),
    partitionDetails(client, names),
    client.metadata([]),
  ])
  const live = new Set(brokers.map(({ nodeId }) => nodeId))
  const lines: string[] = []
  for (const topic of found) {
    const settings = configs.get(topic.name ?? '') ?? []
    const overrides = settings.filter(({ isDefault }) => !isDefault)
    const minInSync = Number(
      settings.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1,
    )
    const partitions = topic.partitions
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(partition => buildPartitionRow(topic, partition, details))
    const isListed = !options.has('topics-with-overrides') || overrides.length > 0
    if (!hasFilter(options) && isListed) lines.push(topicLine(topic, partitions, overrides))
    if (options.has('topics-with-overrides')) continue
    const filterContext = { options, live, minInSync }
    lines.push(...partitions.filter(row => matchesFilters(row, filterContext)).map(partitionLine))
  }
  if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`)
}

/**
 * As with Kafka's tool, a user who may not describe the cluster sees a topic without its
 * reassignments.
 */
function throwUnlessDenied(status: ResponseStatus): void {
  if (status.errorCode !== errorCodes.CLUSTER_AUTHORIZATION_FAILED) throwIfError(status)
}

/**
 * Fetches ELR and reassignment details, which Metadata lacks, if the brokers support those APIs.
 */
async function partitionDetails(client: ClusterClient, names: readonly string[]) {
  const broker = await client.anyBroker()
  const canDescribe = names.length > 0 && broker.versionOf(apis.describeTopicPartitions) !== null
  const canList = broker.versionOf(apis.listPartitionReassignments) !== null
  const [described, moves] = await Promise.all([
    canDescribe ? describePartitions(client, names) : null,
    canList ? listReassignments(client, null, throwUnlessDenied) : null,
  ])
  return { described, moves }
}

interface Row {
  /**
   * The eligible leader replicas (ELR) and the last known ELR. Null if the brokers do not support
   * KIP-966.
   */
  readonly eligible: readonly number[] | null
  readonly lastEligible: readonly number[] | null
  readonly move: ActiveReassignment | null
  readonly topic: string
  readonly partition: Partition
  /** Excludes replicas that a reassignment is adding. */
  readonly replicationFactor: number
}

function buildPartitionRow(
  { name }: TopicMetadata,
  partition: Partition,
  { described, moves }: Awaited<ReturnType<typeof partitionDetails>>,
): Row {
  const topic = name ?? ''
  const key = partitionName(topic, partition.partitionIndex)
  const eligible = described?.get(key)?.eligibleLeaderReplicas ?? null
  const lastEligible = described?.get(key)?.lastKnownElr ?? null
  const move = moves?.get(key) ?? null
  const replicationFactor = partition.replicaNodes.length - (move?.adding.length ?? 0)
  return { topic, partition, replicationFactor, eligible, lastEligible, move }
}

function topicLine(
  topic: TopicMetadata,
  [first]: readonly Row[],
  overrides: readonly Config[],
): string {
  const fields = [
    `Topic: ${topic.name}`,
    ...(topic.topicId === zeroUuid ? [] : [`TopicId: ${topic.topicId}`]),
    `PartitionCount: ${topic.partitions.length}`,
    `ReplicationFactor: ${first?.replicationFactor ?? 0}`,
    `Configs: ${overrides.map(({ name, value }) => printable(`${name}=${value}`)).join(',')}`,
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

function matchesFilters(
  { partition: { leaderId, isrNodes }, replicationFactor }: Row,
  filterContext: {
    readonly options: ScriptOptions
    readonly live: ReadonlySet<number>
    readonly minInSync: number
  },
): boolean {
  const { options, live, minInSync } = filterContext
  if (!hasFilter(options)) return true
  return (
    (options.has('under-replicated-partitions') && isrNodes.length < replicationFactor) ||
    (options.has('unavailable-partitions') && !live.has(leaderId)) ||
    (options.has('under-min-isr-partitions') && (leaderId < 0 || isrNodes.length < minInSync)) ||
    (options.has('at-min-isr-partitions') && isrNodes.length === minInSync)
  )
}
