import type { ClusterClient } from '@trimaran/client'
import {
  toPlanInput,
  readLayout,
  readPartitions,
  withActiveReassignments,
  type Layout,
} from '@trimaran/admin/balance/layout'
import { cancelMoves, electPreferred } from '@trimaran/admin/balance/plan-executor'
import { planRebalance } from '@trimaran/admin/balance/planner'
import { CliError, count, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import {
  reassignWithProgress,
  planText,
  planReport,
  type ThrottleOptions,
} from './reassignment-progress.ts'

interface RebalanceOptions extends ClientCommandOptions, ThrottleOptions {
  readonly dryRun?: boolean
  readonly cancel?: boolean
}

export async function rebalance(options: RebalanceOptions): Promise<void> {
  if (options.cancel && options.dryRun)
    throw new UsageError('Specify only one of --cancel and --dry-run.')
  await withClient(options, async client => {
    if (!options.cancel) return runRebalance(client, options)
    const cancelledPartitions = await cancelMoves(client, null)
    if (options.json === true) printJson({ cancelledPartitions })
    else
      printLine(`Cancelled ${count(cancelledPartitions, 'reassignment')} and removed the throttle.`)
  })
}

async function runRebalance(client: ClusterClient, options: RebalanceOptions): Promise<void> {
  const print = options.json === true ? () => {} : printLine
  const layout = await readLayout(client)
  checkBrokers(layout)
  const moves = withActiveReassignments(layout, planRebalance(toPlanInput(layout)))
  const report = planReport(layout, moves)
  print(planText(report, options))
  if (moves.length === 0) print('\nThe cluster is already balanced.')
  if (options.dryRun) {
    if (moves.length > 0) print('Nothing was changed.')
  } else {
    await reassignWithProgress(client, moves, options)
    const elected = await electPreferred(client, await readPartitions(client, null))
    if (moves.length > 0) print('The cluster is rebalanced.')
    else if (elected > 0) print(`Elected the preferred leader for ${count(elected, 'partition')}.`)
  }
  if (options.json === true) printJson(report)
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
