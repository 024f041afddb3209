import type { Scenario } from './scenario.ts'

export const leaderKill: Scenario = {
  name: 'leader-kill',
  words: 'the leader of some partition dies without a word, and comes back a little later',
  needs: ['kill'],
  compacts: true,
  async round({ torture: nemesis, random, partitions, wait }) {
    const leader = await nemesis.leader(random.between(0, partitions - 1))
    await nemesis.kill(leader)
    await wait(500, 3000)
    await nemesis.start(leader)
  },
}
