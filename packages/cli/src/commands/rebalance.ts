/**
 * `trimaran rebalance`: evens out replicas across brokers, then across each broker's log
 * directories. A cordoned broker or directory receives no new replicas.
 */
import type { ClusterClient } from '@trimaran/client'
import {
  toPlanInput,
  readLayout,
  readPartitions,
  requireOnlineReplicas,
  withActiveReassignments,
  type Layout,
} from '@trimaran/admin/balance/layout'
import { cancelMoves, electPreferredLeaders } from '@trimaran/admin/balance/plan-executor'
import { planRebalance } from '@trimaran/admin/balance/planner'
import { requestLogDirMoves, toCancellation, tryLogDirQuery } from '@trimaran/admin/log-dir-moves'
import { releaseLogDirThrottle } from '@trimaran/admin/replication-throttles'
import { CliError, formatCount, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { fetchLogDirMoves } from './log-dirs.ts'
import {
  balanceLogDirs,
  cancelDrain,
  drainLogDir,
  parseDrainTarget,
  reportWithLogDirs,
} from './rebalance-log-dirs.ts'
import {
  reassignWithProgress,
  planText,
  planReport,
  type ThrottleOptions,
} from './reassignment-progress.ts'

interface RebalanceOptions extends ClientCommandOptions, ThrottleOptions {
  readonly dryRun?: boolean
  readonly cancel?: boolean
  readonly logDirsOnly?: boolean
  readonly drain?: string
  readonly varyFollowers?: boolean
}

export async function rebalance(options: RebalanceOptions): Promise<void> {
  if (options.cancel && options.dryRun)
    throw new UsageError('Specify only one of --cancel and --dry-run.')
  const target = options.drain === undefined ? null : parseDrainTarget(options.drain)
  await withClient(options, client => {
    if (target !== null)
      return (options.cancel ? cancelDrain : drainLogDir)(client, target, options)
    if (options.cancel) return cancel(client, options)
    return (options.logDirsOnly ? rebalanceLogDirs : runRebalance)(client, options)
  })
}

async function cancel(client: ClusterClient, options: RebalanceOptions): Promise<void> {
  const cancelledPartitions = options.logDirsOnly ? 0 : await cancelMoves(client, null)
  const found = await tryLogDirQuery(client, () => fetchLogDirMoves(client), printWarning)
  const moves = found ?? []
  await requestLogDirMoves(client, moves.map(toCancellation))
  if (found !== null) await releaseLogDirThrottle(client)
  if (options.json === true) return printJson({ cancelledPartitions, cancelledMoves: moves.length })
  const movesText =
    moves.length === 0 ? '' : ` and ${formatCount(moves.length, 'log directory move')},`
  printLine(
    `Cancelled ${formatCount(cancelledPartitions, 'reassignment')}${movesText} and removed the throttle.`,
  )
}

async function rebalanceLogDirs(client: ClusterClient, options: RebalanceOptions): Promise<void> {
  const layout = await readLayout(client)
  for (const { id, isUp } of layout.brokers)
    if (!isUp) printWarning(`Node ${id} is down, so its log directories are not balanced.`)
  const plan = await balanceLogDirs(client, layout, [], options)
  if (options.json === true) printJson(reportWithLogDirs(layout, [], plan))
  else if (plan.logDirs.length === 0) printLine('No running node has more than one log directory.')
  else if (plan.logDirMoves.length === 0) printLine('\nThe log directories are already balanced.')
  else printLine(options.dryRun ? 'Nothing was changed.' : 'The log directories are rebalanced.')
}

async function runRebalance(client: ClusterClient, options: RebalanceOptions): Promise<void> {
  const print = options.json === true ? () => {} : printLine
  const layout = await readLayout(client)
  checkBrokers(layout)
  const planned = planRebalance(toPlanInput(layout), { variesFollowers: options.varyFollowers })
  const moves = withActiveReassignments(layout, planned)
  requireOnlineReplicas(layout, moves)
  print(planText(planReport(layout, moves), options))
  let elected = 0
  if (!options.dryRun) {
    await reassignWithProgress(client, moves, options, { keepsReplicationFactor: true })
    elected = await electPreferredLeaders(client, await readPartitions(client, null))
  }
  const plan = await balanceLogDirs(client, layout, moves, options)
  if (moves.length + plan.logDirMoves.length > 0)
    print(options.dryRun ? 'Nothing was changed.' : 'The cluster is rebalanced.')
  else {
    print('\nThe cluster is already balanced.')
    if (elected > 0) print(`Elected the preferred leader for ${formatCount(elected, 'partition')}.`)
  }
  if (options.json === true) printJson(reportWithLogDirs(layout, moves, plan))
}

function checkBrokers({ brokers, partitions }: Layout): void {
  const hostingBrokers = new Set(partitions.flatMap(({ replicas }) => replicas))
  for (const { id, isUp, isCordoned, availableBytes } of brokers) {
    if (!isUp && hostingBrokers.has(id)) {
      throw new CliError(
        `Node ${id} is down, so its partitions cannot be rebalanced. Start it, or decommission it with: trimaran cluster remove ${id}`,
      )
    }
    if (!isUp) printWarning(`Node ${id} is down and will not receive replicas.`)
    else if (isCordoned)
      printWarning(
        `Node ${id} is cordoned and excluded from the rebalance. To uncordon it: trimaran cluster remove ${id} --cancel`,
      )
    else if (availableBytes < 0)
      printWarning(`Node ${id} has a full disk and will not receive replicas.`)
  }
}
