/** The part of `rebalance` that moves replicas between the log directories of a node. */
import { setLogDirCordon } from '@trimaran/admin/balance/cordons'
import { type BrokerLayout, type Layout, readLayout } from '@trimaran/admin/balance/layout'
import { executeLogDirMoves } from '@trimaran/admin/balance/log-dir-executor'
import {
  logDirsAfter,
  planLogDirBalance,
  planLogDirDrain,
} from '@trimaran/admin/balance/log-dir-planner'
import type { PlannedMove } from '@trimaran/admin/balance/planner'
import {
  activeLogDirMoves,
  type LogDirMove,
  requestLogDirMoves,
  toCancellation,
} from '@trimaran/admin/log-dir-moves'
import { isOnline, replicaUsage } from '@trimaran/admin/log-dirs'
import { anyLogDir } from '@trimaran/admin/reassign-plan'
import { releaseLogDirThrottle } from '@trimaran/admin/replication-throttles'
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, formatCount, UsageError } from '@trimaran/common/tool'
import { formatSize } from '@trimaran/diagnostics/format'
import { privateApis } from '@trimaran/protocol'
import { printJson, printLine, printWarning, table } from '@trimaran/terminal/output'
import { logDirState } from './log-dirs.ts'
import { planReport, type ThrottleOptions, withProgress } from './reassignment-progress.ts'

interface Options extends ThrottleOptions {
  readonly dryRun?: boolean
  readonly json?: boolean
}

interface DrainTarget {
  readonly nodeId: number
  readonly path: string
}

type LogDirPlan = ReturnType<typeof toPlan>

const totalSize = (moves: readonly LogDirMove[]): number =>
  moves.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)

function toPlan(brokers: readonly BrokerLayout[], logDirMoves: readonly LogDirMove[]) {
  const logDirs = brokers.flatMap(broker => {
    const moves = logDirMoves.filter(({ nodeId }) => nodeId === broker.id)
    return broker.logDirs.map(directory => {
      const { path } = directory
      const { replicaCount: replicas, sizeBytes: bytes } = replicaUsage(directory)
      const added = moves.filter(({ to }) => to === path)
      const removed = moves.filter(({ from }) => from === path)
      const after = {
        replicas: replicas + added.length - removed.length,
        bytes: bytes + totalSize(added) - totalSize(removed),
      }
      const state = logDirState(directory)
      return { nodeId: broker.id, path, state, before: { replicas, bytes }, after }
    })
  })
  return { logDirs, logDirMoves }
}

function printPlan({ logDirs, logDirMoves: moves }: LogDirPlan, options: Options): void {
  if (options.json === true || logDirs.length === 0) return
  const change = (from: string, to: string): string => (from === to ? from : `${from} → ${to}`)
  const rows = logDirs.map(({ nodeId, path, state, before, after }) => [
    nodeId,
    path,
    change(`${before.replicas}`, `${after.replicas}`),
    change(formatSize(before.bytes), formatSize(after.bytes)),
    state === 'online' ? '' : state,
  ])
  printLine(`\n${table(['NODE', 'DIRECTORY', 'REPLICAS', 'SIZE', ''], rows)}`)
  if (moves.length === 0) return
  const rate = options.unthrottled ? '' : `, at up to ${formatSize(options.throttle)}/s per node`
  printLine(
    `\n${formatCount(moves.length, 'replica')} with ${formatSize(totalSize(moves))} to move between directories${rate}.`,
  )
}

/**
 * Returns the JSON report of a rebalance with its log directory moves. Those moves are also merged
 * into `partitions` as `log_dirs`, so that the report is a valid plan for `reassign --file`.
 */
export function reportWithLogDirs(layout: Layout, moves: readonly PlannedMove[], plan: LogDirPlan) {
  const reassigned = new Map(moves.map(move => [toPartitionName(move), move]))
  const byPartition = Map.groupBy(plan.logDirMoves, toPartitionName)
  const partitions = new Map<string, object>(reassigned)
  for (const each of layout.partitions) {
    const name = toPartitionName(each)
    const targets = byPartition.get(name)
    if (targets === undefined) continue
    const { topic, partition, sizeBytes, from, replicas } = reassigned.get(name) ?? each
    const paths = replicas.map(id => targets.find(({ nodeId }) => nodeId === id)?.to ?? anyLogDir)
    partitions.set(name, { topic, partition, sizeBytes, from, replicas, log_dirs: paths })
  }
  return { ...planReport(layout, moves), partitions: [...partitions.values()], ...plan }
}

/** Balances each node's directories as they are once the reassignments in `moves` are complete. */
export async function balanceLogDirs(
  client: ClusterClient,
  layout: Layout,
  moves: readonly PlannedMove[],
  options: Options,
): Promise<LogDirPlan> {
  const hasSeveralLogDirs = ({ logDirs }: BrokerLayout): boolean => logDirs.length > 1
  const isStale = !options.dryRun && moves.length > 0 && layout.brokers.some(hasSeveralLogDirs)
  const brokers = (isStale ? await readLayout(client) : layout).brokers
    .filter(hasSeveralLogDirs)
    .map(broker => ({ ...broker, logDirs: logDirsAfter(broker, moves) }))
  const plan = toPlan(brokers, brokers.flatMap(planLogDirBalance))
  printPlan(plan, options)
  const ids = brokers.map(({ id }) => id)
  if (!options.dryRun)
    await withProgress(options, each => executeLogDirMoves(client, ids, plan.logDirMoves, each))
  return plan
}

export function parseDrainTarget(text: string): DrainTarget {
  const [, node, path] = /^(\d+):(.+?)\/*$/.exec(text) ?? []
  if (path !== undefined) return { nodeId: Number(node), path }
  throw new UsageError(
    `--drain expects a node id and a log directory, such as 1:/disk2/trimaran, not "${text}".`,
  )
}

function findTarget({ brokers }: Layout, { nodeId, path }: DrainTarget) {
  const broker = brokers.find(({ id }) => id === nodeId)
  if (broker === undefined) {
    const ids = brokers.map(({ id }) => id).join(', ')
    throw new CliError(`There is no broker ${nodeId}. Brokers: ${ids}.`)
  }
  if (!broker.isUp) throw new CliError(`Node ${nodeId} is down. Start it and repeat this command.`)
  const directory = broker.logDirs.find(each => each.path === path)
  if (directory !== undefined) return { broker, directory }
  const paths = broker.logDirs.map(each => each.path).join(', ')
  throw new CliError(`${path} is not a log directory of node ${nodeId}, which has ${paths}.`)
}

async function planDrain(client: ClusterClient, target: DrainTarget) {
  const layout = await readLayout(client)
  const { broker, directory } = findTarget(layout, target)
  if (!isOnline(directory)) {
    throw new CliError(
      `${target.path} on node ${broker.id} is offline, so its replicas cannot be copied. Repair or replace the disk (docs/operate/log-directories.md).`,
    )
  }
  return { layout, broker, moves: planLogDirDrain(broker, target.path) }
}

export async function drainLogDir(
  client: ClusterClient,
  target: DrainTarget,
  options: Options,
): Promise<void> {
  const { nodeId, path } = target
  const { layout, broker, moves } = await planDrain(client, target)
  const plan = toPlan([broker], moves)
  printPlan(plan, options)
  // Apache Kafka describes its directories in no particular order.
  const isFirst =
    broker.logDirs[0]?.path === path &&
    (await client.anyBroker()).versionOf(privateApis.describeNode) !== null
  if (isFirst)
    printWarning(
      `${path} is the first log directory of node ${nodeId}, and cannot be removed. A drain moves ` +
        "neither the node's identity nor its metadata log, which may be the cluster's only copy.",
    )
  let result = 'Nothing was changed.'
  if (!options.dryRun) {
    const rejection = await setLogDirCordon(client, broker, path, true)
    if (rejection !== null)
      printWarning(`${path} cannot be cordoned, so it may still get new replicas: ${rejection}`)
    // Replicas may have been created in the directory before the cordon took effect.
    let remaining = moves
    do {
      const batch = remaining
      await withProgress(options, each => executeLogDirMoves(client, [nodeId], batch, each))
      remaining = (await planDrain(client, target)).moves
    } while (remaining.length > 0)
    const advice = isFirst
      ? 'Keep this directory. To retire its disk, stop the node, copy the whole directory to the new disk, and list the copy first in log.dirs.'
      : 'Quarantined records are not moved. Before you discard the disk, run: trimaran strays list DIRECTORY'
    result = `${path} on node ${nodeId} is drained${rejection === null ? ' and cordoned' : ''}.
${advice}`
  }
  const isDrained = !options.dryRun || moves.length === 0
  if (options.json === true)
    printJson({
      ...reportWithLogDirs(layout, [], plan),
      isDrained,
      ...(isFirst && { isRemovable: false }),
    })
  else printLine(result)
}

export async function cancelDrain(
  client: ClusterClient,
  target: DrainTarget,
  options: Options,
): Promise<void> {
  const { nodeId, path } = target
  const { broker } = findTarget(await readLayout(client), target)
  // Uncordon first, because Kafka does not cancel a move out of a cordoned directory.
  const rejection = await setLogDirCordon(client, broker, path, false)
  if (rejection !== null) throw new CliError(`${path} cannot be uncordoned: ${rejection}`)
  const active = activeLogDirMoves(new Map([[nodeId, broker.logDirs]]))
  const moves = active.filter(({ from }) => from === path)
  await requestLogDirMoves(client, moves.map(toCancellation))
  await releaseLogDirThrottle(client, [nodeId])
  if (options.json === true) printJson({ cancelledPartitions: 0, cancelledMoves: moves.length })
  else
    printLine(
      `Cancelled ${formatCount(moves.length, 'move')}. ${path} on node ${nodeId} is now uncordoned.`,
    )
}
