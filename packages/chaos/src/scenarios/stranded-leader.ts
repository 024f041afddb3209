/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support.
 */
import type { Scenario } from './scenario.ts'

/**
 * With acks=1 this always loses records: the leader acknowledges unreplicated records and is then
 * killed.
 */
export const strandedLeader: Scenario = {
  name: 'stranded-leader',
  words:
    'all nodes but one leader are paused; it continues alone and is killed as the others resume',
  needs: ['kill', 'pause'],
  settings: {
    // By default, an isolated leader does not acknowledge acks=1 writes.
    'acks.one.wait.for.followers': 'false',
    'silence.detection.enable': 'false',
    'disconnect.detection.enable': 'true',
    // Up to 64 fetches of a follower wait one after another, and all must expire during the pause.
    'replica.fetch.wait.max.ms': '5',
  },
  async round({ nemesis, random, partitions, wait }) {
    const leader = await nemesis.leader(random.between(0, partitions - 1))
    const others = nemesis.nodes.filter(node => node !== leader)
    for (const node of others) await nemesis.pause(node)
    // The responses to fetches that are already in flight reach the followers when they resume.
    // Only records written after the last of those responses are lost.
    await wait(3500, 4000)
    await nemesis.kill(leader)
    for (const node of others) await nemesis.resume(node)
    await wait(500, 3000)
    await nemesis.start(leader)
  },
}
