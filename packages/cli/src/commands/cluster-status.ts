/** `trimaran cluster status`: prints a cluster's health, nodes and partitions. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Command } from 'commander'
import { leaderlessLines } from '@trimaran/diagnostics/leaderless'
import { printableJson } from '@trimaran/common/printable'
import type { Cell } from '@trimaran/common/text-table'
import { directoryWithLostRecords, otherStrayLines } from '@trimaran/server/stray-lines'
import { unreachableLines } from '@trimaran/server/warning-lines'
import { ComposeCluster } from '@trimaran/local-cluster/containers/compose-cluster'
import {
  hasLiveLeader,
  fetchViewWithHealth,
  type ViewWithHealth,
  type ClusterView,
  type NodeView,
  type PartitionView,
} from '@trimaran/local-cluster/processes/cluster-view'
import { isInternalTopicName } from '@trimaran/local-cluster/processes/node-status'
import { isUnderReplicated } from '@trimaran/diagnostics/partition-health'
import { formatCount } from '@trimaran/common/tool'
import {
  formatDirFlag,
  requireAnyCluster,
  type DevelopmentCluster,
  type RemoteCluster,
} from '../find-cluster.ts'
import {
  bold,
  dim,
  green,
  colouredCell,
  printJson,
  printLine,
  printWarning,
  red,
  sanitize,
  table,
  yellow,
} from '@trimaran/terminal/output'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import { connectionArgsOf } from '../program/connection-args.ts'
import type { AnyClusterOptions } from '../program/options.ts'
import { applyCheck } from './health-check.ts'
import { healthLines } from './health-lines.ts'

interface StatusOptions extends AnyClusterOptions {
  readonly watch?: boolean | string
  readonly excludeInternal?: boolean
  readonly check?: boolean
}

/**
 * With more partitions than this, the status has a row per topic instead of a row per partition.
 */
const partitionRowsMax = 40

export async function status(options: StatusOptions, command: Command): Promise<void> {
  const found = await requireAnyCluster(options)
  const cluster: AnyCluster =
    'bootstrapServer' in found
      ? { ...found, connectionArgs: connectionArgsOf(command, found.bootstrapServer) }
      : found
  const includesTopic = (topic: string): boolean =>
    options.excludeInternal !== true || !isInternalTopicName(topic)
  if (!isRemote(cluster)) {
    if (options.commandConfig !== undefined || options.commandProperty.length > 0)
      printWarning('Client properties have no effect on the status of a local cluster.')
    return printStatus(() => fetchViewWithHealth(cluster, includesTopic), cluster, options)
  }
  const { withClient } = await import('@trimaran/client')
  const { describeRemoteCluster } = await import('./remote-cluster-view.ts')
  await withClient(cluster, client =>
    printStatus(
      () => describeRemoteCluster(client, cluster.connectionArgs, includesTopic),
      cluster,
      options,
    ),
  )
}

type SelectedRemote = RemoteCluster & { readonly connectionArgs: readonly string[] }
type AnyCluster = DevelopmentCluster | SelectedRemote

const isRemote = (cluster: AnyCluster): cluster is SelectedRemote => 'bootstrapServer' in cluster

async function printStatus(
  fetchStatus: () => Promise<ViewWithHealth>,
  cluster: AnyCluster,
  options: StatusOptions,
): Promise<void> {
  if (options.watch === undefined) {
    const view = await fetchStatus()
    if (options.json === true) printJson(view)
    else printLine(formatStatus(view, cluster).join('\n'))
    if (options.check === true) applyCheck(view.health)
    return
  }
  const intervalMs = watchSeconds(options.watch) * 1000
  for (; ; await sleep(intervalMs)) {
    const view = await fetchStatus()
    if (options.json === true) {
      printLine(printableJson(JSON.stringify(view)))
      continue
    }
    const footer = dim(`${new Date().toLocaleTimeString()} · Ctrl-C to exit`)
    process.stdout.write(
      `\u001b[H\u001b[2J${sanitize(fitToWindow(formatStatus(view, cluster)).join('\n'))}\n${footer}\n`,
    )
  }
}

function watchSeconds(watch: boolean | string): number {
  const seconds = typeof watch === 'string' ? Number(watch) : 1
  if (seconds >= 0 && Number.isFinite(seconds)) return seconds
  printWarning(`--watch must be a number of seconds, not "${watch}". Refreshing every second.`)
  return 1
}

/**
 * Truncates the output to the window height, so that the health summary at the top stays visible.
 */
function fitToWindow(lines: readonly string[]): readonly string[] {
  const height = (process.stdout.rows ?? Infinity) - 3
  if (lines.length <= height) return lines
  return [
    ...lines.slice(0, height - 1),
    dim(`… ${formatCount(lines.length - height + 1, 'line')} more`),
  ]
}

/**
 * Returns the commands that restore quarantined records, which a node moved to a `*-stray`
 * directory instead of deleting them.
 */
function restoreCommands({ nodes }: ClusterView, cluster: AnyCluster): readonly string[] {
  if (isRemote(cluster))
    return [
      ['trimaran strays restore DATA_DIRECTORY', ...cluster.connectionArgs.map(quoteArgument)].join(
        ' ',
      ),
    ]
  if (!(cluster instanceof ComposeCluster))
    return [`trimaran strays restore${formatDirFlag(cluster.directory)}`]
  return nodes.flatMap(node => {
    const directory = directoryWithLostRecords(node)
    const name = cluster.nodes.find(({ id }) => id === node.id)?.name
    return directory === null
      ? []
      : `docker exec -it ${name} trimaran strays restore ${quoteArgument(directory)}`
  })
}

const stateText = (state: NodeView['state']): Cell =>
  colouredCell(
    state === 'running' ? green : state === 'down' || state === 'unresponsive' ? red : yellow,
    state,
  )

/** A node's final error message is truncated to this length. The full text is in its log. */
const lastErrorLengthMax = 60

function lastErrorText({ lastWords: fatalError }: NodeView): string {
  const [line = ''] = (fatalError ?? '').split('\n')
  return line.length > lastErrorLengthMax ? `${line.slice(0, lastErrorLengthMax - 1)}…` : line
}

export function formatStatus(view: ViewWithHealth, cluster: AnyCluster): readonly string[] {
  const nodes = table(
    [
      'NODE',
      'STATE',
      'ROLES',
      ...(isRemote(cluster) ? ['HOST', 'PORT'] : ['PORT', 'PID']),
      'LEADERS',
      'REPLICAS',
      '',
    ],
    view.nodes.map(node => [
      node.id,
      node.isCordoned === true
        ? colouredCell(yellow, `${node.state}, cordoned`)
        : stateText(node.state),
      node.roles.join('+') || '-',
      ...(isRemote(cluster)
        ? [node.host ?? '-', node.port < 0 ? '-' : node.port]
        : [node.port, node.pid ?? '-']),
      node.leaderOf,
      node.replicaOf,
      node.id === view.controller ? colouredCell(bold, 'active controller') : lastErrorText(node),
    ]),
  )
  // Internal topics come last: __consumer_offsets alone has fifty partitions.
  const topics = view.topics.toSorted(
    (a, b) => Number(isInternalTopicName(a.name)) - Number(isInternalTopicName(b.name)),
  )
  const partitions = topics.flatMap(topic => topic.partitions)
  const hasLostQuorum = view.health.conditions.some(({ rule }) => rule === 'noQuorum')
  const controller =
    view.controller >= 0 ? view.controller : hasLostQuorum ? red('none') : 'unknown'
  const body =
    partitions.length > partitionRowsMax
      ? formatTopicTable({ ...view, topics })
      : formatPartitionTable(partitions)
  const leaderless = leaderlessLines(
    partitions.flatMap(partition => partition.leaderless ?? []),
    cluster.connectionArgs,
  )
  return [
    ...healthLines(view, restoreCommands(view, cluster)),
    ...unreachableLines(view.nodes).map(yellow),
    ...view.nodes.flatMap(({ id, waitsFor }) =>
      waitsFor.map(condition => yellow(`node ${id} is not ready: waiting for ${condition}`)),
    ),
    `cluster ${bold(view.clusterId)} · controller ${controller} (epoch ${view.epoch})`,
    ...(cluster instanceof ComposeCluster
      ? [dim(`containers of the compose project "${cluster.project}"`)]
      : []),
    '',
    nodes,
    '',
    partitions.length === 0
      ? dim(isRemote(cluster) ? 'no topics that you are authorized to describe' : 'no topics yet')
      : body,
    ...(leaderless.length === 0 ? [] : ['', ...leaderless]),
    ...otherStrayLines(view.nodes).flatMap(line => ['', dim(`${line}; see trimaran strays list`)]),
  ].flatMap(part => part.split('\n'))
}

function formatPartitionTable(partitions: readonly PartitionView[]): string {
  return table(
    ['TOPIC', 'PARTITION', 'LEADER', 'EPOCH', 'ISR', 'OUT OF ISR', 'HW', 'LEO'],
    partitions.map(partition => {
      const outOfSync = partition.replicas.filter(id => !partition.isr.includes(id))
      return [
        partition.topic,
        partition.partition,
        partition.leader < 0 ? colouredCell(red, 'none') : partition.leader,
        partition.leaderEpoch,
        partition.isr.join(','),
        outOfSync.length === 0 ? '-' : colouredCell(yellow, outOfSync.join(',')),
        partition.highWatermark ?? '-',
        partition.logEndOffset ?? '-',
      ]
    }),
  )
}

/**
 * Draws a row per topic, and below the table the partitions that are offline or under-replicated.
 */
function formatTopicTable(view: ClusterView): string {
  const isUnhealthy = (partition: PartitionView): boolean =>
    !hasLiveLeader(partition, view.nodes) || isUnderReplicated(partition)
  const topics = table(
    ['TOPIC', 'PARTITIONS', 'OFFLINE', 'UNDER-REPLICATED', 'END OFFSETS'],
    view.topics.map(topic => [
      topic.name,
      topic.partitions.length,
      topic.partitions.filter(partition => !hasLiveLeader(partition, view.nodes)).length,
      topic.partitions.filter(isUnderReplicated).length,
      topic.partitions.some(({ highWatermark }) => highWatermark === null)
        ? '-'
        : topic.partitions.reduce((sum, partition) => sum + (partition.highWatermark ?? 0), 0),
    ]),
  )
  const unhealthy = view.topics.flatMap(topic => topic.partitions).filter(isUnhealthy)
  if (unhealthy.length === 0) return topics
  const more =
    unhealthy.length > partitionRowsMax
      ? dim(`\n… and ${unhealthy.length - partitionRowsMax} more`)
      : ''
  return `${topics}\n\n${formatPartitionTable(unhealthy.slice(0, partitionRowsMax))}${more}`
}
