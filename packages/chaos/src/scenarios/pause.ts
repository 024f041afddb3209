import type { Scenario } from './scenario.ts'
import { injectIntoLeader, waitAroundSessionTimeout } from './steps.ts'

export const pause: Scenario = {
  name: 'pause',
  words: 'a leader is suspended with its connections open (SIGSTOP), then resumes with stale state',
  needs: ['pause'],
  compacts: true,
  round: injectIntoLeader('pause', waitAroundSessionTimeout),
}
