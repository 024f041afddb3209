import type { Scenario } from './scenario.ts'

export const pause: Scenario = {
  name: 'pause',
  words: 'a leader hangs with its connections open (SIGSTOP), and wakes up believing that it leads',
  needs: ['pause'],
  compacts: true,
  async round({ torture: nemesis, random, partitions, wait }) {
    const leader = await nemesis.leader(random.between(0, partitions - 1))
    await nemesis.pause(leader)
    // A broker's session is 9 s. Half of the times the pause is shorter; otherwise other nodes take over.
    if (random.chance(1, 2)) await wait(200, 2500)
    else await wait(10_000, 13_000)
    await nemesis.resume(leader)
  },
}
