import type { Scenario } from './scenario.ts'
import { strikeLeader } from './steps.ts'

export const leaderKill: Scenario = {
  name: 'leader-kill',
  words: 'a partition leader is killed and restarts shortly afterwards',
  needs: ['kill'],
  compacts: true,
  round: strikeLeader('kill', ({ wait }) => wait(500, 3000)),
}
