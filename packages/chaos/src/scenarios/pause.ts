/**
 * A scenario of `trimaran chaos`. `words` is the description shown to the user, and `needs` lists
 * the faults that the cluster must support. `compacts` adds compacted topics to the workload.
 */
import type { Scenario } from './scenario.ts'
import { injectIntoLeader, waitAroundSessionTimeout } from './steps.ts'

export const pause: Scenario = {
  name: 'pause',
  words: 'a leader is suspended with its connections open (SIGSTOP), then resumes with stale state',
  needs: ['pause'],
  compacts: true,
  round: injectIntoLeader('pause', waitAroundSessionTimeout),
}
