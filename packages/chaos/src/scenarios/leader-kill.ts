import type { Scenario } from './scenario.ts'
import { strikeLeader } from './steps.ts'

export const leaderKill: Scenario = {
  name: 'leader-kill',
  words: 'the leader of some partition dies without a word, and comes back a little later',
  needs: ['kill'],
  compacts: true,
  round: strikeLeader('kill', ({ wait }) => wait(500, 3000)),
}
