/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import type { Scenario } from './scenario.ts'
import { injectIntoLeader, shuffled } from './steps.ts'

const logDirFaults = [
  'fail-log-dir',
  'lose-log-dir',
  'kill-during-move',
  'cut-power-during-move',
] as const

export const logDirs: Scenario = {
  name: 'log-dirs',
  words: 'log directories fail and are repaired or replaced, and nodes crash during replica moves',
  needs: logDirFaults,
  nodesMin: 3,
  logDirs: 2,
  compacts: true,
  // A replica move fsyncs every file. At the workload's usual rate of one segment per second, the
  // rounds would soon take minutes.
  topicConfigs: { 'segment.ms': '10000' },
  async round(context) {
    for (const fault of shuffled(context.random, logDirFaults)) {
      await injectIntoLeader(fault, ({ wait }) => wait(500, 3000))(context)
      await context.nemesis.healed()
      await context.wait(300, 1500)
    }
  },
}
