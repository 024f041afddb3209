import { harms, restores, type Harm } from '../faults.ts'
import type { Scenario, Scene } from './scenario.ts'
import { anyLeader, shuffled } from './steps.ts'

const takeDown = ({ torture: nemesis, random }: Scene, node: number): Promise<void> =>
  nemesis.strike(random.pick(['stop', 'kill'] as const), node)

/** A restore needs a backup that the cluster has moved on from. Half of the times that of an earlier round serves. */
async function prepare(scene: Scene, harm: Harm, node: number): Promise<void> {
  const { torture: nemesis, random, wait } = scene
  if (!restores.includes(harm) || (nemesis.hasBackup(node) && random.chance(1, 2))) return
  await takeDown(scene, node)
  await nemesis.backUp(node)
  await nemesis.start(node)
  await nemesis.healed()
  await wait(500, 2000)
}

/** A leader or the controller is harmed while the others serve. */
export async function harmOne(scene: Scene, harm: Harm): Promise<void> {
  const { torture: nemesis, random, wait } = scene
  const node = await (random.chance(1, 3) ? nemesis.controller() : anyLeader(scene))
  await prepare(scene, harm, node)
  await takeDown(scene, node)
  await nemesis.strike(harm, node)
  await wait(0, 1500)
  await nemesis.start(node)
}

/**
 * All nodes go down, and the last one is harmed: the metadata trust that one most. It starts first, and mostly the node
 * that went down first and lacks the most comes next, so that these two have a majority without the best copy.
 */
export async function harmLast(scene: Scene, harm: Harm): Promise<void> {
  const { torture: nemesis, random, wait } = scene
  const order = shuffled(random, nemesis.nodes)
  const others = order.slice(0, -1)
  const last = order.at(-1) as number
  await prepare(scene, harm, last)
  for (const node of order) {
    await takeDown(scene, node)
    await wait(0, 2000)
  }
  await nemesis.strike(harm, last)
  const starts: Promise<void>[] = []
  for (const node of [last, ...(random.chance(3, 4) ? others : others.toReversed())]) {
    if (starts.length > 0) await (starts.length === 1 ? wait(0, 2000) : wait(3000, 7000))
    // A start ends when the node serves, which may take the nodes after it. Its error is thrown below.
    const start = nemesis.start(node)
    start.catch(() => {})
    starts.push(start)
  }
  await Promise.all(starts)
}

export const operator: Scenario = {
  name: 'operator',
  words: 'files of a node that is down vanish, shrink, or come back from a backup',
  needs: ['kill', 'stop', ...harms],
  nodesMin: 3,
  compacts: true,
  round: scene => scene.random.pick([harmOne, harmLast])(scene, scene.random.pick(harms)),
}
