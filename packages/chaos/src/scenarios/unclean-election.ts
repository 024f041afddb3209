/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support.
 */
import type { Scenario } from './scenario.ts'

/**
 * This always loses records, even with acks=all, because the topic allows unclean leader election.
 */
export const uncleanElection: Scenario = {
  name: 'unclean-election',
  words:
    'the last in-sync replica is killed and an out-of-sync one is elected (the topic allows it)',
  needs: ['kill', 'stop'],
  topicConfigs: { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' },
  async round({ nemesis, random, partitions, wait }) {
    const leader = await nemesis.leader(random.between(0, partitions - 1))
    const others = nemesis.nodes.filter(node => node !== leader)
    // Stop them sequentially, so that each leaves the ISR while a controller can still record the
    // change.
    for (const node of others) await nemesis.stop(node)
    await wait(500, 1500)
    await nemesis.kill(leader)
    await Promise.all(others.map(node => nemesis.start(node)))
    await wait(1000, 3000)
    await nemesis.start(leader)
  },
}
