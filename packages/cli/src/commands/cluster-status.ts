import { setTimeout as sleep } from 'node:timers/promises'
import { leaderlessLines } from '@trimaran/server/leaderless'
import { printableJson } from '@trimaran/common/printable'
import type { Cell } from '@trimaran/common/text-table'
import { directoryOfLosses, lossLines, otherStrayLines } from '@trimaran/server/stray-lines'
import { unreachableLines, warningLines } from '@trimaran/server/warning-lines'
import { ComposeCluster } from '@trimaran/cluster/containers/compose-cluster'
import {
  isLed,
  look,
  type ClusterView,
  type NodeView,
  type PartitionView,
} from '@trimaran/cluster/processes/cluster-view'
import { isInternal } from '@trimaran/cluster/processes/node-status'
import { quorumFault } from '@trimaran/cluster/processes/quorum-view'
import { count, exitCodes } from '@trimaran/common/tool'
import {
  dirOption,
  requireAnyCluster,
  type FoundCluster,
  type RemoteCluster,
} from '../find-cluster.ts'
import {
  bold,
  dim,
  green,
  painted,
  printJson,
  printLine,
  printWarning,
  red,
  screened,
  table,
  yellow,
} from '@trimaran/terminal/output'
import type { AnyClusterOptions } from '../program/options.ts'

interface StatusOptions extends AnyClusterOptions {
  readonly watch?: boolean | string
  readonly excludeInternal?: boolean
  readonly check?: boolean
}

/** With more partitions than this, the status has a row per topic instead of a row per partition. */
const partitionRowsMax = 40
/** A healthy device that has much to write back may take a second or two. */
const diskWaitMsMax = 3_000
/** Partitions named in the first lines, before "and others". */
const namesMax = 5

export async function status(options: StatusOptions): Promise<void> {
  const cluster = await requireAnyCluster(options)
  const isAsked = (topic: string): boolean => options.excludeInternal !== true || !isInternal(topic)
  if (!isRemote(cluster)) {
    if (options.commandConfig !== undefined || options.commandProperty.length > 0)
      printWarning('Client properties have no effect on the status of a local cluster.')
    return show(() => look(cluster, isAsked), cluster, options)
  }
  const { withClient } = await import('@trimaran/client')
  const { lookFromAfar } = await import('./remote-view.ts')
  await withClient(cluster, client =>
    show(() => lookFromAfar(client, cluster.bootstrapServer, isAsked), cluster, options),
  )
}

type AnyCluster = FoundCluster | RemoteCluster

const isRemote = (cluster: AnyCluster): cluster is RemoteCluster => 'bootstrapServer' in cluster

async function show(
  see: () => Promise<ClusterView>,
  cluster: AnyCluster,
  options: StatusOptions,
): Promise<void> {
  if (options.watch === undefined) {
    const view = await see()
    if (options.json === true) printJson(view)
    else printLine(draw(view, cluster).join('\n'))
    if (options.check === true && faultsOf(view, cluster).length > 0)
      process.exitCode = exitCodes.partly
    return
  }
  const pauseMs = watchSeconds(options.watch) * 1000
  for (; ; await sleep(pauseMs)) {
    const view = await see()
    if (options.json === true) {
      printLine(printableJson(JSON.stringify(view)))
      continue
    }
    const last = dim(`${new Date().toLocaleTimeString()} · Ctrl-C ends`)
    process.stdout.write(
      `\u001b[H\u001b[2J${screened(fitted(draw(view, cluster)).join('\n'))}\n${last}\n`,
    )
  }
}

function watchSeconds(watch: boolean | string): number {
  const seconds = typeof watch === 'string' ? Number(watch) : 1
  if (seconds >= 0 && Number.isFinite(seconds)) return seconds
  printWarning(`--watch takes seconds, not "${watch}"; the status is drawn every second.`)
  return 1
}

/** Cuts off the last lines. The first ones say what is wrong, so they must not scroll out of the window. */
function fitted(lines: readonly string[]): readonly string[] {
  const room = (process.stdout.rows ?? Infinity) - 3
  if (lines.length <= room) return lines
  return [...lines.slice(0, room - 1), dim(`… ${count(lines.length - room + 1, 'line')} more`)]
}

/** Returns what is wrong with the cluster, the worst first. */
function faultsOf(view: ClusterView, cluster: AnyCluster): readonly string[] {
  const partitions = view.topics.flatMap(topic => topic.partitions)
  const stateOf = (id: number): string => view.nodes.find(node => node.id === id)?.state ?? 'gone'
  const quorum = quorumFault(view.quorum, stateOf)
  const offline = partitions.filter(partition => !isLed(partition, view.nodes))
  const refusing = partitions.filter(partition => partition.refusesWrites)
  const short = partitions.filter(partition => partition.isr.length < partition.replicas.length)
  const total = count(partitions.length, 'partition')
  return [
    ...(quorum === null ? [] : [red(quorum)]),
    ...warningLines(view.nodes).map(yellow),
    ...lossFaults(view, cluster),
    ...(offline.length === 0
      ? []
      : [red(`OFFLINE: ${offline.length} of ${total}${named(offline)}`)]),
    ...(refusing.length === 0
      ? []
      : [
          red(`WRITES REFUSED: ${refusing.length} of ${total}${named(refusing)}`),
          dim('  fewer replicas are in sync than min.insync.replicas asks for'),
        ]),
    ...view.nodes
      .filter(({ diskWaitMs }) => diskWaitMs > diskWaitMsMax)
      .map(({ id, diskWaitMs }) =>
        yellow(`node ${id} has been waiting for its disk for ${Math.round(diskWaitMs / 1000)} s`),
      ),
    ...(short.length === 0 ? [] : [yellow(`${count(short.length, 'partition')} under-replicated`)]),
  ]
}

function lossFaults({ nodes }: ClusterView, cluster: AnyCluster): readonly string[] {
  const [heading, ...folders] = lossLines(nodes)
  if (heading === undefined || isRemote(cluster)) return []
  const commands =
    cluster instanceof ComposeCluster
      ? nodes.flatMap(node => {
          const directory = directoryOfLosses(node)
          const name = cluster.nodes.find(({ id }) => id === node.id)?.name
          return directory === null
            ? []
            : `docker exec -it ${name} trimaran strays restore ${directory}`
        })
      : [`trimaran strays restore${dirOption(cluster.directory)}`]
  return [red(heading), ...folders, ...commands.map(each => `  To take them back: ${each}`)]
}

function named(partitions: readonly PartitionView[]): string {
  const names = partitions
    .toSorted((a, b) => Number(isInternal(a.topic)) - Number(isInternal(b.topic)))
    .map(({ topic, partition }) => `${topic}-${partition}`)
  const others = names.length > namesMax ? ', …' : ''
  return ` (${names.slice(0, namesMax).join(', ')}${others})`
}

const stateText = (state: NodeView['state']): Cell =>
  painted(
    state === 'running' ? green : state === 'down' || state === 'unresponsive' ? red : yellow,
    state,
  )

/** Longer last words of a node are cut off; its log has them in full. */
const lastWordsLengthMax = 60

function lastWordsText({ lastWords }: NodeView): string {
  const [line = ''] = (lastWords ?? '').split('\n')
  return line.length > lastWordsLengthMax ? `${line.slice(0, lastWordsLengthMax - 1)}…` : line
}

function draw(view: ClusterView, cluster: AnyCluster): readonly string[] {
  const nodes = table(
    [
      'NODE',
      'STATE',
      'ROLES',
      ...(isRemote(cluster) ? ['HOST', 'PORT'] : ['PORT', 'PID']),
      'LEADS',
      'REPLICAS',
      '',
    ],
    view.nodes.map(node => [
      node.id,
      node.isCordoned === true ? painted(yellow, `${node.state}, cordoned`) : stateText(node.state),
      node.roles.join('+') || '-',
      ...(isRemote(cluster)
        ? [node.host ?? '-', node.port < 0 ? '-' : node.port]
        : [node.port, node.pid ?? '-']),
      node.leaderOf,
      node.replicaOf,
      node.id === view.controller ? painted(bold, 'active controller') : lastWordsText(node),
    ]),
  )
  // Internal topics come last: __consumer_offsets alone has fifty partitions.
  const topics = view.topics.toSorted(
    (a, b) => Number(isInternal(a.name)) - Number(isInternal(b.name)),
  )
  const partitions = topics.flatMap(topic => topic.partitions)
  const faults = faultsOf(view, cluster)
  const controller = view.controller < 0 ? red('none') : view.controller
  const body =
    partitions.length > partitionRowsMax
      ? drawTopics({ ...view, topics })
      : drawPartitions(partitions)
  const leaderless = leaderlessLines(
    partitions.flatMap(partition => partition.leaderless ?? []),
    isRemote(cluster) ? cluster.bootstrapServer : cluster.bootstrapServers,
  )
  return [
    ...(faults.length > 0
      ? faults
      : [green(`${count(partitions.length, 'partition')}, every replica in sync`)]),
    ...unreachableLines(view.nodes).map(yellow),
    ...view.nodes.flatMap(({ id, waitsFor }) =>
      waitsFor.map(what => yellow(`node ${id} is not ready: it waits for ${what}`)),
    ),
    `cluster ${bold(view.clusterId)} · controller ${controller} (epoch ${view.epoch})`,
    ...(cluster instanceof ComposeCluster
      ? [dim(`containers of the compose project "${cluster.project}"`)]
      : []),
    '',
    nodes,
    '',
    partitions.length === 0 ? dim('no topics yet') : body,
    ...(leaderless.length === 0 ? [] : ['', ...leaderless]),
    ...otherStrayLines(view.nodes).flatMap(line => ['', dim(`${line}; see trimaran strays list`)]),
  ].flatMap(part => part.split('\n'))
}

function drawPartitions(partitions: readonly PartitionView[]): string {
  return table(
    ['TOPIC', 'PARTITION', 'LEADER', 'EPOCH', 'ISR', 'OUT OF ISR', 'HW', 'LEO'],
    partitions.map(partition => {
      const out = partition.replicas.filter(id => !partition.isr.includes(id))
      return [
        partition.topic,
        partition.partition,
        partition.leader < 0 ? painted(red, 'none') : partition.leader,
        partition.leaderEpoch,
        partition.isr.join(','),
        out.length === 0 ? '-' : painted(yellow, out.join(',')),
        partition.highWatermark ?? '-',
        partition.logEndOffset ?? '-',
      ]
    }),
  )
}

/** Draws a row per topic, and below the table the partitions that are offline or under-replicated. */
function drawTopics(view: ClusterView): string {
  const isIll = (partition: PartitionView): boolean =>
    !isLed(partition, view.nodes) || partition.isr.length < partition.replicas.length
  const topics = table(
    ['TOPIC', 'PARTITIONS', 'OFFLINE', 'UNDER-REPLICATED', 'END OFFSETS'],
    view.topics.map(topic => [
      topic.name,
      topic.partitions.length,
      topic.partitions.filter(partition => !isLed(partition, view.nodes)).length,
      topic.partitions.filter(partition => partition.isr.length < partition.replicas.length).length,
      topic.partitions.reduce((sum, partition) => sum + (partition.highWatermark ?? 0), 0),
    ]),
  )
  const ill = view.topics.flatMap(topic => topic.partitions).filter(isIll)
  if (ill.length === 0) return topics
  const more =
    ill.length > partitionRowsMax ? dim(`\n… and ${ill.length - partitionRowsMax} more`) : ''
  return `${topics}\n\n${drawPartitions(ill.slice(0, partitionRowsMax))}${more}`
}
