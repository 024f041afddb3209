/**
 * Chaos scenarios with network faults. `cut` isolates a node from the other nodes, and `unplug`
 * also from clients. `mute` and `deafen` block only its outbound or inbound traffic. `words` is the
 * description shown to the user, and `needs` lists the faults that the cluster must support.
 * `wants` lists optional faults, and `nemesis.can` the supported ones. `compacts` adds compacted
 * topics to the workload.
 */
import type { Fault } from '../faults.ts'
import type { Scenario, ScenarioContext } from './scenario.ts'
import { randomLeader, injectIntoLeader, waitAroundSessionTimeout } from './steps.ts'

/** Isolates a node temporarily, using one of the given faults that the target supports. */
async function isolate(
  context: ScenarioContext,
  node: number,
  faults: readonly Fault[],
): Promise<void> {
  const { nemesis, random } = context
  await nemesis.inject(random.pick(faults.filter(fault => nemesis.can.has(fault))), node)
  await waitAroundSessionTimeout(context)
  await nemesis.reconnect(node)
}

export const partition: Scenario = {
  name: 'partition',
  words: 'a leader is isolated by a network partition; half of the time clients can still reach it',
  needs: ['unplug'],
  compacts: true,
  wants: ['cut'],
  round: async context => isolate(context, await randomLeader(context), ['unplug', 'cut']),
}

export const oneWayPartition: Scenario = {
  name: 'one-way-partition',
  words: 'traffic between a leader and the other nodes is blocked in one direction',
  needs: ['mute', 'deafen'],
  round: async context => isolate(context, await randomLeader(context), ['mute', 'deafen']),
}

export const controllerPartition: Scenario = {
  name: 'controller-partition',
  words: 'the active controller is isolated by a network partition',
  needs: ['unplug'],
  wants: ['cut'],
  round: async context => isolate(context, await context.nemesis.controller(), ['unplug', 'cut']),
}

export const slowLinks: Scenario = {
  name: 'slow-links',
  words: "a leader's links to nodes and clients get 100 ms of extra latency each way",
  needs: ['slow-links'],
  round: injectIntoLeader('slow-links', ({ wait }) => wait(1000, 6000)),
}
