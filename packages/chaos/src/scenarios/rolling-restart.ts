/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import { shuffled } from './steps.ts'
import type { Scenario } from './scenario.ts'

export const rollingRestart: Scenario = {
  name: 'rolling-restart',
  words: 'each node is shut down gracefully and restarted, one at a time',
  needs: ['stop'],
  compacts: true,
  async round({ nemesis, random, wait }) {
    for (const node of shuffled(random, nemesis.nodes)) {
      await nemesis.stop(node)
      await wait(0, 500)
      await nemesis.start(node)
      await nemesis.healed()
    }
  },
}
