import type { ClusterClient } from '@trimaran/client'
import {
  planInputOf,
  readLayout,
  readPartitions,
  withMovesUnderWay,
  type Layout,
} from '@trimaran/admin/balance/layout'
import { callOff, electPreferred } from '@trimaran/admin/balance/mover'
import { planRebalance } from '@trimaran/admin/balance/planner'
import { CliError, count, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientVerbOptions } from '../program/options.ts'
import { moveShowingProgress, planText, reportOf, type ThrottleOptions } from './moving.ts'

interface RebalanceOptions extends ClientVerbOptions, ThrottleOptions {
  readonly dryRun?: boolean
  readonly cancel?: boolean
}

export async function rebalance(options: RebalanceOptions): Promise<void> {
  if (options.cancel && options.dryRun)
    throw new UsageError('--cancel and --dry-run exclude each other; give only one.')
  await withClient(options, async client => {
    if (!options.cancel) return spread(client, options)
    const cancelledPartitions = await callOff(client, null)
    if (options.json === true) printJson({ cancelledPartitions })
    else printLine(`Cancelled ${count(cancelledPartitions, 'move')}, and removed the throttle.`)
  })
}

async function spread(client: ClusterClient, options: RebalanceOptions): Promise<void> {
  const say = options.json === true ? () => {} : printLine
  const layout = await readLayout(client)
  checkBrokers(layout)
  const moves = withMovesUnderWay(layout, planRebalance(planInputOf(layout)))
  const report = reportOf(layout, moves)
  say(planText(report, options))
  if (moves.length === 0) say('\nNo move would make the cluster more even.')
  if (options.dryRun) {
    if (moves.length > 0) say('Nothing was changed.')
  } else {
    await moveShowingProgress(client, moves, options)
    const elected = await electPreferred(client, await readPartitions(client, null))
    if (moves.length > 0) say('The cluster is rebalanced.')
    else if (elected > 0) say(`${count(elected, 'leadership')} went back to the first replica.`)
  }
  if (options.json === true) printJson(report)
}

function checkBrokers({ brokers, partitions }: Layout): void {
  const holders = new Set(partitions.flatMap(({ replicas }) => replicas))
  for (const { id, isUp, isCordoned, roomBytes } of brokers) {
    if (!isUp && holders.has(id)) {
      throw new CliError(
        `Node ${id} is down, and its partitions cannot move without it. Start it, or take it out with: trimaran cluster remove ${id}`,
      )
    }
    if (!isUp) printWarning(`Node ${id} is down, and gets no replicas.`)
    else if (isCordoned)
      printWarning(
        `Node ${id} is cordoned, and left as it is. To end that: trimaran cluster remove ${id} --cancel`,
      )
    else if (roomBytes < 0) printWarning(`Node ${id} has a full disk, and gets no replicas.`)
  }
}
