/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import type { Scenario } from './scenario.ts'
import { injectIntoLeader } from './steps.ts'

export const leaderKill: Scenario = {
  name: 'leader-kill',
  words: 'a partition leader is killed and restarts shortly afterwards',
  needs: ['kill'],
  compacts: true,
  round: injectIntoLeader('kill', ({ wait }) => wait(500, 3000)),
}
