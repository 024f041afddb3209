import type { Scenario } from 'trimaran/chaos'

const inTurn = [
  ['unplug', 'reconnect'],
  ['cut', 'reconnect'],
  ['mute', 'reconnect'],
  ['deafen', 'reconnect'],
  ['slow-links', 'reconnect'],
  ['slow-disk', 'repair-disk'],
  ['fill-disk', 'repair-disk'],
  ['cut-power', 'start'],
] as const

/** Injects each network and disk fault into a leader once, which is all that CI has time for. */
export const everyFault: Scenario = {
  name: 'every-fault',
  words: 'a leader is cut off in every way there is, and its disk fails in every way there is',
  needs: inTurn.map(([fault]) => fault),
  async round({ nemesis, random, partitions, wait }) {
    for (const [fault, remedy] of inTurn) {
      const leader = await nemesis.leader(random.between(0, partitions - 1))
      await nemesis.inject(fault, leader)
      await wait(600, 900)
      await nemesis.revert(remedy, leader)
      await nemesis.healed()
      await wait(200, 300)
    }
  },
}
