import { apis, errorCodes, type IncomingResponseOf } from '@trimaran/protocol'
import { leaderlessLines } from '@trimaran/diagnostics/leaderless'
import { describeMirror } from '@trimaran/diagnostics/mirror-summary'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { formatCount, CliError, UsageError } from '@trimaran/common/tool'
import type { Command } from 'commander'
import {
  colouredCell,
  printJson,
  printLine,
  printWarning,
  red,
  table,
  yellow,
} from '@trimaran/terminal/output'
import { describeNode } from '@trimaran/admin/nodes'
import { nodeTimeoutMs } from '@trimaran/admin/query-all-nodes'
import { findCorruptLeaders, findLeaderless } from './leaderless.ts'
import { withClient } from '@trimaran/terminal/with-client'
import { connectionArgsOf } from '../program/connection-args.ts'
import { parseConfigSetting } from '../program/config-setting.ts'
import type { ClientCommandOptions } from '../program/options.ts'
import { createTopics, createPartitions, parseAssignment } from '@trimaran/admin/topics'
import { reportOutcomes } from './outcomes.ts'
import { fetchAuthorizedTopics } from '@trimaran/admin/client'

interface CreateOptions extends ClientCommandOptions {
  readonly partitions?: number
  readonly replicationFactor?: number
  readonly replicaAssignment?: string
  readonly config: readonly string[]
  readonly ifNotExists?: boolean
}

export async function create(names: readonly string[], options: CreateOptions): Promise<void> {
  const { partitions, replicationFactor, replicaAssignment } = options
  if (replicaAssignment !== undefined && (partitions ?? replicationFactor) !== undefined) {
    throw new UsageError(
      '--replica-assignment cannot be combined with --partitions or --replication-factor.',
    )
  }
  const assignments = parseAssignment(replicaAssignment)
  const configs = options.config.map(setting => parseConfigSetting('--config', setting))
  const requestedTopics = names.map(name => ({
    name,
    partitions,
    replicationFactor,
    assignments,
    configs,
  }))
  const startedMs = performance.now()
  const created = await withClient(options, client => createTopics(client, requestedTopics))
  const tolerated = options.ifNotExists === true ? errorCodes.TOPIC_ALREADY_EXISTS : null
  reportOutcomes(options.json, 'Created topic', created, tolerated)
  const alreadyExists = created.some(
    ({ errorCode }) => errorCode === errorCodes.TOPIC_ALREADY_EXISTS,
  )
  if (alreadyExists && tolerated === null && performance.now() - startedMs > possibleRetryAfterMs) {
    printWarning(
      'The request was slow and may have been retried, so this command may have created the existing topic. See: trimaran topics describe',
    )
  }
  for (const topic of created) warnAboutMinIsr(topic)
}

/**
 * A CreateTopics request that takes longer than this may have been retried, in which case its own
 * first attempt can be the cause of TOPIC_ALREADY_EXISTS.
 */
const possibleRetryAfterMs = 3000

/** Warns if a new topic rejects writes with acks=all while one node is down. */
function warnAboutMinIsr({
  name,
  replicationFactor,
  configs,
}: IncomingResponseOf<typeof apis.createTopics>['topics'][number]): void {
  const minimum = Number(configs?.find(config => config.name === minIsrKey)?.value ?? 1)
  // A single replica needs no warning. If the minimum exceeds the replication factor, the topic
  // always rejects such writes.
  if (replicationFactor < 2 || minimum < replicationFactor) return
  const configText = `${name} has replication factor ${replicationFactor} and ${minIsrKey}=${minimum}`
  const effect =
    minimum > replicationFactor
      ? 'it rejects all writes with acks=all'
      : 'with one node down it rejects writes with acks=all'
  process.stderr.write(`${yellow('note:')} ${configText}: ${effect}.\n`)
}

const minIsrKey = 'min.insync.replicas'

export async function list(
  options: ClientCommandOptions & { readonly excludeInternal?: boolean; readonly size?: boolean },
): Promise<void> {
  await withClient(options, async client => {
    const { brokers, topics: all } = await client.metadata(null)
    const topics = all.filter(topic => !(options.excludeInternal === true && topic.isInternal))
    if (options.size === true) {
      const { printSizes } = await import('./topic-sizes.ts')
      await printSizes(client, { brokers, topics }, options)
      return
    }
    const names = topics.map(topic => topic.name ?? '').toSorted()
    if (options.json === true) printJson(names)
    else for (const name of names) printLine(name)
  })
}

interface DescribeOptions extends ClientCommandOptions {
  readonly unavailablePartitions?: boolean
  readonly underReplicatedPartitions?: boolean
}

export async function describe(
  names: readonly string[],
  options: DescribeOptions,
  command: Command,
): Promise<void> {
  await withClient(options, async client => {
    const topics = await fetchTopicMetadata(client, names)
    const connectionArgs = connectionArgsOf(command, options.bootstrapServer)
    const reports = await findLeaderless(client, topics, connectionArgs)
    const leaderless = new Map(reports.map(each => [`${each.topic}/${each.partition}`, each]))
    const mirrors = await fetchMirrors(client, names)
    const rows = topics.flatMap(topic =>
      topic.partitions
        .filter(partition => options.unavailablePartitions !== true || partition.leaderId < 0)
        .filter(
          partition =>
            options.underReplicatedPartitions !== true ||
            partition.isrNodes.length < partition.replicaNodes.length,
        )
        .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
        .map(partition => ({
          topic: topic.name ?? '',
          topicId: topic.topicId,
          partition: partition.partitionIndex,
          leader: partition.leaderId,
          leaderEpoch: partition.leaderEpoch,
          replicas: partition.replicaNodes,
          isr: partition.isrNodes,
          offline: partition.offlineReplicas,
          leaderless: leaderless.get(`${topic.name}/${partition.partitionIndex}`) ?? null,
          mirror: mirrors.get(topic.topicId),
        })),
    )
    if (options.json === true) {
      printJson(rows)
      return
    }
    for (const topic of topics) {
      const mirror = mirrors.get(topic.topicId)
      const isReadOnly = mirror !== undefined && mirror.state !== 'promoted'
      if (names.length > 0 || (isReadOnly && !isFiltered(options)))
        printLine(topicHeading(topic) + (mirror ? `, ${describeMirror(mirror)}` : ''))
    }
    if (rows.length === 0 && isFiltered(options)) {
      printLine('No matching partitions.')
      return
    }
    printLine(
      table(
        ['TOPIC', 'PARTITION', 'LEADER', 'EPOCH', 'REPLICAS', 'ISR', 'OFFLINE'],
        rows.map(row => [
          row.topic,
          row.partition,
          row.leader < 0 ? colouredCell(red, 'none') : row.leader,
          row.leaderEpoch,
          row.replicas.join(','),
          colouredCell(row.isr.length < row.replicas.length ? yellow : String, row.isr.join(',')),
          row.offline.length === 0 ? '-' : colouredCell(red, row.offline.join(',')),
        ]),
      ),
    )
    const shown = rows.flatMap(row => row.leaderless ?? [])
    const corrupt = await findCorruptLeaders(client, topics, connectionArgs, briefWait)
    const lines = [shown, ...corrupt.map(each => [each])].flatMap(each =>
      leaderlessLines(each, connectionArgs),
    )
    if (lines.length > 0) printLine(`\n${lines.join('\n')}`)
  })
}

const topicHeading = ({ name, topicId, partitions }: TopicMetadata): string =>
  `${name}  ${topicId}  ${formatCount(partitions.length, 'partition')}, replication factor ${partitions[0]?.replicaNodes.length ?? 0}`

/** Returns the mirror states by topic ID. This works without a controller. */
async function fetchMirrors(client: ClusterClient, names: readonly string[]) {
  const query = { topics: names.length === 0 ? null : names, range: { first: 0, count: 1 } }
  const node = await client.retry(async () => describeNode(await client.quickestBroker(), query))
  return new Map(node?.topics.map(({ topicId, mirror }) => [topicId, mirror ?? undefined]))
}

/** An unresponsive leader must not delay a description for long. */
const briefWait = { waitMs: nodeTimeoutMs }

const isFiltered = (options: DescribeOptions): boolean =>
  options.unavailablePartitions === true || options.underReplicatedPartitions === true

export async function fetchTopicMetadata(
  client: ClusterClient,
  names: readonly string[],
): Promise<readonly TopicMetadata[]> {
  const topics = await fetchAuthorizedTopics(client, names.length === 0 ? null : names)
  for (const topic of topics) {
    const isUnknown = topic.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    if (isUnknown) throw new CliError(`There is no topic "${topic.name}".`)
    if (topic.errorCode === errorCodes.INVALID_TOPIC_EXCEPTION)
      throw new CliError(`"${topic.name}" is not a valid topic name.`)
  }
  return topics.toSorted((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1))
}

export async function alter(
  name: string,
  options: ClientCommandOptions & { readonly partitions: number },
): Promise<void> {
  const requestedTopics = [{ name, count: options.partitions, assignments: null }]
  const outcomes = await withClient(options, client => createPartitions(client, requestedTopics))
  reportOutcomes(options.json, 'Altered topic', outcomes)
}

export async function remove(
  names: readonly string[],
  options: ClientCommandOptions & { readonly ifExists?: boolean },
): Promise<void> {
  const outcomes = await withClient(options, client => deleteTopics(client, names))
  const tolerated = options.ifExists === true ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : null
  reportOutcomes(options.json, 'Deleted topic', outcomes, tolerated)
}
