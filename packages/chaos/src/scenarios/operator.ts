import { fileFaults, restoreFaults, type Harm } from '../faults.ts'
import type { Scenario, Scene } from './scenario.ts'
import { randomLeader, shuffled } from './steps.ts'

const takeDown = ({ nemesis, random }: Scene, node: number): Promise<void> =>
  nemesis.inject(random.pick(['stop', 'kill'] as const), node)

/**
 * A restore needs an outdated backup. Half of the time, a backup from an earlier round is reused.
 */
async function prepareBackup(scene: Scene, fault: Harm, node: number): Promise<void> {
  const { nemesis, random, wait } = scene
  if (!restoreFaults.includes(fault) || (nemesis.hasBackup(node) && random.chance(1, 2))) return
  await takeDown(scene, node)
  await nemesis.backUp(node)
  await nemesis.start(node)
  await nemesis.healed()
  await wait(500, 2000)
}

/** Applies a file fault to a leader or the controller while the other nodes keep running. */
export async function corruptOneNode(scene: Scene, fault: Harm): Promise<void> {
  const { nemesis, random, wait } = scene
  const node = await (random.chance(1, 3) ? nemesis.controller() : randomLeader(scene))
  await prepareBackup(scene, fault, node)
  await takeDown(scene, node)
  await nemesis.inject(fault, node)
  await wait(0, 1500)
  await nemesis.start(node)
}

/**
 * Stops all nodes and applies a file fault to the last one, which the metadata treats as the most
 * up to date. That node restarts first, usually followed by the node that stopped first and is
 * furthest behind. These two then form a majority without the most complete replica.
 */
export async function corruptLastStoppedNode(scene: Scene, fault: Harm): Promise<void> {
  const { nemesis, random, wait } = scene
  const order = shuffled(random, nemesis.nodes)
  const others = order.slice(0, -1)
  const last = order.at(-1) as number
  await prepareBackup(scene, fault, last)
  for (const node of order) {
    await takeDown(scene, node)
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
  round: scene =>
    scene.random.pick([corruptOneNode, corruptLastStoppedNode])(
      scene,
      scene.random.pick(fileFaults),
    ),
}
