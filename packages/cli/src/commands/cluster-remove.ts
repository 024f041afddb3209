/**
 * `trimaran cluster remove`: decommissions nodes. Quarantined records are those that a node moved
 * to a `*-stray` directory instead of deleting them. They are not reassigned, so the command points
 * them out.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { cordonBroker, uncordonBroker } from '@trimaran/admin/balance/cordons'
import { readLayout, type Layout } from '@trimaran/admin/balance/layout'
import { cancelMoves } from '@trimaran/admin/balance/plan-executor'
import {
  planDecommission,
  removeVoters,
  unregisterBrokers,
  fetchVoters,
} from '@trimaran/admin/balance/decommission'
import { registeredBrokers } from '@trimaran/admin/query-all-nodes'
import { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import { stopNodes } from '@trimaran/local-cluster/processes/processes'
import {
  formatBootstrapServers,
  nodeDirectory,
  readPid,
  requireNode,
  writeState,
} from '@trimaran/local-cluster/processes/state'
import { uncleanElectionAlternatives } from '@trimaran/metadata/mirror'
import { capitalize, formatNodes } from '@trimaran/common/format'
import { formatCount, CliError, exitCodes, UsageError } from '@trimaran/common/tool'
import { bold, printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import { formatDirFlag, requireAnyCluster, resolveClientSecurity } from '../find-cluster.ts'
import type { AnyClusterOptions } from '../program/options.ts'
import {
  isFullyOnline,
  deleteOrKeepNodeDirectory,
  listUnrestoredStrays,
} from '../strays/removed-nodes.ts'
import { findMigrating } from './leaderless.ts'
import {
  reassignWithProgress,
  planText,
  planReport,
  type ThrottleOptions,
} from './reassignment-progress.ts'
import { formatCountAndNames } from './name-lists.ts'
import { straysTable } from './strays.ts'

interface RemoveOptions extends AnyClusterOptions, ThrottleOptions {
  readonly above?: number
  readonly reduceReplicationFactor?: boolean
  readonly dryRun?: boolean
  readonly check?: boolean
  readonly drainOnly?: boolean
  readonly wait?: number
  readonly cancel?: boolean
}

interface Removal {
  readonly client: ClusterClient
  readonly ids: readonly number[]
  readonly options: RemoveOptions
  /** The options that suggested commands need to connect to this cluster. */
  readonly connectionFlags: string
  readonly print: (text: string) => void
}

const pollEveryMs = 250

const nodesText = (ids: readonly number[]): string => capitalize(formatNodes(ids, null))
const nodesAre = (ids: readonly number[]): string =>
  `${nodesText(ids)} ${ids.length === 1 ? 'is' : 'are'}`

/**
 * Decommissions nodes: reassigns their partitions, removes them from the voters, then unregisters
 * them. In a local cluster it also stops them and deletes their data. Every step is idempotent, so
 * an interrupted command can be rerun.
 */
export async function removeNodes(
  requestedIds: readonly number[],
  options: RemoveOptions,
): Promise<void> {
  if (requestedIds.length === 0 && options.above === undefined)
    throw new UsageError('Specify the nodes to remove by id or with --above ID.')
  const isDryRun = options.dryRun === true || options.check === true
  if (options.cancel && isDryRun)
    throw new UsageError('--cancel cannot be combined with --dry-run or --check.')
  const cluster = await requireAnyCluster(options)
  const local = cluster instanceof LocalNodes ? cluster : null
  if (local !== null) {
    for (const id of requestedIds) requireNode(local.state, id)
    requireRemainingNode(local, requestedIds)
    if (options.wait !== undefined)
      printWarning(
        '--wait has no effect on a local cluster, because this command stops the nodes itself.',
      )
  }
  const brokers =
    'bootstrapServer' in cluster
      ? cluster
      : {
          bootstrapServer: cluster.bootstrapServers,
          security: await resolveClientSecurity(cluster, options),
        }
  await withClient(brokers, async client => {
    const layout = await readLayout(client)
    const idsAbove = layout.brokers
      .map(({ id }) => id)
      .filter(id => id > (options.above ?? Infinity))
    const ids = [...new Set([...requestedIds, ...idsAbove])].toSorted((a, b) => a - b)
    const connectionFlags = connectionFlagsFor(options, local, brokers.bootstrapServer)
    const removal = {
      client,
      ids,
      options,
      connectionFlags,
      print: options.json === true ? () => {} : printLine,
    }
    if (options.cancel) return cancel(removal, layout)
    const report = await planRemoval(removal, layout)
    if (local !== null && (isDryRun || options.drainOnly)) showQuarantined(removal, local)
    const result = isDryRun ? reportDryRun(removal, report) : await remove(removal, layout, local)
    if (options.json === true) printJson({ ...result, nodes: ids, ...report })
  })
}

/**
 * Returns the connection flags to append to suggested commands. Omits `--command-property`, which
 * may contain a password.
 */
function connectionFlagsFor(
  options: RemoveOptions,
  local: LocalNodes | null,
  servers: string,
): string {
  const { context, commandConfig } = options
  const config =
    commandConfig === undefined ? '' : ` --command-config ${quoteArgument(commandConfig)}`
  if (local !== null) return formatDirFlag(local.directory) + config
  if (context !== undefined) return ` --context ${quoteArgument(context)}${config}`
  return options.bootstrapServer === undefined ? config : ` -b ${quoteArgument(servers)}${config}`
}

function showQuarantined({ ids, print }: Removal, { directory }: LocalNodes): void {
  const directories = ids.flatMap(id => listUnrestoredStrays(nodeDirectory(directory, id)))
  if (directories.length === 0) return
  print(
    'These quarantined records are not reassigned. Their files are kept when the node is removed:',
  )
  print(straysTable(directories))
}

function requireRemainingNode({ directory, state }: LocalNodes, ids: readonly number[]): void {
  if (state.nodes.some(({ id }) => !ids.includes(id) && readPid(directory, id) !== null)) return
  throw new CliError(
    `No other node is running to take over the replicas of ${formatNodes(ids)}. To delete the whole cluster: trimaran cluster down --wipe`,
  )
}

async function cancel(
  { client, ids, options, print }: Removal,
  { brokers }: Layout,
): Promise<void> {
  let canCordon = true
  const uncordoned: number[] = []
  for (const id of ids) {
    const outcome = await uncordonBroker(
      client,
      id,
      brokers.find(each => each.id === id),
    )
    canCordon &&= outcome !== 'unsupported'
    if (outcome === 'kept')
      print(
        `Node ${id} keeps its own cordoned.log.dirs setting, so the directories listed there stay cordoned. See: trimaran log-dirs`,
      )
    else if (outcome === 'unknown')
      printWarning(
        `Node ${id} is down, and its cordon is unchanged. Start it and repeat this command.`,
      )
    else uncordoned.push(id)
  }
  // A running node that is not cordoned is not being removed, so its reassignments belong to a
  // rebalance.
  const leaving = brokers
    .filter(({ id, isUp, isCordoned }) => ids.includes(id) && (isCordoned || !isUp || !canCordon))
    .map(({ id }) => id)
  const cancelledPartitions = await cancelMoves(client, leaving)
  if (options.json === true) printJson({ nodes: ids, cancelledPartitions })
  const uncordonedText = uncordoned.length === 0 ? '' : ` ${nodesAre(uncordoned)} not cordoned.`
  print(`Cancelled ${formatCount(cancelledPartitions, 'reassignment')}.${uncordonedText}`)
}

/** Offline mirrors are reported first, because the planner would suggest unclean elections. */
async function planMoves({ client, ids, options, connectionFlags }: Removal, layout: Layout) {
  const offline = layout.partitions.filter(
    ({ leader, currentReplicas }) => leader < 0 && currentReplicas.some(id => ids.includes(id)),
  )
  const topics = [...new Set(offline.map(({ topic }) => topic))]
  const migrating = topics.length > 0 ? await findMigrating(() => client.anyBroker(), topics) : null
  const mirror = offline.find(({ topic }) => migrating?.has(topic))
  if (mirror !== undefined)
    throw new CliError(
      `${toPartitionName(mirror)} has no leader to copy from. Start node ${mirror.currentReplicas.join(' or ')} and repeat this command. ${uncleanElectionAlternatives}`,
    )
  return planDecommission(layout, ids, options.reduceReplicationFactor === true, connectionFlags)
}

/** Prints the plan. Throws, before changing anything, if the nodes cannot be removed. */
async function planRemoval(removal: Removal, layout: Layout) {
  const { client, ids, options, print } = removal
  const voters = (await fetchVoters(client)).map(({ id }) => id)
  if (voters.length > 0 && voters.every(id => ids.includes(id))) {
    throw new CliError(
      `Removing ${formatNodes(voters, null)} would leave the quorum without voters. First add another voter: trimaran quorum add --id ID`,
    )
  }
  if (layout.brokers.every(({ id, isUp }) => !isUp || ids.includes(id)))
    throw new CliError('The removal would leave no running broker.')
  const moves = await planMoves(removal, layout)
  const report = planReport(layout, moves)
  if (report.partitions.length > 0) print(planText(report, options))
  const shrinking = moves
    .filter(({ from, replicas }) => replicas.length < from.length)
    .map(toPartitionName)
  if (shrinking.length > 0)
    print(`The replication factor drops for ${formatCountAndNames(shrinking, 'partition')}.`)
  return { ...report, leavingVoters: voters.filter(id => ids.includes(id)) }
}

function reportDryRun(
  { options, print }: Removal,
  { partitions, leavingVoters }: Awaited<ReturnType<typeof planRemoval>>,
): { readonly isDrained: boolean } {
  const isDrained = partitions.length + leavingVoters.length === 0
  if (leavingVoters.length > 0)
    print(`${nodesText(leavingVoters)} would be removed from the voters.`)
  print(isDrained ? 'The nodes have no replicas and are not voters.' : 'Nothing was changed.')
  if (options.check && !isDrained) process.exitCode = exitCodes.partialFailure
  return { isDrained }
}

/** In the result, which `--json` prints, `gone` lists the nodes that were unregistered. */
async function remove(removal: Removal, layout: Layout, local: LocalNodes | null) {
  const { client, ids, options, print } = removal
  const movedPartitions = await drain(removal, layout)
  print(`${formatCount(movedPartitions, 'partition')} moved to the other nodes.`)
  const voters = await removeVoters(client, ids)
  if (voters.length > 0) print(`${nodesAre(voters)} removed from the voters.`)
  if (local === null && ids.length > 0) {
    print(
      'Quarantined records are not reassigned. Before you discard a disk, run: trimaran strays list DATA_DIRECTORY',
    )
  }
  if (options.drainOnly || ids.length === 0) return { movedPartitions, gone: [] }
  if (local === null) return { movedPartitions, gone: await unregisterStopped(removal) }
  const keptDirectories = await deleteLocal(removal, layout, local)
  return {
    ...(ids.length === 1 && { removed: ids[0] }),
    movedPartitions,
    gone: ids,
    ...(keptDirectories.length > 0 && { keptDirectories }),
  }
}

/**
 * Cordons the nodes, moves their replicas away, and returns the number of moved partitions. Repeats
 * until the nodes are empty, because a topic created meanwhile with an explicit replica assignment
 * can use even a cordoned node.
 */
async function drain(removal: Removal, { brokers }: Layout): Promise<number> {
  const { client, ids, options } = removal
  const live = brokers.filter(({ id, isUp }) => isUp && ids.includes(id))
  const rejections = await Promise.all(live.map(broker => cordonBroker(client, broker)))
  const rejection = rejections.find(each => each !== null)
  if (rejection !== undefined)
    printWarning(
      `This cluster does not support cordoning, so new topics may still be placed on the nodes being removed: ${rejection}`,
    )
  for (let moved = 0; ;) {
    const moves = await planMoves(removal, await readLayout(client))
    await reassignWithProgress(client, moves, options)
    if (moves.length === 0) return moved
    moved += moves.length
  }
}

/** Unregisters the stopped nodes. A running node would register again, so it stays cordoned. */
async function unregisterStopped({ client, ids, options, print }: Removal): Promise<number[]> {
  const deadlineMs = performance.now() + 1000 * (options.wait ?? 0)
  const fetchRunning = async (): Promise<number[]> =>
    (await registeredBrokers(client))
      .filter(({ nodeId, isFenced }) => !isFenced && ids.includes(nodeId))
      .map(({ nodeId }) => nodeId)
  let running = await fetchRunning()
  while (running.length > 0 && performance.now() < deadlineMs) {
    await sleep(pollEveryMs)
    running = await fetchRunning()
  }
  const unregistered = ids.filter(id => !running.includes(id))
  if (unregistered.length > 0) {
    await unregisterBrokers(client, unregistered)
    print(bold(`${nodesAre(unregistered)} removed from the cluster.`))
  }
  if (running.length > 0) {
    const them = running.length === 1 ? 'it' : 'them'
    print(
      `${nodesAre(running)} drained but still running. Stop ${them}, then rerun this command to unregister ${them}.`,
    )
    if (options.wait !== undefined) process.exitCode = exitCodes.partialFailure
  }
  return unregistered
}

/**
 * Stops and unregisters nodes of a local cluster, and deletes their data. Returns the directories
 * that were kept because they may hold the only copy of some records.
 */
async function deleteLocal(
  { client, ids, print }: Removal,
  { brokers }: Layout,
  local: LocalNodes,
): Promise<string[]> {
  const { directory, state } = local
  const others = state.nodes.filter(({ id }) => !ids.includes(id))
  await stopNodes(directory, ids)
  print(`${nodesAre(ids)} stopped.`)
  const remainingCluster = {
    bootstrapServer: formatBootstrapServers(others),
    security: client.security,
  }
  await withClient(remainingCluster, rest => unregisterBrokers(rest, ids))
  writeState(directory, { ...state, nodes: others })
  const wasUp = new Set(brokers.filter(isFullyOnline).map(({ id }) => id))
  const keptDirectories = ids.flatMap(
    id => deleteOrKeepNodeDirectory(directory, id, !wasUp.has(id)) ?? [],
  )
  const remainingIds = others.map(({ id }) => id).join(', ')
  const data = keptDirectories.length > 0 ? '' : `, with ${ids.length === 1 ? 'its' : 'their'} data`
  print(`${bold(`${nodesAre(ids)} removed`)}${data}. Remaining nodes: ${remainingIds}.`)
  for (const path of keptDirectories) {
    print(straysTable(listUnrestoredStrays(path)))
    printWarning(
      `${path} is kept because it may hold the only copy of quarantined records. ` +
        `Delete it when you no longer need them. To restore them: trimaran strays restore --all${formatDirFlag(directory)}`,
    )
  }
  return keptDirectories
}
