import type { Scenario } from './scenario.ts'
import { strikeLeader, waitAroundSession } from './steps.ts'

export const pause: Scenario = {
  name: 'pause',
  words: 'a leader hangs with its connections open (SIGSTOP), and wakes up believing that it leads',
  needs: ['pause'],
  compacts: true,
  round: strikeLeader('pause', waitAroundSession),
}
