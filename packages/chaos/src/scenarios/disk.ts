import type { Fault } from '../faults.ts'
import type { Scenario } from './scenario.ts'
import { strikeLeader } from './steps.ts'

export const slowDisk: Scenario = {
  name: 'slow-disk',
  words: "a leader's disk takes up to 300 ms longer for whatever waits for it",
  needs: ['slow-disk'],
  round: strikeLeader('slow-disk', ({ wait }) => wait(1000, 6000)),
}

/** A fault of its disk ends a leader's process, which then starts again with what is on the disk. */
const stopped = (name: string, fault: Fault, words: string): Scenario => ({
  name,
  words,
  needs: [fault],
  compacts: true,
  round: strikeLeader(fault, ({ wait }) => wait(500, 3000)),
})

export const diskFull: Scenario = stopped(
  'disk-full',
  'fill-disk',
  "a leader's disk is full in the middle of a write: it stops by itself, and starts with room",
)

export const powerLoss: Scenario = stopped(
  'power-loss',
  'cut-power',
  'a leader loses power, and with it what it had not synced',
)

/** With the default of log.flush.interval.messages this loses records for certain: no node has synced them. */
export const blackout: Scenario = {
  name: 'blackout',
  words: 'all nodes lose power at once; they sync before they acknowledge (flush.messages=1)',
  needs: ['cut-power'],
  compacts: true,
  settings: { 'log.flush.interval.messages': '1' },
  async round({ torture: nemesis, wait }) {
    await Promise.all(nemesis.nodes.map(node => nemesis.strike('cut-power', node)))
    await wait(0, 1000)
    await Promise.all(nemesis.nodes.map(node => nemesis.start(node)))
  },
}
