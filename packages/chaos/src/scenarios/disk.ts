/**
 * Chaos scenarios with disk faults. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import type { Scenario } from './scenario.ts'
import { randomLeader, injectIntoLeader } from './steps.ts'

export const slowDisk: Scenario = {
  name: 'slow-disk',
  words: "a leader's disk operations take up to 300 ms longer",
  needs: ['slow-disk'],
  round: injectIntoLeader('slow-disk', ({ wait }) => wait(1000, 6000)),
}

/**
 * Nodes must survive a full disk. This scenario never restarts them, so `repair-disk` fails the run
 * if one has exited.
 */
export const diskFull: Scenario = {
  name: 'disk-full',
  words:
    "a leader's disk, or every disk, fills up mid-write; nodes must stay up and recover once space is freed",
  needs: ['fill-disk'],
  compacts: true,
  async round(context) {
    const { nemesis, random, wait } = context
    const nodes = random.chance(1, 3) ? nemesis.nodes : [await randomLeader(context)]
    await Promise.all(nodes.map(node => nemesis.inject('fill-disk', node)))
    await wait(500, 5000)
    await Promise.all(nodes.map(node => nemesis.revert('repair-disk', node)))
  },
}

export const powerLoss: Scenario = {
  name: 'power-loss',
  words: 'a leader loses power, and with it any data that was not fsynced',
  needs: ['cut-power'],
  compacts: true,
  round: injectIntoLeader('cut-power', ({ wait }) => wait(500, 3000)),
}

/** Nodes on one machine sync acks=all writes by default. An explicit flush setting loses them. */
export const blackout: Scenario = {
  name: 'blackout',
  words: 'all nodes lose power simultaneously, as if their machine did',
  needs: ['cut-power'],
  compacts: true,
  async round({ nemesis, wait }) {
    await Promise.all(nemesis.nodes.map(node => nemesis.inject('cut-power', node)))
    await wait(0, 1000)
    await Promise.all(nemesis.nodes.map(node => nemesis.start(node)))
  },
}
