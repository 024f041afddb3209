/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import { shuffled } from './steps.ts'
import type { Scenario } from './scenario.ts'

export const allKill: Scenario = {
  name: 'all-kill',
  words: 'all nodes are killed at nearly the same time, then restart from their disks',
  needs: ['kill'],
  compacts: true,
  async round({ nemesis, random, wait }) {
    for (const node of shuffled(random, nemesis.nodes)) {
      await nemesis.kill(node)
      await wait(0, 50)
    }
    await Promise.all(nemesis.nodes.map(node => nemesis.start(node)))
  },
}
