import type { Fault } from '../faults.ts'
import type { Scenario, Scene } from './scenario.ts'
import { anyLeader, strikeLeader, waitAroundSession } from './steps.ts'

/** Cuts a node off for a while, in one of the ways that the cluster supports. */
async function isolate(scene: Scene, node: number, ways: readonly Fault[]): Promise<void> {
  const { torture: nemesis, random } = scene
  await nemesis.strike(random.pick(ways.filter(way => nemesis.can.has(way))), node)
  await waitAroundSession(scene)
  await nemesis.reconnect(node)
}

export const partition: Scenario = {
  name: 'partition',
  words: 'a leader is cut off without a word; half of the times its clients still reach it',
  needs: ['unplug'],
  compacts: true,
  wants: ['cut'],
  round: async scene => isolate(scene, await anyLeader(scene), ['unplug', 'cut']),
}

export const oneWayPartition: Scenario = {
  name: 'one-way-partition',
  words: 'a leader does not hear the other nodes, or they do not hear it',
  needs: ['mute', 'deafen'],
  round: async scene => isolate(scene, await anyLeader(scene), ['mute', 'deafen']),
}

export const controllerPartition: Scenario = {
  name: 'controller-partition',
  words: 'the active controller is cut off without a word',
  needs: ['unplug'],
  wants: ['cut'],
  round: async scene => isolate(scene, await scene.torture.controller(), ['unplug', 'cut']),
}

export const slowLinks: Scenario = {
  name: 'slow-links',
  words: "a leader's links to nodes and clients take 100 ms longer, each way",
  needs: ['slow-links'],
  round: strikeLeader('slow-links', ({ wait }) => wait(1000, 6000)),
}
