import type { Scenario } from './scenario.ts'

/** With acks=1 this loses records for certain: the leader acknowledges some that no other node has, and then dies. */
export const strandedLeader: Scenario = {
  name: 'stranded-leader',
  words: 'all but one leader hang; it goes on alone, and dies as the others wake up',
  needs: ['kill', 'pause'],
  // With fast failure detection, a leader that is alone does not acknowledge acks=1.
  settings: { 'silence.detection.enable': 'false' },
  async round({ torture: nemesis, random, partitions, wait }) {
    const leader = await nemesis.leader(random.between(0, partitions - 1))
    const others = nemesis.nodes.filter(node => node !== leader)
    for (const node of others) await nemesis.pause(node)
    await wait(200, 800)
    await nemesis.kill(leader)
    for (const node of others) await nemesis.resume(node)
    await wait(500, 3000)
    await nemesis.start(leader)
  },
}
