import type { Scenario } from './scenario.ts'

/** This loses records for certain, even with acks=all: the topic allows leaders that lack committed records. */
export const uncleanElection: Scenario = {
  name: 'unclean-election',
  words: 'a leader that is the last in the ISR dies, and one that lags leads (the topic allows it)',
  needs: ['kill', 'stop'],
  topicConfigs: { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' },
  async round({ torture: nemesis, random, partitions, wait }) {
    const leader = await nemesis.leader(random.between(0, partitions - 1))
    const others = nemesis.nodes.filter(node => node !== leader)
    // Stop these nodes one by one, so that each leaves the ISR while there is still a controller that can record it.
    for (const node of others) await nemesis.stop(node)
    await wait(500, 1500)
    await nemesis.kill(leader)
    await Promise.all(others.map(node => nemesis.start(node)))
    await wait(1000, 3000)
    await nemesis.start(leader)
  },
}
