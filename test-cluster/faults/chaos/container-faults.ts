import { revertActionOf } from '@trimaran/chaos/faults'
import type { Scenario } from 'trimaran/chaos'

const needs = ['kill', 'stop', 'pause', 'unplug', 'slow-disk', 'fill-disk', 'cut-power'] as const

/** A test gives this file to `chaos run --scenario`. */
export const containerFaults: Scenario = {
  name: 'container-faults',
  words: 'the leader of partition 0 gets every fault that a container can be given',
  needs,
  async round({ nemesis, wait }) {
    for (const fault of needs) {
      const leader = await nemesis.leader(0)
      await nemesis.inject(fault, leader)
      await wait(700, 700)
      await nemesis.revert(revertActionOf(fault), leader)
      await nemesis.healed()
    }
  },
}
