/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import type { Scenario } from './scenario.ts'
import { injectIntoLeader, randomLeader, shuffled } from './steps.ts'

const storeFaults = ['fail-store', 'hang-store', 'flaky-store'] as const

export const objectStore: Scenario = {
  name: 'object-store',
  words: 'the object store of tiered topics fails or hangs, and leaders crash or lose their disks',
  needs: [...storeFaults, 'kill', 'new-disk'],
  nodesMin: 3,
  compacts: true,
  // Uploading a segment writes and fsyncs four objects, so uploads could not keep up with the
  // workload's usual rate of one segment per second.
  topicConfigs: { 'segment.ms': '4000' },
  async round(context) {
    const { nemesis, random, wait } = context
    for (const fault of shuffled(random, storeFaults)) {
      const nodes = random.chance(2, 3) ? nemesis.nodes : [await randomLeader(context)]
      await Promise.all(nodes.map(node => nemesis.inject(fault, node)))
      await wait(2000, 5000)
      if (random.chance(1, 2)) await injectIntoLeader('kill', () => wait(500, 3000))(context)
      await nemesis.revertAll()
      await nemesis.healed()
      await wait(1000, 3000)
    }
    // The node must rebuild its replicas from the store and the leaders' local segments.
    const leader = await randomLeader(context)
    await nemesis.kill(leader)
    await nemesis.inject('new-disk', leader)
    await nemesis.start(leader)
  },
}
