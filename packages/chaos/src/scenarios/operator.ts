/**
 * A chaos scenario that simulates operator mistakes with the files of a stopped node. `words` is
 * the description shown to the user, and `needs` lists the faults that the cluster must support.
 * `compacts` adds compacted topics to the workload.
 */
import { fileFaults, restoreFaults, type FileFault } from '../faults.ts'
import type { Scenario, ScenarioContext } from './scenario.ts'
import { randomLeader, shuffled } from './steps.ts'

const stopOrKill = ({ nemesis, random }: ScenarioContext, node: number): Promise<void> =>
  nemesis.inject(random.pick(['stop', 'kill'] as const), node)

/**
 * Takes the outdated backup that a restore fault needs, and does nothing for other faults. Half of
 * the time, a backup from an earlier round is reused.
 */
async function prepareBackup(
  context: ScenarioContext,
  fault: FileFault,
  node: number,
): Promise<void> {
  const { nemesis, random, wait } = context
  if (!restoreFaults.includes(fault) || (nemesis.hasBackup(node) && random.chance(1, 2))) return
  await stopOrKill(context, node)
  await nemesis.backUp(node)
  await nemesis.start(node)
  await nemesis.healed()
  await wait(500, 2000)
}

/** Applies a file fault to a leader or the controller while the other nodes keep running. */
export async function corruptOneNode(context: ScenarioContext, fault: FileFault): Promise<void> {
  const { nemesis, random, wait } = context
  const node = await (random.chance(1, 3) ? nemesis.controller() : randomLeader(context))
  await prepareBackup(context, fault, node)
  await stopOrKill(context, node)
  await nemesis.inject(fault, node)
  await wait(0, 1500)
  await nemesis.start(node)
}

/**
 * Stops all nodes and applies a file fault to the last one, which the metadata treats as the most
 * up to date. That node restarts first, usually followed by the node that stopped first and is
 * furthest behind. These two then form a majority without the most complete replica.
 */
export async function corruptLastStoppedNode(
  context: ScenarioContext,
  fault: FileFault,
): Promise<void> {
  const { nemesis, random, wait } = context
  const order = shuffled(random, nemesis.nodes)
  const others = order.slice(0, -1)
  const last = order.at(-1) as number
  await prepareBackup(context, fault, last)
  for (const node of order) {
    await stopOrKill(context, node)
    await wait(0, 2000)
  }
  await nemesis.inject(fault, last)
  const starts: Promise<void>[] = []
  for (const node of [last, ...(random.chance(3, 4) ? others : others.toReversed())]) {
    if (starts.length > 0) await (starts.length === 1 ? wait(0, 2000) : wait(3000, 7000))
    // `start` resolves when the node is ready, which may require the remaining nodes. Errors are
    // rethrown below.
    const start = nemesis.start(node)
    start.catch(() => {})
    starts.push(start)
  }
  await Promise.all(starts)
}

export const operator: Scenario = {
  name: 'operator',
  words: "a stopped node's files are deleted, truncated, corrupted or restored from a backup",
  needs: ['kill', 'stop', ...fileFaults],
  nodesMin: 3,
  compacts: true,
  round: context =>
    context.random.pick([corruptOneNode, corruptLastStoppedNode])(
      context,
      context.random.pick(fileFaults),
    ),
}
